import type {Plan} from '../../admin/plan/plan.js'
import type {RecordDifference} from '../../admin/topics/meta/difference.js'
import type {HistoryRow} from '../../admin/topics/meta/history.js'
import type {MetaEvent} from '../../admin/topics/meta/watching.js'
import {fieldColumns, type Tone, type View} from '../output/view.js'

export const differenceView: View<RecordDifference> = {
  name: ({key}) => key,
  columns: {
    change: {get: ({change}) => change, tone: ({change}) => tones[change]},
    ...fieldColumns('kind', 'key', 'field', 'before', 'after'),
  },
}

const tones: Readonly<Record<RecordDifference['change'], Tone>> = {added: 'good', removed: 'bad', changed: 'uncertain'}

export const historyView: View<HistoryRow> = {
  name: ({revision}) => String(revision),
  columns: {
    revision: {get: ({revision}) => revision},
    version: {get: ({version}) => version, wide: true},
    ...fieldColumns('change', 'field', 'before', 'after'),
  },
}

export const eventView: View<MetaEvent> = {
  name: ({key}) => key,
  columns: {
    ...fieldColumns('at', 'revision', 'event'),
    kind: {get: ({kind}) => kind, wide: true},
    ...fieldColumns('key', 'field', 'before', 'after'),
  },
}

/** A plan that is printed so that the user can save it. */
export const planFileView: View<Plan> = {
  name: ({id}) => id,
  columns: {
    plan: {get: ({id}) => id},
    action: {get: ({action}) => action},
    steps: {get: ({steps}) => steps.length},
  },
}
