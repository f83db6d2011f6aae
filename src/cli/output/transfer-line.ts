/** Shows on stderr how far a long transfer is: one line that is replaced on a terminal, or a line now and then in a log. */
import type {Clock} from '../../env/clock.js'
import {notify} from './output.js'

const everyMs = {terminal: 200, log: 10_000}

export interface TransferState {
  readonly name: string
  /** What was done so far, and in which unit. */
  readonly done: number
  readonly unit: string
  /** Between 0 and 1; null if the end is not known. */
  readonly share: number | null
}

export class TransferLine {
  readonly #isTerminal = process.stderr.isTTY === true
  #startedAtMs = 0
  #shownAtMs: number
  #first: TransferState | null = null

  constructor(private readonly clock: Clock) {
    this.#shownAtMs = clock.nowMs()
  }

  show(state: TransferState): void {
    const now = this.clock.nowMs()
    if (this.#first?.name !== state.name) {
      this.#first = state
      this.#startedAtMs = now
    }
    if (now - this.#shownAtMs < (this.#isTerminal ? everyMs.terminal : everyMs.log)) return
    this.#shownAtMs = now
    const text = this.#text(state, now)
    if (this.#isTerminal) process.stderr.write(`\r\x1b[K${text}`)
    else notify(text)
  }

  /** Removes the line that is being replaced. */
  end(): void {
    if (this.#isTerminal) process.stderr.write('\r\x1b[K')
  }

  #text({name, done, unit, share}: TransferState, now: number): string {
    const seconds = Math.max(0.001, (now - this.#startedAtMs) / 1_000)
    const rate = Math.round((done - (this.#first?.done ?? 0)) / seconds)
    const begun = this.#first?.share ?? 0
    const percent = share === null ? '' : `${Math.floor(share * 100)} %, `
    const left =
      share === null || share <= begun ? '' : `, ${durationText((seconds * (1 - share)) / (share - begun))} left`
    return `${name}: ${percent}${done} ${unit}, ${rate} per second${left}`
  }
}

function durationText(seconds: number): string {
  const [whole, minutes] = [Math.round(seconds), Math.round(seconds / 60)]
  if (whole < 60) return `${whole} s`
  return minutes < 60 ? `${minutes} min` : `${Math.floor(minutes / 60)} h ${minutes % 60} min`
}
