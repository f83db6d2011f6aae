/**
 * Distances between the query and lists of rows, from their codes. Smaller is better: a distance is the squared distance
 * for L2, and the negated inner product. They are f64, because squares of floats need its range.
 */
import {
  alongIn,
  codeFactorIn,
  codes,
  FRACTION_UNIT,
  HEAD_CODE_ERROR,
  HEAD_SIGNS,
  headBytes,
  headOf,
  heads,
  isInnerProduct,
  LENGTH_UNIT,
  lengthIn,
  paddedDimension,
} from './codes'
import {addProducts, f64At, setF64, setU32, sumOfIntegers, u32At} from './lanes'
import {levelFactor, levelSum, PLANES_BYTES, queryAlong, queryError, queryFactor, queryLength} from './query'
import {planes, rounded} from './workspace'

const CACHE_LINE_BYTES: usize = 64
/** The standard deviation of a cosine from signs and levels, times the root of the dimension. */
const SIGN_DEVIATION: f64 = 0.8
/** Covers the rounding of heads and of scores to f32, relative to the terms of a distance. */
const ROUNDING_ERROR: f64 = 1e-6
/** Covers lengths so small that an f32 loses digits of them. */
const LENGTH_ERROR: f64 = 1e-42

/** The sum of what `touch` has read, so that the compiler keeps the reads. */
export let touched: u32 = 0

/** As locals of `estimateBySigns`, V8 would compute them again for every row, with a root and a division. */
let signMargin: f64 = 0
let signFactor: f64 = 0

/** WebAssembly has no prefetch. Reading one word of each cache line in a tight loop lets the misses overlap instead. */
@inline
export function touch(array: usize, stride: usize, rows: usize, count: usize): void {
  let sum: u32 = 0
  for (let at: usize = 0; at < count; at++) {
    let line = array + usize(u32At(rows, at)) * stride
    const end = line + stride
    do {
      sum += load<u32>(line)
      line += CACHE_LINE_BYTES
    } while (line < end)
  }
  touched += sum
}

/** The distance between a vector and a row whose directions have this cosine. */
@inline
export function distanceTo(head: usize, length: f64, along: f64, cosine: f64): f64 {
  const rowLength = lengthIn(head)
  if (isInnerProduct) return -(along * alongIn(head) + length * rowLength * cosine)
  const gap = along - alongIn(head)
  return gap * gap + length * length + rowLength * (rowLength - 2 * length * cosine)
}

/** The standard deviation of a row's distance by its signs. */
export function signError(head: usize): f64 {
  return ((isInnerProduct ? 1 : 2) * queryLength * lengthIn(head) * SIGN_DEVIATION) / sqrt(f64(paddedDimension))
}

/**
 * Writes the distances by the signs, each as if its cosine were larger by `slack` standard deviations of its error. A slack
 * of 3 makes all but one in a thousand lower bounds.
 */
export function estimateBySigns(rows: usize, count: usize, slack: f64, distances: usize): void {
  signMargin = (slack * SIGN_DEVIATION) / sqrt(f64(paddedDimension))
  signFactor = levelFactor * FRACTION_UNIT
  for (let at: usize = 0; at < count; at += 2) {
    const next = min(at + 1, count - 1)
    const first = headOf(u32At(rows, at))
    const second = headOf(u32At(rows, next))
    const pair = distancesBySigns(v128.load(first), v128.load(second), sumOpposedLevels(first, second))
    setF64(distances, at, f64x2.extract_lane(pair, 0))
    setF64(distances, next, f64x2.extract_lane(pair, 1))
  }
}

/**
 * For each of two heads, in 32 bits, the sum of the query's absolute levels in the dimensions where the row has the other
 * sign. The two share each load of the planes.
 */
@inline
function sumOpposedLevels(first: usize, second: usize): u64 {
  const end = planes + (paddedDimension >> 6) * PLANES_BYTES
  let plane = planes
  let both: u64 = 0
  do {
    const signs = load<u64>(plane)
    const low = load<u64>(plane, 8)
    const high = load<u64>(plane, 16)
    both += opposedLevels(first, signs, low, high) + (opposedLevels(second, signs, low, high) << 32)
    first += 8
    second += 8
    plane += PLANES_BYTES
  } while (plane < end)
  return both
}

