import type {AskedNode} from '../../admin/nodes/list-asked-nodes.js'
import {fieldColumns, type View} from '../output/view.js'
import {nodeTones} from './node-view.js'

const percent = (value: number | null) => (value === null ? null : Math.round(value))

export const askedNodeView: View<AskedNode> = {
  name: ({id}) => id,
  columns: {
    ...fieldColumns('id', 'role', 'address'),
    state: {get: ({state}) => state, tone: ({state}) => nodeTones[state]},
    'lease-ttl': {get: ({leaseTtl}) => leaseTtl, narrow: 'hide'},
    version: {get: ({version}) => version, narrow: 'hide'},
    zone: {get: ({zone}) => zone, narrow: 'hide'},
    parts: {get: ({partitions}) => partitions},
    leaders: {get: ({leaders}) => leaders},
    docs: {get: ({docs}) => docs, narrow: 'hide'},
    'mem%': {get: ({memoryPercent}) => percent(memoryPercent), narrow: 'hide'},
    'disk%': {get: ({diskPercent}) => percent(diskPercent)},
    lag: {get: ({lag}) => lag, narrow: 'hide'},
    rack: {get: ({rack}) => rack, wide: true},
    pool: {get: ({pool}) => pool, wide: true},
    'failed-at': {get: ({failedAt}) => failedAt, wide: true},
  },
}
