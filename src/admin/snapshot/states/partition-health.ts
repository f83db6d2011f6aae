/**
 * The state of one partition, and whether it can be written and read. Pure.
 *
 * Every command that names a state uses this file, whether it has asked the servers or read the metadata alone. What
 * was not asked, or did not answer in time, is unknown: it never proves that a partition is broken. For the leader and
 * the members, raft's own status takes precedence over the records.
 */

import {type NodeId, nodeId} from '../../../entity/ids.js'
import {ReplicaState, sameNodes} from '../../../entity/partition.js'
import type {PartitionInfo} from '../../../entity/report.js'
import {type Message, texts} from '../../messages/message.js'
import type {ClusterSnapshot} from '../cluster-snapshot.js'
import {
  electedLeader,
  intendedReplicas,
  isChanging,
  type ObservedPartition,
  votingReplicas,
} from '../observed-partition.js'
import {isOvertaken} from '../overtaken-records.js'
import {
  damagedSpaceOf,
  hasOnlyOpenFiles,
  isElecting,
  isMarked,
  isolatedMembers,
  isServing,
  unconfirmedBy,
} from '../replica-facts.js'
import {absenceOf, type Contact, contactWith} from './node-state.js'
import {failingCallsAt, notFollowing} from './symptoms.js'

const say = texts({
  'state.unreadable': 'its metadata record cannot be read',
  'state.unreadableSpace': 'the metadata record of its space cannot be read',
  'state.orphan': 'no space lists it',
  'state.removed': 'it was removed from its space, and its data is being deleted',
  'state.noReplicas': 'it has no replicas',
  'state.lost': 'all replicas are down: {dead|node|nodes} {dead}',
  'state.creating': 'it is being created',
  'state.noLeader': 'no leader is known',
  'state.noMajority': 'too few replicas are up: {dead|node|nodes} {dead} {dead|is|are} down',
  'state.electing': 'it is electing a leader',
  'state.leaderDead': 'its leader, node {leader}, is down',
  'state.unregistered': 'its partition record is missing',
  'state.otherLeader': 'the recorded leader is node {recorded}, but node {elected} leads',
  'state.foreignLeader': 'its leader, node {leader}, is not in its replica list {replicas}',
  'state.otherReplicas': 'replicas differ: space record {space}, partition record {record}[, raft {raft}]',
  'state.absent': 'node {node} should have a replica but does not',
  'state.unopened': 'node {node} has its data but did not open it: {reason}',
  'state.dead': '{dead|node|nodes} {dead} {dead|is|are} down',
  'state.silent': '{nodes|node|nodes} {nodes} {nodes|is|are} not responding',
  'state.invalid': 'node {node} cannot serve it: {error}',
  'state.behind': '{nodes|node|nodes} {nodes} {nodes|is|are} not ready',
  'state.replaying': 'node {node} answers no reads until it has applied its log: entry {applied} of {commit}',
  'state.stalled': 'node {node} applies no new entries, and answers no reads: its disk may be full, or may hang',
  'state.unconfirmed':
    'it refuses writes, because too few replicas store them: {nodes|node|nodes} {nodes} {nodes|stores|store} nothing new',
  'state.exhausted':
    'it refuses writes: its leader, node {leader}, is out of disk space or memory, or has reached its resource_limit_rate',
  'state.marked': 'it refuses writes: an operator has marked it as exhausted',
  'state.isolated': '{nodes|node|nodes} {nodes} {nodes|gets|get} no new documents: no contact with the leader',
  'state.notFollowing': '{nodes|node|nodes} {nodes} {nodes|has|have} stopped following the leader',
  'state.failing': 'calls of clients fail at node {node}: {error}',
  'state.lag': 'node {node} is {lag} log {lag|entry|entries} behind',
})

/** From worst to best. `unknown` means that a record cannot be read, or that no replica has answered in time. */
export const partitionStates = ['unknown', 'orphan', 'lost', 'leaderless', 'mismatch', 'degraded', 'ok'] as const
export type PartitionState = (typeof partitionStates)[number]

