import type {Clock} from '../clock.js'

/**
 * Runs a task with a signal that is aborted after `ms`, or when `signal` is. It still waits for the task, so a task that
 * ignores its signal has no timeout.
 *
 * `AbortSignal.timeout` would ignore the clock, and Node.js may collect it before it fires if only `AbortSignal.any` refers to it.
 */
export async function withTimeout<T>(
  {clock, signal}: {readonly clock: Pick<Clock, 'after'>; readonly signal?: AbortSignal | undefined},
  ms: number,
  task: (signal: AbortSignal) => Promise<T> | T,
): Promise<T> {
  const late = new AbortController()
  const timer = clock.after(ms, () => late.abort(new Error(`no response within ${ms} ms`)))
  try {
    return await task(signal === undefined ? late.signal : AbortSignal.any([signal, late.signal]))
  } finally {
    timer.cancel()
  }
}
