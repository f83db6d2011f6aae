/**
 * The query in the forms that codes are compared with: its direction in 16 bits for the 8-bit codes (`rounded`), and in
 * seven levels, from -3 to 3, for the signs. The levels lie in planes, so that a popcount takes 64 dimensions:
 *
 *     planes   │ signs │ low bits of the magnitudes │ high bits │ the same for the next 64 dimensions │ …       8 bytes each
 */
import {alongIn, codeFactorIn, codeOf, headOf, lengthIn, paddedDimension} from './codes'
import {addProducts, sumOfIntegers} from './lanes'
import {roundDirection, roundedError, roundedFactor, split, splitAlong, splitLength} from './split'
import {direction, planes, rounded} from './workspace'

export const PLANES_BYTES: usize = 24
/** The length of the rounded direction. Its product with a code of 20,000 dimensions fits into an i32. */
export const QUERY_SCALE: f32 = 32000
/** The best width of seven even levels for a normal distribution, in standard deviations (Max, 1960). */
const LEVEL_WIDTH: f32 = 0.651

export let queryLength: f64 = 0
export let queryAlong: f64 = 0
/** The direction is `rounded` times this factor, within the error. */
export let queryFactor: f64 = 0
export let queryError: f64 = 0
/** The direction is about its levels times this factor. */
export let levelFactor: f64 = 0
/** The sum of the absolute levels. */
export let levelSum: i32 = 0

/** Makes a vector of f32 the query. It is valid for the codes in use. */
export function useQuery(vector: usize): void {
  split(vector)
  roundQuery(splitLength, splitAlong)
}

/** Makes a row the query, as far as its code tells it. */
export function useRowAsQuery(row: u32): void {
  const head = headOf(row)
  const code = codeOf(row)
  const factor = f32x4.splat(f32(codeFactorIn(head)))
  for (let at: usize = 0; at < paddedDimension; at += 8) {
    const integers = v128.load8x8_s(code + at)
    const to = direction + (at << 2)
    v128.store(to, f32x4.mul(f32x4.convert_i32x4_s(i32x4.extend_low_i16x8_s(integers)), factor))
    v128.store(to, f32x4.mul(f32x4.convert_i32x4_s(i32x4.extend_high_i16x8_s(integers)), factor), 16)
  }
  roundQuery(lengthIn(head), alongIn(head))
}

function roundQuery(length: f64, along: f64): void {
  roundDirection(QUERY_SCALE)
  queryLength = length
  queryAlong = along
  queryFactor = roundedFactor
  queryError = roundedError
  fillPlanes()
}

function fillPlanes(): void {
  const width = i16x8.splat(i16((LEVEL_WIDTH * QUERY_SCALE) / sqrt(f32(paddedDimension))))
  const one = i16x8.splat(1)
  let sums = i32x4.splat(0)
  let products = i32x4.splat(0)
  for (let at: usize = 0; at < paddedDimension; at += 8) {
    const values = v128.load(rounded + (at << 1))
    const sizes = i16x8.abs(values)
    const magnitudes = magnitudesOf(sizes, width)
    const to = planes + (at >> 6) * PLANES_BYTES + ((at & 63) >> 3)
    store<u8>(to, i16x8.bitmask(values))
    store<u8>(to, i16x8.bitmask(i16x8.shl(magnitudes, 15)), 8)
    store<u8>(to, i16x8.bitmask(i16x8.shl(magnitudes, 14)), 16)
    sums = addProducts(sums, magnitudes, one)
    products = addProducts(products, magnitudes, sizes)
  }
  levelSum = sumOfIntegers(sums)
  // With this factor, the levels have the product 1 with the direction, so estimates have no bias.
  levelFactor = 1 / (f64(max(sumOfIntegers(products), 1)) * queryFactor)
}

/** Returns the sizes in widths, rounded, and at most 3. A true comparison is -1. */
@inline
function magnitudesOf(sizes: v128, width: v128): v128 {
  const first = i16x8.shr_s(width, 1)
  const second = i16x8.add(first, width)
  const exceeded = i16x8.add(i16x8.gt_s(sizes, first), i16x8.gt_s(sizes, second))
  return i16x8.neg(i16x8.add(exceeded, i16x8.gt_s(sizes, i16x8.add(second, width))))
}
