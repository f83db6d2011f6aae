import type {Location} from '../../admin/partitions/location.js'
import {fieldColumns, type View} from '../output/view.js'

export type LocatedRow = Location['partitions'][number] & {readonly slot: number}

export const locatedView: View<LocatedRow> = {
  name: ({id}) => String(id),
  columns: {
    slot: {get: ({slot}) => slot},
    partition: {get: ({id}) => id},
    ...fieldColumns('range', 'leader', 'replicas'),
  },
}
