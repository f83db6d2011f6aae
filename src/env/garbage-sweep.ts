/**
 * Frees shared memory that this thread no longer refers to. V8 does not count such memory when it decides whether to collect
 * garbage, so a quiet thread would hold gigabytes of it for ever.
 */
import {setFlagsFromString} from 'node:v8'
import {runInNewContext} from 'node:vm'
import type {Clock, Timer} from './clock.js'

/** One sweep serves all requests of this time, and their last users are gone by then. */
const delayMs = 1_000
/** The thread stands still during a sweep, for at most this share of its time. */
const timeShareMax = 0.005
/** A sweep that took long because the machine was frozen does not put off the next one for longer. */
const intervalMsMax = 30_000

let collect: (() => void) | undefined

export class GarbageSweep {
  #timer: Timer | null = null
  #notBeforeMs = Number.NEGATIVE_INFINITY

  constructor(private readonly clock: Clock) {}

  request(): void {
    this.#timer ??= this.clock.after(Math.max(delayMs, this.#notBeforeMs - this.clock.nowMs()), () => this.#sweep())
  }

  stop(): void {
    this.#timer?.cancel()
  }

  #sweep(): void {
    this.#timer = null
    if (collect === undefined) {
      setFlagsFromString('--expose-gc')
      collect = runInNewContext('gc') as () => void
    }
    const beganMs = this.clock.nowMs()
    collect()
    this.#notBeforeMs = beganMs + Math.min(intervalMsMax, (this.clock.nowMs() - beganMs) / timeShareMax)
  }
}
