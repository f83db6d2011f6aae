/**
 * Evens out leaders and, if the configuration allows it, replicas: one step at a time (`balance-step.ts`), on the master that
 * carries out changes of replicas. It keeps nothing but clocks, so any master can go on.
 *
 * - It begins only when no server has come or gone, and nothing has been wrong or under way, for `auto_balance_time`.
 * - Before its next step, it deletes the copy that its move has left in quarantine. Otherwise a move would free no room.
 * - If the load is uneven and no step succeeds for long, a notice says why.
 * - It leaves the cluster as it is for a day after an operator has placed a leader or a replica, or has cancelled a move.
 */
import type {AutoBalance} from '../../config/config.js'
import type {BackupTask} from '../../entity/backup.js'
import type {NodeId} from '../../entity/ids.js'
import {cancelledOnRequest, isUnderWay, type ReplicaChange, retirementReason} from '../../entity/replica-change.js'
import type {ServerStats} from '../../entity/report.js'
import type {LastTransfer, Notice} from '../../entity/routine.js'
import {putRecord} from '../../meta/repository.js'
import type {Call, Dependencies} from '../dependencies.js'
import type {ReplicaChanges} from '../replicas/replica-changes.js'
import {callServer, reportTimeoutMs, statsOfServers} from '../servers/partition-servers.js'
import type {AntiAffinity} from '../spaces/placement.js'
import type {LeaderElectedTask} from '../tasks/leader-elected-task.js'
import {RepeatedRounds} from '../tasks/repeated-rounds.js'
import {type BalanceStep, faultIn, leaderStep, replicaStep, unrestIn} from './balance-step.js'

export interface BalanceSettings {
  /** `auto_balance` */
  readonly mode: AutoBalance
  /** `auto_balance_time` */
  readonly calmMs: number
  readonly antiAffinity: AntiAffinity
}

/** The number of rounds, and so at most of steps, in `calmMs`. */
const roundsPerCalm = 10
const operatorHoldMs = 86_400_000
const heldByOperator = 'an operator has placed a leader or a replica'
/** Balancing is stalled after this many `calmMs` without a step. */
const calmsPerStall = 12
const moveBytesPerSecond = 20_000_000

export class Balancer {
  /** The steps that this master has taken since its start. */
  readonly steps = {leader: 0, replica: 0}
  readonly rounds: RepeatedRounds<void>
  /** The finished moves whose copy in quarantine has been dealt with. */
  readonly #tidied = new WeakSet<ReplicaChange>()
  #calmSinceMs = 0
  #unevenSinceMs = 0
  #reason: string | null = null

  constructor(
    private readonly dependencies: Dependencies,
    private readonly task: LeaderElectedTask,
    private readonly changes: ReplicaChanges,
    private readonly settings: BalanceSettings,
  ) {
    this.rounds = new RepeatedRounds({
      dependencies,
      notice: (changes) => {
        if (changes.some(({parsed: {kind}}) => kind === 'startedServer' || kind === 'failServer')) this.#wait()
        return false
      },
      round: (call) => this.#round(call),
      onFailure: (error) => this.#wait(error),
      pause: () => ({ms: settings.calmMs / roundsPerCalm, canEndEarly: false}),
    })
  }

  start(): void {
    this.#wait()
    this.#unevenSinceMs = this.#calmSinceMs
    if (this.settings.mode !== 'off') this.rounds.start()
  }

  /** Records that an operator transfers a leader. A transfer is still possible while etcd is full, so a failure is only logged. */
  async noteTransfer({signal}: Call): Promise<void> {
    const {repository, clock, log} = this.dependencies
    const record: LastTransfer = {atMs: clock.wallMs()}
    await repository.store
      .transact({then: [putRecord(repository.keys.lastTransfer, record)]}, {signal})
      .catch((error: unknown) => log.warn('master.balance.unnoted', {error}))
  }

