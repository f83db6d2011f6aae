import {sameNodes} from '../../entity/partition.js'
import type {ObservedPartition} from '../snapshot/observed-partition.js'
import {isServing} from '../snapshot/replica-facts.js'

/**
 * The command that corrects the records of a partition when they list other replicas than its raft group has. Null if they agree, while
 * the replicas are being changed, or if no leader told its members.
 */
export function membersRepair(observed: ObservedPartition): string | null {
  const {id, raft, record, change} = observed
  if (raft === null || raft.members.length === 0 || change !== null || !isServing(observed)) return null
  const lists = [observed.listing.partition.replicas, record?.value.replicas]
  const areRight = lists.every((replicas) => replicas === undefined || sameNodes(replicas, raft.members))
  return areRight ? null : `vearchctl repair VC104 ${id}`
}