/** `distanceTo` the query for two rows at once, from the four words before the signs in their heads. */
@inline
function distancesBySigns(first: v128, second: v128, opposed: u64): v128 {
  const signFactors = v128.and(v128.shuffle<i32>(first, second, 3, 7, 3, 7), i32x4.splat(0xffff))
  const products = i32x4.sub(i32x4.splat(levelSum), i32x4.shl(i64x2.splat(opposed), 1))
  const scaled = f64x2.convert_low_i32x4_s(i32x4.mul(products, signFactors))
  const cosines = f64x2.add(f64x2.mul(scaled, f64x2.splat(signFactor)), f64x2.splat(signMargin))
  const unit = f64x2.splat(LENGTH_UNIT)
  const lengths = f64x2.mul(f64x2.promote_low_f32x4(v128.shuffle<f32>(first, second, 0, 4, 0, 4)), unit)
  const alongs = f64x2.mul(f64x2.promote_low_f32x4(v128.shuffle<f32>(first, second, 1, 5, 1, 5)), unit)
  const length = f64x2.splat(queryLength)
  const along = f64x2.splat(queryAlong)
  if (isInnerProduct) return f64x2.neg(f64x2.add(f64x2.mul(along, alongs), f64x2.mul(f64x2.mul(length, lengths), cosines)))
  const gaps = f64x2.sub(along, alongs)
  const byRow = f64x2.mul(lengths, f64x2.sub(lengths, f64x2.mul(f64x2.add(length, length), cosines)))
  return f64x2.add(f64x2.add(f64x2.mul(gaps, gaps), f64x2.mul(length, length)), byRow)
}

@inline
function opposedLevels(head: usize, signs: u64, low: u64, high: u64): u64 {
  const opposed = load<u64>(head, HEAD_SIGNS) ^ signs
  return popcnt(opposed & low) + 2 * popcnt(opposed & high)
}

/** Writes the distances by the 8-bit codes. */
export function estimateByCodes(rows: usize, count: usize, distances: usize): void {
  const first = codes
  const stride = paddedDimension
  touch(first, stride, rows, count)
  for (let at: usize = 0; at < count; at++) {
    const row = u32At(rows, at)
    const head = headOf(row)
    const cosine = f64(productWithQuery(first + usize(row) * stride, stride)) * queryFactor * codeFactorIn(head)
    setF64(distances, at, distanceTo(head, queryLength, queryAlong, cosine))
  }
}

@inline
function productWithQuery(code: usize, bytes: usize): i32 {
  const end = code + bytes
  let query = rounded
  let even = i32x4.splat(0)
  let odd = even
  do {
    even = addProducts(even, v128.load8x8_s(code), v128.load(query))
    odd = addProducts(odd, v128.load8x8_s(code, 8), v128.load(query, 16))
    even = addProducts(even, v128.load8x8_s(code, 16), v128.load(query, 32))
    odd = addProducts(odd, v128.load8x8_s(code, 24), v128.load(query, 48))
    code += 32
    query += 64
  } while (code < end)
  return sumOfIntegers(i32x4.add(even, odd))
}

/** Moves the rows whose distance is at most `limit` to the front, with their distances, and returns their number. */
export function keepWithin(rows: usize, distances: usize, count: usize, limit: f64): usize {
  let kept: usize = 0
  for (let at: usize = 0; at < count; at++) {
    const distance = f64At(distances, at)
    setU32(rows, kept, u32At(rows, at))
    setF64(distances, kept, distance)
    kept += usize(distance <= limit)
  }
  return kept
}

/** Keeps the rows that may be within `limit` by their signs, and returns their number. */
export function screenBySigns(rows: usize, count: usize, slack: f64, limit: f64, distances: usize): usize {
  // The processor fetches consecutive rows ahead by itself, while it computes.
  if (count > 0 && usize(u32At(rows, count - 1) - u32At(rows, 0)) != count - 1) touch(heads, headBytes, rows, count)
  estimateBySigns(rows, count, slack, distances)
  return keepWithin(rows, distances, count, limit)
}

/**
 * Keeps the rows that may be within `limit` by their 8-bit codes, writes bounds of their exact distances, and returns their
 * number. `highs` always hold. `lows` allow for `errorShare` of the largest possible error, so they always hold if that is 1.
 */
export function boundByCodes(rows: usize, count: usize, errorShare: f64, limit: f64, lows: usize, highs: usize): usize {
  estimateByCodes(rows, count, lows)
  let kept: usize = 0
  for (let at: usize = 0; at < count; at++) {
    const row = u32At(rows, at)
    const head = headOf(row)
    const distance = f64At(lows, at)
    const length = lengthIn(head)
    const rowShift = length * f64(load<u16>(head, HEAD_CODE_ERROR)) * FRACTION_UNIT + LENGTH_ERROR
    let error: f64
    let floor: f64
    if (isInnerProduct) {
      error = queryLength * (rowShift + length * queryError)
      floor = ROUNDING_ERROR * (abs(queryAlong * alongIn(head)) + queryLength * length) + abs(queryAlong) * LENGTH_ERROR
    } else {
      // The estimate is the squared distance between two points, which the codes have moved by at most `shift` together.
      const shift = rowShift + queryLength * queryError
      const rounding = ROUNDING_ERROR * (queryLength * queryLength + length * length)
      error = 2 * shift * sqrt(abs(distance) + rounding)
      floor = shift * shift + rounding
    }
    const low = distance - errorShare * error - floor
    setU32(rows, kept, row)
    setF64(lows, kept, low)
    setF64(highs, kept, distance + error + floor)
    kept += usize(low <= limit)
  }
  return kept
}
