/**
 * Cooperative scheduling of small and large requests on the main thread.
 *
 * Large work is done in steps, and the event loop turns between any two of them, so a small request waits for one step at
 * most, however many large ones there are. While small requests keep coming, steps are also followed by pauses. Large work
 * then takes a fifth of the thread at most, because its garbage collections and other threads delay small requests too. A long step
 * delays them most, so its pause is longer in proportion. Without small requests, large work runs at full speed.
 */
import {oncePer} from '../../entity/maps.js'
import type {Clock} from '../clock.js'

/** Small requests count as active for this long after the last one. */
const recentMs = 250
/**
 * A pause is the step's duration times a factor. The factor is that duration in units of this constant, clamped to the bounds
 * below: a step of 10 ms is followed by 50 ms.
 */
const shortStepMs = 2
const pauseFactorMin = 4
const pauseFactorMax = 8
/** Limits a pause, so that large work goes on even after a very long step, as on a machine that was frozen. */
const pauseMsMax = 250
/** After this much large work, a minor garbage collection runs as a step of its own, while it is still short. */
const collectAfterMs = 24

export class ThreadShare {
  /** Null leaves all collections to V8. */
  collectYoung: (() => void) | null = null
  readonly #waiting: (() => void)[] = []
  readonly #finishing: (() => void)[] = []
  #isGivingTurns = false
  #uncollectedMs = 0
  #smallAtMs = Number.NEGATIVE_INFINITY
  #pausedUntilMs = Number.NEGATIVE_INFINITY

  constructor(private readonly clock: Clock) {}

  noteSmallRequest(): void {
    this.#smallAtMs = this.clock.nowMs()
  }

  get hasSmallRequests(): boolean {
    return this.clock.nowMs() - this.#smallAtMs < recentMs
  }

  /** Resolves when it is the caller's turn. The step lasts until the caller next yields to the event loop. */
  step(): Promise<void> {
    return new Promise((resolve) => {
      this.#waiting.push(resolve)
      void this.#giveTurns()
    })
  }

  /**
   * As `step`, for the last step of work that holds many objects, which each garbage collection would copy meanwhile. Such steps have
   * every other turn to themselves.
   */
  lastStep(): Promise<void> {
    return new Promise((resolve) => {
      this.#finishing.push(resolve)
      void this.#giveTurns()
    })
  }

  /**
   * Accounts for large work that cannot wait for its turn. The next step is delayed as if that work had been a step, or by
   * `factor` times its duration.
   */
  charge(tookMs: number, factor = Math.min(pauseFactorMax, Math.max(pauseFactorMin, tookMs / shortStepMs))): void {
    if (!this.hasSmallRequests) return
    this.#uncollectedMs += tookMs
    const nowMs = this.clock.nowMs()
    this.#pausedUntilMs = Math.min(Math.max(this.#pausedUntilMs, nowMs) + tookMs * factor, nowMs + pauseMsMax)
  }

  async #giveTurns(): Promise<void> {
    if (this.#isGivingTurns) return
    this.#isGivingTurns = true
    for (let isFinishing = false; this.#finishing.length + this.#waiting.length > 0;) {
      const pauseMs = this.#pausedUntilMs - this.clock.nowMs()
      if (pauseMs >= 1) await this.clock.sleep(pauseMs)
      isFinishing = this.#finishing.length > 0 && (!isFinishing || this.#waiting.length === 0)
      const collect = isFinishing || this.#uncollectedMs < collectAfterMs ? null : this.collectYoung
      const begin = collect ?? (isFinishing ? this.#finishing : this.#waiting).shift()
      if (begin !== undefined) this.charge(await this.#timed(begin))
      if (collect !== null) this.#uncollectedMs = 0
    }
    this.#isGivingTurns = false
  }

  /** Measures a step: only the continuation that `begin` resolves runs between the two callbacks. */
  #timed(begin: () => void): Promise<number> {
    const {clock} = this
    let beganAtMs = 0
    clock.soon(() => {
      beganAtMs = clock.nowMs()
      begin()
    })
    return new Promise((resolve) => clock.soon(() => resolve(clock.nowMs() - beganAtMs)))
  }
}

/** All roles of a process have one thread and one clock; simulated processes have a clock each. */
export const threadShare = oncePer((clock: Clock) => new ThreadShare(clock))
