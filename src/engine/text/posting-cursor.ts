import {PostingBlock, type PostingList} from './posting-list.js'

/** Beyond every row. */
export const afterLastRow = 0x3fff_ffff

/** Walks a list forwards, and reads only the blocks in which it stops. */
export class PostingCursor {
  /** The row of the current posting: -1 at first, and `afterLastRow` at the end. */
  row = -1
  /** The current posting is number `at` of these. */
  readonly block = new PostingBlock()
  at = 0
  readonly #lastRows: readonly number[]
  #blockIndex = -1
  #lastRow = -1

  constructor(private readonly list: PostingList) {
    this.#lastRows = list.lastRows
  }

  get frequency(): number {
    return this.block.frequencies[this.at] ?? 0
  }

  /** Whether `seek` gets to this row without reading a block. */
  isNear(row: number): boolean {
    return row <= this.#lastRow
  }

  /** Moves to the first posting from `target` on, never backwards, and returns its row. */
  seek(target: number): number {
    if (target <= this.row) return this.row
    if (target > this.#lastRow) this.#enterBlock(target)
    const {rows} = this.block
    let at = this.at
    while ((rows[at] ?? afterLastRow) < target) at++
    this.moveTo(at)
    return this.row
  }

  /** Moves within the current block. */
  moveTo(at: number): void {
    this.at = at
    this.row = this.block.rows[at] ?? afterLastRow
  }

  #enterBlock(target: number): void {
    do this.#lastRow = this.#lastRows[++this.#blockIndex] ?? afterLastRow
    while (this.#lastRow < target)
    this.at = 0
    if (this.#lastRow === afterLastRow) this.block.rows[0] = afterLastRow
    else this.list.read(this.#blockIndex, this.block)
  }
}
