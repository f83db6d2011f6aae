import {setTimeout as delay} from 'node:timers/promises'

/** The pause grows to this share of the time that has passed, and no further than `pauseMsMax`. */
const pauseShare = 0.05
const pauseMsMax = 200

/**
 * Waits until a condition is true, and checks it every `everyMs`. During a long wait, a check that returns a promise is made less
 * often, because it may be work for several processes. Throws with `what` after the timeout.
 */
export async function until(
  what: string,
  holds: () => boolean | Promise<boolean>,
  timeoutMs = 30_000,
  everyMs = 5,
): Promise<void> {
  const startedAt = performance.now()
  for (;;) {
    const answer = holds()
    if (await answer) return
    const passedMs = performance.now() - startedAt
    if (passedMs > timeoutMs) throw new Error(`waited ${timeoutMs} ms in vain until ${what}`)
    const isCheap = typeof answer === 'boolean'
    await delay(isCheap ? everyMs : Math.max(everyMs, Math.min(passedMs * pauseShare, pauseMsMax)))
  }
}
