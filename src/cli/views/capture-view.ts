import {type Catalogue, messageText} from '../../admin/messages/message.js'
import type {CapturedSnapshot} from '../../admin/topics/debug/capture/captured-timeline.js'
import type {CaptureRow} from '../../admin/topics/debug/capture/captures.js'
import type {WrittenBundle} from '../../admin/topics/debug/write-bundle.js'
import {fieldColumns, type Tone, type View} from '../output/view.js'

const stateTones: Readonly<Partial<Record<CaptureRow['state'], Tone>>> = {running: 'good', 'cut off': 'bad'}

export const captureView: View<CaptureRow> = {
  name: ({id}) => id,
  columns: {
    id: {get: ({id}) => id},
    state: {get: ({state}) => state, tone: ({state}) => stateTones[state] ?? null},
    ...fieldColumns('file', 'samples', 'failed', 'events', 'bytes'),
    started: {get: ({startedAt}) => startedAt},
    until: {get: ({startedAt, forMs}) => new Date(Date.parse(startedAt) + forMs).toISOString()},
    ended: {get: ({ended}) => ended},
    pid: {get: ({pid}) => pid, wide: true},
  },
}

const healthTones: Readonly<Partial<Record<NonNullable<CapturedSnapshot['health']>, Tone>>> = {
  OK: 'good',
  CRITICAL: 'bad',
}

export function capturedSnapshotView(catalogue: Catalogue): View<CapturedSnapshot> {
  return {
    name: ({at}) => at,
    columns: {
      ...fieldColumns('at', 'revision'),
      health: {
        get: ({health}) => health ?? 'no data',
        tone: ({health}) => (health === null ? 'bad' : (healthTones[health] ?? 'uncertain')),
      },
      ...fieldColumns('changed', 'events'),
      reasons: {
        get: ({reasons}) =>
          reasons.map((reason) => (typeof reason === 'string' ? reason : messageText(reason, catalogue))).join('; '),
      },
    },
  }
}

export const bundleView: View<WrittenBundle> = {
  name: ({file}) => file,
  columns: {
    ...fieldColumns('file', 'bytes', 'revision', 'health'),
    heard: {get: ({nodesHeard, nodesAsked}) => `${nodesHeard} of ${nodesAsked}`},
    'log-lines': {get: ({logLines}) => logLines},
  },
}
