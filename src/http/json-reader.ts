import {nearestName} from '../config/nearest.js'
import {isObject, jsonType} from '../entity/json.js'
import {anyType, BodyProbe} from './body-probe.js'
import {bindFault, type HttpFault} from './envelope.js'

/** A key may be as long as the body, so an error message shows only its beginning. */
const shownKeyMax = 100
/** Each unknown key is compared with all known ones, on the thread that answers everybody. */
const speltKeysMax = 200

/**
 * Reads typed values from a request's JSON. A value of another type is answered with a 400 and the text of Vearch's
 * decoder. Null counts as absent. As in Go, the letter case of a key does not matter, and of equal keys the last one
 * counts.
 */
export class JsonReader {
  /** The values by key in lower case. */
  readonly #values = new Map<string, unknown>()
  /** The keys as the client wrote them. */
  readonly #keys: readonly string[]
  /** The keys that were asked for. */
  readonly #known: string[] = []
  /** Set while the route is described instead of served. */
  readonly #probe: BodyProbe | null = null

  /** `struct` is Vearch's name for the object, which appears in error messages. */
  constructor(
    body: unknown,
    private readonly struct: string,
  ) {
    if (body instanceof BodyProbe) {
      body.struct = struct
      this.#probe = body
      this.#keys = []
      return
    }
    if (body !== undefined && body !== null && !isObject(body))
      throw bindFault(`json: cannot unmarshal ${jsonType(body)} into Go value of type ${struct}`)
    this.#keys = isObject(body) ? Object.keys(body) : []
    for (const key of this.#keys) {
      const value = (body as Readonly<Record<string, unknown>>)[key]
      if (value !== null) this.#values.set(key.toLowerCase(), value)
    }
  }

