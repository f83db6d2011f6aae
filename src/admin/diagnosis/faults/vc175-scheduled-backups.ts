import {type ScheduledBackups, scheduleFaults} from '../../../entity/backup-schedule.js'
import {isoTime} from '../../../entity/date.js'
import {shellCommand} from '../../../entity/shell-word.js'
import {texts} from '../../messages/message.js'
import {doctorCheck, ofSpace, recordEvidence} from '../finding.js'

const say = texts({
  'VC175.damaged': 'its newest backup does not verify: {damage}',
  'VC175.failed': 'its last scheduled backup, or the deletion of expired ones, has failed: {error}',
  'VC175.old': 'its schedule has made no backup since {at}',
  'VC175.log': 'its log has not been shipped since {at}[: {error}]',
  'VC175.lost':
    'its backup {version} has vanished from {place}, maybe with earlier ones and the log: is the storage mounted? A new backup is there now',
})

export const vc175 = doctorCheck({
  code: 'VC175',
  group: 'partitions',
  severity: 'warning',
  title: 'scheduled backups are late or damaged',
  explanation:
    'The space has a schedule, but its newest backup is too old, has failed, has vanished or does not verify, or its log is not shipped. A restore would lose more than the schedule allows. The masters keep trying; check that every master and partition server can write to the storage.',
  *check({metadata, takenAtMs}) {
    for (const record of metadata.others) {
      if (!record.key.startsWith(metadata.keys.scheduledBackupsPrefix)) continue
      const state = record.value as ScheduledBackups
      const {since, newest, damage = '', error = '', log_until = since, log_error = null} = state
      const messages = {
        damaged: () => say('VC175.damaged', {damage}),
        failed: () => say('VC175.failed', {error}),
        old: () => say('VC175.old', {at: isoTime(newest?.began ?? since)}),
        log: () => say('VC175.log', {at: isoTime(log_until), error: log_error}),
        lost: () => say('VC175.lost', {version: state.lost?.version_id ?? '', place: state.place}),
      }
      const name = `${state.db_name}/${state.space_name}`
      const [fault] = scheduleFaults(state, takenAtMs / 1_000)
      if (fault === undefined) continue
      // A backup that is late without a failure is usually still running, and its task says what it waits for.
      const next = fault === 'old' ? 'vearchctl tasks list' : shellCommand`vearchctl backup schedule ${name}`
      yield {
        subject: ofSpace(name),
        message: messages[fault](),
        evidence: [recordEvidence(record, {place: state.place, newest: newest?.version_id ?? null})],
        next: fault === 'lost' ? shellCommand`vearchctl backup list ${name} --from STORAGE` : next,
      }
    }
  },
})
