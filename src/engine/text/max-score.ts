/**
 * Finds the best rows of one part by block-max MaxScore (Turtle and Flood's algorithm, with a bound for each block of
 * postings), in windows of rows. In each window, the words are sorted by the best score that they can have there:
 *
 *     bounds    the 0.1   of 0.2   chair 1.9 │ teak 4.0          threshold 3.1
 *               └─────── optional ─────────┘ └ essential
 *
 * A row with only optional words cannot reach the threshold. So the essential words propose candidates, and the postings of
 * the others are read only for those that can still get there. Without an essential word, the window is skipped.
 *
 * The result is exact. A score is the sum over the words in the order of the query, and the bound of a window is added in
 * the same order, so rounding cannot lift a score above it. Sums in any other order get a margin.
 */
import type {Bitmap} from '../bitmap.js'
import type {TaskPause} from '../runtime/runtime.js'
import type {BestTexts} from './best-texts.js'
import {afterLastRow} from './posting-cursor.js'
import {type RankedTexts, windowRows} from './searched-texts.js'
import {candidates, nextAccepted, Term} from './term.js'
import type {WordWeight} from './text-score.js'

/** Far more than the rounding errors of a sum of a query's words. */
const margin = 1 + 1e-9
/** Bounds of words and postings between two pauses. */
const stepsBetweenPauses = 16_384
/** A list begins with a read of the disk. */
const stepsOfList = 1_024

/** One search. It is used for one part after the other. */
export class MaxScore {
  /** The number of rows that got a score, or a part of one. */
  scored = 0
  #steps = 0

  /** `weights` has one for each word of the query. */
  constructor(
    private readonly weights: readonly WordWeight[],
    private readonly pause: TaskPause,
  ) {}

  /** Adds the accepted rows to `best` that it wants; null accepts all. */
  async collect(texts: RankedTexts, rows: number, accepted: Bitmap | null, best: BestTexts): Promise<void> {
    const {lengths} = texts
    const terms: Term[] = []
    for (const [word, weight] of this.weights.entries()) {
      const list = texts.postings(word)
      if (list === null) continue
      terms.push(new Term(word, weight, list, lengths))
      this.#steps += stepsOfList + list.lastRows.length
      if (this.#isPauseDue()) await this.pause()
    }
    await this.pause()
    const part = {terms, byBound: [...terms], lengths, accepted, best}
    for (let from = nextWindow(part, 0); from < rows; from = nextWindow(part, from + windowRows)) {
      this.#searchWindow(part, from)
      if (this.#isPauseDue()) await this.pause()
    }
  }

  #isPauseDue(): boolean {
    const isDue = this.#steps >= stepsBetweenPauses
    if (isDue) this.#steps = 0
    return isDue
  }

  #searchWindow(part: Part, from: number): void {
    const {terms, byBound, accepted, best} = part
    let bound = 0
    for (const term of terms) bound += term.enter(from)
    this.#steps += terms.length
    if (bound === 0 || !best.mayWant(from, bound)) return
    sortByBound(byBound)
    candidates.proposed.fill(0)
    const wanted = best.threshold / margin
    let optional = 0
    let sum = 0
    for (const term of byBound) {
      sum += term.bound
      term.boundWithLower = sum
      if (term.bound === 0 || sum < wanted) optional++
      else this.#steps += term.propose(from, accepted, wanted - (bound - term.bound))
    }
    this.scored += candidates.list()
    // The weightiest first, because it leaves the fewest.
    while (optional > 0 && candidates.count > 0) {
      const term = byBound[--optional]
      if (term === undefined || term.bound === 0) break
      this.#steps += candidates.count
      term.narrow(from, wanted - term.boundWithLower)
    }
    for (let index = 0; index < candidates.count; index++) {
      const at = candidates.rows[index] ?? 0
      if ((candidates.scores[at] ?? 0) * margin >= best.threshold) this.#offer(part, from, at)
    }
  }

  #offer({terms, lengths, best}: Part, from: number, at: number): void {
    const row = from + at
    const length = lengths[row] ?? 0
    let score = 0
    for (const term of terms) {
      const frequency = term.frequencyAt(at)
      if (frequency > 0) score += term.weight.score(frequency, length)
    }
    this.#steps += terms.length
    if (!best.wants(row, score)) return
    const frequencies = this.weights.map(() => 0)
    for (const term of terms) frequencies[term.word] = term.frequencyAt(at)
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

/** Returns the start of the first window from `from` on that may have an accepted row with a word. */
function nextWindow({terms, accepted}: Part, from: number): number {
  let row = afterLastRow
  for (const {cursor} of terms) row = Math.min(row, Math.max(from, cursor.row))
  if (accepted !== null) row = nextAccepted(accepted, row)
  return row - (row % windowRows)
}

/** By insertion, because the order changes little from one window to the next. */
function sortByBound(terms: Term[]): void {
  let end = 0
  for (const term of terms) {
    let at = end++
    for (; at > 0; at--) {
      const before = terms[at - 1]
      if (before === undefined || before.bound <= term.bound) break
      terms[at] = before
    }
    terms[at] = term
  }
}
