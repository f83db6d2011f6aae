/**
 * Ranks what several texts or vector fields find in one order that does not depend on the page.
 *
 * A text search is exact: a deeper one begins with the hits of a shallower one. A vector search may not, because an index
 * looks further for more hits. So every page makes the same vector searches, of 100, 400, 1,600, … hits, as far as it needs
 * them, and each of them gives the ranks after those of the one before to documents that have none yet.
 */
import {textHitsMax} from '../engine/engine.js'
import {fusedRanks, fuseHits, type RankedList, rankScore} from './fuse-hits.js'
import type {HitList} from './merge.js'
import type {PartialFailure} from './outcome.js'

export interface FoundHits {
  /** Best first. */
  readonly hits: HitList
  readonly failure: PartialFailure
}

export interface HybridSearch {
  readonly texts: readonly {readonly weight: number; find(topK: number): Promise<FoundHits>}[]
  /** `isAll`: a deeper search would find no more. */
  readonly vectors: readonly {
    readonly weight: number
    find(topK: number): Promise<FoundHits & {readonly isAll: boolean}>
  }[]
}

const depthFactor = 4

/** Returns the best `limit` documents. */
export async function searchHybrid(
  {texts, vectors}: HybridSearch,
  limit: number,
): Promise<{readonly hits: HitList; readonly failures: readonly PartialFailure[]}> {
  let open = vectors.map((list) => ({...list, ranked: new Set<string>()}))
  const nearest = (depth: number) => Promise.all(open.map(async (list) => ({list, ...(await list.find(depth))})))
  const [ofTexts, first] = await Promise.all([
    Promise.all(texts.map(async ({weight, find}) => ({weight, ...(await find(Math.max(fusedRanks, limit)))}))),
    nearest(fusedRanks),
  ])
  const lists: RankedList[] = [...ofTexts]
  const failures = ofTexts.map(({failure}) => failure)
  let [found, ranksBefore, depth] = [first, 0, fusedRanks]
  for (;;) {
    for (const {list, hits, failure} of found) {
      const further = hits.filter(({document}) => !list.ranked.has(document.id)).slice(0, depth - ranksBefore)
      for (const {document} of further) list.ranked.add(document.id)
      lists.push({hits: further, weight: list.weight, ranksBefore})
      failures.push(failure)
    }
    const hits = fuseHits(lists, limit)
    const lastScore = hits[limit - 1]?.score ?? 0
    open = found
      .filter(({list, isAll}) => !isAll && lastScore <= rankScore(list.weight, depth + 1))
      .map(({list}) => list)
    if (open.length === 0 || depth === textHitsMax) return {hits, failures}
    ranksBefore = depth
    depth = Math.min(textHitsMax, depth * depthFactor)
    found = await nearest(depth)
  }
}
