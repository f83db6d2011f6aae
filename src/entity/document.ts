/**
 * Documents, and the filters that select them.
 *
 * Types of field values inside the cluster: integer, float, double -> number; long, date (nanoseconds) -> bigint; string
 * -> string; string array -> string[]; bool -> 0 or 1; json -> its text. A nullable field may be null. Vectors are Float32Array, already normalised if
 * the field requires it. A stored document lacks a nullable vector that it does not have; a write removes one by a null among its fields.
 */
import type {AnalyserName} from './field.js'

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
 * A condition on one indexed scalar field, or on `_id`. Null meets no condition but `IS NULL`. The elements of a value are the strings of an
 * array, the terms of a JSON value (`engine/filter/json-terms.ts`), and otherwise the value itself.
 */
export type Condition =
  | {
      readonly field: string
      readonly operator: '<' | '<=' | '>' | '>=' | '=' | '!='
      readonly value: number | bigint
    }
  | {readonly field: string; readonly operator: 'IN' | 'NOT IN'; readonly value: readonly (string | number | bigint)[]}
  | {readonly field: string; readonly operator: 'IS NULL' | 'IS NOT NULL'; readonly value?: undefined}
  | ElementCondition
  | WordCondition

/** Some element passes the test. Indexes answer it by reading all their keys. */
export interface ElementCondition {
  readonly field: string
  readonly operator: 'SOME'
  /** In a JSON field, the path whose values are tested. */
  readonly path?: string | undefined
  readonly test: 'PREFIX' | 'CONTAINS' | '<' | '<=' | '>' | '>='
  /** As JSON. */
  readonly value: string
}

/** On a field with a full-text index. */
export interface WordCondition {
  readonly field: string
  readonly operator: 'HAS ANY WORD' | 'HAS ALL WORDS' | 'HAS PHRASE'
  readonly value: string
  readonly analyser: AnalyserName
}

/** At least one condition; `NONE` means that none of them holds. Vearch has only one level of `AND` or `OR`. */
export interface Filter {
  readonly operator: 'AND' | 'OR' | 'NONE'
  readonly conditions: readonly (Condition | Filter)[]
}

/** Returns a filter for the documents that meet both. */
export function both(filter: Filter | null, part: Condition | Filter): Filter {
  return {operator: 'AND', conditions: filter === null ? [part] : [filter, part]}
}

/** The conditions of all levels. */
export function conditionsOf(filter: Filter, found: Condition[] = []): readonly Condition[] {
  for (const part of filter.conditions) {
    if (isGroup(part)) conditionsOf(part, found)
    else found.push(part)
  }
  return found
}

/** Whether a part of a filter is a filter itself. */
export function isGroup<Part extends object>(part: Part): part is Extract<Part, {readonly conditions: unknown}> {
  return 'conditions' in part
}
