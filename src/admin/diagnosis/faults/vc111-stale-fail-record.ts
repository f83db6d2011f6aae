import {isoTime} from '../../../entity/date.js'
import {texts} from '../../messages/message.js'
import {replicasByNode} from '../../snapshot/replica-facts.js'
import {doctorCheck, ofNode, recordEvidence} from '../finding.js'

const say = texts({
  VC111: 'recorded as failed since {since}, but no partition has a replica on it',
  'VC111.back': 'recorded as failed since {since}, but it is up',
})

export const vc111 = doctorCheck({
  code: 'VC111',
  group: 'nodes',
  severity: 'warning',
  title: 'failure record is no longer needed',
  explanation:
    'A failure record makes the masters recover a server that does not need it. Delete the record with `vearchctl node forget`.',
  *check(snapshot) {
    const {failServers, servers} = snapshot.metadata
    const held = replicasByNode(snapshot)
    for (const [node, record] of failServers) {
      const isBack = servers.has(node)
      if (!isBack && (held.get(node) ?? 0) > 0) continue
      const since = isoTime(record.value.time_stamp)
      yield {
        subject: ofNode(node),
        message: isBack ? say('VC111.back', {since}) : say('VC111', {since}),
        evidence: [
          recordEvidence(record, {time_stamp: record.value.time_stamp, p_ids: record.value.server.p_ids ?? []}),
        ],
        next: `vearchctl node forget ${node}`,
      }
    }
  },
})
