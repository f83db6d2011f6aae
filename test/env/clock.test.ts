import {describe, expect, it} from 'vitest'
import {systemClock as clock, type Timer} from '../../src/env/clock.js'

describe('a timer of the system clock', () => {
  it('never fires early, also for a fraction of a millisecond', async () => {
    const early: number[] = []
    for (let round = 0; round < 100; round++) {
      const ms = 0.3 + (round % 40) / 7
      const dueMs = clock.nowMs() + ms
      let timer: Timer | undefined
      // `after` does not keep the process alive, so the loop also awaits a timer of the platform.
      while (timer === undefined || clock.nowMs() < dueMs + 5) {
        timer ??= clock.after(ms, () => {
          if (clock.nowMs() < dueMs) early.push(dueMs - clock.nowMs())
        })
        await clock.sleep(1)
      }
    }
    expect(early).toEqual([])
  })

  it('does not fire after it is cancelled', async () => {
    let called = 0
    const timers = Array.from({length: 100}, (_, index) => clock.after(1 + index / 100, () => called++))
    for (const timer of timers) timer.cancel()
    await clock.sleep(10)
    expect(called).toBe(0)
  })

  it('that is long fires in its order, unless it is cancelled at once or later', async () => {
    const fired: string[] = []
    const beganMs = clock.nowMs()
    const note = (name: string) => () => fired.push(clock.nowMs() - beganMs >= 1_000 ? name : 'too early')
    clock.after(1_000, note('cancelled at once')).cancel()
    const later = clock.after(1_000, note('cancelled later'))
    clock.after(300, () => later.cancel())
    clock.after(1_400, note('second'))
    clock.after(1_000, note('first'))
    while (!fired.includes('second')) await clock.sleep(50)
    expect(fired).toEqual(['first', 'second'])
  })
})
