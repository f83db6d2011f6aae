/**
 * Shares the thread that answers requests between small and large ones.
 *
 * Large work is done in steps, and the event loop turns between any two of them, so a small request waits for one step at
 * most, however many large ones there are. While small requests keep coming, each step is also followed by a pause
 * of its own length, which leaves them half of the thread. Without them, large work runs at full speed.
 */
import type {Clock} from './clock.js'

/** Small requests count as coming for this long after the last one. */
const recentMs = 250
/** A step that took longer was most likely interrupted, for example by a frozen machine. */
const pauseMsMax = 100

export class ThreadShare {
  readonly #waiting: (() => void)[] = []
  #smallAtMs = Number.NEGATIVE_INFINITY
  /** Timers count whole milliseconds, so shorter pauses are added up. */
  #owedMs = 0

  constructor(private readonly clock: Clock) {}

  noteSmallRequest(): void {
    this.#smallAtMs = this.clock.nowMs()
  }

  get hasSmallRequests(): boolean {
    return this.clock.nowMs() - this.#smallAtMs < recentMs
  }

  /** Resolves when it is the caller's turn. Its step is all that it does until it waits for an event. */
  step(): Promise<void> {
    return new Promise((resolve) => {
      if (this.#waiting.push(resolve) === 1) void this.#giveTurns()
    })
  }

  async #giveTurns(): Promise<void> {
    for (let begin = this.#waiting[0]; begin !== undefined; begin = this.#waiting[0]) {
      const tookMs = await this.#timed(begin)
      if (this.hasSmallRequests) this.#owedMs += Math.min(tookMs, pauseMsMax)
      if (this.#owedMs >= 1) {
        await this.clock.sleep(this.#owedMs)
        this.#owedMs = 0
      }
      this.#waiting.shift()
    }
  }

  /** What `begin` has resolved runs between the two callbacks, and nothing else does. */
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

const shares = new WeakMap<Clock, ThreadShare>()

/** All roles of a process have one thread and one clock; simulated processes have a clock each. */
export function threadShare(clock: Clock): ThreadShare {
  const known = shares.get(clock)
  if (known !== undefined) return known
  const share = new ThreadShare(clock)
  shares.set(clock, share)
  return share
}
