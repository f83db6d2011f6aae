import {shellCommand} from '../../../entity/shell-word.js'
import {texts} from '../../messages/message.js'
import {doctorCheck, recordEvidence} from '../finding.js'

const say = texts({VC115: 'its lease {lease} has expired', 'VC115.noLease': 'it has no lease, so it never expires'})

export const vc115 = doctorCheck({
  code: 'VC115',
  group: 'metadata',
  severity: 'warning',
  title: 'abandoned lock',
  explanation:
    'Requests that need the lock wait until the lock is deleted. Locks that a running process holds are not listed here and must stay.',
  needs: ['metadata', 'leases'],
  *check({metadata, leases}) {
    for (const lock of metadata.locks) {
      const {key, lease, value} = lock
      const left = lease === null || !leases.answered ? undefined : leases.value.get(lease)
      if (lease !== null && left !== null) continue
      yield {
        subject: {kind: 'lock', name: value.name},
        message: lease === null ? say('VC115.noLease') : say('VC115', {lease}),
        evidence: [recordEvidence(lock, {lease})],
        next: shellCommand`vearchctl locks release ${key}`,
      }
    }
  },
})
