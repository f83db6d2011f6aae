import type {Clock} from '../env/clock.js'
import type {Random} from '../env/random.js'
import {BackOff} from '../env/tasks/back-off.js'
import {type CodedError, isError} from '../errors/coded-error.js'
import {isStoreFull} from './etcd-refusal.js'

/** Whether the metadata store is unreachable or full, so that a later attempt may succeed. */
export function isTemporaryFailure(thrown: unknown): thrown is CodedError {
  return isError(thrown, 'META_UNREACHABLE') || isStoreFull(thrown)
}

const pause = {firstMs: 200, mostMs: 5_000}

/**
 * Repeats `work`, which must be safe to repeat, while the metadata store cannot be reached or is full. Any other error
 * is thrown, and so is the signal's reason.
 */
export async function whenReachable<T>(
  work: () => Promise<T>,
  env: {readonly clock: Clock; readonly random: Random},
  onRetry: (error: CodedError) => void,
  signal?: AbortSignal,
): Promise<T> {
  const failed = (thrown: unknown) => {
    if (!isTemporaryFailure(thrown)) throw thrown
    onRetry(thrown)
  }
  return new BackOff(env, pause).repeat(work, failed, signal)
}
