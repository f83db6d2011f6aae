/**
 * `partitions restore`: brings back a partition that has lost the majority of its replicas for good. One that is left leads alone;
 * if none is, the partition begins anew, with the data that a server has in quarantine, or empty. It then has one replica; more
 * are added as to any other partition.
 */

import type {NodeId, PartitionId} from '../../../entity/ids.js'
import {stringifyJson} from '../../../entity/json.js'
import {withDiscard} from '../../../entity/partition-change.js'
import {isUnderWay, type ReplicaChange} from '../../../entity/replica-change.js'
import {damagedLog, type PartitionInfo} from '../../../entity/report.js'
import {type Sentence, sentence} from '../../../entity/sentence.js'
import {shellCommand} from '../../../entity/shell-word.js'
import {identityOf, isBeingCreated, type Space} from '../../../entity/space.js'
import {CodedError, notFound, refused} from '../../../errors/coded-error.js'
import {decodeRecord} from '../../../meta/repository.js'
import type {KeyValue} from '../../../meta/store.js'
import {Candidates} from '../../diagnosis/placement/candidates.js'
import {isBeingFilled, requireFilled} from '../../diagnosis/placement/guards.js'
import {awaitsRestart} from '../../diagnosis/remedies/replica-commands.js'
import {startCommand} from '../../diagnosis/remedies/server-commands.js'
import {withPlacement} from '../../plan/placements.js'
import type {Change, GuardedWriter} from '../../session/changes/guarded-writer.js'
import {type Objection, proposal} from '../../session/changes/proposal.js'
import type {Listing} from '../../session/listing.js'
import type {Session} from '../../session/session.js'
import {type ClusterSnapshot, isAlive, spaceName} from '../../snapshot/cluster-snapshot.js'
import {collectSnapshot} from '../../snapshot/collect-snapshot.js'
import {
  hasLostMajority,
  intendedReplicas,
  leaderOf,
  listedReplicas,
  type ObservedPartition,
  votingReplicas,
} from '../../snapshot/observed-partition.js'
import {contentText, type QuarantineLine, usableCopies} from '../../snapshot/quarantined-copies.js'
import {
  closedUndamaged,
  isMarked,
  type ListedPartition,
  listedPartition,
  nodesReporting,
  type RunningReplica,
  running,
} from '../../snapshot/replica-facts.js'
import type {PreparedAction} from '../nodes/prepared-action.js'
import {registeredServers, rpcAddress} from '../nodes/registered.js'
import {listQuarantine} from './quarantine.js'

export interface RestoredPartition {
  readonly partition: PartitionId
  readonly node: NodeId
  readonly documents: number
}

export interface RestoreChoice {
  readonly partition: PartitionId
  /** The server whose copy is used; null for the newest copy. */
  readonly node: NodeId | null
  /** Whether the partition is to begin without documents. */
  readonly isEmpty: boolean
}

/** The time that a server may take to copy the data and to open it. */
export const restoreMs = 300_000

const action = 'partitions restore'

/** Errors: PARTITION_NOT_EXIST; NOT_FOUND if there is no copy; GUARD_FAILED on Vearch, or if the partition is not lost. */
export async function preparePartitionRestore(
  session: Session,
  {partition, node, isEmpty}: RestoreChoice,
): Promise<PreparedAction<RestoredPartition>> {
  await session.reading()
  await session.require('restorePartition')
  const snapshot = await collectSnapshot(session)
  const observed = lostPartition(snapshot, partition)
  const subject = `partition ${partition}`
  const prepared = (step: string, after: unknown, beginning: Beginning, more: readonly Objection[] = []) => {
    const objections = [...awayObjections(snapshot, observed), ...more]
    return {
      plan: proposal(action, [{step, subject, after, isInWords: true}], {isDestructive: true, objections}),
      apply: (writer: GuardedWriter) => beginOn(session, writer, observed, beginning),
    }
  }
  const left = survivor(snapshot, observed, {node, isEmpty})
  if (left !== null) {
    const documents = left.info.doc_num
    const step = `let the replica on node ${left.node} lead ${subject} alone, with ${contentOf(left.info)}; writes that only the others have are lost`
    return prepared(step, {node: left.node, documents}, {target: left.node, call: 'leadAlone'})
  }
  const {rows} = await listQuarantine(session, {node, partition})
  const copies = usableCopies(rows, observed)
  const copy = isEmpty ? null : copies[0]
  if (copy === undefined) {
    const detail = sentence`no server that is up has documents of partition ${partition} in quarantine`
    // One or two replicas with a damaged log are salvaged instead.
    const hint =
      nodesReporting(observed, damagedLog).length > 2
        ? sentence`vearchctl partitions restore ${partition} --empty puts the damaged replicas there; then run this command again`
        : sentence`restore a backup of its space, or let it begin without documents: vearchctl partitions restore ${partition} --empty`
    throw notFound(detail, hint)
  }
  const target = copy?.node ?? node ?? emptyPlace(snapshot, observed)
  const source =
    copy === null
      ? 'without documents'
      : `with ${contentText(copy.documents, copy.logWrites > 0)}, in quarantine since ${copy.since}; any later writes are lost`
  const isLeaderOpen = running(observed).some(({node, info}) => node === leaderOf(observed) && !info.error)
  const instead = isLeaderOpen && copy !== null ? '; it serves now and is empty, so deleted documents may return' : ''
  const needsMark = observed.listing.space.value.partitions.some(({id}) => isMarked(listedPartition(snapshot, id)))
  const lostMark = observed.record?.value.resourceExhausted ? '; if it was marked as exhausted, that mark is lost' : ''
  const mark = needsMark ? '; mark it as exhausted, like its space' : lostMark
  const step = `begin ${subject} anew on node ${target}, ${source}${instead}${mark}`
  const objections = [...closedObjections(observed), ...(isEmpty ? copyObjections(copies) : [])]
  return prepared(step, copy, {target, call: 'beginAnew', directory: copy?.path ?? null, needsMark}, objections)
}

