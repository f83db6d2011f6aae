import {texts} from '../../messages/message.js'
import {doctorCheck} from '../finding.js'
import {noticeFindings} from '../notice-findings.js'

const say = texts({VC165: 'a full disk ended the grace period of {desc} at {at}'})

export const vc165 = doctorCheck({
  code: 'VC165',
  group: 'resources',
  severity: 'warning',
  title: 'a grace period was cut short',
  explanation:
    'A deleted space or date range was purged to make room, and can no longer be undeleted; nor can those that were deleted before it from that disk. Add disks or move partitions away. The finding stays until the grace period would have ended.',
  check: (snapshot) => noticeFindings(snapshot, 'cut-short', (says) => say('VC165', says), 'vearchctl partitions disk'),
})
