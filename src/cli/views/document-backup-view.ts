import type {ScheduleRow} from '../../admin/topics/backup/backup-schedules.js'
import type {BackedUpPartition, BackupVerdict, DocumentBackupRow} from '../../admin/topics/backup/list-backups.js'
import type {BackupTaskRow} from '../../admin/topics/backup/task-row.js'
import {fieldColumns, tonedColumn, viewOf, wideColumns} from '../output/view.js'

export const documentBackupView = viewOf<DocumentBackupRow>('version', {
  ...fieldColumns('space', 'version', 'cluster', 'time'),
  docs: {get: ({documents}) => documents},
  ...fieldColumns('bytes', 'partitions', 'until'),
  except: {get: ({except}) => except.join(' ') || null, narrow: 'below'},
  ...wideColumns('product'),
  error: {get: ({error}) => error, narrow: 'below', tone: ({error}) => (error === null ? null : 'bad')},
})

export const backedUpPartitionView = viewOf<BackedUpPartition>('partition', {
  ...fieldColumns('space', 'version', 'partition', 'index'),
  ...wideColumns('term'),
  ...fieldColumns('time'),
  docs: {get: ({documents}) => documents},
  ...fieldColumns('bytes'),
})

export const backupVerdictView = viewOf<BackupVerdict>('version', {
  ...fieldColumns('space', 'version'),
  verdict: tonedColumn('verdict', {whole: 'good'}, 'bad'),
  ...fieldColumns('partition', 'file'),
  error: {get: ({error}) => error, narrow: 'below'},
})

export const backupTaskView = viewOf<BackupTaskRow>(
  'version',
  fieldColumns('task', 'space', 'version', 'status', 'done', 'of', 'bytes'),
)

export const backupScheduleView = viewOf<ScheduleRow>('space', {
  ...fieldColumns('space', 'storage', 'every', 'keep', 'log', 'newest', 'until'),
  error: {get: ({error}) => error, narrow: 'below', tone: ({error}) => (error === null ? null : 'bad')},
  'waits-for': {get: ({waitsFor}) => waitsFor, narrow: 'below'},
})
