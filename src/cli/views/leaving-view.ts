import type {LeavingReplica} from '../../admin/topics/nodes/decommission-status.js'
import type {PartitionId} from '../../entity/ids.js'
import {fieldColumns, tonedColumn, viewOf} from '../output/view.js'

export const leavingView = viewOf<LeavingReplica>('partition', {
  id: {get: ({partition}) => partition},
  ...fieldColumns('to'),
  state: tonedColumn('state', {failed: 'uncertain', stays: 'uncertain'}, null),
  ...fieldColumns('step'),
  'waits-for': {get: ({waitsFor}) => waitsFor},
})

export const cancelledView = viewOf<{readonly partition: PartitionId}>('partition', {
  id: {get: ({partition}) => partition},
})
