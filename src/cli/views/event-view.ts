import type {ClusterEvent, EventKind} from '../../admin/snapshot/cluster-event.js'
import {fieldColumns, type Tone, type View} from '../output/view.js'

const tones: Readonly<Partial<Record<EventKind, Tone>>> = {leader: 'uncertain', history: 'bad'}

export const clusterEventView: View<ClusterEvent> = {
  name: ({subject}) => subject,
  columns: {
    time: {get: ({at}) => at},
    kind: {get: ({kind}) => kind, tone: ({kind}) => tones[kind] ?? null},
    ...fieldColumns('subject', 'change'),
    revision: {get: ({revision}) => revision, wide: true},
  },
}
