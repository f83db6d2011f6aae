import type {Plan} from '../../admin/plan/plan.js'
import type {RecordDifference} from '../../admin/topics/meta/difference.js'
import type {HistoryRow} from '../../admin/topics/meta/history.js'
import type {MetaEvent} from '../../admin/topics/meta/watching.js'
import {fieldColumns, tonedColumn, viewOf, wideColumns} from '../output/view.js'

export const differenceView = viewOf<RecordDifference>('key', {
  change: tonedColumn('change', {added: 'good', removed: 'bad', changed: 'uncertain'}),
  ...fieldColumns('kind', 'key', 'field', 'before', 'after'),
})

export const historyView = viewOf<HistoryRow>('revision', {
  ...fieldColumns('revision'),
  ...wideColumns('version'),
  ...fieldColumns('change', 'field', 'before', 'after'),
})

export const eventView = viewOf<MetaEvent>('key', {
  ...fieldColumns('at', 'revision', 'event'),
  ...wideColumns('kind'),
  ...fieldColumns('key', 'field', 'before', 'after'),
})

/** A plan that is printed so that the user can save it. */
export const planFileView = viewOf<Plan>('id', {
  plan: {get: ({id}) => id},
  ...fieldColumns('action'),
  steps: {get: ({steps}) => steps.length},
})
