import type {Env} from '../../env/env.js'
import {withTimeout} from '../../env/tasks/with-timeout.js'
import {toCodedError} from '../../errors/coded-error.js'
import {type Call, ownCall} from '../dependencies.js'

/** Runs work that goes on after its request was answered. Each task has its own timeout, and `stop` waits for it. */
export class Background {
  readonly #running = new Set<Promise<void>>()
  readonly #stopping = new AbortController()

  constructor(private readonly env: Pick<Env, 'clock' | 'log'>) {}

  run(what: string, timeoutMs: number, work: (call: Call) => Promise<void>): void {
    const running = this.#run(what, timeoutMs, work).finally(() => this.#running.delete(running))
    this.#running.add(running)
  }

  /** Resolves when no work is running. */
  async idle(): Promise<void> {
    while (this.#running.size > 0) await Promise.all(this.#running)
  }

  /** Waits up to `graceMs` for running work, then aborts it. Idempotent. */
  async stop(graceMs: number): Promise<void> {
    const timer = this.env.clock.after(graceMs, () => this.#stopping.abort())
    await this.idle()
    timer.cancel()
  }

  async #run(what: string, timeoutMs: number, work: (call: Call) => Promise<void>): Promise<void> {
    const {clock, log} = this.env
    try {
      await withTimeout({clock, signal: this.#stopping.signal}, timeoutMs, (end) =>
        work(ownCall(clock, end, timeoutMs)),
      )
    } catch (thrown) {
      log.warn('master.background.failed', {what, error: toCodedError(thrown).message})
    }
  }
}
