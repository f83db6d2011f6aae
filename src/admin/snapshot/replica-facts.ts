/** Predicates and queries about a partition that several commands share. */

import {indexesOf} from '../../engine/space-indexes.js'
import {isScalarIndexType} from '../../entity/field.js'
import type {NodeId, PartitionId} from '../../entity/ids.js'
import {addTo, tally} from '../../entity/maps.js'
import type {Partition} from '../../entity/partition.js'
import {isBeingMade, partitionChangeUnderWay} from '../../entity/partition-change.js'
import {type PartitionInfo, PartitionStatus} from '../../entity/report.js'
import {sentence} from '../../entity/sentence.js'
import {isBeingCreated, type Space} from '../../entity/space.js'
import {CodedError} from '../../errors/coded-error.js'
import type {Metadata, StoredRecord} from '../session/records/metadata.js'
import type {Source} from './answer.js'
import type {ClusterSnapshot} from './cluster-snapshot.js'
import {
  docsOf,
  intendedReplicas,
  leaderOf,
  type ObservedPartition,
  type ObservedReplica,
  type SpaceListing,
  votingReplicas,
} from './observed-partition.js'

export interface ListedPartition extends ObservedPartition {
  readonly listing: SpaceListing
}

/**
 * Whether the partition takes requests if nothing is wrong with it. While it is being created, alone or with its space, it may
 * have no leader and no record.
 */
export function isServing(observed: ObservedPartition): observed is ListedPartition {
  const {listing} = observed
  if (listing === null) return false
  return !isBeingCreated(listing.space.value) && !isBeingMade(listing.space.value, listing.position)
}

export function servingPartitions({partitions}: Pick<ClusterSnapshot, 'partitions'>): ListedPartition[] {
  return [...partitions.values()].filter(isServing)
}

/** Errors: PARTITION_NOT_EXIST if no source names the partition. */
export function observedPartition({partitions}: ClusterSnapshot, id: PartitionId): ObservedPartition {
  const observed = partitions.get(id)
  if (observed !== undefined) return observed
  const hint = 'vearchctl partitions list'
  throw new CodedError('PARTITION_NOT_EXIST', sentence`partition ${id} does not exist`, {hint})
}

/** Errors: PARTITION_NOT_EXIST if no space lists the partition. */
export function listedPartition({partitions}: ClusterSnapshot, id: PartitionId): ListedPartition {
  const observed = partitions.get(id)
  if (observed?.listing) return observed as ListedPartition
  const hint = `vearchctl why partition ${id}`
  throw new CodedError('PARTITION_NOT_EXIST', sentence`partition ${id} belongs to no space`, {hint})
}

/** The partitions of a node according to the spaces' records, or else the partitions' own records. */
export function heldBy({partitions}: ClusterSnapshot, node: NodeId): ObservedPartition[] {
  return [...partitions.values()].filter((observed) => intendedReplicas(observed).includes(node))
}

/** A replica that is in its server's report, which is then its source. */
export interface RunningReplica extends ObservedReplica {
  readonly info: PartitionInfo
  readonly source: Source
}

export function running({replicas}: ObservedPartition): readonly RunningReplica[] {
  return [...replicas.values()].filter((replica): replica is RunningReplica => replica.info !== null)
}

/** The nodes whose replica reports an error that contains this text. */
export function nodesReporting(observed: ObservedPartition, text: string): NodeId[] {
  return running(observed).flatMap(({node, info}) => (info.error?.includes(text) ? node : []))
}

const isDamaged = ({info}: RunningReplica) => /corrupt/i.test(info.error ?? '')

/** The replicas whose servers report damaged data, and therefore do not serve them. */
export function damagedReplicas(observed: ObservedPartition): readonly RunningReplica[] {
  return running(observed).filter(isDamaged)
}

/** The replicas that are closed for another reason than damage, such as a denied access. They may have all documents. */
export function closedUndamaged(observed: ObservedPartition): readonly RunningReplica[] {
  return running(observed).filter((replica) => replica.info.error && !isDamaged(replica))
}

/**
 * Whether the server still serves the replica although its files were deleted. It has them open, so the documents can be
 * read and copied until it stops; then they are lost.
 */
export function hasOnlyOpenFiles({info}: ObservedReplica): boolean {
  return Boolean(info?.error) && (info?.status ?? PartitionStatus.unknown) >= PartitionStatus.readonly
}

/** The partition without the faults of replicas that are served all the same. */
export function asServed(observed: ObservedPartition): ObservedPartition {
  const replicas = [...observed.replicas.values()]
  if (!replicas.some(hasOnlyOpenFiles)) return observed
  const served = replicas.map((replica): ObservedReplica => {
    if (replica.info === null || !hasOnlyOpenFiles(replica)) return replica
    const {error: _, ...info} = replica.info
    return {...replica, info}
  })
  return {...observed, replicas: new Map(served.map((replica) => [replica.node, replica]))}
}

