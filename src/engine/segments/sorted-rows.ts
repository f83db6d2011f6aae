/**
 * Finds the first rows of a sorted query. If the first key has an index, rows are read in its order until the page is full. Otherwise, and for
 * texts with very many different values, all accepted rows are read.
 */
import {type Bitmap, fullBitmap, hasRow, nextRow, type RowSet, removeRow} from '../bitmap.js'
import {type ListedScalars, scalarsCost} from '../columns/column.js'
import type {SortedQuery} from '../engine.js'
import {itemsPerStep, type Steps} from '../runtime/steps.js'
import {compareByKey, comparePositions, type SortKey, type SortPosition, sortValue} from '../sort-keys.js'
import {BestItems} from './best-items.js'
import type {Part, PartView, PlacedRow} from './part.js'

type SortedRow = PlacedRow & SortPosition

/** Reading a value takes about as long as passing over this many rows in an index. */
const readCost = 32
/** The cost of visiting a row without reading its values, in the unit of `itemsPerStep`. */
const rowCost = 112

/** Whether so few rows are accepted that reading them is faster than using an index. */
export function readsRows({count}: PartView, accepted: RowSet | null): boolean {
  return accepted !== null && accepted.count * readCost < count
}

/** Yields the rows of the bitmap; null stands for all. */
export function* acceptedIn({count}: PartView, rows: Bitmap | null): Generator<number> {
  if (rows === null) for (let row = 0; row < count; row++) yield row
  else for (let row = nextRow(rows, 0); row >= 0; row = nextRow(rows, row + 1)) yield row
}

export function* sortedRows(
  views: readonly PartView[],
  accepted: readonly (RowSet | null)[],
  query: SortedQuery,
): Steps<readonly SortedRow[]> {
  const selection = new RowSelection(query)
  for (const [at, view] of views.entries()) yield* selection.add(view, accepted[at] ?? null)
  return selection.best.sorted()
}

class RowSelection {
  readonly best: BestItems<SortedRow>

  constructor(private readonly query: SortedQuery) {
    this.best = new BestItems(query.limit, (a, b) => comparePositions(a, b, query.keys))
  }

  *add(view: PartView, accepted: RowSet | null): Steps {
    const {keys, after} = this.query
    const [{part}, [first], from] = [view, keys, after?.values[0] ?? null]
    const unread = accepted?.bitmap.slice() ?? fullBitmap(view.count)
    const column = readsRows(view, accepted) ? null : part.indexedColumn(first.field)
    if (column?.ordered !== undefined) {
      const {index, nulls} = yield* column.ordered()
      const isAmongLastNulls = after !== null && from === null && !first.isMissingFirst
      const rows = index.rowsInOrder(from as number | bigint | null, first.isDescending)
      if (!isAmongLastNulls) yield* this.#offer(part, unread, rows, true)
      if (nulls !== null) yield* this.#offer(part, unread, acceptedIn(view, nulls), true)
      return
    }
    // Of several values, the one that counts must be met first.
    const followsIndex = !first.isMissingFirst && first.isDescending === (first.mode === 'max')
    const scalars = followsIndex && column?.scalars !== undefined ? yield* column.scalars(first.path) : null
    if (scalars !== null) {
      yield* this.#offer(part, unread, acceptedIn(view, scalars.withLong), false)
      if (yield* this.#offer(part, unread, this.#inOrder(scalars), true)) return
    }
    yield* this.#offer(part, unread, acceptedIn(view, unread), false)
  }

  *#inOrder({listed}: ListedScalars): Generator<number> {
    const {keys, after} = this.query
    for (const {value, rows} of listed.sort((a, b) => compareByKey(a.value, b.value, keys[0]))) {
      if (after === null || compareByKey(value, after.values[0] ?? null, keys[0]) >= 0) yield* rows
    }
  }

  /** If the rows are ordered by the first key, it ends at one that comes too late, and returns true. */
  *#offer(part: Part, unread: Bitmap, rows: Iterable<number>, isOrdered: boolean): Steps<boolean> {
    const {best} = this
    const {keys, after} = this.query
    const [first, ...others] = keys
    let cost = 0
    const keyValue = (key: SortKey, row: number) => {
      const value = key.field === '_id' ? part.id(row) : part.value(key.field, row)
      cost += scalarsCost(value, key.path)
      return sortValue(value, key)
    }
    for (const row of rows) {
      cost += rowCost
      if (cost >= itemsPerStep) {
        cost = 0
        yield
      }
      if (!hasRow(unread, row)) continue
      removeRow(unread, row)
      const value = keyValue(first, row)
      if (best.last !== null && compareByKey(value, best.last.values[0] ?? null, first) > 0) {
        if (isOrdered) return true
      } else if (after === null || compareByKey(value, after.values[0] ?? null, first) >= 0) {
        const found = {part, row, id: part.id(row), values: [value, ...others.map((key) => keyValue(key, row))]}
        if (after === null || comparePositions(found, after, keys) >= (after.isIncluded ? 0 : 1)) best.offer(found)
      }
    }
    return false
  }
}
