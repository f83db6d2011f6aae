import {texts} from '../../messages/message.js'
import {divergence, outvotedReplicas} from '../../snapshot/divergence.js'
import {doctorCheck, evidence, ofPartition} from '../finding.js'

const say = texts({
  VC120:
    'replicas differ after log entry {applied}: documents {docs}, highest docid {maxDocids}[; {wrong|node|nodes} {wrong} {wrong|differs|differ} from the majority]',
})

export const vc120 = doctorCheck({
  code: 'VC120',
  group: 'partitions',
  severity: 'critical',
  title: 'replicas have different content',
  explanation:
    'Replicas that have applied the same log entry must have the same content. If they differ, one of them has lost or gained data (corrupt disk, copied directory). If a majority agrees, the repair puts the other replica into quarantine and copies it again from the leader. Otherwise compare them with `vearchctl partitions verify ID --deep`.',
  needs: ['nodes'],
  restsOnAnswers: true,
  *check({partitions}) {
    for (const observed of partitions.values()) {
      for (const {applied, replicas} of divergence(observed)) {
        const {id} = observed
        const wrong = outvotedReplicas(observed)
        const docs = replicas.map(({node, docs}) => `${node}:${docs}`)
        const maxDocids = replicas.map(({node, maxDocid}) => `${node}:${maxDocid}`)
        yield {
          subject: ofPartition(id),
          message: say('VC120', {applied, wrong, docs, maxDocids}),
          evidence: replicas.map(({source, docs, maxDocid}) =>
            evidence(source, {Applied: applied, doc_num: docs, max_docid: maxDocid}),
          ),
          next: wrong.length > 0 ? `vearchctl repair VC120 ${id}` : `vearchctl partitions verify ${id} --deep`,
        }
      }
    }
  },
})
