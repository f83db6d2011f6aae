/** Sorts the rows of a column by their numbers: a radix sort of the numbers' bits, beginning with the lowest digit. */
import {type Bitmap, hasRow} from '../bitmap.js'
import {inSteps, type Steps} from '../runtime/steps.js'
import type {ColumnNumbers} from './number-values.js'

const digitBits = 11
const digitMask = 2 ** digitBits - 1
const signBit = 1 << 31

/** Rows, and for each of them the 32 bits of its number that are being sorted by. */
interface KeyedRows {
  readonly rows: Uint32Array
  readonly keys: Int32Array
}

/** Returns the rows that are not null, in ascending order of their values; equal values in ascending rows. */
export function* rowsByValue(values: ColumnNumbers, nulls: Bitmap | null): Steps<Uint32Array> {
  const rows = new Uint32Array(values.length)
  let count = 0
  yield* inSteps(values.length, (from, to) => {
    for (let row = from; row < to; row++) if (nulls === null || !hasRow(nulls, row)) rows[count++] = row
  })
  let sorted: KeyedRows = {rows: rows.subarray(0, count), keys: new Int32Array(count)}
  let spare: KeyedRows = {rows: new Uint32Array(count), keys: new Int32Array(count)}
  for (let word = 0; word < values.BYTES_PER_ELEMENT / 4; word++) {
    yield* inSteps(count, (from, to) => takeKeys(values, word, sorted, from, to))
    for (let shift = 0; shift < 32; shift += digitBits) {
      if (yield* sortByDigit(sorted, spare, shift)) [sorted, spare] = [spare, sorted]
    }
  }
  return sorted.rows
}

/**
 * Makes keys that sort without a sign as the numbers do with one. The sign bit is inverted; of a negative float all bits
 * are, because they hold its magnitude.
 */
function takeKeys(values: ColumnNumbers, word: number, {rows, keys}: KeyedRows, from: number, to: number): void {
  const width = values.BYTES_PER_ELEMENT / 4
  const words = new Int32Array(values.buffer, values.byteOffset, values.length * width)
  const ofFloats = values instanceof Float32Array || values instanceof Float64Array ? -1 : 0
  const sign = word === width - 1 ? signBit : 0
  for (let at = from; at < to; at++) {
    const first = (rows[at] ?? 0) * width
    const ofNegatives = (words[first + width - 1] ?? 0) >> 31
    keys[at] = (words[first + word] ?? 0) ^ ((ofNegatives & ofFloats) | sign)
  }
}

/** Fills `target` and returns true, unless all keys have the same digit. */
function* sortByDigit(source: KeyedRows, target: KeyedRows, shift: number): Steps<boolean> {
  const {rows, keys} = source
  const places = new Int32Array(digitMask + 1)
  yield* inSteps(rows.length, (from, to) => {
    for (let at = from; at < to; at++) {
      const digit = ((keys[at] ?? 0) >>> shift) & digitMask
      places[digit] = (places[digit] ?? 0) + 1
    }
  })
  if (places.includes(rows.length)) return false
  countsToStarts(places)
  yield* inSteps(rows.length, (from, to) => {
    for (let at = from; at < to; at++) {
      const key = keys[at] ?? 0
      const digit = (key >>> shift) & digitMask
      const place = places[digit] ?? 0
      places[digit] = place + 1
      target.keys[place] = key
      target.rows[place] = rows[at] ?? 0
    }
  })
  return true
}

/** Replaces the size of each bucket by the sum of the sizes before it. */
export function countsToStarts(counts: Int32Array | Uint32Array): void {
  for (let at = 0, start = 0; at < counts.length; at++) {
    const count = counts[at] ?? 0
    counts[at] = start
    start += count
  }
}
