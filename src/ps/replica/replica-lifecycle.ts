/**
 * The lifecycle of one partition on this node. Its operations run one after the other: create, open, retry, quarantine
 * and remove.
 *
 * - If the partition cannot be opened or its state fails, the failure is recorded, and opening is retried with
 *   back-off. If all its images are damaged, it takes one from another member (`recovery/restore-from-peer.ts`).
 * - Data of version 0.3 or earlier is converted in the background before it is opened (`conversion/`).
 * - Creation and removal are atomic: a mark is on disk while either is in progress, and the next start removes a
 *   partition that has the mark.
 * - A restore from a peer may take long, so any other operation on the partition cancels it instead of waiting.
 */

import {join} from 'node:path'
import type {NodeId, PartitionId} from '../../entity/ids.js'
import type {QuarantinedReplica} from '../../entity/report.js'
import {sentence} from '../../entity/sentence.js'
import {identityOf, type Space} from '../../entity/space.js'
import {isDamage} from '../../env/files/sealed-file.js'
import {Turns} from '../../env/tasks/turns.js'
import {withTimeout} from '../../env/tasks/with-timeout.js'
import {CodedError, dataCorrupt, paramError, refused, toCodedError} from '../../errors/coded-error.js'
import {type Membership, membershipOf} from '../../raft/membership.js'
import type {PsRequest} from '../../rpc/ps-api.js'
import type {LogLoss} from '../../rpc/ps-messages.js'
import {Checkpoints} from '../checkpoint/checkpoints.js'
import type {FirstState} from '../checkpoint/partition-backup.js'
import {type ConvertedReplica, ReplicaConversion} from '../conversion/replica-conversion.js'
import {acceptLoss, type DamagedReplicaParts, lossFor, noteCutLog, repairLogLoss} from '../recovery/log-loss.js'
import {forgetLog, listQuarantined, quarantine} from '../recovery/quarantine.js'
import {firstStateIn} from '../recovery/quarantined-state.js'
import {restoreFromPeer} from '../recovery/restore-from-peer.js'
import {outdateShelved, shelvedCopy, unshelve} from '../recovery/shelved-replica.js'
import {isOutOfResources} from '../server/resources.js'
import type {Joining, PartitionFiles} from './partition-files.js'
import {firstMembership, type PartitionHost} from './partition-opening.js'
import {PartitionReplica} from './partition-replica.js'
import {storedOwner} from './replica-owner.js'

const retryFirstMs = 1_000
const retryMostMs = 60_000
const stepDownMs = 5_000

/** The notifications for the set of all partitions. */
export interface LifecycleListener {
  /** A new partition was created. */
  begun(): void
  /** The partition has left the data directory. */
  cleared(): void
  /** The conversion of old data has ended, so the partition should be opened at once. */
  converted(): void
  leadershipChanged(partition: PartitionReplica): void
}

/** Why the partition could not be opened, and when to retry. */
interface OpenFailure {
  readonly error: CodedError
  readonly attempts: number
  readonly retryAt: number
}

export class ReplicaLifecycle {
  readonly id: PartitionId
  /** The space that the metadata listed for the partition when the server started, or when it was undeleted. */
  listedSpace: Space | null = null
  readonly #turns = new Turns()
  readonly #conversion: ReplicaConversion | null
  #partition: PartitionReplica | null = null
  #failure: OpenFailure | null = null
  #isReopening = false
  /** The number of queued tasks. */
  #waiting = 0
  /** Ends a restore from a peer or from a backup. */
  #peerRestore: AbortController | null = null

