import type {StopSignal} from '../entity/stop-signal.js'
import type {Clock} from '../env/clock.js'
import type {Log} from '../env/log.js'
import {TimedStop} from '../env/tasks/stop.js'
import {CodedError, isUnforeseen, toCodedError} from '../errors/coded-error.js'

/** What a server knows of a call that it works on. Its signal is aborted when nobody waits for the answer any more. */
export class CallContext extends TimedStop {
  constructor(clock: Pick<Clock, 'nowMs' | 'after'>, timeoutMs: number) {
    super(clock, timeoutMs, timedOut)
  }

  get signal(): StopSignal {
    return this
  }

  cancel(): void {
    this.abort(new CodedError('CANCELED', 'the client cancelled the call'))
  }
}

function timedOut(): CodedError {
  return new CodedError('TIMEOUT', 'the client no longer waits for the response')
}

/** Returns the error that the caller gets for what a handler threw, and logs it if it is unforeseen. */
export function reportHandlerFailure(log: Log, thrown: unknown): CodedError {
  if (isUnforeseen(thrown)) log.error('rpc.handler.failed', {error: thrown})
  return toCodedError(thrown)
}
