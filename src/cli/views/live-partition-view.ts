import {type Catalogue, messageText} from '../../admin/messages/message.js'
import type {PartitionLine} from '../../admin/partitions/partition-line.js'
import {fieldColumns, type View} from '../output/view.js'
import {partitionTones} from './partition-view.js'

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
