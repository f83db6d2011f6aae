import {describe, expect, test} from 'vitest'
import {documentFields} from '../../src/admin/topics/documents/document-schema.js'
import {type DocumentFilter, documentFilter} from '../../src/cli/flags/documents-filter.js'

const index = {type: 'INVERTED'}
const fields = documentFields(
  [
    {name: 'price', type: 'double', index},
    {name: 'made', type: 'date', index},
    {name: 'tag', type: 'string', index},
    {name: 'tags', type: 'string_array'},
    {name: 'note', type: 'string'},
    {name: 'v', type: 'vector', dimension: 2, index: {type: 'FLAT'}},
  ],
  [{name: 'i', type: 'BITMAP', field_name: 'tags'}],
)
const schema = {db: 'shop', space: 'items', documents: 0, fields}

function shown(part: DocumentFilter['conditions'][number]): string {
  if ('conditions' in part) return `(${part.conditions.map(shown).join(` ${part.operator} `)})`
  return [part.field, part.operator, ...('value' in part ? [part.value] : [])].join(' ')
}

describe('an expression becomes a filter of the REST interface', () => {
  test.each([
    ['price < 50 && tag in ["a","b"]', 'AND', 'price < 50', 'tag IN a,b'],
    ['50 > price', 'AND', 'price < 50'],
    ['tag == "a"', 'AND', 'tag IN a'],
    ['tag = "a" or tag = "b"', 'OR', 'tag IN a,b'],
    ['"a" in tags and tags contains "b"', 'AND', 'tags IN a', 'tags IN b'],
    ['not (price >= 5 or tag != "a")', 'AND', 'price < 5', 'tag IN a'],
    ['not (price < 5 and "x" in tags)', 'OR', 'price >= 5', 'tags NOT IN x'],
    ['price in [1, 2.5]', 'OR', 'price = 1', 'price = 2.5'],
    ['!(price in [1, 2])', 'AND', 'price != 1', 'price != 2'],
    ['made >= "2024-01-01"', 'AND', 'made >= 2024-01-01'],
    ['price > 12345678901234567890', 'AND', 'price > 12345678901234567890'],
    ['price == null', 'AND', 'price IS NULL'],
    ['not (price == null)', 'AND', 'price IS NOT NULL'],
    ['price < 50 && (tag == "a" || price > 90)', 'AND', 'price < 50', '(tag IN a OR price > 90)'],
    ['price in [1, 2] && tag != "a"', 'AND', '(price = 1 OR price = 2)', 'tag NOT IN a'],
    ['tag == "a" || tag == "b" && price < 5 || tag == "c"', 'OR', 'tag IN a,c', '(tag IN b AND price < 5)'],
    ['!(price < 5 || (tag == "a" && price > 9))', 'AND', 'price >= 5', '(tag NOT IN a OR price <= 9)'],
  ])('%s', (text, operator, ...conditions) => {
    const filter = documentFilter(text, schema)
    expect(filter.conditions.map(shown)).toEqual(conditions)
    if (conditions.length > 1 || operator === 'OR') expect(filter.operator).toBe(operator)
  })

  test.each([
    ['price', 'it has a value without a comparison'],
    ['price < cost', 'a text needs quotes: price < "cost"'],
    ['prise < 50', 'shop/items has no field prise'],
    ['note == "a"', 'a filter on note needs an index on it'],
    ['tag < "a"', 'tag is a text'],
    ['tag =~ "a"', '=~ is not possible in a filter on tag'],
    ['price < null', 'compares one field with a value'],
    ['v == 1', 'v is a vector'],
    ['price <', 'expected a value'],
  ])('%s is refused', (text, reason) => {
    expect(() => documentFilter(text, schema)).toThrow(reason)
  })
})
