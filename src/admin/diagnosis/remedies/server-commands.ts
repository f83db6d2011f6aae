/** The commands that bring a partition server back, chosen by what is known of its process. Pure. */
import type {NodeId} from '../../../entity/ids.js'
import {shellWord} from '../../../entity/shell-word.js'
import {isVearch} from '../../session/product/product.js'
import type {Metadata} from '../../session/records/metadata.js'
import type {ClusterSnapshot} from '../../snapshot/cluster-snapshot.js'
import {absenceOf, endedWithoutLog, lastKnown, successorAtAddress} from '../../snapshot/states/node-state.js'
import {
  endAndStartAgain,
  killCommand,
  on,
  type ProcessPlace,
  portHolder,
  type Started,
  startAgain,
  startsSeveral,
  usualStart,
} from './start-commands.js'
import {stopObjections} from './stop-objections.js'

/**
 * The command for a server that is down and has no `startCommand`. If another server has taken its
 * address, that gets its replicas. Its failure may not be recorded yet; then the address is unknown.
 */
export function nextForFailed(id: NodeId, snapshot: Pick<ClusterSnapshot, 'metadata'>): string {
  const [successor = null] = successorAtAddress(snapshot.metadata, id) ?? []
  if (successor !== null) return `vearchctl node replace ${id} --to ${successor}`
  return snapshot.metadata.failServers.has(id) ? `vearchctl node replace ${id}` : `vearchctl why node ${id}`
}

/**
 * The command that brings a server back, with the machine on which it has to run. `FILE` stands for its configuration file if
 * no record names that. Null if no record has its address, or if another server has taken it. With `endAndStartAgain`, it first
 * ends a server that does not answer.
 */
export function startCommand(
  id: NodeId,
  {metadata}: Pick<ClusterSnapshot, 'metadata'>,
  start = startAgain,
): string | null {
  const [started, place] = startOf(id, metadata)
  return place.machine === '' || successorAtAddress(metadata, id) !== null ? null : start(started, place)
}

/** The command that restarts a server that runs. `isForced` is for one without which partitions lose their majority meanwhile. */
export function restartCommand(
  id: NodeId,
  snapshot: ClusterSnapshot,
  {isForced = false}: {readonly isForced?: boolean} = {},
): string {
  const {metadata} = snapshot
  const [{conf = 'FILE', unit, command: started, pid}, {machine}] = startOf(id, metadata)
  if (unit !== undefined) return on(machine, `systemctl restart ${unit}`)
  // One of several processes cannot be started alone, but the process that started them replaces one that is killed.
  if (startsSeveral(started))
    return on(machine, pid && mayKill(id, snapshot, isForced) ? killCommand(pid) : 'vearchctl node restart --all')
  const force = isForced ? ' --force=quorum' : ''
  if (startedWithoutFile(id, metadata)) return on(machine, `vearchctl node restart --all${force}`)
  // The file would restart every server of the machine that was started with it.
  const isShared = [...metadata.startedServers].some(
    ([other, {value}]) => other !== id && value.conf === conf && value.ip === machine,
  )
  return on(machine, `vearchctl node restart ${isShared ? id : shellWord(conf)}${force}`)
}

/** Whether `node start` has started the server with the default configuration, and no systemd unit. */
export function startedWithoutFile(id: NodeId, {startedServers}: Metadata): boolean {
  const {command, conf, unit} = startedServers.get(id)?.value ?? {}
  return command !== undefined && conf === undefined && unit === undefined
}

/** A kill bypasses the guards of `node restart`, so it is advised only if they would allow one. `isForced` waives the quorum. */
export function mayKill(id: NodeId, snapshot: ClusterSnapshot, isForced: boolean): boolean {
  if (snapshot.metadata.servers.get(id)?.value.deleted_file !== undefined) return false
  return stopObjections(snapshot, [id]).every(({guard}) => isForced && guard === 'quorum')
}

/** As `restartCommand`, and forced if anything speaks against stopping the server. */
export function neededRestart(id: NodeId, snapshot: ClusterSnapshot): string {
  return restartCommand(id, snapshot, {isForced: stopObjections(snapshot, [id]).length > 0})
}

/** As in the systemd unit of the packages. */
const openFilesMin = 65_536

/**
 * The command that restarts a server with a higher limit of open files than `limit`: that of its systemd unit, or of the shell that
 * starts it.
 */
