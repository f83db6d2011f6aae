/**
 * Decides whether a search runs on the calling thread. The way to another thread and back costs about as much as a short search,
 * but a long search on the calling thread holds up every other call, and uses one core only.
 *
 * Searches run inline while they stay within their allowance on average. One that takes long uses up the budget, and searches on
 * other threads refill it slowly, so those that ran inline for too long take a small share of the time.
 */

/** The server's thread needs about this long for a search, so more searches at once would gain nothing. */
const shortMs = 0.6
/** Two cores have none to spare for a second search: the server and its clients need the other one. */
const loneMs = 3
/** Enough for a few short searches that the scheduler has interrupted. */
const budgetMsMax = 20
/** A search on another thread counts if it took less than this many allowances, and refills this share of one. */
const [detourFactor, refillShare] = [4, 0.1]

/** How long a search may hold the calling thread, if `running` reads are under way, itself included. */
export function inlineAllowanceMs(running: number, cores: number): number {
  return running === 1 && cores <= 2 ? loneMs : shortMs
}

export class InlineBudget {
  #ms = 0

  get allowsInline(): boolean {
    return this.#ms > 0
  }

  note(tookMs: number, allowanceMs: number, wasInline: boolean): void {
    if (wasInline) this.#ms = Math.min(budgetMsMax, this.#ms + allowanceMs - tookMs)
    else if (this.#ms <= 0 && tookMs < allowanceMs * detourFactor) this.#ms += allowanceMs * refillShare
  }
}
