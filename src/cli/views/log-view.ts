import {fieldsText, type LoggedLine} from '../../admin/nodes/read-logs.js'
import {fieldColumns, type View} from '../output/view.js'

export const logView: View<LoggedLine> = {
  name: ({time, event}) => `${time} ${event}`,
  columns: {
    ...fieldColumns('node', 'time'),
    level: {
      get: ({level}) => level,
      tone: ({level}) => (level === 'warn' ? 'uncertain' : level === 'error' ? 'bad' : null),
    },
    event: {get: ({event}) => event},
    fields: {get: fieldsText},
    file: {get: ({file}) => file, wide: true},
  },
}
