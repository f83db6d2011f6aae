/**
 * Decides whether a search runs on the calling thread. The way to another thread and back costs about as much as a short search,
 * but a search on the calling thread holds up every other call, and uses one core only.
 *
 * Each turn of the event loop has an allowance. A search that comes alone fits into it; when many come at once, the others go to
 * other threads. Estimates can be wrong, as when vectors must be read from a slow disk: time beyond the allowance is taken from a
 * credit, which grows back slowly.
 */
import type {Clock} from '../../env/clock.js'

/** Such a search costs the calling thread less than handing it over. */
const trivialMs = 0.15
/** The allowance of a turn. */
const turnMs = 0.6
/** Two cores have none to spare for a lone search: the server and its clients need the other one. */
const loneMs = 3
/** Enough for a few short searches that the scheduler has interrupted. */
const creditMsMax = 20
/** The share of the thread's time that wrong estimates may take. */
const refillShare = 0.03

export class InlineBudget {
  #spentMs = 0
  #isTurnOpen = false
  #creditMs = creditMsMax
  #refilledAtMs: number

  constructor(
    private readonly clock: Pick<Clock, 'nowMs' | 'soon'>,
    private readonly cores: number,
  ) {
    this.#refilledAtMs = clock.nowMs()
  }

  /** Whether the search would be allowed in a turn of its own, beside others. */
  isShort(expectedMs: number): boolean {
    return expectedMs <= turnMs
  }

  /** `isAlone`: no search runs on another thread. */
  allows(expectedMs: number, isAlone: boolean): boolean {
    if (this.#creditMs <= 0 && this.#refill() <= 0) return false
    if (expectedMs <= trivialMs) return true
    const isLone = isAlone && !this.#isTurnOpen && this.cores <= 2
    return this.#spentMs + expectedMs <= (isLone ? loneMs : turnMs)
  }

  spend(expectedMs: number, tookMs: number): void {
    const excessMs = tookMs - Math.max(turnMs, 2 * expectedMs)
    if (excessMs > 0) this.#creditMs = Math.max(-creditMsMax, this.#refill() - excessMs)
    this.#spentMs += tookMs
    if (this.#isTurnOpen) return
    this.#isTurnOpen = true
    this.clock.soon(() => {
      this.#isTurnOpen = false
      this.#spentMs = 0
    })
  }

  #refill(): number {
    const nowMs = this.clock.nowMs()
    this.#creditMs = Math.min(creditMsMax, this.#creditMs + (nowMs - this.#refilledAtMs) * refillShare)
    this.#refilledAtMs = nowMs
    return this.#creditMs
  }
}