/** The replica that must be copied before its server stops, because no other one is known to be intact. */
export function lastOpenReplica(observed: ObservedPartition): ObservedReplica | null {
  if (soundReplicas(observed).length > 0) return null
  const open = running(observed).filter(hasOnlyOpenFiles)
  return open.find(({node}) => node === observed.raft?.leader) ?? open[0] ?? null
}

/** The command that saves the documents of the last open replica; null without a leader, which a move needs. */
export function rescueCommand(observed: ObservedPartition): string | null {
  const open = lastOpenReplica(observed)
  if (open === null || observed.raft?.leader == null) return null
  return `vearchctl partitions move ${observed.id} --from ${open.node}`
}

/** The replicas that can be copied from. One that is being added has the documents only when it votes. */
export function soundReplicas(observed: ObservedPartition): readonly ObservedReplica[] {
  const votes = (node: NodeId) => observed.raft?.members.includes(node) || votingReplicas(observed).includes(node)
  return running(observed).filter(({node, info}) => !info.error && (node !== observed.change?.add || votes(node)))
}

/** The replicas that a node actually holds according to any source, not only those that are intended. */
export function holdersOf({replicas}: ObservedPartition): readonly ObservedReplica[] {
  return [...replicas.values()].filter(
    ({info, onDisk, inServerRecord}) => info !== null || onDisk !== null || inServerRecord,
  )
}

/** The replicas that a server has, or at least its disk. */
export function presentHolders(
  {replicas}: ObservedPartition,
  snapshot: Pick<ClusterSnapshot, 'nodes' | 'disks'>,
): readonly ObservedReplica[] {
  return [...replicas.values()].filter((replica) => replica.onDisk !== null || isOnServer(replica, snapshot))
}

/** Whether the server answered. If it did, a replica that is not in its report does not exist there. */
export function hasReport({nodes}: Pick<ClusterSnapshot, 'nodes'>, node: NodeId): boolean {
  return nodes.get(node)?.answered === true
}

/**
 * The servers that are registered or recorded as failed, and those that only partitions name. Such a node's lease has ended, but no
 * master has recorded the failure yet.
 */
export function namedNodes({metadata, partitions}: Pick<ClusterSnapshot, 'metadata' | 'partitions'>): Set<NodeId> {
  const nodes = new Set([...metadata.servers.keys(), ...metadata.failServers.keys()])
  for (const observed of partitions.values()) for (const node of intendedReplicas(observed)) nodes.add(node)
  return nodes
}

/** A partition with a record that no space lists, so that no request reaches its documents. */
export interface StrandedPartition {
  readonly id: PartitionId
  readonly record: StoredRecord<Partition>
  /** The key of the space's record if that is missing; null if the record does not list the partition. */
  readonly missing: string | null
}

/**
 * Leaves out partitions that are being removed, and those whose space has a record that cannot be read. Empty while etcd does
 * not answer, because the space may have been deleted since.
 */
export function strandedPartitions({metadata, partitions}: ClusterSnapshot): StrandedPartition[] {
  const {keys, spaces, broken, others, rememberedAtMs} = metadata
  if (rememberedAtMs !== undefined) return []
  const found = [...partitions.values()].flatMap(({id, record, listing, isRemoved}): StrandedPartition[] => {
    if (record === null || listing !== null || isRemoved) return []
    const space = record.value.space_id
    const key = keys.space(record.value.db_id, space)
    return broken.has(key) ? [] : [{id, record, missing: spaces.has(space) ? null : key}]
  })
  if (found.length === 0) return []
  const removed = new Set(others.map(({key}) => key))
  return found.filter(({record}) => !removed.has(keys.removal(record.value.space_id)))
}

/**
 * The key of the damaged record of the partition's space, or null if that is not damaged. A partition without a record of its own
 * may belong to any space that cannot be read.
 */
export function damagedSpaceOf(
  {listing, isRemoved, record}: ObservedPartition,
  {keys, broken}: Pick<Metadata, 'keys' | 'broken'>,
): string | null {
  if (listing !== null || isRemoved || broken.size === 0) return null
  if (record === null) return [...broken.keys()].find((key) => keys.parse(key).kind === 'space') ?? null
  const key = keys.space(record.value.db_id, record.value.space_id)
  return broken.has(key) ? key : null
}

/** The spaces whose database has no record, so that routers do not find them. */
export function spacesWithoutDb({metadata}: Pick<ClusterSnapshot, 'metadata'>): readonly StoredRecord<Space>[] {
  const {spaces, dbs, broken, keys} = metadata
  return [...spaces.values()].filter(({value: {db_id: db}}) => !dbs.has(db) && !broken.has(keys.db(db)))
}

