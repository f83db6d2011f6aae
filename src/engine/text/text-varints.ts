/** Whole numbers in 7 bits a byte, lowest first (LEB128), and words that leave out what they share with the one before. */
import type {CodedError} from '../../errors/coded-error.js'
import {damagedFile} from '../files/block-format.js'

/** 49 bits, so that every number is exact. */
const varintBytesMax = 7

export class TextBytesWriter {
  length = 0
  #buffer = new Uint8Array(256)

  number(value: number): void {
    if (this.length + varintBytesMax > this.#buffer.length) this.#grow()
    let rest = value
    for (; rest >= 0x80; rest = Math.floor(rest / 0x80)) this.#buffer[this.length++] = (rest & 0x7f) | 0x80
    this.#buffer[this.length++] = rest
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
export class TextBytesReader {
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
