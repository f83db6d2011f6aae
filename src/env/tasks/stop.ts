/**
 * A cancellation signal like AbortSignal, at a tenth of its cost. Every request and every call needs one, and nearly none is
 * cancelled.
 */
import {setMaxListeners} from 'node:events'
import type {StopSignal} from '../../entity/stop-signal.js'
import type {Clock, Timer} from '../clock.js'

export class Stop implements StopSignal {
  #aborted = false
  #reason: unknown = undefined
  #listeners: Set<() => void> | null = null
  /** The oldest listener. Usually it is the only one, and no set is allocated. */
  #first: (() => void) | null = null
  #platform: AbortController | null = null

  get aborted(): boolean {
    return this.#aborted
  }

  get reason(): unknown {
    return this.#reason
  }

  /** Only the first reason counts. */
  abort(reason: unknown): void {
    if (this.#aborted) return
    this.#aborted = true
    this.#reason = reason
    this.#platform?.abort(reason)
    const first = this.#first
    this.#first = null
    first?.()
    if (this.#listeners !== null) for (const listener of this.#listeners) listener()
    this.#listeners = null
  }

  throwIfAborted(): void {
    if (this.#aborted) throw this.#reason
  }

  addEventListener(_type: 'abort', listener: () => void): void {
    if (this.#listeners === null) this.#first ??= listener
    if (this.#first === listener) return
    this.#listeners ??= new Set()
    this.#listeners.add(listener)
  }

  removeEventListener(_type: 'abort', listener: () => void): void {
    if (this.#first === listener) this.#first = null
    else this.#listeners?.delete(listener)
  }

  /** A real AbortSignal, for Node's own functions. */
  get platformSignal(): AbortSignal {
    if (this.#platform === null) {
      this.#platform = new AbortController()
      // One request may wait for every partition of a space, and each wait adds a listener.
      setMaxListeners(0, this.#platform.signal)
      if (this.#aborted) this.#platform.abort(this.#reason)
    }
    return this.#platform.signal
  }
}

export function platformSignalOf(signal: StopSignal): AbortSignal {
  return signal instanceof Stop ? signal.platformSignal : (signal as AbortSignal)
}

/** Cancels work at a timeout, unless it has finished before. */
export class TimedStop extends Stop {
  readonly #endsAtMs: number
  readonly #timer: Timer | null

  constructor(
    private readonly clock: Pick<Clock, 'nowMs' | 'after'>,
    timeoutMs: number,
    private readonly timedOut: () => unknown,
  ) {
    super()
    this.#endsAtMs = clock.nowMs() + timeoutMs
    this.#timer = timeoutMs > 0 ? clock.after(timeoutMs, () => this.expire()) : null
    if (this.#timer === null) this.expire()
  }

  remainingMs(): number {
    return this.aborted ? 0 : Math.max(0, this.#endsAtMs - this.clock.nowMs())
  }

  expire(): void {
    this.abort(this.timedOut())
  }

  /** Must be called when the work has ended, so that no timer is left. */
  finish(): void {
    this.#timer?.cancel()
  }
}
