/**
 * The filters of the benchmark. Every document has its rank in two orders, each in an indexed integer field, and a filter
 * is a range of ranks that begins at a random place for each query.
 *
 * - `random` has nothing to do with the vectors or with the order of writing.
 * - `correlated` orders the documents by topic, so that a range is a few regions of the vector space. They are mostly far
 *   from the query, which is the hard case for a graph.
 *
 * A field holds its rank times `rankStep`. So the bounds can differ each time that a query is repeated, while the same
 * documents pass, and no cache of filters can serve it.
 */
import {SeededRandom} from '../../test/harness/random.js'
import {cachedIntegers, cachePath, type DataSet, innerProduct} from './data-set.js'

export const rankFields = ['random', 'correlated'] as const
export type RankField = (typeof rankFields)[number]
/** The value of each row in each field. */
export type RankValues = Readonly<Record<RankField, Int32Array>>

export interface RankFilter {
  readonly field: RankField
  readonly percent: number
}

/** The values from `from` up to the one before `to`. */
export interface RankRange {
  readonly field: RankField
  readonly from: number
  readonly to: number
}

const rankStep = 100
const topics = 64

export function rankPath(set: DataSet, field: RankField): string {
  return cachePath(set, `${field}.i32`)
}

export async function rankValues(set: DataSet): Promise<RankValues> {
  const random = new SeededRandom(1)
  const ranks = (field: RankField, keyOf: (row: number) => number) =>
    cachedIntegers(rankPath(set, field), () => valuesBy(Array.from({length: set.documents}, (_, row) => keyOf(row))))
  return {
    random: await ranks('random', () => random.next()),
    correlated: await ranks('correlated', (row) => topicOf(set, row)),
  }
}

/** The range of one query. The documents in it are the same for every `repetition`. */
export function rankRange(set: DataSet, {field, percent}: RankFilter, query: number, repetition = 0): RankRange {
  const count = Math.ceil((set.documents * percent) / 100)
  const first = new SeededRandom(Math.imul(query, 0x9e3779b1)).below(set.documents - count + 1)
  const shift = repetition % rankStep
  return {field, from: first * rankStep - shift, to: (first + count) * rankStep - shift}
}

export function filterName(filter: RankFilter | null): string {
  return filter === null ? 'all' : `${filter.field}-${filter.percent}`
}

/** The first documents are the centres of the topics. The fraction orders a topic from its centre outwards. */
function topicOf(set: DataSet, row: number): number {
  const vector = set.vector(row)
  const products = Array.from({length: topics}, (_, topic) => innerProduct(vector, set.vector(topic)))
  const best = Math.max(...products)
  return products.indexOf(best) + 0.5 - Math.atan(best) / Math.PI
}

function valuesBy(keys: readonly number[]): Int32Array {
  const values = new Int32Array(keys.length)
  const rows = keys.map((key, row) => ({key, row})).sort((a, b) => a.key - b.key)
  for (const [rank, {row}] of rows.entries()) values[row] = rank * rankStep
  return values
}