/** A space without a record that can be read. */
export interface LostSpace {
  readonly key: string
  /** As it was last known, or else its key. */
  readonly name: string
  /** Whether there is a record. Running routers remember what it was before, and new ones do not find the space. */
  readonly isDamaged: boolean
  readonly partitions: readonly PartitionId[]
}

export function lostSpaces(snapshot: ClusterSnapshot): LostSpace[] {
  const {metadata, partitions, spaceNames} = snapshot
  const damaged = [...metadata.broken.keys()].filter((key) => metadata.keys.parse(key).kind === 'space')
  const lost = new Map<string, PartitionId[]>(damaged.map((key) => [key, []]))
  for (const {id, missing} of strandedPartitions(snapshot)) if (missing !== null) addTo(lost, missing, id)
  if (damaged.length > 0) {
    for (const observed of partitions.values()) lost.get(damagedSpaceOf(observed, metadata) ?? '')?.push(observed.id)
  }
  return [...lost].map(([key, ids]) => {
    const name = spaceNames?.get(key) ?? key
    return {key, name, isDamaged: metadata.broken.has(key), partitions: ids}
  })
}

/** The partitions that servers have although the metadata has no record of them. */
export function unrecordedPartitions(
  snapshot: Pick<ClusterSnapshot, 'disks' | 'partitions' | 'nodes'>,
): ObservedPartition[] {
  return [...snapshot.partitions.values()].filter((observed) => {
    const {isRemoved, record, broken, replicas, listing} = observed
    // A partition that is being created is registered when it has a leader.
    if (isRemoved || record !== null || broken !== null || (listing !== null && !isServing(observed))) return false
    return [...replicas.values()].some((replica) => isOnServer(replica, snapshot))
  })
}

/** The record of a server may list a deleted partition for up to a minute, so it counts only if neither the server nor its disk denies it. */
export function isOnServer(
  {node, info, unopened, onDisk, inServerRecord}: ObservedReplica,
  snapshot: Pick<ClusterSnapshot, 'nodes' | 'disks'>,
): boolean {
  const isOffDisk =
    onDisk === null && snapshot.disks.some((disk) => disk.answered && disk.value.identity?.node === node)
  return info !== null || (inServerRecord && (unopened !== null || !(hasReport(snapshot, node) || isOffDisk)))
}

/** The loss of the records of all spaces and partitions. */
export interface MetadataLoss {
  /** The partitions that servers have data of; if no server tells of any, those that had a record before. */
  readonly partitions: readonly PartitionId[]
  /** When their records were last seen, in wall-clock milliseconds; null if it is known from the servers. */
  readonly seenAtMs: number | null
  /** The command that restores a backup or undoes the change that deleted the records, to be run while the partition servers are stopped. */
  readonly restore: string
}

/**
 * Null if nothing shows that there were records. Leaves out empty replicas, which the creation of the first space makes, and clusters
 * whose last space is being removed.
 */
export function metadataLoss({metadata, partitions, former, deletions}: ClusterSnapshot): MetadataLoss | null {
  const {keys, spaces, broken, others, sequences, rememberedAtMs} = metadata
  if (spaces.size > 0 || metadata.partitions.size > 0 || rememberedAtMs !== undefined) return null
  const left = [...broken.keys(), ...others.map(({key}) => key)].map((key) => keys.parse(key).kind)
  if (left.some((kind) => ['space', 'partition', 'removal', 'deletion'].includes(kind))) return null
  const hasData = ({info, unopened}: ObservedReplica) => (info?.doc_num ?? 0) > 0 || unopened?.needs_restart === true
  const stored = [...partitions.values()].filter(({replicas}) => [...replicas.values()].some(hasData)).map(({id}) => id)
  const [undone] = [...stored, ...(former?.partitions ?? [])].flatMap((id) => deletions?.get(keys.partition(id)) ?? [])
  // The newest backup may be the old one whose restoration deleted the records.
  const restore =
    undone === undefined ? (former?.restore ?? 'vearchctl meta restore FILE') : `vearchctl meta undo ${undone.txn}`
  if (stored.length > 0) return {partitions: stored, seenAtMs: null, restore}
  // Deleting the last space leaves the sequences of ids, and a new cluster has one from its first server on.
  if (former === undefined || former.partitions.length === 0 || sequences.size > 0) return null
  return {partitions: former.partitions, seenAtMs: former.seenAtMs, restore}
}

/**
 * Documents are spread evenly by their hashes. If the others have this many on average, chance leaves a partition empty
 * once in e^50 cases.
 */
const averageMin = 50

/**
 * Partitions without documents whose neighbours have so many that theirs must have been lost or deleted. The value is the
 * average of the neighbours: the other partitions of the space or, if it has ranges, of the same range.
 */
