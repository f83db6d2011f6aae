/** Reads JSON that may be damaged or come from another program, where a wrong shape is not an error. */
import {isObject, parseJson} from '../entity/json.js'

/** Null if the text is not JSON. */
export function jsonOrNull(text: string): unknown {
  try {
    return parseJson(text)
  } catch {
    return null
  }
}

/** Null if the text is not a JSON object. */
export function objectOrNull(text: string): Readonly<Record<string, unknown>> | null {
  const value = jsonOrNull(text)
  return isObject(value) ? value : null
}

/** The objects in a list; none if the value is no list. */
export function objectsAmong(value: unknown): Readonly<Record<string, unknown>>[] {
  return Array.isArray(value) ? (value as unknown[]).filter(isObject) : []
}
