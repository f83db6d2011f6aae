/**
 * Balances the load of the servers of one pool. Partitions are moved one by one from the fullest server to the
 * emptiest eligible one, as long as that improves the balance. The score is the excess of the fullest server over the
 * average: 0 is perfectly even, 0.5 is half above the average.
 */

import type {NodeId} from '../../../entity/ids.js'
import {addTo} from '../../../entity/maps.js'
import {CodedError} from '../../../errors/coded-error.js'
import {type ClusterSnapshot, spaceName} from '../../snapshot/cluster-snapshot.js'
import {docsOf, type ObservedPartition, sizeOf} from '../../snapshot/observed-partition.js'
import {Candidates, type PartitionPlacement, presentPlacement} from './candidates.js'
import {guardReplicaSet} from './guards.js'

export const rebalanceMeasures = ['count', 'docs', 'bytes', 'leaders'] as const
export type RebalanceMeasure = (typeof rebalanceMeasures)[number]

export function poolsOf({metadata}: ClusterSnapshot): ReadonlyMap<string, readonly NodeId[]> {
  const pools = new Map<string, NodeId[]>()
  for (const [node, {value}] of metadata.servers) if (!value.private) addTo(pools, value.resource_name, node)
  return pools
}

/** The state on which moves are made. */
export interface Moves {
  readonly snapshot: ClusterSnapshot
  readonly candidates: Candidates
  /** After the moves so far. */
  placementOf(observed: ObservedPartition): PartitionPlacement
  /** Moves a replica, or the leadership. Returns false if a guard refuses. */
  move(observed: ObservedPartition, from: NodeId, to: NodeId): boolean
}

/** Whether a move is possible that improves the balance of these servers. */
export function canImprove(snapshot: ClusterSnapshot, nodes: readonly NodeId[], by: RebalanceMeasure): boolean {
  const candidates = new Candidates(snapshot)
  const move: Moves['move'] = (observed, remove, add) => {
    if (by === 'leaders') return true
    try {
      guardReplicaSet(observed, presentPlacement(observed), {add, remove}, {snapshot, candidates, force: new Set()})
      return true
    } catch (thrown) {
      if (thrown instanceof CodedError) return false
      throw thrown
    }
  }
  return new Balance({snapshot, candidates, placementOf: presentPlacement, move}, nodes, by, null).improve()
}

export class Balance {
  readonly #load = new Map<NodeId, number>()
  readonly #held = new Map<NodeId, Map<ObservedPartition, number>>()

  constructor(
    private readonly moves: Moves,
    nodes: readonly NodeId[],
    private readonly by: RebalanceMeasure,
    space: string | null,
  ) {
    for (const node of nodes) {
      this.#load.set(node, 0)
      this.#held.set(node, new Map())
    }
    for (const observed of moves.snapshot.partitions.values()) {
      if (observed.listing === null) continue
      const placement = moves.placementOf(observed)
      const weight = weightOf(observed, by)
      const holders = by === 'leaders' ? (placement.leader === null ? [] : [placement.leader]) : placement.replicas
      // Partitions of other spaces count towards the load but are not moved.
      const isWanted = space === null || spaceName(moves.snapshot, observed.listing.space.value) === space
      for (const node of holders.filter((holder) => this.#load.has(holder))) {
        this.#load.set(node, this.#loadOf(node) + weight)
        if (isWanted) this.#held.get(node)?.set(observed, weight)
      }
    }
  }

  get score(): number {
    const loads = [...this.#load.values()]
    const average = loads.reduce((sum, load) => sum + load, 0) / loads.length
    return average > 0 ? Math.max(...loads) / average - 1 : 0
  }

  #loadOf(node: NodeId): number {
    return this.#load.get(node) ?? 0
  }

  loads(): ReadonlyMap<NodeId, number> {
    return new Map(this.#load)
  }

  /**
   * Moves one partition from the fullest node, if the receiving node then stays below the load that the fullest had.
   */
  improve(): boolean {
    const [most] = [...this.#load].sort(([a, left], [b, right]) => right - left || a - b)
    if (most === undefined) return false
    const [from, load] = most
    // Moving the heaviest partitions first needs the fewest moves.
    const heaviest = [...(this.#held.get(from) ?? [])].sort(([a, left], [b, right]) => right - left || a.id - b.id)
    for (const [partition, weight] of heaviest) {
      const to = this.#targetOf(partition, from, load - weight)
      if (to === null || weight === 0 || !this.moves.move(partition, from, to)) continue
      this.#load.set(from, load - weight)
      this.#load.set(to, this.#loadOf(to) + weight)
      this.#held.get(from)?.delete(partition)
      this.#held.get(to)?.set(partition, weight)
      return true
    }
    return false
  }

  /** The emptiest eligible node whose load is below what the giving node would keep. */
  #targetOf(observed: ObservedPartition, from: NodeId, kept: number): NodeId | null {
    const {candidates} = this.moves
    const placement = this.moves.placementOf(observed)
    const takers =
      this.by === 'leaders'
        ? placement.replicas.filter((node) => node !== from && !candidates.isFull(node))
        : candidates.forReplica(observed, from).filter((node) => !placement.replicas.includes(node))
    const [best] = takers
      .filter((node) => this.#load.has(node) && this.#loadOf(node) < kept)
      .sort((a, b) => this.#loadOf(a) - this.#loadOf(b) || a - b)
    return best ?? null
  }
}

function weightOf(observed: ObservedPartition, by: RebalanceMeasure): number {
  if (by === 'docs') return docsOf(observed) ?? 0
  return by === 'bytes' ? (sizeOf(observed) ?? 0) : 1
}
