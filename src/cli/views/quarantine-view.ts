import type {QuarantineLine} from '../../admin/snapshot/quarantined-copies.js'
import type {RestoredPartition} from '../../admin/topics/partitions/restore-partition.js'
import {lossText, type SalvageLine} from '../../admin/topics/partitions/salvage.js'
import type {View} from '../output/view.js'

export const quarantineView: View<QuarantineLine> = {
  name: ({path}) => path,
  columns: {
    node: {get: ({node}) => node},
    id: {get: ({partition}) => partition},
    bytes: {get: ({bytes}) => bytes},
    docs: {get: ({documents}) => documents},
    since: {get: ({since}) => since},
    reason: {get: ({reason}) => reason, narrow: 'below'},
    path: {get: ({path}) => path, narrow: 'below'},
  },
}

export const restoredView: View<RestoredPartition> = {
  name: ({partition}) => String(partition),
  columns: {
    id: {get: ({partition}) => partition},
    node: {get: ({node}) => node},
    docs: {get: ({documents}) => documents},
  },
}

export const salvageView: View<SalvageLine> = {
  name: ({partition}) => String(partition),
  columns: {
    id: {get: ({partition}) => partition},
    node: {get: ({node}) => node},
    lost: {get: lossText, tone: () => 'bad'},
    checkpoint: {get: ({checkpoint}) => checkpoint},
    'last-entry': {get: ({lastIndex}) => lastIndex},
  },
}
