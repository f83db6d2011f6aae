/** What an engine needs to know of its space, as plain data. */
import {fieldsVersionOf, type Space} from '../../entity/space.js'
import {type ColumnSpec, columnSpecsOf, type TextColumnSpec} from '../columns/column-spec.js'
import {analyserOfField} from '../space-indexes.js'
import {type VectorField, vectorFields} from '../vectors/vector-field.js'

export interface EngineSchema {
  readonly fieldsVersion: number
  readonly columns: readonly ColumnSpec[]
  readonly vectors: readonly VectorField[]
  /** The columns with a full-text index. */
  readonly texts: readonly TextColumnSpec[]
}

export function engineSchemaOf(space: Space): EngineSchema {
  const columns = columnSpecsOf(space)
  const texts = columns.flatMap((column) => {
    const analyser = analyserOfField(space, column.field)
    return analyser === null ? [] : [{...column, analyser}]
  })
  return {fieldsVersion: fieldsVersionOf(space), columns, vectors: vectorFields(space), texts}
}

/** Says what an index file was built for. A segment's index serves a field as long as their keys are equal. */
export function vectorIndexKey({name, metric, structure, since}: VectorField): string {
  return JSON.stringify(['vectors', name, metric, structure, ...(since ? [since] : [])])
}

export function textIndexKey({field, analyser, since}: TextColumnSpec): string {
  return JSON.stringify(['text', field, ...(analyser === 'basic' ? [] : [analyser]), ...(since ? [since] : [])])
}

export function indexKeysOf({vectors, texts}: EngineSchema): readonly string[] {
  return [...vectors.map(vectorIndexKey), ...texts.map(textIndexKey)]
}
