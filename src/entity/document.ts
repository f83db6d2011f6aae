/**
 * Documents, and the filters that select them.
 *
 * Types of field values inside the cluster: integer, float, double -> number; long, date (nanoseconds) -> bigint; string
 * -> string; string array -> string[]. A nullable field may be null. Vectors are Float32Array, already normalised if the field requires it.
 */
export type FieldValue = number | bigint | string | readonly string[] | null

export interface Document {
  readonly id: string
  readonly fields: Readonly<Record<string, FieldValue>>
  readonly vectors: Readonly<Record<string, Float32Array>>
}

/** The number of strings in all arrays of the document. */
export function elementCount({fields}: Pick<Document, 'fields'>): number {
  let count = 0
  for (const name in fields) {
    const value = fields[name]
    if (Array.isArray(value)) count += value.length
  }
  return count
}

/** A document as an engine holds it: every field present, and the id by which a partition orders its documents. */
export interface StoredDocument extends Document {
  /** Dense, from 0, in the order of insertion, and never reused. An update keeps it. */
  readonly docid: number
}

/**
 * A condition on one indexed scalar field. Range operators take a number or bigint, term operators strings. Null meets
 * no condition but `IS NULL`.
 */
export type Condition =
  | {
      readonly field: string
      readonly operator: '<' | '<=' | '>' | '>=' | '=' | '!='
      readonly value: number | bigint
    }
  | {readonly field: string; readonly operator: 'IN' | 'NOT IN'; readonly value: readonly string[]}
  | {readonly field: string; readonly operator: 'IS NULL' | 'IS NOT NULL'; readonly value?: undefined}

/**
 * All conditions joined by one operator; at least one condition. In Vearch they have one level. Here a condition may be a
 * filter itself, which servers of earlier versions refuse.
 */
export interface Filter {
  readonly operator: 'AND' | 'OR'
  readonly conditions: readonly (Condition | Filter)[]
}

/** Whether a part of a filter is a filter itself. */
export function isGroup<Part extends object>(part: Part): part is Extract<Part, {readonly conditions: unknown}> {
  return 'conditions' in part
}
