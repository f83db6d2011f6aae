/**
 * Chooses the replicas that a call asks, and their order.
 *
 * A node that could not be reached is asked last for a while, but it is not left out. If no other node is left, asking
 * it in vain costs one connection, while not asking it would cost the answer.
 */
import type {NodeId} from '../entity/ids.js'
import {type Partition, ReplicaState} from '../entity/partition.js'
import type {Server} from '../entity/server.js'
import type {Clock} from '../env/clock.js'
import type {NodePlace} from '../env/net/introduction.js'
import type {LiveView} from '../meta/live-view.js'

export const loadBalances = ['leader', 'not_leader', 'random', 'least_connection', 'nearest_connection'] as const
export type LoadBalance = (typeof loadBalances)[number]

export interface ReplicaChoiceOptions {
  /** `global.raft_consistent`: replicas that are behind do not serve reads. */
  readonly raftConsistent: boolean
  /** This host's zone (`VEARCH_HOST_ZONE`), for `nearest_connection`. */
  readonly hostZone: string
  /** The partition servers in the router's process. */
  readonly ownServers?: readonly NodePlace[]
}

const faultyMs = 30_000
/** Up to this many calls in flight, their number says nothing about a server's load. */
const busyFrom = 10

/** An unknown or empty name means `random`. */
export function readLoadBalance(name: string): LoadBalance {
  return loadBalances.find((known) => known === name) ?? 'random'
}

export class ReplicaChoice {
  readonly #faultyUntilMs = new Map<NodeId, number>()
  readonly #inFlight = new Map<NodeId, number>()
  /** A search asks every partition, so one counter for all of them would give each the same replica every time. */
  readonly #turns = new WeakMap<Partition, number>()

  constructor(
    private readonly view: LiveView,
    private readonly clock: Clock,
    private readonly options: ReplicaChoiceOptions,
  ) {}

  /** The live servers that hold the partition, in the order in which to ask them. */
  forRead(partition: Partition, loadBalance: Exclude<LoadBalance, 'leader'>): readonly Server[] {
    const servers = this.#live(partition).filter(({name}) => this.#mayRead(partition, name, loadBalance))
    return servers.length < 2 ? servers : this.#faultyLast(this.#ordered(partition, servers, loadBalance))
  }

  /** The leader comes first. The other replicas can name a new leader if it has changed. */
  forWrite(partition: Partition): readonly Server[] {
    const rank = ({name}: Server) => (name === partition.leader_name ? 0 : 1)
    return this.#faultyLast(this.#live(partition).sort((a, b) => rank(a) - rank(b)))
  }

  markFaulty(node: NodeId): void {
    this.#faultyUntilMs.set(node, this.clock.nowMs() + faultyMs)
  }

  /** Whether the last call did not reach the node, a short while ago. */
  isFaulty(node: NodeId): boolean {
    return (this.#faultyUntilMs.get(node) ?? -1) > this.clock.nowMs()
  }

  markReached(node: NodeId): void {
    this.#faultyUntilMs.delete(node)
  }

  /** Counts a call to the node when it begins, and when it ends. */
  count(node: NodeId, change: 1 | -1): void {
    this.#inFlight.set(node, this.#calls(node) + change)
  }

  #ordered(partition: Partition, servers: readonly Server[], loadBalance: LoadBalance): readonly Server[] {
    const turns = this.#turns.get(partition) ?? 0
    this.#turns.set(partition, turns + 1)
    const turn = turns % servers.length
    const inTurn = [...servers.slice(turn), ...servers.slice(0, turn)]
    if (loadBalance === 'nearest_connection') {
      const distance = ({host_zone}: Server) => (host_zone === this.options.hostZone ? 0 : 1)
      inTurn.sort((a, b) => distance(a) - distance(b))
    }
    const isBusy = loadBalance === 'least_connection' && inTurn.some(({name}) => this.#calls(name) > busyFrom)
    return isBusy ? inTurn.sort((a, b) => this.#calls(a.name) - this.#calls(b.name)) : this.#ownFirst(inTurn)
  }

  /**
   * If the first server is on this machine, a replica in this process goes before it: both search on the same cores, and a
   * direct call costs less than an rpc. The share of reads that each machine gets stays the same.
   */
  #ownFirst(servers: readonly Server[]): readonly Server[] {
    const isOwn = (name: NodeId) => this.options.ownServers?.some(({node}) => node === name)
    const own = servers.find(({name, ip}) => ip === servers[0]?.ip && isOwn(name))
    return own === undefined ? servers : [own, ...servers.filter((server) => server !== own)]
  }

  #live({replicas = []}: Partition): Server[] {
    return replicas.map((node) => this.view.servers.get(node)).filter((server) => server !== undefined)
  }

  #mayRead({leader_name: leader, status}: Partition, node: NodeId, loadBalance: LoadBalance): boolean {
    if (loadBalance === 'not_leader' && node === leader) return false
    return !this.options.raftConsistent || status?.[node] !== ReplicaState.notReady
  }

  #faultyLast(servers: readonly Server[]): readonly Server[] {
    const isFaulty = ({name}: Server) => this.isFaulty(name)
    return [...servers.filter((server) => !isFaulty(server)), ...servers.filter(isFaulty)]
  }

  #calls(node: NodeId): number {
    return this.#inFlight.get(node) ?? 0
  }
}
