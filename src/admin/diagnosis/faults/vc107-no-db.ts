import {shellCommand} from '../../../entity/shell-word.js'
import {texts} from '../../messages/message.js'
import {spaceName} from '../../snapshot/cluster-snapshot.js'
import {spacesWithoutDb} from '../../snapshot/replica-facts.js'
import {countAndExamples, doctorCheck, ofSpace, outage, recordEvidence} from '../finding.js'

const say = texts({
  VC107:
    'the database record {key} is missing, so requests are refused; clean_task would delete the space with partitions {partitions}',
  'health.missingDbs':
    'the database record of {count} {count|space|spaces} is missing, so no request reaches the documents: {examples}[ and {more} more]; to put it back: vearchctl repair VC107',
})

export const vc107 = doctorCheck({
  code: 'VC107',
  group: 'metadata',
  severity: 'critical',
  title: 'space without a database',
  explanation:
    'Requests to the space are refused, and Vearch’s clean_task deletes a space whose database record is missing. Restore the database record: its id and name are in the two index keys or in a backup.',
  *check(snapshot) {
    const {keys, dbNames} = snapshot.metadata
    const spaces = spacesWithoutDb(snapshot)
    const names = spaces.map(({value}) => spaceName(snapshot, value))
    const health = outage(say('health.missingDbs', countAndExamples(names)))
    for (const space of spaces) {
      const {db_id: db, partitions} = space.value
      yield {
        subject: ofSpace(spaceName(snapshot, space.value)),
        message: say('VC107', {key: keys.db(db), partitions: partitions.map(({id}) => id)}),
        evidence: [recordEvidence(space, {db_id: db, name: dbNames.get(db)?.value ?? null})],
        health,
        next: shellCommand`vearchctl repair VC107 ${spaceName(snapshot, space.value)}`,
      }
    }
  },
})
