/**
 * Limits the builds that run at once; the others wait in the order of their arrival. The queue needs no limit of its own, because
 * an engine waits for its builds before it asks for more.
 */
import type {Clock} from '../../env/clock.js'
import {Pool} from '../../env/tasks/pool.js'
import type {Caller} from '../read-turns.js'
import {throwIfGone, workCanceled} from './canceled.js'
import {callerCheckMs} from './task-worker.js'

export class BuildQueue {
  readonly #pool: Pool

  constructor(
    private readonly clock: Clock,
    runningMax: number,
  ) {
    this.#pool = new Pool('builds', {running: runningMax, waiting: Infinity})
  }

  /** Errors: those of `build`; CANCELED soon after the caller has gone, so that an engine can close during the builds of others. */
  run<T>(caller: Caller | null | undefined, build: () => Promise<T>): Promise<T> {
    const wait = new AbortController()
    // A caller has no events, so it is polled while its build waits.
    const poll = () => {
      if (caller?.aborted) wait.abort()
      else timer = this.clock.after(callerCheckMs, poll)
    }
    let timer = this.clock.after(callerCheckMs, poll)
    const begin = () => {
      timer.cancel()
      throwIfGone(caller)
      return build()
    }
    return this.#pool
      .run(begin, wait.signal)
      .catch((thrown) => Promise.reject(wait.signal.aborted ? workCanceled() : thrown))
  }
}
