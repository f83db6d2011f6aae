import {expect, onTestFinished, test, vi} from 'vitest'
import {type Clock, systemClock} from '../../src/env/clock.js'
import {GarbageSweep} from '../../src/env/process/garbage-sweep.js'
import {collectGarbage} from '../../src/env/process/v8-settings.js'

/** A sweep whose timers the test fires. */
function sweepOf(hasSmallRequests: boolean) {
  const timers: (() => void)[] = []
  const after: Clock['after'] = (_, action) => {
    timers.push(action)
    return {cancel() {}}
  }
  return {sweep: new GarbageSweep({...systemClock, after}, () => hasSmallRequests), timers}
}

test('a request leads to a full collection, even if a minor one comes first, and to no warning', async () => {
  const [freed, warned] = [vi.fn(), vi.fn()]
  const registry = new FinalizationRegistry(freed)
  process.on('warning', warned)
  onTestFinished(() => void process.off('warning', warned))
  const {sweep, timers} = sweepOf(false)
  // Only a full collection frees a symbol.
  registry.register(Symbol(), null, registry)
  sweep.request()
  collectGarbage('young')
  await systemClock.sleep(20)
  timers.shift()?.()
  await expect.poll(() => freed.mock.calls, {timeout: 20_000}).toHaveLength(1)
  registry.unregister(registry)
  expect(warned).not.toHaveBeenCalled()
})

test('requests share a collection, which small requests postpone four times', () => {
  const {sweep, timers} = sweepOf(true)
  sweep.request()
  sweep.request()
  let fired = 0
  for (; timers.length > 0; fired++) timers.shift()?.()
  expect(fired).toBe(5)
})
