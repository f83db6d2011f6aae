/** Elements of arrays at an address, and sums over the lanes of a register. */

@inline
export function u32At(array: usize, index: usize): u32 {
  return load<u32>(array + (index << 2))
}

@inline
export function setU32(array: usize, index: usize, value: u32): void {
  store<u32>(array + (index << 2), value)
}

@inline
export function f64At(array: usize, index: usize): f64 {
  return load<f64>(array + (index << 3))
}

@inline
export function setF64(array: usize, index: usize, value: f64): void {
  store<f64>(array + (index << 3), value)
}

@inline
export function sumOfFloats(lanes: v128): f32 {
  const pairs = f32x4.add(lanes, v128.shuffle<f32>(lanes, lanes, 2, 3, 0, 1))
  return f32x4.extract_lane(pairs, 0) + f32x4.extract_lane(pairs, 1)
}

@inline
export function sumOfIntegers(lanes: v128): i32 {
  const pairs = i32x4.add(lanes, v128.shuffle<i32>(lanes, lanes, 2, 3, 0, 1))
  return i32x4.extract_lane(pairs, 0) + i32x4.extract_lane(pairs, 1)
}

@inline
export function largestOfFloats(lanes: v128): f32 {
  const pairs = f32x4.pmax(lanes, v128.shuffle<f32>(lanes, lanes, 2, 3, 0, 1))
  return max(f32x4.extract_lane(pairs, 0), f32x4.extract_lane(pairs, 1))
}

/** Adds the products of eight pairs of 16-bit integers to four sums. */
@inline
export function addProducts(sums: v128, a: v128, b: v128): v128 {
  return i32x4.add(sums, i32x4.dot_i16x8_s(a, b))
}
