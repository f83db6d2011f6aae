import {describe, expect, it, vi} from 'vitest'
import type {StopSignal} from '../../src/entity/stop-signal.js'
import {platformSignalOf, Stop, TimedStop} from '../../src/env/tasks/stop.js'
import {VirtualClock} from '../harness/virtual-clock.js'

/** What code sees that waits for it. */
function watched(signal: StopSignal): unknown[] {
  const seen: unknown[] = []
  signal.addEventListener('abort', () => seen.push(signal.reason))
  return seen
}

describe.each([
  ['a Stop', () => new Stop()],
  [
    'an AbortController',
    () => {
      const controller = new AbortController()
      return Object.assign(controller.signal, {abort: (reason: unknown) => controller.abort(reason)})
    },
  ],
])('%s', (_, create) => {
  it('calls its listeners once, with the first reason', () => {
    const stop = create()
    const seen = watched(stop)
    expect([stop.aborted, stop.reason]).toEqual([false, undefined])
    stop.throwIfAborted()
    const first = new Error('first')
    stop.abort(first)
    stop.abort(new Error('second'))
    expect(seen).toEqual([first])
    expect([stop.aborted, stop.reason]).toEqual([true, first])
    expect(() => stop.throwIfAborted()).toThrow(first)
  })

  it('does not call a listener that was removed, also by another one', () => {
    const stop = create()
    const removed = vi.fn()
    stop.addEventListener('abort', () => stop.removeEventListener('abort', removed))
    stop.addEventListener('abort', removed)
    stop.abort('now')
    expect(removed).not.toHaveBeenCalled()
  })

  it.each(['before', 'after'])('aborts the signal for the platform that was asked for %s', (when) => {
    const stop = create()
    const early = when === 'before' ? platformSignalOf(stop) : null
    stop.abort('now')
    const signal = early ?? platformSignalOf(stop)
    expect(signal).toBeInstanceOf(AbortSignal)
    expect([signal.aborted, signal.reason]).toEqual([true, 'now'])
  })
})

describe('a TimedStop', () => {
  it('is aborted when its time is up, unless the work has ended', async () => {
    const clock = new VirtualClock()
    const [late, ended] = [1, 2].map(() => new TimedStop(clock, 100, () => 'late')) as [TimedStop, TimedStop]
    await clock.sleep(60)
    expect(late.remainingMs()).toBe(40)
    ended.finish()
    await clock.sleep(60)
    expect([late.reason, late.remainingMs()]).toEqual(['late', 0])
    expect(ended.aborted).toBe(false)
  })

  it('is aborted at once without any time', () => {
    expect(new TimedStop(new VirtualClock(), 0, () => 'late').reason).toBe('late')
  })
})
