/** Numbers and dates as people write them, and what a file has to say about them. */
import {describe, expect, test} from 'vitest'
import {doubtsAbout} from '../../../src/admin/topics/documents/cell-doubts.js'
import {cellReader, idOfCell} from '../../../src/admin/topics/documents/cell-value.js'
import {conventionsOf, type WrittenCell} from '../../../src/admin/topics/documents/conventions.js'
import {CellFault} from '../../../src/admin/topics/documents/document-schema.js'
import {writtenDate} from '../../../src/admin/topics/documents/written-date.js'
import {writtenNumber} from '../../../src/admin/topics/documents/written-number.js'
import {FieldType} from '../../../src/entity/field.js'
import {Decimal} from '../../../src/formats/decimal.js'

test.each([
  ['12', '.', '12'],
  ['-0.5e-3', '.', '-0.5e-3'],
  ['1,234.50', '.', '1234.50'],
  ['1.234,50', ',', '1234.50'],
  ['1 234,5', ',', '1234.5'],
  ['1’234.50', '.', '1234.50'],
  ['€ 12,50', ',', '12.50'],
  ['$1,000,000', '.', '1000000'],
  ['−7', '.', '-7'],
  ['+7', '.', '7'],
  ['.5', '.', '0.5'],
  ['007', '.', '7'],
  ['１２', '.', '12'],
  ['1,5', '.', null],
  ['1,23,4', '.', null],
  ['0,750', '.', null],
  ['12 %', '.', null],
  ['5€50', '.', null],
  ['$5 $10', '.', null],
  ['10⁶', '.', null],
  ['5 €', '.', '5'],
  ['about 5', '.', null],
  ['', '.', null],
] as const)('the number %j with the decimal sign %s is %s', (text, decimal, number) => {
  expect(writtenNumber(text, decimal)).toBe(number)
})

test.each([
  ['2024-04-01', null, '2024-04-01T00:00:00Z'],
  ['2024-04-01T08:00:00.25+02:00', null, '2024-04-01T06:00:00.25Z'],
  ['2024/4/1 08:05', null, '2024-04-01T08:05:00Z'],
  ['20240401', null, '2024-04-01T00:00:00Z'],
  ['01.04.2024', null, '2024-04-01T00:00:00Z'],
  ['1/4/2024', 'dmy', '2024-04-01T00:00:00Z'],
  ['4/1/2024 3:15 PM', 'mdy', '2024-04-01T15:15:00Z'],
  ['12/1/2024 12:15 AM', 'mdy', '2024-12-01T00:15:00Z'],
  ['April 1, 2024', null, '2024-04-01T00:00:00Z'],
  ['1 Apr 2024', null, '2024-04-01T00:00:00Z'],
  ['2024年4月1日', null, '2024-04-01T00:00:00Z'],
  ['1711929600', null, '2024-04-01T00:00:00Z'],
  ['1711929600123', null, '2024-04-01T00:00:00.123Z'],
  ['3. Januar 2024', null, '2024-01-03T00:00:00Z'],
  ['Sept 3, 2024', null, '2024-09-03T00:00:00Z'],
  ['3 decembre 2024', null, '2024-12-03T00:00:00Z'],
  ['3 marca 2024', null, '2024-03-03T00:00:00Z'],
  ['3 Mayıs 2024', null, '2024-05-03T00:00:00Z'],
  ['3 marraskuu 2024', null, null],
  ['3 Decks 2024', null, null],
  ['2024-04-01 13:00 AM', null, null],
  ['2024-04-01 37:00 PM', null, null],
  ['31/4/2024', 'dmy', null],
  ['1/4/2024', null, null],
  ['soon', null, null],
] as const)('the date %j in the order %s is %s', (text, order, date) => {
  expect(writtenDate(text, order)).toBe(date)
})

