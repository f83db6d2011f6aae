import {type Catalogue, messageText} from '../../admin/messages/message.js'
import type {CapturedSnapshot} from '../../admin/topics/debug/capture/captured-timeline.js'
import type {CaptureRow} from '../../admin/topics/debug/capture/captures.js'
import type {WrittenBundle} from '../../admin/topics/debug/write-bundle.js'
import {fieldColumns, tonedColumn, type View, viewOf, wideColumns} from '../output/view.js'
import {healthTones} from './health-view.js'

export const captureView = viewOf<CaptureRow>('id', {
  ...fieldColumns('id'),
  state: tonedColumn('state', {running: 'good', 'cut off': 'bad'}, null),
  ...fieldColumns('file', 'samples', 'failed', 'events', 'bytes'),
  started: {get: ({startedAt}) => startedAt},
  until: {get: ({startedAt, forMs}) => new Date(Date.parse(startedAt) + forMs).toISOString()},
  ...fieldColumns('ended'),
  ...wideColumns('pid'),
})

export function capturedSnapshotView(catalogue: Catalogue): View<CapturedSnapshot> {
  return viewOf('at', {
    ...fieldColumns('at', 'revision'),
    health: {
      get: ({health}) => health ?? 'no data',
      tone: ({health}) => (health === null ? 'bad' : healthTones[health]),
    },
    ...fieldColumns('changed', 'events'),
    reasons: {
      get: ({reasons}) =>
        reasons.map((reason) => (typeof reason === 'string' ? reason : messageText(reason, catalogue))).join('; '),
    },
  })
}

export const bundleView = viewOf<WrittenBundle>('file', {
  ...fieldColumns('file', 'bytes', 'revision', 'health'),
  heard: {get: ({nodesHeard, nodesAsked}) => `${nodesHeard} of ${nodesAsked}`},
  'log-lines': {get: ({logLines}) => logLines},
})
