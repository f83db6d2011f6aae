/**
 * Limits the batches in flight. The limit grows while the cluster answers as quickly as it can, and shrinks when
 * answers slow down or the cluster asks for a pause.
 */

const runningMax = 16
/** An answer that takes this many times the shortest time has waited behind others. */
const slowFactor = {hold: 3, shrink: 8}

export class UpsertWindow {
  #size = 4
  readonly #running = new Set<Promise<void>>()
  #failure: {readonly thrown: unknown} | null = null
  /** Milliseconds for each document of a batch. Forgets slowly, because a space gets slower as it grows. */
  #shortestMs = Number.POSITIVE_INFINITY
  readonly #waiting: (() => void)[] = []

  /** Waits for a free place, and starts `send` without waiting for its end. Errors: the first of an earlier `send`. */
  async start(send: () => Promise<void>): Promise<void> {
    while (this.#running.size >= Math.floor(this.#size))
      await new Promise<void>((resolve) => this.#waiting.push(resolve))
    this.throwIfFailed()
    const work = send()
      .catch((thrown: unknown) => {
        this.#failure ??= {thrown}
      })
      .finally(() => {
        this.#running.delete(work)
        this.#wake()
      })
    this.#running.add(work)
  }

  /** Resolves when no batch is in flight. */
  async settled(): Promise<void> {
    await Promise.all(this.#running)
  }

  throwIfFailed(): void {
    if (this.#failure !== null) throw this.#failure.thrown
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
