import {shellCommand, shellWord} from '../../../entity/shell-word.js'
import {texts} from '../../messages/message.js'
import {docsOf} from '../../snapshot/observed-partition.js'
import {lostSpaces, strandedPartitions} from '../../snapshot/replica-facts.js'
import {countAndExamples, doctorCheck, ofPartition, outage, recordEvidence} from '../finding.js'

const say = texts({
  VC106:
    'space {space} of db {db} does not exist; clean_task would delete this partition with {docs} {docs|document|documents}',
  'VC106.unlisted': 'space {space} of db {db} does not list it; it has {docs} {docs|document|documents}',
  'health.missingSpaces':
    '{count} space {count|record is|records are} missing, so no request reaches the documents: {examples}[ and {more} more]; to put {count|it|one} back: vearchctl meta recover {key}',
})

export const vc106 = doctorCheck({
  code: 'VC106',
  group: 'metadata',
  severity: 'critical',
  title: 'partition record belongs to no space',
  explanation:
    'No request reaches this partition, and Vearch’s clean_task deletes such a record. If the space was deleted on purpose, that is fine. If the record of the space was lost, restore it from a backup first.',
  *check(snapshot) {
    const stranded = strandedPartitions(snapshot)
    if (stranded.length === 0) return
    const lost = lostSpaces(snapshot).filter(({isDamaged}) => !isDamaged)
    const names = countAndExamples(lost.map(({name}) => name))
    const health =
      lost[0] === undefined ? outage() : outage(say('health.missingSpaces', {...names, key: shellWord(lost[0].key)}))
    for (const {id, record, missing} of stranded) {
      const {db_id: db, space_id: space, replicas = []} = record.value
      const observed = snapshot.partitions.get(id)
      const docs = observed === undefined ? null : docsOf(observed)
      yield {
        subject: ofPartition(id),
        message: say(missing === null ? 'VC106.unlisted' : 'VC106', {db, space, docs}),
        evidence: [recordEvidence(record, {db_id: db, space_id: space, replicas})],
        health,
        next:
          missing === null
            ? shellCommand`vearchctl meta get ${record.key}`
            : shellCommand`vearchctl meta recover ${missing}`,
      }
    }
  },
})
