/**
 * The search for the nearest rows in the parts of a partition: its segments and tails.
 *
 * Full vectors stay in their files. Memory has two codes of each: its signs, which rule out most rows at a glance, and a byte
 * for each dimension, which bounds a distance closely (`kernels/codes.ts`). Each part is searched by the plan that costs least
 * for its number of accepted rows (`search-plan.ts`): a scan (`scans.ts`), or a walk through its graph (`walk.ts`). All parts
 * propose rows to one shortlist (`shortlist.ts`), and only those that can still be hits are read and scored.
 *
 * Whatever the plan, a score comes from the full vector by one kernel, so it is the same on every path and every replica.
 */
import {Buffer} from 'node:buffer'
import type {RowSet} from '../bitmap.js'
import type {VectorSearch} from '../engine.js'
import {damagedFile} from '../files/block-format.js'
import type {Awaitable, EngineRuntime} from '../runtime/runtime.js'
import type {SearchedPart, SearchTerms} from './query-search.js'
import type {SearchOutput} from './search-packing.js'
import {plannedMicros, planSearch} from './search-plan.js'
import {searchTask} from './search-task.js'
import {allEnded} from './slices.js'
import type {StoredVectors} from './stored-vectors.js'
import {searchEffort, type VectorField} from './vector-field.js'
import type {VectorIndex} from './vector-index.js'

export interface VectorPart {
  readonly vectors: StoredVectors
  /** Null for a tail, or if the index is outdated: the full vectors are compared. */
  readonly index: VectorIndex | null
  /** Null accepts all rows. */
  readonly accepted: RowSet | null
}

export interface FoundRow {
  readonly part: number
  readonly row: number
  readonly score: number
}

export type NearestSearch = Omit<VectorSearch, 'field' | 'filter' | 'projection'>

/** Queries are spread over several threads only if each gets this much work. */
const taskMicrosMin = 1_000
/** A query is not copied for the sake of this many other bytes in its buffer, which is the size of Node's buffer pool. */
const spareBytesMax = Buffer.poolSize

/**
 * Returns for each query the best `topK` rows within the score bounds, best first, and those that tie with the last
 * one, up to `tiesMax` rows of a part. It is synchronous if the search ran on the calling thread.
 */
export function nearestRows(
  runtime: EngineRuntime,
  field: VectorField,
  parts: readonly VectorPart[],
  search: NearestSearch,
): Awaitable<readonly (readonly FoundRow[])[]> {
  const {caller} = search
  const queries = search.queries.map(withSmallBuffer)
  if (search.topK === 0) return queries.map(() => [])
  const terms = termsOf(field, parts, search)
  const plans = planSearch(terms)
  const queryMicros = plannedMicros(terms, plans)
  const run = (some: readonly Float32Array[]) =>
    runtime.search(searchTask, {terms, plans, queries: some}, {expectedMicros: some.length * queryMicros, caller})
  const finish = (output: SearchOutput) => foundRows(field, output, search)

  const tasks = Math.min(runtime.builders + 1, queries.length, (queries.length * queryMicros) / taskMicrosMin)
  if (tasks < 2) {
    const output = run(queries)
    return output instanceof Promise ? output.then(finish) : finish(output)
  }
  const share = Math.ceil(queries.length / Math.floor(tasks))
  const runShare = async (_: unknown, at: number) => run(queries.slice(at * share, (at + 1) * share))
  const running = Array.from({length: Math.ceil(queries.length / share)}, runShare)
  return allEnded(running).then((outputs) => outputs.flatMap(finish))
}

/** A hand-over to another thread copies the whole buffer of a view. */
function withSmallBuffer(query: Float32Array): Float32Array {
  return query.buffer.byteLength <= query.byteLength + spareBytesMax ? query : query.slice()
}

function termsOf(field: VectorField, parts: readonly VectorPart[], search: NearestSearch): SearchTerms {
  const {length, metric, isNormalised} = field
  const {minScore = -Infinity, maxScore = Infinity} = search
  return {
    length,
    metric,
    isNormalised,
    parts: parts.map((part) => searchedPart(field, part)),
    topK: search.topK,
    near: metric === 'InnerProduct' ? -maxScore : minScore > 0 ? minScore : -Infinity,
    far: metric === 'InnerProduct' ? -minScore : maxScore,
    effort: search.exact || field.structure.kind === 'FLAT' ? null : searchEffort(field, search.params),
  }
}

function searchedPart(field: VectorField, {vectors, index, accepted}: VectorPart): SearchedPart {
  if (index === null) return {vectors, index, accepted}
  const {rows, dimension, isInnerProduct} = index.resident
  if (rows !== vectors.rows || dimension !== field.length || isInnerProduct !== (field.metric === 'InnerProduct'))
    throw damagedFile(index.path, 'it is the index of other vectors')
  return {vectors, index: index.resident, accepted}
}

function foundRows({metric}: VectorField, output: SearchOutput, {notes}: NearestSearch): FoundRow[][] {
  if (output.isScanned) notes?.scanned()
  if (output.candidates > 0) notes?.indexed(output.candidates)
  const isNegated = metric === 'InnerProduct'
  return output.hits.map((numbers) => {
    const found: FoundRow[] = []
    for (let at = 0; at < numbers.length; at += 3) {
      const distance = numbers[at + 2] ?? 0
      found.push({
        part: (numbers[at] ?? 0) | 0,
        row: (numbers[at + 1] ?? 0) | 0,
        score: isNegated ? 0 - distance : distance,
      })
    }
    return found
  })
}
