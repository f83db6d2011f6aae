/**
 * Limits the batches in flight. The limit grows while the cluster answers as quickly as it can, and shrinks when
 * answers slow down or the cluster asks for a pause.
 */
import {RunningTasks} from '../../../env/tasks/running-tasks.js'

const runningMax = 16
/** An answer that takes this many times the shortest time has waited behind others. */
const slowFactor = {hold: 3, shrink: 8}

export class UpsertWindow extends RunningTasks {
  #size = 4
  /** Milliseconds for each document of a batch. Forgets slowly, because a space gets slower as it grows. */
  #shortestMs = Number.POSITIVE_INFINITY
  readonly #waiting: (() => void)[] = []

  /** Waits for a free place, and starts `send` without waiting for its end. Errors: the first of an earlier `send`. */
  async start(send: () => Promise<void>): Promise<void> {
    while (this.running.size >= Math.floor(this.#size))
      await new Promise<void>((resolve) => this.#waiting.push(resolve))
    this.throwIfFailed()
    void this.run(send).then(() => this.#wake())
  }

  noteAnswer(msForEach: number): void {
    this.#shortestMs = Math.min(this.#shortestMs * 1.01, msForEach)
    if (msForEach < this.#shortestMs * slowFactor.hold) this.#size = Math.min(runningMax, this.#size + 1 / this.#size)
    else if (msForEach > this.#shortestMs * slowFactor.shrink) this.#size = Math.max(1, this.#size - 0.5)
    this.#wake()
  }

  slowDown(): void {
    this.#size = Math.max(1, this.#size / 2)
  }

  #wake(): void {
    for (const resolve of this.#waiting.splice(0)) resolve()
  }
}
