import type {NodeId, PartitionId} from '../../../entity/ids.js'
import {shellCommand} from '../../../entity/shell-word.js'
import {texts} from '../../messages/message.js'
import {type ClusterSnapshot, spaceName} from '../../snapshot/cluster-snapshot.js'
import {
  hasLeader,
  hasLostMajority,
  intendedReplicas,
  leaderOf,
  listedReplicas,
  type ObservedPartition,
  votingReplicas,
} from '../../snapshot/observed-partition.js'
import {isOvertaken, recordsAsOf} from '../../snapshot/overtaken-records.js'
import {type QuarantineLine, usableCopies} from '../../snapshot/quarantined-copies.js'
import {
  damagedSpaceOf,
  emptiedPartitions,
  hasReport,
  lastOpenReplica,
  rescueCommand,
  running,
  soundReplicas,
} from '../../snapshot/replica-facts.js'
import {fullResources} from '../../snapshot/states/conditions.js'
import {contactWith, nodeState, successorAtAddress} from '../../snapshot/states/node-state.js'
import {partitionHealth} from '../../snapshot/states/partition-health.js'
import {blockedPortsOf} from '../../snapshot/states/symptoms.js'
import {keepRunning, vc137} from '../faults/vc137-damaged-replica.js'
import {evidence, ofNode, ofPartition, raftEvidence, recordEvidence} from '../finding.js'
import {awaitsRestart, blockedReplicaCommand, membersRepair, replicaRemedy} from '../remedies/replica-commands.js'
import {observedStoreFault} from '../store-fault.js'
import {type Cause, cause, findingCauses, withPossibleCommands} from './cause.js'
import {nodeCause} from './why-node.js'

const say = texts({
  'why.partition': 'partition {id}[ of {space}] is {state}',
  'why.partition.unknown': 'the state of partition {id}[ of {space}] is unknown',
  'why.partition.orphan': 'partition {id} belongs to no space',
  'why.partition.lost': 'partition {id}[ of {space}] has no replica that is up',
  'why.partition.leaderless': 'partition {id}[ of {space}] has no leader',
  'why.partition.mismatch': 'metadata and servers disagree about partition {id}[ of {space}]',
  'why.partition.ok':
    'partition {id}[ of {space}] is ok: leader node {leader}, term {term}, replicas on nodes {replicas}',
  'why.partition.nowhere': 'partition {id} does not exist: neither the metadata nor any server has it',
  'why.partition.data': 'node {node} has its data: {docs} {docs|document|documents}',
  'why.partition.quarantined': 'node {node} has a copy in quarantine, as of {since}: {docs} {docs|document|documents}',
  'why.partition.emptied':
    'it has no documents, and its neighbours have {average} on average: if they were not deleted on purpose, restore a backup of the space or load them again',
  'why.partition.noCopy':
    'no server has another copy: restore a backup of the space, or accept the loss and let the partition begin without documents',
  'why.partition.replaced':
    'its server was replaced, and no other one has a copy: if the old data directory still exists, start a server on it; otherwise restore a backup of the space, or accept the loss and let the partition begin without documents',
  'why.partition.unserved': 'node {node} has a replica and does not serve it: {error}',
  'why.partition.overtaken':
    'the state of partition {id} is unknown: etcd does not respond, and the servers disagree with its records as of {at}',
  'why.majority': '{live} of {all} {all|replica|replicas} up; electing a leader needs {needed}',
  'why.majorityLost':
    'only if {dead|node|nodes} {dead} {dead|is|are} lost for good: a replica that is left can lead alone',
  'why.startFirst': 'a server that starts waits for a master and for etcd, so bring these back first',
  'why.noVote': 'the disk of node {node} is full, so it cannot store a vote: free some space there first',
  'why.noElection':
    'a majority is up but has no leader: the replicas cannot reach each other, or an election is running (term {term})',
})

/** From this share of a disk on, even the log may find no room. */
const fullShare = 0.999

/** `copies` is what servers have of the partition in quarantine, if they were asked. */
export function whyPartition(
  snapshot: ClusterSnapshot,
  id: PartitionId,
  copies: readonly QuarantineLine[] | null = null,
): Cause {
  const observed = snapshot.partitions.get(id)
  if (observed === undefined)
    return withPossibleCommands(
      cause(say('why.partition.nowhere', {id}), {next: 'vearchctl partitions disk'}),
      snapshot,
    )
  const found = explained(observed, snapshot)
  const more = lossCauses(observed, snapshot, copies)
  const because = [...found.because, ...more]
  // The partition's own command leads nowhere when all of its documents are gone.
  const next = more.some(namesCommand) && !found.because.some(namesCommand) ? null : found.next
  return withPossibleCommands({...found, because, next}, snapshot)
}

