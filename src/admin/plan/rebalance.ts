/**
 * Balances the load of the servers in each pool. Partitions are moved one by one from the fullest server to the
 * emptiest eligible one, as long as that improves the balance. The score is the excess of the fullest server over the
 * average: 0 is perfectly even, 0.5 is half above the average.
 */
import type {NodeId, PartitionId} from '../../entity/ids.js'
import {paramError} from '../../errors/coded-error.js'
import {type ClusterSnapshot, spaceName} from '../snapshot/cluster-snapshot.js'
import {docsOf, type ObservedPartition, sizeOf} from '../snapshot/observed-partition.js'
import type {Plan} from './plan.js'
import {type DraftOptions, PlanDraft} from './plan-draft.js'

export const rebalanceMeasures = ['count', 'docs', 'bytes', 'leaders'] as const
export type RebalanceMeasure = (typeof rebalanceMeasures)[number]

export interface RebalanceOptions extends Pick<DraftOptions, 'force'> {
  readonly by: RebalanceMeasure
  /** In the form `db/space`; all spaces if absent. */
  readonly space?: string
  /** Balancing stops at this score. */
  readonly threshold?: number
  readonly maxMoves?: number
}

export interface Rebalance {
  readonly plan: Plan
  readonly pools: readonly PoolBalance[]
}

export interface PoolBalance {
  readonly pool: string
  readonly before: number
  readonly after: number
  readonly loads: readonly {readonly node: NodeId; readonly before: number; readonly after: number}[]
}

const thresholdDefault = 0.1
const maxMovesDefault = 20
/** A larger plan would take so long that its figures would be outdated before its end. */
const maxMovesMax = 1_000

export function planRebalance(snapshot: ClusterSnapshot, options: RebalanceOptions): Rebalance {
  const {by, space, threshold = thresholdDefault, maxMoves = maxMovesDefault, force = []} = options
  if (!(maxMoves > 0 && maxMoves <= maxMovesMax)) throw paramError(`a plan has at most ${maxMovesMax} moves`)
  const draft = new PlanDraft(snapshot, {action: `partitions rebalance --by ${by}`, force})
  const pools: PoolBalance[] = []
  let left = maxMoves
  for (const [pool, nodes] of poolsOf(snapshot)) {
    const balance = new Balance(draft, nodes, by, space ?? null)
    const [before, loads] = [balance.score, balance.loads()]
    while (left > 0 && balance.score > threshold && balance.improve()) left--
    const after = balance.loads()
    const compared = nodes.map((node) => ({node, before: loads.get(node) ?? 0, after: after.get(node) ?? 0}))
    pools.push({pool, before, after: balance.score, loads: compared})
  }
  return {plan: draft.build(), pools}
}

function poolsOf({metadata}: ClusterSnapshot): ReadonlyMap<string, readonly NodeId[]> {
  const pools = new Map<string, NodeId[]>()
  for (const [node, {value}] of metadata.servers) {
    if (!value.private) pools.set(value.resource_name, [...(pools.get(value.resource_name) ?? []), node])
  }
  return pools
}

class Balance {
  readonly #load = new Map<NodeId, number>()
  readonly #held = new Map<NodeId, Map<PartitionId, number>>()

  constructor(
    private readonly draft: PlanDraft,
    nodes: readonly NodeId[],
    private readonly by: RebalanceMeasure,
    private readonly space: string | null,
  ) {
    for (const node of nodes) {
      this.#load.set(node, 0)
      this.#held.set(node, new Map())
    }
    for (const observed of draft.snapshot.partitions.values()) {
      const placement = draft.placements.of(observed.id)
      if (observed.listing === null || placement === undefined) continue
      const weight = weightOf(observed, by)
      const holders = by === 'leaders' ? (placement.leader === null ? [] : [placement.leader]) : placement.replicas
      for (const node of holders) this.#addLoad(node, observed, weight)
    }
  }

  /** Partitions of other spaces count towards the load but are not moved. */
  #addLoad(node: NodeId, observed: ObservedPartition, weight: number): void {
    if (!this.#load.has(node)) return
    this.#load.set(node, this.#loadOf(node) + weight)
    const isWanted =
      this.space === null ||
      (observed.listing !== null && spaceName(this.draft.snapshot, observed.listing.space.value) === this.space)
    if (isWanted) this.#held.get(node)?.set(observed.id, weight)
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
    const heaviest = [...(this.#held.get(from) ?? [])].sort(([a, left], [b, right]) => right - left || a - b)
    for (const [partition, weight] of heaviest) {
      const to = this.#targetOf(partition, from, load - weight)
      if (to === null || weight === 0 || !this.#move(partition, from, to)) continue
      this.#load.set(from, load - weight)
      this.#load.set(to, this.#loadOf(to) + weight)
      this.#held.get(from)?.delete(partition)
      this.#held.get(to)?.set(partition, weight)
      return true
    }
    return false
  }

  /** The emptiest eligible node whose load is below what the giving node would keep. */
  #targetOf(partition: PartitionId, from: NodeId, kept: number): NodeId | null {
    const {observed, placement} = this.draft.observed(partition)
    const takers =
      this.by === 'leaders'
        ? placement.replicas.filter((node) => node !== from && !this.draft.candidates.isFull(node))
        : this.draft.candidates.forReplica(observed, from).filter((node) => !placement.replicas.includes(node))
    const [best] = takers
      .filter((node) => this.#load.has(node) && this.#loadOf(node) < kept)
      .sort((a, b) => this.#loadOf(a) - this.#loadOf(b) || a - b)
    return best ?? null
  }

  #move(partition: PartitionId, from: NodeId, to: NodeId): boolean {
    const {draft, by} = this
    return draft.attempt(partition, () =>
      by === 'leaders' ? draft.transfer(partition, to) : draft.move(partition, from, to),
    )
  }
}

function weightOf(observed: ObservedPartition, by: RebalanceMeasure): number {
  if (by === 'docs') return docsOf(observed) ?? 0
  return by === 'bytes' ? (sizeOf(observed) ?? 0) : 1
}
