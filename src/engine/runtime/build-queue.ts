/**
 * Limits the builds that run at once; the others wait in the order of their arrival. The queue needs no limit of its own, because
 * an engine waits for its builds before it asks for more.
 */
import type {Clock, Timer} from '../../env/clock.js'
import type {Caller} from '../read-turns.js'
import {throwIfGone, workCanceled} from './canceled.js'
import {callerCheckMs} from './task-worker.js'

interface WaitingBuild {
  readonly caller: Caller | null | undefined
  begin(): void
  leave(error: Error): void
}

export class BuildQueue {
  #running = 0
  #waiting: WaitingBuild[] = []
  #timer: Timer | null = null

  constructor(
    private readonly clock: Clock,
    private readonly runningMax: number,
  ) {}

  /** Errors: those of `build`; CANCELED soon after the caller has gone, so that an engine can close during the builds of others. */
  async run<T>(caller: Caller | null | undefined, build: () => Promise<T>): Promise<T> {
    if (this.#running < this.runningMax) this.#running++
    else await this.#turn(caller)
    try {
      throwIfGone(caller)
      return await build()
    } finally {
      const next = this.#waiting.shift()
      if (next === undefined) this.#running--
      else next.begin()
    }
  }

  #turn(caller: Caller | null | undefined): Promise<void> {
    this.#timer ??= this.clock.after(callerCheckMs, () => this.#dropAbandoned())
    return new Promise((begin, leave) => this.#waiting.push({caller, begin, leave}))
  }

  #dropAbandoned(): void {
    for (const {caller, leave} of this.#waiting) if (caller?.aborted) leave(workCanceled())
    this.#waiting = this.#waiting.filter(({caller}) => !caller?.aborted)
    this.#timer = this.#waiting.length === 0 ? null : this.clock.after(callerCheckMs, () => this.#dropAbandoned())
  }
}
