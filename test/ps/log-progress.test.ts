import {expect, test} from 'vitest'
import {LogProgress} from '../../src/ps/replica/log-progress.js'

test('a replica stands still if it applies nothing for five seconds although entries wait', () => {
  const progress = new LogProgress()
  const at = (ms: number, index: number, lag: number) => progress.isStalled({index, lag}, ms)
  expect([at(0, 7, 0), at(60_000, 7, 0)]).toEqual([false, false])
  expect([at(61_000, 7, 1), at(65_999, 7, 4), at(66_000, 7, 4)]).toEqual([false, false, true])
  expect([at(67_000, 8, 3), at(71_000, 9, 2), at(75_000, 9, 2), at(76_000, 9, 2)]).toEqual([false, false, false, true])
  expect([at(77_000, 11, 0), at(90_000, 11, 1)]).toEqual([false, false])
})