export function emptiedPartitions({metadata, partitions}: ClusterSnapshot): ReadonlyMap<PartitionId, number> {
  const emptied = new Map<PartitionId, number>()
  for (const {value: space} of metadata.spaces.values()) {
    if (isBeingCreated(space) || partitionChangeUnderWay(space) !== null) continue
    for (const range of Map.groupBy(space.partitions, ({name}) => name).values()) {
      const counts = range.map(({id}) => ({id, documents: docsIn(partitions.get(id))}))
      const known = counts.flatMap(({documents}) => documents ?? [])
      const average = Math.round(known.reduce((sum, count) => sum + count, 0) / Math.max(1, known.length - 1))
      if (average < averageMin) continue
      for (const {id, documents} of counts) if (documents === 0) emptied.set(id, average)
    }
  }
  return emptied
}

/** Null if no replica is served. One that is not open, or has not applied its log, reports 0 documents. */
function docsIn(observed: ObservedPartition | undefined): number | null {
  if (observed === undefined) return null
  const reports = running(observed)
  const isServed = reports.some(({info}) => !info.error)
  return isServed && !reports.some(({info}) => info.catching_up === true) ? docsOf(observed) : null
}

/** A member also campaigns briefly when a busy leader is late with its heartbeats. */
const searchMinMs = 2_000

/**
 * The members that have no contact with their leader, so that they get no new documents. If their servers answer commands,
 * something blocks the raft ports between them.
 */
export function isolatedMembers(observed: ObservedPartition): readonly NodeId[] {
  const leader = leaderOf(observed)
  if (leader === null) return []
  const unreachable = observed.replicas.get(leader)?.info?.unreachable ?? []
  // It campaigns because it gets no heartbeats, although the leader may hear it.
  const isSearching = (node: NodeId) => {
    const {raft_status: status, leaderless_ms: ms = searchMinMs} = observed.replicas.get(node)?.info ?? {}
    return /Candidate/.test(status?.State ?? '') && ms >= searchMinMs
  }
  const members = observed.raft?.members ?? []
  return members.filter((node) => node !== leader && (unreachable.includes(node) || isSearching(node)))
}

/** An election takes a second or two; on a busy machine, or after a server was paused, it may have to be repeated. */
const electionMaxMs = 10_000

/** Whether the group had a leader a moment ago, so that an election explains why it has none. */
export function isElecting({raft, replicas}: Pick<ObservedPartition, 'raft' | 'replicas'>): boolean {
  const leaderless = [...replicas.values()].flatMap(({info}) => info?.leaderless_ms ?? [])
  return raft !== null && raft.leader === null && leaderless.some((ms) => ms < electionMaxMs)
}

/** The nodes whose replicas store nothing new, if the leader confirms no writes for that reason. */
export function unconfirmedBy(observed: ObservedPartition): readonly NodeId[] {
  const leader = leaderOf(observed)
  return (leader === null ? undefined : observed.replicas.get(leader)?.info?.unconfirmed_by) ?? []
}

/** Counts the replicas in the spaces' records, as placement does. Nodes that do not exist any more are included. */
export function replicasByNode({partitions}: Pick<ClusterSnapshot, 'partitions'>): Map<NodeId, number> {
  return tally([...partitions.values()].flatMap(intendedReplicas))
}

export function leadersByNode({partitions}: Pick<ClusterSnapshot, 'partitions'>): Map<NodeId, number> {
  const listed = [...partitions.values()].filter(({listing}) => listing !== null)
  return tally(listed.flatMap((observed) => leaderOf(observed) ?? []))
}

/** Whether no replica serves documents of the partition, so that copies in quarantine matter. */
export function lacksDocuments(observed: ObservedPartition): boolean {
  return !running(observed).some(({info}) => info.doc_num > 0)
}

/** By the name of the index. A server says READY of every index that it is not building, even if it has never built it. */
export function indexStatesOf({listing}: ObservedPartition, info: PartitionInfo): Readonly<Record<string, string>> {
  const states: Record<string, string> = {...info.index_build_state}
  if (listing === null || info.index_status !== 0 || !info.doc_num) return states
  for (const {name, type} of indexesOf(listing.space.value))
    if (states[name] === 'READY' && !isScalarIndexType(type) && type !== 'FLAT') states[name] = 'UNINDEXED'
  return states
}

/** Whether a member has not heard from a leader yet. After a short restart, the leader may still report it as reachable. */
export function awaitsLeader(observed: ObservedPartition): boolean {
  return intendedReplicas(observed).some((node) => observed.replicas.get(node)?.info?.raft_status?.Leader === 0)
}

/** Whether an operator has marked it as exhausted. Only the leader counts: a follower may have missed the request that lifted the mark. */
export function isMarked({record, replicas}: ObservedPartition): boolean {
  return [...replicas.values()].some(({node, info}) => node === record?.value.leader_name && info?.marked)
}
