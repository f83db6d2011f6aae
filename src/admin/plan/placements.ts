/** The replicas and leaders of partitions, as they are and as the steps of a plan would change them. */
import type {NodeId, PartitionId} from '../../entity/ids.js'
import type {Space} from '../../entity/space.js'
import {type PartitionPlacement, presentPlacement} from '../diagnosis/placement/candidates.js'
import type {ClusterSnapshot} from '../snapshot/cluster-snapshot.js'
import type {ObservedPartition} from '../snapshot/observed-partition.js'
import type {Step} from './plan.js'

export class Placements {
  readonly #changed = new Map<PartitionId, PartitionPlacement>()

  constructor(private readonly snapshot: ClusterSnapshot) {}

  /** Undefined if no source names the partition. */
  of(id: PartitionId): PartitionPlacement | undefined {
    const changed = this.#changed.get(id)
    if (changed !== undefined) return changed
    const observed = this.snapshot.partitions.get(id)
    return observed === undefined ? undefined : presentPlacement(observed)
  }

  /** The partitions of a node according to their raft groups, or according to the records if no member of a group answered. */
  on(node: NodeId): ObservedPartition[] {
    const all = [...this.snapshot.partitions.values()]
    return all.filter(({id, listing}) => listing !== null && this.of(id)?.replicas.includes(node) === true)
  }

  /** The partitions that the steps changed. */
  get changed(): ReadonlyMap<PartitionId, PartitionPlacement> {
    return this.#changed
  }

  apply(step: Step): void {
    if (!('partition' in step)) return
    const placement = this.of(step.partition)
    if (placement !== undefined) this.#changed.set(step.partition, placementAfter(placement, step))
  }
}

function placementAfter({replicas, leader}: PartitionPlacement, step: Step): PartitionPlacement {
  switch (step.do) {
    case 'moveReplica':
      return afterLeadershipTransfer(
        {replicas: replicas.map((node) => (node === step.from ? step.to : node)), leader},
        step.from,
      )
    case 'addReplica':
      return {replicas: replicas.includes(step.node) ? replicas : [...replicas, step.node], leader}
    case 'removeReplica':
      return afterLeadershipTransfer({replicas: replicas.filter((node) => node !== step.node), leader}, step.node)
    case 'transferLeader':
      return {replicas, leader: step.to}
    default:
      return {replicas, leader}
  }
}

/** A leader that is removed transfers its leadership first. */
function afterLeadershipTransfer({replicas, leader}: PartitionPlacement, gone: NodeId): PartitionPlacement {
  return {replicas, leader: leader === gone ? (replicas[0] ?? null) : leader}
}

/** The record of a space with other replicas for one of its partitions. */
export function withPlacement(space: Space, id: PartitionId, replicas: readonly NodeId[]): Space {
  return {...space, partitions: space.partitions.map((one) => (one.id === id ? {...one, replicas} : one))}
}
