import type {AuditedField, AuditRow} from '../../admin/session/changes/audit.js'
import type {ChangedKey} from '../../admin/topics/meta/record-change.js'
import {fieldColumns, tonedColumn, viewOf, wideColumns} from '../output/view.js'

export const auditView = viewOf<AuditRow>('txn', {
  ...fieldColumns('txn', 'at', 'action'),
  outcome: tonedColumn('outcome', {done: 'good', failed: 'bad'}, 'uncertain'),
  ...fieldColumns('revision'),
  subject: {get: ({subject}) => subject, narrow: 'below'},
  reason: {get: ({reason}) => reason, wide: true, narrow: 'below'},
  ...wideColumns('context', 'place'),
})

export const auditedFieldView = viewOf<AuditedField>('key', fieldColumns('key', 'field', 'before', 'after'))

export const changedView = viewOf<ChangedKey>('key', fieldColumns('key', 'change', 'revision', 'txn'))
