import type {Clock} from '../clock.js'
import type {Random} from '../random.js'

export interface BackOffBounds {
  readonly firstMs: number
  readonly mostMs: number
}

type OnFailure = (thrown: unknown, attempt: number) => void

/** Exponential back-off. A quarter of the delay is jitter, so that many nodes do not retry at the same time. */
export class BackOff {
  #failures = 0

  constructor(
    private readonly env: {readonly clock: Clock; readonly random: Random},
    private readonly bounds: BackOffBounds,
  ) {}

  reset(): void {
    this.#failures = 0
  }

  /** Repeats `work` until it succeeds, `failed` throws, or the signal is aborted. Attempts are counted from 1. */
  async repeat<T>(work: (attempt: number) => Promise<T>, failed: OnFailure, signal?: AbortSignal): Promise<T> {
    for (let attempt = 1; ; attempt++) {
      try {
        return await work(attempt)
      } catch (thrown) {
        failed(thrown, attempt)
      }
      await this.wait(signal)
    }
  }

  /** Returns the milliseconds waited, at most `leftMs`; rejects when the signal is aborted. */
  async wait(signal?: AbortSignal, leftMs = Number.POSITIVE_INFINITY): Promise<number> {
    const {firstMs, mostMs} = this.bounds
    const full = Math.min(mostMs, firstMs * 2 ** Math.min(this.#failures++, 20))
    const ms = Math.min(leftMs, full - this.env.random.below(Math.max(1, Math.floor(full / 4))))
    await this.env.clock.sleep(ms, signal)
    return ms
  }
}

/** The pause before a lost peer is dialled again. It doubles with each failure, up to 1 s, and half of it is jitter. */
export function redialPauseMs(failures: number, random: Random): number {
  const half = Math.min(1_000, 20 * 2 ** failures) / 2
  return half + random.below(half)
}
