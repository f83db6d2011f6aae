/** A large write takes seconds to store and to apply, so a shorter pause means nothing. */
const stalledMs = 5_000

/** Notices that an index of a replica stands still although there are entries for it, for example because a disk is full. */
export class LogProgress {
  #behind: {readonly index: number; readonly sinceMs: number} | null = null

  /** `lag` is the number of entries after `index`. To be called at least once a second. */
  isStalled({index, lag}: {readonly index: number; readonly lag: number}, nowMs: number): boolean {
    if (lag === 0) this.#behind = null
    else if (this.#behind?.index !== index) this.#behind = {index, sinceMs: nowMs}
    return this.#behind !== null && nowMs - this.#behind.sinceMs >= stalledMs
  }
}