describe('a file shows its conventions', () => {
  const cells = (type: FieldType, ...texts: string[]) =>
    texts.map((text, at): WrittenCell => ({text, place: at + 2, field: 'x', type}))
  const none = {decimal: null, dates: null}
  const {double, long, date} = FieldType

  test.each<[WrittenCell[], string, string | null, string[]?]>([
    [cells(double, '1,234', '0,5'), ',', null],
    [cells(double, '1.234', '0,5'), ',', null],
    [cells(double, '1,234', '0.5'), '.', null],
    [cells(double, '1.234', '2.345'), '.', null, ['either']],
    [cells(double, '1,234.5'), '.', null],
    [cells(long, '1,234'), '.', null],
    [cells(long, '1.234'), ',', null],
    [cells(date, '01/02/2024', '13/02/2024'), '.', 'dmy', ['either']],
    [cells(date, '01/02/2024', '02/13/2024'), '.', 'mdy', ['either']],
    [cells(date, '01/1/2024'), '.', null, ['either']],
    [cells(date, '2024-01-02', '02/02/2024'), '.', null, ['either']],
  ])('%#', (written, decimal, dates, undecided = undefined) => {
    expect(conventionsOf(written, none, false)).toEqual({decimal, dates, undecided})
  })

  test('and a later number that needs a sign which those rows do not show is refused', () => {
    const field = {name: 'x', type: double, dimension: 0, isIndexed: false, hasTextIndex: false, hasOwnIndex: false}
    const read = cellReader(field, conventionsOf(cells(double, '12'), none, true))
    expect(read('2.5')).toBe('2.5')
    for (const cell of ['1,250', '2.500']) expect(() => read(cell)).toThrow(CellFault)
  })

  test('or the operator decides', () => {
    const written = cells(double, '12', '1,234')
    expect(() => conventionsOf(written, none, false)).toThrow('line 3: x 1,234 can be read in two ways')
    expect(conventionsOf(written, {decimal: ',', dates: null}, false).decimal).toBe(',')
    expect(() => conventionsOf(cells(double, '1.234'), none, true)).toThrow('can be read in two ways')
    expect(() => conventionsOf(cells(date, '01/02/2024'), none, false)).toThrow('line 2: x 01/02/2024 can be read')
  })
})

test.each<[unknown, keyof typeof FieldType, string | null]>([
  ['1.234567890123456789e18', 'long', '1234567890123456789'],
  ['9007199254740993.5', 'long', null],
  ['1e999999999', 'long', null],
  [2 ** 60, 'long', '1152921504606846976'],
  [2n ** 63n, 'long', null],
  ['1.00000000000000000001', 'int', null],
  ['9007199254740993', 'double', null],
  ['123456789012345680000', 'double', '123456789012345680000'],
  ['0.1000000000000000055', 'double', '0.1000000000000000055'],
  [new Decimal('19.99'), 'double', '19.99'],
  [new Decimal('1234567890123456.78'), 'double', null],
  [new Decimal('1234567890123456.78'), 'string', '"1234567890123456.78"'],
  [[new Decimal('0.35'), new Decimal('1')], 'vector', '[0.35,1]'],
  ['1,', 'vector', null],
])('%s in a field of type %s is %s, and never another number', (cell, type, json) => {
  const read = () => readerOf(type)(cell)
  if (json === null) expect(read).toThrow(CellFault)
  else expect(read()).toBe(json)
})

test('an id that a floating-point column has rounded is refused', () => {
  expect(idOfCell(17)).toBe('17')
  expect(() => idOfCell(2 ** 60)).toThrow(CellFault)
})

test.each([
  ['{red,"a \\"b\\", c",""}', ['red', 'a "b", c', '']],
  ['{}', []],
])('the list %s of PostgreSQL loses its braces, and nothing else', (cell, texts) => {
  expect(readerOf('stringArray')(cell)).toBe(JSON.stringify(texts))
})

test('numbers in a list of texts keep their digits, and eight digits that are a day are that day', () => {
  expect(readerOf('stringArray')('[3.10, "a\\/b", 3.9]')).toBe('["3.10","a/b","3.9"]')
  expect([20240401, 20241401].map(readerOf('date'))).toEqual(['"2024-04-01T00:00:00Z"', '20241401'])
})

function readerOf(type: keyof typeof FieldType) {
  const indexes = {isIndexed: false, hasTextIndex: false, hasOwnIndex: false}
  return cellReader({name: 'x', type: FieldType[type], dimension: 2, ...indexes}, {decimal: '.', dates: null})
}

test('a number that is too large for seconds since 1970 is read as milliseconds', () => {
  expect(['76204800000', '-63158400000'].map((text) => writtenDate(text, null))).toEqual([
    '1972-06-01T00:00:00Z',
    '1968-01-01T00:00:00Z',
  ])
})

test.each<[keyof typeof FieldType, unknown[], string | null]>([
  ['double', ['$5', '6', 7, '$0.50'], null],
  ['double', ['5', '$5', '¥500'], 'another currency than $5'],
  ['long', ['1', '007'], 'a code'],
  ['long', ['+4915112345'], 'a code'],
  ['date', [1_704_153_600, '2024-01-01', '20240401', 86_400], null],
  ['date', [1_704_153_600_000, 76_204_800_000, 5_097_600_000], 'another unit of time than 1704153600000'],
  ['string', ['$5', '¥5', '007'], null],
])('of the cells of a field of the type %s, %j, only the last may be in doubt: %s', (type, cells, reason) => {
  const doubt = doubtsAbout(FieldType[type])
  const found = cells.map((cell) => doubt?.(cell)?.toString() ?? null)
  expect(found).toEqual([...cells.slice(1).fill(null), reason && expect.stringContaining(reason)])
})

test.each(['9999-12-31', '0001-01-01T00:00:00Z', '2262-04-12'])('the date %s does not fit a field', (cell) => {
  expect(() => readerOf('date')(cell)).toThrow('dates from 1677-09-22 to 2262-04-11')
})
