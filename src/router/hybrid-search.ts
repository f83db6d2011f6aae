/**
 * Ranks what several texts find, or texts and vectors, in one order that does not depend on the page.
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
  /** `isAll`: a deeper search would find no more. Null without vectors. */
  readonly nearest: ((topK: number) => Promise<FoundHits & {readonly isAll: boolean}>) | null
}

const vectorWeight = 1
const depthFactor = 4

/** Returns the best `limit` documents. */
export async function searchHybrid(
  {texts, nearest}: HybridSearch,
  limit: number,
): Promise<{readonly hits: HitList; readonly failures: readonly PartialFailure[]}> {
  const [ofTexts, firstNearest] = await Promise.all([
    Promise.all(texts.map(async ({weight, find}) => ({weight, ...(await find(Math.max(fusedRanks, limit)))}))),
    nearest?.(fusedRanks),
  ])
  const lists: RankedList[] = [...ofTexts]
  const failures = ofTexts.map(({failure}) => failure)
  if (nearest === null || firstNearest === undefined) return {hits: fuseHits(lists, limit), failures}
  const ranked = new Set<string>()
  let [found, ranksBefore, depth] = [firstNearest, 0, fusedRanks]
  for (;;) {
    const further = found.hits.filter(({document}) => !ranked.has(document.id)).slice(0, depth - ranksBefore)
    for (const {document} of further) ranked.add(document.id)
    lists.push({hits: further, weight: vectorWeight, ranksBefore})
    failures.push(found.failure)
    const hits = fuseHits(lists, limit)
    const isSettled = (hits[limit - 1]?.score ?? 0) > rankScore(vectorWeight, depth + 1)
    if (isSettled || found.isAll || depth === textHitsMax) return {hits, failures}
    ranksBefore = depth
    depth = Math.min(textHitsMax, depth * depthFactor)
    found = await nearest(depth)
  }
}
