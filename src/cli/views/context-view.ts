import type {ContextRow} from '../../admin/session/contexts/contexts.js'
import type {TestedPart} from '../../admin/session/contexts/test-target.js'
import {fieldColumns, tonedColumn, viewOf, wideColumns} from '../output/view.js'

export const contextView = viewOf<ContextRow>('name', {
  use: {get: ({inUse}) => (inUse ? '*' : null)},
  ...fieldColumns('name', 'cluster'),
  metadata: {get: ({etcd, conf}) => etcd ?? conf},
  masters: {get: ({master}) => master, wide: true},
  ...wideColumns('user'),
  guard: {
    get: (row) => [...(row.protected ? ['protected'] : []), ...(row['read-only'] ? ['read-only'] : [])],
    tone: (row) => (row.protected ? 'bad' : null),
  },
})

export const testedView = viewOf<TestedPart>('part', {
  ...fieldColumns('part', 'address'),
  state: tonedColumn('state', {ok: 'good'}, 'bad'),
  ...fieldColumns('ms'),
  detail: {get: ({detail}) => detail, narrow: 'below'},
})
