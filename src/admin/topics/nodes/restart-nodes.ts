/**
 * Restarts partition servers on this machine, one or a few at a time. The next ones are restarted only when the last
 * ones are back and all their partitions are healthy. Servers with the fewest leaders go first, so that leadership
 * moves as rarely as possible.
 */

import {resolve} from 'node:path'
import {requireConfig} from '../../../config/loaded.js'
import {type NodeId, nodeId} from '../../../entity/ids.js'
import {sentence} from '../../../entity/sentence.js'
import type {Server, StartedServer} from '../../../entity/server.js'
import {shellCommand, shellWord, wordsOfCommand} from '../../../entity/shell-word.js'
import {assertOwnData} from '../../../env/process/data-owner.js'
import {findHolder} from '../../../env/process/directory-lock.js'
import {environmentOf, outputFileOf} from '../../../env/process/process-info.js'
import {CodedError, configError, isError, misuse, refused, toCodedError} from '../../../errors/coded-error.js'
import {readIdentity} from '../../../ps/server/node-identity.js'
import {mayKill, restartCommand, startedWithoutFile} from '../../diagnosis/remedies/server-commands.js'
import {killCommand, startsSeveral} from '../../diagnosis/remedies/start-commands.js'
import type {GuardedWriter} from '../../session/changes/guarded-writer.js'
import {overrule, type Proposal, proposal} from '../../session/changes/proposal.js'
import {readConfig} from '../../session/config/read-config.js'
import type {Listing} from '../../session/listing.js'
import type {Session} from '../../session/session.js'
import {type ClusterSnapshot, isAlive} from '../../snapshot/cluster-snapshot.js'
import {collectSnapshot, collectUntil, pollSnapshots} from '../../snapshot/collect-snapshot.js'
import {awaitsLeader, hasReport, heldBy, leadersByNode} from '../../snapshot/replica-facts.js'
import {partitionHealth} from '../../snapshot/states/partition-health.js'
import {objectionsToStop} from '../restart/restart-move.js'
import {registeredServer} from './registered.js'
import {type DetachRequest, startInBackground} from './start-detached.js'
import {type NodeProcess, runningNode, stopNode} from './stop-node.js'

export interface Restart {
  readonly conf: string
  /** How it is started again. */
  readonly start: DetachRequest
  readonly node: NodeId
  readonly process: NodeProcess
}

export interface RestartOptions {
  /** The number of servers that may be down at the same time. */
  readonly unavailableMax: number
  /** If true, servers are ordered by their number of leaders, fewest first; otherwise they keep the given order. */
  readonly leadersLast: boolean
}

export interface RestartedNode {
  readonly node: NodeId
  readonly conf: string
  readonly ms: number
}

/**
 * Groups the servers that may be down together. Each name is a node id or a configuration file. Errors: NOT_FOUND if a server does
 * not run; USAGE if it runs on another machine; CONFIG_ERROR; DATA_DIR_UNWRITABLE; GUARD_FAILED.
 */
export async function restartsOf(
  session: Session,
  names: readonly string[],
  {unavailableMax, leadersLast}: RestartOptions,
): Promise<{plan: Proposal; groups: readonly (readonly Restart[])[]}> {
  const snapshot = await collectSnapshot(session)
  const restarts: Restart[] = []
  for (const name of names) {
    const isId = /^[1-9]\d*$/.test(name) && !(await session.env.disk.exists(name))
    const places = isId
      ? [await placeOfNode(session, nodeId(Number(name)), snapshot)]
      : await placesOfFile(session, name, snapshot)
    for (const place of places) {
      const restart = await restartOf(session, place, snapshot)
      if (!restarts.some(({node}) => node === restart.node)) restarts.push(restart)
    }
  }
  const leading = leadersByNode(snapshot)
  const leads = ({node}: Restart) => leading.get(node) ?? 0
  if (leadersLast) restarts.sort((a, b) => leads(a) - leads(b))
  const groups: Restart[][] = []
  for (let at = 0; at < restarts.length; at += unavailableMax) groups.push(restarts.slice(at, at + unavailableMax))
  const steps = restarts.map(({conf, node, process: {pid}}) => ({
    step: `restart node ${node} (process ${pid}) with ${conf}`,
    subject: conf,
  }))
  const objections = groups.flatMap((group) => objectionsToStop(snapshot, group.map(nodeOf)))
  return {plan: proposal('node restart', steps, {objections}), groups}
}

