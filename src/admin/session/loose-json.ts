/** Reads JSON that may be damaged or come from another program, where a wrong shape is not an error. */
import {isObject, type JsonObject, jsonOrNull} from '../../entity/json.js'

const newline = 0x0a

export function objectOrNull(content: string | Uint8Array | null): JsonObject | null {
  const value = jsonOrNull(content)
  return isObject(value) ? value : null
}

/** The objects in a file of JSON lines, or none if there is no file. Torn lines and other values are skipped. */
export function objectLines(bytes: Uint8Array | null): JsonObject[] {
  const lines = bytes === null ? [] : new TextDecoder().decode(bytes).split('\n')
  return objectsAmong(lines.map(jsonOrNull))
}

/** The objects in a list; none if the value is no list. */
export function objectsAmong(value: unknown): JsonObject[] {
  return Array.isArray(value) ? (value as unknown[]).filter(isObject) : []
}

/** The objects in the list that is a field of `data`. */
export function objectsIn(data: unknown, field: string): JsonObject[] {
  return objectsAmong(isObject(data) ? data[field] : null)
}

/** Returns the lines before the first one that is incomplete or for which `read` returns null, and the offset where that begins. */
export function wholeLines(bytes: Uint8Array, read: (line: Uint8Array) => JsonObject | null) {
  const lines: JsonObject[] = []
  let end = 0
  for (let next = bytes.indexOf(newline); next >= 0; next = bytes.indexOf(newline, end)) {
    const line = read(bytes.subarray(end, next))
    if (line === null) break
    lines.push(line)
    end = next + 1
  }
  return {lines, end}
}
