import {texts} from '../../messages/message.js'
import {replicasByNode} from '../../snapshot/replica-facts.js'
import {doctorCheck, ofNode, recordEvidence} from '../finding.js'

const say = texts({VC142: 'it gets no new replicas since {since}[ ({reason})], and no replica is being moved off it'})

export const vc142 = doctorCheck({
  code: 'VC142',
  group: 'nodes',
  severity: 'note',
  title: 'server is cordoned',
  explanation:
    'A cordoned server gets no new replicas. `vearchctl node drain` cordons a server first, and it stays cordoned if the drain is interrupted. Continue the drain, or let the server take replicas again with `vearchctl node uncordon`.',
  *check(snapshot) {
    const {metadata, partitions} = snapshot
    const replicas = replicasByNode(snapshot)
    const emptied = new Set([...partitions.values()].flatMap(({change}) => change?.remove ?? []))
    for (const [node, record] of metadata.cordons) {
      // One that was drained and stopped is what the operator wanted.
      const isStopped = !metadata.servers.has(node) && (replicas.get(node) ?? 0) === 0
      if (emptied.has(node) || isStopped) continue
      const {reason, sinceMs} = record.value
      const since = new Date(sinceMs).toISOString()
      yield {
        subject: ofNode(node),
        message: say('VC142', {since, reason}),
        evidence: [recordEvidence(record, {reason, since})],
        next: `vearchctl node uncordon ${node}`,
      }
    }
  },
})
