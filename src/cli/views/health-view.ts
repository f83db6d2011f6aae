import type {Health, HealthShare, HealthWord} from '../../admin/diagnosis/health/health.js'
import {type Catalogue, messageText} from '../../admin/messages/message.js'
import type {StatusCard} from '../../admin/topics/status-card.js'
import {fieldColumns, type Tone, tonedColumn, viewOf} from '../output/view.js'

export const healthTones: Readonly<Record<HealthWord, Tone>> = {
  OK: 'good',
  DEGRADED: 'uncertain',
  UNKNOWN: 'uncertain',
  CRITICAL: 'bad',
}

export const healthView = viewOf<Health>('word', {
  health: tonedColumn('word', healthTones),
  writable: {get: ({writable}) => shareText(writable)},
  readable: {get: ({readable}) => shareText(readable)},
  nodes: {get: ({nodes}) => counted(nodes)},
  partitions: {get: ({partitions}) => counted(partitions)},
})

/** The health word on its own line, then the reasons. */
export function explainedHealth({word, writable, readable, reasons}: Health, catalogue: Catalogue): string {
  const why = reasons.map((reason) => `- ${messageText(reason, catalogue)}\n`).join('')
  return `${word}\nWRITABLE ${shareText(writable)}   READABLE ${shareText(readable)}\n${why}`
}

export const statusView = viewOf<StatusCard>(({health}) => health.word, {
  ...fieldColumns('cluster'),
  health: {get: ({health}) => health.word, tone: ({health}) => healthTones[health.word]},
  servers: {get: ({servers}) => servers.alive},
  ...fieldColumns('spaces', 'partitions', 'docs'),
})

/** The status lists the request rates of at most this many nodes. */
const ratesMax = 10

/** For example `ps 1: 118 per second, p50 0.9 ms, p99 7.2 ms, 0 errors in the last minute`. */
function rateText({role, node, requestsPerSecond, p50Ms, p99Ms, errors}: StatusCard['requests'][number]): string {
  const times = p50Ms === null ? '' : `, p50 ${p50Ms} ms, p99 ${p99Ms} ms`
  return `${role} ${node}: ${requestsPerSecond} per second${times}, ${errors} errors in the last minute`
}

/** One fact on each line. */
export function statusText(card: StatusCard, catalogue: Catalogue): string {
  const {health, masters, store, servers} = card
  const stuck = servers.stuck === 0 ? '' : `, ${servers.stuck} busy or frozen`
  const rates = card.requests.slice(0, ratesMax).map(rateText)
  if (card.requests.length > ratesMax) rates.push(`and ${card.requests.length - ratesMax} more: vearchctl node stats`)
  const lines: readonly (readonly [string, string | number])[] = [
    ['cluster', `${card.cluster} (${card.place}, revision ${card.revision})`],
    ['health', health.word],
    ...health.reasons.map((reason): [string, string] => ['', messageText(reason, catalogue)]),
    ['writable', shareText(health.writable)],
    ['readable', shareText(health.readable)],
    ['masters', `${masters.answering} of ${masters.asked} responding, ${masters.announced} registered`],
    ['metadata', store === null ? '–' : `${store.backend} ${store.version}, ${store.dbBytes} bytes`],
    ['ps', `${servers.alive} up, ${servers.failed - servers.stuck} failed${stuck}`],
    ['routers', card.routers],
    ['dbs', card.dbs],
    ['spaces', card.spaces],
    ['partitions', `${card.partitions} (${counted(health.partitions) || 'none'})`],
    ['docs', card.docs ?? '–'],
    ['locks', card.locks],
    ['mutes', card.mutes],
    ...rates.map((text, at): [string, string] => [at === 0 ? 'requests' : '', text]),
    ...(card.unreadableRecords === 0 ? [] : [['unreadable', card.unreadableRecords] as const]),
  ]
  return lines.map(([name, value]) => `${name.padEnd(12)}${value}\n`).join('')
}

export function shareText({count, of, unknown}: HealthShare): string {
  return unknown === 0 ? `${count}/${of}` : `${count}/${of} (${unknown} unknown)`
}

/** For example `2 ok, 1 degraded`. */
function counted(counts: Readonly<Record<string, number>>): string {
  return Object.entries(counts)
    .filter(([, count]) => count > 0)
    .map(([state, count]) => `${count} ${state}`)
    .join(', ')
}
