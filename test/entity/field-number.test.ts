/** The conversion of numbers from clients to the numeric field types. */
import * as fc from 'fast-check'
import {describe, expect} from 'vitest'
import {readDouble, readFloat, readInt, readLong} from '../../src/entity/field-number.js'
import {property} from '../harness/property.js'

const edges = [2n ** 63n, 2n ** 63n - 1n, -(2n ** 63n), -(2n ** 63n) - 1n, 2n ** 31n, 2n ** 31n - 1n, -(2n ** 31n) - 1n]
const integer = fc.oneof(
  fc.constantFrom(...edges),
  fc.bigInt({min: -(2n ** 65n), max: 2n ** 65n}),
  fc.integer(),
  fc.maxSafeInteger(),
)
const anything = fc.oneof(integer, fc.double(), fc.float(), fc.string(), fc.boolean(), fc.constant(null))
const readers = {int: readInt, long: readLong, float: readFloat, double: readDouble}

describe.each(Object.entries(readers))('the reader of %s values', (_, read) => {
  property(
    'returns its own results unchanged, and throws a RangeError for a value that it refuses',
    [anything],
    (value) => {
      let first: unknown
      try {
        first = read(value)
      } catch (thrown) {
        expect(thrown).toBeInstanceOf(RangeError)
        return
      }
      expect(read(first)).toBe(first)
    },
  )
})

describe('an integer', () => {
  property('is accepted exactly if the field type has enough bits for it, and is not changed', [integer], (value) => {
    const fits = (bits: bigint) => BigInt.asIntN(Number(bits), BigInt(value)) === BigInt(value)
    expect(accepted(readInt, value)).toEqual(fits(32n) ? [BigInt(value)] : [])
    expect(accepted(readLong, value)).toEqual(fits(64n) ? [BigInt(value)] : [])
  })
})

function accepted(read: (value: unknown) => number | bigint, value: unknown): bigint[] {
  try {
    return [BigInt(read(value))]
  } catch {
    return []
  }
}
