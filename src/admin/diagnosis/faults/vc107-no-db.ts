import {shellCommand} from '../../../entity/shell-word.js'
import {texts} from '../../messages/message.js'
import {spaceName} from '../../snapshot/cluster-snapshot.js'
import {spacesWithoutDb} from '../../snapshot/replica-facts.js'
import {doctorCheck} from '../doctor/check.js'
import {ofSpace, recordEvidence} from '../doctor/finding.js'

const say = texts({
  VC107: 'the database record {key} is missing; clean_task would delete the space with partitions {partitions}',
})

export const vc107 = doctorCheck({
  code: 'VC107',
  group: 'metadata',
  severity: 'critical',
  title: 'space without a database',
  explanation:
    'Requests to the space are refused, and Vearch’s clean_task deletes a space whose database record is missing. Restore the database record: its id and name are in the two index keys or in a backup.',
  needs: ['metadata'],
  restatedBy: ['health', 'why'],
  check(snapshot) {
    const {keys, dbNames} = snapshot.metadata
    return spacesWithoutDb(snapshot).map((space) => {
      const {db_id: db, partitions} = space.value
      return {
        subject: ofSpace(spaceName(snapshot, space.value)),
        message: say('VC107', {key: keys.db(db), partitions: partitions.map(({id}) => id)}),
        evidence: [recordEvidence(space, {db_id: db, name: dbNames.get(db)?.value ?? null})],
        next: shellCommand`vearchctl repair VC107 ${spaceName(snapshot, space.value)}`,
      }
    })
  },
})
