import type {AskedState} from '../../admin/snapshot/states/node-state.js'
import type {AskedNode} from '../../admin/topics/nodes/list-asked-nodes.js'
import type {NodeRow, NodeState} from '../../admin/topics/nodes/list-nodes.js'
import {fieldsText, type LoggedLine} from '../../admin/topics/nodes/read-logs.js'
import type {RegisteredNode} from '../../admin/topics/nodes/register-node.js'
import type {CachedSpace} from '../../admin/topics/nodes/router-cache.js'
import type {ReadyNode} from '../../admin/topics/nodes/start-node.js'
import {type ConfigFinding, describeFinding} from '../../config/loaded.js'
import type {NodeStep, NodeWait} from '../../node/cluster-node.js'
import {fieldColumns, type Tone, type View} from '../output/view.js'
import type {Translate, Words} from '../words.js'

export const nodeTones: Readonly<Record<AskedState, Tone | null>> = {
  up: 'good',
  damaged: 'bad',
  leased: 'good',
  announced: null,
  silent: 'bad',
  impostor: 'bad',
  failed: 'bad',
  frozen: 'bad',
  ghost: 'bad',
  stopped: null,
}

const tones: Readonly<Record<NodeState, Tone | null>> = {...nodeTones, silent: 'uncertain', known: null}

export const nodeView: View<NodeRow> = {
  name: ({id}) => id,
  columns: {
    ...fieldColumns('id', 'role', 'address'),
    state: {get: ({state}) => state, tone: ({state}) => tones[state]},
    zone: {get: ({zone}) => zone, narrow: 'hide'},
    version: {get: ({version}) => version, narrow: 'hide'},
    parts: {get: ({partitions}) => partitions},
    leaders: {get: ({leaders}) => leaders},
    cordoned: {get: ({cordoned}) => (cordoned ? 'yes' : null), tone: ({cordoned}) => (cordoned ? 'uncertain' : null)},
    private: {get: ({private: isPrivate}) => (isPrivate ? 'yes' : 'no'), wide: true},
    'failed-at': {get: ({failedAt}) => failedAt, wide: true},
    'down-since': {get: ({downSince}) => downSince, wide: true},
    lease: {get: ({lease}) => lease, wide: true},
    revision: {get: ({modRevision}) => modRevision, wide: true},
  },
}

export const registeredView: View<RegisteredNode> = {
  name: ({node, ip}) => (node === null ? ip : String(node)),
  columns: {
    ...fieldColumns('node', 'role'),
    address: {get: ({ip, port}) => `${ip}:${port}`},
    ...fieldColumns('lease', 'ttl', 'partitions'),
    new: {get: ({isNew}) => (isNew ? 'yes' : 'no')},
    master: {get: ({master}) => master},
  },
}

export const startedView: View<ReadyNode> = {
  name: ({addresses}) => addresses.join('\n'),
  columns: {
    ready: {get: ({startMs}) => `in ${startMs} ms`},
    addresses: {get: ({addresses}) => addresses.join('  ')},
    pid: {get: ({pid}) => pid},
    log: {get: ({logFile}) => logFile},
  },
}

/** One progress line in aligned columns: `   12 ms  ps      recover partitions    3 of 3`. */
export function stepLine({role, step, ms, detail}: NodeStep): string {
  return `${String(ms).padStart(7)} ms  ${role.padEnd(8)} ${step.padEnd(20)} ${detail}`.trimEnd()
}

/** What the start waits for and, on a second line, what to do about it. */
export function waitLines({seconds, reason, hint}: NodeWait, words: Words, translated: Translate): string {
  const line = words.waiting(seconds, translated(reason))
  return hint === null ? line : `${line}\n${words.hint}: ${translated(hint)}`
}

export function findingLine(finding: ConfigFinding, translated: Translate = String): string {
  const {severity, text, hint} = finding
  return `${severity}: ${describeFinding({...finding, text: translated(text), hint: translated(hint)})}`
}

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

export const logView: View<LoggedLine> = {
  name: ({time, event}) => `${time} ${event}`,
  columns: {
    ...fieldColumns('node', 'time'),
    level: {
      get: ({level}) => level,
      tone: ({level}) => (level === 'warn' ? 'uncertain' : level === 'error' ? 'bad' : null),
    },
    event: {get: ({event}) => event},
    fields: {get: fieldsText},
    file: {get: ({file}) => file, wide: true},
  },
}

export const routerCacheView: View<CachedSpace> = {
  name: ({router}) => router,
  columns: {
    router: {get: ({router}) => router},
    same: {get: ({same}) => (same ? 'yes' : 'no'), tone: ({same}) => (same ? 'good' : 'bad')},
    space: {get: ({value}) => value},
  },
}
