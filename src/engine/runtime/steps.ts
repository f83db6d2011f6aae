/** Work that is synchronous when it is short and lets others run when it is long: a generator that yields between steps. */
import type {Awaitable, TaskPause} from './runtime.js'

export type Steps<Result = void> = Generator<void, Result, void>

/** The items of a simple loop that make one step. */
export const itemsPerStep = 32 * 1024

/** Returns a promise only if `pause` does. */
export function runSteps<Result>(steps: Steps<Result>, pause: TaskPause): Awaitable<Result> {
  for (;;) {
    const step = steps.next()
    if (step.done) return step.value
    const paused = pause()
    if (paused !== undefined) return paused.then(() => runSteps(steps, pause))
  }
}

/** Calls `work` for consecutive ranges that cover [0, count). The hot loop is in `work`, where it is optimised best. */
export function* inSteps(count: number, work: (from: number, to: number) => void): Steps {
  for (let from = 0; from < count; from += itemsPerStep) {
    if (from > 0) yield
    work(from, Math.min(count, from + itemsPerStep))
  }
}

/**
 * A result that is computed once, when it is first needed. All who wait for it advance the same computation, so one of
 * them may give up without harm. After an error, the next caller begins again.
 */
export class SharedSteps<Result> {
  #steps: Steps<Result> | null = null
  #last: IteratorResult<void, Result> | null = null

  constructor(private readonly begin: () => Steps<Result>) {}

  *result(): Steps<Result> {
    while (!this.#last?.done) {
      const steps = this.#steps ?? this.begin()
      this.#steps = null
      this.#last = steps.next()
      if (this.#last.done) break
      this.#steps = steps
      yield
    }
    return this.#last.value
  }
}
