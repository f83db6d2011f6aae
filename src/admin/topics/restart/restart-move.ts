/**
 * What is due in a rolling restart, which stops one process at a time and only while the cluster is healthy.
 *
 * - The record `P/vearchctl/restart` has the order and whose turn it is. A process that it names restarts itself
 *   (`node/restart-request.ts`), and is back when it has registered as another instance.
 * - Every move follows from that record and a snapshot, and is written by a compare-and-swap. So a master and any number of
 *   commands (`restart-cluster.ts`) can make them at once, or die, and two processes are never stopped together. The exception
 *   is a shell command of the operator: a new command runs it again, and cannot tell whether it is still running.
 */

import {type NodeId, nodeId} from '../../../entity/ids.js'
import type {RestartStep, RollingRestart} from '../../../entity/routine.js'
import {sentence} from '../../../entity/sentence.js'
import {refused} from '../../../errors/coded-error.js'
import {putRecord} from '../../../meta/repository.js'
import type {MetaStore} from '../../../meta/store.js'
import {healthOf} from '../../diagnosis/health/health.js'
import {stopObjections} from '../../diagnosis/remedies/stop-objections.js'
import {type Message, texts} from '../../messages/message.js'
import {type Objection, overrule, proposal} from '../../session/changes/proposal.js'
import {readableAt, restartIn} from '../../session/records/metadata-reader.js'
import {type ClusterSnapshot, isAlive} from '../../snapshot/cluster-snapshot.js'
import {intendedReplicas, leaderOf, type ObservedPartition} from '../../snapshot/observed-partition.js'
import {awaitsLeader, heldBy} from '../../snapshot/replica-facts.js'
import {partitionHealth} from '../../snapshot/states/partition-health.js'
import {notFollowing} from '../../snapshot/states/symptoms.js'
import {runningBackups} from '../tasks/list-tasks.js'
import {type ClusterProcess, clusterProcesses, execExample, processOfStep} from './cluster-processes.js'

const say = texts({
  'restart.return':
    'waiting for {name} to restart; if it does not, see its log and vearchctl doctor. If it has logged node.restart.refused, correct the cause and run this command again',
  'restart.earlier':
    'waiting for {name}, which still runs an earlier version; if this lasts, install the package on {host}',
  'restart.stop': 'waiting for another node stop or node restart',
  'restart.health': 'waiting until the cluster is healthy',
  'restart.backup': 'waiting for {task}, which the restart of a master would interrupt',
})

export const waitingForHealth = say('restart.health')

export type RestartMove =
  | {readonly do: 'wait'; readonly messages: readonly Message[]}
  | {readonly do: 'ask'; readonly process: ClusterProcess; readonly record: RollingRestart}
  | {readonly do: 'end'}

export interface MoveRules {
  readonly forced: readonly string[]
  /** Whether a command of the operator restarts the processes. */
  readonly isByCommand: boolean
  /** Whether the process whose turn it is may be asked once more, because an operator has begun anew. */
  readonly asksAgain?: boolean
}

/** Errors: GUARD_FAILED if a process has returned with another version, or the next one must not be stopped. */
export function nextMove(record: RollingRestart, snapshot: ClusterSnapshot, rules: MoveRules): RestartMove {
  const wait = (...messages: Message[]) => ({do: 'wait', messages}) as const
  const {steps, version} = record
  const all = clusterProcesses(snapshot)
  const current = steps[record.at]
  if (current !== undefined && !hasRestarted(current, all, version) && !wasReplaced(record, snapshot)) {
    const {name} = current
    const now = processOfStep(all, current)
    if (now === undefined) return wait(say('restart.return', {name}))
    if (rules.asksAgain !== true) {
      if ((now.instance ?? current.instance) === null) return wait(say('restart.earlier', {name, host: now.host}))
      // While a router stops or starts, it can be registered without the record of its start.
      if (now.instance === null || now.instance === current.instance) return wait(say('restart.return', {name}))
      const detail = sentence`${now.name} has started with version ${now.version ?? ''}, not ${version ?? ''}`
      throw refused(detail, sentence`install the package on ${now.host}, and run this command again`)
    }
  }
  if (readableAt(snapshot.metadata, snapshot.metadata.keys.stopLock)) return wait(say('restart.stop'))
  const {word, reasons} = healthOf(snapshot)
  const open = dueSteps(record, all)
  const mayGoOn = version !== null && word === 'DEGRADED' && reasons.every(({id}) => id === 'health.partitions')
  const oldNodes = open.flatMap(({process}) => process.nodes)
  const stranded = mayGoOn ? open.find(({process}) => isStranded(process, oldNodes, snapshot)) : undefined
  if (word !== 'OK' && stranded === undefined) return wait(waitingForHealth, ...reasons.slice(0, 1))
  if ([...snapshot.partitions.values()].some(awaitsLeader)) return wait(waitingForHealth)
  const due = stranded ?? open[0]
  if (due === undefined) return {do: 'end'}
  const {at, process} = due
  const [backup] = process.roles.includes('master') ? runningBackups(snapshot.metadata) : []
  if (backup !== undefined) return wait(say('restart.backup', {task: backup.id}))
  overrule(proposal('', [], {objections: objectionsTo(process, snapshot, rules.isByCommand)}), rules.forced)
  const {name, instance} = process
  const asking = rules.isByCommand ? {asked: null, forced: null} : {asked: instance, forced: rules.forced}
  const turn = {steps: steps.with(at, {name, instance}), at, changedMs: snapshot.takenAtMs}
  return {do: 'ask', process, record: {...record, ...turn, ...asking}}
}

