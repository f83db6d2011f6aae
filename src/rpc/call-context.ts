import type {StopSignal} from '../entity/stop-signal.js'
import type {Clock} from '../env/clock.js'
import {TimedStop} from '../env/tasks/stop.js'
import {CodedError} from '../errors/coded-error.js'

/** What a server knows of a call that it works on. Its signal is aborted when nobody waits for the answer any more. */
export class CallContext {
  readonly #stop: TimedStop

  constructor(clock: Pick<Clock, 'nowMs' | 'after'>, timeoutMs: number) {
    this.#stop = new TimedStop(clock, timeoutMs, timedOut)
  }

  get signal(): StopSignal {
    return this.#stop
  }

  abort(reason: CodedError): void {
    this.#stop.abort(reason)
  }

  finish(): void {
    this.#stop.finish()
  }
}

function timedOut(): CodedError {
  return new CodedError('TIMEOUT', 'the client no longer waits for the response')
}
