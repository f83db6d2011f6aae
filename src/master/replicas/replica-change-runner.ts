/**
 * Carries out the replica changes that are recorded in the metadata, step by step, until each has ended.
 *
 * One master at a time does this (`tasks/leader-elected-task.ts`). It may be any master, because every round decides anew what
 * comes next (`replica-change-plan.ts`). The record of a change exists to announce it and to show its progress. Changes
 * do not wait for each other: a new member that hangs delays only its own change.
 */
import type {NodeId, PartitionId} from '../../entity/ids.js'
import {isUnderWay, type ReplicaChange, retirementReason} from '../../entity/replica-change.js'
import {identityOf, type Space} from '../../entity/space.js'
import {CodedError, toCodedError} from '../../errors/coded-error.js'
import {errorCodes} from '../../errors/codes.js'
import {putRecord, unchanged} from '../../meta/repository.js'
import {amend, replacing} from '../amend.js'
import {type Call, type Dependencies, liveServer, wallSeconds} from '../dependencies.js'
import {callLeader, callServer} from '../servers/partition-servers.js'
import {laterThan} from '../servers/registration.js'
import type {LeaderElectedTask} from '../tasks/leader-elected-task.js'
import {RepeatedRounds} from '../tasks/repeated-rounds.js'
import {observeGroup} from './observe-group.js'
import {type NextStep, nextStep, type ObservedGroup} from './replica-change-plan.js'
import {isRecorded, withReplicas} from './space-replicas.js'

/** The time between two rounds while a change is under way. */
const paceMs = 250
/**
 * The time between two rounds while no change is under way. Each round also tries to acquire the leader-elected task, and looks for
 * servers that have been down for too long.
 */
const idleMs = 5_000
/** Limit on the changes that take a step concurrently. */
const advancingMax = 64
/** Covers the opening of a new engine and, before it, the quarantine of an old replica. */
const joinTimeoutMs = 30_000
const stepTimeoutMs = 5_000
/** The progress of a new member changes all the time; its record is updated at this interval. */
const progressMs = 2_000

export interface RunnerParts {
  readonly dependencies: Dependencies
  readonly task: LeaderElectedTask
  /** Plans automatic work: recoveries that are due, and the retirement of stray replicas. */
  readonly plan: (call: Call) => Promise<void>
  readonly isOverdue: (sinceSeconds: number) => boolean
}

export class ReplicaChangeRunner {
  readonly rounds: RepeatedRounds<number>
  readonly #notedAtMs = new Map<PartitionId, number>()
  readonly #advancing = new Map<PartitionId, Promise<void>>()
  #planning: Promise<void> | null = null
  #turn = 0

  constructor(private readonly parts: RunnerParts) {
    this.rounds = new RepeatedRounds({
      dependencies: parts.dependencies,
      notice: (changes) =>
        changes.some(
          ({key, parsed: {kind}, type}) =>
            kind === 'replicaChange' || kind === 'failServer' || (key === parts.task.key && type === 'delete'),
        ),
      round: (call) => this.#round(call),
      onFailure: (error) => parts.dependencies.log.warn('master.changes.blind', {error}),
      // Every step writes a record, whose watch event would otherwise end the pause at once.
      pause: (underWay) => ((underWay ?? 0) > 0 ? {ms: paceMs, canEndEarly: false} : {ms: idleMs, canEndEarly: true}),
    })
  }

  /** Idempotent. */
  async stop(): Promise<void> {
    await this.rounds.stop()
    await Promise.all([...this.#advancing.values(), this.#planning])
  }

  /** Starts a step of every change that has none running. Returns the number of changes under way. */
  async #round(call: Call): Promise<number> {
    const {dependencies, task} = this.parts
    if (!(await task.isHeldHere(call))) return 0
    this.#planning ??= this.#plan(call).finally(() => {
      this.#planning = null
    })
    const {items} = await dependencies.repository.replicaChanges(call)
    const underWay = items.map(({value}) => value).filter(isUnderWay)
    const from = underWay.length > advancingMax ? this.#turn++ % underWay.length : 0
    for (const change of [...underWay.slice(from), ...underWay.slice(0, from)]) {
      const {partition_id: partition} = change
      if (this.#advancing.size >= advancingMax) break
      if (this.#advancing.has(partition)) continue
      const step = this.#advance(change, call).finally(() => this.#advancing.delete(partition))
      this.#advancing.set(partition, step)
    }
    return underWay.length
  }

  async #plan(call: Call): Promise<void> {
    await this.parts.plan(call).catch((thrown: unknown) => {
      if (this.rounds.signal.aborted) return
      this.parts.dependencies.log.warn('master.changes.unplanned', {error: toCodedError(thrown).message})
    })
  }

