/** Reads vectors from the bytes of JSON into 32-bit floats: numbers as `Math.fround` after `JSON.parse` would, and base64. */
import {Buffer} from 'node:buffer'
import {comma, listEnd} from './json-depth.js'

const [plus, minus, point, zero, lowerE, upperE] = [0x2b, 0x2d, 0x2e, 0x30, 0x65, 0x45]
const powersOfTen = Float64Array.from({length: 64}, (_, power) => Number(`1e${power}`))
/** Up to this many digits are exact in a double, and so is the power of ten by which they are divided. */
const exactDigits = 15
/** Each further digit may add two rounding errors of 2^-53. With `digitsMax` of them, the sum is far below `error`. */
const [digitsMax, error] = [40, 2 ** -44]

const alphabet = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/'
/** The six bits of each character of base64; -1 for all other bytes. */
const sextets = Int8Array.from({length: 256}, (_, byte) => alphabet.indexOf(String.fromCharCode(byte)))
const padding = 0x3d
const floatBytes = Float32Array.BYTES_PER_ELEMENT

export class FloatReader {
  readonly #words: DataView
  #floats: Float32Array
  #count = 0

  constructor(private readonly bytes: Buffer) {
    this.#words = new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
    // A float takes 16/3 characters in base64, and usually more as a number.
    this.#floats = unfilledFloats(Math.ceil((bytes.length * 3) / 16))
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
      const float = Math.fround(isRight ? (isNegative ? -value : value) : Number(bytes.toString('latin1', first, at)))
      if (!Number.isFinite(float)) return -1
      if (count === floats.length) floats = this.#grow()
      floats[count++] = float
      while (isSpace(byte)) byte = bytes[++at] ?? 0
    } while (byte === comma)
    this.#count = count
    return byte === listEnd ? at + 1 : -1
  }

  /** Reads what `floatsOfBase64` takes, without making a string. Returns false for anything else, and unless all floats are finite. */
  readBase64(from: number, end: number): boolean {
    const {bytes} = this
    const isPadded = (end - from) % 4 === 0 && bytes[end - 1] === padding
    const to = end - (isPadded ? (bytes[end - 2] === padding ? 2 : 1) : 0)
    const count = Math.floor(((to - from) * 3) / 4) / floatBytes
    if (!Number.isInteger(count) || (to - from) % 4 === 1) return false
    while (this.#count + count > this.#floats.length) this.#grow()
    const floats = this.#floats
    const target = new Uint8Array(floats.buffer, floats.byteOffset + this.#count * floatBytes, count * floatBytes)
    if (!decodeBase64(bytes, from, to, target)) return false
    let sum = 0
    for (let at = this.#count; at < this.#count + count; at++) sum += floats[at] ?? 0
    if (!Number.isFinite(sum)) return false
    this.#count += count
    return true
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

/** Fills `target`. Returns false if a character is not of base64, or if the bits after the last byte are not zero. */
function decodeBase64(bytes: Uint8Array, from: number, to: number, target: Uint8Array): boolean {
  let [at, written, all] = [from, 0, 0]
  for (; at + 4 <= to; at += 4) {
    const bits =
      (sextetAt(bytes, at) << 18) |
      (sextetAt(bytes, at + 1) << 12) |
      (sextetAt(bytes, at + 2) << 6) |
      sextetAt(bytes, at + 3)
    all |= bits
    target[written++] = bits >> 16
    target[written++] = bits >> 8
    target[written++] = bits
  }
  let rest = 0
  for (let shift = 18; at < to; shift -= 6) rest |= sextetAt(bytes, at++) << shift
  for (; written < target.length && rest >= 0; rest = (rest << 8) & 0xffffff) target[written++] = rest >> 16
  return all >= 0 && rest === 0
}

function sextetAt(bytes: Uint8Array, at: number): number {
  return sextets[bytes[at] ?? 0] ?? -1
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
