/** Finds the replica that a call is meant for. */
import type {PartitionId} from '../../entity/ids.js'
import {fieldsVersionOf, mayHaveReusedName, type Space} from '../../entity/space.js'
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

/**
 * Throws if the schemas of router and partition conflict. If the partition's is older, the router sends it the record. If the
 * router may have missed that a field was dropped and added again, it retries when its view is current. Upserts are exempt
 * from the second check: `PartitionWrites` refuses only those that write such a field.
 */
export function assertCurrentFields({space}: PartitionReplica, request: Addressed): void {
  const {partitionId, fieldsVersion} = request
  if (fieldsVersion === undefined || fieldsVersion === fieldsVersionOf(space)) return
  if (fieldsVersion > fieldsVersionOf(space)) {
    const detail = `partition ${partitionId} does not have the newest fields of its space yet`
    throw new CodedError('PARTITION_IS_INVALID', detail, {retryable: true, facts: {lacksFields: true}})
  }
  if ('documents' in request || !mayHaveReusedName(space, fieldsVersion)) return
  const detail = `the router does not have the newest fields of space:[${space.name}] yet`
  throw new CodedError('PARTITION_IS_INVALID', detail, {retryable: true, facts: {replaced: true}})
}
