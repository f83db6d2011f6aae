/** One line for each partition server that any source names, whether it is up or not. Pure. */

import {isoTime} from '../../../entity/date.js'
import type {NodeId} from '../../../entity/ids.js'
import type {Server} from '../../../entity/server.js'
import {type ClusterSnapshot, nodeReport} from '../../snapshot/cluster-snapshot.js'
import {intendedReplicas} from '../../snapshot/observed-partition.js'
import {absenceOf, emptyNodeState, lastKnown, nodeState} from '../../snapshot/states/node-state.js'
import {lags, presentLeader} from '../../snapshot/states/partition-health.js'

export type NodeLine = Readonly<ReturnType<typeof nodeLine>>

interface Tally {
  partitions: number
  leaders: number
  lag: number | null
}

export function nodeLines(snapshot: ClusterSnapshot): NodeLine[] {
  const tallies = tallyOf(snapshot)
  const {servers, failServers, startedServers, cordons, broken, keys} = snapshot.metadata
  const ids = new Set([servers, failServers, startedServers, cordons, tallies].flatMap((byId) => [...byId.keys()]))
  for (const key of broken.keys()) {
    const parsed = keys.parse(key)
    if (parsed.kind === 'server' || parsed.kind === 'failServer') ids.add(parsed.id)
  }
  return [...ids].sort((a, b) => a - b).map((id) => nodeLine(id, tallies.get(id), snapshot))
}

/** Counts in one pass over all partitions. */
function tallyOf(snapshot: ClusterSnapshot): ReadonlyMap<NodeId, Tally> {
  const tallies = new Map<NodeId, Tally>()
  const tally = (node: NodeId): Tally =>
    tallies.getOrInsertComputed(node, () => ({partitions: 0, leaders: 0, lag: null}))
  for (const observed of snapshot.partitions.values()) {
    for (const node of intendedReplicas(observed)) tally(node).partitions++
    // A node that only the partition's own record names gets a line too.
    for (const node of observed.record?.value.replicas ?? []) tally(node)
    const leader = presentLeader(observed, snapshot)
    if (leader !== null) tally(leader).leaders++
    for (const {node, lag} of lags(observed)) tally(node).lag = Math.max(tally(node).lag ?? 0, lag)
  }
  return tallies
}

function nodeLine(id: NodeId, tally: Tally | undefined, snapshot: ClusterSnapshot) {
  const {servers, failServers, cordons} = snapshot.metadata
  const live = servers.get(id)
  const failed = failServers.get(id)
  const server: Partial<Server> | undefined = lastKnown(id, snapshot.metadata)
  const report = nodeReport(snapshot, id)
  const lease = live?.lease ?? null
  const state = tally === undefined ? emptyNodeState(id, snapshot) : nodeState(id, snapshot)
  return {
    id,
    role: 'ps' as const,
    /** Null if no record has the address. */
    address: hostPort(server?.ip, server?.rpc_port) ?? cordons.get(id)?.value.address ?? null,
    /** `frozen`: its lease ended, and it accepts connections and does not answer. */
    state:
      (state === 'failed' || state === 'ghost') && absenceOf(id, snapshot) === 'stuck' ? ('frozen' as const) : state,
    /** In seconds; null if there is no lease or its state is unknown. */
    leaseTtl: lease === null || !snapshot.leases.answered ? null : (snapshot.leases.value.get(lease) ?? null),
    /** The time of the failure in ISO 8601; null if the node has not failed. */
    failedAt: live === undefined && failed !== undefined ? plausibleTime(failed.value.time_stamp) : null,
    version: server?.version?.build_version || null,
    zone: server?.host_zone || null,
    rack: server?.host_rack || null,
    pool: server?.resource_name || null,
    partitions: tally?.partitions ?? 0,
    leaders: tally?.leaders ?? 0,
    /** This and the following fields are null if the node did not answer. */
    docs: report === null ? null : report.partitions.reduce((sum, {doc_num}) => sum + doc_num, 0),
    memoryPercent: report?.stats?.mem.used_percent ?? null,
    diskPercent: report?.stats?.fs.used_percent ?? null,
    /** The lag of the node's replica that is furthest behind. */
    lag: tally?.lag ?? null,
  }
}

export function hostPort(host = '', port = 0): string | null {
  if (host === '') return null
  return port === 0 ? host : `${host}:${port}`
}

/** Null if the number is no plausible time. */
export function plausibleTime(seconds: number): string | null {
  return seconds > 0 && seconds < 1e11 ? isoTime(seconds) : null
}
