/**
 * Answers calls from other nodes. Requests run concurrently, with bounds per connection and in total. A request beyond a
 * bound is refused at once with SERVICE_UNAVAILABLE, which the caller may retry. No input from a peer ends the process.
 */
import type {Env} from '../env/env.js'
import {Listener, type ListenerOptions} from '../env/net/listener.js'
import {type RpcHandlers, RpcSession, type SessionHost} from './session.js'

export interface RpcServerOptions extends Omit<ListenerOptions, 'address' | 'protocol'> {
  readonly host: string
  /** 0 chooses a free port. */
  readonly port: number
  readonly handlers: RpcHandlers
  readonly inFlightMax?: number
  readonly inFlightPerConnectionMax?: number
}

const inFlightMaxDefault = 10_000
const inFlightPerConnectionMaxDefault = 4_000
/** How long `stop` waits for requests under way, and then for their answers to be sent. */
const drainTimeoutMs = 5_000
const closeTimeoutMs = 1_000

export class RpcServer {
  readonly #sessions = new Set<RpcSession>()
  readonly #listener: Listener
  #inFlight = 0
  #stopping: Promise<void> | null = null
  /** Called whenever a request or a connection has ended. */
  #onEnded: () => void = () => {}

  constructor(
    private readonly env: Pick<Env, 'clock' | 'random' | 'network' | 'log'>,
    private readonly options: RpcServerOptions,
  ) {
    const sessionHost: SessionHost = {
      env,
      handlers: options.handlers,
      inFlightMax: options.inFlightPerConnectionMax ?? inFlightPerConnectionMaxDefault,
      admit: () => this.#admit(),
      release: () => {
        this.#inFlight -= 1
        this.#onEnded()
      },
      closed: (session) => {
        this.#sessions.delete(session)
        this.#onEnded()
      },
    }
    const {host, port, introduction, authKey, secondAuthKey, tls} = options
    const settings = {address: {host, port}, introduction, authKey, secondAuthKey, tls, protocol: 'rpc'}
    this.#listener = new Listener(env, settings, (connection) => {
      const session = new RpcSession(connection, sessionHost)
      this.#sessions.add(session)
      return session
    })
  }

  /** Resolves with the port when it is open. Throws PORT_TAKEN. */
  start(): Promise<number> {
    return this.#listener.start()
  }

  /** Refuses new requests, waits for those under way up to a limit, then closes. Idempotent. */
  stop(): Promise<void> {
    this.#stopping ??= this.#stop()
    return this.#stopping
  }

  async #stop(): Promise<void> {
    this.#listener.close()
    await this.#whenDone(() => this.#inFlight === 0, drainTimeoutMs)
    for (const session of this.#sessions) session.end()
    await this.#whenDone(() => this.#sessions.size === 0, closeTimeoutMs)
    for (const session of this.#sessions) session.connection.destroy()
    await this.#whenDone(() => this.#sessions.size === 0, closeTimeoutMs)
  }

  #admit(): string | null {
    if (this.#stopping !== null) return 'the server is stopping'
    const max = this.options.inFlightMax ?? inFlightMaxDefault
    if (this.#inFlight >= max) return `too many calls: ${this.#inFlight} are already running`
    this.#inFlight += 1
    return null
  }

  #whenDone(done: () => boolean, timeoutMs: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = this.env.clock.after(timeoutMs, resolve)
      this.#onEnded = () => {
        if (!done()) return
        timer.cancel()
        resolve()
      }
      this.#onEnded()
    })
  }
}
