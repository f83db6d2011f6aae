/**
 * All partitions of this node: creates, recovers and removes them. `server/maintenance.ts` does their background work.
 *
 * - The operations on one partition run one after the other (`replica/replica-lifecycle.ts`); different partitions do not wait
 *   for each other.
 * - If a partition cannot be opened or its state fails, its error is reported and it is retried; the others are not
 *   affected.
 * - Data is never deleted because the metadata does not mention it. A replica that its group has removed, or that the
 *   metadata lists on other nodes, goes into quarantine (`recovery/quarantine.ts`). A partition that the metadata does not know
 *   is an orphan, which stays where it is and is reported.
 * - A call that names one space never touches the replica of another (`replica/replica-owner.ts`).
 */

import {availableParallelism} from 'node:os'
import type {PartitionId, SpaceId} from '../entity/ids.js'
import {everyPartition} from '../entity/partition-change.js'
import type {HeldSpace, PartitionBytes, PartitionInfo, QuarantinedReplica, UnopenedReplica} from '../entity/report.js'
import type {Registration} from '../entity/server.js'
import {fieldsVersionOf, isSameSpace, type Space, type SpaceIdentity} from '../entity/space.js'
import {someAtOnce} from '../env/tasks/some-at-once.js'
import {CodedError, toCodedError} from '../errors/coded-error.js'
import type {HighestIds} from '../meta/highest-ids.js'
import type {PsRequest} from '../rpc/ps-api.js'
import type {LogLoss} from '../rpc/ps-messages.js'
import {stateFrom} from './checkpoint/partition-backup.js'
import {finishQuarantine, listQuarantined} from './recovery/quarantine.js'
import {locatePartitions, PartitionFiles, partitionsOnDisk} from './replica/partition-files.js'
import {invalidInfo} from './replica/partition-info.js'
import type {PartitionHost} from './replica/partition-opening.js'
import type {PartitionReplica} from './replica/partition-replica.js'
import {type LifecycleListener, ReplicaLifecycle} from './replica/replica-lifecycle.js'
import {newestOwner, ownedByAnother} from './replica/replica-owner.js'
import {removeReplica} from './replica/replica-removal.js'
import {diskUsage} from './server/disk-usage.js'
import {HeldIds} from './server/held-ids.js'
import {Maintenance} from './server/maintenance.js'
import {OwnFiles} from './server/own-files.js'

export interface Orphan {
  readonly id: PartitionId
  readonly directory: string
  /** Null if its files do not tell. */
  readonly space: Space | null
}

export type PartitionListener = (partition: PartitionReplica) => void

type Task<T> = (lifecycle: ReplicaLifecycle) => Promise<T>

export class Partitions {
  readonly maintenance: Maintenance
  readonly #lifecycles = new Map<PartitionId, ReplicaLifecycle>()
  readonly #leadershipListeners = new Set<PartitionListener>()
  readonly #changeListeners = new Set<() => void>()
  readonly #stop = new AbortController()
  #orphans: readonly Orphan[] = []
  #loop: Promise<void> = Promise.resolve()
  readonly #heldIds: HeldIds
  readonly #ownFiles: OwnFiles
  /** Replaced by `recover`, which looks at the disks. */
  #filesOf = (id: PartitionId) => PartitionFiles.of(this.host.env.disk, this.host.config.global.data, id)

  constructor(private readonly host: PartitionHost) {
    this.#heldIds = new HeldIds(host.nodeId)
    this.#ownFiles = new OwnFiles(host, () => this.#changed())
    this.maintenance = new Maintenance(host, {
      lifecycles: this.#lifecycles,
      ownFiles: this.#ownFiles,
      opened: () => this.opened(),
      reopen: (id) => this.#reopen(id),
      stopping: this.#stop.signal,
    })
  }

