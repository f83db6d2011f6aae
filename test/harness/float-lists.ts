import {FloatList} from '../../src/entity/float-list.js'
import {isObject} from '../../src/entity/json.js'

/** Replaces each `FloatList` in a body by the numbers that were written. Throws if its floats are not those numbers. */
export function withNumbers(value: unknown): unknown {
  if (value instanceof FloatList) {
    const written = FloatList.asWritten(value) as readonly (number | bigint)[]
    const isSame =
      written.length === value.floats.length &&
      written.every((number, at) => Object.is(Math.fround(Number(number)), value.floats[at]))
    if (!isSame) throw new Error(`${written} was read as ${value.floats}`)
    return written
  }
  if (Array.isArray(value)) return value.map(withNumbers)
  return isObject(value)
    ? Object.fromEntries(Object.entries(value).map(([key, part]) => [key, withNumbers(part)]))
    : value
}
