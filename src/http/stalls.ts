/**
 * Drops the requests whose clients have given up while this process was frozen or busy. Node reads a request before the close that
 * follows it, so an old write would otherwise be made over newer ones.
 *
 * At other times nothing is checked: that would delay every request, and fail clients that send and close at once.
 */
import type {IncomingMessage} from 'node:http'
import {type Clock, nextTurn, type Timer} from '../env/clock.js'
import {paramFault} from './envelope.js'

const tickMs = 1_000
const stallMs = 2 * tickMs
/** The time for reading what has waited in the sockets. */
const backlogMs = 10_000

export class Stalls {
  #ranAtMs = Infinity
  #endedAtMs = -Infinity
  #timer: Timer | undefined

  constructor(private readonly clock: Clock) {}

  /** Samples the clock every tick until `stop`, so that idle time is not taken for a stall. */
  watch(): void {
    this.wasRecent()
    this.#timer = this.clock.after(tickMs, () => this.watch())
  }

  stop(): void {
    this.#timer?.cancel()
  }

  /** Whether a stall has ended within the last `backlogMs`. */
  wasRecent(): boolean {
    const nowMs = this.clock.nowMs()
    if (nowMs - this.#ranAtMs > stallMs) this.#endedAtMs = nowMs
    this.#ranAtMs = nowMs
    return nowMs - this.#endedAtMs < backlogMs
  }

  /** Throws if the client has closed the connection after the body, which must have been read. */
  async requireClient({socket}: IncomingMessage): Promise<void> {
    // Sockets are polled again between the ends of two turns.
    await nextTurn(this.clock)
    await nextTurn(this.clock)
    if (!socket.readable) throw paramFault(400, 'the client gave up while the server was stalled')
  }
}
