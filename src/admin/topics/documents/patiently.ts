import type {Clock} from '../../../env/clock.js'
import {CodedError} from '../../../errors/coded-error.js'
import {exitCode} from '../../../errors/codes.js'
import {killedByOperator, passingErrors} from '../../../errors/passing-errors.js'

const retryMs = 1_000
/** How long a read or an import waits for a cluster that fails. */
export const patienceMs = 60_000

/** Repeats a read while the cluster may recover. `onWait` gets the reason of every tenth failure. */
export async function patiently<T>(
  {env: {clock}, signal}: {readonly env: {readonly clock: Clock}; readonly signal: AbortSignal},
  onWait: (reason: string) => void,
  request: () => Promise<T>,
): Promise<T> {
  let failedAtMs: number | undefined
  for (let retries = 0; ; retries++) {
    try {
      return await request()
    } catch (thrown) {
      failedAtMs ??= clock.nowMs()
      if (!(thrown instanceof CodedError) || thrown.detail.includes(killedByOperator)) throw thrown
      const {errorName: name} = thrown
      const mayPass = passingErrors.has(name) || name === 'INTERNAL_ERROR' || thrown.exitCode === exitCode.unreachable
      if (!mayPass || clock.nowMs() - failedAtMs >= patienceMs || signal.aborted) throw thrown
      if (retries % 10 === 0) onWait(thrown.detail)
      await clock.sleep(retryMs, signal)
    }
  }
}
