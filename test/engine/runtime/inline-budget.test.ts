import {expect, test} from 'vitest'
import {InlineBudget} from '../../../src/engine/runtime/inline-budget.js'

interface Load {
  readonly cores?: number
  readonly perTurn?: number
  readonly expectedMs: number
  isAlone?(search: number): boolean
  tookMs?(search: number): number
}

/** The share of the searches that run inline, and the share of the time for which they hold the thread. */
function inlineShares({cores = 8, perTurn = 1, expectedMs, isAlone = () => true, tookMs = () => expectedMs}: Load) {
  const atEndOfTurn: (() => void)[] = []
  const searches = 10_000
  let [nowMs, inline, heldMs] = [0, 0, 0]
  const budget = new InlineBudget({nowMs: () => nowMs, soon: (callback) => atEndOfTurn.push(callback)}, cores)
  for (let search = 1; search <= searches; search++) {
    nowMs += tookMs(search)
    if (budget.allows(expectedMs, isAlone(search))) {
      budget.spend(expectedMs, tookMs(search))
      inline++
      heldMs += tookMs(search)
    }
    if (search % perTurn === 0) atEndOfTurn.pop()?.()
  }
  return {searches: inline / searches, time: heldMs / nowMs}
}

test.each<[string, Load, number]>([
  ['short ones that come alone', {expectedMs: 0.3}, 1],
  ['short ones, a few of which are interrupted', {expectedMs: 0.3, tookMs: (at) => (at % 1_000 === 0 ? 8 : 0.3)}, 1],
  ['short ones that come ten at once', {expectedMs: 0.25, perTurn: 10, isAlone: (at) => at % 10 === 1}, 0.0001],
  ['short ones that come ten at once to one core', {expectedMs: 0.25, perTurn: 10, cores: 1}, 1],
  ['short ones of which two overlap once', {expectedMs: 0.25, isAlone: (at) => at !== 100}, 0.9979],
  ['trivial ones that come a hundred at once', {expectedMs: 0.02, perTurn: 100}, 1],
  ['longer ones', {expectedMs: 2}, 0],
  ['longer ones that come alone to two cores', {expectedMs: 2, cores: 2}, 1],
  ['long ones on two cores', {expectedMs: 5, cores: 2}, 0],
])('the share of searches that run inline: %s', (_, load, share) => {
  expect(inlineShares(load).searches).toBe(share)
})

test.each([
  ['all', () => 5],
  ['half', (search: number) => (search % 2 === 0 ? 0.3 : 20)],
])('if %s of the estimates are far too low, searches hold the thread for a small share of their time', (_, tookMs) => {
  expect(inlineShares({expectedMs: 0.3, tookMs}).time).toBeLessThan(0.05)
})
