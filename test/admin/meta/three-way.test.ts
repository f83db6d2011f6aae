import * as fc from 'fast-check'
import {describe, expect, test} from 'vitest'
import {hasMarks, mergedText} from '../../../src/admin/topics/meta/three-way.js'
import {parseJson, stringifyJson} from '../../../src/entity/json.js'
import {anyEdits, anyObject, edited} from '../../harness/json-values.js'
import {property} from '../../harness/property.js'

const merged = (base: unknown, mine: unknown, theirs: unknown) =>
  mergedText({base: JSON.stringify(base), mine: JSON.stringify(mine), theirs: JSON.stringify(theirs)})

describe('two changes of one record', () => {
  test.each<[name: string, base: unknown, mine: unknown, theirs: unknown, result: unknown]>([
    ['of different fields are both applied', {a: 1, b: 1}, {a: 2, b: 1}, {a: 1, b: 2}, {a: 2, b: 2}],
    ['that are equal are applied once', {a: 1}, {a: 2}, {a: 2}, {a: 2}],
    ['within an object are both applied', {a: {b: 1, c: 1}}, {a: {b: 2, c: 1}}, {a: {b: 1, c: 2}}, {a: {b: 2, c: 2}}],
    ['are merged if one removes a field', {a: 1, b: 1}, {a: 1}, {a: 2, b: 1}, {a: 2}],
    ['are merged if each adds a field', {}, {a: 1}, {b: 1}, {a: 1, b: 1}],
    ['are merged if one changes a list', {a: [1, 2]}, {a: [1, 3]}, {a: [1, 2]}, {a: [1, 3]}],
  ])('%s', (_, base, mine, theirs, result) => {
    const text = merged(base, mine, theirs)
    expect([JSON.parse(text), hasMarks(text)]).toEqual([result, false])
  })

  test('of the same field are both shown between conflict marks', () => {
    const text = merged({a: 1, n: {l: [1]}}, {a: 1, n: {l: [2]}}, {a: 3, n: {l: []}})
    expect(text).toBe(`{
  "a": 3,
  "n": {
<<<<<<< yours
    "l": [
      2
    ]
=======
    "l": []
>>>>>>> stored
  }
}
`)
    expect(hasMarks(text)).toBe(true)
  })

  test('conflict if one removes a field that the other changes, and one side is empty', () => {
    expect(merged({a: 1, b: 1}, {b: 1}, {a: 2, b: 1})).toContain('<<<<<<< yours\n=======\n  "a": 2,\n>>>>>>> stored')
    // Every JavaScript object has a property of this name.
    expect(merged({constructor: 1}, {}, {constructor: 2})).toContain(
      '<<<<<<< yours\n=======\n  "constructor": 2\n>>>>>>> stored',
    )
  })

  test('keep numbers that a double would round', () => {
    const [base, mine, theirs] = ['1', '1633653906105116793', '1'].map((n) => `{"t":${n},"u":${n === '1' ? 1 : 2}}`)
    expect(mergedText({base: base ?? '', mine: mine ?? '', theirs: theirs ?? ''})).toContain('1633653906105116793')
  })

  test('of values that are not JSON objects are both shown unchanged', () => {
    expect(mergedText({base: '4', mine: '5\n', theirs: '6'})).toBe('<<<<<<< yours\n5\n=======\n6\n>>>>>>> stored')
  })
})

describe('for any changes,', () => {
  const merge = (base: unknown, mine: unknown, theirs: unknown) =>
    mergedText({base: stringifyJson(base), mine: stringifyJson(mine), theirs: stringifyJson(theirs)})

  property('a single change is the result, and so are two equal changes', [anyObject, anyEdits], (base, edits) => {
    const changed = edited(base, edits)
    for (const text of [merge(base, changed, base), merge(base, base, changed), merge(base, changed, changed)]) {
      expect(hasMarks(text)).toBe(false)
      expect(parseJson(text)).toEqual(changed)
    }
  })

  property(
    'changes of different fields are all applied, whichever side made them',
    [anyObject, anyEdits, anyEdits],
    (base, mine, theirs) => {
      fc.pre(mine.every(({field}) => theirs.every((other) => other.field !== field)))
      const text = merge(base, edited(base, mine), edited(base, theirs))
      expect(hasMarks(text)).toBe(false)
      expect(parseJson(text)).toEqual(edited(edited(base, mine), theirs))
    },
  )

  property(
    'a text with conflicts contains both sides completely',
    [anyObject, anyEdits, anyEdits],
    (base, mine, theirs) => {
      const text = merge(base, edited(base, mine), edited(base, theirs))
      const swapped = merge(base, edited(base, theirs), edited(base, mine))
      expect(hasMarks(text)).toBe(hasMarks(swapped))
      expect(parsedSide(text, 'yours')).toEqual(parsedSide(swapped, 'stored'))
    },
  )
})

/**
 * Resolves every conflict in favour of one side, as a user would in an editor. A comma that is left over is removed,
 * too.
 */
function parsedSide(text: string, side: 'yours' | 'stored'): unknown {
  const chosen = text.replace(
    /^<{7} yours\n([\s\S]*?)^={7}\n([\s\S]*?)^>{7} stored\n/gm,
    (_, yours: string, stored: string) => (side === 'yours' ? yours : stored),
  )
  return parseJson(chosen.replace(/,(\s*[}\]])/g, '$1'))
}
