/** Reads lists of numbers from the bytes of JSON into 32-bit floats, as `Math.fround` after `JSON.parse` would. */
import {Buffer} from 'node:buffer'
import {comma, listEnd} from './json-depth.js'

const [plus, minus, point, zero, lowerE, upperE] = [0x2b, 0x2d, 0x2e, 0x30, 0x65, 0x45]
const powersOfTen = Float64Array.from({length: 64}, (_, power) => Number(`1e${power}`))
/** Up to this many digits are exact in a double, and so is the power of ten by which they are divided. */
const exactDigits = 15
/** Each further digit may add two rounding errors of 2^-53. With `digitsMax` of them, the sum is far below `error`. */
const [digitsMax, error] = [40, 2 ** -44]

export class FloatReader {
  readonly #words: DataView
  #floats: Float32Array
  #count = 0

  constructor(private readonly bytes: Buffer) {
    this.#words = new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
    // A float usually takes more characters than this.
    this.#floats = unfilledFloats(Math.ceil(bytes.length / 9))
  }

  /** The number of floats that were read, in all lists. */
  get count(): number {
    return this.#count
  }

  floats(from: number, to: number): Float32Array {
    return this.#floats.subarray(from, to)
  }

  /**
   * Reads the list that begins at `begin`, and returns the position after it. Returns -1 if it is not valid, or has anything but
   * numbers that are finite in 32 bits.
   */
  read(begin: number): number {
    const {bytes} = this
    const words = this.#words
    const lastWord = bytes.length - 4
    let floats = this.#floats
    let count = this.#count
    let at = begin
    let byte = 0
    do {
      do byte = bytes[++at] ?? 0
      while (isSpace(byte))
      const first = at
      const isNegative = byte === minus
      if (isNegative) byte = bytes[++at] ?? 0
      const whole = at
      let value = 0
      for (; isDigit(byte); byte = bytes[++at] ?? 0) value = value * 10 + (byte - zero)
      let digits = at - whole
      if (digits === 0 || (digits > 1 && bytes[whole] === zero)) return -1
      let power = 0
      if (byte === point) {
        const fraction = ++at
        for (; at <= lastWord; at += 4) {
          const four = fourDigits(words.getInt32(at, true))
          if (four < 0) break
          value = value * 10_000 + four
        }
        for (byte = bytes[at] ?? 0; isDigit(byte); byte = bytes[++at] ?? 0) value = value * 10 + (byte - zero)
        if (at === fraction) return -1
        digits += at - fraction
        power = fraction - at
      }
      const hasExponent = byte === lowerE || byte === upperE
      if (hasExponent) {
        byte = bytes[++at] ?? 0
        const sign = byte === minus ? -1 : 1
        if (byte === minus || byte === plus) byte = bytes[++at] ?? 0
        if (!isDigit(byte)) return -1
        let exponent = 0
        for (; isDigit(byte); byte = bytes[++at] ?? 0) exponent = exponent * 10 + (byte - zero)
        power += sign * exponent
      }
      value = power < 0 ? value / (powersOfTen[-power] ?? NaN) : value * (powersOfTen[power] ?? NaN)
      const isRight =
        (digits <= exactDigits && !hasExponent) ||
        (digits <= digitsMax && Math.fround(value * (1 - error)) === Math.fround(value * (1 + error)))
      let float = Math.fround(isNegative ? -value : value)
      if (!isRight) float = Math.fround(Number(bytes.toString('latin1', first, at)))
      if (!Number.isFinite(float)) return -1
      if (count === floats.length) floats = this.#grow()
      floats[count++] = float
      while (isSpace(byte)) byte = bytes[++at] ?? 0
    } while (byte === comma)
    this.#count = count
    return byte === listEnd ? at + 1 : -1
  }

  #grow(): Float32Array {
    const larger = unfilledFloats(2 * this.#floats.length)
    larger.set(this.#floats)
    this.#floats = larger
    return larger
  }
}

/** The number that four bytes of text spell; -1 unless all are digits. */
function fourDigits(word: number): number {
  if (((word & 0xf0f0f0f0) | (((word + 0x06060606) & 0xf0f0f0f0) >>> 4)) !== 0x33333333) return -1
  const digits = word & 0x0f0f0f0f
  const pairs = (Math.imul(digits, 10) + (digits >>> 8)) & 0x00ff00ff
  return (pairs & 0xff) * 100 + (pairs >>> 16)
}

/** A small array comes from Node's pool, which is aligned and costs much less than a buffer of its own. */
function unfilledFloats(count: number): Float32Array {
  const {buffer, byteOffset} = Buffer.allocUnsafe(count * Float32Array.BYTES_PER_ELEMENT)
  return new Float32Array(buffer, byteOffset, count)
}

/** Whether the list that begins at `begin` has a number first. */
export function beginsWithNumber(bytes: Uint8Array, begin: number): boolean {
  let at = begin + 1
  while (isSpace(bytes[at] ?? 0)) at++
  return bytes[at] === minus || isDigit(bytes[at] ?? 0)
}

function isDigit(byte: number): boolean {
  return (byte - zero) >>> 0 < 10
}

function isSpace(byte: number): boolean {
  return byte <= 0x20 && (byte === 0x20 || byte === 0x0a || byte === 0x0d || byte === 0x09)
}
