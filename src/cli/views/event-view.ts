import type {ClusterEvent} from '../../admin/snapshot/cluster-event.js'
import {fieldColumns, tonedColumn, viewOf, wideColumns} from '../output/view.js'

export const clusterEventView = viewOf<ClusterEvent>('subject', {
  time: {get: ({at}) => at},
  kind: tonedColumn('kind', {leader: 'uncertain', history: 'bad'}, null),
  ...fieldColumns('subject', 'change'),
  ...wideColumns('revision'),
})
