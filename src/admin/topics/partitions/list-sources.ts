/**
 * `partitions list --sources`: takes a cluster snapshot and lists what each of the four sources says of a replica. This
 * file is loaded only for that option.
 */
import type {Listing} from '../../session/listing.js'
import type {Session} from '../../session/session.js'
import {type ClusterSnapshot, originOf, unreachableWarnings} from '../../snapshot/cluster-snapshot.js'
import {collectSnapshot} from '../../snapshot/collect-snapshot.js'
import {leaderOf, type ObservedPartition} from '../../snapshot/observed-partition.js'
import {partitionHealth} from '../../snapshot/states/partition-health.js'
import {matchesPartitionFilter, namesOf, type PartitionFilter} from './partition-row.js'
import {type ReplicaLine, replicaLines} from './replica-line.js'

export async function listSources(session: Session, filter: PartitionFilter): Promise<Listing<ReplicaLine>> {
  const snapshot = await collectSnapshot(session)
  const rows = chosenPartitions(snapshot, filter).flatMap((observed) => replicaLines(observed, snapshot))
  return {rows, source: originOf(snapshot), warnings: unreachableWarnings(snapshot)}
}

/** A node counts as a replica if any source lists it. */
export function chosenPartitions(snapshot: ClusterSnapshot, filter: PartitionFilter): ObservedPartition[] {
  return [...snapshot.partitions.values()].filter((observed) => {
    const known = {
      leader: leaderOf(observed),
      replicas: [...observed.replicas.keys()],
      state: partitionHealth(observed, snapshot).state,
      ...namesOf(observed, snapshot),
    }
    return matchesPartitionFilter(known, filter)
  })
}
