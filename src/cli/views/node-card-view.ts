import {subjectText} from '../../admin/diagnosis/finding.js'
import {type Catalogue, messageText} from '../../admin/messages/message.js'
import type {CordonRow} from '../../admin/topics/nodes/cordon.js'
import type {NodeCard} from '../../admin/topics/nodes/node-card.js'
import type {ProcessRow, ProfileRow} from '../../admin/topics/nodes/operate-node.js'
import type {PingLine} from '../../admin/topics/nodes/ping.js'
import type {PreflightLine} from '../../admin/topics/nodes/preflight.js'
import type {ProcessCard} from '../../admin/topics/nodes/process-card.js'
import type {RestartedNode} from '../../admin/topics/nodes/restart-nodes.js'
import type {StoppedNode} from '../../admin/topics/nodes/stop-node.js'
import {type Column, fieldColumns, tonedColumn, viewOf, wideColumns} from '../output/view.js'

export const nodeCardView = viewOf<NodeCard>(({node}) => String(node.id), {
  id: {get: ({node}) => node.id},
  address: {get: ({node}) => node.address},
  state: {get: ({node}) => node.state},
  parts: {get: ({node}) => node.partitions},
  leaders: {get: ({node}) => node.leaders},
  docs: {get: ({node}) => node.docs},
})

export function nodeCardText({node, silence, cordon, replicas, findings}: NodeCard, catalogue: Catalogue): string {
  const percent = (value: number | null) => (value === null ? '–' : `${Math.round(value)}%`)
  const lines: readonly CardLine[] = [
    ['node', `${node.id} at ${node.address ?? '–'}`],
    ['state', silence === null ? node.state : `${node.state}: ${silence}`],
    ...(cordon === null ? [] : [['cordoned', `since ${cordon.since} ${cordon.reason}`.trimEnd()] as const]),
    ...(node.failedAt === null ? [] : [['failed', node.failedAt] as const]),
    ['lease', node.leaseTtl === null ? '–' : `${node.leaseTtl} s left`],
    ['version', node.version ?? '–'],
    ['place', [node.zone, node.rack, node.pool].filter((part) => part !== null).join(', ') || '–'],
    ['memory', percent(node.memoryPercent)],
    ['disk', percent(node.diskPercent)],
    ['docs', node.docs ?? '–'],
    ['partitions', `${node.partitions}, leader of ${node.leaders}`],
    ...replicas.map(
      ({partition, raft, docs, lag, verdict}) =>
        ['', `${partition} ${raft ?? '–'}, ${docs ?? '–'} docs, lag ${lag ?? '–'}, ${verdict}`] as const,
    ),
  ]
  return cardText(lines, findings, catalogue)
}

export const processCardView = viewOf<ProcessCard>(({node}) => node.name, {
  name: {get: ({node}) => node.name},
  role: {get: ({node}) => node.role},
  address: {get: ({node}) => node.address},
  state: {get: ({node}) => node.state},
})

export function processCardText({node, silence, findings}: ProcessCard, catalogue: Catalogue): string {
  const lines: readonly CardLine[] = [
    [node.role, `${node.name} at ${node.address ?? '–'}`],
    ['state', silence === null ? node.state : `${node.state}: ${silence}`],
    ...(node.leaseTtl === null ? [] : [['lease', `${node.leaseTtl} s left`] as const]),
    ['version', node.version ?? '–'],
  ]
  return cardText(lines, findings, catalogue)
}

type CardLine = readonly [name: string, value: string | number]

function cardText(lines: readonly CardLine[], findings: NodeCard['findings'], catalogue: Catalogue): string {
  const found = findings.map(
    ({code, subject, message}): CardLine => [code, `${subjectText(subject)}: ${messageText(message, catalogue)}`],
  )
  return [...lines, ...found].map(([name, value]) => `${name.padEnd(12)}${value}\n`).join('')
}

export const cordonView = viewOf<CordonRow>('node', {
  ...fieldColumns('node'),
  cordoned: {get: ({cordoned}) => (cordoned ? 'yes' : 'no')},
  reason: {get: ({reason}) => reason, narrow: 'below'},
})

export const pingView = viewOf<PingLine>('node', {
  id: {get: ({node}) => node},
  address: {get: ({host}) => host},
  rpc: portColumn('rpc'),
  'raft-hb': portColumn('heartbeat'),
  'raft-repl': portColumn('replicate'),
  rtt: {get: rttText},
  answered: {get: ({answered, asked}) => `${answered}/${asked}`, wide: true},
  detail: {
    get: ({rpc, heartbeat, replicate}) => [rpc, heartbeat, replicate].flatMap(({detail}) => detail ?? [])[0],
    narrow: 'below',
  },
})

function portColumn(port: 'rpc' | 'heartbeat' | 'replicate'): Column<PingLine> {
  return {get: (line) => line[port].word, tone: (line) => (line[port].word === 'ok' ? 'good' : 'bad')}
}

function rttText({rtt, asked}: PingLine): string | null {
  if (rtt === null) return null
  return asked === 1 ? `${rtt.mean} ms` : `${rtt.least}/${rtt.mean}/${rtt.most} ms`
}

export const stoppedView = viewOf<StoppedNode>('pid', fieldColumns('node', 'pid', 'place'))

export const preflightView = viewOf<PreflightLine>('check', {
  ...fieldColumns('check'),
  verdict: tonedColumn('verdict', {ok: 'good', note: null}, 'bad'),
  detail: {get: ({detail}) => detail, narrow: 'below'},
})

export const restartedView = viewOf<RestartedNode>('node', {
  ...fieldColumns('node', 'conf'),
  ready: {get: ({ms}) => `in ${ms} ms`},
})

export const nodeProcessView = viewOf<ProcessRow>('node', {
  ...fieldColumns('node'),
  level: {get: ({logLevel}) => logLevel},
  log: {get: ({logFile}) => logFile},
  ...fieldColumns('pid'),
  ...wideColumns('roles'),
})

export const profileView = viewOf<ProfileRow>('file', fieldColumns('node', 'kind', 'host', 'file', 'bytes'))
