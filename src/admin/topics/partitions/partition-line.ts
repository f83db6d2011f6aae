/** `partitions list --live`: one row for each partition that any source names, with what the servers report of it. */
import {slotsIn} from '../../../entity/partition-change.js'
import type {PartitionInfo} from '../../../entity/report.js'
import type {Listing} from '../../session/listing.js'
import type {Session} from '../../session/session.js'
import {type ClusterSnapshot, originOf, unreachableWarnings} from '../../snapshot/cluster-snapshot.js'
import {collectSnapshot} from '../../snapshot/collect-snapshot.js'
import {docsOf, intendedReplicas, type ObservedPartition, sizeOf} from '../../snapshot/observed-partition.js'
import {lags, partitionHealth, presentLeader} from '../../snapshot/states/partition-health.js'
import {matchesPartitionFilter, namesOf, type PartitionFilter} from './partition-row.js'

export type PartitionLine = Readonly<ReturnType<typeof partitionLine>>

export async function listLive(session: Session, filter: PartitionFilter): Promise<Listing<PartitionLine>> {
  const snapshot = await collectSnapshot(session, {canUseRemembered: true})
  const rows = partitionLines(snapshot)
    .filter((line) => matchesPartitionFilter(line, filter))
    .sort((a, b) => a.id - b.id)
  return {rows, source: originOf(snapshot), warnings: unreachableWarnings(snapshot)}
}

/** Without partitions that were removed. */
export function partitionLines(snapshot: ClusterSnapshot): PartitionLine[] {
  return [...snapshot.partitions.values()]
    .filter(({isRemoved}) => !isRemoved)
    .map((observed) => partitionLine(observed, snapshot))
}

function partitionLine(observed: ObservedPartition, snapshot: ClusterSnapshot) {
  const {listing, record, raft} = observed
  const {state, reason, writable} = partitionHealth(observed, snapshot)
  const leader = presentLeader(observed, snapshot)
  const ofLeader = (leader === null ? null : observed.replicas.get(leader)?.info) ?? null
  const behind = lags(observed).map(({lag}) => lag)
  return {
    id: observed.id,
    ...namesOf(observed, snapshot),
    slots: listing === null ? null : slotsIn(listing.space.value, listing.position),
    leader,
    replicas: intendedReplicas(observed),
    state,
    reason,
    writable,
    /** This and the following fields are null if no server that knows them answered. */
    docs: docsOf(observed),
    bytes: sizeOf(observed),
    index: ofLeader === null ? null : indexOf(ofLeader),
    /** The lag of the replica that is furthest behind. */
    lag: behind.length === 0 ? null : Math.max(...behind),
    term: raft?.term ?? record?.value.term ?? null,
    commit: raft === null ? null : Number(raft.status.Commit),
    applied: raft === null ? null : Number(raft.status.Applied),
    unreachable: ofLeader?.unreachable ?? [],
    path: ofLeader?.path ?? null,
    /** Of the partition's own record. */
    modRevision: record?.modRevision ?? null,
  }
}

function indexOf({index_status, index_build_state = {}}: PartitionInfo): 'UNINDEXED' | 'BUILDING' | 'READY' | 'FAILED' {
  const states = Object.values(index_build_state)
  if (states.includes('FAILED')) return 'FAILED'
  if (states.includes('BUILDING') || index_status === 1) return 'BUILDING'
  return index_status === 0 ? 'UNINDEXED' : 'READY'
}