  /** The value without a check of its type. */
  any(key: string): unknown {
    if (this.#probe !== null) return this.#probe.ask(key, anyType)
    this.#known.push(key)
    return this.#values.get(key.toLowerCase())
  }

  /** Those of the keys that have a value. They do not count as read. */
  present(keys: readonly string[]): string[] {
    return keys.filter((key) => !isNothing(this.#values.get(key)))
  }

  string(key: string): string | undefined {
    return this.#typed(key, 'string', isString)
  }

  boolean(key: string): boolean | undefined {
    return this.#typed(key, 'bool', (value) => typeof value === 'boolean')
  }

  /** An integer beyond 2^53 is rounded to a double. */
  number(key: string): number | undefined {
    const value = this.#typed<number | bigint>(key, 'float64', (given) => Number.isFinite(asDouble(given)))
    return asDouble(value)
  }

  /** An integer within Go's `type`. */
  integer(key: string, type: keyof typeof isWithin = 'int'): number | undefined {
    return this.#typed(key, type, isWithin[type])
  }

  integers(key: string, type: 'uint32' | 'uint64'): readonly number[] | undefined {
    return this.#typed(key, `[]${type}`, (value) => Array.isArray(value) && value.every(isWithin[type]))
  }

  strings(key: string): Readonly<Record<string, string>> | undefined {
    return this.#typed(key, 'map[string]string', (value) => isObject(value) && Object.values(value).every(isString))
  }

  list(key: string, type = '[]json.RawMessage'): readonly unknown[] | undefined {
    return this.#typed(key, type, Array.isArray)
  }

  texts(key: string): readonly string[] | undefined {
    return this.#typed(key, '[]string', (value) => Array.isArray(value) && value.every(isString))
  }

  /**
   * Returns the value that was made of the object, unless this has a key that was not read, is not `ignored`, and has a
   * value that is not harmless.
   */
  whole<T>(value: T, ignored: readonly string[] = [], isHarmless = isNothing): T {
    const [unknown] = this.#others(ignored, isHarmless)
    if (unknown === undefined) return value
    throw this.#unknownKey(unknown, nearestName(unknown.toLowerCase(), this.#known))
  }

  /** As `whole`, but of the keys that were not read it refuses only those that look like a misspelt or shortened one. */
  wellSpelt<T>(value: T, ignored: readonly string[] = []): T {
    for (const key of this.#others(ignored)) {
      const name = key.toLowerCase()
      const nearest =
        nearestName(name, this.#known) ?? this.#known.find((known) => known.startsWith(`${name}_`)) ?? null
      if (nearest !== null) throw this.#unknownKey(key, nearest)
    }
    return value
  }

  /** Without those that ask for nothing: clients use one object for several requests, and empty what the next one lacks. */
  #others(ignored: readonly string[], isHarmless: (value: unknown) => boolean = isNothing): readonly string[] {
    const others = this.#keys.filter((key) => {
      const value = this.#values.get(key.toLowerCase())
      return !this.#known.includes(key) && !isNothing(value) && !isHarmless(value)
    })
    if (others.length === 0) return others
    const accepted = new Set([...this.#known, ...ignored].map((key) => key.toLowerCase()))
    return others.filter((key) => !accepted.has(key.toLowerCase())).map((key) => key.slice(0, shownKeyMax))
  }

  #unknownKey(key: string, nearest: string | null): HttpFault {
    const hint =
      nearest === null
        ? `known are ${[...new Set(this.#known)].join(', ')}`
        : `did you mean ${JSON.stringify(nearest)}?`
    return bindFault(`json: unknown key ${JSON.stringify(key)} in ${this.struct}: ${hint}`)
  }

  #typed<T>(key: string, type: string, isOfType: (value: unknown) => boolean): T | undefined {
    if (this.#probe !== null) return this.#probe.ask(key, type) as T | undefined
    const value = this.any(key)
    if (value === undefined) return undefined
    if (isOfType(value)) return value as T
    const got = typeof value === 'number' || typeof value === 'bigint' ? `number ${value}` : jsonType(value)
    throw bindFault(`json: cannot unmarshal ${got} into Go struct field ${this.struct}.${key} of type ${type}`)
  }
}

function asDouble<T>(value: T | bigint): T | number {
  return typeof value === 'bigint' ? Number(value) : value
}

function isNothing(value: unknown): boolean {
  return value === undefined || (Array.isArray(value) && value.length === 0)
}

/**
 * Reads an object, and refuses a key that `read` does not use. Otherwise a filter under a misspelt name would be ignored
 * silently. `ignored` lists keys without effect that Vearch's clients send.
 */
export function readWhole<T>(
  body: unknown,
  struct: string,
  read: (reader: JsonReader) => T,
  ignored: readonly string[] = [],
): T {
  const reader = new JsonReader(body, struct)
  return reader.whole(read(reader), ignored)
}

/**
 * Returns an object that is stored as the client has sent it, but with the known keys in their own letter case. Refuses a
 * key that looks like a misspelt one, which would stay without effect, and unseen.
 */
export function withSpelling(value: unknown, struct: string, known: readonly string[]): unknown {
  if (!isObject(value) || value instanceof BodyProbe) return value
  const keys = Object.keys(value)
  if (keys.every((key) => known.includes(key))) return value
  if (keys.length > speltKeysMax)
    throw bindFault(`json: ${struct} has ${keys.length} keys; known are ${known.join(', ')}`)
  const reader = new JsonReader(value, struct)
  for (const key of known) reader.any(key)
  const knownAs = (key: string) => known.find((each) => each.toLowerCase() === key.toLowerCase()) ?? key
  return reader.wellSpelt(Object.fromEntries(Object.entries(value).map(([key, each]) => [knownAs(key), each])))
}

function isString(value: unknown): boolean {
  return typeof value === 'string'
}

const isWithin = {
  int: within(Number.MIN_SAFE_INTEGER, Number.MAX_SAFE_INTEGER),
  int32: within(-(2 ** 31), 2 ** 31 - 1),
  uint8: within(0, 255),
  uint32: within(0, 2 ** 32 - 1),
  uint64: within(0, Number.MAX_SAFE_INTEGER),
}

function within(min: number, max: number): (value: unknown) => boolean {
  return (value) => typeof value === 'number' && Number.isInteger(value) && value >= min && value <= max
}
