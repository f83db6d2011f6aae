/**
 * Changes of a partition's members as clients request them: they are checked, begun, listed, cancelled and awaited here.
 * The master that holds the leader-elected task carries them out (`replica-change-runner.ts`), whether or not a client
 * waits.
 */

import {type NodeId, nodeId, type PartitionId} from '../../entity/ids.js'
import {withoutUndefined} from '../../entity/json.js'
import type {Partition} from '../../entity/partition.js'
import {cancelledOnRequest, isUnderWay, type ReplicaChange} from '../../entity/replica-change.js'
import {identityOf, type Space} from '../../entity/space.js'
import {CodedError, paramError, refused, toCodedError} from '../../errors/coded-error.js'
import {type ErrorName, errorCodes, errorNameOf} from '../../errors/codes.js'
import {putRecord, type Stored, unchanged} from '../../meta/repository.js'
import {waitForView} from '../../meta/view-wait.js'
import {amend, asRead, replacing} from '../amend.js'
import {type Call, type Dependencies, requireCreated, wallSeconds, whenServersSeen} from '../dependencies.js'
import {callLeader, onEach, requireValues} from '../servers/partition-servers.js'
import {type AntiAffinity, eligibilityOf, labelsOf} from '../spaces/placement.js'
import {observeGroup} from './observe-group.js'
import {changeFault, type WantedChange} from './replica-guards.js'

/** Limit on the partitions in one request. */
const partitionsMax = 1_024
/** The response is sent this long before the request's deadline. */
const answerMs = 250
const transferTimeoutMs = 5_000
/** Few, because a leader takes no writes during a transfer. */
const transferAttemptsMax = 3

/** The name of the leader-elected task that carries out replica changes. */
export const replicaChangesTask = 'replica_changes'

type Purpose = Pick<ReplicaChange, 'reason' | 'replica_num'>

export interface ChangeList {
  readonly count: number
  /** The master that carries out the changes; null while no master has the task. */
  readonly runner: string | null
  readonly changes: readonly ReplicaChange[]
}

export class ReplicaChanges {
  constructor(
    private readonly dependencies: Dependencies,
    private readonly antiAffinity: AntiAffinity,
  ) {}

  /** Begins and awaits the changes in batches, because a server or a space may have more partitions than `begin` takes. */
  async carryOut(wanted: readonly WantedChange[], more: Purpose, call: Call): Promise<void> {
    for (let from = 0; from < wanted.length; from += partitionsMax)
      await this.whenEnded(await this.begin(wanted.slice(from, from + partitionsMax), more, call), call)
  }

