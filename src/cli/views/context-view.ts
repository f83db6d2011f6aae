import type {ContextField, ContextRow} from '../../admin/session/contexts/contexts.js'
import type {TestedPart} from '../../admin/session/contexts/test-target.js'
import {fieldColumns, type View} from '../output/view.js'

export const contextView: View<ContextRow> = {
  name: ({name}) => name,
  columns: {
    use: {get: ({inUse}) => (inUse ? '*' : null)},
    ...fieldColumns('name', 'cluster'),
    metadata: {get: ({etcd, conf}) => etcd ?? conf},
    masters: {get: ({master}) => master, wide: true},
    user: {get: ({user}) => user, wide: true},
    guard: {
      get: (row) => [...(row.protected ? ['protected'] : []), ...(row['read-only'] ? ['read-only'] : [])],
      tone: (row) => (row.protected ? 'bad' : null),
    },
  },
}

export const contextFieldView: View<ContextField> = {
  name: ({key}) => key,
  columns: fieldColumns('key', 'value'),
}

export const testedView: View<TestedPart> = {
  name: ({part}) => part,
  columns: {
    ...fieldColumns('part', 'address'),
    state: {get: ({state}) => state, tone: ({state}) => (state === 'ok' ? 'good' : 'bad')},
    ms: {get: ({ms}) => ms},
    detail: {get: ({detail}) => detail, narrow: 'below'},
  },
}
