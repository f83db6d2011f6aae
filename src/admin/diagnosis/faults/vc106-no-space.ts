import {shellCommand} from '../../../entity/shell-word.js'
import {texts} from '../../messages/message.js'
import {docsOf} from '../../snapshot/observed-partition.js'
import {strandedPartitions} from '../../snapshot/replica-facts.js'
import {doctorCheck} from '../doctor/check.js'
import {ofPartition, recordEvidence} from '../doctor/finding.js'

const say = texts({
  VC106:
    'space {space} of db {db} does not exist; clean_task would delete this partition with {docs} {docs|document|documents}',
  'VC106.unlisted': 'space {space} of db {db} does not list it; it has {docs} {docs|document|documents}',
})

export const vc106 = doctorCheck({
  code: 'VC106',
  group: 'metadata',
  severity: 'critical',
  title: 'partition record belongs to no space',
  explanation:
    'No request reaches this partition, and Vearch’s clean_task deletes such a record. If the space was deleted on purpose, that is fine. If the record of the space was lost, restore it from a backup first.',
  needs: ['metadata'],
  restatedBy: ['health', 'why'],
  check(snapshot) {
    return strandedPartitions(snapshot).map(({id, record, missing}) => {
      const {db_id: db, space_id: space, replicas = []} = record.value
      const observed = snapshot.partitions.get(id)
      const docs = observed === undefined ? null : docsOf(observed)
      return {
        subject: ofPartition(id),
        message: say(missing === null ? 'VC106.unlisted' : 'VC106', {db, space, docs}),
        evidence: [recordEvidence(record, {db_id: db, space_id: space, replicas})],
        next:
          missing === null
            ? shellCommand`vearchctl meta get ${record.key}`
            : shellCommand`vearchctl meta recover ${missing}`,
      }
    })
  },
})
