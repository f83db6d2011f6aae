/**
 * Requests to many servers at once. The number of requests in flight is bounded, and each has its own timeout, so no
 * server delays another.
 */
import {sentence} from '../../entity/sentence.js'
import type {Clock} from '../../env/clock.js'
import {orAborted} from '../../env/tasks/or-aborted.js'
import {someAtOnce} from '../../env/tasks/some-at-once.js'
import {CodedError} from '../../errors/coded-error.js'
import type {Session} from '../session/session.js'

export interface AskOptions {
  readonly signal: AbortSignal
  readonly nodeTimeoutMs: number
}

const atOnceMax = 64

/** Rejects with TIMEOUT at the deadline, even if `ask` ignores its abort signal. */
export async function within<T>(
  ask: (signal: AbortSignal) => Promise<T>,
  {clock}: {readonly clock: Pick<Clock, 'after'>},
  {signal, nodeTimeoutMs}: AskOptions,
): Promise<T> {
  signal.throwIfAborted()
  const timeout = new AbortController()
  const timer = clock.after(nodeTimeoutMs, () =>
    timeout.abort(new CodedError('TIMEOUT', sentence`no response within ${nodeTimeoutMs} ms`, {outcome: 'unknown'})),
  )
  const answer = orAborted(ask(AbortSignal.any([signal, timeout.signal])), timeout.signal)
  return orAborted(answer, signal).finally(() => timer.cancel())
}

/** The results are in the order of the items. */
export function each<Item, T>(items: readonly Item[], work: (item: Item) => Promise<T>): Promise<T[]> {
  return someAtOnce(items, atOnceMax, work)
}

/** As `within`, with the signal and the `--node-timeout` of a session. */
export function inNodeTime<T>({env, signal, options}: Session, ask: (signal: AbortSignal) => Promise<T>): Promise<T> {
  return within(ask, env, {signal, nodeTimeoutMs: options.nodeTimeoutMs})
}
