/**
 * Carries raft messages between nodes. Each peer has one connection for heartbeats and votes and another one for
 * entries, so that bulk data never delays a heartbeat. Each connection carries messages only from the node that opened
 * it.
 *
 * - All messages to a peer in one turn of the event loop share one packet, whichever groups they belong to: the
 *   heartbeats of a thousand groups are one packet.
 * - Nothing is acknowledged or repeated here. `unreachable` reports that messages may have been lost.
 * - A peer must prove that it has the cluster's key, and name its cluster, before its messages are accepted.
 * - A connection that leads to another node than the one that is meant is closed, and the address is looked up again.
 *
 * Reading order: `wire-message.ts`, `line.ts`, this file.
 */
import type {NodeId} from '../../entity/ids.js'
import type {BrokenLink} from '../../entity/symptoms.js'
import type {Log} from '../../env/log.js'
import type {Connection, ConnectionEvents} from '../../env/net/connection.js'
import type {DialEnv} from '../../env/net/dial.js'
import {FrameKind} from '../../env/net/frame.js'
import {decodeIntroduction, type Introduction} from '../../env/net/introduction.js'
import {Listener} from '../../env/net/listener.js'
import type {Address} from '../../env/net/network.js'
import type {Tls} from '../../env/net/tls.js'
import {CodedError, toCodedError} from '../../errors/coded-error.js'
import type {RaftMessage} from '../../raft/message.js'
import {PeerLine} from './line.js'
import {decodePacket, type GroupMessage} from './wire-message.js'

const channels = ['heartbeat', 'replicate'] as const
export type RaftChannel = (typeof channels)[number]

export interface TransportOptions extends Introduction {
  readonly authKey: string
  /** Accepted from other nodes beside `authKey`. */
  readonly secondAuthKey?: string
  readonly listen: Readonly<Record<RaftChannel, Address>>
  readonly tls?: Tls | undefined
  /** Returns the addresses on which a node listens, according to the metadata; null if it is not registered. */
  resolve(node: NodeId): Readonly<Record<RaftChannel, Address>> | null
}

export interface TransportEvents {
  /** A message for this node from an authenticated peer. */
  received(message: GroupMessage): void
  /** Messages to the node may have been lost. */
  unreachable(node: NodeId): void
}

const connectTimeoutMs = 1_000
/** A peer is in use for this long after the last message to it. */
const inUseMs = 10_000
/** A connection counts as broken after this time, which covers several attempts at the longest back-off. */
const brokenMs = 3_000
/** A connection that delivers nothing is closed within this time. */
const breaksAgainMs = 15_000

interface Peer extends Readonly<Record<RaftChannel, PeerLine>> {
  sentAtMs: number
}

export class RaftTransport {
  readonly #listeners: Readonly<Record<RaftChannel, Listener>>
  readonly #peers = new Map<NodeId, Peer>()
  /** The sending node of each connection to the replicate port; null for heartbeats, and until the peer has identified itself. */
  readonly #incoming = new Map<Connection, NodeId | null>()

