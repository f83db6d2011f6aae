/**
 * The steps in which the partitions of a space change while it serves. Each begins with the record of the space, and ends with a
 * newer one, which is written by compare-and-swap. So any master can take the next step, and one that has lost the leader-elected
 * task changes nothing.
 *
 * | state       | what is done                                                    | the old partitions   | the new partitions |
 * | ----------- | --------------------------------------------------------------- | -------------------- | ------------------ |
 * | `creating`  | the new partitions are created and elect leaders                | serve                | take only copies   |
 * | `copying`   | documents are copied and indexed until few changes are left     | serve, note changes  | take only copies   |
 * | `sealed`    | the last changes are copied                                     | refuse everything    | take only copies   |
 * | `switching` | both are told; then the record lists only the new partitions    | refuse everything    | serve              |
 * | `undoing`   | the old partitions are told; then the new ones are removed      | serve                | are removed        |
 *
 * A space that only gets ranges after its last one goes from `creating` to `switching`.
 *
 * - A partition learns its role from the record of its space, which goes through the log of its group
 *   (`ps/repartition/transfer-account.ts`). It ignores records with an older version. A step waits until the leader of every
 *   partition has applied the record that the step is based on.
 * - No write is lost: writes that are in the log after the `sealed` record are refused, and everything before it was copied when
 *   the state becomes `switching`. A refused write has not happened, so routers send it again.
 * - No write is applied twice or undone by a late copy: the new partitions take no copies once they serve.
 * - No read sees two versions of the space: the old partitions refuse reads before the new ones take writes. Routers then
 *   wait for the new record and ask all partitions again.
 * - Until `switching`, any failure leaves the old partitions complete. A seal that lasts too long is rolled back.
 */
import type {PartitionId, SpaceId} from '../../entity/ids.js'
import type {Partition} from '../../entity/partition.js'
import {
  everyPartition,
  type PartitionRole,
  partitionChangeUnderWay,
  partitionRole,
  withPartitions,
} from '../../entity/partition-change.js'
import {identityOf, type PartitionChange, type Space} from '../../entity/space.js'
import {CodedError} from '../../errors/coded-error.js'
import type {ErrorName} from '../../errors/codes.js'
import {putRecord, type Stored, unchanged} from '../../meta/repository.js'
import type {ConditionalWrite} from '../amend.js'
import {addressOf, type Call, type Dependencies, liveServer, wallSeconds} from '../dependencies.js'
import {observeGroup} from '../replicas/observe-group.js'
import {
  type CallOutcome,
  callLeader,
  callServer,
  everyReplica,
  onAll,
  onEach,
  requireValues,
} from '../servers/partition-servers.js'
import type {SpaceRemoval} from '../spaces/space-removal.js'
import {tellPartitions} from '../spaces/tell-partitions.js'
import {msAtStage, type StageTimes} from './stage-times.js'

const createTimeoutMs = 30_000
/** The time budget of one `copyDocuments` call. */
const copyMs = 1_000
const copyTimeoutMs = 30_000
/** With at most this many changed documents left in each partition, writes are stopped to copy the last ones. */
const waitingMax = 500
/** A partition with at most this many documents can be searched without an index for a while. */
const scannedMax = 10_000
/** The `index_status` of a partition that builds an index. */
const building = 1
/** An automatic index build is expected to begin within this time. */
const buildBeginsMs = 30_000
const indexPollMs = 1_000
/** Writes are not stopped for longer than this. */
const sealedMsMax = 5_000
/** The timeout for the first election of new partitions. */
const electionSecondsMax = 300
/** A replaced partition that cannot be notified within this time has no leader, and therefore answers no reads. */
const untoldMsMax = 10_000
/** How often the progress of copying is logged. */
const progressMs = 10_000
/** The grace period of the replaced partitions, for requests in flight. */
const graceSeconds = 3

/** The record for the next step; null if the change has ended, or has to wait for something. */
export type StepOutcome = Stored<Space> | null

export class PartitionChangeSteps {
  /** When this master took the first step from the latest record of each space. */
  readonly #begun: StageTimes = new Map()
  /** Since when a new partition of the space has lacked its index while no build is running. */
  readonly #unindexed: StageTimes = new Map()
  #notedAtMs = Number.NEGATIVE_INFINITY
  /** The latest record that all old partitions of a space have applied, by its version. */
  readonly #told = new Map<SpaceId, number>()

