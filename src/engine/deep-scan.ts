/**
 * Finds the best hits among all documents, for any number of hits, with reads of bounded size.
 *
 * zvec creates the objects of its results on the JavaScript thread: 100,000 rows at once block it for 0.6 s. A search
 * for many hits therefore reads the best hits of one window of docids after the other. If a window may hold more hits
 * that belong to the result, its parts are read too. At most about twice the wanted number of hits is kept in memory.
 */
import {BestHits} from './best-hits.js'
import type {Hit} from './engine.js'
import type {Ranking} from './ranking.js'
import type {DocidWindow} from './zvec-reads.js'

/** Limit on the parts into which an insufficiently read window is split. */
const partsMax = 8
/** The width of the first windows is chosen so that evenly distributed hits fill this share of a read. */
const readShare = 0.8

export interface ScanSize {
  /** The number of hits wanted. */
  readonly wanted: number
  /**
   * The number of best documents among which they are expected. It is larger than `wanted` if the bounds on the score
   * exclude some.
   */
  readonly among: number
  /** Limit on the hits of one read. */
  readonly readMax: number
}

/** Reads the best hits of a window, best first. It returns fewer than `count` only if the window has no more. */
export type ReadWindow = (window: DocidWindow, count: number) => Promise<readonly Hit[]>

/** Returns the best hits of the range, best first, among all that any of the `reads` finds in it. */
export async function deepScan(
  range: DocidWindow,
  size: ScanSize,
  ranking: Ranking,
  reads: readonly ReadWindow[],
): Promise<readonly Hit[]> {
  const best = new BestHits(size.wanted, ranking)
  for (const read of reads) await scanInto(best, range, size, ranking, read)
  return best.inOrder()
}

async function scanInto(
  best: BestHits,
  range: DocidWindow,
  size: ScanSize,
  ranking: Ranking,
  read: ReadWindow,
): Promise<void> {
  let windows = split(range, Math.ceil(size.among / (size.readMax * readShare)))
  for (let count = windows.length === 1 ? size.among : size.readMax; windows.length > 0; count = size.readMax) {
    const unfinished: {readonly window: DocidWindow; readonly last: Hit}[] = []
    for (const window of windows) {
      const found = await read(window, count)
      best.add(found.filter(({score}) => ranking.admits(score)))
      const last = found.at(-1)
      if (last !== undefined && found.length >= count && width(window) > 1) unfinished.push({window, last})
    }
    const worst = unfinished.length > 0 ? best.worst() : undefined
    const mayHaveMore = ({score}: Hit) =>
      !ranking.isTooBad(score) && (worst === undefined || ranking.isBetter(score, worst.score))
    windows = unfinished
      .filter(({last}) => mayHaveMore(last))
      .flatMap(({window}) => split(window, Math.min(partsMax, Math.max(2, Math.ceil(width(window) / size.readMax)))))
  }
}

/** Splits the window into parts of about the same width, in order. */
function split(window: DocidWindow, count: number): DocidWindow[] {
  const step = Math.max(1, Math.ceil(width(window) / count))
  const parts: DocidWindow[] = []
  for (let {from} = window; from < window.to; from += step) parts.push({from, to: Math.min(from + step, window.to)})
  return parts
}

function width({from, to}: DocidWindow): number {
  return to - from
}