/** Errors: PARTITION_NOT_EXIST; GUARD_FAILED if it does not serve yet, or if its replicas are being changed and a majority of them is up. */
function lostPartition(snapshot: ClusterSnapshot, id: PartitionId): ListedPartition {
  const observed = listedPartition(snapshot, id)
  // A space that is being created or restored has no change of partitions to cancel, so it gets the general refusal.
  if (isBeingCreated(observed.listing.space.value)) requireFilled(observed)
  if (isBeingFilled(observed)) {
    const name = spaceName(snapshot, observed.listing.space.value)
    const hint = shellCommand`vearchctl space partitions cancel ${name}`
    throw refused(sentence`the partitions of space ${name} are being changed`, hint)
  }
  if (observed.change !== null && !hasLostMajority(observed, awayFrom(snapshot, observed)))
    throw refused(sentence`the replicas of partition ${id} are being changed`, `vearchctl why partition ${id}`)
  return observed
}

type Survivor = Pick<RunningReplica, 'node' | 'info'>

/**
 * The replica that can lead alone: the most advanced one, on this node if one is given. Null if none has documents, not even in its
 * log. Errors: GUARD_FAILED if a restart would open a closed replica, or if there are documents, and a majority may still serve them
 * or no replica with them could lead. One whose files were deleted while it was open has its documents until it is closed.
 */
export function survivor(
  snapshot: ClusterSnapshot,
  observed: ObservedPartition,
  {node, isEmpty}: Pick<RestoreChoice, 'node' | 'isEmpty'>,
): Survivor | null {
  const closed = listedReplicas(observed).find(awaitsRestart)
  if (closed !== undefined) throw notLost(observed, closed.node, sentence`a replica that a restart opens`)
  const progress = ({info: {raft_status: status}}: Survivor, field: 'Commit' | 'Index') => Number(status?.[field] ?? 0)
  // A replica with a damaged log waits for a leader, and does not help to elect one.
  const waiting = nodesReporting(observed, damagedLog)
  const isLost = hasLostMajority(observed, [...awayFrom(snapshot, observed), ...waiting])
  const isChosen = (replica: Survivor) => !replica.info.error && (node === null || replica.node === node)
  const holders = running(observed)
    .filter((replica) => replica.info.doc_num > 0 || (isLost && isChosen(replica) && hasUnapplied(replica.info)))
    .sort((a, b) => progress(b, 'Commit') - progress(a, 'Commit') || progress(b, 'Index') - progress(a, 'Index'))
  const [first] = holders
  if (first === undefined) return null
  const left = holders.find(isChosen)
  if (left !== undefined && !isEmpty && isLost) return left
  throw notLost(observed, first.node, contentOf(first.info))
}

function notLost({id}: ObservedPartition, node: NodeId, content: Sentence): CodedError {
  return refused(sentence`partition ${id} is not lost: node ${node} has ${content}`, `vearchctl why partition ${id}`)
}

/** After a crash, acknowledged writes may be in the log alone, until a leader says that they are committed. */
function hasUnapplied({raft_status: status}: PartitionInfo): boolean {
  return status !== undefined && status.Index > status.Applied
}

function contentOf(info: PartitionInfo): Sentence {
  return contentText(info.doc_num, hasUnapplied(info))
}

function awayFrom(snapshot: ClusterSnapshot, observed: ObservedPartition): NodeId[] {
  return votingReplicas(observed).filter((node) => isAway(snapshot, node))
}

function isAway(snapshot: ClusterSnapshot, node: NodeId): boolean {
  return !isAlive(snapshot, node) || snapshot.nodes.get(node)?.answered === false
}

function emptyPlace(snapshot: ClusterSnapshot, observed: ObservedPartition): NodeId {
  const [node] = [
    ...intendedReplicas(observed).filter((id) => !isAway(snapshot, id)),
    ...new Candidates(snapshot).forReplica(observed),
  ]
  if (node !== undefined) return node
  throw notFound(sentence`no server can take a replica of partition ${observed.id}`, 'vearchctl node list')
}

