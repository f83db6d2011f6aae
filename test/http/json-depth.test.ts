import {Buffer} from 'node:buffer'
import * as fc from 'fast-check'
import {expect, test} from 'vitest'
import {NumberRuns} from '../../src/http/json-depth.js'
import {property} from '../harness/property.js'

const byte = fc.oneof({arbitrary: fc.constantFrom(...Buffer.from('0 !#,\n')), weight: 20}, fc.nat(255))

property(
  'a run ends before the first quote or bracket, and within its bounds',
  [fc.array(byte, {maxLength: 60, size: 'max'}), fc.nat(3), fc.nat(8), fc.nat(60)],
  (values, offset, from, length) => {
    const bytes = Uint8Array.from(values).subarray(offset)
    const end = Math.min(from + length, bytes.length)
    const to = new NumberRuns(bytes).skip(from, end)
    expect(to).toBeGreaterThanOrEqual(from)
    expect(to).toBeLessThanOrEqual(Math.max(from, end))
    expect(Buffer.from(bytes.subarray(from, to)).toString('latin1')).not.toMatch(/["[\]{}]/)
  },
)

test('a run includes the indentation of numbers', () => {
  const bytes = new TextEncoder().encode('\r\n\t  -0.5,\n    1]   ')
  expect(new NumberRuns(bytes).skip(0, bytes.length)).toBe(16)
})
