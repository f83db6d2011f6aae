/** The loops of a text search over postings; `max-score.ts` decides which of them run. */
import {addRow, type Bitmap, emptyBitmap, hasRow, nextRow} from '../bitmap.js'
import {afterLastRow, PostingCursor} from './posting-cursor.js'
import type {PostingList} from './posting-list.js'
import {windowRows} from './searched-texts.js'
import type {WordWeight} from './text-score.js'

/** The rows of a window that may be among the best. They are counted from the start of the window. */
class Candidates {
  /** By row: what its words add up to so far. */
  readonly scores = new Float64Array(windowRows)
  readonly proposed = emptyBitmap(windowRows)
  /** The first `count` of them ascend. */
  readonly rows = new Int32Array(windowRows)
  count = 0

  /** Puts the proposed rows into `rows`, and returns their count. */
  list(): number {
    const {proposed, rows} = this
    let count = 0
    for (let row = nextRow(proposed, 0); row >= 0; row = nextRow(proposed, row + 1)) rows[count++] = row
    this.count = count
    return count
  }
}

/** No search pauses within a window, so all share these. */
export const candidates = new Candidates()
const frequenciesByWord: Int32Array[] = []

/** A word of the query that the part has, and its state in the current window. */
export class Term {
  readonly cursor: PostingCursor
  bound = 0
  /** The sum of its bound and the lower ones. */
  boundWithLower = 0
  /** By candidate. */
  readonly #frequencies: Int32Array
  /** The first block that may reach into the window. */
  #block = 0
  #scoredBlock = -1
  #blockScore = 0

  constructor(
    /** Its place in the query. */
    readonly word: number,
    readonly weight: WordWeight,
    private readonly list: PostingList,
    private readonly lengths: Uint32Array,
  ) {
    this.cursor = new PostingCursor(list)
    frequenciesByWord[word] ??= new Int32Array(windowRows)
    this.#frequencies = frequenciesByWord[word]
  }

  /** Sets and returns the bound for the window that begins at `from`. */
  enter(from: number): number {
    const {cursor, list} = this
    const {lastRows} = list
    const last = from + windowRows - 1
    this.bound = 0
    if (cursor.isNear(from)) cursor.seek(from)
    if (cursor.row > last) return 0
    while ((lastRows[this.#block] ?? afterLastRow) < from) this.#block++
    for (let block = this.#block; block < lastRows.length; block++) {
      if (block !== this.#scoredBlock) this.#blockScore = list.bestScore(block, this.weight)
      this.#scoredBlock = block
      this.bound = Math.max(this.bound, this.#blockScore)
      if ((lastRows[block] ?? afterLastRow) >= last) break
    }
    return this.bound
  }

  /** Proposes the accepted rows to which this word may give `scoreMin` or more. Returns the number of postings that it has seen. */
  propose(from: number, accepted: Bitmap | null, scoreMin: number): number {
    const {cursor, weight, lengths} = this
    const found = this.#frequencies
    const {scores, proposed} = candidates
    const end = from + windowRows
    const lengthMax = weight.lengthMax(scoreMin)
    let steps = 0
    found.fill(0)
    for (let next = from; ; ) {
      if (accepted !== null) next = nextAccepted(accepted, next)
      if (next >= end || cursor.seek(next) >= end) return steps
      const {rows, frequencies, count} = cursor.block
      let index = cursor.at
      for (; index < count; index++) {
        const row = rows[index] ?? 0
        if (row >= end) break
        const frequency = frequencies[index] ?? 0
        const length = lengths[row] ?? 0
        if ((frequency === 1 && length > lengthMax) || (accepted !== null && !hasRow(accepted, row))) continue
        const at = row - from
        found[at] = frequency
        scores[at] = (hasRow(proposed, at) ? (scores[at] ?? 0) : 0) + weight.score(frequency, length)
        addRow(proposed, at)
      }
      steps += index - cursor.at
      cursor.moveTo(index - 1)
      next = cursor.row + 1
    }
  }

  /** Drops the candidates with less than `scoreMin`, and adds this word to the others. */
  narrow(from: number, scoreMin: number): void {
    const {cursor, weight, lengths} = this
    const {scores, rows, count} = candidates
    let kept = 0
    for (let index = 0; index < count; index++) {
      const at = rows[index] ?? 0
      const score = scores[at] ?? 0
      if (score < scoreMin) continue
      const row = from + at
      const frequency = cursor.seek(row) === row ? cursor.frequency : 0
      if (frequency > 0) scores[at] = score + weight.score(frequency, lengths[row] ?? 0)
      this.#frequencies[at] = frequency
      rows[kept++] = at
    }
    candidates.count = kept
  }

  frequencyAt(candidate: number): number {
    return this.bound === 0 ? 0 : (this.#frequencies[candidate] ?? 0)
  }
}

export function nextAccepted(accepted: Bitmap, from: number): number {
  const row = nextRow(accepted, from)
  return row < 0 ? afterLastRow : row
}
