import {firstAtLeast} from '../../entity/first-at-least.js'
import type {PostingList} from './posting-list.js'
import {blockPostings} from './text-format.js'
import type {WordWeight} from './text-score.js'
import type {TextScratch} from './text-scratch.js'

const tiedBlocksMin = 8

/** A word of the query that the part has, and its state in the current window. */
export class Term {
  /** The best score that it can give to a row. */
  bound = 0
  /** The sum of the bounds of the words that are added after it. */
  rest = 0
  /** In the blocks that reach into the window. */
  postings = 0
  readonly #blockBounds: number[] = []
  #firstBlock = 0
  #endBlock = 0
  /** Its part of the kernels' `matches` that has not been asked for yet. */
  #match = 0
  #matchesEnd = 0

  constructor(
    /** Its place in the query. */
    readonly word: number,
    readonly weight: WordWeight,
    private readonly list: PostingList,
  ) {
    for (let block = 0; block < list.lastRows.length; block++) this.#blockBounds.push(list.bestScore(block, weight))
  }

  /** Whether many blocks have its very best score. */
  get hasManyTies(): boolean {
    let [best, blocks] = [0, 0]
    for (const bound of this.#blockBounds) {
      if (bound >= best) blocks = bound === best ? blocks + 1 : 1
      best = Math.max(best, bound)
    }
    return blocks >= tiedBlocksMin
  }

  /** Makes the rows from `from` up to `to` the current window. */
  enter(from: number, to: number): void {
    const {lastRows, count} = this.list
    const first = firstAtLeast(lastRows, from)
    const end = Math.min(lastRows.length, firstAtLeast(lastRows, to - 1) + 1)
    let bound = 0
    for (let block = first; block < end; block++) bound = Math.max(bound, this.#blockBounds[block] ?? 0)
    this.bound = bound
    this.postings = Math.max(0, Math.min(count, end * blockPostings) - first * blockPostings)
    this.#firstBlock = first
    this.#endBlock = end
    this.#match = this.#matchesEnd = 0
  }

  /** Adds its scores to the window that begins at `from`. Returns the count of `matches` so far, or -1 if the list is damaged. */
  add({kernels, skips, blocks}: TextScratch, from: number, matchesBefore: number): number {
    const {list, weight} = this
    const first = this.#firstBlock
    const bytes = list.pack(first, this.#endBlock, blocks)
    for (let block = first; block < this.#endBlock; block++) {
      skips[2 * (block - first)] = (list.lastRows[block] ?? 0) - from
      skips[2 * (block - first) + 1] = this.#blockBounds[block] ?? 0
    }
    this.#match = matchesBefore
    this.#matchesEnd = kernels.addWord(
      blocks.byteOffset,
      blocks.byteOffset + bytes,
      skips.byteOffset,
      this.postings,
      (first === 0 ? -1 : (list.lastRows[first - 1] ?? 0)) - from,
      this.rest,
      weight.scale,
      weight.normBase,
      weight.normSlope,
    )
    return this.#matchesEnd
  }

  /** How often a candidate has the word. `candidate` is a row counted from the start of the window, and must not decrease between calls. */
  frequencyAt(candidate: number, matches: Int32Array): number {
    const end = this.#matchesEnd
    let match = this.#match
    while (match < end && (matches[2 * match] ?? 0) < candidate) match++
    this.#match = match
    return match < end && matches[2 * match] === candidate ? (matches[2 * match + 1] ?? 0) : 0
  }
}
