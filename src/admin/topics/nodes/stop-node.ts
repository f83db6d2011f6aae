/**
 * Stops partition servers after a check of the consequences for their partitions. A process on this machine is found by
 * a data directory or a process id and gets a signal; any registered server can be stopped by a request. In both cases
 * the server transfers its leadership and completes work in flight. It is never killed.
 *
 * A process id alone does not identify a server, because ids are reused. A process counts as a server while it holds
 * the lock of a data directory, which also records when the process started (`env/process/directory-lock.ts`).
 */

import {basename, join} from 'node:path'
import type {NodeId} from '../../../entity/ids.js'
import {sentence} from '../../../entity/sentence.js'
import {askToStop, directoriesOf, findHolder, holderOf} from '../../../env/process/directory-lock.js'
import {openFilesOf, startOf} from '../../../env/process/process-info.js'
import {workersOf} from '../../../env/process/worker-process.js'
import {CodedError, notFound, refused} from '../../../errors/coded-error.js'
import type {GuardedWriter} from '../../session/changes/guarded-writer.js'
import {type Objection, type Proposal, proposal} from '../../session/changes/proposal.js'
import type {NodeAddress, NodeAnswer} from '../../session/node-calls.js'
import type {Session} from '../../session/session.js'
import {readText} from '../../session/text-file.js'
import type {ClusterSnapshot} from '../../snapshot/cluster-snapshot.js'
import {readDataDirectories} from '../../snapshot/disk-reading.js'
import {clusterProcesses} from '../restart/cluster-processes.js'
import {objectionsToStop} from '../restart/restart-move.js'
import {rolesInLogName} from './log-name.js'
import {processOf, resolveNode} from './operate-node.js'

export interface StoppedNode {
  readonly node: NodeId | null
  readonly pid: number
  /** One of its data directories, or the address at which it was asked. */
  readonly place: string
}

export interface NodeProcess extends Omit<StoppedNode, 'node'> {
  /** The nodes that end with the process. Empty if the server has no id yet. */
  readonly nodes: readonly NodeId[]
  /** The address for the request; null for a process on this machine, which gets a signal. */
  readonly address: NodeAddress | null
  readonly plan: Proposal
}

const everyMs = 100

/**
 * Finds the process that holds a data directory. Errors: NOT_FOUND if there is none; GUARD_FAILED if the directory may be
 * a copy of the one that the process uses.
 */
export async function runningNode(
  session: Session,
  directory: string,
  snapshot: ClusterSnapshot,
): Promise<NodeProcess> {
  const holder = await findHolder(directory)
  if (holder === null) {
    throw notFound(
      sentence`no running server on this machine uses ${directory}`,
      'run this on the machine of the server, with its --conf or --data-dir',
    )
  }
  const {pid, isCertain} = holder
  if (!isCertain) {
    const hint = sentence`nothing was stopped; to stop the server, give its node id: vearchctl node stop ID`
    const detail = sentence`${directory} may be a copy of the directory that process ${pid} uses`
    throw refused(detail, hint)
  }
  return localProcess(session, {pid, directories: [directory, ...(await directoriesOf(pid))]}, snapshot)
}

/**
 * Finds the process whose id is in a file; with `--processes`, its workers have the servers. Errors: NOT_FOUND if the process
 * does not run or has no partition server; GUARD_FAILED if it belongs to another cluster.
 */
export async function namedProcess(session: Session, pidFile: string, snapshot: ClusterSnapshot): Promise<NodeProcess> {
  const text = (await readText(session.env.disk, pidFile)).trim()
  if (!/^[1-9]\d*$/.test(text)) throw notFound(sentence`${pidFile} contains no process id`)
  const pid = Number(text)
  const directories = await withWorkers(pid, directoriesOf)
  const running = await localProcess(session, {pid, directories}, snapshot)
  if (running.nodes.length > 0) return running
  throw notFound(
    sentence`process ${pid} in ${pidFile} is not a partition server on this machine`,
    'it may have exited; name the server with --data-dir DIR',
  )
}

/** Lists the paths of a process, followed by those of its workers. */
async function withWorkers(pid: number, pathsOf: (pid: number) => Promise<readonly string[]>): Promise<string[]> {
  return (await Promise.all([pid, ...(await workersOf(pid))].map(pathsOf))).flat()
}

async function localProcess(
  session: Session,
  {pid, directories}: {readonly pid: number; readonly directories: readonly string[]},
  snapshot: ClusterSnapshot,
): Promise<NodeProcess> {
  const cluster = await session.cluster()
  const nodes = new Set<NodeId>()
  for (const directory of directories) {
    const disk = await readDataDirectories(session.env.disk, [directory])
    const identity = disk.answered ? disk.value.identity : null
    if (identity === null) continue
    if (identity.cluster !== cluster) {
      const detail = sentence`process ${pid} is node ${identity.node} of cluster ${identity.cluster}, not of ${cluster}`
      throw refused(detail, 'select its cluster with --conf, --context or --cluster')
    }
    nodes.add(identity.node)
  }
  if (nodes.size === 0) for (const node of await damagedNodes(session, pid, directories, snapshot)) nodes.add(node)
  const [place = ''] = directories
  const all = [...nodes].sort((a, b) => a - b)
  const nodesText = all.length === 0 ? 'a server without an id' : all.map((node) => `node ${node}`).join(', ')
  const step = {step: `stop process ${pid}, ${nodesText}`, subject: place}
  const roles = await rolesOf(session, pid, all)
  const objections = [...objectionsToStop(snapshot, all), ...roleObjections(roles)]
  return {nodes: all, pid, place, address: null, plan: proposal('node stop', [step], {objections})}
}

