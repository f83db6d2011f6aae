import type {BuildOptions} from '../../engine/engine.js'
import type {NodeId, PartitionId} from '../../entity/ids.js'
import type {Partition as PartitionRecord} from '../../entity/partition.js'
import type {PartitionInfo} from '../../entity/report.js'
import {sentence} from '../../entity/sentence.js'
import type {Space, SpaceConfig} from '../../entity/space.js'
import type {Log} from '../../env/log.js'
import type {Address} from '../../env/net/network.js'
import {orAborted} from '../../env/tasks/or-aborted.js'
import {withTimeout} from '../../env/tasks/with-timeout.js'
import {assert} from '../../errors/assert.js'
import {CodedError, dataCorrupt, refused} from '../../errors/coded-error.js'
import {type MemberChange, type Membership, membershipsEqual} from '../../raft/membership.js'
import type {RaftReport} from '../../raft/status.js'
import type {GroupLog} from '../../raftstore/log.js'
import type {Leadership} from '../../raftstore/state-machine.js'
import type {PsRequest, PsResponse} from '../../rpc/ps-api.js'
import type {ReplicaReport} from '../../rpc/ps-messages.js'
import type {PartitionReads} from '../calls/partition-reads.js'
import {PartitionWrites, replacedError} from '../calls/partition-writes.js'
import {ReadFreshness} from '../calls/read-freshness.js'
import {Checkpoints} from '../checkpoint/checkpoints.js'
import {beginLog, emptyState} from '../checkpoint/partition-backup.js'
import {SharedCheckpoints} from '../checkpoint/shared-checkpoints.js'
import {withFilesLeft} from '../server/files-left.js'
import {assertDiskRoom} from '../server/resources.js'
import {FollowerProgress} from './log-progress.js'
import type {PartitionFiles} from './partition-files.js'
import {partitionInfo} from './partition-info.js'
import {noteDamage, type OpenPartition, openPartition, type PartitionHost} from './partition-opening.js'
import {leaderRecord, replicaReport} from './replica-report.js'
import {ReplicaSettings} from './replica-settings.js'

/** A stop waits this long for the last checkpoint. Without it, the next start replays the log. */
const closeWaitMs = 5_000
/** The time between two log events about a replay. */
const replayNoteMs = 5_000
/**
 * A leader that cannot take writes tries this often to transfer leadership, because the other replicas may have been too
 * busy. If all servers are full, leadership rotates at this interval.
 */
const resignEveryMs = 15_000

/** A replica of a partition: it opens and closes its parts, and checks whether it may serve a request. */
export class PartitionReplica {
  readonly settings: ReplicaSettings
  readonly writes: PartitionWrites
  readonly checkpoints: SharedCheckpoints
  readonly #events: Log
  readonly #ownCheckpoints: Checkpoints
  readonly #log: GroupLog
  #open: OpenPartition | null = null
  #stopping: Promise<void> | null = null
  #closed: Promise<void> = Promise.resolve()
  /** Set when a newer state from another server is on disk. */
  #superseded: Error | null = null
  #replayNotedAt = -Infinity
  #resignedAt = -Infinity
  readonly #freshness: ReadFreshness
  readonly #followers = new FollowerProgress()
  #silentMembers: readonly NodeId[] = []
  /** The files that an open partition always has. */
  #neededFiles: readonly string[] = []
  /** One of them that somebody has deleted. */
  #deletedFile: string | null = null

