import * as fc from 'fast-check'
import {expect, test} from 'vitest'
import {asArray, vectorArray, vectorBase64} from '../../../src/admin/topics/documents/vector-writer.js'
import {property} from '../../harness/property.js'

property(
  'a vector has the same 32-bit floats in base64 as in an array',
  [fc.array(fc.double({noNaN: true, min: -3e38, max: 3e38}), {minLength: 1, maxLength: 9})],
  (vector) => {
    const floatsIn = (json: string) => Float32Array.from(asArray(JSON.parse(json)) as number[])
    const [array, base64] = [vectorArray, vectorBase64].map((write) => floatsIn(write(vector, vector.length)))
    expect(base64).toEqual(array)
    expect(base64).toEqual(Float32Array.from(vector))
  },
)

test.each([vectorArray, vectorBase64])('a vector that does not fit its field is refused', (write) => {
  expect(() => write([1, 2], 3)).toThrow('it has 2 numbers, and the field has 3 dimensions')
  expect(() => write([1, Number.NaN], 2)).toThrow('element 2 is NaN, not a number that fits a 32-bit float')
  expect(() => write([1, 1e39], 2)).toThrow('element 2 is 1e+39')
  expect(JSON.parse(write([1n, 2], 2))).toEqual(JSON.parse(write([1, 2], 2)))
})
