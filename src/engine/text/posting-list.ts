import {blockPostings, packedBitsMax} from './text-format.js'
import type {WordWeight} from './text-score.js'

/**
 * The postings of one word, in blocks that can be judged and passed over without being read. A posting is a row, and
 * how often its text has the word. Rows ascend.
 */
export interface PostingList {
  readonly count: number
  /** The last row of each block. */
  readonly lastRows: readonly number[]
  read(block: number, target: PostingBlock): void
  /** Writes the blocks from `first` up to `end` as a file has them, and returns their size. */
  pack(first: number, end: number, target: Uint8Array): number
  /** Returns the best score of the word in a block. */
  bestScore(block: number, weight: WordWeight): number
}

export class PostingBlock {
  count = 0
  readonly rows = new Int32Array(blockPostings)
  readonly frequencies = new Int32Array(blockPostings)
}

export function postingsInBlock(count: number, block: number): number {
  return Math.min(blockPostings, count - block * blockPostings)
}

/** The first `count` postings of an array in memory, which has pairs of row and frequency. */
export class PlainPostings implements PostingList {
  readonly lastRows: number[] = []

  constructor(
    private readonly pairs: readonly number[],
    readonly count: number,
    private readonly lengths: Uint32Array,
  ) {
    for (let first = 0; first < count; first += blockPostings) {
      this.lastRows.push(pairs[2 * Math.min(first + blockPostings, count) - 2] ?? 0)
    }
  }

  read(block: number, target: PostingBlock): void {
    const first = 2 * blockPostings * block
    target.count = postingsInBlock(this.count, block)
    for (let at = 0; at < target.count; at++) {
      target.rows[at] = this.pairs[first + 2 * at] ?? 0
      target.frequencies[at] = this.pairs[first + 2 * at + 1] ?? 0
    }
  }

  pack(first: number, end: number, target: Uint8Array): number {
    const {pairs} = this
    let size = 0
    for (let block = first; block < end; block++) {
      const from = 2 * blockPostings * block
      const to = from + 2 * postingsInBlock(this.count, block)
      target[size++] = packedBitsMax
      for (let at = from, before = from === 0 ? -1 : (pairs[from - 2] ?? 0); at < to; before = pairs[at] ?? 0, at += 2)
        size = putWidest(target, size, (pairs[at] ?? 0) - before - 1)
      target[size++] = packedBitsMax
      for (let at = from; at < to; at += 2) size = putWidest(target, size, (pairs[at + 1] ?? 0) - 1)
    }
    return size
  }

  bestScore(block: number, weight: WordWeight): number {
    const first = 2 * blockPostings * block
    const end = first + 2 * postingsInBlock(this.count, block)
    let [best, bestFrequency, bestLength] = [0, 0, 0]
    for (let at = first; at < end; at += 2) {
      const frequency = this.pairs[at + 1] ?? 0
      const length = this.lengths[this.pairs[at] ?? 0] ?? 0
      if (frequency <= bestFrequency && length >= bestLength) continue
      const score = weight.score(frequency, length)
      if (score <= best) continue
      best = score
      bestFrequency = frequency
      bestLength = length
    }
    return best
  }
}

/** Writes a number of `packedBitsMax` bits, and returns the position after it. */
function putWidest(target: Uint8Array, at: number, value: number): number {
  target[at] = value
  target[at + 1] = value >> 8
  target[at + 2] = value >> 16
  return at + 3
}
