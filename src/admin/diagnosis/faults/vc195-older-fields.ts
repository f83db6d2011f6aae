import {shellCommand} from '../../../entity/shell-word.js'
import {texts} from '../../messages/message.js'
import {outdatedRecords} from '../../snapshot/stored-spaces.js'
import {doctorCheck, ofSpace, recordEvidence} from '../finding.js'

const say = texts({VC195: 'its servers have newer fields than its record: {fields}'})

export const vc195 = doctorCheck({
  code: 'VC195',
  group: 'metadata',
  severity: 'critical',
  title: 'the record of a space has outdated fields',
  explanation:
    'The record is from before a change of fields, as after the restore of older metadata. Requests do not see the fields that were added since. A change of fields would delete their values, so the master refuses it until this is repaired.',
  needs: ['metadata', 'nodes'],
  *check(snapshot) {
    for (const {name, record, space} of outdatedRecords(snapshot)) {
      yield {
        subject: ofSpace(name),
        message: say('VC195', {fields: Object.keys(space.space_properties)}),
        evidence: [recordEvidence(record, {fields: Object.keys(record.value.space_properties)})],
        next: shellCommand`vearchctl repair VC195 ${name}`,
      }
    }
  },
})
