import type {NodeStats} from '../../admin/topics/nodes/node-stats.js'
import type {RateFigures, RouterFigures} from '../../admin/topics/requests/rate-figures.js'
import {fieldColumns, type View, viewOf} from '../output/view.js'

/** The last minute. The percentiles are in milliseconds. */
export const rateColumns: View<RateFigures>['columns'] = {
  rate: {get: ({requestsPerSecond}) => requestsPerSecond},
  p50: {get: ({p50Ms}) => p50Ms},
  p99: {get: ({p99Ms}) => p99Ms},
  errors: {get: ({errors}) => errors, tone: ({errors}) => (errors === null || errors === 0 ? null : 'uncertain')},
}

export const routerFiguresView = viewOf<RouterFigures>('address', {...fieldColumns('address'), ...rateColumns})

export const nodeStatsView = viewOf<NodeStats>('id', {
  ...fieldColumns('id'),
  address: {get: ({address}) => address, narrow: 'hide'},
  'mem%': {get: ({memoryPercent}) => memoryPercent.toFixed(1)},
  'disk%': {get: ({diskPercent}) => diskPercent.toFixed(1)},
  'cpu%': {get: ({cpuPercent}) => cpuPercent.toFixed(1)},
  parts: {get: ({partitions}) => partitions},
  ...fieldColumns('leaders', 'docs', 'lag'),
  ...rateColumns,
  memory: {get: ({memoryBytes}) => memoryBytes, wide: true},
  'disk-free': {get: ({diskFreeBytes}) => diskFreeBytes, wide: true},
})
