/**
 * Finds the best rows of one part by block-max MaxScore (Turtle and Flood's algorithm, with a bound for each block of
 * postings), in windows of rows. In each window, the words are sorted by the best score that they can have there:
 *
 *     bounds    the 0.1   of 0.2   chair 1.9 │ teak 4.0          threshold 3.1
 *               └─────── optional ─────────┘ └ essential
 *
 * A row with only optional words cannot reach the threshold. So the postings of the essential words are scored, and those
 * of the others are read only for the rows that can still get there. Without an essential word, the window is skipped.
 *
 * The result is exact. A score is the sum over the words in the order of the query, and the bound of a window is added in
 * the same order, so rounding cannot lift a score above it. Sums in any other order get a margin.
 */
import {addRow, type Bitmap, emptyBitmap, hasRow, nextRow} from '../bitmap.js'
import type {TaskPause} from '../runtime/runtime.js'
import type {BestTexts} from './best-texts.js'
import {afterLastRow, PostingCursor} from './posting-cursor.js'
import type {PostingList} from './posting-list.js'
import {type SearchedTexts, windowRows} from './searched-texts.js'
import type {WordWeight} from './text-score.js'

/** Far more than the rounding errors of a sum of a query's words. */
const margin = 1 + 1e-9
/** Bounds of words and postings between two pauses. */
const stepsBetweenPauses = 8192

/** A word of the query that the part has, and its state in the current window. */
class Term {
  readonly cursor: PostingCursor
  bound = 0
  /** The sum of its bound and the lower ones. */
  boundWithLower = 0
  isEssential = false
  /** The first block that may reach into the window. */
  #block = 0
  #scoredBlock = -1
  #blockScore = 0

  constructor(
    /** Its place in the query. */
    readonly word: number,
    readonly weight: WordWeight,
    private readonly list: PostingList,
    /** By row of the window, while it is essential. */
    readonly frequencies: Int32Array,
  ) {
    this.cursor = new PostingCursor(list)
  }

