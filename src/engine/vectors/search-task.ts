/** The task that searches all parts for some queries, on any thread. */

import {assert} from '../../errors/assert.js'
import type {Task, TaskThread} from '../runtime/runtime.js'
import {runSteps, type Steps} from '../runtime/steps.js'
import {scanBits} from './hamming.js'
import {probeLists} from './lists-search.js'
import {QuerySearch, type SearchTerms} from './query-search.js'
import {scanCodes, scanVectors} from './scans.js'
import {type SearchInput, type SearchOutput, searchPacking} from './search-packing.js'
import {acceptedRows, efOf, type PartPlan, plannedMicros, planSearch} from './search-plan.js'
import type {RowDistance} from './shortlist.js'
import {walkGraph} from './walk.js'

/** A search within a bound on the score often has few hits rightly. It is repeated exactly only up to so many rows. */
const recheckedRowsMax = 50_000
const pauseMicros = 1_000

export const searchTask: Task<SearchInput, SearchOutput> = {
  name: 'vectors.search',
  run: (input, thread) => runSteps(searchAll(input, thread), thread.pause),
  packing: searchPacking,
}

function* searchAll({terms, plans, queries}: SearchInput, thread: TaskThread): Steps<SearchOutput> {
  const output: SearchOutput = {hits: [], isScanned: false, candidates: 0}
  const queriesPerPause = Math.ceil(pauseMicros / (1 + plannedMicros(terms, plans)))
  for (const query of queries) {
    if (output.hits.length > 0 && output.hits.length % queriesPerPause === 0) yield
    const search = new QuerySearch(thread, terms, query)
    let hits = yield* searchParts(search, plans, output)
    if (search.isApproximate && mayLackHits(terms, hits.length)) {
      const exact = {...terms, effort: null}
      hits = yield* searchParts(new QuerySearch(thread, exact, query), planSearch(exact), output)
    }
    output.hits.push(packed(hits))
  }
  return output
}

function* searchParts(search: QuerySearch, plans: readonly PartPlan[], output: SearchOutput): Steps<RowDistance[]> {
  for (const plan of plans) {
    const candidates = yield* searchPart(search, plan)
    if (candidates === null) output.isScanned = true
    else output.candidates = Math.max(output.candidates, candidates)
  }
  yield* search.settle()
  return search.shortlist.hits()
}

/** Returns the number of candidates among which the graph or the lists chose; null after a scan. */
function* searchPart(search: QuerySearch, plan: PartPlan): Steps<number | null> {
  const {part} = plan
  const searched = search.terms.parts[part]
  assert(searched !== undefined, 'a plan is for one of the parts')
  const {index, accepted} = searched
  if (index === null || plan.by === 'vectors') {
    yield* scanVectors(search, part, searched)
    return null
  }
  if (plan.by === 'lists') {
    yield* probeLists(search, part, {index, accepted}, plan.probing)
    return index.coding === 'signs' ? plan.probing.candidates : plan.probing.rows
  }
  if (plan.by === 'graph' && (yield* walkGraph(search, part, {index, accepted}, plan.ef))) return plan.ef
  if (plan.by === 'bits') yield* scanBits(search, part, {index, accepted})
  else yield* scanCodes(search, part, {index, accepted}, efOf(search.terms))
  return null
}

function packed(hits: readonly RowDistance[]): number[] {
  const numbers: number[] = []
  for (const {part, row, distance} of hits) numbers.push(part, row, distance)
  return numbers
}

function mayLackHits({parts, topK, far}: SearchTerms, hits: number): boolean {
  if (hits >= topK) return false
  const rows = parts.reduce((sum, part) => sum + acceptedRows(part), 0)
  return hits < rows && (far === Infinity || rows <= recheckedRowsMax)
}
