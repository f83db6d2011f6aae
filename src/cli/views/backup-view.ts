import type {BackupRow} from '../../admin/topics/meta/backup.js'
import type {Consequence} from '../../admin/topics/meta/consequences.js'
import type {InspectedCluster} from '../../admin/topics/meta/inspection.js'
import {fieldColumns, viewOf, wideColumns} from '../output/view.js'

export const inspectionView = viewOf<InspectedCluster>('cluster', {
  ...fieldColumns('format', 'cluster', 'revision', 'keys', 'bytes'),
  broken: {get: ({broken}) => broken, tone: ({broken}) => (broken > 0 ? 'bad' : null)},
  'last-change': {get: ({lastChange}) => lastChange},
  ...wideColumns('sha256'),
})

export const backupView = viewOf<BackupRow>('file', {
  ...fieldColumns('file', 'cluster', 'revision', 'keys', 'bytes'),
  ...wideColumns('sha256'),
})

export const consequenceView = viewOf<Consequence>('subject', {
  ...fieldColumns('job'),
  does: {get: ({does}) => does, tone: ({isLastCopy}) => (isLastCopy ? 'bad' : 'uncertain')},
  ...fieldColumns('subject', 'node', 'docs', 'bytes'),
  'last-copy': {get: ({isLastCopy}) => (isLastCopy ? 'yes' : 'no')},
  new: {get: ({isNew}) => (isNew ? 'yes' : 'no')},
})
