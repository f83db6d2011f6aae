import {BackOff} from '../../env/tasks/back-off.js'
import {CodedError} from '../../errors/coded-error.js'
import type {ErrorName} from '../../errors/codes.js'
import type {Call, Dependencies} from '../dependencies.js'

/** The retry timeout: long enough for a server to restart, or for another one to become leader. */
const patienceMs = 600_000
/** An attempt counts towards the timeout with at most this, because a long one was working and not waiting. */
const countedMsMax = 60_000
const pauses = {firstMs: 500, mostMs: 10_000}
/** These are not marked as retryable, but a server that stops or starts causes them too. */
const passing: ReadonlySet<ErrorName> = new Set(['CANCELED', 'PARTITION_NOT_LEADER', 'PARTITION_NOT_EXIST'])

/** Retries work on a partition while its errors are transient, until a timeout. `waits` gets the reason for each retry. */
export async function persistently<T>(
  {clock, random, log}: Pick<Dependencies, 'clock' | 'random' | 'log'>,
  {what, waits}: {readonly what: string; readonly waits: (reason: string) => void},
  {signal}: Call,
  work: () => Promise<T>,
): Promise<T> {
  let failedAtMs: number | null = null
  let waitedMs = 0
  const failed = (thrown: unknown) => {
    signal.throwIfAborted()
    const mayRepeat = thrown instanceof CodedError && (thrown.retryable || passing.has(thrown.errorName))
    if (failedAtMs !== null) waitedMs += Math.min(clock.nowMs() - failedAtMs, countedMsMax)
    failedAtMs = clock.nowMs()
    if (!mayRepeat || waitedMs > patienceMs) throw thrown
    log.warn('master.work.repeated', {what, error: thrown.message})
    waits(`${what}: ${thrown.message}`)
  }
  return new BackOff({clock, random}, pauses).repeat(work, failed, signal)
}
