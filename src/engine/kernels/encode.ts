/** Makes the heads and codes of rows. */
import {
  codeOf,
  dimension,
  FRACTION_UNIT,
  HEAD_ALONG,
  HEAD_CODE_ERROR,
  HEAD_CODE_FACTOR,
  HEAD_LENGTH,
  HEAD_SIGN_FACTOR,
  HEAD_SIGNS,
  headOf,
  LENGTH_UNIT,
  paddedDimension,
} from './codes'
import {largestOfFloats, sumOfFloats} from './lanes'
import {roundDirection, roundedError, roundedFactor, split, splitAlong, splitLength} from './split'
import {direction, rounded} from './workspace'

const CODE_MAX: f32 = 127

/** Encodes `count` consecutive vectors of f32 as the rows from `firstRow` on. */
export function encodeRows(vectors: usize, firstRow: u32, count: u32): void {
  for (let at: u32 = 0; at < count; at++) {
    split(vectors + usize(at) * (dimension << 2))
    encodeSplit(headOf(firstRow + at), codeOf(firstRow + at))
  }
}

/** Writes the head and the code of the vector that was split last. */
export function encodeSplit(head: usize, code: usize): void {
  const from = direction
  let sums = f32x4.splat(0)
  let largest = f32x4.splat(1 / f32(paddedDimension))
  for (let at: usize = 0; at < paddedDimension; at += 8) {
    const low = v128.load(from + (at << 2))
    const high = v128.load(from + (at << 2), 16)
    store<u8>(head + (at >> 3), i32x4.bitmask(low) | (i32x4.bitmask(high) << 4), HEAD_SIGNS)
    sums = f32x4.add(sums, f32x4.add(f32x4.abs(low), f32x4.abs(high)))
    largest = f32x4.pmax(largest, f32x4.pmax(f32x4.abs(low), f32x4.abs(high)))
  }
  roundDirection(CODE_MAX / largestOfFloats(largest))
  for (let at: usize = 0; at < paddedDimension; at += 16) {
    const integers = rounded + (at << 1)
    v128.store(code + at, i8x16.narrow_i16x8_s(v128.load(integers), v128.load(integers, 16)))
  }
  store<f32>(head, f32(splitLength / LENGTH_UNIT), HEAD_LENGTH)
  store<f32>(head, f32(splitAlong / LENGTH_UNIT), HEAD_ALONG)
  store<f32>(head, f32(roundedFactor), HEAD_CODE_FACTOR)
  store<u16>(head, fractionAbove(1 / f64(sumOfFloats(sums))), HEAD_SIGN_FACTOR)
  store<u16>(head, fractionAbove(roundedError), HEAD_CODE_ERROR)
}

function fractionAbove(value: f64): u32 {
  return u32(ceil(min(value, 1) / FRACTION_UNIT))
}
