import {shellCommand} from '../../../entity/shell-word.js'
import {texts} from '../../messages/message.js'
import {doctorCheck} from '../doctor/check.js'
import {recordEvidence} from '../doctor/finding.js'

const say = texts({
  VC133: 'it cannot be read: {reason}[; it is the record of space {space}]',
})

export const vc133 = doctorCheck({
  code: 'VC133',
  group: 'metadata',
  severity: 'critical',
  title: 'unreadable metadata record',
  explanation:
    'The value does not match its key: it is not JSON, or its fields have the wrong types. Programs that read the record fail or skip it. Check the history of the key and restore the last valid value.',
  needs: ['metadata'],
  restatedBy: ['health'],
  check({metadata, spaceNames}) {
    return [...metadata.broken.values()].map((record) => ({
      subject: {kind: 'key', name: record.key},
      message: say('VC133', {reason: record.reason, space: spaceNames?.get(record.key) ?? null}),
      evidence: [recordEvidence(record, {bytes: record.value.length})],
      next: shellCommand`vearchctl meta recover ${record.key}`,
    }))
  },
})
