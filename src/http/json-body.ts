/**
 * Parses the JSON body of a request. Invalid UTF-8 and halves of surrogate pairs are refused, and the error says where
 * they are. If they were stored as replacement characters, a document would have another id than the one that its client
 * asks for.
 */
import {Buffer} from 'node:buffer'
import {isObject, parseJson} from '../entity/json.js'
import {decodeUtf8, EncodingError} from '../entity/text.js'
import {likelyEncoding} from '../entity/text-encoding.js'
import {assertShallow} from './json-depth.js'
import {openJsonPath} from './json-path.js'

/** The path to a place further behind is not looked for, because that takes seconds. */
const pathBytesMax = 16 * 1024 * 1024
/** In JSON that is valid UTF-8, half of a surrogate pair can only come from an escape. */
const surrogateEscape = /\\u[dD][89a-fA-F]/
const halfOfPair = /\p{Cs}/u

/** Throws SyntaxError. */
export function parseJsonBody(bytes: Uint8Array): unknown {
  assertShallow(bytes)
  const text = decoded(bytes)
  const body = parseJson(text)
  // Most bodies have no backslash, and the search for one is much faster than the pattern.
  if (!text.includes('\\') || !surrogateEscape.test(text)) return body
  const place = placeOfHalfPair(body)
  if (place !== null) throw new SyntaxError(`not text: half of a surrogate pair in ${place || 'the body'}`)
  return body
}

function decoded(bytes: Uint8Array): string {
  try {
    return decodeUtf8(bytes)
  } catch (thrown) {
    if (!(thrown instanceof EncodingError) || thrown.offset === undefined) throw thrown
    const {offset, message} = thrown
    const path = offset > pathBytesMax ? '' : openJsonPath(Buffer.from(bytes.subarray(0, offset)).toString())
    const place = path === '' ? '' : `, in ${path}`
    throw new SyntaxError(`${message}${place}; it looks like ${likelyEncoding(bytes)}, so convert it to UTF-8`)
  }
}

/** A path like `documents[3].title`, which may also lead to a key that is not valid text; null if all text is valid. */
function placeOfHalfPair(value: unknown): string | null {
  if (typeof value === 'string') return halfOfPair.test(value) ? '' : null
  if (Array.isArray(value)) {
    for (const [index, item] of value.entries()) {
      const place = typeof item === 'number' ? null : placeOfHalfPair(item)
      if (place !== null) return `[${index}]${joined(place)}`
    }
  } else if (isObject(value)) {
    for (const key of Object.keys(value)) {
      const place = halfOfPair.test(key) ? '' : placeOfHalfPair(value[key])
      if (place !== null) return `${JSON.stringify(key).slice(1, -1)}${joined(place)}`
    }
  }
  return null
}

function joined(place: string): string {
  return place === '' || place.startsWith('[') ? place : `.${place}`
}
