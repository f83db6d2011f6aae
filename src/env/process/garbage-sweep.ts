/**
 * Frees shared memory that this thread no longer refers to. V8 does not count such memory when it decides whether to collect
 * garbage, so a quiet thread would hold gigabytes of it for ever.
 */
import type {Clock, Timer} from '../clock.js'
import {startFullGc} from './v8-settings.js'

/** All requests within this interval share one collection. */
const intervalMs = 2_000
/** A collection delays requests by some milliseconds, so while small requests arrive, it is postponed by up to this many intervals. */
const delaysMax = 4

export class GarbageSweep {
  #timer: Timer | null = null

  constructor(
    private readonly clock: Clock,
    private readonly hasSmallRequests: () => boolean,
  ) {}

  request(): void {
    this.#timer ??= this.clock.after(intervalMs, () => this.#sweep(0))
  }

  stop(): void {
    this.#timer?.cancel()
  }

  #sweep(delays: number): void {
    const isPostponed = delays < delaysMax && this.hasSmallRequests()
    this.#timer = isPostponed ? this.clock.after(intervalMs, () => this.#sweep(delays + 1)) : null
    if (!isPostponed) startFullGc()
  }
}
