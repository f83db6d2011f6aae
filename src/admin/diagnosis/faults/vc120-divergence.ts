import {texts} from '../../messages/message.js'
import {divergence} from '../../snapshot/divergence.js'
import {doctorCheck} from '../doctor/check.js'
import {evidence, ofPartition} from '../doctor/finding.js'

const say = texts({
  VC120: 'replicas differ after log entry {applied}: documents {docs}, highest docid {maxDocids}',
})

export const vc120 = doctorCheck({
  code: 'VC120',
  group: 'partitions',
  severity: 'critical',
  title: 'replicas have different content',
  explanation:
    'Replicas that have applied the same log entry must have the same content. If they differ, one of them has lost or gained data (corrupt disk, copied directory). Verify with --deep, keep the replica of the leader and rebuild the other one.',
  needs: ['nodes'],
  restsOnAnswers: true,
  check({partitions}) {
    return [...partitions.values()].flatMap((observed) =>
      divergence(observed).map(({applied, replicas}) => ({
        subject: ofPartition(observed.id),
        message: say('VC120', {
          applied,
          docs: replicas.map(({node, docs}) => `${node}:${docs}`),
          maxDocids: replicas.map(({node, maxDocid}) => `${node}:${maxDocid}`),
        }),
        evidence: replicas.map(({source, docs, maxDocid}) =>
          evidence(source, {Applied: applied, doc_num: docs, max_docid: maxDocid}),
        ),
        next: `vearchctl partitions verify ${observed.id} --deep`,
      })),
    )
  },
})
