import type {PartitionId} from '../../../entity/ids.js'
import {type Catalogue, messageText} from '../../messages/message.js'
import type {Listing} from '../../session/listing.js'
import {type ClusterSnapshot, originOf} from '../../snapshot/cluster-snapshot.js'
import {observedPartition} from '../../snapshot/replica-facts.js'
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
