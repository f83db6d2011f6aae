/**
 * The state of one partition server, judged from its records and its own answer. Every command that names such a state
 * uses this file. Pure.
 */

import type {NodeId} from '../../../entity/ids.js'
import type {Server, StartedServer} from '../../../entity/server.js'
import type {Metadata, StoredRecord} from '../../session/records/metadata.js'
import {isThere} from '../answer.js'
import type {ClusterSnapshot} from '../cluster-snapshot.js'
import {isQuotaReached} from './conditions.js'

/** The states of masters, routers and partition servers that were asked, for `node list --live`. */
export const askedStates = [
  'up',
  'damaged',
  'leased',
  'silent',
  'impostor',
  'announced',
  'failed',
  'frozen',
  'ghost',
  'stopped',
] as const
export type AskedState = (typeof askedStates)[number]

/**
 * - `up`: the server answered.
 * - `damaged`: it runs, but files of its log were deleted, so all that it holds is lost when it stops.
 * - `leased`: its lease is valid, but it could not be asked.
 * - `silent`: its lease is valid, but it did not answer.
 * - `impostor`: another server answers at its address.
 * - `failed`: its lease expired while it held partitions.
 * - `ghost`: partitions list it, but it is not registered.
 * - `stopped`: it is not registered, and no partition lists it.
 */
export type LiveNodeState = (typeof liveNodeStates)[number]
export const liveNodeStates = askedStates.filter((state) => state !== 'announced' && state !== 'frozen')

type Observed = Pick<ClusterSnapshot, 'metadata' | 'nodes'>

/** As `nodeState`, for a server that no partition lists. */
export function emptyNodeState(id: NodeId, snapshot: Observed): LiveNodeState {
  const state = nodeState(id, snapshot)
  return state === 'ghost' ? 'stopped' : state
}

export function nodeState(id: NodeId, {metadata, nodes}: Observed): LiveNodeState {
  const {failServers, broken, keys} = metadata
  if (!hasLease(id, metadata)) return failServers.has(id) || broken.has(keys.failServer(id)) ? 'failed' : 'ghost'
  const isDamaged = metadata.servers.get(id)?.value.deleted_file !== undefined
  const answer = nodes.get(id)
  if (answer?.answered) return isDamaged ? 'damaged' : 'up'
  if (answer === undefined || answer.noAnswer.reason === 'notAsked') return isDamaged ? 'damaged' : 'leased'
  return answer.noAnswer.reason === 'impostor' ? 'impostor' : 'silent'
}

/** The key of a server ends with its lease, so a record that cannot be read counts too. */
function hasLease(id: NodeId, {servers, broken, keys}: Metadata): boolean {
  return servers.has(id) || (broken.size > 0 && broken.has(keys.server(id)))
}

/**
 * What a snapshot proves about a server's ability to serve. `down` has no lease, has ended or is starting; `unreachable`
 * certainly does not serve at its address; `late` did not answer in time, which a busy machine explains as well as a
 * frozen process. Such a machine may also have been too late to renew the lease.
 */
export type Contact = 'up' | 'notAsked' | 'late' | 'unreachable' | 'down'

export function contactWith(id: NodeId, snapshot: ClusterSnapshot): Contact {
  const {metadata, nodes} = snapshot
  if (!hasLease(id, metadata)) return absenceOf(id, snapshot) === 'stuck' || isReturning(id, snapshot) ? 'late' : 'down'
  const answer = nodes.get(id)
  if (answer === undefined) return 'notAsked'
  if (answer.answered) return 'up'
  if (['ended', 'starting'].includes(absenceOf(id, snapshot) ?? '')) return 'down'
  const {reason} = answer.noAnswer
  return reason === 'notAsked' || reason === 'late' ? reason : 'unreachable'
}

/** A server that answers and lost its lease, for example because its machine was busy, registers again within this time. */
const returnMs = 30_000

function isReturning(id: NodeId, snapshot: ClusterSnapshot): boolean {
  if (absenceOf(id, snapshot) !== 'withoutLease') return false
  const failed = snapshot.metadata.failServers.get(id)?.value
  return failed === undefined || snapshot.takenAtMs - failed.time_stamp * 1_000 < returnMs
}

