/**
 * Every process that the metadata names: masters, routers, live and failed partition servers, and nodes that partitions
 * name but that are not registered. The processes themselves are not asked. What their ports do with a connection tells those that
 * have ended before their leases do, and those that are frozen. Without that, `up` means only that a lease is alive.
 */

import type {NodeId} from '../../entity/ids.js'
import type {Server, StartedServer} from '../../entity/server.js'
import type {PortState} from '../../env/net/port-state.js'
import {type MetaReading, sourceOf} from '../../meta/reading.js'
import {brokenWarnings, recordsUnder} from '../entities/records.js'
import type {Listing} from '../listing.js'
import {noMetadata} from '../meta/show-meta.js'
import {each} from '../snapshot/asking.js'
import {knownRouters} from '../snapshot/known-routers.js'
import type {Metadata} from '../snapshot/metadata.js'
import type {StoredRecord, UnreadableRecord} from '../snapshot/record.js'
import {isPortTaken} from '../snapshot/server-ports.js'

export const nodeRoles = ['master', 'router', 'ps'] as const
export type NodeRole = (typeof nodeRoles)[number]

/**
 * `damaged`: it runs, but files of its log were deleted. `failed`: the lease ended while the server held partitions, or nothing
 * listens at the address of a process that was not stopped. `frozen`: the lease ended, and the process accepts connections.
 * `ghost`: partitions name the node, but it is not registered.
 */
export const nodeStates = ['up', 'damaged', 'failed', 'frozen', 'ghost', 'known'] as const
export type NodeState = (typeof nodeStates)[number]

export interface NodeRow {
  /** A partition server's node id, a master's name, or a router's address. */
  readonly id: string
  readonly role: NodeRole
  readonly address: string | null
  /**
   * `known` for a master or a crashed router whose port was not tried, because their records have no lease and outlive the process,
   * and for a server that is stopped and holds nothing.
   */
  readonly state: NodeState
  readonly zone: string | null
  readonly version: string | null
  /** The numbers of partitions that the node holds and leads; null for a master or a router. */
  readonly partitions: number | null
  readonly leaders: number | null
  readonly private: boolean
  /** A cordoned node gets no new replicas. */
  readonly cordoned: boolean
  readonly lease: string | null
  /** The time of the failure in ISO 8601. */
  readonly failedAt: string | null
  /** Since when a server is down, whether it failed or was stopped, in ISO 8601; null if it is up, or if unknown. */
  readonly downSince: string | null
  readonly modRevision: number | null
}

export interface NodeFilter {
  readonly role?: NodeRole | undefined
  readonly state?: NodeState | undefined
  readonly zone?: string | undefined
}

/** `portOf` tries a connection to `host:port`; null if the nodes are not to be contacted. */
export async function listNodes(
  meta: MetaReading,
  filter: NodeFilter = {},
  portOf: ((address: string) => Promise<PortState>) | null = null,
): Promise<Listing<NodeRow>> {
  const {keys} = meta
  const metadata = await recordsUnder(meta, [
    ...[keys.partitionPrefix, keys.serverPrefix, keys.failServerPrefix, keys.cordonPrefix],
    keys.startedServerPrefix,
    ...[keys.memberPrefix, keys.routerPrefix, keys.startedRouterPrefix],
  ])
  const recorded = [...masterRows(metadata), ...routerRows(metadata), ...serverRows(metadata)]
  if (recorded.length === 0) throw noMetadata(meta)
  const rows = portOf === null ? recorded : await withPorts(recorded, metadata, portOf)
  return {rows: rows.filter((row) => matches(row, filter)), source: sourceOf(meta), warnings: brokenWarnings(metadata)}
}

async function withPorts(
  rows: readonly NodeRow[],
  {failServers}: Metadata,
  portOf: (address: string) => Promise<PortState>,
): Promise<readonly NodeRow[]> {
  const taken = new Set(rows.flatMap(({state, address}) => (state === 'up' ? [address] : [])))
  return each(rows, async (row) => {
    const {address, state} = row
    // Another server may have taken the address of one that is down.
    if (address === null || !/:\d+$/.test(address) || (state !== 'up' && taken.has(address))) return row
    const port = await portOf(address)
    const failed = row.role === 'ps' ? failServers.get(Number(row.id) as NodeId)?.value.server : undefined
    const isTaken = port === 'open' && failed !== undefined && (await isPortTaken(failed, portOf))
    return {...row, state: stateByPort(row, isTaken ? 'closed' : port)}
  })
}

/** A port that does not answer proves nothing: this machine may be cut off from the nodes. */
export function stateByPort({role, state}: Pick<NodeRow, 'role' | 'state'>, port: PortState): NodeState {
  const isStopped = role === 'ps' && state === 'known'
  if (port === 'closed') return isStopped || state === 'ghost' ? state : 'failed'
  if (port === 'open' && state === 'failed') return 'frozen'
  return port === 'open' && role === 'master' ? 'up' : state
}

function matches({role, state, zone}: NodeRow, filter: NodeFilter): boolean {
  return (
    (filter.role === undefined || role === filter.role) &&
    (filter.state === undefined || state === filter.state) &&
    (filter.zone === undefined || zone === filter.zone)
  )
}

