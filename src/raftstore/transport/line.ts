/**
 * A one-way connection to a peer, which is opened when there is something to send, with a bounded queue in front of it.
 *
 * Nothing is repeated here, because raft repeats the messages that matter. Messages that do not fit into the queue, or
 * whose connection could not be opened, are dropped and reported to the owner. A peer that is slow, suspended or down
 * therefore costs a bounded amount of memory.
 *
 * A broken line is dialled again even without a message, for as long as the peer is in use, so that `failure` is current.
 */

import type {NodeId} from '../../entity/ids.js'
import type {Timer} from '../../env/clock.js'
import type {Log} from '../../env/log.js'
import {type Connection, outgoingBytesMax} from '../../env/net/connection.js'
import {type DialEnv, type DialOptions, dial} from '../../env/net/dial.js'
import {FrameKind} from '../../env/net/frame.js'
import {encodeIntroduction, type Introduction} from '../../env/net/introduction.js'
import type {Address} from '../../env/net/network.js'
import {redialPauseMs} from '../../env/tasks/back-off.js'
import {entryBytes} from '../../raft/entry.js'
import {encodePacket, type GroupMessage} from './wire-message.js'

/** Limit on the messages that wait for the end of the turn or for the connection. */
const queueMessagesMax = 50_000
/** Limit on the messages of one packet; it is small enough that other frames can be sent between two packets. */
const packetMessagesMax = 1_000
/** A packet ends once its entries have so many bytes, so that it stays below the receiver's frame limit. */
const packetBytesMax = 4 * 1024 * 1024

export interface LineOptions extends DialOptions {
  readonly introduction: Introduction
  /**
   * Called at each connection attempt, because a server may return under another address. Null while the address is
   * unknown.
   */
  address(): Address | null
  /** Some messages were dropped or may not have arrived. Called at most once in a turn of the event loop. */
  lost(): void
  isPeerInUse(): boolean
}

export interface LineFailure {
  readonly sinceMs: number
  readonly reason: string
}

export class PeerLine {
  #queue: GroupMessage[] = []
  #connection: Connection | null = null
  /** The address of the connection, if the node there has not said who it is. */
  #unproven: Address | null = null
  #dialing = false
  #failures = 0
  #lastReason: string | null = null
  #failure: LineFailure | null = null
  #openedAtMs = -Infinity
  #brokeAtMs = -Infinity
  #pause: Timer | null = null
  #isFlushScheduled = false
  #isLossScheduled = false
  #closed = false

  constructor(
    private readonly env: DialEnv & {readonly log: Log},
    private readonly peer: NodeId,
    private readonly options: LineOptions,
  ) {}

  /** Null unless the connection broke or could not be opened, and attempts to open it go on. */
  get failure(): LineFailure | null {
    return this.#failure
  }

  /** When the last connection was opened. */
  get openedAtMs(): number {
    return this.#openedAtMs
  }

  /** When the last connection broke. */
  get brokeAtMs(): number {
    return this.#brokeAtMs
  }

  /**
   * Sends the message at the end of this turn of the event loop, together with all others to this peer, or drops it.
   */
  send(message: GroupMessage): void {
    if (this.#closed) return
    if (this.#queue.length >= queueMessagesMax || this.#pause !== null) {
      this.#reportLoss()
      return
    }
    this.#queue.push(message)
    if (this.#isFlushScheduled) return
    this.#isFlushScheduled = true
    this.env.clock.soon(() => this.#flush())
  }

  close(): void {
    this.#closed = true
    this.#pause?.cancel()
    this.#connection?.destroy()
    this.#queue = []
  }

  #flush(): void {
    this.#isFlushScheduled = false
    if (this.#closed || this.#queue.length === 0) return
    if (this.#connection === null) {
      if (!this.#dialing) void this.#dial()
      return
    }
    if (this.#hasMoved()) {
      this.#connection.destroy(new Error('it has registered another address'))
      return
    }
    if (this.#connection.outgoingBytes > outgoingBytesMax) {
      this.#drop('the other node does not read its messages')
      return
    }
    const queue = this.#queue
    this.#queue = []
    for (const packet of packetsOf(queue)) this.#connection.send(0, FrameKind.packet, encodePacket(packet))
  }

  /** Whether the connection may lead to another node: one of an earlier version drops messages that are not for it. */
  #hasMoved(): boolean {
    if (this.#unproven === null) return false
    const {host, port} = this.options.address() ?? this.#unproven
    return host !== this.#unproven.host || port !== this.#unproven.port
  }

  async #dial(): Promise<void> {
    const address = this.options.address()
    if (address === null) return this.#drop('its address is unknown')
    this.#dialing = true
    try {
      const {connection, isIdentified} = await dial(this.env, {node: this.peer, ...address}, this.options, {
        // the listening side sends no messages on this connection
        frame: () => {},
        closed: (cause) => this.#disconnected(cause),
      })
      if (this.#closed) return connection.destroy()
      connection.send(0, FrameKind.hello, encodeIntroduction(this.options.introduction))
      this.#connection = connection
      this.#unproven = isIdentified ? null : address
      this.#failures = 0
      this.#lastReason = null
      this.#failure = null
      this.#openedAtMs = this.env.clock.nowMs()
      this.#flush()
    } catch (thrown) {
      this.#drop((thrown as Error).message)
    } finally {
      this.#dialing = false
    }
  }

  #disconnected(cause: Error | null): void {
    this.#connection = null
    this.#brokeAtMs = this.env.clock.nowMs()
    if (this.#closed) return
    this.#reportLoss()
    this.#drop(cause?.message ?? 'the other node closed the connection')
  }

  /**
   * Drops the queued messages, and pauses before the next connection attempt. The pause doubles after each consecutive
   * failure.
   */
  #drop(reason: string): void {
    if (this.#queue.length > 0) this.#reportLoss()
    this.#queue = []
    if (this.#connection === null) this.#failure = {sinceMs: this.#failure?.sinceMs ?? this.env.clock.nowMs(), reason}
    if (reason !== this.#lastReason) this.env.log.warn('raft.peer.lost', {peer: this.peer, reason})
    this.#lastReason = reason
    this.#pause?.cancel()
    this.#pause = this.env.clock.after(redialPauseMs(this.#failures++, this.env.random), () => {
      this.#pause = null
      if (this.#closed || this.#connection !== null || this.#dialing) return
      if (this.options.isPeerInUse()) void this.#dial()
      else this.#failure = null
    })
  }

  #reportLoss(): void {
    if (this.#isLossScheduled) return
    this.#isLossScheduled = true
    this.env.clock.soon(() => {
      this.#isLossScheduled = false
      if (!this.#closed) this.options.lost()
    })
  }
}

function* packetsOf(queue: readonly GroupMessage[]): Generator<readonly GroupMessage[]> {
  let packet: GroupMessage[] = []
  let bytes = 0
  for (const one of queue) {
    if (packet.length === packetMessagesMax || bytes >= packetBytesMax) {
      yield packet
      packet = []
      bytes = 0
    }
    packet.push(one)
    if (one.message.type === 'append') for (const entry of one.message.entries) bytes += entryBytes(entry)
  }
  yield packet
}
