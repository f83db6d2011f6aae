/** Runs a master's work in rounds until it is stopped. The next round begins after a pause, or earlier on a relevant metadata change. */
import {toCodedError} from '../../errors/coded-error.js'
import type {ViewChange} from '../../meta/live-view.js'
import {type Call, type Dependencies, ownCall} from '../dependencies.js'

/** The timeout of a round. */
const roundTimeoutMs = 60_000

export interface Pause {
  readonly ms: number
  /** Whether a change of the metadata ends it. */
  readonly canEndEarly: boolean
}

export interface RoundsOptions<Result> {
  readonly dependencies: Dependencies
  /** Gets every change of the metadata, and returns whether it ends the pause. */
  readonly notice?: (changes: readonly ViewChange[]) => boolean
  readonly round: (call: Call) => Promise<Result>
  readonly onFailure?: (error: string) => void
  /** The pause after a round with this result; null if it failed. */
  readonly pause: (result: Result | null) => Pause
  /** The debounce delay: changes come in bursts, and one round handles them all. */
  readonly settleMs?: number
}

export class RepeatedRounds<Result> {
  readonly #stopping = new AbortController()
  #woken = new AbortController()
  #running: Promise<void> | null = null
  #stopListening: (() => void) | null = null

  constructor(private readonly options: RoundsOptions<Result>) {}

  /** Aborted by `stop`. */
  get signal(): AbortSignal {
    return this.#stopping.signal
  }

  start(): void {
    if (this.#running !== null) return
    const {dependencies, notice} = this.options
    this.#stopListening = dependencies.view.onChange((changes) => {
      if (notice?.(changes)) this.#woken.abort()
    })
    this.#running = this.#run()
  }

  /** Resolves when the last round has ended. Idempotent. */
  async stop(): Promise<void> {
    this.#stopping.abort()
    this.#woken.abort()
    this.#stopListening?.()
    await this.#running
  }

  async #run(): Promise<void> {
    const {dependencies, round, onFailure, pause, settleMs = 0} = this.options
    const {clock} = dependencies
    for (;;) {
      if (settleMs > 0) await clock.sleep(settleMs, this.signal).catch(() => {})
      if (this.signal.aborted) return
      this.#woken = new AbortController()
      const result = await round(ownCall(clock, this.signal, roundTimeoutMs)).catch((thrown: unknown) => {
        if (!this.signal.aborted) onFailure?.(toCodedError(thrown).message)
        return null
      })
      const {ms, canEndEarly} = pause(result)
      await clock.sleep(ms, canEndEarly ? this.#woken.signal : this.signal).catch(() => {})
    }
  }
}
