/**
 * What one key of the configuration file may hold. Each row of `schema.ts` is one of these.
 */
import {collectorUrl} from './collector-url.js'

export type RoleName = 'master' | 'ps' | 'router'

/** What a written value comes to. */
export interface Reading<T> {
  readonly value: T
  /** What is written is not allowed. Vearch starts with it all the same, so another value takes its place. */
  readonly isInstead?: boolean
}

export interface ConfigKey<T> extends Basics<T> {
  /** What is expected, as the end of a sentence that begins with "must be". */
  readonly expects: string
  readonly usedBy: readonly RoleName[]
  readonly isPort: boolean
  readonly isSecret: boolean
  /** If there is no default, this value takes the key's place while the rest of a faulty file is checked. */
  readonly standIn: T
  /** Returns the value that is in force, or null if Vearch refuses `value`, too. */
  read(value: unknown): Reading<T> | null
}

interface Basics<T> {
  /** The default; `undefined` if the file must have the key. */
  readonly fallback: T | undefined
  /** What the key changes, with its unit. It is also used within sentences, so it begins in lower case and has no full stop. */
  readonly note: string
  readonly usedBy?: readonly RoleName[]
}

export const everyRole: readonly RoleName[] = ['master', 'ps', 'router']

function key<T>(basics: Basics<T>, expects: string, standIn: T, read: ConfigKey<T>['read']): ConfigKey<T> {
  const {fallback, note, usedBy = everyRole} = basics
  return {expects, fallback, note, usedBy, isPort: false, isSecret: false, standIn, read}
}

export function textKey(basics: Basics<string>, bounds: {readonly pattern?: RegExp; readonly expects?: string} = {}) {
  const {pattern = /^/, expects = 'a string'} = bounds
  return key(basics, expects, '', (value) => (typeof value === 'string' && pattern.test(value) ? {value} : null))
}

/** An address whose user and password nothing uses. They are replaced by `***`, so that no output has them. */
export function addressKey(basics: Basics<string>): ConfigKey<string> {
  // An @ after a slash belongs to the path, unless that gives no valid address: then the slash is in the password.
  const hidden = (address: string) =>
    address.replace(collectorUrl(address) === null ? /^(\w+:\/\/)?.*@/ : /^(\w+:\/\/)?[^/]*@/, '$1***@')
  return key(basics, 'a string', '', (value) => (typeof value === 'string' ? {value: hidden(value)} : null))
}

/** A string that no command prints. */
export function secretKey(basics: Basics<string>): ConfigKey<string> {
  return {...textKey(basics), isSecret: true}
}

export function textsKey(basics: Basics<readonly string[]>, {countMin = 0}: {readonly countMin?: number} = {}) {
  const expects = countMin > 0 ? 'a list of at least one string, without empty ones' : 'a list of strings'
  return patternsKey(basics, {pattern: countMin > 0 ? /./s : /^/, expects, countMin})
}

/** A list of strings, each of which matches the pattern. */
export function patternsKey(
  basics: Basics<readonly string[]>,
  {pattern, expects, countMin = 0}: {readonly pattern: RegExp; readonly expects: string; readonly countMin?: number},
) {
  const matches = (value: unknown) => typeof value === 'string' && pattern.test(value)
  return key<readonly string[]>(basics, expects, [], (value) =>
    Array.isArray(value) && value.length >= countMin && value.every(matches) ? {value} : null,
  )
}

export function flagKey(basics: Basics<boolean>): ConfigKey<boolean> {
  return key(basics, 'true or false', false, (value) => (typeof value === 'boolean' ? {value} : null))
}

interface Bounds {
  readonly min: number
  readonly max?: number
  /** Vearch treats 0 and less as "not set". */
  readonly zeroIsDefault?: boolean
  /** Vearch has no bounds here, so a value beyond them comes to the nearest one. */
  readonly takesNearest?: boolean
  /** Accepts numbers of 64 bits, the largest of which is written for "no limit". */
  readonly isWide?: boolean
}

