/** The stored values here are those that 278744e's encoders give. */
import {describe, expect, it} from 'vitest'
import {ZvecRows} from '../../src/conversion/zvec-rows.js'
import {zvecValueDecoder} from '../../src/conversion/zvec-values.js'
import {FieldType} from '../../src/entity/field.js'
import {spaceOf, vectorField} from '../engine/spaces.js'

describe('a value of zvec', () => {
  it.each([
    ['int', false, -7, -7],
    ['int', true, '7ffffffffffffff9', -7],
    ['int', true, '%-', null],
    ['long', false, '0000000000000000', -(2n ** 63n)],
    ['long', false, 'ffffffffffffffff', 2n ** 63n - 1n],
    ['date', false, '8000000000000001', 1n],
    ['float', false, 'bfc00000', 1.5],
    ['float', false, '403fffff', -1.5],
    ['float', false, '80000000', 0],
    ['double', false, 'bfb999999999999a', 0.1],
    ['double', false, '4046666666666665', -0.1],
    ['double', false, '8000000000000001', Number.MIN_VALUE],
    ['string', false, '50%0025 %0027off%0027%000a椅子', "50% 'off'\n椅子"],
    ['string', true, '%0025-', '%-'],
    ['string', true, '', ''],
    ['stringArray', false, ['%'], []],
    ['stringArray', false, ['', '%0025'], ['', '%']],
    ['stringArray', true, ['%-'], null],
  ] as const)('of type %s (nullable: %s), stored as %j, is decoded', (type, isNullable, stored, value) => {
    expect(zvecValueDecoder(FieldType[type], isNullable)?.(stored)).toEqual(value)
  })

  it.each([
    ['long', '80'],
    ['long', '%-'],
    ['float', 'not hex!'],
    ['string', undefined],
    ['stringArray', 'a'],
  ] as const)('of type %s is refused if it is %j', (type, stored) => {
    expect(() => zvecValueDecoder(FieldType[type], false)?.(stored)).toThrow('instead of')
  })
})

describe('a row of zvec', () => {
  const rows = new ZvecRows(spaceOf([{name: 'n', type: 'integer'}, vectorField(2)]))
  const [n, feature] = ['s_1b16b1df538ba12dc3f97edb', 'v_2ad562319767157087dda0de']
  const row = {id: 'a', fields: {docid: 4, long_id: '', [n]: 3}, vectors: {[feature]: [1, 2]}}

  it('is a document', () => {
    const document = {id: 'a', docid: 4, fields: {n: 3}, vectors: {feature: Float32Array.of(1, 2)}}
    expect(rows.document(row)).toEqual(document)
  })

  it('has its id in a column if its key is a digest', () => {
    expect(rows.document({...row, id: '#digest', fields: {...row.fields, long_id: 'it%0027s'}}).id).toBe("it's")
  })

  it.each([[[1]], [[1, Number.NaN]], [undefined]])('is refused with the vector %j', (vector) => {
    expect(() => rows.document({...row, vectors: {[feature]: vector}})).toThrow('lacks 2 finite numbers')
  })
})
