/**
 * The state of one partition, and whether it can be written and read. Pure.
 *
 * Every command that names a state uses this file, whether it has asked the servers or read the metadata alone. What
 * was not asked, or did not answer in time, is unknown: it never proves that a partition is broken. For the leader and
 * the members, raft's own status takes precedence over the records.
 */
import {type NodeId, nodeId} from '../../entity/ids.js'
import {type Partition, ReplicaState, sameNodes} from '../../entity/partition.js'
import type {PartitionInfo} from '../../entity/report.js'
import {type Message, texts} from '../messages/message.js'
import {type Contact, contactWith} from '../nodes/node-state.js'
import type {ClusterSnapshot} from '../snapshot/cluster-snapshot.js'
import {
  intendedReplicas,
  type ObservedPartition,
  type ObservedRaft,
  votingReplicas,
} from '../snapshot/observed-partition.js'
import {damagedSpaceOf, isElecting, isolatedMembers, isServing, unconfirmedBy} from '../snapshot/replica-facts.js'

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
  'state.stalled': 'node {node} applies no new entries, and answers no reads: its disk may be full',
  'state.unconfirmed':
    'it refuses writes, because too few replicas store them: {nodes|node|nodes} {nodes} {nodes|stores|store} nothing new',
  'state.exhausted':
    'it refuses writes: its leader, node {leader}, is out of disk space or memory, or has reached its resource_limit_rate',
  'state.isolated': '{nodes|node|nodes} {nodes} {nodes|gets|get} no new documents: no contact with the leader',
  'state.lag': 'node {node} is {lag} log {lag|entry|entries} behind',
})

/** From worst to best. `unknown` means that a record which is needed to judge cannot be read. */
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

/** What is known of one partition. */
export interface PartitionEvidence {
  /** The placement in its space's record; null if no space lists it. */
  readonly placement: {
    readonly replicas: readonly NodeId[]
    /** False while the partition is being created. */
    readonly isServing: boolean
  } | null
  /** Whether its removal is under way. */
  readonly isRemoved: boolean
  /** The partition's own record. */
  readonly record: Partition | null
  /** The record that cannot be read, if there is one. */
  readonly unreadable: 'partition' | 'space' | null
  /** Null if no member reported its raft status. */
  readonly raft: ObservedRaft | null
  /** The report of a server about its replica; null if there is none. */
  info(node: NodeId): PartitionInfo | null
  /** As the functions of these names. */
  readonly unconfirmedBy: readonly NodeId[]
  readonly isolatedMembers: readonly NodeId[]
  readonly isElecting: boolean
  readonly votingReplicas: readonly NodeId[]
  /** Why a server has the replica on its disk and did not open it; null if that is not the case. */
  unopened(node: NodeId): string | null
}

/** What is known of the servers. */
export interface ServerEvidence {
  contact(node: NodeId): Contact
  /** A replica that lacks more log entries is behind. */
  readonly raftDiffCount: number
}

export function partitionHealth(observed: ObservedPartition, snapshot: ClusterSnapshot): PartitionHealth {
  return judgePartition(evidenceOf(observed, snapshot), {
    contact: (node) => contactWith(node, snapshot),
    raftDiffCount: snapshot.settings.raftDiffCount,
  })
}

export function judgePartition(evidence: PartitionEvidence, servers: ServerEvidence): PartitionHealth {
  const [state, reason] = stateOf(evidence, servers)
  return {state, reason, writable: isWritable(evidence, servers), readable: isReadable(evidence, servers)}
}

function evidenceOf(observed: ObservedPartition, {metadata}: ClusterSnapshot): PartitionEvidence {
  const {listing, isRemoved, record, broken, raft, replicas} = observed
  return {
    placement: listing === null ? null : {replicas: intendedReplicas(observed), isServing: isServing(observed)},
    isRemoved,
    record: record?.value ?? null,
    unreadable: broken !== null ? 'partition' : damagedSpaceOf(observed, metadata) !== null ? 'space' : null,
    raft,
    info: (node) => replicas.get(node)?.info ?? null,
    unconfirmedBy: unconfirmedBy(observed),
    isolatedMembers: isolatedMembers(observed),
    isElecting: isElecting(observed),
    votingReplicas: votingReplicas(observed),
    unopened: (node) => replicas.get(node)?.unopened?.reason ?? null,
  }
}