/**
 * Why a server does not serve, as far as its address tells. Null if it serves, or if it was not asked.
 *
 * - `ended`: nothing listens at its address, so its process is not running.
 * - `starting`: it is opening its partitions.
 * - `displaced`: its process is not running, and another program listens at its address.
 * - `expired`: it runs, but accepts no new connection, because its certificate has expired.
 * - `stuck`: it accepts connections and does not answer. The process is there, and busy or frozen.
 * - `unresponsive`: no answer. The machine may be down or cut off, or the process frozen.
 * - `withoutLease`: it answers, but its lease expired, because it does not reach etcd.
 * - `storeFull`: it answers, but cannot register, because etcd is full.
 */
export type Absence =
  'ended' | 'starting' | 'displaced' | 'expired' | 'stuck' | 'unresponsive' | 'withoutLease' | 'storeFull'

export function absenceOf(id: NodeId, snapshot: ClusterSnapshot): Absence | null {
  const {metadata, nodes, failedNodes} = snapshot
  const answer = nodes.get(id) ?? failedNodes.get(id)
  if (answer === undefined) return null
  if (answer.answered) return metadata.servers.has(id) ? null : isQuotaReached(snapshot) ? 'storeFull' : 'withoutLease'
  if (hasExpiredCertificate(id, snapshot)) return 'expired'
  const {reason, detail, isTaken = false, isStarting = false} = answer.noAnswer
  if (isStarting && !hasLostRaftPort(id, metadata)) return 'starting'
  if (isTaken) return 'displaced'
  if (reason === 'late') return isThere(answer.noAnswer) ? 'stuck' : 'unresponsive'
  if (reason !== 'unreachable') return null
  return /ECONNREFUSED/.test(detail) ? 'ended' : 'unresponsive'
}

function hasExpiredCertificate(id: NodeId, {certificates = [], takenAtMs}: ClusterSnapshot): boolean {
  return certificates.some(
    ({source, expiresAtMs}) => source.from === 'node' && source.node === id && expiresAtMs <= takenAtMs,
  )
}

/** Whether another server is registered with the port for raft that this one had. */
function hasLostRaftPort(id: NodeId, {servers, failServers}: Metadata): boolean {
  const own = failServers.get(id)?.value.server
  return [...servers].some(
    ([node, {value}]) => node !== id && value.ip === own?.ip && value.raft_heartbeat_port === own.raft_heartbeat_port,
  )
}

/** What the newest record says of a server: its registration, else its failure, else its start. */
export function lastKnown(id: NodeId, {servers, failServers, startedServers, formerServers}: Metadata) {
  const recorded = servers.get(id)?.value ?? failServers.get(id)?.value.server ?? startedServers.get(id)?.value
  return recorded ?? formerServers?.get(id)
}

/**
 * Whether the log of a server that is down was deleted while it was running. Its data directory is refused from then on, because what
 * it had voted is not known.
 */
export function endedWithoutLog(id: NodeId, {servers, failServers, startedServers}: Metadata): boolean {
  const last = failServers.get(id)?.value.server.deleted_file ?? startedServers.get(id)?.value.deleted_file
  return !servers.has(id) && last !== undefined
}

/**
 * Finds the live server at the address of one that is gone, for example after its disk was replaced by an empty one: then it
 * returns under a new id. Vearch looks servers up by address, so it takes the new server for the old one. A server on the
 * same host with another port does not count.
 */
export function successorAtAddress(
  {servers, failServers, startedServers}: Metadata,
  failed: NodeId,
): readonly [NodeId, StoredRecord<Server>] | null {
  const before = failServers.get(failed)?.value.server ?? startedServers.get(failed)?.value
  if (before === undefined || before.ip === '' || servers.has(failed)) return null
  const isSuccessor = ({ip, rpc_port}: Server) => ip === before.ip && rpc_port === before.rpc_port
  return [...servers].find(([, {value}]) => isSuccessor(value)) ?? null
}

/**
 * Finds the server that started later in the data directory of one that is gone, and found it empty: the disk was not mounted, or the
 * directory was moved or lost.
 */
export function successorInDirectory({startedServers}: Metadata, failed: NodeId): NodeId | null {
  const before = startedServers.get(failed)?.value
  if (before === undefined) return null
  const isSuccessor = ({ip, rpc_port, data, sinceMs}: StartedServer) =>
    ip === before.ip && rpc_port === before.rpc_port && data[0] === before.data[0] && sinceMs > before.sinceMs
  return [...startedServers].find(([, {value}]) => isSuccessor(value))?.[0] ?? null
}