  async #round(call: Call): Promise<void> {
    const {dependencies} = this
    const {view, repository, clock, log} = dependencies
    const unrest = this.#unrest()
    await this.#noteStall(unrest, call)
    if (unrest !== null) return this.#wait(unrest)
    if (clock.nowMs() - this.#calmSinceMs < this.settings.calmMs) return
    const moved = [...view.replicaChanges.values()].filter(
      (change) => change.reason === 'auto_balance' && change.state === 'done' && !this.#tidied.has(change),
    )
    // A cluster that is even by its records is not asked.
    if (moved.length === 0 && this.settings.mode !== 'disk' && this.#next(new Map()) === null) return
    if (!(await this.task.isHeldHere(call))) return
    const stats = await statsOfServers(dependencies, call)
    const silent = [...view.servers.keys()].find((node) => !stats.has(node))
    if (silent !== undefined) return this.#wait(`node ${silent} does not answer`)
    const members = (await repository.store.memberReports?.({signal: call.signal, timeoutMs: reportTimeoutMs})) ?? []
    if (members.some(({status, errors}) => status === null || errors.length > 0)) return this.#wait('etcd is not well')
    const fault = this.#unrest() ?? faultIn(view, stats)
    if (fault !== null) return this.#wait(fault)
    for (const change of moved) await this.#deleteCopy(change, stats, call)
    // The next round sees the room that this has made.
    if (moved.length > 0) return
    const step = this.#next(stats)
    if (step === null) {
      this.#reason = 'the servers with less load have no room'
      return
    }
    const {moves, partition, from, to} = step
    if (moves === 'leader') await this.changes.transferLeaders([partition], to, call)
    else {
      const wanted = {partition, add: to, remove: from, bytesPerSecond: moveBytesPerSecond}
      await this.changes.begin([wanted], {reason: 'auto_balance'}, call)
    }
    this.steps[moves]++
    this.#reason = null
    log.info('master.balance.step', {...step})
    await this.#endStall(call)
  }

  /** Keeps the copy if the new replica has no documents, because it may have lost them. */
  async #deleteCopy(change: ReplicaChange, stats: ReadonlyMap<NodeId, ServerStats>, call: Call): Promise<void> {
    const {dependencies} = this
    const {partition_id: partition, add, remove: node} = change
    const hasDocuments = add && stats.get(add)?.partition_infos?.some((one) => one.pid === partition && one.doc_num > 0)
    if (hasDocuments && node && stats.has(node)) {
      const {data} = await callServer(dependencies, node, 'quarantine', {}, call)
      const copy = data.find((one) => one.partition_id === partition && one.reason === retirementReason(change, node))
      if (copy !== undefined) {
        await callServer(dependencies, node, 'clearQuarantine', {directories: [copy.directory]}, call)
        dependencies.log.info('master.balance.copy-deleted', {partition, node, bytes: copy.bytes})
      }
    }
    this.#tidied.add(change)
  }

  /** What an operator has chosen is no stall, and a move under way has its own alert. */
  async #noteStall(unrest: string | null, call: Call): Promise<void> {
    const {view, repository, clock} = this.dependencies
    const stallMs = this.settings.calmMs * calmsPerStall
    const isMoving = [...view.replicaChanges.values()].some(isUnderWay)
    if (unrest === heldByOperator || isMoving || this.#next(new Map()) === null) return this.#endStall(call)
    if (clock.nowMs() - this.#unevenSinceMs < stallMs) return
    this.#unevenSinceMs = clock.nowMs()
    if (!(await this.task.isHeldHere(call))) return
    const desc = unrest ?? this.#reason ?? 'servers come and go'
    const notice: Notice = {desc, atMs: clock.wallMs(), untilMs: clock.wallMs() + 2 * stallMs}
    await repository.store.transact({then: [putRecord(view.keys.notice('balance'), notice)]}, call)
  }

  async #endStall(call: Call): Promise<void> {
    const {view, repository, clock} = this.dependencies
    this.#unevenSinceMs = clock.nowMs()
    const key = view.keys.notice('balance')
    if (view.records.has(key)) await repository.store.transact({then: [{type: 'delete', key}]}, call)
  }

  /** Replicas come first, because their moves change leaders. */
  #next(stats: ReadonlyMap<NodeId, ServerStats>): BalanceStep | null {
    const {view} = this.dependencies
    const {mode: by, antiAffinity} = this.settings
    const move = by === 'replicas' || by === 'disk' ? replicaStep(view, stats, {by, antiAffinity}) : null
    return move ?? leaderStep(view, stats)
  }

  #unrest(): string | null {
    const {view, clock} = this.dependencies
    const {keys, records} = view
    for (const [key, value] of records) {
      const {kind} = keys.parse(key)
      if (kind === 'restart' || kind === 'runningPlan') return 'a restart or a plan is running'
      if (kind === 'backupTask' && isRecent(value as BackupTask, clock.wallMs()))
        return 'a backup or restore is running'
    }
    const isAutomatic = ({reason, state, error}: ReplicaChange) =>
      reason.startsWith('auto_') && (state === 'done' || (state === 'cancelled' && error?.msg !== cancelledOnRequest))
    const ordered = [...view.replicaChanges.values()].filter((change) => !isUnderWay(change) && !isAutomatic(change))
    const transferMs = (records.get(keys.lastTransfer) as LastTransfer | undefined)?.atMs ?? Number.NEGATIVE_INFINITY
    const isHeld = (sinceMs: number) => clock.wallMs() - sinceMs < operatorHoldMs
    const recent = ordered.filter(({ended = Number.NEGATIVE_INFINITY}) => isHeld(ended * 1_000))
    if (recent.some(({state}) => state === 'failed')) return 'a move has failed in the last 24 hours'
    if (recent.length > 0 || isHeld(transferMs)) return heldByOperator
    return unrestIn(view)
  }

  /** The calm begins anew. */
  #wait(reason: string | null = this.#reason): void {
    this.#calmSinceMs = this.dependencies.clock.nowMs()
    if (reason !== this.#reason) this.dependencies.log.info('master.balance.waits', {reason})
    this.#reason = reason
  }
}

/** The record of a task whose master has died stays `running`, but no longer changes. */
function isRecent({status, changed}: BackupTask, nowMs: number): boolean {
  return status === 'running' && nowMs - changed * 1_000 < 3_600_000
}
