/**
 * JSON that preserves 64-bit integers: an integer that does not fit a double is read as a bigint, and a bigint is
 * written as digits.
 *
 * A reviver or a replacer makes the built-in functions several times slower, so they are used only where nothing else works.
 */

export type JsonObject = Readonly<Record<string, unknown>>

/** Matches where an integer of 16 digits or more may be. A false match makes parsing slower, but not wrong. */
const longInteger = /(?:^|[:,[\s-])\d{16,}(?![\d.eE])/

/** Matches such an integer where it is a whole value, and what looks like that inside a string. */
const longValues = /(^|[:,[\s])(-?[1-9]\d{15,})(?=\s*(?:[,\]}]|$))/g
/** Slower: it matches every string, so that its content is skipped. */
const stringsOrLongValues = /"[^"\\]*(?:\\.[^"\\]*)*"?|(?<=^|[:,[\s])(-?[1-9]\d{15,})(?=\s*(?:[,\]}]|$))/g
const mark = '\\u0000'

/** Throws SyntaxError. */
export function parseJson(text: string): unknown {
  if (!longInteger.test(text)) return JSON.parse(text)
  const value = parsedWithMarks(text, markedEverywhere) ?? parsedWithMarks(text, markedOutsideStrings)
  return value ?? JSON.parse(text, exactNumber)
}

function exactNumber(_: string, value: unknown, {source}: {source?: string} = {}): unknown {
  return typeof value === 'number' && source !== undefined ? parseNumber(source) : value
}

/** A match inside a string makes the text invalid: the quote ends the string, and the backslash of the mark is not allowed behind it. */
const markedEverywhere = (text: string) => text.replace(longValues, `$1"${mark}$2"`)
const markedOutsideStrings = (text: string) =>
  text.replace(stringsOrLongValues, (match, digits) => (digits ? `"${mark}${digits}"` : match))

/** Passes the long integers through the built-in parser as strings that begin with a mark. Returns null if that fails. */
function parsedWithMarks(text: string, marked: (text: string) => string): unknown {
  try {
    return text.includes(mark) ? null : unmarked(JSON.parse(marked(text)))
  } catch {
    return null
  }
}

/** Changes objects and lists in place. */
function unmarked(value: unknown): unknown {
  if (typeof value === 'string') return value[0] === '\0' ? parseNumber(value.slice(1)) : value
  if (Array.isArray(value)) for (let at = 0; at < value.length; at++) value[at] = unmarked(value[at])
  else if (isObject(value)) for (const name in value) (value as Record<string, unknown>)[name] = unmarked(value[name])
  return value
}

function parseNumber(digits: string): number | bigint {
  const value = Number(digits)
  return Number.isInteger(value) && !Number.isSafeInteger(value) && /^-?\d+$/.test(digits) ? BigInt(digits) : value
}

/** Returns a number where that is exact, because a bigint needs the slower JSON encoder. */
export function numberIfExact(value: bigint): number | bigint {
  const number = Number(value)
  return Number.isSafeInteger(number) ? number : value
}

/** Null if there is no content, or if it is not JSON. */
export function jsonOrNull(content: string | Uint8Array | null): unknown {
  if (content === null) return null
  try {
    return parseJson(typeof content === 'string' ? content : new TextDecoder().decode(content))
  } catch {
    return null
  }
}

export function stringifyJson(value: unknown, indent?: string | number): string {
  try {
    return JSON.stringify(value, null, indent)
  } catch (thrown) {
    if (!(thrown instanceof TypeError)) throw thrown
    return JSON.stringify(value, (_, each) => (typeof each === 'bigint' ? JSON.rawJSON(`${each}`) : each), indent)
  }
}

export function encodeJson(value: unknown): Uint8Array {
  return new TextEncoder().encode(stringifyJson(value))
}

/** Converts unchecked input to text. `String` would turn `['a']` into `a`, and throws for an object with a key `toString`. */
export function asText(value: unknown): string {
  return typeof value === 'object' ? stringifyJson(value) : String(value)
}

/** Reads a field only if the object itself has it: names come from outside, and every object inherits a `constructor`. */
export function ownField<T>(object: Readonly<Record<string, T>>, name: string): T | undefined {
  return Object.hasOwn(object, name) ? object[name] : undefined
}

export function isObject(value: unknown): value is JsonObject {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}

/** Clients leave a value out, or send null for it. */
export function isAbsent(value: unknown): value is null | undefined {
  return value === undefined || value === null
}

/** Vearch treats an absent value, null and the empty string alike. */
export function isGiven(value: unknown): boolean {
  return !isAbsent(value) && value !== ''
}

/** The name of a value's type in the errors of Go's JSON decoder, which clients of Vearch expect. */
export function jsonType(value: unknown): string {
  if (value === undefined) return 'nothing'
  if (value === null) return 'null'
  if (Array.isArray(value)) return 'array'
  return typeof value === 'boolean' ? 'bool' : typeof value === 'bigint' ? 'number' : typeof value
}

/** Omits the keys whose value is undefined. */
export function withoutUndefined<T extends Readonly<Record<string, unknown>>>(
  values: T,
): {[K in keyof T]?: Exclude<T[K], undefined>} {
  return Object.fromEntries(Object.entries(values).filter(([, value]) => value !== undefined)) as {
    [K in keyof T]?: Exclude<T[K], undefined>
  }
}
