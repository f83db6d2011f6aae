import {floatsOfBase64} from '../../src/entity/base64-vector.js'
import {FloatList} from '../../src/entity/float-list.js'
import {isObject} from '../../src/entity/json.js'

/** Replaces each `FloatList` in a body by what was written. Throws if its floats are not that. */
export function withNumbers(value: unknown): unknown {
  if (value instanceof FloatList) {
    const written = FloatList.asWritten(value) as string | readonly (number | bigint)[]
    const numbers = typeof written === 'string' ? [...(floatsOfBase64(written) ?? [])] : written
    const isSame =
      numbers.length === value.floats.length &&
      numbers.every((number, at) => Object.is(Math.fround(Number(number)), value.floats[at]))
    if (!isSame) throw new Error(`${written} was read as ${value.floats}`)
    return written
  }
  if (Array.isArray(value)) return value.map(withNumbers)
  return isObject(value)
    ? Object.fromEntries(Object.entries(value).map(([key, part]) => [key, withNumbers(part)]))
    : value
}
