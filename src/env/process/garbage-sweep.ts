/**
 * Frees shared memory that this thread no longer refers to. V8 does not count such memory when it decides whether to collect
 * garbage, so a quiet thread would hold gigabytes of it for ever.
 *
 * A forced collection blocks the thread until it is done. So the sweep first allocates a ballast buffer that V8 does count, and
 * never touches it, which triggers an incremental collection. It forces a collection only if that fails.
 */
import type {Clock, Timer} from '../clock.js'
import {collectGarbage} from './v8-settings.js'

/** All requests within this interval share one collection. */
const intervalMs = 2_000
/** Twice the growth of external memory at which V8 starts incremental marking. */
const ballastBytes = 128 * 1024 * 1024
const attemptsBeforeForce = 3
/** A collection delays requests by some milliseconds, so while small requests arrive, it is postponed by up to this many intervals. */
const delaysMax = 4

export class GarbageSweep {
  #timer: Timer | null = null
  #requested = 0
  #served = 0
  /** Since the last collection. */
  #attempts = 0
  #delays = 0
  /** Each request registers an object, whose finalizer shows that a collection has followed. */
  readonly #witnesses = new FinalizationRegistry<number>((request) => {
    this.#served = Math.max(this.#served, request)
    this.#attempts = this.#delays = 0
  })

  constructor(
    private readonly clock: Clock,
    private readonly hasSmallRequests: () => boolean,
  ) {}

  request(): void {
    this.#witnesses.register({}, ++this.#requested)
    this.#timer ??= this.clock.after(intervalMs, () => this.#sweep())
  }

  stop(): void {
    this.#timer?.cancel()
  }

  #sweep(): void {
    this.#timer = null
    if (this.#served === this.#requested) return
    if (this.hasSmallRequests() && this.#delays++ < delaysMax) {
      this.#timer = this.clock.after(intervalMs, () => this.#sweep())
      return
    }
    if (++this.#attempts > attemptsBeforeForce) {
      this.#served = this.#requested
      collectGarbage('all')
      return
    }
    this.#timer = this.clock.after(intervalMs, () => this.#sweep())
    try {
      Buffer.allocUnsafeSlow(ballastBytes)
    } catch {
      // V8 has already collected all that it could before it refused the allocation.
    }
  }
}
