import type {RankedTexts} from './searched-texts.js'
import type {TextMatch} from './text-score.js'

export interface ScoredText extends TextMatch {
  readonly row: number
  readonly score: number
}

/** The best rows of one part so far, by score and then by id: a binary heap with the worst of them at its root. */
export class BestTexts {
  readonly #heap: ScoredText[] = []

  /** `threshold` is the score below which no row is wanted. It rises once there are `countMax` rows. */
  constructor(
    private readonly texts: RankedTexts,
    readonly countMax: number,
    public threshold: number,
  ) {}

  wants(row: number, score: number): boolean {
    if (score !== this.threshold) return score > this.threshold
    const worst = this.#replaced()
    return worst === undefined || this.texts.hasLowerId(row, worst.row)
  }

  /** Whether a row of the stretch at `from` may be wanted, if none there has more than `scoreMax`. */
  mayWant(from: number, scoreMax: number): boolean {
    if (scoreMax !== this.threshold) return scoreMax > this.threshold
    const worst = this.#replaced()
    return worst === undefined || this.texts.mayHaveLowerId(from, worst.row)
  }

  /** The row must be wanted. */
  add(text: ScoredText): void {
    if (this.#heap.length < this.countMax) this.#siftUp(text)
    else this.#siftDown(text)
    this.threshold = this.#replaced()?.score ?? this.threshold
  }

  /** Best first. */
  sorted(): ScoredText[] {
    return this.#heap.toSorted((a, b) => (this.#isBetter(a, b) ? -1 : 1))
  }

  /** The row that the next one takes the place of. */
  #replaced(): ScoredText | undefined {
    return this.#heap.length < this.countMax ? undefined : this.#heap[0]
  }

  #isBetter(a: ScoredText, b: ScoredText): boolean {
    return a.score === b.score ? this.texts.hasLowerId(a.row, b.row) : a.score > b.score
  }

  #siftUp(text: ScoredText): void {
    const heap = this.#heap
    let at = heap.length
    while (at > 0) {
      const parent = heap[(at - 1) >> 1]
      if (parent === undefined || !this.#isBetter(parent, text)) break
      heap[at] = parent
      at = (at - 1) >> 1
    }
    heap[at] = text
  }

  #siftDown(text: ScoredText): void {
    const heap = this.#heap
    let at = 0
    for (;;) {
      const [left, right] = [heap[2 * at + 1], heap[2 * at + 2]]
      const isRight = left !== undefined && right !== undefined && this.#isBetter(left, right)
      const worse = isRight ? right : left
      if (worse === undefined || !this.#isBetter(text, worse)) break
      heap[at] = worse
      at = 2 * at + (isRight ? 2 : 1)
    }
    heap[at] = text
  }
}
