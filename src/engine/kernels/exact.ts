/**
 * Scores from full vectors. They are summed in 64 bits, where no product of two floats overflows or vanishes, and in a fixed
 * order, so that a score is the same on every machine.
 */
import {setF64} from './lanes'

/** Writes the f64 squared distances between the query and `count` consecutive vectors. */
export function squaredDistances(query: usize, vectors: usize, count: usize, dimension: usize, scores: usize): void {
  for (let at: usize = 0; at < count; at++) {
    setF64(scores, at, sumOfTerms(query, vectors + at * (dimension << 2), dimension << 2, true))
  }
}

/** Writes the f64 inner products of the query and `count` consecutive vectors. */
export function innerProducts(query: usize, vectors: usize, count: usize, dimension: usize, scores: usize): void {
  for (let at: usize = 0; at < count; at++) {
    setF64(scores, at, sumOfTerms(query, vectors + at * (dimension << 2), dimension << 2, false))
  }
}

@inline
function sumOfTerms(a: usize, b: usize, bytes: usize, isDistance: bool): f64 {
  let first = f64x2.splat(0)
  let second = first
  let third = first
  let fourth = first
  let at: usize = 0
  for (; at + 32 <= bytes; at += 32) {
    const left = a + at
    const right = b + at
    first = addTerms(first, v128.load64_zero(left), v128.load64_zero(right), isDistance)
    second = addTerms(second, v128.load64_zero(left, 8), v128.load64_zero(right, 8), isDistance)
    third = addTerms(third, v128.load64_zero(left, 16), v128.load64_zero(right, 16), isDistance)
    fourth = addTerms(fourth, v128.load64_zero(left, 24), v128.load64_zero(right, 24), isDistance)
  }
  for (; at < bytes; at += 4) first = addTerms(first, v128.load32_zero(a + at), v128.load32_zero(b + at), isDistance)
  const sums = f64x2.add(f64x2.add(first, second), f64x2.add(third, fourth))
  return f64x2.extract_lane(sums, 0) + f64x2.extract_lane(sums, 1)
}

@inline
function addTerms(sums: v128, a: v128, b: v128, isDistance: bool): v128 {
  const left = f64x2.promote_low_f32x4(a)
  const right = f64x2.promote_low_f32x4(b)
  if (!isDistance) return f64x2.add(sums, f64x2.mul(left, right))
  const difference = f64x2.sub(left, right)
  return f64x2.add(sums, f64x2.mul(difference, difference))
}