  async #advance(change: ReplicaChange, call: Call): Promise<void> {
    const {dependencies} = this.parts
    const {partition_id: partition} = change
    try {
      const space = await dependencies.repository.space(change.db_id, change.space_id, call)
      if (space === null) return await this.#end(change, 'cancelled', call, new CodedError('SPACE_NOT_EXIST'))
      const observed = await this.#observe(change, space.value, call)
      const next = nextStep(change, observed)
      // The mark of an operator is not in the log, and the new member must have it before it can lead.
      if (next.step === 'promote' && observed.leader?.isMarked && change.add !== undefined) {
        const request = {partitionIds: [partition], exhausted: true}
        await callServer(dependencies, change.add, 'setResourceLimit', request, call, stepTimeoutMs)
      }
      await this.#act(next, change, space.value, call)
    } catch (thrown) {
      if (this.rounds.signal.aborted) return
      const {message} = toCodedError(thrown)
      if (message === change.waits_for) return
      dependencies.log.warn('master.change.delayed', {partition, step: change.step, error: message})
      await this.#note(change, change.step, message, call).catch(() => {})
    }
  }

  async #observe(change: ReplicaChange, space: Space, call: Call): Promise<ObservedGroup> {
    const {dependencies, isOverdue} = this.parts
    const {replicas = []} = space.partitions.find(({id}) => id === change.partition_id) ?? {}
    const asked = {id: change.partition_id, replicas}
    const group = await observeGroup(dependencies, space, asked, [change.add, change.remove], call)
    return {
      ...group,
      isAlive: (node) => dependencies.view.servers.has(node),
      isOverdue: isOverdue(change.since),
      isRecorded: group.leader === null || isRecorded(space, change, group.leader.membership.voters),
    }
  }

  async #act(next: NextStep, change: ReplicaChange, space: Space, call: Call): Promise<void> {
    if (next.step === 'wait') return this.#note(change, next.at, next.for, call)
    if (next.step === 'cancel') return this.#cancel(change, next.why, call)
    if (next.step === 'end') return this.#end(change, next.state, call)
    // A repeated attempt leaves the reason for the last failure in the record.
    if (next.step !== change.step) await this.#note(change, next.step, '', call)
    const {dependencies} = this.parts
    const {partition_id: partitionId} = change
    const owner = identityOf(space)
    switch (next.step) {
      case 'learn':
        return this.#learn(next, change, space, call)
      case 'promote':
      case 'remove': {
        const request = {partitionId, owner, from: next.from, changes: next.changes}
        await callServer(dependencies, next.leader, 'changeMembers', request, call, stepTimeoutMs)
        return
      }
      case 'transfer': {
        const request = {partitionId, owner, to: next.to}
        await callServer(dependencies, next.leader, 'transferLeadership', request, call, stepTimeoutMs)
        return
      }
      case 'record':
        return this.#record(change, next.replicas, call)
      case 'retire':
        return this.#retire(next.node, change, space, call)
    }
  }

  async #retire(node: NodeId, change: ReplicaChange, space: Space, call: Call): Promise<void> {
    const {dependencies} = this.parts
    const reason = retirementReason(change, node)
    const request = {partitionId: change.partition_id, owner: identityOf(space), change: change.id, reason}
    await callServer(dependencies, node, 'retireReplica', request, call, joinTimeoutMs).catch(async (thrown) => {
      const {joinedBy} = toCodedError(thrown).facts
      if (typeof joinedBy !== 'number') throw thrown
      // The replica has joined by a change with a higher id. If this change is still the latest, that id is from lost metadata.
      const stored = await dependencies.repository.replicaChange(change.partition_id, call)
      if (stored?.value.id !== change.id) throw thrown
      await callServer(dependencies, node, 'retireReplica', {...request, change: joinedBy}, call, joinTimeoutMs)
    })
  }

  /** If the new member refuses the partition permanently, the change fails. Once it is a learner, only the group can remove it. */
  async #learn(
    {node, leader, from, isLearner, joinPoint}: Extract<NextStep, {step: 'learn'}>,
    change: ReplicaChange,
    space: Space,
    call: Call,
  ): Promise<void> {
    const {dependencies} = this.parts
    const {partition_id: partitionId, id} = change
    const newMember = liveServer(dependencies, node)
    try {
      const request = {partitionId, space, voters: from.voters, change: id, joinPoint}
      await callServer(dependencies, newMember, 'joinPartition', request, call, joinTimeoutMs)
    } catch (thrown) {
      const error = toCodedError(thrown)
      if (isLearner || error.retryable || error.outcome === 'unknown') throw error
      return this.#end(change, 'failed', call, error)
    }
    if (isLearner) return
    const request = {partitionId, owner: identityOf(space), from, changes: [{action: 'add-learner', node} as const]}
    await callServer(dependencies, leader, 'changeMembers', request, call, stepTimeoutMs)
  }

  /** Writes the members to all records in one transaction; then the group's own copy of the space is updated. */
  async #record(change: ReplicaChange, voters: readonly NodeId[], call: Call): Promise<void> {
    const {repository, clock} = this.parts.dependencies
    const {partition_id: id} = change
    const space = await amend(repository.store, call, async () => {
      const stored = await repository.space(change.db_id, change.space_id, call)
      if (stored === null) return {transaction: null, result: null}
      const registered = await repository.partition(id, call)
      const changed = withReplicas(stored.value, change, voters)
      const space: Space = {...changed, version: stored.value.version + 1}
      const compare = [unchanged(stored)]
      const then = [putRecord(stored.key, space)]
      if (registered !== null) {
        const replicas = space.partitions.find((partition) => partition.id === id)?.replicas ?? []
        const update_time = laterThan(registered.value.update_time, clock)
        compare.push(unchanged(registered))
        then.push(putRecord(registered.key, {...registered.value, replicas, update_time}))
      }
      return {transaction: {compare, then}, result: space}
    })
    const partition = space?.partitions.find((one) => one.id === id)
    if (space === null || partition === undefined) return
    await callLeader(this.parts.dependencies, partition, 'updatePartition', {partitionId: id, space}, call)
  }

  /** Writes the step if it is new and, at most every `progressMs`, the progress within a step. */
  async #note(change: ReplicaChange, step: ReplicaChange['step'], waits_for: string, call: Call): Promise<void> {
    const {clock, log} = this.parts.dependencies
    const {partition_id: partition, add, remove} = change
    const isNew = step !== change.step
    const notedAtMs = this.#notedAtMs.get(partition) ?? Number.NEGATIVE_INFINITY
    if (!isNew && (waits_for === change.waits_for || clock.nowMs() - notedAtMs < progressMs)) return
    this.#notedAtMs.set(partition, clock.nowMs())
    if (isNew) log.info('master.change.step', {partition, change: change.id, add, remove, step})
    await this.#write(change, {waits_for, ...(isNew ? {step, since: wallSeconds(clock)} : {})}, call)
  }

  async #cancel(change: ReplicaChange, why: string, call: Call): Promise<void> {
    this.parts.dependencies.log.info('master.change.cancelling', {
      partition: change.partition_id,
      change: change.id,
      why,
    })
    await this.#write(change, {state: 'cancelling', error: {code: errorCodes.CANCELED.code, msg: why}}, call)
  }

  async #end(change: ReplicaChange, state: 'done' | 'cancelled' | 'failed', call: Call, error?: CodedError) {
    const {clock, log} = this.parts.dependencies
    const {partition_id: partition, add, remove, reason} = change
    this.#notedAtMs.delete(partition)
    const ended = wallSeconds(clock)
    const why = error === undefined ? {} : {error: {code: error.code, msg: error.message}}
    await this.#write(change, {state, step: 'end', waits_for: '', since: ended, ended, ...why}, call)
    log.info('master.change.ended', {partition, change: change.id, add, remove, reason, state, error: error?.message})
  }

  /** Has no effect if the record now belongs to another change, or if the change has ended. */
  async #write(change: ReplicaChange, update: Partial<ReplicaChange>, call: Call): Promise<void> {
    const {repository} = this.parts.dependencies
    await amend(repository.store, call, async () => {
      const stored = await repository.replicaChange(change.partition_id, call)
      if (stored === null || stored.value.id !== change.id || !isUnderWay(stored.value)) {
        return {transaction: null, result: null}
      }
      return replacing(stored, {...stored.value, ...update})
    })
  }
}
