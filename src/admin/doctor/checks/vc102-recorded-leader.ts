import {texts} from '../../messages/message.js'
import {membersRepair} from '../../partitions/members-repair.js'
import type {Check} from '../check.js'
import {ofPartition, raftEvidence, recordEvidence} from '../finding.js'

const say = texts({
  'VC102.title': 'recorded leader is wrong',
  'VC102.explain':
    'Routers send writes to the recorded leader. If another node leads, or the recorded node has no replica, each write is redirected or fails. The leader registers itself again when it is asked to.',
  'VC102.other': 'the recorded leader is node {recorded}, but node {elected} leads',
  'VC102.foreign': 'the recorded leader is node {recorded}, which has no replica (replicas: {replicas})',
})

export const vc102: Check = {
  code: 'VC102',
  group: 'partitions',
  severity: 'warning',
  title: say('VC102.title'),
  explanation: say('VC102.explain'),
  needs: ['metadata', 'nodes'],
  check(snapshot) {
    return [...snapshot.partitions.values()].flatMap((observed) => {
      const {id, record, change} = observed
      const recorded = record?.value.leader_name || null
      // A replica change transfers the leadership if it has to, and then corrects the record.
      if (record === null || recorded === null || change !== null) return []
      const {raft} = observed
      const {replicas = [], term = null} = record.value
      const elected = raft?.leader ?? null
      const message =
        elected !== null && elected !== recorded
          ? say('VC102.other', {recorded, elected})
          : replicas.includes(recorded)
            ? null
            : say('VC102.foreign', {recorded, replicas})
      if (message === null) return []
      return [
        {
          // Nothing can be written through a leader without a replica.
          severity: replicas.includes(elected ?? recorded) ? ('warning' as const) : ('critical' as const),
          subject: ofPartition(id),
          message,
          evidence: [recordEvidence(record, {leader_name: recorded, replicas, term}), ...raftEvidence(raft)],
          // The leader may be right, and the replicas wrong.
          next: (elected === recorded ? membersRepair(observed) : null) ?? `vearchctl repair VC102 ${id}`,
        },
      ]
    })
  },
}
