/**
 * The codes of a text index: whole numbers in 7 bits a byte (varints, LEB128), series of numbers packed into as many bits as
 * the largest needs, and words that leave out what they share with the one before.
 */
import {assert} from '../../errors/assert.js'
import type {CodedError} from '../../errors/coded-error.js'
import {damagedFile} from '../files/block-format.js'
import {copyShared} from '../files/copy-shared.js'
import {packedBitsMax} from './text-format.js'

/** 49 bits, so that every number is exact. */
const varintBytesMax = 7

export class TextCodeWriter {
  length = 0
  #buffer = new Uint8Array(256)

  number(value: number): void {
    if (this.length + varintBytesMax > this.#buffer.length) this.#grow()
    let rest = value
    for (; rest >= 0x80; rest = Math.floor(rest / 0x80)) this.#buffer[this.length++] = (rest & 0x7f) | 0x80
    this.#buffer[this.length++] = rest
  }

  packed(values: Int32Array, count: number): void {
    let all = 0
    for (let at = 0; at < count; at++) all |= values[at] ?? 0
    const width = 32 - Math.clz32(all)
    assert(width <= packedBitsMax, 'rows and frequencies are below 2^24')
    this.number(width)
    while (this.length + (count * packedBitsMax) / 8 > this.#buffer.length) this.#grow()
    let pending = 0
    let bits = 0
    for (let at = 0; at < count; at++) {
      pending |= (values[at] ?? 0) << bits
      for (bits += width; bits >= 8; bits -= 8, pending >>= 8) this.#buffer[this.length++] = pending
    }
    if (bits > 0) this.#buffer[this.length++] = pending
  }

  word(word: string, before: string): void {
    let shared = 0
    while (shared < before.length && word.charCodeAt(shared) === before.charCodeAt(shared)) shared++
    this.number(shared)
    this.number(word.length - shared)
    for (let at = shared; at < word.length; at++) this.number(word.charCodeAt(at))
  }

  /** Empties the writer. The bytes are valid until the next write. */
  take(): Uint8Array {
    const bytes = this.#buffer.subarray(0, this.length)
    this.length = 0
    return bytes
  }

  #grow(): void {
    const larger = new Uint8Array(2 * this.#buffer.length)
    larger.set(this.#buffer)
    this.#buffer = larger
  }
}

/** Throws DATA_CORRUPT instead of reading beyond `end`. */
export class TextCodeReader {
  constructor(
    private readonly path: string,
    private readonly bytes: Uint8Array,
    private at = 0,
    private readonly end = bytes.length,
  ) {}

  get isDone(): boolean {
    return this.at >= this.end
  }

  number(): number {
    const byte = this.bytes[this.at] ?? 0
    if (byte >= 0x80 || this.at >= this.end) return this.#longNumber()
    this.at++
    return byte
  }

  /**
   * Reads packed numbers and adds 1 to each. With `sumBefore`, each is added to the one before it too; such a sum may exceed 31 bits.
   * The length of `target` is a multiple of 4.
   */
  packed(target: Int32Array, count: number, sumBefore?: number): void {
    const {bytes} = this
    const width = this.number() | 0
    const first = this.at | 0
    this.at = first + ((count * width + 7) >> 3)
    if (width >>> 0 > packedBitsMax || this.at > this.end) throw this.damaged('packed numbers have no end')
    // The usual width of frequencies: no text of the block repeats the word.
    if (width === 0 && sumBefore === undefined) return void target.fill(1, 0, count)
    const mask = (1 << width) - 1
    // All ones if each number is added to the one before it.
    const kept = sumBefore === undefined ? 0 : -1
    let value = (sumBefore ?? 0) | 0
    if (4 * width > packedBitsMax) {
      for (let at = 0; at < count; at++)
        target[at] = value = ((value & kept) + (bitsFrom(bytes, first, at * width) & mask) + 1) | 0
      return
    }
    // Frequent words have narrow numbers, and four at a time take a third of the time.
    for (let at = 0; at < count; at += 4) {
      const bits = bitsFrom(bytes, first, at * width)
      target[at] = value = ((value & kept) + (bits & mask) + 1) | 0
      target[at + 1] = value = ((value & kept) + ((bits >> width) & mask) + 1) | 0
      target[at + 2] = value = ((value & kept) + ((bits >> (2 * width)) & mask) + 1) | 0
      target[at + 3] = value = ((value & kept) + ((bits >> (3 * width)) & mask) + 1) | 0
    }
  }

  /** Copies all that is left, and returns its size. */
  copyTo(target: Uint8Array): number {
    copyShared(this.bytes.subarray(this.at, this.end), target)
    return this.end - this.at
  }

  word(before: string): string {
    let word = before.slice(0, this.number())
    for (let others = this.number(); others > 0; others--) word += String.fromCharCode(this.number())
    return word
  }

  damaged(fault: string): CodedError {
    return damagedFile(this.path, fault)
  }

  #longNumber(): number {
    const end = Math.min(this.end, this.at + varintBytesMax)
    for (let value = 0, scale = 1; this.at < end; scale *= 0x80) {
      const byte = this.bytes[this.at++] ?? 0
      value += (byte & 0x7f) * scale
      if (byte < 0x80) return value
    }
    throw this.damaged('a number has no end')
  }
}

/** At least `packedBitsMax` bits, from bit number `bit` after the byte `first` on. */
function bitsFrom(bytes: Uint8Array, first: number, bit: number): number {
  const at = first + (bit >> 3)
  const low = (bytes[at] ?? 0) | ((bytes[at + 1] ?? 0) << 8)
  return (low | ((bytes[at + 2] ?? 0) << 16) | ((bytes[at + 3] ?? 0) << 24)) >> (bit & 7)
}
