/**
 * A JSON value as filters and indexes see it: a set of terms, so that one index of strings covers all its paths. Arrays are transparent: each
 * element is a value of the array's path. Terms are stored, so their form cannot change.
 *
 *     {"a": {"b": [1, "x"]}, "c": []}       ""  ".a"  ".a.b"       the path has something
 *                                           ".a.b"1  ".a.b""x"     its scalars
 *                                           ".c"[]                 it is there, but empty
 */
import type {FieldValue} from '../../entity/document.js'
import {FieldType} from '../../entity/field.js'
import {isObject, parseJson, stringifyJson} from '../../entity/json.js'
import {isAbridged} from '../columns/dictionary.js'

/** A value that can be compared, sorted and counted. */
export type Scalar = string | number | bigint | boolean

/** A field and, if it is JSON, a path in it: a dot before each key, or nothing for the whole value. */
export interface ValuePlace {
  readonly field: string
  readonly path?: string | undefined
}

/** Each term repeats its path, so longer ones are not indexed. */
export const pathLengthMax = 256
export const emptyValues = ['""', '[]', '{}']
/** Follows the path if one of its terms is too long to be a key of a dictionary. */
export const longMark = '~'

/** What all terms of a path begin with, and no others. */
export function pathTerm(path: string): string {
  return JSON.stringify(path)
}

export function jsonTerms(text: string): readonly string[] {
  const terms = new Set<string>()
  const visit = (value: unknown, path: string, prefix: string) => {
    if (value === null) return
    const keys = typeof value === 'object' ? Object.keys(value) : null
    if (keys === null ? value !== '' : keys.length > 0) terms.add(prefix)
    if (keys === null || keys.length === 0) {
      const term = prefix + stringifyJson(value)
      terms.add(term)
      if (isAbridged(term)) terms.add(prefix + longMark)
    } else if (Array.isArray(value)) for (const element of value) visit(element, path, prefix)
    else if (isObject(value)) {
      for (const key of keys) {
        const inner = `${path}.${key}`
        if (inner.length <= pathLengthMax) visit(value[key], inner, pathTerm(inner))
      }
    }
  }
  visit(parseJson(text), '', pathTerm(''))
  return [...terms]
}

/** Returns the function that gives the scalar of an element, or null if that is a term without a scalar of this path. */
export function scalarReader(path: string | undefined): (element: string) => Scalar | null {
  if (path === undefined) return (element) => element
  const prefix = pathTerm(path)
  return (term) => {
    const hasScalar = term.startsWith(prefix) && !`[{${longMark}`.includes(term.charAt(prefix.length))
    return hasScalar ? (parseJson(term.slice(prefix.length)) as Scalar) : null
  }
}

/** The value as conditions and indexes take it: JSON becomes its terms. */
export function filteredValue(value: FieldValue, type: FieldType | undefined): FieldValue {
  return type === FieldType.json && typeof value === 'string' ? jsonTerms(value) : value
}

/** The different scalars of a value, or of a path in it. */
export function scalarsOf(value: FieldValue, path: string | undefined): readonly Scalar[] {
  if (value === null) return []
  if (path === undefined) return typeof value === 'object' ? [...new Set(value)] : [value]
  const read = scalarReader(path)
  return (typeof value === 'object' ? value : jsonTerms(String(value))).flatMap((term) => read(term) ?? [])
}

const kinds: Readonly<Record<string, number>> = {boolean: 0, number: 1, bigint: 1, string: 2}

export function isSameKind(a: Scalar, b: Scalar): boolean {
  return kinds[typeof a] === kinds[typeof b]
}

/** Booleans come before numbers, and those before strings. */
export function compareScalars(a: Scalar, b: Scalar): number {
  if (typeof a !== typeof b && !isSameKind(a, b)) return (kinds[typeof a] ?? 0) - (kinds[typeof b] ?? 0)
  return a < b ? -1 : a > b ? 1 : 0
}
