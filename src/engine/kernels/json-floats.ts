/**
 * Reads the numbers of a JSON list for `http/json-floats.ts`. Signs and the lengths of fractions are read without branches, which the
 * processor could not predict.
 */

/** With these limits, the rounding errors of a value add up to far less than `error`, which is 2^-44. */
const wholeDigitsMax: usize = 32
const exponentMax: u32 = 64
const error: f64 = 5.684341886080802e-14

/**
 * Reads comma-separated numbers up to a zero byte at `end`, and returns their count. Returns 0 if there is anything else, if
 * a float is infinite, or if it takes more precision to tell which float is nearest. Reads up to 16 bytes beyond `end`.
 */
export function readFloats(text: usize, end: usize, floats: usize): usize {
  let count: usize = 0
  let at = text - 1
  do {
    at = afterSpaces(at + 1)
    const isNegative = u32(load<u8>(at) == 0x2d)
    at += isNegative
    const whole = at
    let value: f64 = 0
    for (; digitAt(at) < 10; at++) value = value * 10 + f64(digitAt(at))
    if (at == whole || at - whole > wholeDigitsMax || (at - whole > 1 && digitAt(whole) == 0)) return 0

    if (load<u8>(at) == 0x2e) {
      const fraction = ++at
      let digits = digitCount(at)
      value += sixteenDigits(at, digits) * 1e-16
      at += digits
      if (digits == 16) {
        digits = digitCount(at)
        value += sixteenDigits(at, digits) * 1e-32
        at += digits
      }
      if (at == fraction) return 0
    }

    if ((load<u8>(at) | 0x20) == 0x65) {
      const sign = load<u8>(++at)
      if (sign == 0x2d || sign == 0x2b) at++
      if (digitAt(at) >= 10) return 0
      let exponent: u32 = 0
      for (; digitAt(at) < 10 && exponent <= exponentMax; at++) exponent = exponent * 10 + digitAt(at)
      if (exponent > exponentMax) return 0
      value = sign == 0x2d ? value / powerOfTen(exponent) : value * powerOfTen(exponent)
    }

    const float = f32(value * (1 + error))
    if (float != f32(value * (1 - error)) || float > f32.MAX_VALUE) return 0
    store<u32>(floats + (count++ << 2), reinterpret<u32>(float) | (isNegative << 31))
    at = afterSpaces(at)
  } while (load<u8>(at) == 0x2c)
  return at == end ? count : 0
}

/** 10 or more if the byte is no digit. */
@inline
function digitAt(at: usize): u32 {
  return u32(load<u8>(at)) - 0x30
}

/** The number of digits that follow each other there, up to 16. */
@inline
function digitCount(at: usize): u32 {
  const values = i8x16.sub(v128.load(at), i8x16.splat(0x30))
  return ctz<u32>(~i8x16.bitmask(i8x16.le_u(values, i8x16.splat(9))))
}

/** The `count` digits at `at` as an integer, padded on the right with zeros to 16 digits. */
@inline
function sixteenDigits(at: usize, count: u32): f64 {
  const isDigit = i8x16.gt_s(i8x16.splat(i8(count)), i8x16(0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15))
  const ones = v128.and(i8x16.sub(v128.load(at), i8x16.splat(0x30)), isDigit)
  const twos = i16x8.shr_u(i16x8.mul(ones, i16x8.splat(10 * 256 + 1)), 8)
  const fours = i32x4.dot_i16x8_s(twos, i32x4.splat((1 << 16) + 100))
  const eights = i32x4.dot_i16x8_s(i16x8.narrow_i32x4_s(fours, fours), i32x4.splat((1 << 16) + 10_000))
  return f64(i32x4.extract_lane(eights, 0)) * 1e8 + f64(i32x4.extract_lane(eights, 1))
}

@inline
function powerOfTen(exponent: u32): f64 {
  let power: f64 = 1
  for (let factor: f64 = 10; exponent > 0; exponent >>= 1) {
    if (exponent & 1) power *= factor
    factor *= factor
  }
  return power
}

@inline
function afterSpaces(at: usize): usize {
  for (let byte = load<u8>(at); byte <= 0x20; byte = load<u8>(++at)) {
    if (byte != 0x20 && byte != 0x0a && byte != 0x0d && byte != 0x09) break
  }
  return at
}
