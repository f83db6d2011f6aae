/**
 * One partition as its four sources describe it: its space's record, its own record, the servers that run it, and the
 * disks that hold it. Pure.
 */

import {type NodeId, nodeId, type PartitionId, partitionId} from '../../entity/ids.js'
import {isObject} from '../../entity/json.js'
import type {Partition} from '../../entity/partition.js'
import {everyPartition} from '../../entity/partition-change.js'
import {isUnderWay, type ReplicaChange} from '../../entity/replica-change.js'
import type {PartitionInfo, RaftStatus, UnopenedReplica} from '../../entity/report.js'
import type {Space} from '../../entity/space.js'
import {isVearchBuild} from '../session/product/product.js'
import type {StoredRecord, UnreadableRecord} from '../session/records/metadata.js'
import type {Source} from './answer.js'
import type {DiskPartition} from './reports.js'
import type {SnapshotFacts} from './snapshot-facts.js'

export interface ObservedPartition {
  readonly id: PartitionId
  /** The space that lists the partition; null if none does. */
  readonly listing: SpaceListing | null
  /** Whether it was removed from its space, or with it, and servers may still have to delete their replicas. */
  readonly isRemoved: boolean
  /** Further spaces that list the partition, which is a fault. */
  readonly moreListings: readonly SpaceListing[]
  readonly record: StoredRecord<Partition> | null
  /** Set if the partition's own record exists but cannot be read. */
  readonly broken: UnreadableRecord | null
  /** Every node that any source names as a replica. */
  readonly replicas: ReadonlyMap<NodeId, ObservedReplica>
  /** Null if no member reported its raft status. */
  readonly raft: ObservedRaft | null
  /** The change of its replicas that is under way; null if there is none. */
  readonly change: ReplicaChange | null
}

export interface SpaceListing {
  readonly space: StoredRecord<Space>
  readonly partition: Partition
  /** The position of the partition in the space's list. */
  readonly position: number
}

export interface ObservedReplica {
  readonly node: NodeId
  /** The server's report of the replica; null if the server does not have it or did not answer. */
  readonly info: PartitionInfo | null
  readonly source: Source | null
  /** Set if the report is from a server of Vearch, some of whose figures have another meaning. */
  readonly isOfVearch?: boolean
  /** Whether the server's own record in the metadata lists the partition. */
  readonly inServerRecord: boolean
  readonly onDisk: DiskPartition | null
  /** Set if the server has the replica on its disk and did not open it. */
  readonly unopened: UnopenedReplica | null
}

/** The state of the raft group, according to the member with the most reliable report. */
export interface ObservedRaft {
  readonly by: NodeId
  /** Null if there is no leader. */
  readonly leader: NodeId | null
  readonly term: number
  /** Empty if only followers answered, because they do not report the members. */
  readonly members: readonly NodeId[]
  readonly status: RaftStatus
}

type Mutable<T> = {-readonly [Field in keyof T]: T[Field]}

interface Draft extends Mutable<ObservedPartition> {
  readonly moreListings: SpaceListing[]
  readonly replicas: Map<NodeId, Mutable<ObservedReplica>>
}

