import {texts} from '../../messages/message.js'
import {idsInUse} from '../../snapshot/ids-in-use.js'
import {olderMetadata} from '../../snapshot/older-metadata.js'
import {doctorCheck, keyEvidence, recordEvidence} from '../finding.js'
import {restoreFirst} from './vc146-lost-metadata.js'

const say = texts({
  VC114: 'last assigned id is {last}, but {highest} is in use; the next id may be taken already',
  'VC114.broken': 'its value {value} is not a number, so nothing can be created',
})

export const vc114 = doctorCheck({
  code: 'VC114',
  group: 'metadata',
  severity: 'critical',
  title: 'id sequence is behind the ids in use',
  explanation:
    'The next id of the sequence is already in use. A new partition could end up in the data directory of an old one. Raise the sequence; it can only be raised.',
  *check(snapshot) {
    const first = restoreFirst(snapshot)
    for (const {sequence, key, record, last, highest} of idsInUse(snapshot)) {
      if (last !== null && last >= highest) continue
      // That is VC153.
      if (last !== null && sequence === 'partition' && olderMetadata(snapshot) !== null) continue
      const subject = {kind: 'sequence', name: sequence} as const
      const next = first ?? `vearchctl ids bump ${sequence} --to ${highest}`
      const says =
        record === null ? keyEvidence(snapshot, key, {value: null}) : recordEvidence(record, {value: record.value})
      const message =
        last === null ? say('VC114.broken', {value: record?.value ?? null}) : say('VC114', {last, highest})
      yield {subject, message, evidence: [says], next}
    }
  },
})