interface StartPlace extends Pick<DetachRequest, 'words'> {
  readonly conf: string
  readonly directory: string
}

/** Null if the server does not run on this machine, or if its record does not say how it was started. */
async function placeHere(session: Session, id: NodeId, started: StartedServer): Promise<StartPlace | null> {
  const {conf, command, pid, data} = started
  const [directory] = data
  if (conf === undefined || command === undefined || directory === undefined) return null
  const holder = await findHolder(directory)
  const owner = await readIdentity(session.env.disk, directory, await session.cluster()).catch(() => null)
  // The same path may be in use on another machine. The pid is not enough: a server that is starting still has its former record.
  if (holder === null || (pid !== undefined && holder.pid !== pid && owner !== id)) return null
  return {conf, directory, words: wordsOfCommand(command).filter((word) => word !== '--detach')}
}

async function placeOfNode(session: Session, id: NodeId, snapshot: ClusterSnapshot): Promise<StartPlace> {
  await registeredServer(await session.reading(), id)
  const started = snapshot.metadata.startedServers.get(id)?.value
  const place = started === undefined || started.unit !== undefined ? null : await placeHere(session, id, started)
  if (place !== null) return place
  throw startedOtherwise(id, snapshot)
}

function startedOtherwise(id: NodeId, snapshot: ClusterSnapshot): Error {
  const detail = startedWithoutFile(id, snapshot.metadata)
    ? sentence`node ${id} was started without a configuration file, and cannot be restarted alone`
    : sentence`node ${id} runs on another machine, or was started by another program`
  return misuse(detail, restartCommand(id, snapshot))
}

/**
 * The servers that run here and were started with the file. Flags may have given them other data directories and ports than the file
 * has. Without a record of their start, the file tells.
 */
async function placesOfFile(session: Session, conf: string, snapshot: ClusterSnapshot): Promise<StartPlace[]> {
  const places: StartPlace[] = []
  for (const [id, {value}] of snapshot.metadata.startedServers) {
    const place = value.conf === resolve(conf) ? await placeHere(session, id, value) : null
    // A restart here would replace the process of the systemd unit by a detached one.
    if (place !== null && value.unit !== undefined) throw startedOtherwise(id, snapshot)
    if (place !== null) places.push({...place, conf})
  }
  if (places.length > 0) return places
  const {config} = await readConfig(session.env, conf)
  const directory = config?.global.data[0]
  if (directory === undefined)
    throw configError(`${conf} sets no data directory`, shellCommand`vearchctl config lint ${conf}`)
  return [{conf, directory, words: ['node', 'start', 'ps', '--conf', conf]}]
}

async function restartOf(session: Session, place: StartPlace, snapshot: ClusterSnapshot): Promise<Restart> {
  const {conf, directory, words} = place
  const running = await runningNode(session, directory, snapshot)
  // Its command line would start all of the processes, and fail at the ports of those that still run.
  if (startsSeveral(words.map(shellWord).join(' '))) {
    const detail = sentence`process ${running.pid} is one of --processes, and cannot be started alone`
    const either = sentence`vearchctl node restart --all, or if the cluster is not healthy: ${killCommand(running.pid)}`
    throw refused(
      detail,
      running.nodes.every((id) => mayKill(id, snapshot, false)) ? either : 'vearchctl node restart --all',
    )
  }
  const shared = running.plan.objections.find(({guard}) => guard === 'roles')
  if (shared !== undefined) {
    throw refused(
      sentence`process ${running.pid} cannot be restarted: ${shared.reason}`,
      sentence`this command starts only the partition server again; stop the process and start all of its roles`,
    )
  }
  const [node, ...others] = running.nodes
  const server = node === undefined ? undefined : snapshot.metadata.servers.get(node)?.value
  if (server?.deleted_file !== undefined) {
    const detail = sentence`node ${node} would not return under its id, because its files were deleted while it was running`
    throw refused(detail, `vearchctl why node ${node}`)
  }
  if (node === undefined || others.length > 0) {
    const detail = `process ${running.pid}, which uses ${directory}, runs ${running.nodes.length} partition servers`
    throw refused(detail, 'it cannot be restarted with one configuration file; stop it and start it again')
  }
  requireConfig(await readConfig(session.env, conf))
  await assertOwnData([directory], 'restart')
  const output = await outputFileOf(running.pid)
  // The server may have variables that this command lacks, such as its keys for S3.
  const defaults = {...(server && labelVariables(server)), ...(await environmentOf(running.pid))}
  // A session token is valid only with its own keys, which those of this command replace.
  const {AWS_ACCESS_KEY_ID: key} = process.env
  if (key !== undefined && key !== defaults.AWS_ACCESS_KEY_ID) delete defaults.AWS_SESSION_TOKEN
  return {conf, start: {words, output, waitMs: session.options.timeoutMs, defaults}, node, process: running}
}

