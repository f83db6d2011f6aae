/** Walks through the accepted rows of several parts in docid order. Updates interleave the docids of the parts. */
import {hasRow, nextRow, type RowSet} from '../bitmap.js'
import type {PartView, PlacedRow} from './part.js'

class PartCursor {
  row = -1
  /** Infinity at the end. */
  docid = Infinity
  readonly #order: Uint32Array | null
  #at: number

  constructor(
    readonly view: PartView,
    private readonly accepted: RowSet | null,
    from: number,
  ) {
    const {rows, at} = view.part.orderFrom(from, view.count)
    this.#order = rows
    this.#at = at
    this.advance()
  }

  advance(): void {
    this.row = this.#order === null ? this.#nextInRows() : this.#nextIn(this.#order)
    this.docid = this.row < 0 ? Infinity : this.view.part.docid(this.row)
  }

  #nextInRows(): number {
    if (this.#at >= this.view.count) return -1
    const row = this.accepted === null ? this.#at : nextRow(this.accepted.bitmap, this.#at)
    this.#at = row + 1
    return row
  }

  #nextIn(order: Uint32Array): number {
    while (this.#at < order.length) {
      const row = order[this.#at++] ?? 0
      if (this.accepted === null || hasRow(this.accepted.bitmap, row)) return row
    }
    return -1
  }
}

export class DocidWalk {
  readonly #cursors: readonly PartCursor[]
  #current: PartCursor | undefined
  /** The lowest docid of all other cursors. Below it, the current one goes on without a comparison. */
  #bound = Infinity

  /** `accepted` has an entry for each view; null accepts all rows. */
  constructor(views: readonly PartView[], accepted: readonly (RowSet | null)[], from: number) {
    this.#cursors = views.map((view, at) => new PartCursor(view, accepted[at] ?? null, from))
    this.#choose()
  }

  /** Infinity at the end. */
  get docid(): number {
    return this.#current?.docid ?? Infinity
  }

  /** Returns the current row, or null at the end, and goes on to the next. */
  take(): PlacedRow | null {
    const cursor = this.#current
    if (cursor === undefined || cursor.row < 0) return null
    const taken = {part: cursor.view.part, row: cursor.row}
    cursor.advance()
    if (cursor.docid >= this.#bound) this.#choose()
    return taken
  }

  #choose(): void {
    this.#current = undefined
    this.#bound = Infinity
    for (const cursor of this.#cursors) {
      if (cursor.docid < this.docid) [this.#bound, this.#current] = [this.docid, cursor]
      else this.#bound = Math.min(this.#bound, cursor.docid)
    }
  }
}
