/** How a change of a partition's members changes its space. Pure. */
import type {NodeId} from '../../entity/ids.js'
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
  const isReached = wanted !== undefined && partitions.every(({replicas = []}) => replicas.length === wanted)
  return {...space, partitions, ...(isReached ? {replica_num: wanted} : {})}
}

/** Whether the space already is as `withReplicas` would make it. */
export function isRecorded(space: Space, change: ReplicaChange, voters: readonly NodeId[]): boolean {
  const after = withReplicas(space, change, voters)
  const replicasOf = ({partitions}: Space) => partitions.map(({replicas = []}) => replicas.join()).join(';')
  return after.replica_num === space.replica_num && replicasOf(after) === replicasOf(space)
}
