import type {Clock} from '../../env/clock.js'
import type {Log} from '../../env/log.js'
import {isError, toCodedError} from '../../errors/coded-error.js'

/** The back-off after a failed task, which would most likely fail again at once. */
const retryMs = 60_000

/** One kind of background work of a partition: one task at a time, and a pause after a failure. */
export class Upkeep {
  /** The error of the last task; null again when the back-off after it is over. */
  lastFailure: Error | null = null
  #isRunning = false
  #failedAtMs = Number.NEGATIVE_INFINITY

  constructor(
    private readonly clock: Clock,
    private readonly events: Log,
  ) {}

  /** `beginDue` starts a task, or returns null if none is due. Returns a promise for the task's end, which never rejects, or null. */
  begin(beginDue: () => Promise<void> | null): Promise<void> | null {
    if (this.#isRunning || this.clock.nowMs() - this.#failedAtMs < retryMs) return null
    this.lastFailure = null
    const task = beginDue()
    if (task === null) return null
    this.#isRunning = true
    return task
      .catch((thrown: unknown) => {
        if (isError(thrown, 'PARTITION_IS_CLOSED')) return
        this.lastFailure = toCodedError(thrown)
        this.#failedAtMs = this.clock.nowMs()
        this.events.error('partition.upkeep.failed', {error: String(thrown), retryInMs: retryMs})
      })
      .finally(() => {
        this.#isRunning = false
      })
  }
}
