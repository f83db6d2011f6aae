/**
 * The differences between two values of a record, field by field.
 *
 * Objects are compared by their fields. Lists of objects are compared by the id or name of their elements, so that an
 * inserted partition is one difference and does not shift all that follow. Everything else is compared as a whole.
 * Passwords are compared but never shown.
 */
import {Buffer} from 'node:buffer'
import {isObject, ownField, stringifyJson} from '../../../entity/json.js'
import {decodeRecord, textOrBase64} from '../../../meta/repository.js'

export interface FieldChange {
  /** For example `partitions[7].replicas`; empty for the whole value. */
  readonly field: string
  /** Null if the value did not exist before, or does not exist after, the change. */
  readonly before: unknown
  readonly after: unknown
}

/** Compares the values of two keys. A value may be missing or may not be JSON. */
export function recordChanges(before: Uint8Array | null, after: Uint8Array | null): FieldChange[] {
  return fieldChanges(decoded(before), decoded(after))
}

/** As `fieldChanges`, for two records that may be JSON texts; null unless both are objects. */
export function objectChanges(before: unknown, after: unknown): FieldChange[] | null {
  const [was, is] = [before, after].map((value) => (typeof value === 'string' ? decoded(Buffer.from(value)) : value))
  return isObject(was) && isObject(is) ? fieldChanges(was, is) : null
}

export function fieldChanges(before: unknown, after: unknown, field = ''): FieldChange[] {
  if (isObject(before) && isObject(after)) {
    const names = new Set([...Object.keys(before), ...Object.keys(after)])
    const prefix = field === '' ? '' : `${field}.`
    return [...names].flatMap((name) => fieldChanges(ownField(before, name), ownField(after, name), prefix + name))
  }
  const [old, now] = [byName(before), byName(after)]
  if (old !== null && now !== null) {
    return [...new Set([...old.keys(), ...now.keys()])].flatMap((name) =>
      fieldChanges(old.get(name), now.get(name), `${field}[${name}]`),
    )
  }
  if (stringifyJson(before ?? null) === stringifyJson(after ?? null)) return []
  return [{field, before: shown(before, field), after: shown(after, field)}]
}

/** A value that is not JSON is returned as text, or as base64 if it is not text, unless it may have a password. */
function decoded(value: Uint8Array | null): unknown {
  if (value === null) return null
  try {
    return decodeRecord(value)
  } catch {
    return Buffer.from(value).includes('password') ? `(hidden: ${value.length} bytes, not JSON)` : textOrBase64(value)
  }
}

/** Maps the elements of a list by id or name; null if an element has neither, or if two are equal. */
function byName(list: unknown): ReadonlyMap<string, unknown> | null {
  if (!Array.isArray(list) || list.length === 0 || !list.every(isObject)) return null
  const names = list.map(({id, name}) => id ?? name)
  const named = new Map(list.map((element, at) => [String(names[at]), element]))
  return names.includes(undefined) || named.size < list.length ? null : named
}

function shown(value: unknown, field: string): unknown {
  if (value === undefined || value === null) return null
  if (isPassword(field)) return '(hidden)'
  if (Array.isArray(value)) return value.map((element) => shown(element, ''))
  if (!isObject(value)) return value
  return Object.fromEntries(Object.entries(value).map(([name, inner]) => [name, shown(inner, name)]))
}

function isPassword(field: string): boolean {
  return /password[^.]*$/i.test(field)
}
