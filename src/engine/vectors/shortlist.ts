/**
 * The rows of all parts that may be among the hits of one query. Codes give a row an interval in which its distance lies.
 * Only a row whose interval begins within `limit` is worth a read of its full vector, and every interval and every read
 * lowers that limit, so a search reads little more than its hits, however many parts it has.
 *
 * Smaller distances are better: an inner product is negated.
 */
import {Smallest} from './smallest.js'

/** Inclusive bounds on the distance of a hit. */
export interface DistanceRange {
  readonly near: number
  readonly far: number
}

export interface RowDistance {
  readonly part: number
  readonly row: number
  readonly distance: number
}

/** Of rows with equal distances, a part contributes only its first so many, unless more hits are wanted. */
export const tiesMax = 16_384
/** So many rows beyond twice the hits may gather before they are sorted out. */
const spareRows = 4_096
const insertedRowsMax = 48

export class Shortlist {
  /** No hit is farther away. */
  limit: number
  readonly #highs: Smallest
  readonly #exact: Smallest
  /** Their `distance` is the low end of the interval. */
  #proposed: RowDistance[] = []
  #scored: RowDistance[] = []
  #scoredMax: number

  constructor(
    private readonly topK: number,
    private readonly range: DistanceRange,
  ) {
    this.limit = range.far
    this.#highs = new Smallest(topK)
    this.#exact = new Smallest(topK)
    this.#scoredMax = 2 * topK + spareRows
  }

  /** Whether the proposed rows should be scored before more are added. */
  get isCrowded(): boolean {
    return this.#proposed.length > 16 * this.topK + spareRows
  }

  /** Adds a row whose distance is between `low` and `high`. A row is proposed or added at most once. */
  propose(part: number, row: number, low: number, high: number): void {
    if (low > this.limit || high < this.range.near) return
    this.#proposed.push({part, row, distance: low})
    if (low >= this.range.near) this.#lower(this.#highs, high)
  }

  /** Removes the proposed rows and returns them, most promising first, for the caller to score while they are within `limit`. */
  takeProposed(): readonly RowDistance[] {
    const proposed: RowDistance[] = []
    for (const row of this.#proposed) if (row.distance <= this.limit) proposed.push(row)
    this.#proposed = []
    return sorted(proposed)
  }

  /** Adds a row with its exact distance. */
  add(part: number, row: number, distance: number): void {
    if (!(distance <= this.limit && distance >= this.range.near)) return
    this.#scored.push({part, row, distance})
    this.#lower(this.#exact, distance)
    if (this.#scored.length < this.#scoredMax) return
    this.#scored = this.hits()
    this.#scoredMax = 2 * Math.max(this.topK, this.#scored.length) + spareRows
  }

  /** The best rows that were added, and those that tie with the last one. */
  hits(): RowDistance[] {
    const last = this.#exact.last
    const rowsMax = Math.max(this.topK, tiesMax)
    const counts: number[] = []
    const hits: RowDistance[] = []
    let former: RowDistance | null = null
    for (const hit of sorted(this.#scored)) {
      if (hit.distance > last) break
      // Only a damaged graph leads to a row twice.
      if (former?.row === hit.row && former.part === hit.part) continue
      former = hit
      if (this.#scored.length > rowsMax) counts[hit.part] = (counts[hit.part] ?? 0) + 1
      if ((counts[hit.part] ?? 0) <= rowsMax) hits.push(hit)
    }
    return hits
  }

  #lower(best: Smallest, distance: number): void {
    best.add(distance)
    this.limit = Math.min(this.limit, best.last)
  }
}

/** Sorts in place. The usual list is short and nearly in order, so that insertion takes a fraction of the time of `sort`. */
function sorted(rows: RowDistance[]): RowDistance[] {
  if (rows.length > insertedRowsMax) return rows.sort(nearestFirst)
  for (let next = 1; next < rows.length; next++) {
    const row = rows[next] as RowDistance
    let at = next
    for (; at > 0 && nearestFirst(rows[at - 1] as RowDistance, row) > 0; at--) rows[at] = rows[at - 1] as RowDistance
    rows[at] = row
  }
  return rows
}

function nearestFirst(a: RowDistance, b: RowDistance): number {
  return a.distance - b.distance || a.part - b.part || a.row - b.row
}
