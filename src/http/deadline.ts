import type {Clock} from '../env/clock.js'
import {TimedStop} from '../env/tasks/stop.js'
import {CodedError} from '../errors/coded-error.js'
import {errorCodes} from '../errors/codes.js'
import {bindFault, HttpFault} from './envelope.js'

const timeoutMsDefault = 10_000
/** The platform's timers cannot wait longer than this, and fire at once instead. */
const timeoutMsMax = 2_147_483_647

/** Reads the `timeout` parameter in milliseconds. Throws a 400 if it is not an integer. */
export function parseTimeout(text: string | undefined, absentMs = timeoutMsDefault): number {
  if (text === undefined || text === '') return absentMs
  if (!/^[+-]?\d+$/.test(text)) {
    const reason = `strconv.Atoi: parsing ${JSON.stringify(text)}: invalid syntax`
    throw bindFault(`timeout[${text}] param parse to int failed, err: ${reason}`)
  }
  return Math.min(Number(text), timeoutMsMax)
}

/** The deadline of a request. Its signals are aborted when the time is up or the client has disconnected. */
export class Deadline extends TimedStop {
  constructor(clock: Pick<Clock, 'nowMs' | 'after'>, timeoutMs: number) {
    super(clock, timeoutMs, requestTimeout)
  }

  /**
   * Runs `work` unless the time is up already. The outcome is its result or the timeout, whichever comes first, and a
   * late result is dropped. If `work` fails because the time is up, just before the timer fires, the outcome is the
   * timeout too.
   */
  within<T>(work: () => Promise<T> | T): Promise<T> {
    return new Promise((resolve, reject) => {
      this.throwIfAborted()
      const giveUp = () => reject(this.reason)
      const succeed = (value: T) => {
        this.removeEventListener('abort', giveUp)
        resolve(value)
      }
      const fail = (thrown: unknown) => {
        if (this.remainingMs() === 0) this.expire()
        this.removeEventListener('abort', giveUp)
        reject(this.aborted ? this.reason : thrown)
      }
      this.addEventListener('abort', giveUp)
      try {
        const result = work()
        if (result instanceof Promise) result.then(succeed, fail)
        else succeed(result)
      } catch (thrown) {
        fail(thrown)
      }
    })
  }

  /** Throws if the time is up, also if the process was too busy for the timer to fire. */
  check(): void {
    if (this.remainingMs() === 0) this.expire()
    this.throwIfAborted()
  }

  clientHasGone(): void {
    this.finish()
    this.abort(new CodedError('CANCELED', 'the client closed the connection', {outcome: 'unknown'}))
  }
}

function requestTimeout(): HttpFault {
  return new HttpFault(504, errorCodes.TIMEOUT.code, 'request timeout')
}