/** The nodes of a process whose identity was deleted together with its log. Its servers still know who they are. */
async function damagedNodes(
  session: Session,
  pid: number,
  directories: readonly string[],
  {metadata}: ClusterSnapshot,
): Promise<readonly NodeId[]> {
  const found: NodeId[] = []
  for (const [node, {value}] of metadata.servers) {
    const isHere = directories.some((directory) => value.deleted_file?.startsWith(join(directory, '/')))
    if (isHere && (await processOf(session, node).catch(() => null))?.pid === pid) found.push(node)
  }
  return found
}

/**
 * Errors: PARTITION_SERVER_NOT_EXIST if the node is not registered; METHOD_NOT_IMPLEMENT if it is not a server of this
 * program.
 */
export async function remoteNode(session: Session, id: NodeId, snapshot: ClusterSnapshot): Promise<NodeProcess> {
  const {address, nodes} = await resolveNode(session, id)
  const {pid, roles} = await nodes.demand(address, 'processFacts', {})
  const place = `${address.host}:${address.port}`
  // With `--ps`, other servers end with the process.
  const all = clusterProcesses(snapshot).find((one) => one.nodes.includes(id))?.nodes ?? [id]
  const step = {step: `stop node ${all.join(', node ')}, process ${pid} at ${place}`, subject: `node ${id}`}
  const objections = [...objectionsToStop(snapshot, all), ...roleObjections(roles)]
  return {nodes: all, pid, place, address, plan: proposal('node stop', [step], {objections})}
}

/** Objects if other roles run in the process, because they would stop as well. */
function roleObjections(roles: readonly string[]): Objection[] {
  const others = roles.filter((role) => role !== 'ps')
  if (others.length === 0) return []
  return [{guard: 'roles', reason: sentence`the same process also runs ${others.join(' and ')}, which would stop too`}]
}

/**
 * The roles of a process on this machine. Its open log tells them on Linux, even if the process does not answer.
 * Elsewhere its servers are asked. Empty if neither is possible.
 */
async function rolesOf(session: Session, pid: number, nodes: readonly NodeId[]): Promise<readonly string[]> {
  for (const file of await withWorkers(pid, openFilesOf)) {
    const roles = rolesInLogName(basename(file))
    if (roles !== null) return roles
  }
  for (const node of nodes) {
    const facts = await processOf(session, node).catch(() => null)
    if (facts?.pid === pid) return facts.roles
  }
  return []
}

/**
 * Resolves when the process has released its data directory, or when nothing answers at its address. `graceMs` limits
 * the wait instead of the command's own time limit; null keeps the latter. Errors: TIMEOUT if the process still runs
 * then; it continues to stop.
 */
export async function stopNode(
  session: Session,
  writer: GuardedWriter,
  running: NodeProcess,
  graceMs: number | null = null,
): Promise<readonly StoppedNode[]> {
  const {nodes, pid, place, address} = running
  const description = `${nodes.map((node) => `node ${node}`).join(', ')} at ${place}`
  const request = address === null ? `SIGTERM to process ${pid}, ${description}` : `stopProcess of ${description}`
  await writer.request({action: 'node stop', request}, async () => {
    const isGone = await beginStop(session, running)
    const {clock} = session.env
    const wait = async (deadlineMs: number) => {
      while (!(await isGone())) {
        if (clock.nowMs() >= deadlineMs) throw stillRunning(running, graceMs)
        await clock.sleep(everyMs, session.signal)
      }
    }
    if (graceMs === null) return wait(Number.POSITIVE_INFINITY)
    return session.onItsOwnTime(() => wait(clock.nowMs() + graceMs))
  })
  return (nodes.length === 0 ? [null] : nodes).map((node) => ({node, pid, place}))
}

/** Sends the signal or the request. Returns a function that tells whether the process has ended. */
async function beginStop(session: Session, {pid, place, address}: NodeProcess): Promise<() => Promise<boolean>> {
  if (address === null) {
    // A process with workers holds no directory itself, and exits after them.
    const start = (await workersOf(pid)).length > 0 ? await startOf(pid) : null
    const isThere = askToStop(pid)
    return async () => !isThere || (start === null ? (await holderOf(place)) !== pid : (await startOf(pid)) !== start)
  }
  const nodes = await session.nodes()
  await nodes.demand(address, 'stopProcess', {})
  return async () => isPortClosed(await nodes.ask(address, 'ping', {}))
}

/**
 * Only a refused connection proves that the process has ended. A stopping server refuses requests for a while before it
 * closes its port, and a frozen one does not answer at all.
 */
function isPortClosed(answer: NodeAnswer<unknown>): boolean {
  return !answer.answered && answer.error.errorName === 'CALL_RPCCLIENT_FAILED'
}

function stillRunning({pid, address}: NodeProcess, graceMs: number | null): CodedError {
  const where = address === null ? 'this machine' : address.host
  const detail = sentence`process ${pid} on ${where} is still running ${graceMs} ms after it was asked to stop`
  const hint = sentence`it was not killed; wait longer with --graceful 5m, or see its log. All acknowledged writes are on disk`
  return new CodedError('TIMEOUT', detail, {outcome: 'unknown', hint})
}
