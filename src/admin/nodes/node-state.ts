/**
 * The state of one partition server, judged from its records and its own answer. Every command that names such a state
 * uses this file. Pure.
 */

import type {NodeId} from '../../entity/ids.js'
import {shellWord} from '../../entity/shell-word.js'
import {isQuotaReached} from '../health/conditions.js'
import {isThere} from '../snapshot/answer.js'
import type {ClusterSnapshot} from '../snapshot/cluster-snapshot.js'
import type {Metadata} from '../snapshot/metadata.js'
import {successorAtAddress} from '../snapshot/successor-at-address.js'
import {endAndStartAgain, on, type ProcessPlace, portHolder, type Started, startAgain} from './start-commands.js'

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
export type LiveNodeState = Exclude<AskedState, 'announced' | 'frozen'>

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
 * - `stuck`: it accepts connections and does not answer. The process is there, and busy or frozen.
 * - `unresponsive`: no answer. The machine may be down or cut off, or the process frozen.
 * - `withoutLease`: it answers, but its lease expired, because it does not reach etcd.
 * - `storeFull`: it answers, but cannot register, because etcd is full.
 */
export type Absence = 'ended' | 'starting' | 'displaced' | 'stuck' | 'unresponsive' | 'withoutLease' | 'storeFull'

export function absenceOf(id: NodeId, snapshot: ClusterSnapshot): Absence | null {
  const {metadata, nodes, failedNodes} = snapshot
  const answer = nodes.get(id) ?? failedNodes.get(id)
  if (answer === undefined) return null
  if (answer.answered) return metadata.servers.has(id) ? null : isQuotaReached(snapshot) ? 'storeFull' : 'withoutLease'
  const {reason, detail, isTaken = false, isStarting = false} = answer.noAnswer
  if (isStarting && !hasLostRaftPort(id, metadata)) return 'starting'
  if (isTaken) return 'displaced'
  if (reason === 'late') return isThere(answer.noAnswer) ? 'stuck' : 'unresponsive'
  if (reason !== 'unreachable') return null
  return /ECONNREFUSED/.test(detail) ? 'ended' : 'unresponsive'
}

/** Whether another server is registered with the port for raft that this one had. */
function hasLostRaftPort(id: NodeId, {servers, failServers}: Metadata): boolean {
  const own = failServers.get(id)?.value.server
  return [...servers].some(
    ([node, {value}]) => node !== id && value.ip === own?.ip && value.raft_heartbeat_port === own.raft_heartbeat_port,
  )
}

/**
 * The command for a server that is down: to start it again, since it keeps its data. If another server has taken its
 * address, that gets its replicas. Its failure may not be recorded yet; then the address is unknown.
 */
export function nextForFailed(id: NodeId, snapshot: Pick<ClusterSnapshot, 'metadata'>): string {
  const start = startCommand(id, snapshot)
  if (start !== null) return start
  const [successor = null] = successorAtAddress(snapshot.metadata, id) ?? []
  if (successor !== null) return `vearchctl node replace ${id} ${successor} --by id`
  return snapshot.metadata.failServers.has(id) ? `vearchctl node recover ${id}` : `vearchctl why node ${id}`
}

/**
 * The command that brings a server back, with the machine on which it has to run. `FILE` stands for its configuration file if
 * no record names that. Null if no record has its address, or if another server has taken it.
 */
export function startCommand(id: NodeId, {metadata}: Pick<ClusterSnapshot, 'metadata'>): string | null {
  const [started, place] = startOf(id, metadata)
  return place.machine === '' || successorAtAddress(metadata, id) !== null ? null : startAgain(started, place)
}

/** The command that ends a server which does not answer, and starts it again; null as for `startCommand`. */
export function endAndStartCommand(id: NodeId, {metadata}: Pick<ClusterSnapshot, 'metadata'>): string | null {
  const [started, place] = startOf(id, metadata)
  return place.machine === '' || successorAtAddress(metadata, id) !== null ? null : endAndStartAgain(started, place)
}

