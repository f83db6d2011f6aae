/**
 * Ranks the documents of several lists together by reciprocal rank fusion. Distances and text scores are not comparable,
 * and their ranks are. Pure.
 *
 * A place in a list is worth the list's weight divided by 60 plus the rank. A document gets the sum of its places among
 * the first `fusedRanks` of the lists, or its best single place if that is worth more. Pages are separate requests that
 * read the lists to different depths; a sum over all ranks that were read would give each page another order.
 */
import type {Hit} from '../engine/engine.js'
import {type HitList, mergeHits} from './merge.js'

export interface RankedList {
  /** Best first. */
  readonly hits: HitList
  readonly weight: number
  /** The number of ranks before the first hit, if this is a later part of a list. */
  readonly ranksBefore?: number
}

/** Lists must be read to this depth, and to the end of the page. */
export const fusedRanks = 100
/** Softens the difference between the first ranks; 60 is the usual value. */
const rankOffset = 60

/** Ranks begin at 1. */
export function rankScore(weight: number, rank: number): number {
  return weight / (rankOffset + rank)
}

/** Returns the best `limit` documents, by score and then by id. */
export function fuseHits(lists: readonly RankedList[], limit: number): HitList {
  const fused = new Map<string, {document: Hit['document']; sum: number; best: number}>()
  for (const {hits, weight, ranksBefore = 0} of lists) {
    for (const [at, {document}] of hits.entries()) {
      const rank = ranksBefore + at + 1
      const score = rankScore(weight, rank)
      const places = fused.get(document.id) ?? {document, sum: 0, best: 0}
      if (rank <= fusedRanks) places.sum += score
      places.best = Math.max(places.best, score)
      fused.set(document.id, places)
    }
  }
  const hits = [...fused.values()].map(({document, sum, best}) => ({document, score: Math.max(sum, best)}))
  return mergeHits([hits], 'InnerProduct', limit)
}
