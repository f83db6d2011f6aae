/** The plans that look at every accepted row of a part: by its full vector, or by its codes. */

import {type Bitmap, hasRow, nextRow} from '../bitmap.js'
import type {Steps} from '../runtime/steps.js'
import type {IndexedPart, QuerySearch, SearchedPart} from './query-search.js'
import {batchRowsMax, batchRowsMin, hasTellingSigns, screenMicros} from './search-costs.js'

const slackMax = 4.5

export function* scanVectors(search: QuerySearch, part: number, {vectors, accepted}: SearchedPart): Steps {
  const rowsMax = search.scoredRowsMax
  let row = accepted === null ? 0 : nextRow(accepted.bitmap, 0)
  while (row >= 0 && row < vectors.rows) {
    const last = Math.min(vectors.rows, row + rowsMax)
    let end = accepted === null ? last : row + 1
    while (accepted !== null && end < last && hasRow(accepted.bitmap, end)) end++
    if (search.spend(search.score(part, row, end - row))) yield
    row = accepted === null ? end : nextRow(accepted.bitmap, end)
  }
}

/** With `ef`, only rows that their signs do not rule out are compared by their 8-bit codes. Without it, no hit is missed. */
export function* scanCodes(
  search: QuerySearch,
  part: number,
  {index, accepted}: IndexedPart,
  ef: number | null,
): Steps {
  const slack = ef !== null && hasTellingSigns(index.dimension) ? slackFor(ef) : null
  if (slack !== null) search.isApproximate = true
  const cursor = new RowCursor(index.rows, accepted?.bitmap ?? null)
  for (let batchRows = batchRowsMin; !cursor.isDone; batchRows = Math.min(2 * batchRows, batchRowsMax)) {
    const scratch = search.withCodes(index)
    const {kernels, rows, distances} = scratch
    const count = cursor.fill(rows, batchRows)
    const {limit} = search.shortlist
    const kept =
      slack === null ? count : kernels.screenBySigns(rows.byteOffset, count, slack, limit, distances.byteOffset)
    if (search.spend(count * screenMicros(index.dimension) + search.proposeByCodes(part, scratch, kept))) yield
    if (search.shortlist.isCrowded) yield* search.settle()
  }
}

/** The standard deviations by which the signs may err. At the default `ef` of 64, they hide fewer than one hit in 5,000. */
function slackFor(ef: number): number {
  return Math.min(slackMax, 0.6 * Math.log2(ef))
}

/** Lists the accepted rows in batches of whole words of the bitmap. */
export class RowCursor {
  #row = 0

  constructor(
    private readonly rows: number,
    private readonly bitmap: Bitmap | null,
  ) {}

  get isDone(): boolean {
    return this.#row >= this.rows
  }

  /** Writes about `wanted` rows, and returns their number. */
  fill(target: Uint32Array, wanted: number): number {
    const {rows, bitmap} = this
    let row = this.#row
    let count = 0
    if (bitmap === null) {
      while (row < rows && count < wanted) target[count++] = row++
    } else {
      for (; row < rows && count < wanted; row += 32) {
        // `| 0` makes the word an int32. V8 would keep a uint32 as a double, which halves the speed of this loop.
        for (let word = (bitmap[row >>> 5] ?? 0) | 0; word !== 0; word &= word - 1) {
          target[count++] = row + 31 - Math.clz32(word & -word)
        }
      }
    }
    this.#row = row
    return count
  }
}
