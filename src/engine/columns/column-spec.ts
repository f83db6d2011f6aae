/** What the columns of a segment are written from and read as. */
import type {FieldValue} from '../../entity/document.js'
import {type AnalyserName, FieldType} from '../../entity/field.js'
import {fieldSince, type Space} from '../../entity/space.js'
import {indexedScalars} from '../space-indexes.js'

/** A scalar field, as plain data. */
export interface ColumnSpec {
  readonly field: string
  readonly type: FieldType
  readonly isNullable: boolean
  /** Whether the file gets an index for filters. Without one, the first filter builds it in memory. */
  readonly isIndexed: boolean
  /** The version of the space's fields that added it; absent or 0 for an original one. */
  readonly since?: number
}

export interface TextColumnSpec extends ColumnSpec {
  readonly analyser: AnalyserName
}

/** Documents without their vectors, in ascending order of docids. An id occurs once. */
export interface DocumentRows {
  readonly count: number
  docid(row: number): number
  id(row: number): string
  value(field: string, row: number): FieldValue
}

/** A nullable vector field has a column too, which is null where a document lacks the vector. */
export function columnSpecsOf(space: Space): readonly ColumnSpec[] {
  const indexed = indexedScalars(space)
  return Object.entries(space.space_properties)
    .filter(([, {field_type: type, nullable}]) => type !== FieldType.vector || nullable === true)
    .map(([field, {field_type: type, nullable}]) => ({
      field,
      type,
      isNullable: nullable === true,
      isIndexed: indexed.has(field),
      since: fieldSince(space, field),
    }))
}

/** Returns the value of a field that was never set: null if it is nullable, or else Vearch's zero value. */
export function defaultValueOf({type, isNullable}: Pick<ColumnSpec, 'type' | 'isNullable'>): FieldValue {
  if (isNullable) return null
  switch (type) {
    case FieldType.string:
      return ''
    case FieldType.stringArray:
      return ['']
    case FieldType.long:
    case FieldType.date:
      return 0n
    default:
      return 0
  }
}
