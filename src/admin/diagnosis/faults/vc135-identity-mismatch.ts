import {texts} from '../../messages/message.js'
import {type Answer, masterUrlOf} from '../../snapshot/answer.js'
import {doctorCheck, evidence, type Found, ofMaster, ofNode, type Subject} from '../finding.js'

const say = texts({
  VC135: 'wrong server at this address: {detail}',
  'VC135.cluster': 'it belongs to cluster {theirs}, not to {cluster}',
})

export const vc135 = doctorCheck({
  code: 'VC135',
  group: 'nodes',
  severity: 'critical',
  title: 'wrong server at this address',
  explanation:
    'The server at a known address has another node id or belongs to another cluster. Its answers are ignored. Either the address was reused, or the metadata belongs to another cluster than the servers.',
  needs: ['nodes', 'masters'],
  restsOnAnswers: true,
  *check({nodes, masters, metadata}) {
    const {cluster} = metadata.keys
    for (const [node, answer] of nodes) yield* identityMismatch(answer, ofNode(node), `vearchctl node show ${node}`)
    for (const answer of masters) {
      const subject = ofMaster(masterUrlOf(answer))
      yield* identityMismatch(answer, subject, 'vearchctl context test')
      if (!answer.answered || answer.value.cluster === cluster) continue
      const message = say('VC135.cluster', {theirs: answer.value.cluster, cluster})
      const says = evidence(answer.source, {name: answer.value.cluster})
      yield {subject, message, evidence: [says], next: 'vearchctl context test'}
    }
  },
})

function identityMismatch(answer: Answer<unknown>, subject: Subject, next: string): Found[] {
  if (answer.answered || answer.noAnswer.reason !== 'impostor') return []
  const {detail} = answer.noAnswer
  return [{subject, message: say('VC135', {detail}), evidence: [evidence(answer.source, {is: detail})], next}]
}
