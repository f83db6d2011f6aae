import {describe, expect, test} from 'vitest'
import {withTimeout} from '../../src/env/tasks/with-timeout.js'
import {VirtualClock} from '../harness/virtual-clock.js'

const reasonOf = (signal: AbortSignal) =>
  new Promise((resolve) => signal.addEventListener('abort', () => resolve(signal.reason)))

describe('a task with a timeout', () => {
  test('is aborted when its time is up, and the reason names that time', async () => {
    const clock = new VirtualClock()
    const reason = withTimeout({clock}, 50, reasonOf)
    await clock.sleep(60)
    expect(await reason).toEqual(new Error('no response within 50 ms'))
  })

  test('is aborted with the reason of its caller', async () => {
    const caller = new AbortController()
    const reason = withTimeout({clock: new VirtualClock(), signal: caller.signal}, 50, reasonOf)
    caller.abort('interrupted')
    expect(await reason).toBe('interrupted')
  })

  test.each([
    ['returned', (signal: AbortSignal) => Promise.resolve(signal)],
    ['failed', (signal: AbortSignal) => Promise.reject(signal)],
  ])('is not aborted after it has %s', async (_, task) => {
    const clock = new VirtualClock()
    const signal = await withTimeout({clock}, 50, task).catch((thrown: AbortSignal) => thrown)
    await clock.sleep(60)
    expect(signal.aborted).toBe(false)
  })
})
