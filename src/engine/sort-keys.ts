/** The orders of sorted queries and of facets, which engines and routers share. Pure. */
import type {FieldValue} from '../entity/document.js'
import {compareScalars, type Scalar, scalarsOf, type ValuePlace} from './filter/json-terms.js'

export interface SortKey extends ValuePlace {
  readonly isDescending: boolean
  readonly isMissingFirst: boolean
  /** Which of a document's several values counts. */
  readonly mode: 'min' | 'max'
}

/** A place in the order: a value for each key, or null if it is missing. Equal values are ordered by id. */
export interface SortPosition {
  readonly values: readonly (Scalar | null)[]
  readonly id: string
}

export function sortValue(value: FieldValue, {path, mode}: SortKey): Scalar | null {
  if (path === undefined && (value === null || typeof value !== 'object')) return value
  const sorted = scalarsOf(value, path).toSorted(compareScalars)
  return sorted.at(mode === 'min' ? 0 : -1) ?? null
}

export function compareByKey(a: Scalar | null, b: Scalar | null, {isDescending, isMissingFirst}: SortKey): number {
  if (a === null || b === null) return (Number(a === null) - Number(b === null)) * (isMissingFirst ? -1 : 1)
  return isDescending ? compareScalars(b, a) : compareScalars(a, b)
}

export function comparePositions(a: SortPosition, b: SortPosition, keys: readonly SortKey[]): number {
  for (const [at, key] of keys.entries()) {
    const order = compareByKey(a.values[at] ?? null, b.values[at] ?? null, key)
    if (order !== 0) return order
  }
  return compareScalars(a.id, b.id)
}

export type Counted = readonly [value: Scalar, count: number]

export function byFrequency([a, aCount]: Counted, [b, bCount]: Counted): number {
  return bCount - aCount || compareScalars(a, b)
}
