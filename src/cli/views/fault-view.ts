import type {RecordFault} from '../../admin/meta/validation.js'
import {fieldColumns, type View} from '../output/view.js'

export const faultView: View<RecordFault> = {
  name: ({subject}) => subject,
  columns: {
    severity: {
      get: ({severity}) => severity,
      tone: ({severity}) => (severity === 'critical' ? 'bad' : severity === 'warning' ? 'uncertain' : null),
    },
    ...fieldColumns('code', 'subject'),
    fault: {get: ({fault}) => fault, narrow: 'below'},
    next: {get: ({next}) => next, wide: true, narrow: 'below'},
  },
}