  constructor(
    private readonly dependencies: Dependencies,
    private readonly removal: SpaceRemoval,
  ) {}

  /** Takes the next step. Errors: those of the servers. One that is not retryable and has the outcome `rejected` is permanent. */
  async take(stored: Stored<Space>, change: PartitionChange, call: Call): Promise<StepOutcome> {
    switch (change.state) {
      case 'creating':
        return this.#create(stored, change, call)
      case 'copying':
        return this.#copy(stored, change, call)
      case 'sealed':
        return this.#copyLast(stored, change, call)
      case 'switching':
        return this.#switch(stored, change, call)
      case 'undoing':
        return this.#undo(stored, change, call)
      default:
        return null
    }
  }

  /** Begins to undo the change. Has no effect if the record has changed. */
  undo(stored: Stored<Space>, change: PartitionChange, {code, message}: CodedError, call: Call): Promise<StepOutcome> {
    return this.#enter(stored, {...change, state: 'undoing', error: {code, msg: message}}, call)
  }

  /** Creates the replicas that do not exist yet. Idempotent. */
  async #create(stored: Stored<Space>, change: PartitionChange, call: Call): Promise<StepOutcome> {
    const {dependencies} = this
    const leaderless = () => change.partitions.filter(({id}) => !dependencies.view.partitions.get(id)?.leader_name)
    const replicas = everyReplica(leaderless())
    const space = complete(stored.value)
    const created = await onEach(replicas, ({id: partitionId, node}) =>
      callServer(dependencies, node, 'createPartition', {partitionId, space}, call, createTimeoutMs),
    )
    valuesOf(created)
    const waiting = leaderless().map(({id}) => id)
    if (waiting.length > 0) {
      if (dependencies.clock.wallMs() / 1_000 - change.began < electionSecondsMax) return null
      throw new CodedError('PARTITION_NO_LEADER', `the new partitions [${waiting}] have elected no leader`)
    }
    await this.#passOnMark(stored.value, change, call)
    return this.#enter(stored, {...change, state: change.replaces === undefined ? 'switching' : 'copying'}, call)
  }

  /** Only the replicas store an operator's mark. A later request for it goes to the new partitions as well. */
  async #passOnMark(space: Space, {partitions}: PartitionChange, call: Call): Promise<void> {
    const groups = await onEach(space.partitions, (old) => observeGroup(this.dependencies, space, old, [], call))
    if (!valuesOf(groups).some(({leader}) => leader?.isMarked)) return
    await onAll(everyReplica(partitions), call, ({id, node}, own) =>
      callServer(this.dependencies, node, 'setResourceLimit', {partitionIds: [id], exhausted: true}, own),
    )
  }

  async #copy(stored: Stored<Space>, change: PartitionChange, call: Call): Promise<StepOutcome> {
    const copies = await this.#copied(stored, change, call)
    this.#noteProgress(stored.value, copies)
    // While clients write, some new and some changed documents are always left. `#copyLast` copies them while writes wait.
    if (copies.some(({docid, nextDocid, waiting}) => Math.max(nextDocid - docid, waiting) > waitingMax)) return stored
    if (!(await this.#areIndexed(stored.value, change, call))) {
      await this.dependencies.clock.sleep(indexPollMs, call.signal)
      return stored
    }
    return this.#enter(stored, {...change, state: 'sealed'}, call)
  }

  /** Whether the new partitions are indexed well enough to serve searches, or no automatic build is going to begin. */
  async #areIndexed({id}: Space, {id: change, partitions}: PartitionChange, call: Call): Promise<boolean> {
    const {clock} = this.dependencies
    const reports = valuesOf(
      await onEach(partitions, (partition) =>
        callLeader(this.dependencies, partition, 'partitionInfo', {partitionIds: [partition.id], detail: false}, call),
      ),
    ).flatMap((report) => report.partitions)
    const behind = reports.filter(({doc_num, index_num}) => doc_num > scannedMax && index_num < doc_num / 2)
    if (behind.length === 0 || behind.some(({index_status}) => index_status === building)) {
      this.#unindexed.delete(id)
      return behind.length === 0
    }
    return msAtStage(this.#unindexed, id, change, clock.nowMs()) > buildBeginsMs
  }

  async #copyLast(stored: Stored<Space>, change: PartitionChange, call: Call): Promise<StepOutcome> {
    const {id, name} = stored.value
    const isLate = () => this.#msSince(stored.value) > sealedMsMax
    isLate()
    const copies = await this.#copied(stored, change, call).catch((thrown: unknown) => {
      if (!isLate()) throw thrown
      return []
    })
    const isComplete = copies.every(
      ({docid, nextDocid, waiting, isSealed}) => isSealed && waiting === 0 && docid >= nextDocid,
    )
    if (copies.length > 0 && isComplete) return this.#enter(stored, {...change, state: 'switching'}, call)
    if (!isLate()) return stored
    this.dependencies.log.warn('master.partitions.unsealed', {space: name, id, change: change.id})
    return this.#enter(stored, {...change, state: 'copying'}, call)
  }

  #noteProgress({id, name}: Space, copies: readonly {docid: number; nextDocid: number; waiting: number}[]): void {
    const {clock, log} = this.dependencies
    if (clock.nowMs() - this.#notedAtMs < progressMs) return
    this.#notedAtMs = clock.nowMs()
    const sum = (of: keyof (typeof copies)[number]) => copies.reduce((total, copy) => total + copy[of], 0)
    const [copied, all, changed] = [sum('docid'), sum('nextDocid'), sum('waiting')]
    log.info('master.partitions.copied', {space: name, id, copied, all, changed})
  }

  /** Asks all old partitions, in parallel, to copy documents for `copyMs`. */
  async #copied({value: space}: Stored<Space>, {id: change, partitions, replaces = []}: PartitionChange, call: Call) {
    const {dependencies} = this
    const old = space.partitions.filter(({id}) => replaces.includes(id))
    if (this.#told.get(space.id) !== space.version) await this.#tell(space, old, call)
    this.#told.set(space.id, space.version)
    const targets = partitions.map(({id}) => {
      const leader = dependencies.view.partitions.get(id)?.leader_name
      if (!leader) throw new CodedError('PARTITION_NO_LEADER', `partition:[${id}]`, {retryable: true})
      return {partition: id, ...addressOf(liveServer(dependencies, leader))}
    })
    const timed: Call = {signal: call.signal, remainingMs: () => Math.min(copyTimeoutMs, call.remainingMs())}
    return valuesOf(
      await onEach(old, (partition) => {
        const request = {partitionId: partition.id, owner: identityOf(space), change, targets, budgetMs: copyMs}
        return callLeader(dependencies, partition, 'copyDocuments', request, timed)
      }),
    )
  }

  async #switch(stored: Stored<Space>, change: PartitionChange, call: Call): Promise<StepOutcome> {
    const {value: space} = stored
    const {replaces = [], partitions, partition_num, partition_rule} = change
    const old = space.partitions.filter(({id}) => replaces.includes(id))
    const isLate = this.#msSince(space) > untoldMsMax
    await this.#tell(space, partitions, call)
    await this.#tell(space, old, call).catch((thrown: unknown) => {
      if (!isLate) throw thrown
    })
    const left = everyPartition(space).filter(({id}) => !replaces.includes(id))
    const after = {...withPartitions(space, left, partition_rule), partition_num}
    const removal = old.length === 0 ? nothing : await this.removal.removalOf(space, old, call, {graceSeconds})
    const ended = await this.#end(stored, after, {...change, state: 'done'}, removal, call)
    if (ended === null) return null
    this.dependencies.log.info('master.partitions.changed', {
      space: space.name,
      id: space.id,
      change: change.id,
      partitions: ended.value.partitions.length,
    })
    await tellPartitions(this.dependencies, ended.value, call)
    if (old.length === 0) return null
    // If this master dies meanwhile, a reconciler removes them.
    await this.dependencies.clock.sleep((graceSeconds + 1) * 1_000, call.signal)
    await this.removal.workOff(space.id, call)
    return null
  }

  async #undo(stored: Stored<Space>, change: PartitionChange, call: Call): Promise<StepOutcome> {
    const {value: space} = stored
    const {replaces = [], partitions} = change
    const old = space.partitions.filter(({id}) => replaces.includes(id))
    await this.#tell(space, old, call)
    const removal = await this.removal.removalOf(space, partitions, call, {isUnused: replaces.length === 0})
    const ended = await this.#end(stored, space, {...change, state: 'undone'}, removal, call)
    if (ended === null) return null
    const error = ended.value.partition_change?.error?.msg
    this.dependencies.log.warn('master.partitions.undone', {space: space.name, id: space.id, error})
    await this.removal.workOff(space.id, call)
    return null
  }

  /** The time since the first call for this version of the space's record on this master. */
  #msSince({id, version}: Space): number {
    return msAtStage(this.#begun, id, version, this.dependencies.clock.nowMs())
  }

  /** Sends the record to these partitions; resolves when their leaders have applied it and have the roles that it assigns. */
  async #tell(space: Space, partitions: readonly Partition[], call: Call): Promise<void> {
    const made = new Set<PartitionId>(partitionChangeUnderWay(space)?.partitions.map(({id}) => id))
    const told = await onEach(partitions, async (partition) => {
      const {id: partitionId} = partition
      // A new partition must find itself among those of its space.
      const request = {partitionId, space: made.has(partitionId) ? complete(space) : space}
      const {role} = await callLeader(this.dependencies, partition, 'followSpace', request, call)
      assertRole(partitionId, role, partitionRole(space, partitionId))
    })
    const unreached = told.filter((one) => !one.ok && one.error.errorName === 'CALL_RPCCLIENT_FAILED')
    await onEach(unreached, ({item}) => this.#replaceLeader(item, call))
    valuesOf(told)
  }

  /** A leader that only this master cannot reach would stay in office, and keep a sealed space from serving. */
  async #replaceLeader({id: partitionId, replicas = []}: Partition, call: Call): Promise<void> {
    const {partitions, servers} = this.dependencies.view
    const record = partitions.get(partitionId)
    for (const node of record?.replicas ?? replicas) {
      if (node === record?.leader_name || !servers.has(node)) continue
      const taken = callServer(this.dependencies, node, 'takeLeadership', {partitionId}, call)
      if (await taken.then(Boolean, () => false)) return
    }
  }

  async #enter(stored: Stored<Space>, next: PartitionChange, call: Call): Promise<StepOutcome> {
    const {value: space} = stored
    const after = {...space, partition_change: next, version: space.version + 1}
    const written = await this.#write(stored, after, nothing, call)
    const {log} = this.dependencies
    if (written !== null)
      log.info('master.partitions.step', {space: space.name, id: space.id, change: next.id, state: next.state})
    return written
  }

  #end(stored: Stored<Space>, after: Space, last: PartitionChange, removal: ConditionalWrite, call: Call) {
    const {partition_rule: _, replaces: __, ...rest} = last
    const partition_change: PartitionChange = {...rest, partitions: [], ended: wallSeconds(this.dependencies.clock)}
    return this.#write(stored, {...after, partition_change, version: stored.value.version + 1}, removal, call)
  }

  /** Null if the record is no longer the one that was read. */
  async #write(stored: Stored<Space>, space: Space, more: ConditionalWrite, call: Call): Promise<StepOutcome> {
    const {succeeded, revision} = await this.dependencies.repository.store.transact(
      {compare: [unchanged(stored), ...more.compare], then: [putRecord(stored.key, space), ...more.then]},
      {signal: call.signal},
    )
    return succeeded ? {...stored, value: space, modRevision: revision} : null
  }
}

const nothing = {compare: [], then: []}

/** Adds the new partitions to the record's list, where each of them looks up itself and its members. */
function complete(space: Space): Space {
  return {...space, partitions: everyPartition(space)}
}

function assertRole(partition: PartitionId, role: PartitionRole, expected: PartitionRole): void {
  if (role === expected) return
  throw new CodedError(
    'GUARD_FAILED',
    `partition ${partition} has a newer record of its space than the metadata, and is ${role} instead of ${expected}`,
    {retryable: true},
  )
}

/** Throws a permanent failure if there is one, or else the first. */
function valuesOf<T>(outcomes: readonly CallOutcome<T>[]): readonly T[] {
  const failed = outcomes.filter((outcome) => !outcome.ok && staysFailed(outcome.error))
  return requireValues([...failed, ...outcomes])
}

/** Permanent errors, unless they are marked as retryable. */
const lasting: readonly ErrorName[] = [
  'GUARD_FAILED',
  'METHOD_NOT_IMPLEMENT',
  'PARAM_ERROR',
  'PARTITION_EXIST',
  'PARTITION_NO_LEADER',
]

export function staysFailed({errorName, retryable}: CodedError): boolean {
  return !retryable && lasting.includes(errorName)
}
