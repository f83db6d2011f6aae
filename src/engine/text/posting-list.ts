import {blockPostings} from './text-format.js'
import type {WordWeight} from './text-score.js'

/**
 * The postings of one word, in blocks that can be judged and passed over without being read. A posting is a pair of
 * numbers: a row, and how often its text has the word. Rows ascend.
 */
export interface PostingList {
  readonly count: number
  /** The last row of each block. */
  readonly lastRows: readonly number[]
  /** Writes the pairs of a block to `target`, and returns the number of postings. */
  read(block: number, target: Int32Array): number
  /** Returns the best score of the word in a block. */
  bestScore(block: number, weight: WordWeight): number
}

/** Returns a target for `PostingList.read`. */
export function emptyPostingBlock(): Int32Array {
  return new Int32Array(2 * blockPostings)
}

export function postingsInBlock(count: number, block: number): number {
  return Math.min(blockPostings, count - block * blockPostings)
}

/** The first `count` postings of pairs in memory. */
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

  read(block: number, target: Int32Array): number {
    const count = postingsInBlock(this.count, block)
    const first = 2 * blockPostings * block
    for (let at = 0; at < 2 * count; at++) target[at] = this.pairs[first + at] ?? 0
    return count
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
