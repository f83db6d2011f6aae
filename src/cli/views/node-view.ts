import type {AskedState} from '../../admin/snapshot/states/node-state.js'
import type {AskedNode} from '../../admin/topics/nodes/list-asked-nodes.js'
import type {NodeRow, NodeState} from '../../admin/topics/nodes/list-nodes.js'
import {fieldsText, type LoggedLine} from '../../admin/topics/nodes/read-logs.js'
import type {RegisteredNode} from '../../admin/topics/nodes/register-node.js'
import type {CachedSpace} from '../../admin/topics/nodes/router-cache.js'
import type {ReadyNode} from '../../admin/topics/nodes/start-node.js'
import {type ConfigFinding, describeFinding} from '../../config/loaded.js'
import type {NodeStep, NodeWait} from '../../node/cluster-node.js'
import {fieldColumns, type Tone, tonedColumn, viewOf, wideColumns} from '../output/view.js'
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

export const nodeView = viewOf<NodeRow>('id', {
  ...fieldColumns('id', 'role', 'address'),
  state: tonedColumn('state', tones),
  zone: {get: ({zone}) => zone, narrow: 'hide'},
  version: {get: ({version}) => version, narrow: 'hide'},
  parts: {get: ({partitions}) => partitions},
  ...fieldColumns('leaders'),
  cordoned: {get: ({cordoned}) => (cordoned ? 'yes' : null), tone: ({cordoned}) => (cordoned ? 'uncertain' : null)},
  private: {get: ({private: isPrivate}) => (isPrivate ? 'yes' : 'no'), wide: true},
  'failed-at': {get: ({failedAt}) => failedAt, wide: true},
  'down-since': {get: ({downSince}) => downSince, wide: true},
  ...wideColumns('lease'),
  revision: {get: ({modRevision}) => modRevision, wide: true},
})

export const registeredView = viewOf<RegisteredNode>(({node, ip}) => (node === null ? ip : String(node)), {
  ...fieldColumns('node', 'role'),
  address: {get: ({ip, port}) => `${ip}:${port}`},
  ...fieldColumns('lease', 'ttl', 'partitions'),
  new: {get: ({isNew}) => (isNew ? 'yes' : 'no')},
  ...fieldColumns('master'),
})

export const startedView = viewOf<ReadyNode>(({addresses}) => addresses.join('\n'), {
  ready: {get: ({startMs}) => `in ${startMs} ms`},
  addresses: {get: ({addresses}) => addresses.join('  ')},
  ...fieldColumns('pid'),
  log: {get: ({logFile}) => logFile},
})

/** One progress line in aligned columns: `   12 ms  ps      recover partitions    3 of 3`. */
export function stepLine({role, step, ms, detail}: NodeStep): string {
  return `${String(ms).padStart(7)} ms  ${role.padEnd(8)} ${step.padEnd(20)} ${detail}`.trimEnd()
}

/** What the start waits for and, on a second line, what to do about it. */
export function waitLines({seconds, reason, hint}: NodeWait, {say}: Words, translated: Translate): string {
  const line = say`waiting for ${seconds} s: ${translated(reason)}`
  return hint === null ? line : `${line}\n${say`hint`}: ${translated(hint)}`
}

export function findingLine(finding: ConfigFinding, translated: Translate = String): string {
  const {severity, text, hint} = finding
  return `${severity}: ${describeFinding({...finding, text: translated(text), hint: translated(hint)})}`
}

const percent = (value: number | null) => (value === null ? null : Math.round(value))

export const askedNodeView = viewOf<AskedNode>('id', {
  ...fieldColumns('id', 'role', 'address'),
  state: tonedColumn('state', nodeTones),
  'lease-ttl': {get: ({leaseTtl}) => leaseTtl, narrow: 'hide'},
  version: {get: ({version}) => version, narrow: 'hide'},
  zone: {get: ({zone}) => zone, narrow: 'hide'},
  parts: {get: ({partitions}) => partitions},
  ...fieldColumns('leaders'),
  docs: {get: ({docs}) => docs, narrow: 'hide'},
  'mem%': {get: ({memoryPercent}) => percent(memoryPercent), narrow: 'hide'},
  'disk%': {get: ({diskPercent}) => percent(diskPercent)},
  lag: {get: ({lag}) => lag, narrow: 'hide'},
  ...wideColumns('rack', 'pool'),
  'failed-at': {get: ({failedAt}) => failedAt, wide: true},
})

export const logView = viewOf<LoggedLine>(({time, event}) => `${time} ${event}`, {
  ...fieldColumns('node', 'time'),
  level: tonedColumn('level', {warn: 'uncertain', error: 'bad'}, null),
  ...fieldColumns('event'),
  fields: {get: fieldsText},
  ...wideColumns('file'),
})

export const routerCacheView = viewOf<CachedSpace>('router', {
  ...fieldColumns('router'),
  same: {get: ({same}) => (same ? 'yes' : 'no'), tone: ({same}) => (same ? 'good' : 'bad')},
  space: {get: ({value}) => value},
})