/** Unlike the other variables, these are known on every operating system. */
function labelVariables({host_ip, host_rack, host_zone}: Server): NodeJS.ProcessEnv {
  return {VEARCH_HOST_IP: host_ip, VEARCH_HOST_RACK: host_rack, VEARCH_HOST_ZONE: host_zone}
}

const nodeOf = ({node}: Restart) => node

export interface RestartCare {
  /**
   * If true, all partitions of a server must be healthy before the next servers are restarted; otherwise the server
   * only has to answer.
   */
  readonly waitHealthy: boolean
  /** The guards that the operator overrules. */
  readonly forced: readonly string[]
}

/**
 * Errors: those of a start; NOT_YET if a server is not healthy in time; GUARD_FAILED if the next servers would leave a partition
 * without a majority. In all cases the remaining servers are not restarted.
 */
export async function restartNodes(
  session: Session,
  writer: GuardedWriter,
  groups: readonly (readonly Restart[])[],
  {waitHealthy, forced}: RestartCare,
): Promise<Listing<RestartedNode>> {
  const rows: RestartedNode[] = []
  const total = groups.flat().length
  const isBack = waitHealthy ? isHealthy : isServing
  const restart = async ({conf, start, node, process}: Restart, done: number): Promise<RestartedNode> => {
    const {clock} = session.env
    const startedAtMs = clock.nowMs()
    const request = start.words.map(shellWord).join(' ')
    await stopNode(session, writer, process).catch((thrown: unknown) => {
      if (!session.signal.aborted) throw thrown
      const detail = sentence`node ${node} may be stopping, and this command has ended before it could start it again`
      const hint = sentence`if process ${process.pid} ends, start it with: ${`vearchctl ${request} --detach`}`
      throw new CodedError(toCodedError(session.signal.reason).errorName, detail, {outcome: 'unknown', hint})
    })
    await writer.request({action: 'node restart', request}, () =>
      startInBackground(session.env, start, session.signal).catch((thrown: unknown) => {
        // A supervisor or a rolling restart may have started the server first. The error then names that process.
        const runsAlready = isError(thrown, 'DATA_DIR_LOCKED', 'PORT_TAKEN') && 'pid' in thrown.facts
        if (!session.signal.aborted && !runsAlready) throw thrown
      }),
    )
    if (await pollSnapshots(session, (snapshot) => isBack(snapshot, node) || null))
      return {node, conf, ms: Math.round(clock.nowMs() - startedAtMs)}
    session.options.interrupt.throwIfAborted()
    const detail = `node ${node} was restarted but is not healthy yet; ${done} of ${total} servers are done`
    const hint = `vearchctl why node ${node}; see also the log of the node`
    throw new CodedError('NOT_YET', detail, {outcome: 'unknown', hint})
  }
  for (const group of groups) {
    // The check would wait 10 s for the end of objections that the operator has just overruled.
    if (rows.length > 0 || !forced.includes('quorum')) await refuseLoss(session, group, forced)
    // All restarts of the group must end before a failure is reported.
    for (const end of await Promise.allSettled(group.map((each) => restart(each, rows.length)))) {
      if (end.status === 'rejected') throw end.reason
      rows.push(end.value)
    }
  }
  return {rows, source: null, warnings: []}
}

/** Checks again, because other servers may have failed since the plan was made. */
async function refuseLoss(session: Session, group: readonly Restart[], forced: readonly string[]): Promise<void> {
  const against = (snapshot: ClusterSnapshot) => objectionsToStop(snapshot, group.map(nodeOf))
  const objections = against(await collectUntil(session, (snapshot) => against(snapshot).length === 0))
  overrule(proposal('node restart', [], {objections}), forced)
}

function isServing(snapshot: ClusterSnapshot, node: NodeId): boolean {
  return isAlive(snapshot, node) && hasReport(snapshot, node)
}

function isHealthy(snapshot: ClusterSnapshot, node: NodeId): boolean {
  const held = heldBy(snapshot, node)
  const areOk = held.every((observed) => partitionHealth(observed, snapshot).state === 'ok')
  return isServing(snapshot, node) && areOk && !held.some(awaitsLeader)
}
