import {elapsedText, texts} from '../../messages/message.js'
import {serverSymptoms} from '../../snapshot/states/symptoms.js'
import {doctorCheck, evidence, type Found, ofPartition} from '../finding.js'

const say = texts({VC170: 'the scrub of node {node} found {ago} ago: {detail}'})

export const vc170 = doctorCheck({
  code: 'VC170',
  group: 'partitions',
  severity: 'warning',
  title: 'damage found by a scrub',
  explanation:
    'Each server verifies its files in the background, and each leader compares the documents of its replicas. A replica with a damaged file, or one that a majority contradicts, is rebuilt from the others; that is a note, and a reason to check disk and memory of its server. It is a warning if replicas still differ: an operator must then decide which to remove. The finding stays until the next scrub of that server, or its restart.',
  needs: ['nodes'],
  restsOnAnswers: true,
  *check(snapshot): Iterable<Found> {
    for (const [node, {scrubbed = []}] of serverSymptoms(snapshot)) {
      for (const {partition, kind, detail, ms_ago} of scrubbed) {
        yield {
          severity: kind === 'differs' ? 'warning' : 'note',
          subject: ofPartition(partition),
          message: say('VC170', {node, ago: elapsedText(ms_ago), detail}),
          evidence: [evidence({from: 'node', node, question: 'partitionInfo'}, {kind, ms_ago})],
          next: `vearchctl partitions verify ${partition} --deep`,
        }
      }
    }
  },
})
