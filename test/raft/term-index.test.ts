/** Compares the term index of a log with the log itself. */
import * as fc from 'fast-check'
import {describe, expect, test} from 'vitest'
import type {Entry} from '../../src/raft/entry.js'
import {
  cutFrom,
  cutThrough,
  emptyTermIndex,
  lastIndexWithin,
  lastTermOf,
  pushEntry,
  termAt,
} from '../../src/raft/term-index.js'
import {property} from '../harness/property.js'

function termIndexOf(terms: readonly number[], before: readonly [index: number, term: number] = [0, 0]) {
  const termIndex = emptyTermIndex(...before)
  for (const [at, term] of terms.entries()) pushEntry(termIndex, {index: before[0] + at + 1, term, kind: 'empty'})
  return termIndex
}

const within: readonly (readonly [terms: number[], index: number, term: number, found: number])[] = [
  [[], 5, 3, 0],
  [[1, 1, 1], 3, 1, 3],
  [[1, 1, 1], 9, 1, 3],
  [[1, 1, 1], 2, 1, 2],
  [[2, 2, 2], 3, 1, 0],
  [[1, 2, 4, 4], 4, 3, 2],
  [[1, 2, 4, 4], 4, 4, 4],
  [[1, 2, 4, 4], 3, 9, 3],
  [[1, 1, 4, 4, 6], 5, 5, 4],
  [[1, 1, 4, 4, 6], 5, 2, 2],
  [[1, 1, 4, 4, 6], 2, 4, 2],
  [[3], 0, 5, 0],
]

describe('the last index within a term', () => {
  test.each(within)('of %j up to %i and term %i is %i', (terms, index, term, found) => {
    expect(lastIndexWithin(termIndexOf(terms), index, term)).toBe(found)
  })

  test('is the last compacted one if no later entry qualifies', () => {
    expect(lastIndexWithin(termIndexOf([5, 5], [10, 4]), 12, 3)).toBe(10)
  })
})

const terms: readonly (readonly [index: number, term: number | null])[] = [
  [9, null],
  [10, 4],
  [11, 4],
  [12, 5],
  [13, 5],
  [14, null],
]

describe('of a log compacted up to 10, with terms 4, 5 and 5,', () => {
  test.each(terms)('the term at %i is %s', (index, term) => {
    expect(termAt(termIndexOf([4, 5, 5], [10, 4]), index)).toBe(term)
  })
})

const logTerms = fc.array(fc.nat(2), {maxLength: 20}).map((steps) => {
  let term = 1
  return steps.map((step) => (term += step))
})

property(
  'the last index within a term equals the result of a search through all entries',
  [logTerms, fc.nat(25), fc.nat(40), fc.nat(20)],
  (terms, index, term, compacted) => {
    const before = Math.min(compacted, terms.length)
    fc.pre(index >= before)
    const termIndex = termIndexOf(terms)
    cutThrough(termIndex, before)
    const found = terms.findLastIndex((own, at) => at >= before && at < index && own <= term)
    expect(lastIndexWithin(termIndex, index, term)).toBe(found < 0 ? before : found + 1)
  },
)

test('a term index refuses a gap and a decreasing term', () => {
  expect(() => pushEntry(termIndexOf([1]), {index: 3, term: 1, kind: 'empty'})).toThrow('follow each other')
  expect(() => pushEntry(termIndexOf([2]), {index: 2, term: 1, kind: 'empty'})).toThrow('never decrease')
})

type Step = {readonly push: number; readonly isChange: boolean} | {readonly cut: number} | {readonly compact: number}

const anyStep: fc.Arbitrary<Step> = fc.oneof(
  {weight: 5, arbitrary: fc.record({push: fc.nat(2), isChange: fc.boolean()})},
  {weight: 1, arbitrary: fc.record({cut: fc.nat(5)})},
  {weight: 1, arbitrary: fc.record({compact: fc.nat(3)})},
)

property(
  'a term index agrees with the log after any sequence of operations',
  [fc.array(anyStep, {maxLength: 40})],
  (steps) => {
    const termIndex = emptyTermIndex()
    let log: Pick<Entry, 'index' | 'term' | 'kind'>[] = []
    let before = {index: 0, term: 0}
    for (const step of steps) {
      const last = log.at(-1) ?? before
      if ('push' in step) {
        const kind = step.isChange ? 'membership' : 'command'
        const entry = {index: last.index + 1, term: Math.max(1, last.term + step.push), kind} as const
        pushEntry(termIndex, entry)
        log.push(entry)
      } else if ('cut' in step) {
        const from = Math.max(before.index + 1, last.index - step.cut)
        cutFrom(termIndex, from)
        log = log.filter(({index}) => index < from)
      } else {
        const through = Math.min(last.index, before.index + step.compact)
        cutThrough(termIndex, through)
        before = log.find(({index}) => index === through) ?? before
        log = log.filter(({index}) => index > through)
      }
      const end = log.at(-1) ?? before
      expect(termIndex.lastIndex).toBe(end.index)
      expect(lastTermOf(termIndex)).toBe(end.term)
      expect(termIndex.changes).toEqual(log.filter(({kind}) => kind === 'membership').map(({index}) => index))
      for (const {index, term} of [before, ...log]) expect(termAt(termIndex, index)).toBe(term)
    }
  },
)
