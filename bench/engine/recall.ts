/** The exact neighbours, computed without any engine, and the least effort with which an index finds enough of them. */
import {cachedIntegers, cachePath, type DataSet, innerProduct} from './data-set.js'
import {filterName, type RankFilter, rankRange, rankValues} from './rank-filters.js'

export const topK = 10
/** zvec takes no larger `efSearch`. */
export const effortMax = 2_048
const firstEffort = 16
/** An effort is at most this factor above the least. */
const effortPrecision = 1.05

/** Returns the share of the exact neighbours among the rows that were found for the first queries. */
export type RecallOf = (found: readonly (readonly number[])[]) => number

export async function recallFor(set: DataSet, queries: number, filter: RankFilter | null): Promise<RecallOf> {
  if (filter === null) return recallAmong(set, queries, filterName(filter), () => true)
  const values = (await rankValues(set))[filter.field]
  const ranges = Array.from({length: queries}, (_, query) => rankRange(set, filter, query))
  return recallAmong(set, queries, filterName(filter), (query, row) => {
    const [{from = 0, to = 0} = {}, value = 0] = [ranges[query], values[row]]
    return value >= from && value < to
  })
}

/** As `recallFor`, among the rows that pass. Their neighbours are cached under `name`. */
export async function recallAmong(
  set: DataSet,
  queries: number,
  name: string,
  passes: (query: number, row: number) => boolean,
): Promise<RecallOf> {
  const path = cachePath(set, `nearest-${name}-${queries}.i32`)
  const exact = await cachedIntegers(path, () => exactNeighbours(set, queries, passes))
  return (found) => {
    const wanted = exact.subarray(0, found.length * topK)
    const hits = wanted.filter((row, at) => found[Math.floor(at / topK)]?.includes(row))
    return hits.length / wanted.filter((row) => row >= 0).length
  }
}

/** `topK` rows for each query, best first; -1 where fewer pass. */
function exactNeighbours(set: DataSet, queries: number, passes: (query: number, row: number) => boolean): Int32Array {
  const lists = set.queries.slice(0, queries).map((vector) => ({vector, best: [] as {row: number; gain: number}[]}))
  for (let row = 0; row < set.documents; row++) {
    const stored = set.vector(row)
    // The largest q·v - |v|²/2 is the smallest distance, and for vectors of one length the largest inner product.
    const half = innerProduct(stored, stored) / 2
    for (const [query, {vector, best}] of lists.entries()) {
      if (!passes(query, row)) continue
      const gain = innerProduct(vector, stored) - half
      if (gain <= (best[topK - 1]?.gain ?? -Infinity)) continue
      best.push({row, gain})
      best.sort((a, b) => b.gain - a.gain).splice(topK)
    }
  }
  return Int32Array.from(lists.flatMap(({best}) => Array.from({length: topK}, (_, at) => best[at]?.row ?? -1)))
}

/** Returns about the least effort whose recall reaches the target, or `effortMax` if none does. */
export async function leastEffort(target: number, recallAt: (effort: number) => Promise<number>): Promise<number> {
  let [tooLittle, enough] = [0, firstEffort]
  while ((await recallAt(enough)) < target) {
    if (enough >= effortMax) return effortMax
    tooLittle = enough
    enough *= 2
  }
  while (enough > Math.max(tooLittle + 1, tooLittle * effortPrecision)) {
    const middle = Math.floor((tooLittle + enough) / 2)
    if ((await recallAt(middle)) >= target) enough = middle
    else tooLittle = middle
  }
  return enough
}
