/**
 * The indexes of a space, which are defined inline in a field or at the top level. An inline index without a name is
 * called `__idx__<field>_<type>`, as in Vearch.
 */

import {type AnalyserName, analyserNames, type IndexSpec, isScalarIndexType} from '../entity/field.js'
import {oncePer} from '../entity/maps.js'
import type {Space} from '../entity/space.js'
import {CodedError} from '../errors/coded-error.js'

export interface SpaceIndex {
  readonly name: string
  readonly type: string
  /** Only a COMPOSITE index has more than one field. */
  readonly fields: readonly string[]
  readonly params: Readonly<Record<string, unknown>>
}

export type FieldsAndIndexes = Pick<Space, 'fields' | 'indexes' | 'space_properties'>

/**
 * Returns the indexes, inline ones first and in the order of the fields; each name appears once. Records of spaces do not change, and
 * every search asks for the indexes.
 */
export const indexesOf = oncePer(listed)

function listed(space: FieldsAndIndexes): readonly SpaceIndex[] {
  const byName = new Map<string, SpaceIndex>()
  // `field` is the field in which an inline index is defined.
  const add = (spec: IndexSpec | undefined, field?: string) => {
    if (spec === undefined) return
    const fields = spec.field_names?.length ? spec.field_names : [spec.field_name ?? field ?? '']
    const name = spec.name || `__idx__${fields[0]}_${spec.type}`
    if (!byName.has(name)) byName.set(name, {name, type: spec.type, fields, params: spec.params ?? {}})
  }
  for (const [name, property] of Object.entries(space.space_properties)) add(property.index, name)
  for (const field of space.fields) add(field.index, field.name)
  for (const spec of space.indexes ?? []) add(spec)
  return [...byName.values()]
}

/** Returns the scalar fields that filters can use; a COMPOSITE index covers each of its fields. */
export function indexedScalars(space: FieldsAndIndexes): ReadonlySet<string> {
  const ofFilters = indexesOf(space).filter(({type}) => isScalarIndexType(type) && type !== 'FTS')
  return new Set(ofFilters.flatMap(({fields}) => fields))
}

/** Returns the fields with a full-text index. */
export function textFieldsOf(space: FieldsAndIndexes): ReadonlySet<string> {
  return new Set(indexesOf(space).flatMap(({type, fields}) => (type === 'FTS' ? fields : [])))
}

/** Null if the field has no full-text index. Earlier versions stored any parameters, so an unknown name is the default. */
export function analyserOfField(space: FieldsAndIndexes, field: string): AnalyserName | null {
  const index = indexesOf(space).find(({type, fields}) => type === 'FTS' && fields[0] === field)
  return index === undefined ? null : (analyserNames.find((name) => name === index.params.analyzer) ?? 'basic')
}

/** Returns the index for searches on a vector field; for a field without an index, what FLAT would be. */
export function vectorIndexOf(space: FieldsAndIndexes, field: string): SpaceIndex {
  return vectorIndexOn(space, field) ?? {name: '', type: 'FLAT', fields: [field], params: {}}
}

export function hasVectorIndexOn(space: FieldsAndIndexes, field: string): boolean {
  return vectorIndexOn(space, field) !== undefined
}

/** Errors: SEARCH_ENGINE_ERR. */
export function requireVectorIndex(space: FieldsAndIndexes, field: string): void {
  if (hasVectorIndexOn(space, field)) return
  const reason = `No index type specified for vector query ${field}: the field has no index, add one first`
  throw new CodedError('SEARCH_ENGINE_ERR', reason)
}

function vectorIndexOn(space: FieldsAndIndexes, field: string): SpaceIndex | undefined {
  return indexesOf(space).find((index) => index.fields[0] === field && !isScalarIndexType(index.type))
}
