import type {Clock} from '../../../env/clock.js'
import {CodedError} from '../../../errors/coded-error.js'
import {exitCode} from '../../../errors/codes.js'
import {isPassing} from '../../../errors/passing-errors.js'

const retryMs = 1_000
const retriesMax = 60

/** Repeats a read while the cluster may recover, for a minute or more. `onWait` gets the reason of every tenth failure. */
export async function patiently<T>(
  {env: {clock}, signal}: {readonly env: {readonly clock: Clock}; readonly signal: AbortSignal},
  onWait: (reason: string) => void,
  request: () => Promise<T>,
): Promise<T> {
  for (let retries = 0; ; retries++) {
    try {
      return await request()
    } catch (thrown) {
      const mayPass =
        thrown instanceof CodedError &&
        (isPassing(thrown) || thrown.exitCode === exitCode.unreachable || thrown.errorName === 'INTERNAL_ERROR')
      if (!mayPass || retries === retriesMax || signal.aborted) throw thrown
      if (retries % 10 === 0) onWait(thrown.detail)
      await clock.sleep(retryMs, signal)
    }
  }
}
