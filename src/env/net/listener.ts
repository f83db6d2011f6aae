/** Accepts connections on a port, and performs the server's side of the handshake. */
import {CodedError, toCodedError} from '../../errors/coded-error.js'
import type {Log} from '../log.js'
import {Connection, type ConnectionEvents} from './connection.js'
import type {DialEnv} from './dial.js'
import {type Frame, FrameKind} from './frame.js'
import {encodeConclusion, encodeGreeting, encodeRefusal, newNonce, verifyAnswer} from './handshake.js'
import {encodeIntroduction, type Introduction} from './introduction.js'
import type {Address, Listening, Stream, TlsListenOptions} from './network.js'

export interface ListenerOptions {
  readonly address: Address
  /** Sent to each client after the handshake. Without it, the listener behaves like one of an earlier version. */
  readonly introduction?: Introduction | undefined
  readonly authKey: string
  /** Clients may have this key instead; empty or absent for none. */
  readonly secondAuthKey?: string | undefined
  readonly tls?: TlsListenOptions | undefined
  /** The protocol's name in log events: `rpc`, `raft`. */
  readonly protocol: string
}

/** Takes over an authenticated connection and returns the handlers for its events. */
export type OnConnection = (connection: Connection, peer: string) => ConnectionEvents

const connectionsMax = 10_000
const handshakeTimeoutMs = 5_000

export class Listener {
  readonly #unauthenticated = new Set<Connection>()
  #listening: Listening | null = null
  #closed = false

  constructor(
    private readonly env: DialEnv & {readonly log: Log},
    private readonly options: ListenerOptions,
    private readonly onConnection: OnConnection,
  ) {}

  /** Resolves with the port once it is open. Throws PORT_TAKEN. */
  async start(): Promise<number> {
    const {address, tls} = this.options
    const onTrouble = (error: Error) => this.#warn('trouble', {reason: error.message})
    this.#listening = await this.env.network.listen(address, {tls, connectionsMax, onTrouble}, (stream) =>
      this.#accept(stream),
    )
    return this.#listening.port
  }

  /**
   * Stops accepting connections and closes the unauthenticated ones; authenticated connections belong to their owners.
   * Idempotent.
   */
  close(): void {
    this.#closed = true
    void this.#listening?.close()
    for (const connection of this.#unauthenticated) connection.destroy()
  }

  #accept(stream: Stream): void {
    if (this.#closed) return void stream.destroy()
    const peer = `${stream.remoteAddress}:${stream.remotePort}`
    const nonce = newNonce(this.env.random)
    let events: ConnectionEvents | null = null
    const connection = new Connection(stream, this.env.clock, {
      frame: (frame) => {
        if (events !== null) events.frame(frame)
        else if (this.#shakeHands(connection, nonce, frame, peer)) {
          timer.cancel()
          this.#unauthenticated.delete(connection)
          events = this.onConnection(connection, peer)
        }
      },
      closed: (cause) => {
        timer.cancel()
        this.#unauthenticated.delete(connection)
        if (cause !== null) this.#warn('dropped', {peer, reason: cause.message})
        events?.closed(cause)
      },
    })
    this.#unauthenticated.add(connection)
    const timer = this.env.clock.after(handshakeTimeoutMs, () =>
      connection.destroy(new CodedError('TIMEOUT', 'the client did not authenticate itself in time')),
    )
    connection.send(0, FrameKind.hello, encodeGreeting(nonce))
  }

  /** Returns whether the peer is authenticated. If not, sends it the reason and closes the connection. */
  #shakeHands(connection: Connection, nonce: Uint8Array, {kind, payload}: Frame, peer: string): boolean {
    const {authKey, secondAuthKey, introduction} = this.options
    try {
      if (kind !== FrameKind.hello)
        throw new CodedError('AUTHENTICATION_FAILED', 'the client did not authenticate itself')
      const {client, key} = verifyAnswer(secondAuthKey ? [authKey, secondAuthKey] : [authKey], nonce, payload)
      connection.send(0, FrameKind.hello, encodeConclusion(key, {server: nonce, client}))
    } catch (thrown) {
      const error = toCodedError(thrown)
      this.#warn('refused', {peer, reason: error.message})
      connection.send(0, FrameKind.error, encodeRefusal(error))
      connection.end()
      return false
    }
    // Clients of earlier versions ignore this frame.
    if (introduction !== undefined) connection.send(0, FrameKind.hello, encodeIntroduction(introduction))
    connection.trust()
    return true
  }

  #warn(event: string, fields: Readonly<Record<string, unknown>>): void {
    this.env.log.warn(`${this.options.protocol}.peer.${event}`, fields)
  }
}
