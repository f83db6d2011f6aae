/**
 * All raft groups of a node. They share one timer, one transport and, through their logs, one disk.
 *
 * All groups tick in the same turn of the event loop, so their heartbeats to a peer leave in one packet. This keeps the
 * cost of an idle group low.
 */
import type {NodeId, PartitionId} from '../entity/ids.js'
import type {BrokenLink} from '../entity/symptoms.js'
import type {Timer} from '../env/clock.js'
import type {Env} from '../env/env.js'
import {assert} from '../errors/assert.js'
import type {RaftMessage} from '../raft/message.js'
import type {TickSchedule} from './group/core-config.js'
import type {RaftReplica} from './group/raft-replica.js'
import {type RaftChannel, RaftTransport, type TransportOptions} from './transport/transport.js'

export interface RaftHostOptions extends TransportOptions {
  /** The setting `ps.heartbeat_interval`. */
  readonly heartbeatMs: number
}

/** A follower campaigns when it has heard nothing for two heartbeat intervals plus a random time of up to two more. */
const ticksPerHeartbeat = 5
const electionHeartbeats = 2

type Member = Pick<RaftReplica<unknown>, 'group' | 'tick' | 'step' | 'unreachable'>

export class RaftHost {
  readonly tickSchedule: TickSchedule = {
    heartbeatTicks: ticksPerHeartbeat,
    electionTicks: ticksPerHeartbeat * electionHeartbeats,
    phase: () => this.#ticks % ticksPerHeartbeat,
  }
  readonly #members = new Map<PartitionId, Member>()
  readonly #transport: RaftTransport
  #ticks = 0
  #nextTick: Timer | null = null
  #isStopped = false

  constructor(
    private readonly env: Pick<Env, 'clock' | 'random' | 'network' | 'log'>,
    private readonly options: RaftHostOptions,
  ) {
    this.#transport = new RaftTransport(env, options, {
      received: ({group, message}) => {
        // The message is for a node that had this address before; this node must not answer in its name.
        if (message.to !== options.node) return
        // The group may not be open yet or may have been removed. The message is dropped, and the sender repeats what
        // matters.
        this.#members.get(group)?.step(message)
      },
      unreachable: (node) => {
        for (const member of this.#members.values()) member.unreachable(node)
      },
    })
  }

  /** Resolves with the ports once both are open. Throws PORT_TAKEN. */
  async start(): Promise<Readonly<Record<RaftChannel, number>>> {
    const ports = await this.#transport.start()
    this.#tickAt(this.env.clock.nowMs() + this.#tickMs)
    return ports
  }

  add(member: Member): void {
    assert(!this.#members.has(member.group), 'one member of a group on a node')
    this.#members.set(member.group, member)
  }

  remove(group: PartitionId): void {
    this.#members.delete(group)
  }

  send(group: PartitionId, message: RaftMessage): void {
    this.#transport.send({group, message})
  }

  brokenLinks(): BrokenLink[] {
    return this.#transport.brokenLinks()
  }

  replicatesOneWay(node: NodeId): boolean {
    return this.#transport.replicatesOneWay(node)
  }

  /** Idempotent. */
  async stop(): Promise<void> {
    this.#isStopped = true
    this.#nextTick?.cancel()
    this.#transport.stop()
  }

  /**
   * A process that was suspended does not make up for missed ticks, because it could not receive heartbeats meanwhile.
   */
  #tickAt(dueMs: number): void {
    const {clock} = this.env
    if (this.#isStopped) return
    this.#nextTick = clock.after(dueMs - clock.nowMs(), () => {
      this.#tickAt(Math.max(dueMs + this.#tickMs, clock.nowMs()))
      this.#ticks += 1
      for (const member of this.#members.values()) member.tick()
    })
  }

  get #tickMs(): number {
    return this.options.heartbeatMs / ticksPerHeartbeat
  }
}