export function integerKey(
  basics: Basics<number>,
  {min, max = Number.MAX_SAFE_INTEGER, zeroIsDefault = false, takesNearest = false, isWide = false}: Bounds,
) {
  const range = max === Number.MAX_SAFE_INTEGER ? `of at least ${min}` : `from ${min} to ${max}`
  return key(
    basics,
    `an integer ${range}${zeroIsDefault ? ' (0 or less selects the default)' : ''}`,
    min,
    (written) => {
      const value = isWide && typeof written === 'bigint' ? nearestSafe(written) : written
      if (typeof value !== 'number' || !Number.isSafeInteger(value)) return null
      if (zeroIsDefault && value <= 0 && basics.fallback !== undefined) return {value: basics.fallback}
      if (value >= min && value <= max) return {value}
      return takesNearest ? {value: value < min ? min : max, isInstead: true} : null
    },
  )
}

/** At least 1. As in Vearch, 0 and less select the default. */
export function positiveKey(basics: Basics<number> & Pick<Bounds, 'isWide'>): ConfigKey<number> {
  return integerKey(basics, {min: 1, zeroIsDefault: true, isWide: basics.isWide === true})
}

/** No count comes near the largest number that a double holds exactly. */
function nearestSafe(value: bigint): number {
  return value > 0n ? Number.MAX_SAFE_INTEGER : Number.MIN_SAFE_INTEGER
}

/** Vearch writes 0 for the ports of roles that a file does not describe, so 0 comes to the default. */
export function portKey(basics: Basics<number> & {readonly fallback: number}): ConfigKey<number> {
  const bounded = integerKey(basics, {min: 1, max: 65_535})
  return {
    ...bounded,
    expects: 'a port from 1 to 65535',
    isPort: true,
    read: (value) => (value === 0 ? {value: basics.fallback, isInstead: true} : bounded.read(value)),
  }
}

/** A port that may be 0, which switches the listener off. */
export function optionalPortKey(basics: Omit<Basics<number>, 'fallback'>): ConfigKey<number> {
  const bounded = integerKey({...basics, fallback: 0}, {min: 0, max: 65_535})
  return {...bounded, expects: 'a port from 1 to 65535, or 0 for none', isPort: true}
}

export function ratioKey(basics: Basics<number>): ConfigKey<number> {
  return key(basics, 'a number above 0 and up to 1', 1, (value) => {
    if (typeof value !== 'number' || !Number.isFinite(value) || value <= 0) return null
    return value <= 1 ? {value} : {value: 1, isInstead: true}
  })
}

export function numberKey(basics: Basics<number>): ConfigKey<number> {
  return key(basics, 'a number', 0, (value) => (typeof value === 'number' && Number.isFinite(value) ? {value} : null))
}

/** One of a few values. `spell` maps other spellings in a file to them. */
export function choiceKey<T extends string | number>(
  basics: Basics<T>,
  values: readonly [T, ...T[]],
  spell: (value: unknown) => unknown = (value) => value,
): ConfigKey<T> {
  return key(basics, `one of ${values.join(', ')}`, values[0], (value) => {
    const found = values.find((candidate) => candidate === spell(value))
    return found === undefined ? null : {value: found}
  })
}

/** Like `choiceKey`, for a key for which Vearch takes its default if the value is none of them. */
export function lenientChoiceKey<T extends string | number>(
  basics: Basics<T> & {readonly fallback: T},
  values: readonly [T, ...T[]],
  spell?: (value: unknown) => unknown,
): ConfigKey<T> {
  const strict = choiceKey(basics, values, spell)
  const isOfType = (value: unknown) =>
    typeof basics.fallback === 'string' ? typeof value === 'string' : Number.isInteger(value)
  return {
    ...strict,
    read: (value) => strict.read(value) ?? (isOfType(value) ? {value: basics.fallback, isInstead: true} : null),
  }
}
