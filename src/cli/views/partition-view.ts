import type {PartitionState} from '../../admin/partitions/partition-health.js'
import type {PartitionRow} from '../../admin/partitions/partition-row.js'
import {fieldColumns, type Tone, type View} from '../output/view.js'

export const partitionTones: Readonly<Record<PartitionState, Tone>> = {
  ok: 'good',
  degraded: 'uncertain',
  unknown: 'uncertain',
  mismatch: 'bad',
  leaderless: 'bad',
  lost: 'bad',
  orphan: 'bad',
}

export const partitionView: View<PartitionRow> = {
  name: ({id}) => String(id),
  columns: {
    id: {get: ({id}) => id},
    db: {get: ({db, dbId}) => db ?? (dbId === null ? null : `#${dbId}`)},
    space: {get: ({space, spaceId}) => space ?? (spaceId === null ? null : `#${spaceId}`)},
    slots: {get: ({slots}) => slots?.join('-')},
    ...fieldColumns('leader', 'replicas'),
    state: {get: ({state}) => state, tone: ({state}) => partitionTones[state]},
    reason: {get: ({reason}) => reason, wide: true},
    term: {get: ({term}) => term, wide: true},
    updated: {get: ({updatedAt}) => updatedAt, wide: true},
    revision: {get: ({modRevision}) => modRevision, wide: true},
  },
}
