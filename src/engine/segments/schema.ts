/** What an engine needs to know of its space, as plain data. */
import type {Space} from '../../entity/space.js'
import {type ColumnSpec, columnSpecsOf} from '../columns/column-spec.js'
import {textFieldsOf} from '../space-indexes.js'
import {type VectorField, vectorFields} from '../vectors/vector-field.js'

export interface EngineSchema {
  readonly columns: readonly ColumnSpec[]
  readonly vectors: readonly VectorField[]
  /** The columns with a full-text index. */
  readonly texts: readonly ColumnSpec[]
}

export function engineSchemaOf(space: Space): EngineSchema {
  const columns = columnSpecsOf(space)
  const texts = textFieldsOf(space)
  return {columns, vectors: vectorFields(space), texts: columns.filter(({field}) => texts.has(field))}
}

/** Says what an index file was built for. A segment's index serves a field as long as their keys are equal. */
export function vectorIndexKey({name, metric, structure}: VectorField): string {
  return JSON.stringify(['vectors', name, metric, structure])
}

export function textIndexKey(field: string): string {
  return JSON.stringify(['text', field])
}

export function indexKeysOf({vectors, texts}: EngineSchema): readonly string[] {
  return [...vectors.map(vectorIndexKey), ...texts.map(({field}) => textIndexKey(field))]
}
