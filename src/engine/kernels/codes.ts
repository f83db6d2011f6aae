/**
 * The codes of one segment, which all other kernels work on. A vector x is split up as
 *
 *     L2                x = centre         + length · direction
 *     inner products    x = along · centre + length · direction       the centre has length 1, at a right angle to the direction
 *
 * Only the direction, which has length 1, is coded, so vectors of all sizes are coded equally well. It is padded to a multiple
 * of 64 dimensions and rotated. Each row has a head, which is one cache line at 384 dimensions, and a code:
 *
 *     head   │ length │ along │ code factor │ sign factor │ code error │ a sign bit for each dimension │
 *                f32     f32        f32           u16          u16
 *     code   │ i8 for each dimension │                   direction ≈ code · code factor, within the code error
 *
 * The sign factor is 1 / Σ|direction|, by which RaBitQ (Gao and Long, 2024) estimates an angle from the signs.
 */

export const HEAD_LENGTH: usize = 0
export const HEAD_ALONG: usize = 4
export const HEAD_CODE_FACTOR: usize = 8
export const HEAD_SIGN_FACTOR: usize = 12
export const HEAD_CODE_ERROR: usize = 14
export const HEAD_SIGNS: usize = 16

/** `length` and `along` count in this unit, so that those of the largest vectors fit into an f32. */
export const LENGTH_UNIT: f64 = 512
/** The u16 of a head count in this unit. */
export const FRACTION_UNIT: f64 = 1.0 / 65535

export let dimension: usize = 0
export let paddedDimension: usize = 0
export let headBytes: usize = 0
export let isInnerProduct = false
/** f64 for each dimension. */
export let centre: usize = 0
export let heads: usize = 0
export let codes: usize = 0

/** `vectors/index-layout.ts` computes the same sizes. */
export function useCodes(dimensions: usize, byInnerProduct: bool, centreAt: usize, headsAt: usize, codesAt: usize): void {
  dimension = dimensions
  paddedDimension = (dimensions + 63) & ~63
  headBytes = (HEAD_SIGNS + (paddedDimension >> 3) + 31) & ~31
  isInnerProduct = byInnerProduct
  centre = centreAt
  heads = headsAt
  codes = codesAt
}

@inline
export function headOf(row: u32): usize {
  return heads + usize(row) * headBytes
}

@inline
export function codeOf(row: u32): usize {
  return codes + usize(row) * paddedDimension
}

@inline
export function lengthIn(head: usize): f64 {
  return f64(load<f32>(head, HEAD_LENGTH)) * LENGTH_UNIT
}

@inline
export function alongIn(head: usize): f64 {
  return f64(load<f32>(head, HEAD_ALONG)) * LENGTH_UNIT
}

@inline
export function codeFactorIn(head: usize): f64 {
  return f64(load<f32>(head, HEAD_CODE_FACTOR))
}
