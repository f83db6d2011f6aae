/** `node list`: the masters, routers and partition servers of a cluster snapshot, with what their records say. */
import type {StartedServer} from '../../../entity/server.js'
import {type MetaReading, sourceOf} from '../../../meta/reading.js'
import {noMetadata} from '../../session/absent-cluster.js'
import type {Listing} from '../../session/listing.js'
import {brokenWarnings, recordsUnder} from '../../session/records/records.js'
import {type Answer, hasEnded} from '../../snapshot/answer.js'
import {type ClusterSnapshot, recordsAlone} from '../../snapshot/cluster-snapshot.js'
import type {AskedState} from '../../snapshot/states/node-state.js'
import {type NodeLine, nodeLines, plausibleTime} from './node-line.js'
import {type ObservedProcess, observedProcesses} from './process-line.js'

export const nodeRoles = ['master', 'router', 'ps'] as const
export type NodeRole = (typeof nodeRoles)[number]

/** As `askedStates`, with the differences that `listedState` makes. */
export const nodeStates = ['up', 'damaged', 'silent', 'impostor', 'failed', 'frozen', 'ghost', 'known'] as const
export type NodeState = (typeof nodeStates)[number]

export interface NodeRow extends Pick<NodeLine, 'address' | 'zone' | 'version' | 'failedAt'> {
  /** A partition server's node id, a master's name, or a router's address. */
  readonly id: string
  readonly role: NodeRole
  readonly state: NodeState
  /** The numbers of partitions that the node holds and leads; null for a master or a router. */
  readonly partitions: number | null
  readonly leaders: number | null
  readonly private: boolean
  /** A cordoned node gets no new replicas. */
  readonly cordoned: boolean
  readonly lease: string | null
  /** Since when a server is down, whether it failed or was stopped, in ISO 8601; null if it is up, or if unknown. */
  readonly downSince: string | null
  readonly modRevision: number | null
}

export interface NodeFilter<State = NodeState> {
  readonly role?: NodeRole | undefined
  readonly state?: State | undefined
  readonly zone?: string | undefined
}

/** Asks no process, so `up` means only that a lease is alive. */
export async function listNodes(meta: MetaReading, filter: NodeFilter = {}): Promise<Listing<NodeRow>> {
  return nodeListing(recordsAlone(await recordsUnder(meta, [meta.keys.all])), filter)
}

export function nodeListing(snapshot: ClusterSnapshot, filter: NodeFilter = {}): Listing<NodeRow> {
  const {metadata} = snapshot
  const processes = observedProcesses(snapshot)
  // A master that answers and has no record may be a registered one that was asked under another address.
  const hasUnasked = processes.some(({line, answer}) => line.role === 'master' && answer === undefined)
  const listsUnrecorded = !hasUnasked && metadata.bytes > 0
  const all = [
    ...processes
      .filter(({record, line}) => record !== undefined || line.state === 'silent' || listsUnrecorded)
      .map(processRow),
    ...nodeLines(snapshot).map((line) => serverRow(line, snapshot)),
  ]
  if (all.length === 0) throw noMetadata(metadata)
  const rows = all.filter((row) => matchesNodeFilter(row, filter))
  return {rows, source: sourceOf(metadata), warnings: brokenWarnings(metadata)}
}

export function matchesNodeFilter<State>(
  {role, state, zone}: Pick<NodeRow, 'role' | 'zone'> & {readonly state: State},
  filter: NodeFilter<State>,
): boolean {
  return (
    (filter.role === undefined || role === filter.role) &&
    (filter.state === undefined || state === filter.state) &&
    (filter.zone === undefined || zone === filter.zone)
  )
}

/** A valid lease counts as `up` if the process was not asked. A process that has ended has `failed` before its lease expires. */
function listedState(state: AskedState, answer: Answer<unknown> | undefined): NodeState {
  if (state === 'leased') return 'up'
  if (state === 'announced' || state === 'stopped') return 'known'
  return state === 'silent' && answer?.answered === false && hasEnded(answer.noAnswer) ? 'failed' : state
}

function processRow({line: {name, role, address, state, version}, record, answer}: ObservedProcess): NodeRow {
  return {
    id: name,
    role,
    address: role === 'router' ? name : address,
    state: listedState(state, answer),
    zone: null,
    version,
    partitions: null,
    leaders: null,
    private: false,
    cordoned: false,
    lease: record?.lease ?? null,
    failedAt: null,
    downSince: null,
    modRevision: record?.modRevision ?? null,
  }
}

function serverRow(line: NodeLine, {metadata, nodes}: ClusterSnapshot): NodeRow {
  const {id, role, address, state, zone, version, partitions, leaders, failedAt} = line
  const {servers, failServers, startedServers, cordons, broken, keys} = metadata
  const [live, failed] = [servers.get(id), failServers.get(id)]
  const registration = live ?? broken.get(keys.server(id))
  return {
    ...{id: String(id), role, address, state: listedState(state, nodes.get(id)), zone, version, partitions, leaders},
    private: (live?.value ?? failed?.value.server)?.private === true,
    cordoned: cordons.has(id),
    lease: live?.lease ?? null,
    failedAt,
    downSince: registration === undefined ? (failedAt ?? goneSince(startedServers.get(id)?.value)) : null,
    modRevision: (registration ?? failed ?? broken.get(keys.failServer(id)))?.modRevision ?? null,
  }
}

function goneSince(started: StartedServer | undefined): string | null {
  const ms = started?.stoppedMs ?? started?.goneMs
  return ms === undefined ? null : plausibleTime(Math.floor(ms / 1_000))
}
