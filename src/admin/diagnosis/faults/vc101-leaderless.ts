import {ReplicaState} from '../../../entity/partition.js'
import {texts} from '../../messages/message.js'
import {votingReplicas} from '../../snapshot/observed-partition.js'
import {isElecting, servingPartitions} from '../../snapshot/replica-facts.js'
import {type Contact, contactWith} from '../../snapshot/states/node-state.js'
import {doctorCheck, ofPartition, raftEvidence, recordEvidence} from '../finding.js'

const say = texts({
  VC101:
    'no leader[ (last known: node {leader})]; replicas on nodes {replicas}[; down: {dead}][; not responding: {silent}]',
})

export const vc101 = doctorCheck({
  code: 'VC101',
  group: 'partitions',
  severity: 'critical',
  title: 'partition without a leader',
  explanation:
    'Without a leader the partition cannot be written, and reads may return old data. Electing a leader needs a majority of the replicas up and able to reach each other. Start the missing servers first: that loses no data. `vearchctl why partition ID` shows which servers are missing and why.',
  needs: ['metadata', 'nodes'],
  isInHealth: false,
  isInWhy: false,
  restsOnAnswers: true,
  *check(snapshot) {
    for (const observed of servingPartitions(snapshot)) {
      const {id, record, listing, raft} = observed
      const recorded = record?.value.leader_name || null
      const leader = raft === null ? recorded : raft.leader
      if (leader !== null && contactWith(leader, snapshot) !== 'down') continue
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
      }
    }
  },
})
