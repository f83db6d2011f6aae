import {texts} from '../../messages/message.js'
import {doctorCheck, ofPartition, raftEvidence, recordEvidence} from '../finding.js'
import {membersRepair} from '../remedies/replica-commands.js'

const say = texts({
  'VC102.other': 'the recorded leader is node {recorded}, but node {elected} leads',
  'VC102.foreign': 'the recorded leader is node {recorded}, which has no replica (replicas: {replicas})',
})

export const vc102 = doctorCheck({
  code: 'VC102',
  group: 'partitions',
  severity: 'warning',
  title: 'recorded leader is wrong',
  explanation:
    'Routers send writes to the recorded leader. If another node leads, or the recorded node has no replica, each write is redirected or fails. The leader registers itself again when it is asked to.',
  needs: ['metadata', 'nodes'],
  *check(snapshot) {
    for (const observed of snapshot.partitions.values()) {
      const {id, record, change, raft} = observed
      const recorded = record?.value.leader_name || null
      // A replica change transfers the leadership if it has to, and then corrects the record.
      if (record === null || recorded === null || change !== null) continue
      const {replicas = [], term = null} = record.value
      const elected = raft?.leader ?? null
      const isOther = elected !== null && elected !== recorded
      if (!isOther && replicas.includes(recorded)) continue
      // The repair writes the elected leader, so it needs one.
      const repair = elected === null ? `vearchctl why partition ${id}` : `vearchctl repair VC102 ${id}`
      yield {
        // Nothing can be written through a leader without a replica.
        severity: replicas.includes(elected ?? recorded) ? 'warning' : 'critical',
        subject: ofPartition(id),
        message: isOther ? say('VC102.other', {recorded, elected}) : say('VC102.foreign', {recorded, replicas}),
        evidence: [recordEvidence(record, {leader_name: recorded, replicas, term}), ...raftEvidence(raft)],
        // The leader may be right, and the replicas wrong.
        next: (elected === recorded ? membersRepair(observed) : null) ?? repair,
      }
    }
  },
})
