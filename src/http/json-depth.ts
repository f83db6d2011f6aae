/**
 * Finds out how deep JSON is nested, before it is parsed: each level costs the parser's memory some 60 bytes, and what
 * works on the value calls itself for each.
 */
import {limits} from '../entity/limits.js'

export const [quote, comma] = [0x22, 0x2c]
const backslash = 0x5c
export const [listBegin, listEnd, objectBegin, objectEnd] = [0x5b, 0x5d, 0x7b, 0x7d]
const wordBytes = 4
/** For the end of a longer string, a search is faster than a loop. */
const nearBytes = 64

/** Throws SyntaxError. */
export function assertShallow(bytes: Uint8Array): void {
  if (mayBeDeep(bytes) && isTooDeep(bytes)) throw tooDeep()
}

export function tooDeep(): SyntaxError {
  return new SyntaxError(`lists and objects are nested more than ${limits.depth.max} deep`)
}

/** Most requests have fewer brackets than levels are allowed, which is found in a fraction of a microsecond. */
function mayBeDeep(bytes: Uint8Array): boolean {
  let begun = 0
  for (const bracket of [listBegin, objectBegin]) {
    for (let at = bytes.indexOf(bracket); at >= 0; at = bytes.indexOf(bracket, at + 1)) {
      if (++begun > limits.depth.max) return true
    }
  }
  return false
}

/** Looks no further than to the first bracket that is too much. */
function isTooDeep(bytes: Uint8Array): boolean {
  const numbers = new NumberRuns(bytes)
  const end = bytes.length
  let depth = 0
  for (let at = numbers.skip(0, end); at < end; at = numbers.skip(at + 1, end)) {
    const byte = bytes[at]
    if (byte === quote) at = endOfString(bytes, at)
    else if (byte === listEnd || byte === objectEnd) depth--
    else if ((byte === listBegin || byte === objectBegin) && ++depth > limits.depth.max) return true
  }
  return false
}

/** The position of the quote that ends the string, or the end of the bytes. */
export function endOfString(bytes: Uint8Array, begin: number): number {
  const end = bytes.length
  let at = begin + 1
  while (at < end) {
    for (const near = Math.min(end, at + nearBytes); at < near; at += bytes[at] === backslash ? 2 : 1) {
      if (bytes[at] === quote) return at
    }
    const from = at
    at = bytes.indexOf(quote, from)
    if (at < 0) break
    // The backslashes before the quote decide whether it is escaped.
    let first = at
    while (first > from && bytes[first - 1] === backslash) first--
    if ((at - first) % 2 === 0) return at
    at++
  }
  return end
}

/** Passes over digits and what stands between them, four bytes at a time, because vectors and their indentation are most of large requests. */
export class NumberRuns {
  readonly #words: Uint32Array
  readonly #shift: number

  constructor(bytes: Uint8Array) {
    this.#shift = (wordBytes - (bytes.byteOffset % wordBytes)) % wordBytes
    const count = Math.max(0, Math.floor((bytes.length - this.#shift) / wordBytes))
    this.#words =
      count === 0 ? new Uint32Array(0) : new Uint32Array(bytes.buffer, bytes.byteOffset + this.#shift, count)
  }

  /** Returns `at`, or a later position up to which there is no quote and no bracket. That position is not after `end`. */
  skip(at: number, end: number): number {
    const from = at - this.#shift
    if (from < 0 || from % wordBytes !== 0) return at
    const words = this.#words
    let word = from / wordBytes
    for (const last = Math.floor((end - this.#shift) / wordBytes); word < last; word++) {
      const four = words[word] ?? 0
      // Brackets and letters have bit 6. A quote becomes a zero byte, which borrows in the subtraction.
      const unquoted = four ^ 0x22222222
      if ((four & 0x40404040) !== 0 || ((unquoted - 0x01010101) & ~unquoted & 0x80808080) !== 0) break
    }
    return this.#shift + word * wordBytes
  }
}