/** The command that shows which program has the RPC port of a server that is down; null if no record has its address. */
export function portHolderCommand(id: NodeId, {metadata}: Pick<ClusterSnapshot, 'metadata'>): string | null {
  const place = lastKnown(id, metadata)
  return place === undefined ? null : portHolder(place.rpc_port, place.ip)
}

/** The command that restarts a server that runs. `isForced` is for one without which partitions lose their majority meanwhile. */
export function restartCommand(
  id: NodeId,
  {metadata}: Pick<ClusterSnapshot, 'metadata'>,
  {isForced = false}: {readonly isForced?: boolean} = {},
): string {
  const [{conf = 'FILE', unit}, {machine}] = startOf(id, metadata)
  // The file would restart every server of the machine that was started with it.
  const isShared = [...metadata.startedServers].some(
    ([other, {value}]) => other !== id && value.conf === conf && value.ip === machine,
  )
  const command =
    unit === undefined
      ? `vearchctl node restart ${isShared ? id : shellWord(conf)}${isForced ? ' --force=quorum' : ''}`
      : `systemctl restart ${unit}`
  return on(machine, command)
}

/** As in the systemd unit of the packages. */
const openFilesMin = 65_536

/**
 * The command that restarts a server with a higher limit of open files than `limit`: that of its systemd unit, or of the shell that
 * starts it.
 */
export function raisedFileLimit(
  id: NodeId,
  limit: number,
  snapshot: Pick<ClusterSnapshot, 'metadata'>,
  options: {readonly isForced: boolean},
): string {
  const restart = restartCommand(id, snapshot, options)
  const files = Math.max(openFilesMin, 2 * limit)
  const {unit} = snapshot.metadata.startedServers.get(id)?.value ?? {}
  // A shell that may not have as many may still have more than before, and the server takes what it gets.
  if (unit === undefined) return `ulimit -n ${files}; ${restart}`
  const [place, user] = unit.startsWith('--user ') ? ['~/.config/systemd/user', ' --user'] : ['/etc/systemd/system', '']
  const directory = `${place}/${unit.replace(/^--user /, '')}.d`
  const setting = `printf '[Service]\\nLimitNOFILE=${files}\\n' > ${directory}/files.conf`
  return `mkdir -p ${directory} && ${setting} && systemctl${user} daemon-reload && ${restart}`
}

/** What the newest record says of a server: its registration, else its failure, else its start. */
export function lastKnown(id: NodeId, {servers, failServers, startedServers}: Metadata) {
  return servers.get(id)?.value ?? failServers.get(id)?.value.server ?? startedServers.get(id)?.value
}

function startOf(id: NodeId, metadata: Metadata): [Started, ProcessPlace] {
  const started = metadata.startedServers.get(id)?.value
  const {ip = ''} = lastKnown(id, metadata) ?? {}
  const place = {usual: 'node start ps --conf FILE', machine: ip}
  if (!endedWithoutLog(id, metadata)) return [started ?? {}, place]
  const command = inNewDirectory(started?.command ?? place.usual, started?.data[0])
  return [{...started, command}, place]
}

/**
 * Whether the log of a server that is down was deleted while it was running. Its data directory is refused from then on, because what
 * it had voted is not known.
 */
export function endedWithoutLog(id: NodeId, {servers, failServers, startedServers}: Metadata): boolean {
  const last = failServers.get(id)?.value.server.deleted_file ?? startedServers.get(id)?.value.deleted_file
  return !servers.has(id) && last !== undefined
}

/** `used` is the directory that cannot be used again. A unit has no such option, so its configuration file has to name the new one. */
function inNewDirectory(command: string, used: string | undefined): string {
  const others = command.replaceAll(/ --data-dir[= ]('[^']*'|\S+)/g, '')
  return `${others} --data-dir ${used === undefined ? 'DIRECTORY' : shellWord(`${used}.new`)}`
}
