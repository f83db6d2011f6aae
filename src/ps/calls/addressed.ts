/** Finds the replica that a call is meant for. */
import type {PartitionId} from '../../entity/ids.js'
import {fieldsVersionOf, type Space} from '../../entity/space.js'
import {CodedError} from '../../errors/coded-error.js'
import type {Owned} from '../../rpc/ps-api.js'
import type {Partitions} from '../partitions.js'
import type {PartitionReplica} from '../replica/partition-replica.js'

export type Addressed = {
  readonly partitionId: PartitionId
  readonly space?: Space
  readonly fieldsVersion?: number
} & Owned

export function replicaFor(partitions: Partitions, {partitionId, space, owner}: Addressed): PartitionReplica {
  return partitions.get(partitionId, space ?? owner)
}

export function leaderFor(partitions: Partitions, request: Addressed): PartitionReplica {
  const partition = replicaFor(partitions, request)
  partition.assertLeader()
  assertCurrentFields(partition, request)
  return partition
}

/** Throws if the partition has missed a change of its fields. It then gets the record from the first router that knows it. */
export function assertCurrentFields(partition: PartitionReplica, {partitionId, fieldsVersion = 0}: Addressed): void {
  if (fieldsVersion === 0 || fieldsVersion <= fieldsVersionOf(partition.space)) return
  const detail = `partition ${partitionId} does not have the newest fields of its space yet`
  throw new CodedError('PARTITION_IS_INVALID', detail, {retryable: true, facts: {lacksFields: true}})
}
