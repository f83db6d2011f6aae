import type {AuditedField, AuditRow} from '../../admin/session/changes/audit.js'
import type {ChangedKey} from '../../admin/topics/meta/record-change.js'
import {fieldColumns, type View} from '../output/view.js'

export const auditView: View<AuditRow> = {
  name: ({txn}) => txn,
  columns: {
    ...fieldColumns('txn', 'at', 'action'),
    outcome: {
      get: ({outcome}) => outcome,
      tone: ({outcome}) => (outcome === 'done' ? 'good' : outcome === 'failed' ? 'bad' : 'uncertain'),
    },
    revision: {get: ({revision}) => revision},
    subject: {get: ({subject}) => subject, narrow: 'below'},
    reason: {get: ({reason}) => reason, wide: true, narrow: 'below'},
    context: {get: ({context}) => context, wide: true},
    place: {get: ({place}) => place, wide: true},
  },
}

export const auditedFieldView: View<AuditedField> = {
  name: ({key}) => key,
  columns: fieldColumns('key', 'field', 'before', 'after'),
}

export const changedView: View<ChangedKey> = {
  name: ({key}) => key,
  columns: fieldColumns('key', 'change', 'revision', 'txn'),
}
