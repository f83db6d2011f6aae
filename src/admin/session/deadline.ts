/** The timeout of a command. It is suspended while the user is asked a question. */
import {sentence, type Text} from '../../entity/sentence.js'
import type {Clock, Timer} from '../../env/clock.js'
import {CodedError} from '../../errors/coded-error.js'

/** Suggests about five times the timeout that has run out. */
export function waitLonger(timeoutMs: number): Text {
  return sentence`wait longer with --timeout ${timeoutMs <= 12_000 ? '60s' : `${Math.ceil(timeoutMs / 12_000)}m`}`
}

export class CommandDeadline {
  readonly #timeout = new AbortController()
  readonly signal: AbortSignal = this.#timeout.signal
  #leftMs: number
  #startedAtMs = 0
  #timer: Timer | null = null

  /** `awaited` names the server whose answer is awaited, for the error text. */
  constructor(
    private readonly clock: Pick<Clock, 'nowMs' | 'after'>,
    private readonly timeoutMs: number,
    private readonly awaited: () => string,
  ) {
    this.#leftMs = timeoutMs
    this.#run()
  }

  /** The time that the command has left; null while the limit is suspended. */
  get leftMs(): number | null {
    if (this.#timer === null) return null
    return Math.max(0, this.#leftMs - (this.clock.nowMs() - this.#startedAtMs))
  }

  async suspendedFor<T>(question: () => Promise<T>): Promise<T> {
    this.cancel()
    this.#leftMs -= this.clock.nowMs() - this.#startedAtMs
    try {
      return await question()
    } finally {
      this.#run()
    }
  }

  cancel(): void {
    this.#timer?.cancel()
    this.#timer = null
  }

  #run(): void {
    this.#startedAtMs = this.clock.nowMs()
    this.#timer = this.clock.after(Math.max(0, this.#leftMs), () => {
      const detail = sentence`no response from ${this.awaited()} within ${this.timeoutMs} ms`
      this.#timeout.abort(new CodedError('TIMEOUT', detail, {outcome: 'unknown', hint: waitLonger(this.timeoutMs)}))
    })
  }
}