export function observedPartitions(facts: SnapshotFacts): ReadonlyMap<PartitionId, ObservedPartition> {
  const drafts = new Map<PartitionId, Draft>()
  const newDraft = (id: PartitionId): Draft => ({
    id,
    listing: null,
    isRemoved: false,
    moreListings: [],
    record: null,
    broken: null,
    raft: null,
    change: null,
    replicas: new Map(),
  })
  const draftOf = (id: PartitionId) => drafts.getOrInsertComputed(id, newDraft)
  const replicaOf = (id: PartitionId, node: NodeId): Mutable<ObservedReplica> => {
    const unknown = () => ({node, info: null, source: null, inServerRecord: false, onDisk: null, unopened: null})
    return draftOf(id).replicas.getOrInsertComputed(node, unknown)
  }
  readRecords(facts, draftOf, replicaOf)
  for (const [node, {value}] of facts.metadata.servers) {
    for (const id of value.p_ids ?? []) replicaOf(id, node).inServerRecord = true
  }
  for (const [node, answer] of facts.nodes) {
    if (!answer.answered) continue
    const isOfVearch = isVearchBuild(facts.metadata.servers.get(node)?.value.version)
    const origin = {source: answer.source, ...(isOfVearch && {isOfVearch})}
    for (const info of answer.value.partitions) Object.assign(replicaOf(info.pid, node), {info}, origin)
    for (const replica of answer.value.unopened ?? []) replicaOf(replica.partition_id, node).unopened = replica
  }
  for (const disk of facts.disks) {
    if (!disk.answered || disk.value.identity === null) continue
    for (const onDisk of disk.value.partitions)
      replicaOf(partitionId(onDisk.id), disk.value.identity.node).onDisk = onDisk
  }
  for (const draft of drafts.values()) draft.raft = raftOf(draft.replicas)
  for (const {key, value} of facts.metadata.others) {
    if (!['removal', 'deletion'].includes(facts.metadata.keys.parse(key).kind)) continue
    for (const id of removedPartitions(value)) {
      const draft = drafts.get(id)
      if (draft?.listing === null) draft.isRemoved = true
    }
  }
  return new Map([...drafts].sort(([a], [b]) => a - b))
}

function readRecords(
  {metadata}: SnapshotFacts,
  draftOf: (id: PartitionId) => Draft,
  replicaOf: (id: PartitionId, node: NodeId) => unknown,
): void {
  for (const space of metadata.spaces.values()) {
    for (const [position, partition] of everyPartition(space.value).entries()) {
      const draft = draftOf(partition.id)
      const listing = {space, partition, position}
      if (draft.listing === null) draft.listing = listing
      else draft.moreListings.push(listing)
      for (const node of partition.replicas ?? []) replicaOf(partition.id, node)
    }
  }
  for (const [id, record] of metadata.partitions) {
    draftOf(id).record = record
    for (const node of record.value.replicas ?? []) replicaOf(id, node)
  }
  for (const {key, value} of metadata.others) {
    const parsed = metadata.keys.parse(key)
    if (parsed.kind !== 'replicaChange' || !isObject(value)) continue
    const change = value as unknown as ReplicaChange
    if (isUnderWay(change)) draftOf(parsed.id).change = change
  }
  for (const broken of metadata.broken.values()) {
    const parsed = metadata.keys.parse(broken.key)
    if (parsed.kind === 'partition') draftOf(parsed.id).broken = broken
  }
}

/** The partitions that a removal record or a deletion record lists as pending. */
function removedPartitions(removal: unknown): readonly PartitionId[] {
  const {pending} = Object(removal) as {readonly pending?: unknown}
  return Array.isArray(pending) ? pending.map(({partition}: {partition: number}) => partitionId(partition)) : []
}

/**
 * The nodes that should hold the partition: those in the space's record, which placement writes, or else those in the
 * partition's own record.
 */
export function intendedReplicas({listing, record}: ObservedPartition): readonly NodeId[] {
  return listing?.partition.replicas ?? record?.value.replicas ?? []
}

/** What the sources say of the intended replicas. */
export function listedReplicas(observed: ObservedPartition): readonly ObservedReplica[] {
  return intendedReplicas(observed).flatMap((node) => observed.replicas.get(node) ?? [])
}

/** The voters of the group. During a move, the new replica votes before any record lists it. */
export function votingReplicas(observed: ObservedPartition): readonly NodeId[] {
  const listed = intendedReplicas(observed)
  const added = observed.change?.add
  if (added === undefined || listed.includes(added)) return listed
  const isPromoted = [...observed.replicas.values()].some(({info}) => (info?.replica_num ?? 0) > listed.length)
  return isPromoted ? [...listed, added] : listed
}

/** Whether the node gets or gives up a replica right now, so that the sources may differ about it. */
export function isChanging({change}: ObservedPartition, node: NodeId): boolean {
  return change !== null && (change.add === node || change.remove === node)
}

