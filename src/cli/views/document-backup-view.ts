import type {BackupTaskRow} from '../../admin/topics/backup/backup-requests.js'
import type {BackedUpPartition, BackupVerdict, DocumentBackupRow} from '../../admin/topics/backup/list-backups.js'
import {fieldColumns, type View} from '../output/view.js'

export const documentBackupView: View<DocumentBackupRow> = {
  name: ({version}) => version,
  columns: {
    ...fieldColumns('space', 'version', 'cluster', 'time'),
    docs: {get: ({documents}) => documents},
    ...fieldColumns('bytes', 'partitions'),
    error: {get: ({error}) => error, narrow: 'below', tone: ({error}) => (error === null ? null : 'bad')},
  },
}

export const backedUpPartitionView: View<BackedUpPartition> = {
  name: ({partition}) => String(partition),
  columns: {
    ...fieldColumns('space', 'version', 'partition', 'index'),
    term: {get: ({term}) => term, wide: true},
    time: {get: ({time}) => time},
    docs: {get: ({documents}) => documents},
    bytes: {get: ({bytes}) => bytes},
  },
}

export const backupVerdictView: View<BackupVerdict> = {
  name: ({version}) => version,
  columns: {
    ...fieldColumns('space', 'version'),
    verdict: {get: ({verdict}) => verdict, tone: ({verdict}) => (verdict === 'whole' ? 'good' : 'bad')},
    ...fieldColumns('partition', 'file'),
    error: {get: ({error}) => error, narrow: 'below'},
  },
}

export const backupTaskView: View<BackupTaskRow> = {
  name: ({version}) => version,
  columns: fieldColumns('task', 'space', 'version', 'status', 'done', 'of', 'bytes'),
}