function masterRows({members}: Metadata): NodeRow[] {
  return [...members.values()].map((record) => {
    const {name, address = '', api_port: port = 0} = record.value
    return {...plainRow(name, 'master', record), address: hostPort(address, port), state: 'known'}
  })
}

function routerRows(metadata: Metadata): NodeRow[] {
  return [...knownRouters(metadata)].map(([name, address]) => {
    const [registered, started] = [metadata.routers.get(name), metadata.startedRouters.get(address)]
    const row = {...plainRow(name, 'router', registered ?? started), address: name}
    return registered === undefined ? {...row, state: 'known'} : row
  })
}

function serverRows(metadata: Metadata): NodeRow[] {
  const {servers, failServers, cordons, startedServers} = metadata
  const holdings = holdingsIn(metadata)
  const [broken, brokenFails] = [brokenOf('server', metadata), brokenOf('failServer', metadata)]
  const recorded = new Set([...servers.keys(), ...broken.keys(), ...failServers.keys(), ...brokenFails.keys()])
  const byId = (a: NodeId, b: NodeId) => a - b
  const unregistered = [...new Set([...holdings.keys(), ...cordons.keys(), ...startedServers.keys()])].filter(
    (id) => !recorded.has(id),
  )
  return [...[...recorded].sort(byId), ...unregistered.sort(byId)].map((id) => {
    const alive = servers.get(id) ?? broken.get(id)
    const failed = alive === undefined ? failServers.get(id) : undefined
    const started = startedServers.get(id)?.value
    const address = started === undefined ? cordons.get(id)?.value.address : hostPort(started.ip, started.rpc_port)
    const failedAt = failed === undefined ? null : isoTime(failed.value.time_stamp)
    return {
      ...plainRow(String(id), 'ps', alive ?? failed ?? brokenFails.get(id)),
      ...serverFields(servers.get(id)?.value ?? failed?.value.server),
      ...(holdings.get(id) ?? holdsNothing),
      ...(recorded.has(id) ? {} : {address: address ?? null}),
      state:
        alive !== undefined
          ? liveState(servers.get(id)?.value)
          : recorded.has(id)
            ? 'failed'
            : holdings.has(id)
              ? 'ghost'
              : 'known',
      failedAt,
      downSince: alive === undefined ? (failedAt ?? goneSince(started)) : null,
      cordoned: cordons.has(id),
    }
  })
}

function liveState(server: Server | undefined): NodeState {
  return server?.deleted_file === undefined ? 'up' : 'damaged'
}

type Holding = Readonly<Record<'partitions' | 'leaders', number>>
const holdsNothing: Holding = {partitions: 0, leaders: 0}

/** Counts replicas and leaders by the partitions' own records. */
function holdingsIn(metadata: Metadata): ReadonlyMap<NodeId, Holding> {
  const holdings = new Map<NodeId, Holding>()
  const count = (node: NodeId, what: keyof Holding) => {
    const holding = holdings.get(node) ?? holdsNothing
    holdings.set(node, {...holding, [what]: holding[what] + 1})
  }
  for (const {value} of metadata.partitions.values()) {
    for (const node of value.replicas ?? []) count(node, 'partitions')
    if (value.leader_name) count(value.leader_name, 'leaders')
  }
  return holdings
}

/** The existence of its key alone shows that a server is alive or failed, so an unreadable record still counts. */
function brokenOf(kind: 'server' | 'failServer', {broken, keys}: Metadata): ReadonlyMap<NodeId, UnreadableRecord> {
  const found = new Map<NodeId, UnreadableRecord>()
  for (const record of broken.values()) {
    const parsed = keys.parse(record.key)
    if (parsed.kind === kind) found.set(parsed.id, record)
  }
  return found
}

function serverFields(server: Server | undefined): Pick<NodeRow, 'address' | 'zone' | 'version' | 'private'> {
  return {
    address: server === undefined ? null : hostPort(server.ip, server.rpc_port),
    zone: server?.host_zone || null,
    version: server?.version?.build_version || null,
    private: server?.private === true,
  }
}

function plainRow(id: string, role: NodeRole, record: StoredRecord<unknown> | UnreadableRecord | undefined): NodeRow {
  return {
    id,
    role,
    address: null,
    state: 'up',
    zone: null,
    version: null,
    partitions: null,
    leaders: null,
    private: false,
    cordoned: false,
    lease: record !== undefined && 'lease' in record ? record.lease : null,
    failedAt: null,
    downSince: null,
    modRevision: record?.modRevision ?? null,
  }
}

function goneSince(started: StartedServer | undefined): string | null {
  const ms = started?.stoppedMs ?? started?.goneMs
  return ms === undefined ? null : isoTime(Math.floor(ms / 1_000))
}

function hostPort(host: string, port: number): string | null {
  if (host === '') return null
  return port === 0 ? host : `${host}:${port}`
}

function isoTime(seconds: number): string | null {
  return seconds > 0 && seconds < 1e11 ? new Date(seconds * 1_000).toISOString() : null
}
