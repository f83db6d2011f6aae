/**
 * `partitions list --sources` and `partitions show`: one row for each replica, with what each of the four sources says
 * of it, and the verdict that follows.
 */

import type {NodeId} from '../../../entity/ids.js'
import type {ClusterSnapshot} from '../../snapshot/cluster-snapshot.js'
import {
  docsOf,
  intendedReplicas,
  type ObservedPartition,
  type ObservedRaft,
  type ObservedReplica,
} from '../../snapshot/observed-partition.js'
import {hasOnlyOpenFiles, hasReport, indexStatesOf} from '../../snapshot/replica-facts.js'
import {contactWith} from '../../snapshot/states/node-state.js'
import {lags} from '../../snapshot/states/partition-health.js'

/**
 * - `missing`: the node should have the replica, but does not.
 * - `extra`: the node has the replica, but should not.
 * - `closed`: the server has the replica and cannot open it.
 * - `damaged`: its files were deleted, and it can be read until the server stops.
 * - `stalled`: it applies no new entries, as on a full disk or with an engine that hangs.
 * - `behind`: it lacks entries of the log, and many of the leader's documents, or it is being added and cannot vote yet.
 * - `doomed`: the next start of a Vearch server deletes the replica.
 * - `unrecorded`: the replica is a raft member but is missing from a record, or the reverse.
 * - `unknown`: the server did not answer.
 */
export type ReplicaVerdict =
  | 'ok'
  | 'behind'
  | 'down'
  | 'missing'
  | 'extra'
  | 'doomed'
  | 'unrecorded'
  | 'closed'
  | 'damaged'
  | 'stalled'
  | 'unknown'

export type ReplicaLine = Readonly<ReturnType<typeof replicaLine>>

type RaftRole = 'leader' | 'follower' | 'none'

export function replicaLines(observed: ObservedPartition, snapshot: ClusterSnapshot): ReplicaLine[] {
  return [...observed.replicas.values()]
    .map((replica) => replicaLine(observed, replica, snapshot))
    .sort((a, b) => a.node - b.node)
}

/** More than a few batches of writes. */
const lackedDocsMax = 5_000

function replicaLine(observed: ObservedPartition, replica: ObservedReplica, snapshot: ClusterSnapshot) {
  const {raft} = observed
  const {node, info, onDisk} = replica
  const progress = raft?.status.Replicas?.[String(node)]
  const match = progress === undefined ? null : Number(progress.Match)
  const spaceRecord = observed.listing !== null && intendedReplicas(observed).includes(node)
  const partitionRecord = observed.record === null ? null : (observed.record.value.replicas ?? []).includes(node)
  const role = roleOf(raft, node)
  const lag = lags(observed).find((one) => one.node === node)?.lag ?? null
  const found = verdictOf(replica, {spaceRecord, partitionRecord, role}, snapshot)
  const verdict = found === 'doomed' && observed.change?.add === node ? 'behind' : found
  const isBehind = (lag ?? 0) > 0 && (docsOf(observed) ?? 0) - (info?.doc_num ?? 0) > lackedDocsMax
  return {
    partition: observed.id,
    node,
    spaceRecord,
    /** Null if the partition has no readable record. */
    partitionRecord,
    /** Null if no leader answered. */
    raft: role,
    raftState: info?.raft_status?.State ?? null,
    /** Null if neither the server nor its disk could be read. */
    bytes: info?.size ?? onDisk?.dataBytes ?? null,
    docs: info?.doc_num ?? null,
    maxDocid: info?.max_docid ?? null,
    match,
    lag,
    applied: info?.raft_status === undefined ? null : Number(info.raft_status.Applied),
    /** The last time that the leader heard from the replica, in ISO 8601; null if unknown. */
    lastActive: lastActiveOf(progress?.LastActive),
    index: info === null ? {} : indexStatesOf(observed, info),
    path: info?.path ?? onDisk?.path ?? null,
    error: info?.error ?? null,
    verdict: verdict === 'ok' && isBehind ? 'behind' : verdict,
  }
}

/** Converts Vearch's nanoseconds. */
function lastActiveOf(nanoseconds: unknown): string | null {
  const ms = Math.round(Number(nanoseconds ?? 0) / 1_000_000)
  return ms > 0 ? new Date(ms).toISOString() : null
}

function roleOf(raft: ObservedRaft | null, node: NodeId): RaftRole | null {
  if (raft?.leader === node) return 'leader'
  if (raft === null || raft.members.length === 0) return null
  return raft.members.includes(node) ? 'follower' : 'none'
}

function verdictOf(
  replica: ObservedReplica,
  {spaceRecord, partitionRecord, role}: {spaceRecord: boolean; partitionRecord: boolean | null; role: RaftRole | null},
  snapshot: ClusterSnapshot,
): ReplicaVerdict {
  const {node, info, onDisk, inServerRecord} = replica
  const isThere = info !== null || onDisk !== null || inServerRecord
  const isMember = role === 'leader' || role === 'follower'
  if (isThere && partitionRecord === false) return isMember ? 'unrecorded' : 'doomed'
  if (isThere && !spaceRecord) return 'extra'
  if (contactWith(node, snapshot) === 'down') return 'down'
  if (!hasReport(snapshot, node)) return 'unknown'
  if (info === null) return 'missing'
  if (info.error) return hasOnlyOpenFiles(replica) ? 'damaged' : 'closed'
  if (info.stalled) return 'stalled'
  return partitionRecord === null || role === 'none' ? 'unrecorded' : 'ok'
}
