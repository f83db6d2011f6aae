/**
 * Requests to many servers at once. The number of requests in flight is bounded, and each has its own timeout, so no
 * server delays another.
 */
import {sentence} from '../../entity/sentence.js'
import type {Clock} from '../../env/clock.js'
import {CodedError} from '../../errors/coded-error.js'
import {type Answer, answered, failed} from './answer.js'
import type {Source} from './source.js'

export type AskClock = Pick<Clock, 'after'>

export interface AskOptions {
  readonly signal: AbortSignal
  readonly nodeTimeoutMs: number
}

const atOnceMax = 64

/** Returns the answer, or the reason why there is none. Only an interrupt is thrown. */
export async function answer<T>(
  source: Source,
  ask: (signal: AbortSignal) => Promise<T>,
  {clock}: {readonly clock: AskClock},
  options: AskOptions,
): Promise<Answer<T>> {
  try {
    return answered(await within(ask, {clock}, options), source)
  } catch (thrown) {
    options.signal.throwIfAborted()
    return failed(thrown, source)
  }
}

/** Rejects with TIMEOUT at the deadline, even if `ask` ignores its abort signal. */
export async function within<T>(
  ask: (signal: AbortSignal) => Promise<T>,
  {clock}: {readonly clock: AskClock},
  {signal, nodeTimeoutMs}: AskOptions,
): Promise<T> {
  signal.throwIfAborted()
  return new Promise((resolve, reject) => {
    const timeout = new AbortController()
    const timer = clock.after(nodeTimeoutMs, () => {
      reject(new CodedError('TIMEOUT', sentence`no response within ${nodeTimeoutMs} ms`, {outcome: 'unknown'}))
      timeout.abort()
    })
    const onAbort = () => reject(signal.reason)
    signal.addEventListener('abort', onAbort, {once: true})
    ask(AbortSignal.any([signal, timeout.signal]))
      .then(resolve, reject)
      .finally(() => {
        timer.cancel()
        signal.removeEventListener('abort', onAbort)
      })
  })
}

/** The results are in the order of the items. */
export async function each<Item, T>(
  items: readonly Item[],
  work: (item: Item, at: number) => Promise<T>,
): Promise<T[]> {
  const results = new Array<T>(items.length)
  const waiting = items.entries()
  const next = async () => {
    for (const [at, item] of waiting) results[at] = await work(item, at)
  }
  await Promise.all(Array.from({length: Math.min(atOnceMax, items.length)}, next))
  return results
}