export function raisedFileLimit(id: NodeId, limit: number, snapshot: ClusterSnapshot): string {
  const restart = neededRestart(id, snapshot)
  const files = Math.max(openFilesMin, 2 * limit)
  const [{unit, command, pid}, {machine}] = startOf(id, snapshot.metadata)
  // One of several processes inherits the limit from its parent.
  if (unit === undefined && startsSeveral(command) && pid && mayKill(id, snapshot, true))
    return on(machine, killCommand(pid, `prlimit --nofile=${files} --pid $(ps -o ppid= -p ${pid})`))
  // A shell that may not have as many may still have more than before, and the server takes what it gets.
  if (unit === undefined) return `ulimit -n ${files}; ${restart}`
  const [place, user] = unit.startsWith('--user ') ? ['~/.config/systemd/user', ' --user'] : ['/etc/systemd/system', '']
  const directory = `${place}/${unit.replace(/^--user /, '')}.d`
  const setting = `printf '[Service]\\nLimitNOFILE=${files}\\n' > ${directory}/files.conf`
  return `mkdir -p ${directory} && ${setting} && systemctl${user} daemon-reload && ${restart}`
}

function startOf(id: NodeId, metadata: Metadata): [Started, ProcessPlace] {
  const started = metadata.startedServers.get(id)?.value
  const {ip = '', rpc_port} = lastKnown(id, metadata) ?? {}
  const facts = {isVearch: isVearch(metadata)}
  const place = {usual: usualStart('ps', facts), machine: ip, port: facts.isVearch ? rpc_port : undefined}
  if (!endedWithoutLog(id, metadata)) return [started ?? {}, place]
  const command = inNewDirectory(started?.command ?? 'node start ps --conf FILE', started?.data[0])
  return [{...started, command}, place]
}

/** `used` is the directory that cannot be used again. A unit has no such option, so its configuration file has to name the new one. */
function inNewDirectory(command: string, used: string | undefined): string {
  const others = command.replaceAll(/ --data-dir[= ]('[^']*'|\S+)/g, '')
  return `${others} --data-dir ${used === undefined ? 'DIRECTORY' : shellWord(`${used}.new`)}`
}

/**
 * The command that brings back a server that does not serve, by what is known of its process: a frozen one has to be ended
 * first, because it still has its ports and data directories, and one that runs without a lease does not reach etcd.
 */
export function returnCommand(node: NodeId, snapshot: ClusterSnapshot): string {
  const start = startCommand(node, snapshot)
  const place = lastKnown(node, snapshot.metadata)
  if (start === null || place === undefined) return nextForFailed(node, snapshot)
  switch (absenceOf(node, snapshot)) {
    case 'starting':
      return 'vearchctl health --wait ok --timeout 10m'
    case 'displaced':
      return portHolder(place.rpc_port, place.ip)
    case 'expired':
      return 'vearchctl doctor VC152'
    case 'stuck':
      // A healthy server on a busy machine can be late once.
      if (!wasAskedAgain(node, snapshot)) return `vearchctl node ping ${node}`
      return startCommand(node, snapshot, endAndStartAgain) ?? start
    case 'withoutLease':
      return on(place.ip, 'vearchctl master etcd status')
    case 'storeFull':
      return 'vearchctl master etcd compact --reclaim'
    default:
      return start
  }
}

/** For a server that has a lease and does not answer. */
export function nextForSilent(node: NodeId, snapshot: ClusterSnapshot): string {
  const isKnown = ['ended', 'starting', 'displaced', 'expired', 'stuck'].includes(absenceOf(node, snapshot) ?? '')
  return isKnown ? returnCommand(node, snapshot) : `vearchctl node ping ${node}`
}

function wasAskedAgain(node: NodeId, {nodes, failedNodes}: ClusterSnapshot): boolean {
  const answer = nodes.get(node) ?? failedNodes.get(node)
  return answer?.answered === false && answer.noAnswer.wasAskedAgain === true
}

/**
 * The next command for a running server whose log was deleted: it has to be stopped and started, but not before every
 * partition that needs it has moved.
 */
export function nextForDamaged(node: NodeId, snapshot: ClusterSnapshot): string {
  return `vearchctl node ${stopObjections(snapshot, [node]).length > 0 ? 'drain' : 'stop'} ${node}`
}
