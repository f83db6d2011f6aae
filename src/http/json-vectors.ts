/**
 * Parses a body that is mostly vectors. Their numbers or their base64 go from the bytes to 32-bit floats directly, which is several times as fast
 * as `JSON.parse`. Only the rest of the body is parsed as usual, with a numbered mark in the place of each vector.
 *
 * A body that is invalid, or has numbers in an unexpected place, is parsed as usual from the beginning, so its errors are the same.
 */
import {Buffer} from 'node:buffer'
import {floatsOfBase64} from '../entity/base64-vector.js'
import {FloatList} from '../entity/float-list.js'
import {isObject, ownField} from '../entity/json.js'
import {parseJsonBody} from './json-body.js'
import {endOfString, listBegin, listEnd, objectBegin, objectEnd, quote} from './json-depth.js'
import {beginsWithNumber, readFloats} from './json-floats.js'

/** `JSON.parse` is as fast for shorter lists and strings. */
const dimensionMin = 8
const base64LengthMin = 256
const [templatesMax, templateBytesMax] = [128, 2_048]

/** Where a body has its vectors: in the objects of a list. */
export interface VectorPlace {
  /** The key of the list; absent if the body is the list itself. */
  readonly list?: string
  /** The key of the vector in each object; absent if it may be any. */
  readonly key?: string
}

/** As `parseJsonBody`, but lists of numbers and base64 strings in that place may be a `FloatList`. Throws SyntaxError. */
export function parseWithVectors(bytes: Buffer, place: VectorPlace): unknown {
  return parseMostlyVectors(bytes, place, bytes.length) ?? parseJsonBody(bytes)
}

/** Null unless the body is valid, has vectors in that place, and has at most `restBytesMax` beside them. */
export function parseMostlyVectors(bytes: Buffer, place: VectorPlace, restBytesMax: number): unknown {
  const cut = cutVectors(bytes, place.list === undefined ? 2 : 3)
  return cut === null || cut.rest.length > restBytesMax ? null : assembled(cut.rest, cut.vectors, place)
}

/** Stands for the vector in a template. */
export const anyVector = Symbol('any vector')

/** Bodies that differ only in their one vector, as the searches of a program do, are parsed once. Nobody changes such a template. */
export class BodyTemplates {
  readonly #byText = new Map<string, unknown>()

  constructor(private readonly place: Required<VectorPlace>) {}

  /** As `parseWithVectors`. If it returns a `vector`, the body is a template. */
  parse(bytes: Buffer): {body: unknown; pieces: null; vector: FloatList | undefined} {
    const cut = cutVectors(bytes, 3)
    const vector = cut?.vectors.length === 1 ? cut.vectors[0] : undefined
    const body =
      cut && (vector === undefined ? assembled(cut.rest, cut.vectors, this.place) : this.#templateOf(cut.rest))
    return {body: body ?? parseJsonBody(bytes), pieces: null, vector: body === null ? undefined : vector}
  }

  #templateOf(text: string): unknown {
    const known = this.#byText.get(text)
    if (known !== undefined) return known
    const template = assembled(text, [anyVector], this.place)
    if (this.#byText.size === templatesMax) this.#byText.clear()
    if (text.length <= templateBytesMax) this.#byText.set(text, template)
    return template
  }
}

interface CutBody {
  /** The body with `[n]` for vector number n. Each list at that depth that begins with a number is such a mark. */
  readonly rest: string
  readonly vectors: readonly FloatList[]
}

/** Cuts out the vectors that are inside `depth` brackets. Null if there are none, or a list of numbers there is no vector. */
function cutVectors(bytes: Buffer, depth: number): CutBody | null {
  const vectors: FloatList[] = []
  // Latin-1 keeps the bytes as they are.
  let rest = ''
  let kept = 0
  const cut = (from: number, to: number, floats: Float32Array) => {
    rest += `${bytes.toString('latin1', kept, from)}[${vectors.length}]`
    kept = to
    vectors.push(new FloatList(floats, bytes, from, to))
  }
  for (let at = 0, open = 0; at < bytes.length; at++) {
    const byte = bytes[at]
    const from = at
    if (byte === quote) {
      at = endOfString(bytes, at)
      if (open !== depth || at - from <= base64LengthMin || at === bytes.length) continue
      const floats = floatsOfBase64(bytes.toString('latin1', from + 1, at))
      // If the string was meant as text, `FloatList.asWritten` returns it.
      if (floats !== null && areFinite(floats)) cut(from, at + 1, floats)
    } else if (byte === listEnd || byte === objectEnd) open--
    else if (byte === listBegin && open === depth && beginsWithNumber(bytes, at)) {
      const list = readFloats(bytes, at)
      if (list === null || list.floats.length < dimensionMin) return null
      cut(from, list.end, list.floats)
      at = list.end - 1
    } else if (byte === listBegin || byte === objectBegin) open++
  }
  return vectors.length === 0 ? null : {rest: rest + bytes.toString('latin1', kept), vectors}
}

/** The exponent of NaN and of infinity has all bits set, so only then does adding 1 to it carry into the sign. */
function areFinite({buffer, byteOffset, length}: Float32Array): boolean {
  const floats = new Int32Array(buffer, byteOffset, length)
  let carries = 0
  for (let at = 0; at < length; at++) carries |= ((floats[at] ?? 0) & 0x7f800000) + 0x00800000
  return carries >= 0
}

/** Null if the rest is invalid, or not every vector is in its place. */
function assembled(rest: string, vectors: readonly unknown[], {list, key}: VectorPlace): unknown {
  let body: unknown
  try {
    body = parseJsonBody(Buffer.from(rest, 'latin1'))
  } catch {
    return null
  }
  const elements = list === undefined ? body : isObject(body) ? ownField(body, list) : null
  let placed = 0
  for (const element of Array.isArray(elements) ? elements : []) {
    if (!isObject(element)) return null
    for (const name of key === undefined ? Object.keys(element) : [key]) {
      const mark = ownField(element, name)
      if (!Array.isArray(mark) || typeof mark[0] !== 'number') continue
      ;(element as Record<string, unknown>)[name] = vectors[mark[0]]
      placed++
    }
  }
  return placed === vectors.length ? body : null
}
