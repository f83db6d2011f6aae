import {expect, it} from 'vitest'
import {type IndexingFigures, IndexPolicy} from '../../src/engine/index-policy.js'
import {spaceOf, vectorField} from './spaces.js'

const figures: IndexingFigures = {
  space: spaceOf([vectorField(4, 'HNSW')]),
  refreshIntervalMs: 1_000,
  changedAtMs: 0,
  changes: 0,
  isLeader: true,
  documents: 1_000,
  indexed: 999,
  nowMs: 0,
}
const ivf = spaceOf([vectorField(4, 'IVFFLAT', {ncentroids: 100, training_threshold: 5_000})])

/** What a policy allows at calls that are a second apart. */
function answers(calls: readonly Partial<IndexingFigures>[], policy = new IndexPolicy()) {
  return calls.map((call, at) => policy.allowed({...figures, nowMs: at * 1_000, ...call}))
}

it.each<[string, Partial<IndexingFigures>, (string | null)[]]>([
  ['writing has stopped after an interval without a change', {}, ['writing', 'quiet', 'quiet']],
  ['a longer refresh interval delays that', {refreshIntervalMs: 2_000}, ['writing', null, 'quiet']],
  ['a negative refresh interval forbids builds', {refreshIntervalMs: -1}, [null, null, null]],
  ['so does a static index', {space: spaceOf([vectorField(4, 'DISKANN_STATIC')])}, [null, null, null]],
  ['so does an inverted file with too few documents', {space: ivf, documents: 4_999}, [null, null, null]],
  ['but not with enough of them', {space: ivf, documents: 5_000}, ['writing', 'quiet', 'quiet']],
])('%s', (_, call, expected) => {
  expect(answers([call, call, call])).toEqual(expected)
})

it('updates count as writing, although the number of documents stays', () => {
  const calls = [0, 1_000, 2_000].map((changedAtMs) => ({changedAtMs}))
  expect(answers(calls)).toEqual(['writing', 'writing', 'writing'])
})

it.each([
  ['ends writing if many documents are new', 900, 200, 'quiet'],
  ['does not if it is too short', 900, 199, 'writing'],
  ['does not if few are new', 901, 999, 'writing'],
])('a short pause %s', (_, indexed, nowMs, expected) => {
  expect(answers([{indexed, nowMs}])).toEqual([expected])
})

it.each([
  ['a trickle after a load ends writing', [50_000, 10, 10, 10, 10], 3],
  ['so does a hundredth of the waiting documents in each interval', [50_000, 500, 500, 500, 500], 3],
  ['more does not', [50_000, 501, 501, 501, 501], -1],
  ['nor does a load that is slow for a moment', [40_000, 10, 10, 9_000, 10, 10], -1],
  ['nor a write that is held up', [50_000, 0, 0, 0, 0], -1],
])('without a pause, %s', (_, changesEachSecond, second) => {
  let changes = 0
  const calls = changesEachSecond.map((more, at) => {
    changes += more
    return {changes, changedAtMs: at * 1_000, documents: 50_000, indexed: 0}
  })
  expect(answers(calls).indexOf('quiet')).toBe(second)
})

it('the pause after a load is noticed before the next refresh interval, and once', () => {
  const policy = new IndexPolicy()
  const looks = [0, 100, 200, 300].map((nowMs) => [policy.allowed({...figures, indexed: 0, nowMs}), policy.awaitsPause])
  expect(looks).toEqual([
    ['writing', true],
    [null, true],
    ['quiet', false],
    [null, false],
  ])
})

it.each([
  ['a few documents wait for twenty times the last build', 100, 999, 2],
  ['but at most for five seconds', 60_000, 999, 5],
  ['many do not wait', 60_000, 900, 1],
])('after writing has stopped, %s', (_, buildMs, indexed, seconds) => {
  const policy = new IndexPolicy()
  policy.noteQuietBuild(-buildMs, 0)
  expect(answers(Array(10).fill({indexed}), policy).indexOf('quiet')).toBe(seconds)
})

it.each([
  [200, 'writing'],
  [1_000, 'quiet'],
])('on a follower, %d ms without an entry count as %s', (nowMs, expected) => {
  expect(new IndexPolicy().allowed({...figures, isLeader: false, indexed: 0, nowMs})).toBe(expected)
})