/** How long a restart waits for a server that has no replicas before it skips that server. */
const returnMs = 60_000

/** Whether the current step waits for a partition server that is still down and no longer has replicas. */
function wasReplaced({steps, at, changedMs}: RollingRestart, snapshot: ClusterSnapshot): boolean {
  const [, id] = /^node (\d+)/.exec(steps[at]?.name ?? '') ?? []
  if (id === undefined || snapshot.takenAtMs - changedMs < returnMs) return false
  const node = nodeId(Number(id))
  return !isAlive(snapshot, node) && heldBy(snapshot, node).length === 0
}

/**
 * An old server that has fallen behind cannot read the checkpoints of a new leader, so health waits for its upgrade. Stopping it
 * takes nothing from a partition that it does not follow; all its other partitions must be healthy.
 */
function isStranded({nodes}: ClusterProcess, oldNodes: readonly NodeId[], snapshot: ClusterSnapshot): boolean {
  const isHere = (node: NodeId) => nodes.includes(node)
  const own = [...snapshot.partitions.values()].filter((one) => intendedReplicas(one).some(isHere))
  const unwell = own.filter((one) => partitionHealth(one, snapshot).state !== 'ok')
  const hasNewLeader = (one: ObservedPartition) => !oldNodes.some((node) => node === leaderOf(one))
  return unwell.length > 0 && unwell.every((one) => hasNewLeader(one) && notFollowing(one).some(isHere))
}

/** Makes the move that is due, as a master does. */
export async function continueRestart(store: MetaStore, snapshot: ClusterSnapshot, signal: AbortSignal): Promise<void> {
  const stored = restartIn(snapshot.metadata)
  if (!stored?.value.forced) return
  const {key, modRevision, value} = stored
  const move = nextMove(value, snapshot, {forced: stored.value.forced, isByCommand: false})
  if (move.do === 'wait') return
  const write = move.do === 'ask' ? putRecord(key, move.record) : ({type: 'delete', key} as const)
  await store.transact({compare: [{key, target: 'modRevision', equals: modRevision}], then: [write]}, {signal})
}

/** In an upgrade, one that has restarted by itself before its turn may still have the former version. */
export function hasRestarted(step: RestartStep, all: readonly ClusterProcess[], version: string | null): boolean {
  const now = processOfStep(all, step)
  return Boolean(now?.instance) && now?.instance !== step.instance && (version === null || now?.version === version)
}

/** The steps whose processes run, and have not restarted yet. */
export function dueSteps({steps, version}: Pick<RollingRestart, 'steps' | 'version'>, all: readonly ClusterProcess[]) {
  return steps.flatMap((step, at) => {
    const process = processOfStep(all, step)
    return process === undefined || hasRestarted(step, all, version) ? [] : {at, process}
  })
}

/** As `stopObjections`. It also objects while another server has its turn and still runs, because that may stop at any moment. */
export function objectionsToStop(snapshot: ClusterSnapshot, nodes: readonly NodeId[]): Objection[] {
  const record = restartIn(snapshot.metadata)?.value
  const due = dueSteps({steps: record?.steps ?? [], version: null}, clusterProcesses(snapshot))
  const leaving = due.find(({at}) => at === record?.at)?.process.nodes[0]
  if (leaving === undefined || nodes.includes(leaving)) return stopObjections(snapshot, nodes)
  const reason = sentence`a rolling restart is about to stop node ${leaving}; vearchctl tasks cancel restart ends it`
  return [{guard: 'quorum', reason}, ...stopObjections(snapshot, nodes)]
}

/** Errors: GUARD_FAILED if nothing can restart the process. */
export function objectionsTo(process: ClusterProcess, snapshot: ClusterSnapshot, isByCommand: boolean): Objection[] {
  const {name, nodes, instance, returns} = process
  const damaged = nodes.find((node) => snapshot.metadata.servers.get(node)?.value.deleted_file !== undefined)
  if (damaged !== undefined) {
    const detail = sentence`node ${damaged} would not return under its id, because its files were deleted while it was running`
    throw refused(detail, `vearchctl why node ${damaged}`)
  }
  if (!isByCommand && instance === null) {
    const hint = sentence`name a command that does it: ${execExample}`
    throw refused(sentence`${name} runs an earlier version, which cannot restart itself`, hint)
  }
  const reason = sentence`${name} runs without systemd or --detach, so nothing may start it again`
  return [...stopObjections(snapshot, nodes), ...(isByCommand || returns ? [] : [{guard: 'supervisor', reason}])]
}
