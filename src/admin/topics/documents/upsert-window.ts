/**
 * How many batches are under way at the same time. The number grows while the cluster answers as quickly as it can, and shrinks when
 * answers slow down or the cluster asks for a pause.
 */

const runningMax = 16
/** An answer that takes this many times the shortest time has waited behind others. */
const slowFactor = {hold: 3, shrink: 8}

export class UpsertWindow {
  #size = 4
  #running = 0
  /** Milliseconds for each document of a batch. Forgets slowly, because a space gets slower as it grows. */
  #shortestMs = Number.POSITIVE_INFINITY
  readonly #waiting: (() => void)[] = []

  get size(): number {
    return this.#size
  }

  /** Resolves when one more batch may be sent. Each needs a `leave`. */
  async enter(): Promise<void> {
    while (this.#running >= Math.floor(this.#size)) await new Promise<void>((resolve) => this.#waiting.push(resolve))
    this.#running++
  }

  leave(): void {
    this.#running--
    this.#wake()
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
