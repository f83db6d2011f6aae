import {type Catalogue, messageText} from '../../admin/messages/message.js'
import type {PartitionState} from '../../admin/snapshot/states/partition-health.js'
import type {Location} from '../../admin/topics/partitions/location.js'
import type {PartitionLine} from '../../admin/topics/partitions/partition-line.js'
import type {PartitionRow} from '../../admin/topics/partitions/partition-row.js'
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

export type LocatedRow = Location['partitions'][number] & {readonly slot: number}

export const locatedView: View<LocatedRow> = {
  name: ({id}) => String(id),
  columns: {
    slot: {get: ({slot}) => slot},
    partition: {get: ({id}) => id},
    ...fieldColumns('range', 'leader', 'replicas'),
  },
}

/** Partitions with the data from the servers. */
export function livePartitionView(catalogue: Catalogue): View<PartitionLine> {
  return {
    name: ({id}) => String(id),
    columns: {
      ...fieldColumns('id', 'db', 'space'),
      slots: {get: ({slots}) => slots?.join('-'), narrow: 'hide'},
      ...fieldColumns('leader', 'replicas'),
      state: {get: ({state}) => state, tone: ({state}) => partitionTones[state]},
      docs: {get: ({docs}) => docs},
      size: {get: ({bytes}) => bytes, narrow: 'hide'},
      index: {get: ({index}) => index, tone: ({index}) => (index === 'FAILED' ? 'bad' : null)},
      lag: {get: ({lag}) => lag},
      reason: {
        get: ({reason}) => (reason === null ? null : messageText(reason, catalogue)),
        wide: true,
        narrow: 'below',
      },
      term: {get: ({term}) => term, wide: true},
      commit: {get: ({commit}) => commit, wide: true},
      applied: {get: ({applied}) => applied, wide: true},
      unreachable: {get: ({unreachable}) => unreachable, wide: true},
      path: {get: ({path}) => path, wide: true},
      revision: {get: ({modRevision}) => modRevision, wide: true},
    },
  }
}
