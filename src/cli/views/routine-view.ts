import type {RestartedClusterProcess} from '../../admin/topics/restart/restart-cluster.js'
import type {ClusterTask} from '../../admin/topics/tasks/list-tasks.js'
import {fieldColumns, viewOf, wideColumns} from '../output/view.js'

export const clusterTaskView = viewOf<ClusterTask>('id', {
  ...fieldColumns('id', 'state'),
  progress: {get: ({progress}) => progress && `${progress.done}/${progress.of} ${progress.unit}`},
  what: {get: ({what, waitsFor}) => (waitsFor === null ? what : `${what}; waits for ${waitsFor}`), narrow: 'below'},
  ...wideColumns('since'),
})

export const restartedProcessView = viewOf<RestartedClusterProcess>('process', {
  ...fieldColumns('process', 'version'),
  healthy: {get: ({ms}) => `in ${ms} ms`},
  'paused partitions': {get: ({paused}) => paused},
})