/** A server that is away may return with everything. */
function awayObjections(snapshot: ClusterSnapshot, observed: ObservedPartition): Objection[] {
  return awayFrom(snapshot, observed).map((node) => {
    const start = startCommand(node, snapshot)
    const reason =
      start === null
        ? sentence`node ${node} was replaced; if its old data directory still exists, first start a server on it`
        : sentence`node ${node} is down and may still have all documents; first try to bring it back: ${start}`
    return {guard: 'down', reason}
  })
}

function closedObjections(observed: ObservedPartition): Objection[] {
  return closedUndamaged(observed).map(({node, info}) => ({
    guard: 'last-copy',
    reason: sentence`node ${node} cannot open its replica, which may still have all documents: ${info.error ?? ''}`,
  }))
}

function copyObjections([copy]: readonly QuarantineLine[]): Objection[] {
  if (copy === undefined) return []
  const content = contentText(copy.documents, copy.logWrites > 0)
  return [{guard: 'last-copy', reason: sentence`node ${copy.node} has a copy in quarantine, with ${content}`}]
}

type Beginning =
  | Readonly<{target: NodeId; call: 'leadAlone'}>
  | Readonly<{target: NodeId; call: 'beginAnew'; directory: string | null; needsMark: boolean}>

async function beginOn(
  session: Session,
  writer: GuardedWriter,
  {id, listing, record, replicas}: ListedPartition,
  {target, ...beginning}: Beginning,
): Promise<Listing<RestoredPartition>> {
  const meta = await session.readAnew()
  const {servers} = await registeredServers(meta, [])
  const addresses = new Map(servers.map((server) => [server.name, rpcAddress(server)]))
  const address = addresses.get(target)
  if (address === undefined) throw new CodedError('PARTITION_SERVER_NOT_EXIST', sentence`node ${target} is down`)
  const before = await meta.get(listing.space.key)
  const space = before === null ? null : placedOn(before, id, target)
  if (before === null || space === null)
    throw refused(sentence`the partitions of space ${listing.space.value.name} are being changed`)
  const change = await meta.get(meta.keys.replicaChange(id))
  // A server that cannot be asked, for example with another signkey, is found out before the record is changed.
  await (await session.nodes()).demand(address, 'ping', {})
  const nodes = await session.nodes({workMs: restoreMs})
  const term = record?.value.term ?? 0
  const begin = () =>
    beginning.call === 'leadAlone'
      ? nodes.demand(address, 'leadAlone', {partitionId: id, space})
      : nodes.demand(address, 'beginAnew', {partitionId: id, space, directory: beginning.directory, term})
  // The record comes first, because a server gives up a replica that the metadata has elsewhere.
  const changes = [{key: listing.space.key, before, after: stringifyJson(space)}, ...cancellationOf(change)]
  const {value} = await writer.applyFor(action, changes, () =>
    writer.request({action, request: `${beginning.call} ${id} of node ${target}`}, begin),
  )
  // Another replica that is left would go on as a group of its own. It keeps its data until the chosen one leads.
  for (const {node, info} of replicas.values()) {
    const other = addresses.get(node)
    if (info === null || node === target || other === undefined) continue
    const reason = `partition ${id} began anew on node ${target}`
    const retirement = {partitionId: id, owner: identityOf(space), change: Number.MAX_SAFE_INTEGER, reason}
    const request = `retireReplica ${id} of node ${node}`
    await writer.request({action, request}, () => nodes.demand(other, 'retireReplica', retirement))
  }
  const mark = () => nodes.demand(address, 'setResourceLimit', {partitionIds: [id], exhausted: true})
  if (beginning.call === 'beginAnew' && beginning.needsMark)
    await writer.request({action, request: `setResourceLimit ${id} of node ${target}`}, mark)
  return {rows: [{partition: id, node: target, documents: value.documents}], source: null, warnings: []}
}

/** A change of the replicas that has lost its majority can never end by itself, and means nothing to the new group. */
function cancellationOf(before: KeyValue | null): Change[] {
  if (before === null) return []
  const change = decodeRecord<ReplicaChange>(before.value)
  const cancelled: ReplicaChange = {...change, state: 'cancelled', step: 'end', waits_for: '', ended: change.since}
  return isUnderWay(change) ? [{key: before.key, before, after: stringifyJson(cancelled)}] : []
}

/** The record of the space with the node as the only replica of the partition; null if it does not list the partition. */
function placedOn({value}: KeyValue, id: PartitionId, node: NodeId): Space | null {
  const space = decodeRecord<Space>(value)
  if (!space.partitions.some((partition) => partition.id === id)) return null
  // If the metadata is lost, the version tells this record from those of the abandoned replicas.
  return withDiscard(withPlacement(space, id, [node]))
}
