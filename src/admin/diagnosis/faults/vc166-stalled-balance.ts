import {texts} from '../../messages/message.js'
import {doctorCheck} from '../finding.js'
import {noticeFindings} from '../notice-findings.js'

const say = texts({VC166: 'at {at}, masters could not even out the load: {desc}'})

export const vc166 = doctorCheck({
  code: 'VC166',
  group: 'resources',
  severity: 'warning',
  title: 'balancing cannot go on',
  explanation:
    'Leaders or replicas are uneven, and the masters have made no step for twelve times auto_balance_time, an hour by default. Remove the cause, or balance by hand.',
  check: (snapshot) => noticeFindings(snapshot, 'balance', (says) => say('VC166', says), 'vearchctl node list --live'),
})
