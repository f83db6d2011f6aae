/**
 * A set of rows of one segment: bit `row & 31` of word `row >>> 5`. Its length is a multiple of 128 bits, so that kernels
 * read it in whole registers, and the bits after the last row are 0.
 */
export type Bitmap = Uint32Array

export function emptyBitmap(rows: number): Bitmap {
  return new Uint32Array(Math.ceil(rows / 128) * 4)
}

export function fullBitmap(rows: number): Bitmap {
  const bitmap = emptyBitmap(rows).fill(0xffff_ffff, 0, rows >>> 5)
  if (rows % 32 > 0) bitmap[rows >>> 5] = 2 ** (rows % 32) - 1
  return bitmap
}

export function hasRow(bitmap: Bitmap, row: number): boolean {
  return (((bitmap[row >>> 5] ?? 0) >>> (row & 31)) & 1) === 1
}

export function addRow(bitmap: Bitmap, row: number): void {
  bitmap[row >>> 5] = (bitmap[row >>> 5] ?? 0) | (1 << (row & 31))
}

export function removeRow(bitmap: Bitmap, row: number): void {
  bitmap[row >>> 5] = (bitmap[row >>> 5] ?? 0) & ~(1 << (row & 31))
}

/** Returns the first row from `from` on, or -1. */
export function nextRow(bitmap: Bitmap, from: number): number {
  let at = from >>> 5
  let word = (bitmap[at] ?? 0) & (-1 << (from & 31))
  while (word === 0) {
    if (++at >= bitmap.length) return -1
    word = (bitmap[at] ?? 0) | 0
  }
  return at * 32 + 31 - Math.clz32(word & -word)
}

/** Long runs of rows or of gaps are common, so it tests 128 bits at once for them. */
export function rowCount(bitmap: Bitmap): number {
  let count = 0
  for (let at = 0; at < bitmap.length; at += 4) {
    const a = (bitmap[at] ?? 0) | 0
    const b = (bitmap[at + 1] ?? 0) | 0
    const c = (bitmap[at + 2] ?? 0) | 0
    const d = (bitmap[at + 3] ?? 0) | 0
    if ((a & b & c & d) === -1) count += 128
    else if ((a | b | c | d) !== 0) {
      count += Math.imul(byteCounts(a) + byteCounts(b) + byteCounts(c) + byteCounts(d), 0x0101_0101) >>> 24
    }
  }
  return count
}

/** Returns a word in which each byte is the number of bits that are set in that byte of `word`. */
function byteCounts(word: number): number {
  const pairs = (word - ((word >>> 1) & 0x5555_5555)) | 0
  const nibbles = (pairs & 0x3333_3333) + ((pairs >>> 2) & 0x3333_3333)
  return (nibbles + (nibbles >>> 4)) & 0x0f0f_0f0f
}

/** Returns the rows that are in both, as a new bitmap. */
export function rowsInBoth(a: Bitmap, b: Bitmap): Bitmap {
  const both = new Uint32Array(Math.min(a.length, b.length))
  for (let at = 0; at < both.length; at++) both[at] = (a[at] ?? 0) & (b[at] ?? 0)
  return both
}

/** Returns the rows of `a` that are not in `b`, as a new bitmap. */
export function rowsWithout(a: Bitmap, b: Bitmap): Bitmap {
  const rest = a.slice()
  for (let at = 0; at < Math.min(a.length, b.length); at++) rest[at] = (a[at] ?? 0) & ~(b[at] ?? 0)
  return rest
}

/** Some rows of a segment, and their number. It never changes, so caches may use it as a key. */
export interface RowSet {
  readonly bitmap: Bitmap
  readonly count: number
}

export function rowSetOf(bitmap: Bitmap): RowSet {
  return {bitmap, count: rowCount(bitmap)}
}
