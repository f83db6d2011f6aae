/**
 * Decides whether a search runs on the calling thread. That is the fastest way for one that comes alone. But it holds up every other
 * call, so while searches overlap, they go to other threads, and this one reads and answers requests meanwhile.
 *
 * Estimates can be wrong, as when vectors must be read from a slow disk: time beyond them is taken from a credit, which grows back
 * slowly.
 */
import type {Clock} from '../../env/clock.js'

/** Such a search costs the calling thread less than handing it over. */
const trivialMs = 0.04
/** The longest search that runs here. Two cores have none to spare: the server and its clients need the other one. */
const [shortMs, shortMsOnTwoCores] = [0.6, 3]
/** After two searches have overlapped, more are expected for this long. */
const crowdedMs = 5
/** Enough for a few short searches that the scheduler has interrupted. */
const creditMsMax = 20
/** The share of the thread's time that wrong estimates may take. */
const refillShare = 0.03

export class InlineBudget {
  readonly #msMax: number
  #overlappedAtMs = Number.NEGATIVE_INFINITY
  #isTurnOpen = false
  #creditMs = creditMsMax
  #hasOverrunWithoutCredit = false
  #refilledAtMs: number

  constructor(
    private readonly clock: Pick<Clock, 'nowMs' | 'soon'>,
    private readonly cores: number,
  ) {
    this.#msMax = cores <= 2 ? shortMsOnTwoCores : shortMs
    this.#refilledAtMs = clock.nowMs()
  }

  /**
   * Whether the search may run here while the first worker starts. One preempted search can use up the credit, so short searches
   * go on without credit until one of them overruns its estimate too.
   */
  allowsDuringStart(expectedMs: number): boolean {
    return expectedMs <= shortMs && (!this.#hasOverrunWithoutCredit || this.fits(expectedMs))
  }

  /** Whether the search is short enough for the calling thread, and credit is left. */
  fits(expectedMs: number): boolean {
    return expectedMs <= this.#msMax && (this.#creditMs > 0 || this.#refill() > 0)
  }

  /** `isAlone`: no search runs on another thread. */
  allows(expectedMs: number, isAlone: boolean): boolean {
    if (!this.fits(expectedMs)) return false
    if (expectedMs <= (this.cores === 1 ? shortMs : trivialMs)) return true
    const nowMs = this.clock.nowMs()
    if (!isAlone || this.#isTurnOpen) this.#overlappedAtMs = nowMs
    return nowMs - this.#overlappedAtMs > crowdedMs
  }

  spend(expectedMs: number, tookMs: number): void {
    const excessMs = tookMs - Math.max(this.#msMax, 2 * expectedMs)
    this.#hasOverrunWithoutCredit = excessMs > 0 && this.#creditMs <= 0
    if (excessMs > 0) this.#creditMs = Math.max(-creditMsMax, this.#refill() - excessMs)
    if (this.#isTurnOpen) return
    this.#isTurnOpen = true
    this.clock.soon(() => {
      this.#isTurnOpen = false
    })
  }

  #refill(): number {
    const nowMs = this.clock.nowMs()
    this.#creditMs = Math.min(creditMsMax, this.#creditMs + (nowMs - this.#refilledAtMs) * refillShare)
    this.#refilledAtMs = nowMs
    return this.#creditMs
  }
}
