import type {Clock} from '../env/clock.js'
import type {Random} from '../env/random.js'
import {BackOff} from '../env/tasks/back-off.js'
import {CodedError} from '../errors/coded-error.js'

const pause = {firstMs: 200, mostMs: 5_000}

/**
 * Repeats `work`, which must be safe to repeat, until the metadata store answers. Any error other than META_UNREACHABLE
 * is thrown, and so is the signal's reason.
 */
export async function whenReachable<T>(
  work: () => Promise<T>,
  env: {readonly clock: Clock; readonly random: Random},
  onRetry: (error: CodedError) => void,
  signal?: AbortSignal,
): Promise<T> {
  const failed = (thrown: unknown) => {
    if (!(thrown instanceof CodedError) || thrown.errorName !== 'META_UNREACHABLE') throw thrown
    onRetry(thrown)
  }
  return new BackOff(env, pause).repeat(work, failed, signal)
}
