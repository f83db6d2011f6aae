/** How a change of a partition's members changes its space. Pure. */
import type {NodeId, PartitionId} from '../../entity/ids.js'
import {everyPartition} from '../../entity/partition-change.js'
import type {ReplicaChange} from '../../entity/replica-change.js'
import type {Space} from '../../entity/space.js'

/**
 * The space with the new members of the partition. `replica_num` follows when all partitions have the wanted number of
 * replicas.
 */
export function withReplicas(space: Space, change: ReplicaChange, voters: readonly NodeId[]): Space {
  const partitions = space.partitions.map((partition) => {
    if (partition.id !== change.partition_id) return partition
    const {replicas: before = []} = partition
    // Nodes that stay keep their position, because the first one is the preferred leader.
    const stay = before.filter((node) => voters.includes(node))
    return {...partition, replicas: [...stay, ...voters.filter((node) => !before.includes(node))]}
  })
  const {replica_num: wanted} = change
  const after = {...space, partitions}
  return wanted !== undefined && withOtherReplicaCount(after, wanted).length === 0
    ? {...after, replica_num: wanted}
    : after
}

/**
 * The partitions that have another number of replicas, including those that a change of partitions is making. If `wanted`
 * lowers `replica_num`, only partitions with more count; if it raises it, only those with fewer.
 */
export function withOtherReplicaCount(space: Space, wanted: number): PartitionId[] {
  const {replica_num: now} = space
  const fits = (count: number) =>
    count === wanted || (wanted < now && count < wanted) || (wanted > now && count > wanted)
  return everyPartition(space).flatMap(({id, replicas = []}) => (fits(replicas.length) ? [] : [id]))
}

/** Whether the space already is as `withReplicas` would make it. */
export function isRecorded(space: Space, change: ReplicaChange, voters: readonly NodeId[]): boolean {
  const after = withReplicas(space, change, voters)
  const replicasOf = ({partitions}: Space) => partitions.map(({replicas = []}) => replicas.join()).join(';')
  return after.replica_num === space.replica_num && replicasOf(after) === replicasOf(space)
}