  /**
   * Begins all changes, or none if the check of one fails. Errors: PARTITION_NOT_EXIST, PARAM_ERROR,
   * PARTITION_SERVER_NOT_EXIST, PARTITION_NO_LEADER, GUARD_FAILED. All of them are rejected, unless the store does not
   * know the outcome of a write.
   */
  async begin(wanted: readonly WantedChange[], more: Purpose, call: Call): Promise<readonly ReplicaChange[]> {
    if (wanted.length > partitionsMax)
      throw paramError(`partitions:[${wanted.length}] should not exceed ${partitionsMax}`)
    if (new Set(wanted.map(({partition}) => partition)).size < wanted.length)
      throw paramError('the same partition is listed twice')
    await whenServersSeen(this.dependencies, call)
    requireValues(await onEach(wanted, (change) => this.#check(change, call)))
    return requireValues(await onEach(wanted, (change) => this.#begin(change, more, call)))
  }

  /**
   * Resolves with the ended changes. Errors: that of a change that failed or was cancelled; TIMEOUT with outcome
   * `unknown`.
   */
  async whenEnded(changes: readonly ReplicaChange[], {signal, remainingMs}: Call): Promise<readonly ReplicaChange[]> {
    const {view, clock} = this.dependencies
    let latest = changes
    const waiting = () => {
      // The end of a change is kept here, because the next change of its partition replaces the record.
      latest = latest.map((change) => (isUnderWay(change) ? this.#withProgress(change) : change))
      return latest.filter(isUnderWay)
    }
    const areOver = () => (waiting().length > 0 ? undefined : true)
    const timeoutMs = Math.max(0, remainingMs() - answerMs)
    await waitForView({view, clock}, areOver, {timeoutMs, signal}).catch(() => {})
    const [late] = waiting()
    if (late !== undefined) throw stillUnderWay(late, waiting().length)
    for (const change of latest) if (change.state !== 'done') throw failureOf(change)
    return latest
  }

  /**
   * Lists for each partition the change under way or the last one that ended, ordered by partition. All partitions if
   * none is named.
   */
  async list(
    {partitions, running}: {readonly partitions: readonly number[]; readonly running: boolean},
    call: Call,
  ): Promise<ChangeList> {
    const {repository} = this.dependencies
    const runner = await repository.store.get(repository.keys.duty(replicaChangesTask), {signal: call.signal})
    const {items} = await repository.replicaChanges(call)
    const changes = items
      .map(({value}) => value)
      .filter(({partition_id: id}) => partitions.length === 0 || partitions.includes(id))
      .filter((change) => !running || isUnderWay(change))
      .sort((a, b) => a.partition_id - b.partition_id)
    return {count: changes.length, runner: runner === null ? null : new TextDecoder().decode(runner.value), changes}
  }

  /**
   * Cancels a change: the new member is removed again, unless it is already a voter, in which case the change runs to completion.
   * Throws GUARD_FAILED if no change is under way.
   */
  async cancel(partition: PartitionId, call: Call): Promise<ReplicaChange> {
    const {repository} = this.dependencies
    return amend(repository.store, call, async () => {
      const stored = await repository.replicaChange(partition, call)
      if (stored === null || !isUnderWay(stored.value))
        throw refused(`no replica change of partition:[${partition}] is running`)
      const error = {code: errorCodes.CANCELED.code, msg: cancelledOnRequest}
      const change: ReplicaChange = {...stored.value, state: 'cancelling', error}
      return replacing(stored, change)
    })
  }

  /** Transfers leadership of the partitions to the node or, if that is null, to the voter with the longest log. */
  async transferLeaders(ids: readonly PartitionId[], to: NodeId | null, call: Call) {
    return requireValues(
      await onEach(ids, async (id) => ({partition_id: id, leader: await this.#transfer(id, to, call)})),
    )
  }

  /** Raft abandons a transfer after one election timeout without telling the caller, so it is retried. */
  async #transfer(id: PartitionId, to: NodeId | null, call: Call): Promise<NodeId> {
    const {dependencies} = this
    const {space, partition} = await this.#find(id, call)
    const request = {partitionId: id, owner: identityOf(space.value), to}
    const recordedLeader = () => dependencies.view.partitions.get(id)?.leader_name
    const before = recordedLeader()
    const attempt = {...call, remainingMs: () => Math.min(call.remainingMs(), transferTimeoutMs)}
    for (let attempts = 0; attempts < transferAttemptsMax; attempts++) {
      try {
        return (await callLeader(dependencies, partition, 'transferLeadership', request, attempt)).leader
      } catch (thrown) {
        if (toCodedError(thrown).errorName !== 'TIMEOUT' || call.signal.aborted || call.remainingMs() <= 0) throw thrown
      }
      // The transfer may have succeeded after the timeout. Without a target, a retry would start a second one.
      const leader = recordedLeader()
      if (to === null && leader && leader !== before) return nodeId(leader)
    }
    const target = to === null ? 'no other replica has' : `node ${to} has not`
    throw new CodedError(
      'TIMEOUT',
      `partition ${id}: ${target} become leader in ${transferAttemptsMax} attempts; see vearchctl why partition ${id}`,
      {outcome: 'unknown', retryable: true},
    )
  }

  /** The view may not have the change yet, and the change is deleted together with its partition. */
  #withProgress(change: ReplicaChange): ReplicaChange {
    const {view} = this.dependencies
    const seen = view.replicaChanges.get(change.partition_id)
    if (seen !== undefined && seen.id > change.id)
      return {...change, ...cancelled('CANCELED', 'replaced by a later change')}
    if (seen !== undefined && seen.id === change.id) return seen
    const space = view.spaces.get(change.space_id)
    if (space === undefined) return {...change, ...cancelled('SPACE_NOT_EXIST', 'the space was deleted')}
    if (space.partitions.some(({id}) => id === change.partition_id)) return change
    return {...change, ...cancelled('PARTITION_NOT_EXIST', 'the partition was removed')}
  }

  async #check(wanted: WantedChange, call: Call): Promise<void> {
    const {dependencies} = this
    const {view, repository} = dependencies
    const {space, partition} = await this.#find(wanted.partition, call)
    requireCreated(space.value)
    const {leader, holdings} = await observeGroup(
      dependencies,
      space.value,
      partition,
      [wanted.add, wanted.remove],
      call,
    )
    const fault = changeFault(wanted, {
      voters: leader?.membership.voters ?? null,
      servers: view.servers,
      holdings,
      known: (await repository.replicaChange(wanted.partition, call))?.value ?? null,
      labelOf: labelsOf(view, this.antiAffinity),
      pool: eligibilityOf(view, space.value),
    })
    if (fault !== null) throw fault
  }

  /** The write is a compare-and-swap on the partition's records, so only one of two concurrent changes begins. */
  #begin(
    {partition: id, add, remove, bytesPerSecond}: WantedChange,
    {reason, replica_num}: Purpose,
    call: Call,
  ): Promise<ReplicaChange> {
    const {repository, clock, log} = this.dependencies
    return amend(repository.store, call, async () => {
      const {space} = await this.#find(id, call)
      const known = await repository.replicaChange(id, call)
      if (known !== null && isUnderWay(known.value))
        throw refused(`a replica change of partition:[${id}] is already running (${known.value.reason})`)
      const began = wallSeconds(clock)
      const change: ReplicaChange = {
        id: (known?.value.id ?? 0) + 1,
        partition_id: id,
        space_id: space.value.id,
        db_id: space.value.db_id,
        ...withoutUndefined({add, remove, replica_num, bytes_per_second: bytesPerSecond}),
        reason,
        state: 'running',
        step: 'begin',
        waits_for: '',
        since: began,
        began,
      }
      log.info('master.change.begun', {partition: id, change: change.id, add, remove, reason})
      const key = repository.keys.replicaChange(id)
      const compare = [...asRead(key, known), unchanged(space)]
      return {transaction: {compare, then: [putRecord(key, change)]}, result: change}
    })
  }

  /** Finds the stored space of a partition. Throws PARTITION_NOT_EXIST if no space has the partition. */
  async #find(id: PartitionId, call: Call): Promise<{space: Stored<Space>; partition: Partition}> {
    const {repository, view} = this.dependencies
    const seen = [...view.spaces.values()].find(({partitions}) => partitions.some((one) => one.id === id))
    const space = seen === undefined ? null : await repository.space(seen.db_id, seen.id, call)
    const partition = space?.value.partitions.find((one) => one.id === id)
    if (space === null || partition === undefined)
      throw new CodedError('PARTITION_NOT_EXIST', `partition:[${id}] belongs to no space`)
    return {space, partition}
  }
}

function cancelled(name: ErrorName, msg: string): Pick<ReplicaChange, 'state' | 'error'> {
  return {state: 'cancelled', error: {code: errorCodes[name].code, msg}}
}

function stillUnderWay({partition_id, step, waits_for}: ReplicaChange, count: number): CodedError {
  const what = waits_for === '' ? step : `${step}, waiting for ${waits_for}`
  return new CodedError(
    'TIMEOUT',
    `partition:[${partition_id}]: ${what}; ${count} replica changes are still running, see GET /schedule/replica_changes`,
    {
      outcome: 'unknown',
    },
  )
}

function failureOf({partition_id, state, error}: ReplicaChange): CodedError {
  const name = errorNameOf(error?.code ?? errorCodes.UNKNOWN_ERROR.code)
  return new CodedError(name, `partition:[${partition_id}]: replica change ${state}: ${error?.msg ?? ''}`)
}
