import type {QuarantineLine} from '../../admin/snapshot/quarantined-copies.js'
import type {RestoredPartition} from '../../admin/topics/partitions/restore-partition.js'
import {lossText, type SalvageLine} from '../../admin/topics/partitions/salvage.js'
import {fieldColumns, viewOf} from '../output/view.js'

export const quarantineView = viewOf<QuarantineLine>('path', {
  ...fieldColumns('node'),
  id: {get: ({partition}) => partition},
  ...fieldColumns('bytes'),
  docs: {get: ({documents}) => documents},
  ...fieldColumns('since'),
  reason: {get: ({reason}) => reason, narrow: 'below'},
  path: {get: ({path}) => path, narrow: 'below'},
  'log-writes': {get: ({logWrites}) => logWrites},
})

export const restoredView = viewOf<RestoredPartition>('partition', {
  id: {get: ({partition}) => partition},
  ...fieldColumns('node'),
  docs: {get: ({documents}) => documents},
})

export const salvageView = viewOf<SalvageLine>('partition', {
  id: {get: ({partition}) => partition},
  ...fieldColumns('node'),
  lost: {get: lossText, tone: () => 'bad'},
  ...fieldColumns('checkpoint'),
  'last-entry': {get: ({lastIndex}) => lastIndex},
})
