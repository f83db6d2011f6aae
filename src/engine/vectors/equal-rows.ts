/** Reads the groups of equal rows, which `kernels/equals.ts` describes. */
import {type Bitmap, hasRow} from '../bitmap.js'

const restIsSame = 2 ** 31

/** The next row of the same group, or 0 after the last. */
export function nextEqualRow(equals: Uint32Array, row: number): number {
  return (equals[row] ?? 0) & (restIsSame - 1)
}

export class EqualRows {
  constructor(
    private readonly equals: Uint32Array,
    private readonly accepted: Bitmap | null,
  ) {}

  /** Appends the accepted rows of the group that begins with `first`, up to one that has copies, and returns their number. */
  appendGroup(first: number, target: number[]): number {
    const before = target.length
    let row = first
    do {
      if (this.#isAccepted(row)) {
        target.push(row)
        if (this.hasCopies(row)) break
      }
      row = nextEqualRow(this.equals, row)
    } while (row > 0)
    return target.length - before
  }

  /** Whether there are later rows in its group, which all have the very same vector. */
  hasCopies(row: number): boolean {
    return (this.equals[row] ?? 0) >= restIsSame
  }

  /** The first accepted copies of a row that has some. */
  copiesOf(row: number, countMax: number): number[] {
    const copies: number[] = []
    let copy = nextEqualRow(this.equals, row)
    for (; copy > 0 && copies.length < countMax; copy = nextEqualRow(this.equals, copy)) {
      if (this.#isAccepted(copy)) copies.push(copy)
    }
    return copies
  }

  #isAccepted(row: number): boolean {
    return this.accepted === null || hasRow(this.accepted, row)
  }
}
