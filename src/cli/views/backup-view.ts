import type {BackupRow} from '../../admin/topics/meta/backup.js'
import type {Consequence} from '../../admin/topics/meta/consequences.js'
import type {InspectedCluster} from '../../admin/topics/meta/inspection.js'
import {fieldColumns, type View} from '../output/view.js'

export const inspectionView: View<InspectedCluster> = {
  name: ({cluster}) => cluster,
  columns: {
    ...fieldColumns('format', 'cluster', 'revision', 'keys', 'bytes'),
    broken: {get: ({broken}) => broken, tone: ({broken}) => (broken > 0 ? 'bad' : null)},
    'last-change': {get: ({lastChange}) => lastChange},
    sha256: {get: ({sha256}) => sha256, wide: true},
  },
}

export const backupView: View<BackupRow> = {
  name: ({file}) => file,
  columns: {
    ...fieldColumns('file', 'cluster', 'revision', 'keys', 'bytes'),
    sha256: {get: ({sha256}) => sha256, wide: true},
  },
}

export const consequenceView: View<Consequence> = {
  name: ({subject}) => subject,
  columns: {
    job: {get: ({job}) => job},
    does: {get: ({does}) => does, tone: ({isLastCopy}) => (isLastCopy ? 'bad' : 'uncertain')},
    ...fieldColumns('subject', 'node', 'docs', 'bytes'),
    'last-copy': {get: ({isLastCopy}) => (isLastCopy ? 'yes' : 'no')},
    new: {get: ({isNew}) => (isNew ? 'yes' : 'no')},
  },
}
