/**
 * The connection to one server, which is opened when it is first needed and again after it was lost, and a bound on the
 * calls in flight.
 */

import {type DialEnv, type DialOptions, notSent} from '../env/net/dial.js'
import type {NodePlace} from '../env/net/introduction.js'
import {redialPauseMs} from '../env/tasks/back-off.js'
import {type CodedError, toCodedError} from '../errors/coded-error.js'
import {canceled, Link, timedOut} from './link.js'
import type {PsCallOptions} from './ps-api.js'

export interface PeerOptions extends DialOptions {
  /** The most calls to one server that may be under way at once. A further call is refused at once. */
  readonly inFlightMax: number
}

export class Peer {
  #inFlight = 0
  #link: Link | null = null
  #dialing: Promise<Link> | null = null
  #failures = 0
  #lastFailure: CodedError | null = null
  /** How long the attempt of `#lastFailure` took. */
  #failedAfterMs = 0
  #retryAtMs = 0
  #closed = false

  constructor(
    private readonly env: DialEnv,
    private readonly address: NodePlace,
    private readonly options: PeerOptions,
  ) {}

  async call(method: string, body: unknown, options: PsCallOptions): Promise<unknown> {
    if (options.signal?.aborted) throw canceled(method, 'rejected', options.signal.reason)
    if (this.#inFlight >= this.options.inFlightMax)
      throw notSent(this.address, `too many calls: ${this.#inFlight} are already running`)
    this.#inFlight += 1
    try {
      if (this.#link !== null) return await this.#link.request(method, body, options)
      // A ping asks how the server is now: a master places no replica on one that fails it.
      if (method === 'ping') this.#retryAtMs = 0
      const startMs = this.env.clock.nowMs()
      const link = await this.#whileWaiting(this.#dial(), method, options)
      const timeoutMs = options.timeoutMs - (this.env.clock.nowMs() - startMs)
      return await link.request(method, body, {...options, timeoutMs})
    } finally {
      this.#inFlight -= 1
    }
  }

  close(): void {
    this.#closed = true
    this.#link?.close()
  }

  /** Callers that need the connection at the same time share one attempt. */
  #dial(): Promise<Link> {
    this.#dialing ??= this.#connect().finally(() => {
      this.#dialing = null
    })
    return this.#dialing
  }

  async #connect(): Promise<Link> {
    const {clock, random} = this.env
    if (this.#lastFailure !== null && clock.nowMs() < this.#retryAtMs) throw this.#lastFailure
    const startMs = clock.nowMs()
    try {
      const link = await Link.open(this.env, this.address, this.options, (closed) => {
        if (this.#link === closed) this.#link = null
      })
      if (this.#closed) {
        link.close()
        throw notSent(this.address, 'the connection to the servers is closed')
      }
      this.#link = link
      this.#lastFailure = null
      this.#failures = 0
      return link
    } catch (thrown) {
      this.#lastFailure = toCodedError(thrown)
      this.#failedAfterMs = clock.nowMs() - startMs
      this.#retryAtMs = clock.nowMs() + redialPauseMs(this.#failures++, random)
      throw this.#lastFailure
    }
  }

  /**
   * Waits for a connection, but no longer than the call itself may take. A ping that is shorter than the last failed
   * attempt would never see one end, so it gives the reason of that one.
   */
  #whileWaiting(link: Promise<Link>, method: string, {timeoutMs, signal}: PsCallOptions): Promise<Link> {
    return new Promise((resolve, reject) => {
      const earlier = method === 'ping' && this.#failedAfterMs > timeoutMs ? this.#lastFailure : null
      const timer = this.env.clock.after(timeoutMs, () => reject(earlier ?? timedOut(method, timeoutMs, 'rejected')))
      const onAbort = (): void => reject(canceled(method, 'rejected', signal?.reason))
      signal?.addEventListener('abort', onAbort, {once: true})
      link.then(resolve, reject).finally(() => {
        timer.cancel()
        signal?.removeEventListener('abort', onAbort)
      })
    })
  }
}