export interface PartitionHealth {
  readonly state: PartitionState
  /** Null if the state is `ok`. */
  readonly reason: Message | null
  /** Null if it is unknown, because a server that decides it was not asked or is late. */
  readonly writable: boolean | null
  readonly readable: boolean | null
}

/** The health of a partition whose remembered records may be out of date. */
export const unknownHealth: PartitionHealth = {state: 'unknown', reason: null, writable: null, readable: null}

export function partitionHealth(observed: ObservedPartition, snapshot: ClusterSnapshot): PartitionHealth {
  if (isOvertaken(observed, snapshot)) return unknownHealth
  if (observed.broken === null && damagedSpaceOf(observed, snapshot.metadata) !== null)
    return {...unknownHealth, reason: say('state.unreadableSpace')}
  const contact: ContactWith = (node) => contactWith(node, snapshot)
  const inGroup: ContactWith = (node) => contactInGroup(node, observed, snapshot)
  const [state, reason] = stateOf(observed, contact, inGroup, snapshot.settings.raftDiffCount)
  return {state, reason, writable: isWritable(observed, inGroup), readable: isReadable(observed, contact)}
}

/**
 * As `contactWith`, for raft: a server that lacks only its lease still votes. If it leads, the other replicas name it to
 * the routers. The snapshot does not have its report then, so it counts as `late`, which means unknown.
 */
export function contactInGroup(node: NodeId, observed: ObservedPartition, snapshot: ClusterSnapshot): Contact {
  const leader = observed.raft?.leader ?? null
  if (leader === null || absenceOf(node, snapshot) !== 'withoutLease' || isolatedMembers(observed).includes(node))
    return contactWith(node, snapshot)
  return node === leader ? 'late' : 'up'
}

type ContactWith = (node: NodeId) => Contact
type Verdict = readonly [PartitionState, Message | null]

/** A replica that lacks more than `lagMax` log entries is behind. */
function stateOf(observed: ObservedPartition, contact: ContactWith, inGroup: ContactWith, lagMax: number): Verdict {
  const {listing, isRemoved, record, broken, raft} = observed
  if (broken !== null && raft === null) return ['unknown', say('state.unreadable')]
  if (listing === null) return ['orphan', say(isRemoved ? 'state.removed' : 'state.orphan')]
  if (!isServing(observed) && record === null) return ['leaderless', say('state.creating')]
  const [placed, replicas] = [intendedReplicas(observed), membersIn(observed)]
  const isDown = (node: NodeId) => inGroup(node) === 'down'
  const dead = replicas.filter(isDown)
  // Without raft's status, it is unknown which of two lists is right.
  const others = raft === null ? placed.filter((node) => !replicas.includes(node)) : []
  const joined = votingReplicas(observed).filter((node) => !placed.includes(node))
  if (dead.length === replicas.length && [...others, ...joined].every(isDown)) {
    return ['lost', replicas.length === 0 ? say('state.noReplicas') : say('state.lost', {dead})]
  }
  // A leader that has lost its quorum may still be recorded, and may not have noticed yet.
  if (others.length === 0 && dead.length * 2 >= replicas.length) return ['leaderless', say('state.noMajority', {dead})]
  const leader = electedLeader(observed)
  if (leader === null && raft === null && record === null) return ['mismatch', say('state.unregistered')]
  if (leader === null) {
    const away = replicas.filter((node) => isDown(node) || contact(node) === 'unreachable')
    if (away.length * 2 >= replicas.length) return ['leaderless', say('state.noMajority', {dead: away})]
    return ['leaderless', say(isElecting(observed) ? 'state.electing' : 'state.noLeader')]
  }
  if (isDown(leader)) return ['leaderless', say('state.leaderDead', {leader})]
  const error = openingError(leader, observed)
  if (error !== null) return ['leaderless', say('state.invalid', {node: leader, error})]
  if (replicas.every((node) => contact(node) === 'late')) return ['unknown', say('state.silent', {nodes: replicas})]
  return disagreement(observed, contact, leader) ?? degradation(observed, contact, dead, lagMax) ?? ['ok', null]
}