  constructor(
    readonly files: PartitionFiles,
    private readonly host: PartitionHost,
    private readonly listener: LifecycleListener,
    /** Aborted when the node stops. */
    private readonly stopping: AbortSignal,
  ) {
    this.id = files.id
    const onEnd = () => {
      if (this.#failure !== null) this.#failure = {...this.#failure, retryAt: 0}
      listener.converted()
    }
    this.#conversion = host.conversions === undefined ? null : new ReplicaConversion(host.conversions, onEnd)
  }

  get isConverting(): boolean {
    return this.#conversion?.status != null
  }

  get partition(): PartitionReplica | null {
    return this.#partition
  }

  /** The last failure to open; null if there was none since the last success. */
  get failure(): CodedError | null {
    return this.#conversion?.status ?? this.#failure?.error ?? null
  }

  /** Whether there is neither a partition nor a failed one to retry. */
  get isEmpty(): boolean {
    return this.#partition === null && this.#failure === null
  }

  /** Whether the partition has failed and must be reopened at this time. */
  isDue(nowMs: number): boolean {
    return this.#partition?.failure != null || (this.#failure !== null && this.#failure.retryAt <= nowMs)
  }

  inTurn<T>(task: () => Promise<T>): Promise<T> {
    this.#waiting++
    this.#cancelPeerRestore()
    return this.#turns.run(() => {
      this.#waiting--
      return task()
    })
  }

  stop(): Promise<void> {
    return this.#turns.run(async () => {
      await this.#conversion?.cancel()
      await this.#partition?.stop()
    })
  }

  /** Opens a partition that is closed or has failed; a new failure is recorded, not thrown. */
  async reopen(isWanted: () => boolean): Promise<void> {
    if (this.#isReopening) return
    this.#isReopening = true
    const attempts = (this.#failure?.attempts ?? 0) + 1
    try {
      await this.#turns.run(() => this.#reopen(isWanted, attempts))
    } finally {
      this.#isReopening = false
    }
  }

  /**
   * Returns what the log has lost of the partition, for an operator to accept. Errors: GUARD_FAILED if nothing is lost, or if the
   * other replicas can restore this one.
   */
  async logLoss(): Promise<LogLoss> {
    const damage = this.host.damage?.of(this.id) ?? null
    if (damage !== null) return lossFor(this.#restoreParts(), damage)
    const facts = {isIntact: true}
    throw new CodedError('GUARD_FAILED', sentence`the log of partition ${this.id} has lost nothing`, {facts})
  }

  // The following methods must run in the partition's turn.

  /** The space that the replica belongs to; null if there is no replica, or its owner is unknown. */
  async owner(): Promise<Space | null> {
    if (this.#partition?.stopped === false) return this.#partition.space
    if (await this.files.isDiscarded()) return null
    return (await storedOwner(this.files)) ?? this.listedSpace
  }

  /** `begin` provides the first state of the new replica, which is empty by default. */
  async create(space: Space, begin?: (signal: AbortSignal) => Promise<FirstState>): Promise<void> {
    const {id, files, host} = this
    if (await files.isDiscarded()) await this.removeFiles()
    if (this.#partition !== null || (await files.hasSpace())) {
      if (this.#partition === null) await this.#open()
      return
    }
    const leftover = host.sharedLog.group(id).lastIndex > 0 || (await host.env.disk.exists(files.data))
    if (leftover)
      throw new CodedError(
        'PARTITION_EXIST',
        `this node already has data or a log of partition ${id}, but its meta.txt is missing`,
      )
    const membership = firstMembership(id, space, host.nodeId)
    if (begin === undefined) await this.#begin(space, membership, null)
    else await this.#restoring(async (signal) => this.#begin(space, membership, null, await begin(signal), signal))
  }

  /**
   * Creates an empty replica for an existing group. A replica from an earlier membership goes into quarantine; one that
   * this change or a later one created is kept.
   */
  async join({space, voters, change, joinPoint}: PsRequest<'joinPartition'>): Promise<void> {
    const {files} = this
    if (await files.isDiscarded()) await this.removeFiles()
    if ((await files.hasSpace()) && (await files.joinedBy()) >= change) {
      // The earlier request may have had the join point of a deposed leader.
      if ((joinPoint?.term ?? 0) > this.host.sharedLog.group(this.id).hardState.term) {
        await files.writeJoined({change: await files.joinedBy(), joinPoint})
        await this.#close()
      }
      if (this.#partition === null) await this.#openAgain()
      return
    }
    await this.quarantine(`replica change ${change} starts with an empty replica on this node`)
    await this.#begin(space, membershipOf(voters, [this.host.nodeId]), {change, joinPoint})
  }

  /**
   * Recreates the partition with this node as its only member; returns the number of documents. Errors: GUARD_FAILED if the present
   * replica has documents; those of `firstStateIn`.
   */
  async beginAnew({space, directory, term}: PsRequest<'beginAnew'>): Promise<number> {
    const {id, host} = this
    const {env, sharedLog} = host
    const documents = this.#partition?.documents ?? 0
    if (documents > 0) throw refused(sentence`node ${host.nodeId} serves partition ${id} with ${documents} documents`)
    const copies = await listQuarantined(env.disk, host.config.global.data)
    const copy = copies.find((each) => each.directory === directory && each.partition_id === id) ?? null
    if (directory !== null && copy === null) throw paramError(sentence`${directory} is not in quarantine`)
    const after = 1 + Math.max(term, sharedLog.group(id).hardState.term)
    const first = await firstStateIn(host, {copy, space, term: after})
    await this.quarantine('the partition began anew', directory)
    // Without files there was nothing to move, but there may be a log.
    await sharedLog.dropGroup(id)
    await this.#begin(space, firstMembership(id, space, host.nodeId), null, first)
    return this.#partition?.documents ?? 0
  }

  /**
   * Opens the replica as the only member of its group; returns the number of documents. Errors: GUARD_FAILED if the group has a
   * leader.
   */
  async leadAlone(space: Space): Promise<number> {
    const {leadership} = this.#partition ?? (await this.#open())
    if (leadership.leader !== null)
      throw refused(sentence`partition ${this.id} has a leader: node ${leadership.leader}`)
    await this.files.forgetJoinPoint()
    await this.#close()
    const partition = await this.#openAgain({isAlone: true})
    await partition.writes.updateSpace(space)
    // From this checkpoint on, the replica is alone after a restart as well.
    await partition.flush()
    // Earlier checkpoints would restore the former membership.
    const {checkpoints} = this.#restoreParts()
    for (const earlier of (await checkpoints.list()).slice(1)) await checkpoints.quarantine(earlier)
    return partition.info(false).doc_num
  }

  /** Moves the replica into quarantine and returns its directory there; null if there is none. The older copy `spared` is not evicted. */
  async quarantine(
    reason: string,
    spared: string | null = null,
    shelved?: QuarantinedReplica['shelved'],
  ): Promise<string | null> {
    const {disk} = this.host.env
    await this.#conversion?.cancel()
    this.#failure = null
    await this.#close()
    if (!(await disk.exists(this.files.meta)) && !(await disk.exists(this.files.data))) return null
    const directory = await quarantine(this.host, this.files, reason, spared, shelved)
    this.listener.cleared()
    return directory
  }

  /** Implements the rpc `shelveReplica`. Calls may arrive out of order, so the versions of the space decide. */
  async shelve({space, keptUntil: until}: PsRequest<'shelveReplica'>): Promise<void> {
    const {host, files} = this
    const {version} = space
    if (await files.isDiscarded()) return
    const copy = this.#partition === null ? await shelvedCopy(host, files) : null
    if (until !== undefined) {
      if ((this.listedSpace?.version ?? 0) > version) return
      if (copy !== null && !(await files.hasSpace())) return
      await this.quarantine(`space ${space.name} or one of its ranges was deleted`, null, {version, until})
    } else if ((await files.hasSpace()) || (copy?.shelved?.version ?? version) < version) {
      this.listedSpace = space
      await this.#reopen(() => true, 1)
      this.listener.begun()
      // A replica that stayed open while the metadata lacked its space has to report its leader again.
      if (this.#partition !== null) this.listener.leadershipChanged(this.#partition)
    }
  }

  /** Replaces the state by one of the donors'. The log and the vote stay. If that fails, the former state is opened again. */
  async rebuild(donors: readonly NodeId[]): Promise<void> {
    const {host} = this
    const partition = this.#partition
    if (partition === null) throw new CodedError('PARTITION_IS_CLOSED', `partition ${this.id}`)
    const parts = {
      ...this.#restoreParts(),
      owner: identityOf(partition.space),
      host: {...host, membersOf: async () => donors},
    }
    await withTimeout(host.env, stepDownMs, (late) => partition.stepDown(late))
    await this.#close()
    try {
      // None of the own checkpoints may be newer than the one that is fetched, or the start would prefer it.
      const [own] = await parts.checkpoints.list()
      await this.#restoring((signal) => restoreFromPeer(parts, signal, own?.appliedIndex))
    } finally {
      await this.#reopen(() => true, 1)
    }
  }

  /** Removes the partition, its log and its files. */
  async remove(): Promise<void> {
    await this.files.markDiscarded()
    await this.#close({isDiscarded: true})
    // A full disk may have interrupted its move to the shelf.
    const note = await this.files.readQuarantineNote().catch(() => null)
    if (note?.shelved !== undefined) await this.files.disk.remove(join(this.files.root, note.directory))
    await this.removeFiles()
    this.#failure = null
    this.listener.cleared()
  }

  /** Opens the partition without what its log has lost; returns what that is. Errors: GUARD_FAILED. */
  async salvage(): Promise<LogLoss> {
    const loss = await this.logLoss()
    const parts = this.#restoreParts()
    await this.#close()
    await this.files.forgetJoinPoint()
    await acceptLoss(parts, loss)
    // A clean stop whose checkpoint is gone would show the same loss again.
    await this.files.takeStop()
    await this.host.damage?.healed(this.id)
    parts.events.warn('partition.salvaged', {...loss})
    await this.#openAgain()
    return loss
  }

  /** After a failed join the term and vote stay in the log, because this node may have voted in the group before. */
  async removeFiles({isJoining = false} = {}): Promise<void> {
    const {env, sharedLog} = this.host
    const {failpoints} = env
    await this.#conversion?.cancel()
    await failpoints.hit('partition.remove.before')
    if (isJoining || (await this.files.wasJoining())) await forgetLog(sharedLog.group(this.id), sharedLog)
    else await sharedLog.dropGroup(this.id)
    await this.host.damage?.healed(this.id)
    await failpoints.hit('partition.remove.after')
    await this.files.removeAll()
  }

  /** Creates the partition atomically; its files must not exist yet. */
  async #begin(
    space: Space,
    membership: Membership,
    joining: Joining | null,
    first?: FirstState,
    signal = this.stopping,
  ): Promise<void> {
    const {id, files, host} = this
    const {failpoints} = host.env
    if (await isOutOfResources(host, files.root)) {
      throw new CodedError(
        'PARTITION_RESOURCE_EXHAUSTED',
        `node ${host.nodeId} has too little free memory or disk space for partition ${id}; see vearchctl doctor VC123`,
      )
    }
    const isJoining = joining !== null
    await outdateShelved(files)
    await files.markDiscarded({isJoining})
    // What an earlier replica has lost does not matter to a new one.
    await host.damage?.healed(id)
    const partition = new PartitionReplica(id, host, files)
    try {
      await failpoints.hit('partition.create.before')
      await partition.initialise(space, membership, first)
      if (first !== undefined) await this.#conversion?.run(this.#conversionParts(0), signal)
      if (joining !== null) await files.writeJoined(joining)
      await partition.start()
      await failpoints.hit('partition.create.after')
      await files.keep()
    } catch (thrown) {
      await partition.stop({isDiscarded: true})
      await partition.closed
      await this.removeFiles({isJoining})
      throw thrown
    }
    this.#install(partition)
    this.listener.begun()
  }

  async #reopen(isWanted: () => boolean, attempts: number): Promise<void> {
    if (this.stopping.aborted || !isWanted()) return
    if (this.#partition !== null && this.#partition.failure === null) return
    try {
      const failure = this.#partition?.failure ?? null
      await this.#close()
      await this.#openOrRestore(failure)
    } catch (thrown) {
      this.#noteFailure(thrown, attempts)
    }
  }

  /** Opens a partition that an operation has closed. A failure is recorded as well as thrown, so that the partition is retried. */
  #openAgain({isAlone = false} = {}): Promise<PartitionReplica> {
    return this.#open({isAlone}).catch((thrown: unknown) => {
      this.#noteFailure(thrown, 1)
      throw thrown
    })
  }

  #noteFailure(thrown: unknown, attempts: number): void {
    if (this.isConverting) return
    const {clock, log} = this.host.env
    const error = toCodedError(thrown)
    // After a full disk the partition is retried soon: an operator who has made room waits for it, and checking costs
    // nothing.
    const mostMs = error.errorName === 'PARTITION_RESOURCE_EXHAUSTED' ? retryFirstMs : retryMostMs
    const waitMs = Math.min(mostMs, retryFirstMs * 2 ** (attempts - 1))
    this.#failure = {error, attempts, retryAt: clock.nowMs() + waitMs}
    log.error('partition.open.failed', {partitionId: this.id, error: error.message, attempts, retryInMs: waitMs})
  }

  /**
   * If its images are rejected, the first attempt only fails, because the other members may not be reachable yet when a server
   * starts. A second rejection leads to a restore from a peer.
   */
  async #openOrRestore(failure: Error | null): Promise<void> {
    const wasRefused = this.#failure?.error.errorName === 'DATA_CORRUPT'
    try {
      await this.#open({mayFetch: wasRefused, failure})
    } catch (thrown) {
      const damagedEntry = Number(toCodedError(thrown).facts.entry ?? 0)
      if (damagedEntry > 0) await this.host.damage?.suspect()
      const isLogDamaged = this.host.damage?.of(this.id) != null
      if (!wasRefused || isLogDamaged || !isDamage(thrown) || !(await this.files.hasSpace())) throw thrown
      await this.#restoring((signal) => restoreFromPeer(this.#restoreParts(), signal, damagedEntry)).catch(
        (cause: unknown) => {
          const {detail} = toCodedError(thrown)
          const fault = `${detail}; restoring it from another replica failed: ${toCodedError(cause).detail}`
          const next = damagedEntry > 0 ? '. A restart of the server replaces the damaged log' : ''
          throw dataCorrupt(`${fault}${next}`)
        },
      )
      await this.#open()
    }
  }

  async #restoring<T>(task: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const restore = new AbortController()
    this.#peerRestore = restore
    if (this.#waiting > 0) this.#cancelPeerRestore()
    try {
      return await task(AbortSignal.any([this.stopping, restore.signal]))
    } finally {
      this.#peerRestore = null
    }
  }

  #restoreParts(): DamagedReplicaParts {
    const {id, host, files, listedSpace} = this
    return {
      id,
      ...(listedSpace === null ? {} : {owner: identityOf(listedSpace)}),
      host,
      files,
      checkpoints: new Checkpoints(host.env, files.checkpoints),
      log: host.sharedLog.group(id),
      events: host.env.log.child({partitionId: id}),
    }
  }

  #conversionParts(lostThrough: number): ConvertedReplica {
    const {env, openEngine} = this.host
    return {env, openEngine, lostThrough, ...this.#restoreParts()}
  }

  /** Starting a conversion does not count as a failed attempt. The next attempt follows when the conversion has ended. */
  async #assertConverted(lostThrough: number): Promise<void> {
    await this.#conversion?.assertDone(this.#conversionParts(lostThrough)).catch((thrown: unknown) => {
      const {error = toCodedError(thrown), attempts = 0} = this.#failure ?? {}
      if (this.isConverting) this.#failure = {error, attempts, retryAt: Number.POSITIVE_INFINITY}
      throw thrown
    })
  }

  #cancelPeerRestore(): void {
    this.#peerRestore?.abort(
      new CodedError('CANCELED', 'another operation on this partition has started', {retryable: true}),
    )
  }

  async #close(options: {readonly isDiscarded?: boolean} = {}): Promise<void> {
    const partition = this.#partition
    this.#partition = null
    await partition?.stop(options)
    await partition?.closed
  }

  /**
   * `mayFetch`: a replica whose log has lost something may ask the other members, which can take long. `isAlone`: it has no other
   * members any more. `failure` is why it has just been closed.
   */
  async #open({mayFetch = false, isAlone = false, failure = null as Error | null} = {}): Promise<PartitionReplica> {
    const {id, files, host} = this
    if (this.listedSpace !== null) await unshelve(host, files, this.listedSpace)
    const isThere = !(await files.isDiscarded()) && ((await files.hasSpace()) || (await this.#remake()))
    if (!isThere) {
      throw dataCorrupt(`the metadata lists partition ${id} on this node, but ${files.meta} contains no partition`)
    }
    if (this.isConverting) throw this.failure
    await this.#restoreParts().checkpoints.recover()
    if (host.damage !== undefined) await noteCutLog(this.#restoreParts(), host.damage, failure)
    const damage = host.damage?.of(id) ?? null
    const lostThrough =
      damage === null
        ? 0
        : await this.#restoring((signal) => repairLogLoss(this.#restoreParts(), damage, {mayFetch, signal}))
    const partition = new PartitionReplica(id, host, files)
    if (lostThrough === 0) await host.damage?.healed(id)
    await this.#assertConverted(lostThrough)
    await partition.start({lostThrough, isAlone})
    // The partition is repaired. If that cannot be persisted, the next start detects it again.
    await host.damage?.healed(id).catch((thrown: unknown) => {
      host.env.log.warn('partition.heal.unsaved', {partitionId: id, error: String(thrown)})
    })
    this.#install(partition)
    return partition
  }

  /**
   * Recreates files that were deleted while the server was stopped, if the log still has the partition. A complete log restores all
   * documents; otherwise they come from a remaining checkpoint, or from another member.
   */
  async #remake(): Promise<boolean> {
    const {id, files, host, listedSpace: space} = this
    const log = host.sharedLog.group(id)
    if (space === null || log.lastIndex === 0) return false
    const {checkpoints} = this.#restoreParts()
    await files.makeMeta()
    const isComplete = log.firstIndex === 1 && host.damage?.of(id) == null
    if (isComplete && (await checkpoints.list()).length === 0)
      await new PartitionReplica(id, host, files).initialise(space, firstMembership(id, space, host.nodeId))
    else await files.writeSpace(space)
    host.env.log.warn('partition.files.remade', {partitionId: id, isLogComplete: isComplete})
    return true
  }

  #install(partition: PartitionReplica): void {
    this.#partition = partition
    this.#failure = null
    const notify = () => {
      if (!partition.stopped) this.listener.leadershipChanged(partition)
    }
    partition.onLeadership(notify)
    notify()
  }
}