  /** Opens every partition that the master lists for this node; resolves when each one was opened or has failed. */
  async recover(registration: Registration): Promise<void> {
    const {env, config} = this.host
    await this.#ownFiles.start()
    this.#filesOf = await locatePartitions(env.disk, config.global.data)
    const listed = new Set(registration.p_ids)
    const orphans: Orphan[] = []
    for (const id of await partitionsOnDisk(env.disk, config.global.data)) {
      const lifecycle = this.#newLifecycle(id)
      const {files} = lifecycle
      if (await files.isDiscarded()) await this.#finish(id, () => lifecycle.removeFiles())
      else if ((await files.readQuarantineNote()) !== null)
        await this.#finish(id, () => finishQuarantine(this.host, files))
      else if (!listed.has(id)) orphans.push({id, directory: files.data, space: await newestOwner(files)})
    }
    this.#orphans = orphans
    for (const orphan of orphans) env.log.warn('ps.orphan', {partitionId: orphan.id, directory: orphan.directory})
    for (const space of registration.spaces) {
      for (const {id} of everyPartition(space)) if (listed.has(id)) this.#lifecycle(id).listedSpace = space
    }
    await someAtOnce(listed, 2 * availableParallelism(), (id) => this.#reopen(id))
    await this.#heldIds.noteDisk(env.disk, config.global.data, this.opened())
  }

  /** Begins retries, maintenance and measurements. */
  start(): void {
    this.#loop = this.maintenance.run()
  }

  /** Transfers the leadership of every partition that has other voters, until the signal is aborted. */
  async stepDown(signal: AbortSignal): Promise<void> {
    await Promise.all(this.opened().map((partition) => partition.stepDown(signal).catch(() => {})))
  }

  async stop(): Promise<void> {
    this.#stop.abort()
    await this.#loop
    await Promise.all([...this.#lifecycles.values()].map((lifecycle) => lifecycle.stop()))
  }

  /** Returns the ids of all partitions, opened or failed, in ascending order. */
  ids(): PartitionId[] {
    return [...this.#lifecycles.keys()].sort((a, b) => a - b)
  }

  opened(): PartitionReplica[] {
    return [...this.#lifecycles.values()].flatMap(({partition}) => partition ?? [])
  }

  /** The number of partitions that are closed until their old data is converted. */
  converting(): number {
    return [...this.#lifecycles.values()].filter(({isConverting}) => isConverting).length
  }

  highestIds(): HighestIds {
    return this.#heldIds.with(this.opened())
  }

  /** Partitions on disk that the metadata did not list for this node at its start. */
  orphans(): readonly Orphan[] {
    return this.#orphans
  }

  /** The spaces of this node's replicas that `known` lacks, or has with a lower version of their fields. */
  spacesOtherThan(known: ReadonlyMap<SpaceId, number>): HeldSpace[] {
    const held = new Map<string, HeldSpace>()
    for (const {id, space} of [...this.#orphans, ...this.opened().filter(({stopped}) => !stopped)]) {
      if (space === null || fieldsVersionOf(space) <= (known.get(space.id) ?? -1)) continue
      const key = `${space.id} ${space.uuid}`
      const {space: seen = space, partitionIds = [], placements = []} = held.get(key) ?? {}
      const {replicas = []} = space.partitions.find((one) => one.id === id) ?? {}
      const newest = seen.version > space.version ? seen : space
      held.set(key, {space: newest, partitionIds: [...partitionIds, id], placements: [...placements, replicas]})
    }
    return [...held.values()]
  }

  /** A deleted file of the server's WAL; null if none is missing. */
  get deletedFile(): string | null {
    return this.#ownFiles.deleted
  }

  /**
   * Errors: PARTITION_NOT_EXIST, also if the replica does not belong to `owner`; PARTITION_IS_INVALID with the reason while
   * the partition is being retried.
   */
  get(id: PartitionId, owner?: SpaceIdentity): PartitionReplica {
    const lifecycle = this.#lifecycles.get(id)
    if (lifecycle === undefined) {
      const detail = `partition not found, partitionId:[${id}], nodeID:[${this.host.nodeId}]`
      throw new CodedError('PARTITION_NOT_EXIST', detail)
    }
    const {partition} = lifecycle
    if (partition !== null && owner !== undefined && !isSameSpace(partition.space, owner))
      throw ownedByAnother('PARTITION_NOT_EXIST', id, partition.space)
    if (partition !== null) return partition
    const reason = lifecycle.failure?.message ?? 'it is being opened or removed'
    throw new CodedError('PARTITION_IS_INVALID', `partition ${id}: ${reason}`, {retryable: true})
  }

  onLeadership(listener: PartitionListener): () => void {
    this.#leadershipListeners.add(listener)
    return () => this.#leadershipListeners.delete(listener)
  }

  /** Calls the listener when the set of ids or `deletedFile` has changed. */
  onChange(listener: () => void): () => void {
    this.#changeListeners.add(listener)
    return () => this.#changeListeners.delete(listener)
  }

  /** Succeeds if the partition of this space already exists. Errors: PARTITION_EXIST if it belongs to another space. */
  create(id: PartitionId, space: Space): Promise<void> {
    return this.#add(id, space, (lifecycle) => lifecycle.create(space))
  }

  /** As `create`, with the documents of a backup. Any other operation on the partition cancels it. */
  restore({partitionId: id, space, ...from}: PsRequest<'restorePartition'>, signal: AbortSignal): Promise<void> {
    const begin = (stopping: AbortSignal) => stateFrom(this.host, from, AbortSignal.any([signal, stopping]))
    return this.#add(id, space, (lifecycle) => lifecycle.create(space, begin))
  }

  /** Creates an empty replica for an existing group; it is a learner until the group promotes it. */
  join(request: PsRequest<'joinPartition'>): Promise<void> {
    return this.#add(request.partitionId, request.space, (lifecycle) => lifecycle.join(request))
  }

  /** Like `PartitionReplica.changeMembers`, but also works on a full disk, because replicas are moved off it by membership changes. */
  async changeMembers({partitionId: id, owner, from, changes}: PsRequest<'changeMembers'>): Promise<void> {
    await this.maintenance.reserve.release().catch(() => {})
    await this.get(id, owner).changeMembers(from, changes)
  }

  /**
   * Moves a replica that has left its group into quarantine and returns its directory; null if there is none. Errors:
   * GUARD_FAILED if a later change created the replica.
   */
  retire({partitionId: id, owner, change, reason}: PsRequest<'retireReplica'>): Promise<string | null> {
    return this.#asOwner(id, owner, async (lifecycle) => {
      const joinedBy = await lifecycle.files.joinedBy()
      if (joinedBy > change) {
        throw new CodedError(
          'GUARD_FAILED',
          `the replica of partition ${id} on this node belongs to change ${joinedBy}, which is later than change ${change}`,
          {facts: {joinedBy}},
        )
      }
      return lifecycle.quarantine(reason)
    })
  }

  /**
   * Returns what the partition's log has lost and, if `accept` is set, opens the partition without it. Errors: GUARD_FAILED if
   * nothing is lost or several other servers have the partition.
   */
  async salvage(id: PartitionId, accept: boolean, owner?: SpaceIdentity): Promise<LogLoss> {
    // Checked outside the partition's turn, so that a refused request does not cancel a restore from another replica.
    const loss = await (this.#lifecycles.get(id) ?? this.#newLifecycle(id)).logLoss()
    if (!accept) return loss
    return this.#asOwner(id, owner, (lifecycle) => lifecycle.salvage())
  }

  /** Implements the rpc `beginAnew`; returns the number of documents. */
  beginAnew(request: PsRequest<'beginAnew'>): Promise<number> {
    return this.#add(request.partitionId, request.space, (lifecycle) => lifecycle.beginAnew(request))
  }

  /** Implements the rpc `leadAlone`; returns the number of documents. */
  leadAlone({partitionId: id, space}: PsRequest<'leadAlone'>): Promise<number> {
    return this.#asOwner(id, space, (lifecycle) => lifecycle.leadAlone(space))
  }

  /** Moves the orphans that the metadata lists on other nodes into quarantine. */
  async settleOrphans(): Promise<void> {
    for (const {id} of this.#orphans) {
      try {
        const members = await this.host.membersOf(id)
        if (members.length === 0 || members.includes(this.host.nodeId)) continue
        await this.#inTurn(id, async (lifecycle) => {
          await lifecycle.quarantine(`the metadata lists the partition on other nodes: ${members.join(', ')}`)
          this.#forget(id)
        })
      } catch (thrown) {
        this.host.env.log.warn('ps.orphan.unsettled', {partitionId: id, error: toCodedError(thrown).message})
      }
    }
  }

  /** Implements the rpc `rebuildReplica`. */
  rebuild({partitionId: id, owner, donors}: PsRequest<'rebuildReplica'>): Promise<void> {
    return this.#asOwner(id, owner, (lifecycle) => lifecycle.rebuild(donors))
  }

  /** Implements the rpc `shelveReplica`. */
  shelve(request: PsRequest<'shelveReplica'>): Promise<void> {
    return this.#asOwner(request.partitionId, request.space, (lifecycle) => lifecycle.shelve(request))
  }

  /** Returns all replicas in quarantine on this node, including those of earlier runs. */
  quarantined(): Promise<QuarantinedReplica[]> {
    return listQuarantined(this.host.env.disk, this.host.config.global.data)
  }

  diskUsage(): Promise<PartitionBytes[]> {
    const {env, config, sharedLog} = this.host
    return diskUsage(env.disk, config.global.data, (id) => sharedLog.group(id).bytes)
  }

  /** Implements the rpc `deletePartition`. */
  remove(request: PsRequest<'deletePartition'>): Promise<void> {
    return this.#inTurn(request.partitionId, (lifecycle) =>
      removeReplica(this.host, lifecycle, request).finally(() => this.#forgetEmpty(lifecycle)),
    )
  }

  /** Returns the replicas on disk that are not open, and why. */
  async unopened(): Promise<UnopenedReplica[]> {
    const {env, config, nodeId} = this.host
    const found: UnopenedReplica[] = []
    for (const id of await partitionsOnDisk(env.disk, config.global.data)) {
      const lifecycle = this.#lifecycles.get(id)
      if (lifecycle?.partition != null) continue
      const files = this.#filesOf(id)
      if (await files.isDiscarded()) continue
      const reason =
        lifecycle === undefined
          ? `the metadata did not list it on node ${nodeId} when the server started`
          : (lifecycle.failure?.message ?? 'it is being opened or removed')
      found.push({partition_id: id, directory: files.data, reason, needs_restart: lifecycle === undefined})
    }
    return found
  }

  info(ids: readonly PartitionId[], detail: boolean): PartitionInfo[] {
    return (ids.length === 0 ? this.ids() : ids).map((id) => {
      try {
        return this.get(id).info(detail)
      } catch (thrown) {
        return invalidInfo(id, this.host.nodeId, toCodedError(thrown).message)
      }
    })
  }

  #reopen(id: PartitionId): Promise<void> {
    const lifecycle = this.#lifecycle(id)
    return lifecycle.reopen(() => this.#lifecycles.get(id) === lifecycle)
  }

  /** Completes a removal that a crash interrupted. */
  async #finish(id: PartitionId, work: () => Promise<unknown>): Promise<void> {
    try {
      await work()
    } catch (thrown) {
      this.host.env.log.error('partition.removal.failed', {partitionId: id, error: String(thrown)})
    }
  }

  #lifecycle(id: PartitionId): ReplicaLifecycle {
    return this.#lifecycles.getOrInsertComputed(id, () => this.#newLifecycle(id))
  }

  #newLifecycle(id: PartitionId): ReplicaLifecycle {
    const listener: LifecycleListener = {
      begun: () => this.#changed(),
      cleared: () => {
        this.#orphans = this.#orphans.filter((orphan) => orphan.id !== id)
      },
      converted: () => {
        if (this.#lifecycles.has(id)) void this.#reopen(id)
      },
      leadershipChanged: (partition) => {
        for (const listener of this.#leadershipListeners) listener(partition)
      },
    }
    return new ReplicaLifecycle(this.#filesOf(id), this.host, listener, this.#stop.signal)
  }

  /** Runs `task` in the partition's turn. If the lifecycle was removed while the task waited, it runs on a new one. */
  #inTurn<T>(id: PartitionId, task: Task<T>): Promise<T> {
    const lifecycle = this.#lifecycle(id)
    return lifecycle.inTurn(() => (this.#lifecycles.get(id) === lifecycle ? task(lifecycle) : this.#inTurn(id, task)))
  }

  /** As `#inTurn`. Errors: PARTITION_EXIST if the replica belongs to another space than `meant`. */
  #asOwner<T>(id: PartitionId, meant: SpaceIdentity | undefined, task: Task<T>): Promise<T> {
    return this.#inTurn(id, async (lifecycle) => {
      try {
        const owner = await lifecycle.owner()
        if (owner !== null && !isSameSpace(owner, meant ?? owner)) throw ownedByAnother('PARTITION_EXIST', id, owner)
        return await task(lifecycle)
      } finally {
        this.#forgetEmpty(lifecycle)
      }
    })
  }

  /** As `#asOwner`, for a new replica. */
  #add<T>(id: PartitionId, space: Space, task: Task<T>): Promise<T> {
    this.#heldIds.noteSpace(space)
    return this.#asOwner(id, space, (lifecycle) => this.#ownFiles.assertWhole().then(() => task(lifecycle)))
  }

  #forgetEmpty(lifecycle: ReplicaLifecycle): void {
    if (lifecycle.isEmpty) this.#forget(lifecycle.id)
  }

  #forget(id: PartitionId): void {
    this.#lifecycles.delete(id)
    this.#changed()
  }

  #changed(): void {
    for (const listener of this.#changeListeners) listener()
  }
}
