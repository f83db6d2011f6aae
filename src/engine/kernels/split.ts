/** Splits a vector up as `codes.ts` describes, and rounds its direction. Rows and queries begin alike. */
import {centre, dimension, isInnerProduct, paddedDimension} from './codes'
import {addProducts, f64At, setF64, sumOfFloats, sumOfIntegers} from './lanes'
import {rotate} from './rotation'
import {direction, residual, rounded} from './workspace'

/** Adding 1.5 · 2^23 rounds a float, and leaves the integer in its low bits. */
const ROUNDER: f32 = 12582912
/** More than a rotation in f32 can move a direction. */
const ROTATION_ERROR: f64 = 1e-5

export let splitLength: f64 = 0
export let splitAlong: f64 = 0
/** `rounded` times this factor has length 1, and is at most `roundedError` away from `direction`. */
export let roundedFactor: f64 = 0
export let roundedError: f64 = 0

/** Sets `splitLength`, `splitAlong` and `direction` for a vector of f32. A length of 0 has the direction 0. */
export function split(vector: usize): void {
  splitAlong = isInnerProduct ? productWithCentre(vector) : 0
  splitLength = subtractCentre(vector, isInnerProduct ? splitAlong : 1)
  const factor = splitLength > 0 ? 1 / splitLength : 0
  const from = residual
  const to = direction
  const count = dimension
  for (let at: usize = 0; at < count; at++) store<f32>(to + (at << 2), f32(f64At(from, at) * factor))
  for (let at = count; at < paddedDimension; at++) store<f32>(to + (at << 2), 0)
  rotate(to, paddedDimension)
}

function productWithCentre(vector: usize): f64 {
  const axis = centre
  const count = dimension
  let sum: f64 = 0
  for (let at: usize = 0; at < count; at++) sum += f64(load<f32>(vector + (at << 2))) * f64At(axis, at)
  return sum
}

/** Fills `residual`, and returns its length. */
function subtractCentre(vector: usize, times: f64): f64 {
  const from = centre
  const to = residual
  const count = dimension
  let squares: f64 = 0
  for (let at: usize = 0; at < count; at++) {
    const value = f64(load<f32>(vector + (at << 2))) - times * f64At(from, at)
    setF64(to, at, value)
    squares += value * value
  }
  return sqrt(squares)
}

/** Sets `rounded` to `direction` times `scale`, with its factor and error. */
export function roundDirection(scale: f32): void {
  const scales = f32x4.splat(scale)
  const rounder = f32x4.splat(ROUNDER)
  const from = direction
  const to = rounded
  const bytes = paddedDimension << 1
  let squares = i32x4.splat(0)
  let errors = f32x4.splat(0)
  for (let at: usize = 0; at < bytes; at += 16) {
    const low = f32x4.mul(v128.load(from + (at << 1)), scales)
    const high = f32x4.mul(v128.load(from + (at << 1), 16), scales)
    const lowSum = f32x4.add(low, rounder)
    const highSum = f32x4.add(high, rounder)
    const integers = i16x8.narrow_i32x4_s(i32x4.sub(lowSum, rounder), i32x4.sub(highSum, rounder))
    v128.store(to + at, integers)
    squares = addProducts(squares, integers, integers)
    errors = addSquares(errors, f32x4.sub(low, f32x4.sub(lowSum, rounder)))
    errors = addSquares(errors, f32x4.sub(high, f32x4.sub(highSum, rounder)))
  }
  roundedFactor = 1 / sqrt(f64(max(sumOfIntegers(squares), 1)))
  // The error bounds the sine of the angle between the two, and the chord is a little longer than the sine.
  const sine = sqrt(f64(sumOfFloats(errors))) / f64(scale)
  roundedError = sine * (1 + sine) + ROTATION_ERROR
}

@inline
function addSquares(sums: v128, values: v128): v128 {
  return f32x4.add(sums, f32x4.mul(values, values))
}
