import {setTimeout as delay} from 'node:timers/promises'

export interface Timer {
  cancel(): void
}

export interface Clock {
  /** Wall time in milliseconds since the epoch: for people and records, never for a safety rule. */
  wallMs(): number
  /** Monotonic milliseconds from an arbitrary origin: for deadlines and durations. */
  nowMs(): number
  /** Resolves after `ms`; rejects with the signal's reason when it is aborted. */
  sleep(ms: number, signal?: AbortSignal): Promise<void>
  /** Calls back once when `nowMs` has grown by at least `ms`, unless cancelled. Does not keep the process alive. */
  after(ms: number, callback: () => void): Timer
  /** Calls back at the end of this turn of the event loop, after all events that arrived in it were handled. */
  soon(callback: () => void): void
}

/** Resolves at the end of this turn of the event loop, so that other tasks can run during long work. */
export function nextTurn(clock: Pick<Clock, 'soon'>): Promise<void> {
  return new Promise((resolve) => clock.soon(resolve))
}

/** Timers this long are mostly deadlines that are cancelled almost at once, so their Node.js timers are armed only after `deferralMs`. */
const deferredFromMs = 1_000
const deferralMs = 100
/** Node.js calls back at once if a delay is longer. */
const delayMaxMs = 2 ** 31 - 1
/** Cancelled timers are dropped whenever this list has about doubled, so that garbage collections need not copy them. */
let deferred: SystemTimer[] = []
let deferredMax = 0

class SystemTimer implements Timer {
  readonly #dueMs: number
  #callback: (() => void) | null
  #timeout: NodeJS.Timeout | null = null

  constructor(ms: number, callback: () => void) {
    this.#dueMs = performance.now() + ms
    this.#callback = callback
    if (ms >= deferredFromMs) this.#defer()
    else this.#arm(ms)
  }

  cancel(): void {
    this.#callback = null
    if (this.#timeout !== null) clearTimeout(this.#timeout)
  }

  #defer(): void {
    if (deferred.push(this) === 1) setTimeout(SystemTimer.#armDeferred, deferralMs).unref()
    if (deferred.length <= deferredMax) return
    deferred = deferred.filter((timer) => timer.#callback !== null)
    deferredMax = 2 * deferred.length + 32
  }

  static #armDeferred(): void {
    const timers = deferred
    deferred = []
    for (const timer of timers) if (timer.#callback !== null) timer.#arm(Math.max(0, timer.#dueMs - performance.now()))
  }

  /** Node.js counts whole milliseconds and may call back up to one too early, which would make a deadline expire too soon. */
  #arm(ms: number): void {
    const onTime = () => {
      const leftMs = this.#dueMs - performance.now()
      if (leftMs > 0) this.#arm(leftMs)
      else this.#callback?.()
    }
    this.#timeout = setTimeout(onTime, Math.min(Math.ceil(ms), delayMaxMs)).unref()
  }
}

export const systemClock: Clock = {
  wallMs: () => Date.now(),
  nowMs: () => performance.now(),
  async sleep(ms, signal) {
    // Node.js rejects with an AbortError of its own.
    await delay(Math.min(ms, delayMaxMs), undefined, {signal}).catch((thrown) =>
      Promise.reject(signal?.reason ?? thrown),
    )
    if (ms > delayMaxMs) await systemClock.sleep(ms - delayMaxMs, signal)
  },
  after: (ms, callback) => new SystemTimer(ms, callback),
  soon: (callback) => void setImmediate(callback),
}
