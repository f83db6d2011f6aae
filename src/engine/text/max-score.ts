/**
 * Finds the best rows of one part by block-max MaxScore (Turtle and Flood's algorithm, with a bound for each block of
 * postings), in windows of rows. In a window, kernels add up the scores one word at a time, from the highest bound down:
 *
 *     bounds    teak 4.0 │ chair 1.9   of 0.2   the 0.1          threshold 3.1
 *              proposes ┘ └──── only add to candidates ──┘
 *
 * The threshold is the score that `topK` rows are known to reach, and rises while words are added. A block proposes its
 * rows as candidates only if they can reach it with the words that follow. Other blocks are unpacked only if they may have
 * a candidate, and candidates are dropped as soon as they cannot get there.
 *
 * The result is exact. The kernels keep a margin for rounding, and the few rows that survive are scored again here, as the sum
 * over the words in the order of the query. The bound of a window is added in that order too, so no score is above it.
 */
import {type Bitmap, nextRow} from '../bitmap.js'
import {damagedFile} from '../files/block-format.js'
import type {TaskPause} from '../runtime/runtime.js'
import type {BestTexts} from './best-texts.js'
import {type RankedTexts, stretchRows} from './searched-texts.js'
import {Term} from './term.js'
import type {WordWeight} from './text-score.js'
import {type TextScratch, windowPostingsMax, windowRowsMax} from './text-scratch.js'

export interface RankedPart {
  readonly texts: RankedTexts
  readonly rows: number
  /** Null accepts all rows. */
  readonly accepted: Bitmap | null
  /** Of the arena that has the lengths, if one has. */
  readonly scratch: TextScratch
}

/** A list begins with a read of the disk, which costs about as much as so many postings. */
const postingsOfList = 4_096

export class MaxScore {
  /** The number of rows that got a score, or a part of one. */
  scored = 0
  /** In the order of the query. */
  readonly #terms: Term[] = []

  /** `weights` has one for each word of the query. */
  constructor(
    private readonly part: RankedPart,
    private readonly weights: readonly WordWeight[],
    private readonly best: BestTexts,
  ) {}

  /** Adds the accepted rows to `best` that it wants. Errors: DATA_CORRUPT, those of `pause`. */
  async collect(pause: TaskPause): Promise<void> {
    const {texts, rows} = this.part
    let work = 0
    for (const [word, weight] of this.weights.entries()) {
      const list = texts.postings(word)
      if (list === null) continue
      this.#terms.push(new Term(word, weight, list))
      work += postingsOfList + list.count / 8
      if (work < windowPostingsMax) continue
      work = 0
      await pause()
    }
    if (this.#terms.length === 0) return
    // The kernels cannot drop rows that tie, because ids decide between them. A small first window gives `best` some ids early,
    // so that it can skip the stretches whose ids are all higher.
    let size = this.#terms.every((term) => term.hasManyTies) ? stretchRows : windowRowsMax
    for (let from = this.#startFrom(0); from < rows; size = Math.min(windowRowsMax, 2 * size)) {
      while (this.#enter(from, from + size) > windowPostingsMax && size > stretchRows) size /= 2
      await pause()
      from = this.#startFrom(this.#search(from, Math.min(rows, from + size)))
    }
  }

  /** Returns the start of the first stretch from `from` on that has an accepted row. */
  #startFrom(from: number): number {
    const {accepted, rows} = this.part
    const row = accepted === null ? from : nextRow(accepted, from)
    return row < 0 || row >= rows ? rows : row - (row % stretchRows)
  }

  /** Returns the work of this window, in postings. */
  #enter(from: number, to: number): number {
    let work = Math.min(to - from, this.best.countMax) * this.#terms.length
    for (const term of this.#terms) {
      term.enter(from, to)
      work += term.postings
    }
    return work
  }

  /** Searches the first run of stretches in the entered window that may have a wanted row, and returns its end. */
  #search(start: number, end: number): number {
    let bound = 0
    for (const term of this.#terms) bound += term.bound
    if (bound === 0) return end
    let from = start
    while (from < end && !this.best.mayWant(from, bound)) from += stretchRows
    if (from >= end) return end
    let to = from
    while (to < end && this.best.mayWant(to, bound)) to += stretchRows
    to = Math.min(to, end)
    if (from > start || to < end) this.#enter(from, to)
    this.#beginWindow(from, to)
    this.#addWords(from)
    const {kernels, candidateRows} = this.part.scratch
    const survivors = candidateRows.subarray(0, kernels.prune(0)).sort()
    for (let at = 0; at < survivors.length; at++) this.#offer(from, survivors[at] ?? 0)
    this.scored += kernels.proposedRows()
    return to
  }

  #beginWindow(from: number, to: number): void {
    const {texts, accepted, scratch} = this.part
    const [firstWord, endWord] = [from / 32, Math.ceil(to / 32)]
    scratch.accepted.fill(accepted === null ? 0xffff_ffff : 0, 0, endWord - firstWord)
    if (accepted !== null) scratch.accepted.set(accepted.subarray(firstWord, endWord))
    if (!texts.isInArena) scratch.lengths.set(texts.lengths.subarray(from, to))
    const lengths = texts.isInArena ? texts.lengths.byteOffset + 4 * from : scratch.lengths.byteOffset
    scratch.kernels.beginWindow(to - from, lengths, this.best.countMax, this.best.threshold)
  }

  #addWords(from: number): void {
    const {texts, scratch} = this.part
    const terms = this.#terms.filter(({bound}) => bound > 0).sort((a, b) => b.bound - a.bound)
    let rest = 0
    for (const term of terms.toReversed()) {
      term.rest = rest
      rest += term.bound
    }
    let matches = 0
    for (const term of terms) {
      if (!scratch.kernels.needsWords(term.bound + term.rest, term.postings)) return
      matches = term.add(scratch, from, matches)
      if (matches < 0) throw damagedFile(texts.path, 'a block of postings does not end where its skip says')
    }
  }

  #offer(from: number, candidate: number): void {
    const {texts, scratch} = this.part
    const row = from + candidate
    const length = texts.lengths[row] ?? 0
    let score = 0
    for (const term of this.#terms) {
      const frequency = term.frequencyAt(candidate, scratch.matches)
      if (frequency > 0) score += term.weight.score(frequency, length)
    }
    if (!this.best.wants(row, score)) return
    const frequencies = this.weights.map(() => 0)
    for (const term of this.#terms) frequencies[term.word] = term.frequencyAt(candidate, scratch.matches)
    this.best.add({row, score, frequencies, length})
  }
}