/** The voters of the group: the members that the leader reports, else those that the last leader registered, else the placement. */
function membersIn(observed: ObservedPartition): readonly NodeId[] {
  const {record, raft} = observed
  if (raft !== null && raft.members.length > 0) return raft.members
  return record?.value.replicas?.length ? record.value.replicas : intendedReplicas(observed)
}

/** The server that leads now. The recorded leader is not shown if it was asked and is down. */
export function presentLeader(observed: ObservedPartition, snapshot: ClusterSnapshot): NodeId | null {
  const leader = electedLeader(observed)
  if (leader === null || observed.isRemoved || openingError(leader, observed) !== null) return null
  return absenceOf(leader, snapshot) !== null && contactInGroup(leader, observed, snapshot) === 'down' ? null : leader
}

/** Why the replica on this node does not run; null if it does. */
function openingError(node: NodeId, {replicas}: ObservedPartition): string | null {
  const replica = replicas.get(node)
  if (replica?.info == null || replica.info.raft_status !== undefined || hasOnlyOpenFiles(replica)) return null
  return replica.info.error || null
}

function reportOf(node: NodeId, {replicas}: ObservedPartition): PartitionInfo | null {
  return replicas.get(node)?.info ?? null
}

function disagreement(observed: ObservedPartition, contact: ContactWith, leader: NodeId): Verdict | null {
  const {record, broken, raft} = observed
  if (record === null) return ['mismatch', say(broken === null ? 'state.unregistered' : 'state.unreadable')]
  const recorded = record.value.leader_name || null
  if (recorded !== leader) return ['mismatch', say('state.otherLeader', {recorded, elected: leader})]
  const space = intendedReplicas(observed)
  const own = record.value.replicas ?? []
  if (!own.includes(leader)) return ['mismatch', say('state.foreignLeader', {leader, replicas: own})]
  const members = raft?.members ?? []
  if (!sameNodes(space, own) || (members.length > 0 && !sameNodes(space, members))) {
    return ['mismatch', say('state.otherReplicas', {space, record: own, raft: members})]
  }
  const absent = space.find((node) => contact(node) === 'up' && reportOf(node, observed) === null)
  if (absent === undefined) return null
  const reason = observed.replicas.get(absent)?.unopened?.reason ?? null
  return [
    'mismatch',
    reason === null ? say('state.absent', {node: absent}) : say('state.unopened', {node: absent, reason}),
  ]
}

function degradation(
  observed: ObservedPartition,
  contact: ContactWith,
  dead: readonly NodeId[],
  lagMax: number,
): Verdict | null {
  const [replicas, record] = [intendedReplicas(observed), observed.record?.value]
  const down = [...new Set([...dead, ...replicas.filter((node) => contact(node) === 'down')])]
  if (down.length > 0) return ['degraded', say('state.dead', {dead: down})]
  const nodes = replicas.filter((node) => ['unreachable', 'late'].includes(contact(node)))
  if (nodes.length > 0) return ['degraded', say('state.silent', {nodes})]
  for (const node of replicas) {
    const report = reportOf(node, observed)
    if (report?.error) return ['degraded', say('state.invalid', {node, error: report.error})]
    if (report?.stalled) return ['degraded', say('state.stalled', {node})]
    const replay = replayOf(report)
    if (replay !== null) return ['degraded', say('state.replaying', {node, ...replay})]
  }
  if (record?.resourceExhausted === true) {
    if (isMarked(observed)) return ['degraded', say('state.marked')]
    return ['degraded', say('state.exhausted', {leader: record.leader_name || null})]
  }
  const unconfirmed = unconfirmedBy(observed)
  if (unconfirmed.length > 0) return ['degraded', say('state.unconfirmed', {nodes: unconfirmed})]
  const isolated = isolatedMembers(observed).filter((node) => contact(node) === 'up')
  if (isolated.length > 0) return ['degraded', say('state.isolated', {nodes: isolated})]
  const behind = Object.entries(record?.status ?? {}).filter(([, state]) => state === ReplicaState.notReady)
  if (behind.length > 0) return ['degraded', say('state.behind', {nodes: behind.map(([node]) => node)})]
  const worst = lags(observed).sort((a, b) => b.lag - a.lag)[0]
  if (worst !== undefined && worst.lag > lagMax) return ['degraded', say('state.lag', worst)]
  const idle = notFollowing(observed)
  if (idle.length > 0) return ['degraded', say('state.notFollowing', {nodes: idle})]
  const progress = observed.raft?.status.Replicas
  const copying = replicas.filter((node) => progress?.[node]?.Snapshoting && !isChanging(observed, node))
  if (copying.length > 0) return ['degraded', say('state.behind', {nodes: copying})]
  for (const node of replicas) {
    const [failing] = failingCallsAt(node, observed)
    if (failing !== undefined) return ['degraded', say('state.failing', {node, error: failing.error})]
  }
  return null
}