  constructor(
    readonly id: PartitionId,
    private readonly host: PartitionHost,
    readonly files: PartitionFiles,
  ) {
    this.#events = host.env.log.child({partitionId: id})
    this.#ownCheckpoints = new Checkpoints(host.env, files.checkpoints)
    this.#log = host.sharedLog.group(id)
    this.#freshness = new ReadFreshness(id, host)
    this.settings = new ReplicaSettings(files, host, this.#events)
    const parts = {id, env: host.env, opened: () => this.#opened(), assertLeader: () => this.assertLeader()}
    this.writes = new PartitionWrites({...parts, settings: this.settings, deletedFile: () => this.#deletedFile})
    this.checkpoints = new SharedCheckpoints({...parts, checkpoints: this.#ownCheckpoints})
  }

  /** Writes the first checkpoint, by default an empty engine at index 0, from which a complete log can be replayed. */
  async initialise(space: Space, membership: Membership, first = emptyState): Promise<void> {
    const {appliedIndex, nextDocid, documents, term, bytes} = first
    await this.files.makeData()
    await beginLog(this.#log, first)
    if (bytes > 0) await assertDiskRoom(this.host.env.disk, this.files.data, bytes)
    const image = {appliedIndex, nextDocid, documents, space, term, membership}
    await this.#ownCheckpoints.write(async (directory) => {
      const written = await first.writeEngine(directory)
      const {files, ...advanced} = (await first.advance?.(directory)) ?? {files: written}
      return {image: {...image, ...advanced}, files}
    })
    await this.files.writeSpace(space)
  }

  /**
   * `lostThrough` is the last entry that the log has lost; only a state that includes it is opened. `isAlone`: this node is the
   * only member from now on, whatever the state says.
   */
  async start({lostThrough = 0, isAlone = false} = {}): Promise<void> {
    assert(this.#open === null, 'a partition is started once')
    const {clock} = this.host.env
    const startedAt = clock.nowMs()
    await this.settings.load()
    const parts = {
      id: this.id,
      host: this.host,
      files: this.files,
      checkpoints: this.#ownCheckpoints,
      log: this.#log,
      events: this.#events,
      lostThrough,
      isAlone,
      checkpoint: async () => this.flush(),
      renew: () => this.#opened().checkpointing.renew(),
      superseded: () => {
        this.#superseded = new Error('a newer state came from another server')
      },
    }
    const files = this.host.env.disk.openFiles()
    const {source, restoredIndex, ...open} = await withFilesLeft(files, () => openPartition(parts))
    this.#open = open
    // The settings may have changed while the server was down. The replica serves without waiting for them.
    void this.followSettings(this.host.settingsOf?.(open.state.space))
    this.#neededFiles = await this.files.needed()
    this.#events.info('partition.started', {
      source,
      restoredIndex,
      appliedIndex: open.state.appliedIndex,
      documents: open.state.engine.status().documents,
      ms: Math.round(clock.nowMs() - startedAt),
    })
  }

  /** As `ReplicaSettings.follow`, for a read that has just begun. */
  followSettings(reading: Promise<SpaceConfig | null> | undefined): Promise<void> {
    return this.settings.follow(async () => {
      const current = await reading
      return this.stopped ? null : (current ?? null)
    })
  }

  /**
   * Refuses new requests, waits for running ones, takes a last checkpoint if the state is sound, and cancels builds. It
   * waits only for a limited time; `closed` resolves when the engine is closed. `isDiscarded`: the files are about to be
   * removed. Idempotent.
   */
  stop({isDiscarded = false} = {}): Promise<void> {
    this.#stopping ??= this.#stop(isDiscarded)
    return this.#stopping
  }

  /** Resolves when the stopped partition no longer uses its files. */
  get closed(): Promise<void> {
    return this.#closed
  }

  async #stop(isDiscarded: boolean): Promise<void> {
    const open = this.#open
    if (open === null) return
    this.host.raft.remove(this.id)
    open.snapshots.stop()
    open.room.close()
    open.indexing.close()
    const isIdle = open.checkpointing.close()
    await open.replica.stop()
    open.reads.close()
    this.#closed = isIdle.then(() => this.#close(open, isDiscarded))
    await withTimeout(this.host.env, closeWaitMs, (late) => orAborted(this.#closed, late)).catch(() =>
      this.#events.warn('partition.stop.abandoned', {waitedMs: closeWaitMs}),
    )
  }

  async #close(open: OpenPartition, isDiscarded: boolean): Promise<void> {
    const {state} = open
    const failed = (thrown: unknown) => this.#events.error('partition.stop.failed', {error: String(thrown)})
    if (!isDiscarded && this.failure === null) await this.#stopCleanly(open).catch(failed)
    if (!isDiscarded) await noteDamage(state.failure, this.files, this.#events)
    await state.engine.close().catch(failed)
  }

  /** If this fails, the next start replays the log. */
  async #stopCleanly({checkpointing}: OpenPartition): Promise<void> {
    const {disk, failpoints} = this.host.env
    if (!(await disk.exists(this.files.data))) throw new Error(`${this.files.data} was deleted`)
    const appliedIndex = await checkpointing.checkpointLast()
    await failpoints.hit('partition.clean.before')
    await this.files.markStopped({appliedIndex})
    await failpoints.hit('partition.clean.after')
    this.#events.info('partition.stopped', {appliedIndex})
  }

  /** The reason why the state can no longer be trusted; null while it can. */
  get failure(): Error | null {
    return this.ownFailure ?? this.#superseded
  }

  /** As `failure`, unless a newer state is the only reason. */
  get ownFailure(): Error | null {
    return this.#open?.state.failure ?? this.#open?.replica.failure ?? null
  }

  get checkpointFailure(): Error | null {
    return this.#open?.checkpointing.lastFailure ?? null
  }

  /** The members that did not answer this leader at the last tick. */
  get silentMembers(): readonly NodeId[] {
    return this.#silentMembers
  }

  /** Whether this object has stopped serving. */
  get stopped(): boolean {
    return this.#open === null || this.#stopping !== null || this.failure !== null
  }

  get space(): Space {
    return this.#opened().state.space
  }

  get appliedIndex(): number {
    return this.#opened().state.appliedIndex
  }

  get reads(): PartitionReads {
    return this.#opened().reads
  }

  /** Whether it has applied everything that was acknowledged before its start. */
  get hasCaughtUp(): boolean {
    return this.#open?.replica.hasCaughtUp ?? false
  }

  /** As `RaftReplica.isHoldingChange`. */
  get isHoldingChange(): boolean {
    return this.#open?.replica.isHoldingChange ?? false
  }

  /** As `RaftReplica.isHoldingVote`. */
  get isHoldingVote(): boolean {
    return this.#open?.replica.isHoldingVote ?? false
  }

  /** 0 while the replica is not open. */
  get term(): number {
    return this.#open?.replica.leadership.term ?? 0
  }

  get leadership(): Leadership {
    return this.#opened().replica.leadership
  }

  get isLeader(): boolean {
    return this.#opened().replica.isLeader
  }

  /**
   * Transfers leadership if this node leads. Resolves when another member leads, if no other could, or when the signal
   * is aborted.
   */
  async stepDown(signal: AbortSignal): Promise<void> {
    const {replica} = this.#opened()
    const target = replica.transfer.target()
    if (replica.isLeader && target !== null) await replica.transfer.complete(target, signal)
  }

  /**
   * Transfers leadership to the given voter, or to the one with the longest log; resolves with the new leader. Errors:
   * PARTITION_NOT_LEADER, PARTITION_NO_LEADER; GUARD_FAILED if the target cannot lead; TIMEOUT with outcome `unknown`.
   */
  async transferLeadership(to: NodeId | null, signal: AbortSignal): Promise<NodeId> {
    this.assertLeader()
    const {replica} = this.#opened()
    const target = to ?? replica.transfer.target()
    if (target === null) throw refused(sentence`partition ${this.id}: no other replica is up that could become leader`)
    if (target === this.host.nodeId) return target
    const leader = await replica.transfer.complete(target, signal)
    if (leader !== null) return leader
    throw new CodedError('TIMEOUT', `partition ${this.id}: node ${target} has not become leader yet`, {
      outcome: 'unknown',
      retryable: true,
    })
  }

  /** Errors: PARTITION_IS_CLOSED. */
  report(): ReplicaReport {
    const report = replicaReport(this.#opened().replica.report(), this.host.config.ps.raft_diff_count)
    return {...report, isMarked: this.settings.isMarked}
  }

  /**
   * Proposes a membership change, on condition that the membership is still `from`; resolves when it is in the log. Errors: those
   * of the replica; GUARD_FAILED if it is not.
   */
  async changeMembers(from: Membership, changes: readonly MemberChange[]): Promise<void> {
    this.assertLeader()
    const {replica} = this.#opened()
    const [change] = changes
    if (!membershipsEqual(replica.report().membership, from) || change === undefined) {
      throw new CodedError('GUARD_FAILED', `the replicas of partition ${this.id} have changed in the meantime`, {
        retryable: true,
      })
    }
    await replica.changeMembership(
      changes.length === 1 ? {kind: 'one', change} : {kind: 'joint', changes, autoLeave: true},
    )
  }

  onLeadership(listener: (leadership: Leadership) => void): () => void {
    return this.#opened().replica.onLeadership(listener)
  }

  /**
   * For a read on the leader: resolves when it sees everything that was acknowledged before the call, and the log up to
   * `atLeast`, which another replica may have shown already. Errors: those of the replica.
   */
  async readBarrier(atLeast: number): Promise<void> {
    const {replica, state} = this.#opened()
    await replica.readBarrier('acknowledged')
    if (state.appliedIndex < atLeast) await replica.readBarrier()
  }

  /** The last log entry whose effects a read may see at this time. */
  get visibleIndex(): number {
    return this.#opened().state.visibleIndex
  }

  /** As `ReadFreshness.require`. */
  freshEnough(atLeast: number): Promise<unknown> | null {
    return this.#freshness.require(this.#opened(), atLeast)
  }

  /** Lets another replica lead, because this one cannot take writes. */
  resign(reason: string): void {
    const now = this.host.env.clock.nowMs()
    if (this.failure !== null || now - this.#resignedAt < resignEveryMs) return
    if (!this.isLeader) return
    this.#resignedAt = now
    this.#events.info('partition.leader.resigned', {reason})
    this.#opened().replica.resign()
  }

  /** Errors: PARTITION_NOT_LEADER with the current leader; PARTITION_NO_LEADER. */
  assertLeader(): void {
    const {leader} = this.leadership
    if (leader === null) throw new CodedError('PARTITION_NO_LEADER', `partition ${this.id}`, {retryable: true})
    if (leader !== this.host.nodeId)
      throw new CodedError('PARTITION_NOT_LEADER', `partition ${this.id}, ask node ${leader}`, {facts: {leader}})
  }

  copyDocuments(request: PsRequest<'copyDocuments'>, signal: AbortSignal): Promise<PsResponse<'copyDocuments'>> {
    this.assertLeader()
    return this.#opened().copying.copy(request, signal)
  }

  /** Throws PARTITION_IS_CLOSED if the partition is sealed or replaced by a repartitioning, or is a target that does not serve yet. */
  assertServing(): void {
    if (!this.#opened().state.takesWrites) throw replacedError(this.id)
  }

  flush(): Promise<void> {
    return this.#opened().checkpointing.checkpoint()
  }

  buildIndex(options: BuildOptions): Promise<void> {
    return this.#opened().indexing.build(options)
  }

  /** Fetches a checkpoint from the leader; it is installed when raft requires it. */
  takeCheckpoint(index: number, from: Address, signal: AbortSignal): Promise<void> {
    return this.#opened().snapshots.take(index, from, signal)
  }

  /** To be called every second. */
  tick(): void {
    if (this.#open === null || this.stopped) return
    this.#noteReplay(this.#open)
    this.#freshness.isStalled(this.#open)
    const [report, nowMs] = [this.#open.replica.report(), this.host.env.clock.nowMs()]
    this.#open.confirmation.note(report, nowMs)
    this.#followers.stalled(report, nowMs)
    this.#silentMembers = report.members.filter(({isSilent}) => isSilent).map(({node}) => node)
    this.#stepDownIfCutOff(this.#open, report)
    this.checkpoints.endLoans()
  }

  /**
   * Heartbeats have their own port, so a leader keeps its leadership even if its replication port is blocked. It steps down instead
   * of transferring leadership, because a transfer would wait for a reply on that port.
   */
  #stepDownIfCutOff({replica, confirmation}: OpenPartition, {members, membership: {voters}}: RaftReport): void {
    const cut = members
      .filter(({node, isSilent}) => !isSilent && confirmation.missing.includes(node))
      .map(({node}) => node)
      .filter((node) => this.host.raft.replicatesOneWay(node))
    if (cut.length * 2 <= voters.length) return
    this.#events.warn('partition.leader.resigned', {reason: `entries travel only one way to nodes ${cut.join(', ')}`})
    replica.stepDown()
  }

  /** As `PartitionCheckpointing.tick`. */
  checkpointIfDue(isPinning: boolean): Promise<void> | null {
    const open = this.#maintained()
    // Entries that are not applied cannot be released, so checkpoints would be repeated without effect.
    return open?.checkpointing.tick(isPinning && this.#log.firstIndex <= open.state.appliedIndex) ?? null
  }

  /** As `PartitionIndexing.tick`. */
  buildIfDue(): Promise<void> | null {
    return this.#maintained()?.indexing.tick(this.settings.refreshIntervalMs(this.space)) ?? null
  }

  get awaitsPause(): boolean {
    return this.#maintained()?.indexing.awaitsPause === true
  }

  /** Whether it could serve at once if it became the leader. */
  get isFitToLead(): boolean {
    const open = this.#maintained()
    return open?.replica.hasCaughtUp === true && !this.#freshness.isStalled(open)
  }

  /** Null while background work is impossible: after a stop, or after files were deleted, because the work would need new ones. */
  #maintained(): OpenPartition | null {
    return this.stopped || this.#deletedFile !== null ? null : this.#open
  }

  /** Logs the progress of a long replay. */
  #noteReplay({replica, state}: OpenPartition): void {
    const nowMs = this.host.env.clock.nowMs()
    if (replica.hasCaughtUp || nowMs - this.#replayNotedAt < replayNoteMs) return
    this.#replayNotedAt = nowMs
    this.#events.info('partition.replaying', {appliedIndex: state.appliedIndex, lastIndex: replica.report().lastIndex})
  }

  /**
   * Detects that a file of the partition was deleted; `ofServer` is a deleted file that all partitions need. The process still has
   * such files open and keeps answering, but their data is lost when it stops.
   */
  async checkFiles(ofServer: string | null): Promise<void> {
    const deleted = ofServer ?? (await this.files.firstMissing(this.#neededFiles))
    if (this.stopped) return
    const isKnown = deleted === this.#deletedFile
    this.#deletedFile = deleted
    if (deleted !== null) this.resign('its files were deleted')
    if (isKnown) return
    if (deleted === null) this.#events.info('partition.files.back')
    else this.#events.error('partition.files.deleted', {path: deleted})
  }

  /**
   * Returns the record that the master needs about a partition that this node leads: its members, the term, and which
   * members keep up; null if this node does not lead. Only with `raft_consistent` do readers need to know which members
   * keep up.
   */
  record(): PartitionRecord | null {
    if (this.stopped || !this.isLeader) return null
    const listed = this.space.partitions.find(({id}) => id === this.id)
    if (listed === undefined) return null
    return leaderRecord(listed, this.#opened().replica.report(), this.host.config, this.settings.exhausted)
  }

  get documents(): number {
    return this.#opened().state.engine.status().documents
  }

  info(detail: boolean): PartitionInfo {
    const diffMax = this.host.config.ps.raft_diff_count
    const opened = partitionInfo(this.id, this.#opened(), {diffMax, detailPath: detail ? this.files.root : null})
    const {backedUpBytes} = this.checkpoints
    const isStalled = this.#freshness.isStalled(this.#opened())
    const notFollowing = this.#followers.stalled(this.#opened().replica.report(), this.host.env.clock.nowMs())
    const info = {
      ...opened,
      ...(notFollowing.length === 0 ? {} : {not_following: notFollowing}),
      ...(backedUpBytes === null ? {} : {backup_bytes: backedUpBytes}),
      ...(isStalled ? {stalled: true as const} : {}),
      ...(this.settings.isMarked ? {marked: true as const} : {}),
    }
    return this.#deletedFile === null ? info : {...info, color: 'red', error: deletedWhileOpen(this.#deletedFile)}
  }

  #opened(): OpenPartition {
    if (this.#open === null || this.#stopping !== null)
      throw new CodedError('PARTITION_IS_CLOSED', `partition ${this.id}`, {retryable: true})
    if (this.failure !== null) throw new CodedError('PARTITION_IS_INVALID', this.failure.message, {retryable: true})
    return this.#open
  }
}

function deletedWhileOpen(path: string): string {
  const detail = `${path} was deleted while the server was running; the documents can be read until it stops`
  return dataCorrupt(detail).message
}
