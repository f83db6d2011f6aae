/** The differences between any two JSON values, field by field. */
import {describe, expect, test} from 'vitest'
import {fieldChanges, recordChanges} from '../../../src/admin/session/changes/field-change.js'
import {stringifyJson} from '../../../src/entity/json.js'
import {anyEdits, anyJson, anyObject, edited} from '../../harness/json-values.js'
import {property} from '../../harness/property.js'

test.each([
  [
    'an added field is found even if every JavaScript object has a property of its name',
    {},
    {constructor: 1},
    [{field: 'constructor', before: null, after: 1}],
  ],
  ['a removed field is found, too', {toString: {a: 1}}, {}, [{field: 'toString', before: {a: 1}, after: null}]],
])('%s', (_, before, after, changes) => expect(fieldChanges(before, after)).toEqual(changes))

describe('the difference of two values', () => {
  property('is empty for equal values, and is reversed if the values are swapped', [anyJson, anyJson], (a, b) => {
    expect(fieldChanges(a, a)).toEqual([])
    const turned = fieldChanges(b, a).map(({field, before, after}) => ({field, before: after, after: before}))
    const byField = (x: {field: string}, y: {field: string}) => (x.field < y.field ? -1 : Number(x.field > y.field))
    expect(fieldChanges(a, b).toSorted(byField)).toEqual(turned.toSorted(byField))
  })

  property('contains exactly the changed fields', [anyObject, anyEdits], (before, edits) => {
    const after = edited(before, edits)
    const changes = fieldChanges(before, after)
    for (const name of new Set([...Object.keys(before), ...Object.keys(after)])) {
      const [was, is] = [before, after].map((of) => (Object.hasOwn(of, name) ? of[name] : null))
      if (stringifyJson(was) !== stringifyJson(is)) continue
      expect(changes.filter(({field}) => field === name)).toEqual([])
    }
    for (const {field, before: was, after: is} of changes) {
      expect(stringifyJson(was)).not.toBe(stringifyJson(is))
      expect(edits.some((edit) => field.startsWith(edit.field))).toBe(true)
    }
  })
})

test('a record that is no longer JSON does not show its password', () => {
  const whole = Buffer.from('{"name":"a","password":"secret"}')
  expect(recordChanges(whole, whole.subarray(0, -1))).toEqual([
    {field: '', before: {name: 'a', password: '(hidden)'}, after: '(hidden: 31 bytes, not JSON)'},
  ])
})