/** The progress of a replica's log replay; null if there is none. */
export function replayOf(info: PartitionInfo | null): {readonly applied: number; readonly commit: number} | null {
  if (info?.catching_up !== true || info.raft_status === undefined) return null
  const [applied, commit] = [Number(info.raft_status.Applied), Number(info.raft_status.Commit)]
  return applied < commit ? {applied, commit} : null
}

/**
 * The number of committed entries that each member lacks, according to the leader. Servers of Vearch store entries long before they
 * apply them, and do not report that as a state, so for them, only applied entries count. A member that does not answer
 * is left out while its Match is 0, because a new leader begins with that value for everybody.
 */
export function lags({raft, replicas}: ObservedPartition): {readonly node: NodeId; readonly lag: number}[] {
  if (raft === null) return []
  const commit = Number(raft.status.Commit)
  return Object.entries(raft.status.Replicas ?? {}).flatMap(([id, {Match}]) => {
    const node = nodeId(Number(id))
    const replica = replicas.get(node)
    if (Number(Match) === 0 && !replica?.info) return []
    const applied = replica?.isOfVearch === true ? replica.info?.raft_status?.Applied : undefined
    return {node, lag: Math.max(0, commit - Math.min(Number(Match), Number(applied ?? Match)))}
  })
}

/** Servers in these states may serve or not. */
const uncertain: ReadonlySet<Contact> = new Set(['notAsked', 'late'])

/**
 * A partition is writable if its leader and a majority of its replicas answer and its resources are not exhausted.
 */
function isWritable(observed: ObservedPartition, contact: ContactWith): boolean | null {
  const {listing, record, broken} = observed
  const leader = electedLeader(observed)
  if (listing === null || (record === null && broken === null) || record?.value.resourceExhausted === true) return false
  const contacts = membersIn(observed).map(contact)
  const up = contacts.filter((state) => state === 'up').length
  const possible = up + contacts.filter((state) => uncertain.has(state)).length
  if (possible * 2 <= contacts.length) return false
  if (leader === null) return isElecting(observed) ? null : false
  if (uncertain.has(contact(leader))) return null
  const info = reportOf(leader, observed)
  if (info === null || info.error || unconfirmedBy(observed).length > 0) return false
  // New writes wait until the leader has applied its log, so they may time out.
  if (replayOf(info) !== null) return null
  if (info.stalled || failingCallsAt(leader, observed).some(({call}) => call === 'write')) return false
  // Routers that run keep the last record that they could read; those that start have none.
  return up * 2 > contacts.length && broken === null ? true : null
}

/**
 * A partition is readable if a replica serves it that has caught up with what was acknowledged before its start. Without a record of its
 * own, routers find its replicas in the record of the space.
 */
function isReadable(observed: ObservedPartition, contact: ContactWith): boolean | null {
  if (observed.listing === null) return false
  const replicas = intendedReplicas(observed)
  const serves = (node: NodeId) => {
    const report = reportOf(node, observed)
    const failsReads = failingCallsAt(node, observed).some(({call}) => call !== 'write')
    return report !== null && !report.error && report.catching_up !== true && !failsReads
  }
  if (replicas.some((node) => contact(node) === 'up' && serves(node))) return true
  return replicas.some((node) => uncertain.has(contact(node))) ? null : false
}