type Verdict = readonly [PartitionState, Message | null]

function stateOf(evidence: PartitionEvidence, servers: ServerEvidence): Verdict {
  const {placement, isRemoved, record, unreadable, raft} = evidence
  if (unreadable === 'partition' && raft === null) return ['unknown', say('state.unreadable')]
  if (unreadable === 'space') return ['unknown', say('state.unreadableSpace')]
  if (placement === null) return ['orphan', say(isRemoved ? 'state.removed' : 'state.orphan')]
  const replicas = membersIn(evidence)
  if (!placement.isServing && record === null) return ['leaderless', say('state.creating')]
  const isDown = (node: NodeId) => servers.contact(node) === 'down'
  const dead = replicas.filter(isDown)
  // Without a word from the group, nobody knows which of two lists is right.
  const others = raft === null ? placement.replicas.filter((node) => !replicas.includes(node)) : []
  const joined = evidence.votingReplicas.filter((node) => !placement.replicas.includes(node))
  if (dead.length === replicas.length && [...others, ...joined].every(isDown)) {
    return ['lost', replicas.length === 0 ? say('state.noReplicas') : say('state.lost', {dead})]
  }
  // A leader that has lost its majority may still be recorded, and may not have noticed yet.
  if (others.length === 0 && dead.length * 2 >= replicas.length) return ['leaderless', say('state.noMajority', {dead})]
  const leader = leaderIn(evidence)
  if (leader === null && raft === null && record === null) return ['mismatch', say('state.unregistered')]
  if (leader === null) {
    const away = replicas.filter((node) => isDown(node) || servers.contact(node) === 'unreachable')
    if (away.length * 2 >= replicas.length) return ['leaderless', say('state.noMajority', {dead: away})]
    return ['leaderless', say(evidence.isElecting ? 'state.electing' : 'state.noLeader')]
  }
  if (isDown(leader)) return ['leaderless', say('state.leaderDead', {leader})]
  return disagreement(evidence, servers, leader) ?? degradation(evidence, servers, dead, raft) ?? ['ok', null]
}

/**
 * The nodes whose majority elects a leader: the members that the leader reports, else those that the last leader
 * registered, else the placement.
 */
function membersIn({placement, record, raft}: PartitionEvidence): readonly NodeId[] {
  if (raft !== null && raft.members.length > 0) return raft.members
  return record?.replicas?.length ? record.replicas : (placement?.replicas ?? [])
}

function leaderIn({raft, record}: PartitionEvidence): NodeId | null {
  return raft === null ? record?.leader_name || null : raft.leader
}

function disagreement(
  {placement, record, unreadable, raft, info, unopened}: PartitionEvidence,
  servers: ServerEvidence,
  leader: NodeId,
): Verdict | null {
  if (record === null) return ['mismatch', say(unreadable === 'partition' ? 'state.unreadable' : 'state.unregistered')]
  const recorded = record.leader_name || null
  if (recorded !== leader) return ['mismatch', say('state.otherLeader', {recorded, elected: leader})]
  const space = placement?.replicas ?? []
  const own = record.replicas ?? []
  if (!own.includes(leader)) return ['mismatch', say('state.foreignLeader', {leader, replicas: own})]
  const members = raft?.members ?? []
  if (!sameNodes(space, own) || (members.length > 0 && !sameNodes(space, members))) {
    return ['mismatch', say('state.otherReplicas', {space, record: own, raft: members})]
  }
  const absent = space.find((node) => servers.contact(node) === 'up' && info(node) === null)
  if (absent === undefined) return null
  const reason = unopened(absent)
  return [
    'mismatch',
    reason === null ? say('state.absent', {node: absent}) : say('state.unopened', {node: absent, reason}),
  ]
}

