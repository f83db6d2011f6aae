import {type Message, texts} from '../../messages/message.js'
import {isThere, isTlsMismatch, type NoAnswer} from '../../snapshot/answer.js'
import {absenceOf, lastKnown} from '../../snapshot/states/node-state.js'
import {doctorCheck, evidence, ofNode, recordEvidence} from '../finding.js'
import {nextForSilent} from '../remedies/server-commands.js'

const say = texts({
  VC134: 'not responding at {address}: {detail}',
  'VC134.stuck':
    '{address} accepts connections but does not respond: the process is busy or frozen, and requests to it hang; if this lasts, end it and start it again',
  'VC134.taken':
    'it is not running, and another program listens at its address {address}: end that or change ps.rpc_port, then start the server',
  'VC134.late': 'no response from {address} in time; the process may be frozen, and requests to it hang',
})

export const vc134 = doctorCheck({
  code: 'VC134',
  group: 'nodes',
  severity: 'critical',
  title: 'server runs but does not respond',
  explanation:
    'The server has a valid lease, or accepts connections, but does not respond. A busy machine explains that, and so does a frozen process. A frozen process keeps its lease as long as one of its threads renews it, and requests to it hang. Check the process and its log, then restart it.',
  needs: ['metadata', 'nodes'],
  isInHealth: false,
  restsOnAnswers: true,
  *check(snapshot) {
    const {nodes, failedNodes, metadata} = snapshot
    const withoutLease = [...failedNodes].filter(([node]) =>
      ['stuck', 'displaced'].includes(absenceOf(node, snapshot) ?? ''),
    )
    for (const [node, answer] of [...nodes, ...withoutLease]) {
      if (answer.answered || !['late', 'unreachable', 'refused'].includes(answer.noAnswer.reason)) continue
      // That is VC152.
      if (absenceOf(node, snapshot) === 'expired') continue
      const record = metadata.servers.get(node)
      const place = lastKnown(node, metadata)
      const address = place === undefined ? null : `${place.ip}:${place.rpc_port}`
      const {reason, detail} = answer.noAnswer
      yield {
        // A busy machine explains a late answer as well as a frozen process does.
        severity: reason === 'late' ? 'warning' : 'critical',
        subject: ofNode(node),
        message: messageOf(answer.noAnswer, address),
        evidence: [
          evidence(answer.source, {noAnswer: reason, detail}),
          ...(record === undefined ? [] : [recordEvidence(record, {lease: record.lease})]),
        ],
        next: nextForSilent(node, snapshot),
      }
    }
  },
})

function messageOf(noAnswer: NoAnswer, address: string | null): Message {
  const {reason, detail, isTaken = false} = noAnswer
  if (isTaken) return say('VC134.taken', {address})
  if (reason !== 'late' || isTlsMismatch(noAnswer))
    return say('VC134', {address, detail: detail.replace(`${address}: `, '')})
  return isThere(noAnswer) ? say('VC134.stuck', {address}) : say('VC134.late', {address})
}
