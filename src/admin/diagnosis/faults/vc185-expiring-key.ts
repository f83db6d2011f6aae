import {shellCommand} from '../../../entity/shell-word.js'
import {isExpiring} from '../../../entity/user.js'
import {texts} from '../../messages/message.js'
import {doctorCheck, keyEvidence} from '../finding.js'

const say = texts({
  VC185: 'the API key {name} is in use, and its last day is {day}',
  'VC185.expired': 'the API key {name} was in use, and expired on {day}',
})

export const vc185 = doctorCheck({
  code: 'VC185',
  group: 'metadata',
  severity: 'warning',
  title: 'an API key that is in use expires',
  explanation:
    'The key was used in the last seven days, and expires in the next seven or has expired. Create another one with vearchctl user create-key, give it to the program, and delete the old one.',
  *check(snapshot) {
    const {metadata, takenAtMs} = snapshot
    for (const {key, value} of metadata.users.values()) {
      if (!isExpiring(value, takenAtMs)) continue
      const {name, expires_ms: endMs} = value
      yield {
        subject: {kind: 'key', name: key},
        message: say(endMs <= takenAtMs ? 'VC185.expired' : 'VC185', {
          name,
          day: new Date(endMs).toISOString().slice(0, 10),
        }),
        evidence: [keyEvidence(snapshot, key, {value: endMs})],
        next: shellCommand`vearchctl user show ${name}`,
      }
    }
  },
})
