import {setTimeout as delay} from 'node:timers/promises'
import {allowedMs} from './repeatable.js'

type Condition = () => boolean | Promise<boolean>

/** The pause grows to this share of the time that has passed, and no further than `pauseMsMax`. */
const pauseShare = 0.05
const pauseMsMax = 200

/**
 * Waits for a condition that should be true within `expectedMs`, and throws with `what` if it stays false. A repeatable
 * run waits longer: see `allowedMs`.
 */
export async function until(what: string, holds: Condition, expectedMs = 30_000, everyMs = 5): Promise<void> {
  const timeoutMs = allowedMs(expectedMs)
  if (!(await holdsWithin(holds, timeoutMs, everyMs))) throw new Error(`waited ${timeoutMs} ms in vain until ${what}`)
}

/**
 * Whether a condition becomes true in time. It is checked every `everyMs`. During a long wait, a check that returns a
 * promise is made less often, because it may be work for several processes.
 */
export async function holdsWithin(holds: Condition, timeoutMs: number, everyMs = 5): Promise<boolean> {
  const startedAt = performance.now()
  for (;;) {
    const answer = holds()
    if (await answer) return true
    const passedMs = performance.now() - startedAt
    if (passedMs > timeoutMs) return false
    const isCheap = typeof answer === 'boolean'
    await delay(isCheap ? everyMs : Math.max(everyMs, Math.min(passedMs * pauseShare, pauseMsMax)))
  }
}
