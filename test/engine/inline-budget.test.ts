import {expect, test} from 'vitest'
import {InlineBudget, inlineAllowanceMs} from '../../src/engine/inline-budget.js'

/** The shares of the searches and of their time that run inline. */
function inlineShares(msOf: (search: number) => number, allowanceMs = 0.6) {
  const budget = new InlineBudget()
  const all = Array.from({length: 10_000}, (_, search) => {
    const [ms, isInline] = [msOf(search), budget.allowsInline]
    budget.note(ms, allowanceMs, isInline)
    return {ms, isInline}
  })
  const inline = all.filter(({isInline}) => isInline)
  const timeOf = (searches: typeof all) => searches.reduce((sum, {ms}) => sum + ms, 0)
  return {searches: inline.length / all.length, time: timeOf(inline) / timeOf(all)}
}

test('short searches run inline, even if some of them are interrupted', () => {
  expect(inlineShares((search) => (search % 100 === 99 ? 10 : 0.3)).searches).toBeGreaterThan(0.99)
})

test('long searches never run inline', () => {
  expect(inlineShares(() => 5).searches).toBe(0)
})

test.each([
  ['that are a little too long', () => 2],
  ['that alternate with short ones', (search: number) => (search % 2 === 0 ? 0.3 : 20)],
])('searches %s hold the thread for a small share of their time', (_, msOf) => {
  expect(inlineShares(msOf).time).toBeLessThan(0.05)
})

test('only a lone search on a machine without a spare core may take longer', () => {
  expect([inlineAllowanceMs(1, 2), inlineAllowanceMs(2, 2), inlineAllowanceMs(1, 4)]).toEqual([3, 0.6, 0.6])
})
