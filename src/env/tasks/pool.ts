/** A semaphore with a bounded FIFO queue: it limits the running tasks and the waiting ones. */
import type {StopSignal} from '../../entity/stop-signal.js'
import {CodedError} from '../../errors/coded-error.js'

export interface PoolLimits {
  readonly running: number
  readonly waiting: number
}

export class Pool {
  #running = 0
  readonly #waiting: (() => void)[] = []

  /** `name` describes the tasks in error messages, in the plural. */
  constructor(
    readonly name: string,
    private readonly limits: PoolLimits,
  ) {}

  /** Errors, both before `task` began: SERVICE_UNAVAILABLE if too many tasks wait; TIMEOUT if the signal is aborted. */
  async run<T>(task: () => Promise<T>, signal?: StopSignal): Promise<T> {
    if (signal?.aborted) throw this.#timedOut()
    if (this.#running < this.limits.running) this.#running++
    else await this.#turn(signal)
    try {
      return await task()
    } finally {
      const next = this.#waiting.shift()
      if (next === undefined) this.#running--
      else next()
    }
  }

  /** Waits for the slot of a task that ends. The slot is handed over, so `#running` does not change. */
  #turn(signal: StopSignal | undefined): Promise<void> {
    if (this.#waiting.length >= this.limits.waiting) {
      const detail = `too many ${this.name}: ${this.#running} are running and ${this.#waiting.length} are waiting`
      throw new CodedError('SERVICE_UNAVAILABLE', detail, {retryable: true})
    }
    return new Promise((resolve, reject) => {
      const admit = () => {
        signal?.removeEventListener('abort', leave)
        resolve()
      }
      const leave = () => {
        this.#waiting.splice(this.#waiting.indexOf(admit), 1)
        reject(this.#timedOut())
      }
      signal?.addEventListener('abort', leave, {once: true})
      this.#waiting.push(admit)
    })
  }

  #timedOut(): CodedError {
    return new CodedError(
      'TIMEOUT',
      `too many ${this.name}: the request waited too long, because at most ${this.limits.running} can run at once`,
      {retryable: true},
    )
  }
}