/**
 * Selects the most reliable raft status. A member that knows a leader takes precedence over one that does not, because
 * an isolated member campaigns in ever higher terms while the group works without it. Among members that know a leader,
 * the higher term takes precedence, and in the same term the leader over its followers. A named leader that does not
 * consider itself the leader does not count.
 */
function raftOf(replicas: ReadonlyMap<NodeId, ObservedReplica>): ObservedRaft | null {
  let best: ObservedRaft | null = null
  for (const {node, info} of replicas.values()) {
    const status = info?.raft_status
    if (status === undefined) continue
    const named = leaderIn(status)
    const statusOfNamed = named === null ? undefined : replicas.get(named)?.info?.raft_status
    const leader = statusOfNamed === undefined || leaderIn(statusOfNamed) === named ? named : null
    const members = leader === node ? votersIn(status) : []
    const candidate = {by: node, leader, term: Number(status.Term), members, status}
    if (best === null || outranks(candidate, best)) best = candidate
  }
  return best
}

/** Leaves out learners, which newer versions of the raft library report, because they have no vote yet. */
function votersIn({Replicas}: RaftStatus): readonly NodeId[] {
  const voters = Object.entries(Replicas ?? {}).filter(([, replica]) => !('IsLearner' in replica && replica.IsLearner))
  return voters.map(([id]) => nodeId(Number(id)))
}

function leaderIn({Leader}: RaftStatus): NodeId | null {
  return Number(Leader) === 0 ? null : nodeId(Number(Leader))
}

function outranks(a: ObservedRaft, b: ObservedRaft): boolean {
  if ((a.leader === null) !== (b.leader === null)) return a.leader !== null
  return a.term === b.term ? a.leader === a.by && b.leader !== b.by : a.term > b.term
}

/** The leader according to raft, or else according to the partition's record. */
export function leaderOf(observed: ObservedPartition): NodeId | null {
  return observed.raft?.leader ?? (observed.record?.value.leader_name || null)
}

/** As `leaderOf`, but members that know no leader take precedence over the record: the last leader may be up without a majority. */
export function electedLeader(observed: ObservedPartition): NodeId | null {
  return observed.raft === null ? leaderOf(observed) : observed.raft.leader
}

/** Whether the server that leads is up, as far as its lease tells. */
export function hasLeader(observed: ObservedPartition, {metadata}: Pick<SnapshotFacts, 'metadata'>): boolean {
  const leader = electedLeader(observed)
  return leader !== null && metadata.servers.has(leader)
}

/** Whether the partition has no leader and can elect none without these servers. If they are lost for good, a replica has to lead alone. */
export function hasLostMajority(observed: ObservedPartition, away: readonly NodeId[]): boolean {
  if (isHalfRestored(observed)) return true
  return observed.raft?.leader == null && away.length * 2 >= votingReplicas(observed).length
}

/** Whether `partitions restore` was interrupted: the record lists one replica, which still waits for the votes of its former group. */
export function isHalfRestored(observed: ObservedPartition): boolean {
  const [only, other] = listedReplicas(observed)
  const countsOthers = other === undefined && (only?.info?.replica_num ?? 1) > 1
  return observed.raft?.leader == null && observed.change === null && countsOthers
}

/** A replica that is not open reports 0 documents, so the others count if it is the last known leader. */
export function docsOf(observed: ObservedPartition): number | null {
  const leader = leaderOf(observed)
  const ofLeader = leader === null ? null : observed.replicas.get(leader)?.info
  if (ofLeader != null && !ofLeader.error) return ofLeader.doc_num
  const reported = [...observed.replicas.values()].flatMap(({info}) => (info === null ? [] : [info.doc_num]))
  return reported.length === 0 ? null : Math.max(...reported)
}

export function sizeOf(observed: ObservedPartition): number | null {
  const reported = [...observed.replicas.values()].flatMap(({info}) => (info?.size === undefined ? [] : [info.size]))
  return reported.length === 0 ? null : Math.max(...reported)
}
