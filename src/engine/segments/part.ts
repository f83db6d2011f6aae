/**
 * A part is a segment or a tail: numbered rows that never change, and marks on those that were deleted or replaced since.
 * Among all parts of an engine, at most one live row has a given id or docid.
 */
import type {FieldValue, Filter} from '../../entity/document.js'
import {
  addRow,
  type Bitmap,
  emptyBitmap,
  fullBitmap,
  hasRow,
  nextRow,
  type RowSet,
  rowSetOf,
  rowsInBoth,
  rowsWithout,
} from '../bitmap.js'
import type {SegmentColumn} from '../columns/column.js'
import type {DocumentRows, TextColumnSpec} from '../columns/column-spec.js'
import type {Awaitable, TaskPause} from '../runtime/runtime.js'
import type {TextPart} from '../text/find-texts.js'
import type {VectorPart} from '../vectors/nearest.js'
import type {StoredVectors} from '../vectors/stored-vectors.js'
import type {VectorField} from '../vectors/vector-field.js'
import {ReferenceCounted} from './reference-counted.js'

/** The rows of a part in docid order: `rows[at]`, or `at` itself without `rows`. */
export interface DocidOrder {
  readonly rows: Uint32Array | null
  /** The first position with a docid that is wanted. */
  readonly at: number
}

export interface PlacedRow {
  readonly part: Part
  readonly row: number
}

export abstract class Part extends ReferenceCounted implements DocumentRows {
  #view: PartView | null = null

  constructor(readonly deletes: Deletes) {
    super()
  }

  /** The number of rows, dead ones included. That of the newest tail grows. */
  abstract readonly count: number
  /** The size of its files; for a tail, an estimate of those that it will have. */
  abstract readonly bytes: number
  /** Whether a build has covered the rows. */
  abstract readonly isIndexed: boolean
  abstract docid(row: number): number
  abstract id(row: number): string
  abstract value(field: string, row: number): FieldValue
  /** Returns the newest row with this id, live or not, or -1. */
  abstract rowOf(id: string): number
  /** Returns those of the first `count` rows that match, live or not. The filter has only what columns answer (`view-filter.ts`). */
  abstract matching(filter: Filter, count: number, pause: TaskPause): Awaitable<RowSet>
  abstract orderFrom(docid: number, count: number): DocidOrder
  abstract vectors(field: VectorField, count: number): StoredVectors
  abstract vectorIndex(field: VectorField): VectorPart['index']
  /** Null if the index is not built yet. */
  abstract textIndex(column: TextColumnSpec): TextPart['index'] | null
  /** Null for a tail, and for a field without an index for filters. */
  abstract indexedColumn(field: string): SegmentColumn | null

  get liveCount(): number {
    return this.count - this.deletes.count
  }

  /** Returns the part as it is now. It is the same object until the part changes. */
  view(): PartView {
    if (this.#view?.count !== this.count || this.#view.liveCount !== this.liveCount) {
      this.#view = new PartView(this, this.count, this.deletes.liveAmong(this.count))
    }
    return this.#view
  }
}

/** A part at one instant: later writes change neither its rows nor which of them are live. */
export class PartView {
  readonly #liveMatches = new WeakMap<RowSet, RowSet>()

  constructor(
    readonly part: Part,
    readonly count: number,
    /** Null if all rows are live. */
    readonly live: RowSet | null,
  ) {}

  get liveCount(): number {
    return this.live?.count ?? this.count
  }

  /** Divides the live rows evenly into views of at most `rowsMax`. */
  inPieces(rowsMax: number): PartView[] {
    const live = this.live?.bitmap ?? fullBitmap(this.count)
    const length = Math.ceil(this.liveCount / rowsMax)
    let row = nextRow(live, 0)
    return Array.from({length}, () => {
      const piece = emptyBitmap(this.count)
      for (let room = this.liveCount / length; room > 0 && row >= 0; room--, row = nextRow(live, row + 1))
        addRow(piece, row)
      return new PartView(this.part, this.count, rowSetOf(piece))
    })
  }

  /** Returns the live rows that pass the filter. */
  matching(filter: Filter, pause: TaskPause): Awaitable<RowSet> {
    const matches = this.part.matching(filter, this.count, pause)
    return matches instanceof Promise ? matches.then((found) => this.#liveAmong(found)) : this.#liveAmong(matches)
  }

  #liveAmong(matches: RowSet): RowSet {
    if (this.live === null) return matches
    const both = this.#liveMatches.get(matches) ?? rowSetOf(rowsInBoth(matches.bitmap, this.live.bitmap))
    this.#liveMatches.set(matches, both)
    return both
  }
}

/** The dead rows of a part. A row never becomes live again. */
export class Deletes {
  #count = 0
  #dead: Bitmap = emptyBitmap(0)

  get count(): number {
    return this.#count
  }

  /** It changes with the next `add`. */
  get bitmap(): Bitmap {
    return this.#dead
  }

  has(row: number): boolean {
    return hasRow(this.#dead, row)
  }

  /** The row must be live. */
  add(row: number): void {
    if (row >= this.#dead.length * 32) {
      const larger = emptyBitmap(2 * row + 1)
      larger.set(this.#dead)
      this.#dead = larger
    }
    addRow(this.#dead, row)
    this.#count++
  }

  /** Returns a copy of the live rows, or null if none is dead. */
  liveAmong(count: number): RowSet | null {
    if (this.#count === 0) return null
    return {bitmap: rowsWithout(fullBitmap(count), this.#dead), count: count - this.#count}
  }
}
