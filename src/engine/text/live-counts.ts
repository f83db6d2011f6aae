/**
 * Counts what the live rows of a segment add to the statistics of a search.
 *
 * Counting a frequent word means reading all its postings, and under a load of updates each search sees other deletes. So
 * counts are kept, together with a log of the deleted rows, and a search looks up only those that were deleted since.
 */

import {firstAtLeast} from '../../entity/first-at-least.js'
import {fullBitmap, hasRow, type RowSet} from '../bitmap.js'
import type {TaskPause} from '../runtime/runtime.js'
import {PostingBlock, type PostingList} from './posting-list.js'
import {blockPostings} from './text-format.js'

/** Limit on the words whose counts are kept; the one that was counted first gives way. */
const keptWordsMax = 2048
const blocksBetweenPauses = 256

/** The state after the first `deletes` rows of the log were deleted. */
interface Moment {
  readonly deletes: number
  readonly totalLength: number
}

export class LiveCounts {
  readonly #log: number[] = []
  readonly #moments = new WeakMap<RowSet, Moment>()
  readonly #kept = new Map<string, {readonly deletes: number; readonly count: number}>()
  #latest: {readonly live: RowSet; readonly moment: Moment}

  constructor(
    private readonly lengths: Uint32Array,
    totalLength: number,
  ) {
    const live = {bitmap: fullBitmap(lengths.length), count: lengths.length}
    this.#latest = {live, moment: {deletes: 0, totalLength}}
  }

  totalLength(live: RowSet): number {
    return this.#momentOf(live)?.totalLength ?? liveLength(this.lengths, this.lengths.length, live)
  }

  /** Returns the number of live rows that have the word. `postings` is called only if they are needed. */
  async containing(word: string, postings: () => PostingList, live: RowSet, pause: TaskPause): Promise<number> {
    const deletes = this.#momentOf(live)?.deletes
    const kept = this.#kept.get(word)
    if (kept !== undefined && kept.deletes === deletes) return kept.count
    const list = postings()
    if (deletes === undefined) return livePostings(list, live, pause)
    const known = kept ?? {deletes: 0, count: list.count}
    const isFewerReads = Math.abs(deletes - known.deletes) * blockPostings < list.count
    const count = isFewerReads
      ? known.count - (await this.#deletedBetween(known.deletes, deletes, list, pause))
      : await livePostings(list, live, pause)
    const [oldest] = this.#kept.keys()
    if (oldest !== undefined && this.#kept.size >= keptWordsMax) this.#kept.delete(oldest)
    this.#kept.set(word, {deletes, count})
    return count
  }

  /** Returns the postings that were deleted between two places of the log; negative if `to` is the earlier one. */
  async #deletedBetween(from: number, to: number, list: PostingList, pause: TaskPause): Promise<number> {
    const rows = Int32Array.from(this.#log.slice(Math.min(from, to), Math.max(from, to))).sort()
    const postings = new PostingBlock()
    let [found, read] = [0, -1]
    for (const [at, row] of rows.entries()) {
      const block = firstAtLeast(list.lastRows, row)
      if (block === list.lastRows.length) break
      if (block !== read) list.read(block, postings)
      read = block
      if (postings.rows[firstAtLeast(postings.rows, row, postings.count)] === row) found++
      if ((at + 1) % blocksBetweenPauses === 0) await pause()
    }
    return to < from ? -found : found
  }

  /** Returns null for a set that is older than the latest one and was not seen in its time. */
  #momentOf(live: RowSet): Moment | null {
    const known = this.#moments.get(live)
    if (known !== undefined) return known
    const before = this.#latest.live.bitmap
    const after = live.bitmap
    for (let at = 0; at < before.length; at++) if (((after[at] ?? 0) & ~(before[at] ?? 0)) !== 0) return null
    let {totalLength} = this.#latest.moment
    for (let at = 0; at < before.length; at++) {
      for (let deleted = (before[at] ?? 0) & ~(after[at] ?? 0); deleted !== 0; deleted &= deleted - 1) {
        const row = at * 32 + 31 - Math.clz32(deleted & -deleted)
        this.#log.push(row)
        totalLength -= this.lengths[row] ?? 0
      }
    }
    const moment = {deletes: this.#log.length, totalLength}
    this.#latest = {live, moment}
    this.#moments.set(live, moment)
    return moment
  }
}

/** Returns the sum of the lengths of the live rows among the first `rows`. */
export function liveLength(lengths: Uint32Array, rows: number, live: RowSet | null): number {
  let total = 0
  for (let row = 0; row < rows; row++) if (live === null || hasRow(live.bitmap, row)) total += lengths[row] ?? 0
  return total
}

/** Counts the postings of live rows by reading all. */
export async function livePostings(list: PostingList, {bitmap}: RowSet, pause: TaskPause): Promise<number> {
  const postings = new PostingBlock()
  let count = 0
  for (let block = 0; block < list.lastRows.length; block++) {
    list.read(block, postings)
    for (let at = 0; at < postings.count; at++) if (hasRow(bitmap, postings.rows[at] ?? 0)) count++
    if ((block + 1) % blocksBetweenPauses === 0) await pause()
  }
  return count
}
