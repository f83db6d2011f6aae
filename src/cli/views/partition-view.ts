import {type Catalogue, messageText} from '../../admin/messages/message.js'
import type {PartitionState} from '../../admin/snapshot/states/partition-health.js'
import type {Location} from '../../admin/topics/partitions/location.js'
import type {PartitionLine} from '../../admin/topics/partitions/partition-line.js'
import type {PartitionRow} from '../../admin/topics/partitions/partition-row.js'
import {fieldColumns, type Tone, tonedColumn, type View, viewOf, wideColumns} from '../output/view.js'

export const partitionTones: Readonly<Record<PartitionState, Tone>> = {
  ok: 'good',
  degraded: 'uncertain',
  unknown: 'uncertain',
  mismatch: 'bad',
  leaderless: 'bad',
  lost: 'bad',
  orphan: 'bad',
}

export const partitionView = viewOf<PartitionRow>('id', {
  ...fieldColumns('id'),
  db: {get: ({db, dbId}) => db ?? (dbId === null ? null : `#${dbId}`)},
  space: {get: ({space, spaceId}) => space ?? (spaceId === null ? null : `#${spaceId}`)},
  slots: {get: ({slots}) => slots?.join('-')},
  ...fieldColumns('leader', 'replicas'),
  state: tonedColumn('state', partitionTones),
  ...wideColumns('reason', 'term'),
  updated: {get: ({updatedAt}) => updatedAt, wide: true},
  revision: {get: ({modRevision}) => modRevision, wide: true},
})

export type LocatedRow = Location['partitions'][number] & {readonly slot: number}

export const locatedView = viewOf<LocatedRow>('id', {
  ...fieldColumns('slot'),
  partition: {get: ({id}) => id},
  ...fieldColumns('range', 'leader', 'replicas'),
})

/** Partitions with the data from the servers. */
export function livePartitionView(catalogue: Catalogue): View<PartitionLine> {
  return viewOf('id', {
    ...fieldColumns('id', 'db', 'space'),
    slots: {get: ({slots}) => slots?.join('-'), narrow: 'hide'},
    ...fieldColumns('leader', 'replicas'),
    state: tonedColumn('state', partitionTones),
    ...fieldColumns('docs'),
    size: {get: ({bytes}) => bytes, narrow: 'hide'},
    index: tonedColumn('index', {FAILED: 'bad'}, null),
    ...fieldColumns('lag'),
    reason: {
      get: ({reason}) => (reason === null ? null : messageText(reason, catalogue)),
      wide: true,
      narrow: 'below',
    },
    ...wideColumns('term', 'commit', 'applied', 'unreachable', 'path'),
    revision: {get: ({modRevision}) => modRevision, wide: true},
  })
}