  constructor(
    private readonly env: DialEnv & {readonly log: Log},
    private readonly options: TransportOptions,
    private readonly events: TransportEvents,
  ) {
    const {cluster, node, authKey, secondAuthKey, listen, tls} = options
    const shared = {introduction: {cluster, node}, authKey, secondAuthKey, tls: tls?.listen}
    const listener = (channel: RaftChannel) => {
      const settings = {address: listen[channel], protocol: `raft.${channel}`, ...shared}
      return new Listener(env, settings, (connection, peer) => this.#accept(connection, peer, channel))
    }
    this.#listeners = {heartbeat: listener('heartbeat'), replicate: listener('replicate')}
  }

  /** Resolves with the ports once both are open. Throws PORT_TAKEN. */
  async start(): Promise<Readonly<Record<RaftChannel, number>>> {
    const {heartbeat, replicate} = this.#listeners
    return {heartbeat: await heartbeat.start(), replicate: await replicate.start()}
  }

  send(message: GroupMessage): void {
    const peer = this.#peer(message.message.to)
    peer.sentAtMs = this.env.clock.nowMs()
    peer[channelOf(message.message)].send(message)
  }

  /** The connections to other nodes that cannot be opened. */
  brokenLinks(): BrokenLink[] {
    const nowMs = this.env.clock.nowMs()
    return [...this.#peers].flatMap(([node_id, {heartbeat, replicate}]) =>
      channels.flatMap((channel) => {
        const [{failure}, other] = channel === 'heartbeat' ? [heartbeat, replicate] : [replicate, heartbeat]
        // If the other line has just opened, the peer has just come back.
        if (failure === null || nowMs - Math.max(failure.sinceMs, other.openedAtMs) < brokenMs) return []
        return [{node_id, channel, for_ms: Math.round(nowMs - failure.sinceMs), error: failure.reason}]
      }),
    )
  }

  /** Whether entries and their replies can travel in only one direction between this node and that one. */
  replicatesOneWay(node: NodeId): boolean {
    const {heartbeat, replicate} = this.#peers.get(node) ?? {}
    // Where only large packets are lost, each connection opens and then breaks, while that of the heartbeats lasts.
    const sinceMs = Math.max(heartbeat?.openedAtMs ?? 0, this.env.clock.nowMs() - breaksAgainMs)
    const reaches = replicate === undefined || (replicate.failure === null && replicate.brokeAtMs <= sinceMs)
    return reaches !== [...this.#incoming.values()].includes(node)
  }

  /** Idempotent. */
  stop(): void {
    for (const channel of channels) this.#listeners[channel].close()
    for (const peer of this.#peers.values()) for (const channel of channels) peer[channel].close()
    for (const connection of this.#incoming.keys()) connection.destroy()
  }

  #peer(id: NodeId): Peer {
    const known = this.#peers.get(id)
    if (known !== undefined) return known
    const {cluster, node, authKey, tls, resolve} = this.options
    const line = (channel: RaftChannel) =>
      new PeerLine(this.env, id, {
        authKey,
        cluster,
        connectTimeoutMs,
        introduction: {cluster, node},
        tls: tls?.dial,
        address: () => resolve(id)?.[channel] ?? null,
        lost: () => this.events.unreachable(id),
        isPeerInUse: () => this.env.clock.nowMs() - peer.sentAtMs < inUseMs,
      })
    const peer: Peer = {heartbeat: line('heartbeat'), replicate: line('replicate'), sentAtMs: 0}
    this.#peers.set(id, peer)
    return peer
  }

  #accept(connection: Connection, peer: string, channel: RaftChannel): ConnectionEvents {
    const {cluster, node} = this.options
    let from: NodeId | null = null
    this.#incoming.set(connection, null)
    return {
      frame: ({kind, payload}) => {
        try {
          if (kind === FrameKind.ping) return
          if (from === null) {
            from = senderOf(payload, cluster)
            if (channel === 'replicate') this.#incoming.set(connection, from)
            return
          }
          if (kind !== FrameKind.packet) throw new CodedError('RPC_PARAM_ERROR', `unknown frame type ${kind}`)
          for (const item of decodePacket(payload)) {
            // A peer of an earlier version does not check whom it has reached. It dials again if the connection closes.
            if (item.message.to !== node)
              throw new CodedError('RPC_PARAM_ERROR', `a message for node ${item.message.to} has reached node ${node}`)
            // a node must not send in the name of another
            if (item.message.from === from) this.events.received(item)
          }
        } catch (thrown) {
          this.env.log.warn('raft.peer.refused', {peer, reason: toCodedError(thrown).message})
          connection.destroy()
        }
      },
      closed: () => {
        this.#incoming.delete(connection)
      },
    }
  }
}

/** Throws AUTHENTICATION_FAILED unless the payload introduces a node of this cluster. */
function senderOf(payload: Buffer, cluster: string): NodeId {
  const sender = decodeIntroduction(payload)
  if (sender.cluster === cluster) return sender.node
  throw new CodedError(
    'AUTHENTICATION_FAILED',
    `the other node belongs to cluster ${sender.cluster}, this one to cluster ${cluster}`,
  )
}

/**
 * Entries and the replies to them are bulk data. All other messages keep a leader in office and must not wait behind
 * them.
 */
function channelOf({type}: RaftMessage): RaftChannel {
  switch (type) {
    case 'append':
    case 'append-accepted':
    case 'append-rejected':
    case 'snapshot':
      return 'replicate'
    default:
      return 'heartbeat'
  }
}
