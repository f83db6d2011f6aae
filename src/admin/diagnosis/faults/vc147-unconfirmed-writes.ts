import {texts} from '../../messages/message.js'
import {leaderOf} from '../../snapshot/observed-partition.js'
import {unconfirmedBy} from '../../snapshot/replica-facts.js'
import {doctorCheck, evidence, ofPartition} from '../finding.js'
import {blockedReplicaCommand} from '../remedies/replica-commands.js'

const say = texts({
  VC147:
    'it refuses writes: the {nodes|replica|replicas} on {nodes|node|nodes} {nodes} {nodes|stores|store} nothing new',
})

export const vc147 = doctorCheck({
  code: 'VC147',
  group: 'partitions',
  severity: 'critical',
  title: 'writes that are not confirmed',
  explanation:
    'A write is confirmed when a majority of the replicas has stored it. Here the leader is up, but too few of the others store anything, so it refuses writes. A blocked raft port shows as VC156 within 20 seconds. Otherwise their disks are usually full: free some space there, for example with `vearchctl partitions quarantine clear`, or move the replicas to other servers. Writes then go on by themselves.',
  needs: ['nodes'],
  isInHealth: false,
  restsOnAnswers: true,
  *check(snapshot) {
    for (const observed of snapshot.partitions.values()) {
      const nodes = unconfirmedBy(observed)
      const node = leaderOf(observed)
      if (nodes.length === 0 || node === null) continue
      yield {
        subject: ofPartition(observed.id),
        message: say('VC147', {nodes}),
        evidence: [evidence({from: 'node', node, question: 'partitionInfo'}, {unconfirmed_by: nodes})],
        next: blockedReplicaCommand(observed, snapshot) ?? `vearchctl partitions show ${observed.id}`,
      }
    }
  },
})
