/** Counts the values of a field among the accepted rows: from its index if there are many of them, or else by reading each. */
import {stringifyJson} from '../../entity/json.js'
import {limits} from '../../entity/limits.js'
import {paramError} from '../../errors/coded-error.js'
import {hasRow, type RowSet} from '../bitmap.js'
import {type AddCount, scalarsCost} from '../columns/column.js'
import type {Facet, FacetQuery} from '../engine.js'
import {compareScalars, type Scalar, scalarsOf} from '../filter/json-terms.js'
import {itemsPerStep, type Steps} from '../runtime/steps.js'
import {byFrequency, type Counted} from '../sort-keys.js'
import {BestItems} from './best-items.js'
import type {PartView} from './part.js'
import {acceptedIn, readsRows} from './sorted-rows.js'

/** Errors: PARAM_ERROR if there are too many different values. */
export function* facetOf(
  views: readonly PartView[],
  accepted: readonly (RowSet | null)[],
  query: FacetQuery,
): Steps<Facet> {
  const counts = new Map<Scalar, number>()
  const among = query.among === undefined ? null : new Set(query.among)
  let [min, max, characters]: [Scalar | null, Scalar | null, number] = [null, null, 0]
  const add: AddCount = (value, count) => {
    if (min === null || compareScalars(value, min) < 0) min = value
    if (max === null || compareScalars(value, max) > 0) max = value
    if (query.limit === 0 || among?.has(stringifyJson(value)) === false) return
    const before = counts.get(value) ?? 0
    counts.set(value, before + count)
    if (before === 0 && typeof value === 'string') characters += value.length
    if (counts.size > limits.facetValues.max || characters > limits.result.max) throw tooManyValues(query)
  }
  for (const [at, view] of views.entries()) yield* addValues(view, accepted[at] ?? null, query, add)
  const best = new BestItems<Counted>(query.limit + 1, byFrequency)
  let offered = 0
  for (const counted of counts) {
    best.offer(counted)
    if (++offered % 4_096 === 0) yield
  }
  const values = best.sorted()
  return {values: values.slice(0, query.limit), nextCount: values[query.limit]?.[1] ?? 0, min, max}
}

function* addValues(view: PartView, accepted: RowSet | null, {field, path, limit}: FacetQuery, add: AddCount): Steps {
  const {part} = view
  const column = readsRows(view, accepted) ? null : part.indexedColumn(field)
  if (limit === 0 && column?.ordered !== undefined) {
    const {index} = yield* column.ordered()
    for (const isDescending of [false, true]) {
      let skipped = 0
      for (const row of index.rowsInOrder(null, isDescending)) {
        if (++skipped % itemsPerStep === 0) yield
        if (accepted !== null && !hasRow(accepted.bitmap, row)) continue
        add(column.value(row) as Scalar, 0)
        break
      }
    }
    return
  }
  if (column?.countValues !== undefined && (yield* column.countValues(path, accepted?.bitmap ?? null, add))) return
  let items = 0
  for (const row of acceptedIn(view, accepted?.bitmap ?? null)) {
    const value = part.value(field, row)
    for (const scalar of scalarsOf(value, path)) add(scalar, 1)
    items += scalarsCost(value, path)
    if (items < itemsPerStep) continue
    items = 0
    yield
  }
}

function tooManyValues({field, path = ''}: FacetQuery) {
  return paramError(
    `field:[${field}${path}] has too many different values to count them; narrow the filter, or ask for a limit of 0, which gives min and max`,
  )
}
