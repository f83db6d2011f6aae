import {shellCommand, shellWord} from '../../../entity/shell-word.js'
import {texts} from '../../messages/message.js'
import {missingRoot} from '../../snapshot/states/conditions.js'
import {doctorCheck, keyEvidence, outage} from '../finding.js'

const say = texts({
  VC145: 'its record is missing, so its requests are refused',
  'health.root':
    'the account root is missing, so its requests are refused; to bring it back: vearchctl meta recover {key}',
})

export const vc145 = doctorCheck({
  code: 'VC145',
  group: 'metadata',
  severity: 'critical',
  title: 'the account root is missing',
  explanation:
    'With authentication, clients and commands log in as this account. Write its record back. If the history of etcd no longer has it, restart a master: it creates the account again, with the signkey as the password.',
  needs: ['metadata', 'config'],
  *check(snapshot) {
    const key = missingRoot(snapshot)
    if (key === null) return
    yield {
      subject: {kind: 'key', name: key},
      message: say('VC145'),
      evidence: [keyEvidence(snapshot, key, {value: null})],
      health: outage(say('health.root', {key: shellWord(key)})),
      next: shellCommand`vearchctl meta recover ${key}`,
    }
  },
})