/** The findings about the partition, and those about the raft ports of its servers. */
function symptomCauses(observed: ObservedPartition, snapshot: ClusterSnapshot): Cause[] {
  const blocked = new Set(blockedPortsOf(observed, snapshot).map(({node}) => node))
  const ports = [...blocked].flatMap((node) => findingCauses(ofNode(node), snapshot, 'VC156'))
  return [...ports, ...findingCauses(ofPartition(observed.id), snapshot)]
}

/** Whether no replica serves documents of the partition, so that copies in quarantine matter. */
export function lacksDocuments(observed: ObservedPartition): boolean {
  return !running(observed).some(({info}) => info.doc_num > 0)
}

/** What is left of a partition that has no documents, and how to go on with it. */
function lossCauses(
  observed: ObservedPartition,
  snapshot: ClusterSnapshot,
  copies: readonly QuarantineLine[] | null,
): Cause[] {
  const {id, listing} = observed
  if (listing === null || !lacksDocuments(observed)) return []
  const average = emptiedPartitions(snapshot).get(id)
  const [copy] = usableCopies(copies ?? [])
  const next = `vearchctl partitions restore ${id}`
  if (copy !== undefined) {
    const {node, documents, since} = copy
    return [cause(say('why.partition.quarantined', {node, docs: documents, since}), {next})]
  }
  if (average !== undefined) return [cause(say('why.partition.emptied', {average}))]
  const isServed = running(observed).some(({info}) => !info.error)
  const isExplained = listedReplicas(observed).some((replica) => replicaRemedy(observed, replica, snapshot) !== null)
  const isReplaced = (node: NodeId) => successorAtAddress(snapshot.metadata, node) !== null
  const nodes = intendedReplicas(observed)
  if (copies === null || isServed || isExplained) return []
  if (!nodes.every((node) => hasReport(snapshot, node) || isReplaced(node))) return []
  if (nodes.some(isReplaced)) return [cause(say('why.partition.replaced'), {next: `${next} --empty --force=down`})]
  return [cause(say('why.partition.noCopy'), {next: `${next} --empty`})]
}

function explained(observed: ObservedPartition, snapshot: ClusterSnapshot): Cause {
  const {id, listing, record, raft} = observed
  if (isOvertaken(observed, snapshot)) {
    const message = say('why.partition.overtaken', {id, at: recordsAsOf(snapshot)})
    return cause(message, {next: 'vearchctl master etcd status', because: dataLocations(observed)})
  }
  const {state, reason} = partitionHealth(observed, snapshot)
  const space = listing === null ? null : spaceName(snapshot, listing.space.value)
  const replicas = intendedReplicas(observed)
  const own = {leader_name: record?.value.leader_name ?? null, replicas: record?.value.replicas ?? []}
  const evidences = [
    ...(listing === null ? [] : [recordEvidence(listing.space, {replicas})]),
    ...(record === null ? [] : [recordEvidence(record, own)]),
    ...raftEvidence(raft),
  ]
  if (state === 'ok') {
    const term = raft?.term ?? record?.value.term ?? null
    const message = say('why.partition.ok', {id, space, leader: leaderOf(observed), term, replicas})
    return cause(message, {evidence: evidences, because: symptomCauses(observed, snapshot)})
  }
  const open = lastOpenReplica(observed)
  // VC123 says which resource it is.
  const isExhausted = reason?.id === 'state.exhausted'
  // A replica that was still joining may have documents when all members are down.
  const lacksQuorum = state === 'leaderless' || (state === 'lost' && !lacksDocuments(observed))
  const because = open === null ? [] : [cause(keepRunning(observed, open.node), {next: rescueCommand(observed)})]
  if (reason !== null && !isExhausted && (open === null || state !== 'degraded'))
    because.push(
      cause(reason, {because: lacksQuorum ? quorum(observed, snapshot) : unhealthyNodes(observed, snapshot)}),
    )
  because.push(...symptomCauses(observed, snapshot), ...dataLocations(observed))
  return cause(say('why.partition', {id, space, state}), {
    evidence: evidences,
    because,
    next:
      listedReplicas(observed)
        .map((replica) => replicaRemedy(observed, replica, snapshot))
        .find(Boolean) ??
      repairOfDamage(observed, snapshot) ??
      blockedReplicaCommand(observed, snapshot) ??
      nextOf(observed, state, snapshot, because.some(namesCommand)),
  })
}

