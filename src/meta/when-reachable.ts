import type {Clock} from '../env/clock.js'
import type {Random} from '../env/random.js'
import {BackOff} from '../env/tasks/back-off.js'
import {CodedError} from '../errors/coded-error.js'
import {isStoreFull} from './etcd-refusal.js'

/** Whether waiting may end this failure of the metadata store. */
export function mayPass(thrown: unknown): thrown is CodedError {
  return (thrown instanceof CodedError && thrown.errorName === 'META_UNREACHABLE') || isStoreFull(thrown)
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
    if (!mayPass(thrown)) throw thrown
    onRetry(thrown)
  }
  return new BackOff(env, pause).repeat(work, failed, signal)
}
