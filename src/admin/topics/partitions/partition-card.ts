import type {PartitionId} from '../../../entity/ids.js'
import {sentence} from '../../../entity/sentence.js'
import {CodedError} from '../../../errors/coded-error.js'
import {type Catalogue, messageText} from '../../messages/message.js'
import type {Listing} from '../../session/listing.js'
import {type ClusterSnapshot, originOf} from '../../snapshot/cluster-snapshot.js'
import type {ObservedPartition} from '../../snapshot/observed-partition.js'
import {partitionHealth} from '../../snapshot/states/partition-health.js'
import {type ReplicaLine, replicaLines} from './replica-line.js'

/** Lists all replicas of one partition, with the reason if it is not healthy. Errors: PARTITION_NOT_EXIST. */
export function partitionCard(snapshot: ClusterSnapshot, id: PartitionId, catalogue: Catalogue): Listing<ReplicaLine> {
  const observed = observedPartition(snapshot, id)
  const {state, reason} = partitionHealth(observed, snapshot)
  return {
    rows: replicaLines(observed, snapshot),
    source: originOf(snapshot),
    warnings: reason === null ? [] : [`${state}: ${messageText(reason, catalogue)}`],
    exit: 'ok',
  }
}

export function observedPartition({partitions}: ClusterSnapshot, id: PartitionId): ObservedPartition {
  const observed = partitions.get(id)
  if (observed !== undefined) return observed
  throw new CodedError('PARTITION_NOT_EXIST', sentence`partition ${id} does not exist`, {
    hint: 'vearchctl partitions list',
  })
}
