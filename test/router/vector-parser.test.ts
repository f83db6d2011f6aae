import * as fc from 'fast-check'
import {describe, expect, test} from 'vitest'
import {parseVector} from '../../src/router/vector-parser.js'
import {property} from '../harness/property.js'

const floatsField = (length: number) => ({name: 'v', length, metric: 'L2', isNormalised: false}) as const

const element = fc.oneof(
  fc.float({noNaN: true}),
  fc.double({noNaN: true}),
  fc.bigInt({min: -(2n ** 63n), max: 2n ** 63n}),
)

describe('a vector', () => {
  property(
    'is rounded to 32 bits, or refused if that gives infinity',
    [fc.array(element, {minLength: 1, maxLength: 8})],
    (values) => {
      const rounded = values.map((value) => Math.fround(Number(value)))
      if (rounded.every(Number.isFinite)) expect([...parseVector(floatsField(values.length), values)]).toEqual(rounded)
      else expect(() => parseVector(floatsField(values.length), values)).toThrow(/is nan or inf/)
    },
  )

  property(
    'may be sent as base64 of its floats, with padding or without',
    [fc.array(element, {minLength: 1})],
    (values) => {
      const floats = Float32Array.from(values, Number)
      const text = Buffer.from(floats.buffer).toString('base64')
      for (const sent of [text, text.replace(/=+$/, '')]) {
        const parse = () => parseVector(floatsField(floats.length), sent)
        if (floats.every(Number.isFinite)) expect(parse()).toEqual(floats)
        else expect(parse).toThrow(/is nan or inf/)
      }
    },
  )

  const wrong = [
    '',
    'AAAA',
    'AAAAA',
    'AAAAAA== ',
    'AAA AAA',
    'AAAA_A==',
    'AAAAAB==',
    '1,2',
    '[1,2]',
    'AAAAAA=='.repeat(2),
  ]
  test.each(wrong)('is not read from %j', (text) => {
    expect(() => parseVector(floatsField(1), text)).toThrow(/a text must be base64 of 32-bit floats/)
  })

  test('in base64 has to have the right length', () => {
    const text = Buffer.from(Float32Array.of(1, 2).buffer).toString('base64')
    expect(() => parseVector(floatsField(3), text)).toThrow('dimension in space is:[3] but input length:[2]')
  })

  const direction = fc.array(fc.float({min: -1000, max: 1000, noNaN: true}), {minLength: 1, maxLength: 8})

  property('that is normalised has the length 1 and the same direction', [direction], (values) => {
    const lengthOf = (all: Iterable<number>) => Math.hypot(...all)
    fc.pre(lengthOf(values) > 1e-15)
    const vector = [...parseVector({...floatsField(values.length), isNormalised: true}, values)]
    expect(lengthOf(vector)).toBeCloseTo(1, 5)
    for (const [at, each] of vector.entries()) expect(each).toBeCloseTo((values[at] ?? 0) / lengthOf(values), 5)
  })
})
