import {scheduledVersion} from '../../../backup/backup-layout.js'
import type {BackupTask} from '../../../entity/backup.js'
import {shellCommand} from '../../../entity/shell-word.js'
import {texts} from '../../messages/message.js'
import {spaceName} from '../../snapshot/cluster-snapshot.js'
import {doctorCheck, ofSpace, recordEvidence} from '../finding.js'

const say = texts({VC176: 'its backup {version} to {place} did not complete[: {error}]'})

export const vc176 = doctorCheck({
  code: 'VC176',
  group: 'partitions',
  severity: 'warning',
  title: 'the last backup did not complete',
  explanation:
    'A backup that is not part of a schedule has failed in the last day, or its master has stopped. The cluster does not repeat it, so make it again. Earlier backups are not affected.',
  *check(snapshot) {
    const {others, keys, locks, spaces} = snapshot.metadata
    for (const record of others) {
      if (!record.key.startsWith(`${keys.backupTaskPrefix}backup/`)) continue
      const {status, claim, cancelled, changed, version_id: version, place, error, ...task} = record.value as BackupTask
      const isRecent = snapshot.takenAtMs / 1_000 - changed < 24 * 3_600
      // VC175 reports scheduled backups.
      if (status === 'completed' || cancelled || !isRecent || scheduledVersion.test(version)) continue
      const name = `${task.db_name}/${task.space_name}`
      const exists = [...spaces.values()].some(({value}) => spaceName(snapshot, value) === name)
      if (!exists || locks.some(({key}) => key === claim)) continue
      yield {
        subject: ofSpace(name),
        message: say('VC176', {version, place, error: error?.msg ?? null}),
        evidence: [recordEvidence(record, {status, changed})],
        next: shellCommand`vearchctl backup create ${name} --to STORAGE`,
      }
    }
  },
})