function degradation(
  {placement, record, info, unconfirmedBy, isolatedMembers}: PartitionEvidence,
  {contact, raftDiffCount}: ServerEvidence,
  dead: readonly NodeId[],
  raft: ObservedRaft | null,
): Verdict | null {
  const replicas = placement?.replicas ?? []
  const down = [...new Set([...dead, ...replicas.filter((node) => contact(node) === 'down')])]
  if (down.length > 0) return ['degraded', say('state.dead', {dead: down})]
  const nodes = replicas.filter((node) => ['unreachable', 'late'].includes(contact(node)))
  if (nodes.length > 0) return ['degraded', say('state.silent', {nodes})]
  for (const node of replicas) {
    const error = info(node)?.error
    if (error) return ['degraded', say('state.invalid', {node, error})]
    if (info(node)?.stalled) return ['degraded', say('state.stalled', {node})]
    const replay = replayOf(info(node))
    if (replay !== null) return ['degraded', say('state.replaying', {node, ...replay})]
  }
  if (record?.resourceExhausted === true)
    return ['degraded', say('state.exhausted', {leader: record.leader_name || null})]
  if (unconfirmedBy.length > 0) return ['degraded', say('state.unconfirmed', {nodes: unconfirmedBy})]
  const isolated = isolatedMembers.filter((node) => contact(node) === 'up')
  if (isolated.length > 0) return ['degraded', say('state.isolated', {nodes: isolated})]
  const behind = Object.entries(record?.status ?? {}).filter(([, state]) => state === ReplicaState.notReady)
  if (behind.length > 0) return ['degraded', say('state.behind', {nodes: behind.map(([node]) => node)})]
  const worst = lags(raft).sort((a, b) => b.lag - a.lag)[0]
  return worst === undefined || worst.lag <= raftDiffCount ? null : ['degraded', say('state.lag', worst)]
}

/** How far a replica has come that applies its log after a start; null if it does not. */
export function replayOf(info: PartitionInfo | null): {readonly applied: number; readonly commit: number} | null {
  if (info?.catching_up !== true || info.raft_status === undefined) return null
  const [applied, commit] = [Number(info.raft_status.Applied), Number(info.raft_status.Commit)]
  return applied < commit ? {applied, commit} : null
}

/** The number of committed entries that each member lacks, according to the leader. */
export function lags(raft: ObservedRaft | null): {readonly node: NodeId; readonly lag: number}[] {
  if (raft === null) return []
  const commit = Number(raft.status.Commit)
  return Object.entries(raft.status.Replicas ?? {}).map(([node, {Match}]) => ({
    node: nodeId(Number(node)),
    lag: Math.max(0, commit - Number(Match)),
  }))
}

/** Servers in these states may serve or not. */
const uncertain: ReadonlySet<Contact> = new Set(['notAsked', 'late'])

/**
 * A partition is writable if its leader and a majority of its replicas answer and its resources are not exhausted.
 */
function isWritable(evidence: PartitionEvidence, {contact}: ServerEvidence): boolean | null {
  const {placement, record, unreadable} = evidence
  const leader = leaderIn(evidence)
  if (unreadable === 'space') return null
  if (placement === null || (record === null && unreadable === null) || record?.resourceExhausted === true) return false
  const contacts = membersIn(evidence).map(contact)
  const up = contacts.filter((state) => state === 'up').length
  const possible = up + contacts.filter((state) => uncertain.has(state)).length
  if (possible * 2 <= contacts.length) return false
  if (leader === null) return evidence.isElecting ? null : false
  if (uncertain.has(contact(leader))) return null
  const info = evidence.info(leader)
  if (info === null || info.error || evidence.unconfirmedBy.length > 0) return false
  // New writes wait until the leader has applied its log, so they may time out.
  if (replayOf(info) !== null) return null
  // Routers that run keep the last record that they could read; those that start have none.
  return up * 2 > contacts.length && unreadable === null ? true : null
}

/**
 * A partition is readable if a replica serves it that has caught up with what was acknowledged before its start. Without a record of its
 * own, routers find its replicas in the record of the space.
 */
function isReadable({placement, unreadable, info}: PartitionEvidence, {contact}: ServerEvidence): boolean | null {
  if (unreadable === 'space') return null
  if (placement === null) return false
  const {replicas} = placement
  const serves = (node: NodeId) => {
    const report = info(node)
    return report !== null && !report.error && report.catching_up !== true
  }
  if (replicas.some((node) => contact(node) === 'up' && serves(node))) return true
  return replicas.some((node) => uncertain.has(contact(node))) ? null : false
}
