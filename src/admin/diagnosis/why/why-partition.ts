import type {NodeId, PartitionId} from '../../../entity/ids.js'
import {shellCommand} from '../../../entity/shell-word.js'
import {texts} from '../../messages/message.js'
import {type ClusterSnapshot, spaceName} from '../../snapshot/cluster-snapshot.js'
import {
  hasLeader,
  intendedReplicas,
  leaderOf,
  listedReplicas,
  type ObservedPartition,
  votingReplicas,
} from '../../snapshot/observed-partition.js'
import {isOvertaken, recordsAsOf} from '../../snapshot/overtaken-records.js'
import {type QuarantineLine, usableCopies} from '../../snapshot/quarantined-copies.js'
import {
  closedUndamaged,
  damagedSpaceOf,
  emptiedPartitions,
  hasReport,
  lacksDocuments,
  lastOpenReplica,
  running,
} from '../../snapshot/replica-facts.js'
import {nodeState, successorAtAddress} from '../../snapshot/states/node-state.js'
import {partitionHealth} from '../../snapshot/states/partition-health.js'
import {
  type Cause,
  cause,
  type ExplainNodes,
  evidence,
  ofNode,
  ofPartition,
  raftEvidence,
  recordEvidence,
} from '../finding.js'
import {awaitsRestart, replicaRemedy} from '../remedies/replica-commands.js'
import {causesOf, findingsAbout, isFault, withoutRepeats, withPossibleCommands} from './cause.js'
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
  'why.partition.quarantined': 'node {node} has a copy in quarantine since {since}: {docs} {docs|document|documents}',
  'why.partition.logged': 'its log has {writes} more {writes|write|writes}, which a restore replays',
  'why.partition.reload':
    'if its documents were not deleted on purpose, restore a backup of the space or load them again',
  'why.partition.noCopy':
    'no server has another copy: if a data directory of its server is not mounted, mount it and restart the server; otherwise restore a backup of the space, or accept the loss and let the partition begin without documents. Damaged replicas then go into quarantine, where partitions restore may find an intact checkpoint',
  'why.partition.replaced':
    'its server was replaced, and no other one has a copy: if the old data directory still exists, start a server on it; otherwise restore a backup of the space, or accept the loss and let the partition begin without documents',
  'why.partition.overtaken':
    'the state of partition {id} is unknown: etcd does not respond, and the servers disagree with its records as of {at}',
})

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

/** What is left of a partition that has no documents, and how to go on with it. */
function lossCauses(
  observed: ObservedPartition,
  snapshot: ClusterSnapshot,
  copies: readonly QuarantineLine[] | null,
): Cause[] {
  const {id, listing} = observed
  const mayOpen = listedReplicas(observed).some(awaitsRestart) || closedUndamaged(observed).length > 0
  if (listing === null || !lacksDocuments(observed) || mayOpen) return []
  const [copy] = usableCopies(copies ?? [], observed)
  const next = `vearchctl partitions restore ${id}`
  if (copy !== undefined) {
    const {node, documents, since, logWrites: writes} = copy
    const logged = writes > 0 ? [cause(say('why.partition.logged', {writes}))] : []
    return [cause(say('why.partition.quarantined', {node, docs: documents, since}), {next, because: logged})]
  }
  if (emptiedPartitions(snapshot).has(id)) return [cause(say('why.partition.reload'))]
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
  const nodes = votingReplicas(observed)
  const findings = [
    ...nodes.flatMap((node) => findingsAbout(ofNode(node), snapshot).filter(({affects}) => affects?.(observed))),
    ...findingsAbout(ofPartition(id), snapshot),
  ]
  const explain = nodeExplainer(observed, snapshot)
  const found = withoutRepeats(causesOf(findings, explain))
  if (state === 'ok') {
    const term = raft?.term ?? record?.value.term ?? null
    const message = say('why.partition.ok', {id, space, leader: leaderOf(observed), term, replicas})
    return cause(message, {evidence: evidences, because: found})
  }
  // The state follows from symptoms, so it has a reason even if no check knows the cause.
  const symptom = reason === null || findings.some(isFault) ? [] : [cause(reason, {because: explain(nodes)})]
  const because = withoutRepeats([...symptom, ...found, ...explain(nodes), ...dataLocations(observed)])
  const next =
    found.find(({next}) => next !== null)?.next ?? nextOf(observed, state, snapshot, because.some(namesCommand))
  return cause(say('why.partition', {id, space, state}), {evidence: evidences, because, next})
}

function namesCommand({next, because}: Cause): boolean {
  return next !== null || because.some(namesCommand)
}

/** Explains each server that is not healthy once, where it is first asked for. */
function nodeExplainer(observed: ObservedPartition, snapshot: ClusterSnapshot): ExplainNodes {
  const left = new Set(votingReplicas(observed).filter((node) => !['up', 'leased'].includes(nodeState(node, snapshot))))
  const canRebuild = hasLeader(observed, snapshot)
  return (nodes) => nodes.filter((node) => left.delete(node)).map((node) => nodeCause(snapshot, node, {canRebuild}))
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

/** The command if no finding about the partition names one. */
function nextOf(
  observed: ObservedPartition,
  state: string,
  {metadata}: ClusterSnapshot,
  isExplained: boolean,
): string | null {
  const {id, broken, isRemoved} = observed
  const damaged = damagedSpaceOf(observed, metadata)
  if (damaged !== null) return shellCommand`vearchctl meta recover ${damaged}`
  if (broken !== null) return shellCommand`vearchctl meta recover ${broken.key}`
  if (isRemoved) return null
  if (state === 'mismatch') return `vearchctl partitions list --sources --filter 'id == ${id}'`
  return isExplained ? null : `vearchctl partitions show ${id}`
}