/** The command of the doctor for a damaged replica that can be copied from the leader. */
function repairOfDamage(observed: ObservedPartition, snapshot: ClusterSnapshot): string | null {
  if (!hasLeader(observed, snapshot) || soundReplicas(observed).length === 0) return null
  const [found] = vc137.check({...snapshot, partitions: new Map([[observed.id, observed]])})
  return found?.next ?? null
}

function namesCommand({next, because}: Cause): boolean {
  return next !== null || because.some(namesCommand)
}

/**
 * A leader needs a majority. Without one, the causes are the members that are down; with one, it is the missing
 * election.
 */
function quorum(observed: ObservedPartition, snapshot: ClusterSnapshot): Cause[] {
  const replicas = votingReplicas(observed)
  const unserved = listedReplicas(observed).filter((replica) => replica.info?.error || awaitsRestart(replica))
  const dead = replicas.filter((node) => ['down', 'unreachable'].includes(contactWith(node, snapshot)))
  // Frozen ones take no part in an election.
  const silent = replicas.filter((node) => contactWith(node, snapshot) === 'late')
  const live = replicas.length - dead.length - silent.length - unserved.length
  const needed = Math.floor(replicas.length / 2) + 1
  const unhealthy = [
    ...unhealthyNodes(observed, snapshot),
    ...unserved.map((replica) => {
      const {node, info, unopened} = replica
      const message = say('why.partition.unserved', {node, error: info?.error ?? unopened?.reason ?? ''})
      return cause(message, {next: replicaRemedy(observed, replica, snapshot)})
    }),
  ]
  if (live < needed) {
    const majority = cause(say('why.majority', {live, all: replicas.length, needed}), {because: unhealthy})
    const fault = dead.length === 0 ? null : observedStoreFault(snapshot)
    if (fault !== null)
      return [cause(say('why.startFirst'), {because: [cause(fault.message, {next: fault.next})]}), majority]
    if (lacksDocuments(observed) || !hasLostMajority(observed, dead)) return [majority]
    const next = `vearchctl partitions restore ${observed.id} --force=down`
    return [majority, cause(say('why.majorityLost', {dead}), {next})]
  }
  const full = fullResources(snapshot).filter(
    ({node, resource, share}) => resource === 'disk' && share >= fullShare && replicas.includes(node),
  )
  if (live - full.length < needed)
    return [
      ...unhealthy,
      ...full.map(({node}) => cause(say('why.noVote', {node}), {next: `vearchctl partitions disk --node ${node}`})),
    ]
  const term = observed.raft?.term ?? observed.record?.value.term ?? null
  return [...unhealthy, cause(say('why.noElection', {term}), {next: `vearchctl node ping ${replicas.join(' ')}`})]
}

/** The causes for every replica whose node is not healthy. */
function unhealthyNodes(observed: ObservedPartition, snapshot: ClusterSnapshot): Cause[] {
  return votingReplicas(observed)
    .filter((node) => !['up', 'leased'].includes(nodeState(node, snapshot)))
    .map((node) => nodeCause(snapshot, node, {canRebuild: hasLeader(observed, snapshot)}))
}

/** The replicas that still hold data, which an operator needs to recover a lost partition. */
function dataLocations(observed: ObservedPartition): Cause[] {
  // A replica that is not open reports 0 documents, whatever it has. Deleted files count only as the last copy.
  return running(observed)
    .filter((replica) => !replica.info.error || replica === lastOpenReplica(observed))
    .map(({node, info, source}) =>
      cause(say('why.partition.data', {node, docs: info.doc_num}), {
        evidence: [evidence(source, {doc_num: info.doc_num, max_docid: info.max_docid, path: info.path ?? null})],
      }),
    )
}

function nextOf(
  observed: ObservedPartition,
  state: string,
  {metadata}: ClusterSnapshot,
  isExplained: boolean,
): string | null {
  const {id, record, broken, listing, isRemoved} = observed
  const damaged = damagedSpaceOf(observed, metadata)
  if (damaged !== null) return shellCommand`vearchctl meta recover ${damaged}`
  if (broken !== null) return shellCommand`vearchctl meta recover ${broken.key}`
  if (listing !== null && record === null) return `vearchctl repair VC105 ${id}`
  if (state === 'mismatch')
    return membersRepair(observed) ?? `vearchctl partitions list --sources --filter 'id == ${id}'`
  if (state === 'orphan') return isRemoved ? null : `vearchctl doctor VC106`
  return isExplained ? null : `vearchctl partitions show ${id}`
}
