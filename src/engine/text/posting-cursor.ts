import {emptyPostingBlock, type PostingList} from './posting-list.js'

/** Beyond every row. */
export const afterLastRow = 0x3fff_ffff

/** Walks a list forwards, and reads only the blocks in which it stops. */
export class PostingCursor {
  /** The row of the current posting: -1 at first, and `afterLastRow` at the end. */
  row = -1
  readonly #pairs = emptyPostingBlock()
  readonly #lastRows: readonly number[]
  #block = -1
  #lastRow = -1
  #at = 0

  constructor(private readonly list: PostingList) {
    this.#lastRows = list.lastRows
  }

  get frequency(): number {
    return this.#pairs[this.#at + 1] ?? 0
  }

  /** Whether `seek` gets to this row without reading a block. */
  isNear(row: number): boolean {
    return row <= this.#lastRow
  }

  /** Moves to the first posting from `target` on, never backwards, and returns its row. */
  seek(target: number): number {
    if (target <= this.row) return this.row
    if (target > this.#lastRow) this.#enterBlock(target)
    const pairs = this.#pairs
    let at = this.#at
    while ((pairs[at] ?? afterLastRow) < target) at += 2
    this.#at = at
    this.row = pairs[at] ?? afterLastRow
    return this.row
  }

  #enterBlock(target: number): void {
    do this.#lastRow = this.#lastRows[++this.#block] ?? afterLastRow
    while (this.#lastRow < target)
    this.#at = 0
    if (this.#lastRow === afterLastRow) this.#pairs[0] = afterLastRow
    else this.list.read(this.#block, this.#pairs)
  }
}
