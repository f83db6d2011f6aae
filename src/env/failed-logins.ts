/**
 * Logs failed logins and delays their answers.
 *
 * Only the answer to a wrong password waits, on a timer. Nobody is locked out, because an attacker could then lock out the owner of
 * an account, and everybody who shares its address. The guesses of one client for one user are answered one after the other, so
 * more connections gain little. A client that repeats one wrong password is not guessing, and its answers do not wait for each
 * other.
 */
import {createHmac} from 'node:crypto'
import type {Clock} from './clock.js'
import type {Log} from './log.js'
import type {Random} from './random.js'

export interface FailedLogin {
  readonly client: string
  /** Null if there is no such user. The name is not logged then, because it may be a password in the wrong field. */
  readonly user: string | null
  /** The attempted password. It is neither logged nor stored. */
  readonly guess: string
}

/** The response delay for the first, second … consecutive failure. The last value applies to all further ones. */
const pausesMs = [0, 50, 100, 200, 400, 500]
/** Below the default timeout of a request, so that the client still learns what was wrong. */
const delayMsMax = 8_000
/** Failures are consecutive if they are at most this far apart. */
const forgetMs = 60_000
const seriesMax = 4_096
const linesPerMinuteMax = 60

/** The consecutive failures of one client for one user. */
interface Series {
  readonly failures: number
  readonly guessDigest: string
  /** When the last of these failures is answered. */
  readonly answeredAtMs: number
}

export class FailedLogins {
  /** Ordered by last failure, oldest first. */
  readonly #series = new Map<string, Series>()
  readonly #digestKey: Uint8Array
  #minute = {endsAtMs: Number.NEGATIVE_INFINITY, lines: 0}
  #linesLeftOut = 0

  constructor(private readonly env: {readonly clock: Clock; readonly log: Log; readonly random: Random}) {
    this.#digestKey = env.random.bytes(32)
  }

  /** Resolves when the refusal may be sent. */
  async add({client, user, guess}: FailedLogin): Promise<void> {
    const {clock} = this.env
    const nowMs = clock.nowMs()
    const key = JSON.stringify([client, user])
    const last = this.#series.get(key)
    const before = last !== undefined && nowMs - last.answeredAtMs <= forgetMs ? last : null
    const failures = (before?.failures ?? 0) + 1
    const guessDigest = createHmac('sha256', this.#digestKey).update(guess).digest('base64')
    const busyMs = Math.max(0, (before?.answeredAtMs ?? nowMs) - nowMs)
    const pauseMs = pausesMs[Math.min(failures, pausesMs.length) - 1] ?? 0
    const delayMs = Math.min(pauseMs + (before?.guessDigest === guessDigest ? 0 : busyMs), delayMsMax)
    this.#series.delete(key)
    this.#series.set(key, {failures, guessDigest, answeredAtMs: nowMs + Math.max(busyMs, delayMs)})
    if (this.#series.size > seriesMax) this.#series.delete(this.#series.keys().next().value ?? '')
    if (Number.isInteger(Math.log2(failures))) this.#write({client, user, failures}, nowMs)
    if (delayMs > 0) await new Promise<void>((resolve) => clock.after(delayMs, resolve))
  }

  #write(fields: {client: string; user: string | null; failures: number}, nowMs: number): void {
    if (nowMs >= this.#minute.endsAtMs) this.#minute = {endsAtMs: nowMs + 60_000, lines: 0}
    if (++this.#minute.lines > linesPerMinuteMax) {
      this.#linesLeftOut++
      return
    }
    const linesLeftOut = this.#linesLeftOut
    this.#linesLeftOut = 0
    this.env.log.warn('auth.login.failed', linesLeftOut === 0 ? fields : {linesLeftOut, ...fields})
  }
}
