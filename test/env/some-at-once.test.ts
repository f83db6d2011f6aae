import {expect, test} from 'vitest'
import {someAtOnce} from '../../src/env/tasks/some-at-once.js'

test('at most as many tasks run as allowed, and the results have the order of the items', async () => {
  let running = 0
  let most = 0
  const items = Array.from({length: 20}, (_, index) => index)
  const results = await someAtOnce(items, 3, async (item) => {
    most = Math.max(most, ++running)
    await new Promise(setImmediate)
    running--
    return item * 2
  })
  expect(results).toEqual(items.map((item) => item * 2))
  expect(most).toBe(3)
})

test('after a failure no further task begins', async () => {
  const begun: number[] = []
  const task = async (item: number) => {
    begun.push(item)
    await new Promise(setImmediate)
    if (item === 1) throw new Error('one')
  }
  await expect(someAtOnce([0, 1, 2, 3, 4, 5, 6, 7], 2, task)).rejects.toThrow('one')
  await new Promise((resolve) => setTimeout(resolve, 5))
  expect(begun.length).toBeLessThan(5)
})
