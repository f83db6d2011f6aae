/** The types that `documents import --create` proposes for the columns of a file. */
import {expect, test} from 'vitest'
import {proposeSpace} from '../../../src/admin/topics/documents/space-proposal.js'
import type {DecimalSign} from '../../../src/admin/topics/documents/written-number.js'
import {Decimal} from '../../../src/formats/decimal.js'

test.each<[readonly unknown[], DecimalSign | null, string]>([
  [['12', '999'], null, 'double'],
  [['5,000,000,000', '12'], null, 'long'],
  [['12.5', '3'], null, 'double'],
  [['0,750', '1,234'], null, 'double'],
  [['12', '1,234'], null, 'double'],
  [['12', '1,234'], '.', 'double'],
  [['12', '1,234'], ',', 'double'],
  [['01.02.2024', '31.12.2024'], null, 'date'],
  [['01/02/2024', '12/31/2024'], null, 'date'],
  [['2024-02-01', '2024-12-31'], null, 'date'],
  [['01067', '80331'], null, 'string'],
  [['0912345678', '1712345678'], null, 'string'],
  [['red', '7'], null, 'string'],
  [['+4915112345', '+12025550100'], null, 'string'],
  [['12E3', '1E5'], null, 'string'],
  [['1.10', '1.1'], null, 'string'],
  [['18446744073709551615', '1'], null, 'string'],
  [['9007199254740993', '0.5'], null, 'string'],
  [['NaN', '0.5', '1.5e-07'], null, 'double'],
  [[new Decimal('19.99'), new Decimal('5')], null, 'double'],
  [[new Decimal('1234567890123456789')], null, 'long'],
  [[new Decimal('1234567890123456.789')], null, 'string'],
  [[[new Decimal('1234567890123456789'), new Decimal('1')]], null, 'string_array'],
  [['[]'], null, 'string_array'],
])('%j with the decimal sign %s is proposed as %s', (cells, decimal, type) => {
  expect(
    typesOf(
      ['x'],
      cells.map((cell) => [cell]),
      decimal,
    ),
  ).toEqual([type])
})

test('a column of numbers shows how those of another one are written', () => {
  const rows = [
    ['12.50', '1,234'],
    ['3.99', '12'],
  ]
  expect(typesOf(['price', 'stock'], rows, null)).toEqual(['double', 'long'])
})

test('a column ID has the ids and becomes no field, unless another one has them', () => {
  expect(typesOf(['ID', 'n'], [['a', '1']], null)).toEqual(['double'])
  expect(typesOf(['ID#', 'n'], [['a', '1']], null)).toEqual(['double'])
  expect(typesOf(['ID', '_id'], [['a', '1']], null)).toEqual(['string'])
})

test('a few numbered columns beside a vector are fields of their own', () => {
  expect(typesOf(['q1', 'q2', 'q3', 'q4'], [['1', '2', '3', '4']], null)).toEqual(Array(4).fill('double'))
})

test.each([
  [
    ['embargo_1', 'embargo_2'],
    ['1.5', '2.5'],
    ['double', 'double'],
  ],
  [['emb_1', 'emb_2'], ['1.5', '2.5'], ['vector']],
  [
    ['feature1', 'feature2'],
    ['16777217', '3'],
    ['double', 'double'],
  ],
  [['embTitle'], ['0.1 0.2 0.3'], ['vector']],
  [['vec_ids'], [[16_777_217, 16_777_219]], ['json']],
])('the name of %j makes a vector only of what can be one', (columns, cells, types) => {
  expect(typesOf(columns, [cells], null)).toEqual(types)
})

function typesOf(columns: readonly string[], rows: readonly (readonly unknown[])[], decimal: DecimalSign | null) {
  const {fields} = proposeSpace({
    ...{space: 'items', path: 'items.csv', columns, map: new Map(), skip: [], decimal, servers: 1},
    rows: rows.map((cells, at) => ({cells, place: at + 2})),
    vectors: {field: 'v', sample: [[1, 2]]},
  })
  return fields.flatMap(({name, type}) => (name === 'v' ? [] : [type]))
}
