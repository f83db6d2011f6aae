import {ReplicaState} from '../../../entity/partition.js'
import {texts} from '../../messages/message.js'
import type {ClusterSnapshot} from '../../snapshot/cluster-snapshot.js'
import {
  hasLostMajority,
  isHalfRestored,
  listedReplicas,
  type ObservedPartition,
  votingReplicas,
} from '../../snapshot/observed-partition.js'
import {isElecting, lacksDocuments, servingPartitions} from '../../snapshot/replica-facts.js'
import {fullResources} from '../../snapshot/states/conditions.js'
import {type Contact, contactWith} from '../../snapshot/states/node-state.js'
import {contactInGroup} from '../../snapshot/states/partition-health.js'
import {
  type Cause,
  cause,
  doctorCheck,
  type ExplainNodes,
  ofPartition,
  raftEvidence,
  recordEvidence,
} from '../finding.js'
import {awaitsRestart} from '../remedies/replica-commands.js'
import {observedStoreFault} from '../store-fault.js'

const say = texts({
  VC101:
    'no leader[ (last known: node {leader})]; replicas on nodes {replicas}[; down: {dead}][; not responding: {silent}]',
  'why.majority':
    '{live} of {all} {all|replica|replicas} up; electing a leader needs {needed}[; not open on {closed|node|nodes} {closed}]',
  'why.majorityLost':
    'only if {dead|node|nodes} {dead} {dead|is|are} lost for good: a replica that is left can lead alone',
  'why.startFirst': 'a server that starts waits for a master and for etcd, so bring these back first',
  'why.noVote': 'the disk of node {node} is full, so it cannot store a vote: free some space there first',
  'why.noElection':
    'a majority is up but has no leader: the replicas cannot reach each other, or an election is running (term {term})',
})

/** From this share of a disk on, even the log may find no room. */
const fullShare = 0.999

export const vc101 = doctorCheck({
  code: 'VC101',
  group: 'partitions',
  severity: 'critical',
  title: 'partition without a leader',
  explanation:
    'Without a leader the partition cannot be written, and reads may return old data. Electing a leader needs a majority of the replicas up and able to reach each other. Start the missing servers first: that loses no data. `vearchctl why partition ID` shows which servers are missing and why.',
  needs: ['metadata', 'nodes'],
  isInHealth: false,
  restsOnAnswers: true,
  *check(snapshot) {
    for (const observed of servingPartitions(snapshot)) {
      const {id, record, listing, raft} = observed
      const recorded = record?.value.leader_name || null
      const leader = raft === null ? recorded : raft.leader
      if (leader !== null && contactInGroup(leader, observed, snapshot) !== 'down') continue
      const replicas = votingReplicas(observed)
      const withContact = (contact: Contact) => replicas.filter((node) => contactWith(node, snapshot) === contact)
      const [dead, unreachable] = [withContact('down'), withContact('unreachable')]
      const silent = [...unreachable, ...withContact('late')]
      const ready = Object.entries(record?.value.status ?? {}).filter(([, state]) => state === ReplicaState.ok)
      const own = {leader: recorded, term: record?.value.term ?? null, ready: ready.map(([node]) => node)}
      yield {
        // An election that has just begun explains it as well, unless too few replicas are up for one.
        severity:
          isElecting(observed) && (dead.length + unreachable.length) * 2 < replicas.length ? 'warning' : 'critical',
        subject: ofPartition(id),
        message: say('VC101', {leader, dead, silent, replicas}),
        evidence: [
          ...(record === null ? [] : [recordEvidence(record, own)]),
          recordEvidence(listing.space, {replicas}),
          ...raftEvidence(raft),
        ],
        next: `vearchctl why partition ${id}`,
        causes: (explain) => quorumCauses(observed, snapshot, explain),
      }
    }
  },
})

/**
 * A leader needs a majority. Without one, the causes are the members that are down; with one, it is the missing
 * election.
 */
function quorumCauses(observed: ObservedPartition, snapshot: ClusterSnapshot, explain: ExplainNodes): Cause[] {
  const replicas = votingReplicas(observed)
  const closed = listedReplicas(observed)
    .filter((replica) => replica.info?.error || awaitsRestart(replica))
    .map(({node}) => node)
  const dead = replicas.filter((node) => ['down', 'unreachable'].includes(contactWith(node, snapshot)))
  // Frozen ones take no part in an election.
  const silent = replicas.filter((node) => contactWith(node, snapshot) === 'late')
  const live = replicas.length - dead.length - silent.length - closed.length
  const needed = Math.floor(replicas.length / 2) + 1
  const unhealthy = explain(replicas)
  if (live < needed) {
    const majority = cause(say('why.majority', {live, all: replicas.length, needed, closed}), {because: unhealthy})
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
  const remedy = isHalfRestored(observed) ? `partitions restore ${observed.id}` : `node ping ${replicas.join(' ')}`
  return [...unhealthy, cause(say('why.noElection', {term}), {next: `vearchctl ${remedy}`})]
}