  /** Sets the bound for the window that begins at `from`. */
  enter(from: number): void {
    const {cursor, list} = this
    const {lastRows} = list
    const last = from + windowRows - 1
    this.bound = 0
    this.isEssential = false
    if (cursor.isNear(from)) cursor.seek(from)
    if (cursor.row > last) return
    while ((lastRows[this.#block] ?? afterLastRow) < from) this.#block++
    for (let block = this.#block; block < lastRows.length; block++) {
      if (block !== this.#scoredBlock) this.#blockScore = list.bestScore(block, this.weight)
      this.#scoredBlock = block
      this.bound = Math.max(this.bound, this.#blockScore)
      if ((lastRows[block] ?? afterLastRow) >= last) break
    }
  }

  /** An optional term must have been moved to the row. */
  frequencyAt(row: number): number {
    if (this.isEssential) return this.frequencies[row % windowRows] ?? 0
    return this.cursor.row === row ? this.cursor.frequency : 0
  }
}

/** One search. It is used for one part after the other. */
export class MaxScore {
  /** The number of rows that got a score, or a part of one. */
  scored = 0
  /** By row of the window: what the essential words add up to, and whether there is one. */
  readonly #scores = new Float64Array(windowRows)
  readonly #candidates = emptyBitmap(windowRows)
  readonly #frequencies: Int32Array
  #steps = 0

  /** `weights` has one for each word of the query. */
  constructor(
    private readonly weights: readonly WordWeight[],
    private readonly pause: TaskPause,
  ) {
    this.#frequencies = new Int32Array(weights.length * windowRows)
  }

  /** Adds the accepted rows to `best` that it wants; null accepts all. */
  async collect(texts: SearchedTexts, rows: number, accepted: Bitmap | null, best: BestTexts): Promise<void> {
    const terms: Term[] = []
    for (const [word, weight] of this.weights.entries()) {
      const list = texts.postings(word)
      if (list === null) continue
      terms.push(new Term(word, weight, list, this.#frequencies.subarray(word * windowRows, (word + 1) * windowRows)))
      await this.pause()
    }
    const part = {terms, byBound: [...terms], lengths: texts.lengths, accepted, best}
    for (let from = nextWindow(part, 0); from < rows; from = nextWindow(part, from + windowRows)) {
      this.#searchWindow(part, from)
      if (this.#steps < stepsBetweenPauses) continue
      this.#steps = 0
      await this.pause()
    }
  }

  #searchWindow(part: Part, from: number): void {
    const {terms, byBound, best} = part
    let bound = 0
    for (const term of terms) {
      term.enter(from)
      bound += term.bound
    }
    this.#steps += terms.length
    if (bound === 0 || !best.mayWant(from, bound)) return
    sortByBound(byBound)
    let optional = 0
    let sum = 0
    for (const term of byBound) {
      sum += term.bound
      term.boundWithLower = sum
      if (term.bound === 0 || sum * margin < best.threshold) optional++
      else this.#scoreEssential(part, term, from)
    }
    const candidates = this.#candidates
    for (let at = nextRow(candidates, 0); at >= 0; at = nextRow(candidates, at + 1)) {
      if (mayReach(part, optional, from + at, this.#scores[at] ?? 0)) this.#offer(part, from + at)
      this.#scores[at] = 0
      this.scored++
    }
    candidates.fill(0)
  }

  #scoreEssential({lengths, accepted}: Part, term: Term, from: number): void {
    const {cursor, weight, frequencies} = term
    const scores = this.#scores
    term.isEssential = true
    frequencies.fill(0)
    for (let row = cursor.seek(from); row < from + windowRows; this.#steps++) {
      if (accepted !== null && !hasRow(accepted, row)) {
        row = cursor.seek(nextAccepted(accepted, row))
        continue
      }
      const at = row - from
      const {frequency} = cursor
      frequencies[at] = frequency
      scores[at] = (scores[at] ?? 0) + weight.score(frequency, lengths[row] ?? 0)
      addRow(this.#candidates, at)
      row = cursor.seek(row + 1)
    }
  }

  #offer({terms, lengths, best}: Part, row: number): void {
    const length = lengths[row] ?? 0
    let score = 0
    for (const term of terms) {
      const frequency = term.frequencyAt(row)
      if (frequency > 0) score += term.weight.score(frequency, length)
    }
    this.#steps += terms.length
    if (!best.wants(row, score)) return
    const frequencies = this.weights.map(() => 0)
    for (const term of terms) frequencies[term.word] = term.frequencyAt(row)
    best.add({row, score, frequencies, length})
  }
}

interface Part {
  /** In the order of the query. */
  readonly terms: readonly Term[]
  /** The same, with the lowest bound first. */
  readonly byBound: Term[]
  readonly lengths: Uint32Array
  readonly accepted: Bitmap | null
  readonly best: BestTexts
}

/** Adds the optional words to the score of the essential ones, the weightiest first, while the threshold is in reach. */
function mayReach({byBound, lengths, best}: Part, optional: number, row: number, essentialScore: number): boolean {
  let score = essentialScore
  for (let at = optional - 1; at >= 0; at--) {
    const term = byBound[at]
    if (term === undefined || term.bound === 0) break
    if ((score + term.boundWithLower) * margin < best.threshold) return false
    if (term.cursor.seek(row) === row) score += term.weight.score(term.cursor.frequency, lengths[row] ?? 0)
  }
  return score * margin >= best.threshold
}

/** Returns the start of the first window from `from` on that may have an accepted row with a word. */
function nextWindow({terms, accepted}: Part, from: number): number {
  let row = afterLastRow
  for (const {cursor} of terms) row = Math.min(row, Math.max(from, cursor.row))
  if (accepted !== null) row = nextAccepted(accepted, row)
  return row - (row % windowRows)
}

function nextAccepted(accepted: Bitmap, from: number): number {
  const row = nextRow(accepted, from)
  return row < 0 ? afterLastRow : row
}

/** By insertion, because the order changes little from one window to the next. */
function sortByBound(terms: Term[]): void {
  for (const [end, term] of terms.entries()) {
    let at = end
    for (; at > 0; at--) {
      const before = terms[at - 1]
      if (before === undefined || before.bound <= term.bound) break
      terms[at] = before
    }
    terms[at] = term
  }
}
