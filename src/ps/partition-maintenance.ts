/**
 * The background work of a partition: checkpoints, and indexing the documents that its indexes do not cover yet.
 *
 * Only one task runs at a time, because an image that is copied while an engine rewrites its segments may not open. A
 * checkpoint precedes each index build, so that a crash during the build costs only a replay. Another one follows, so
 * that the build need not be repeated.
 */
import {type BuildOptions, currentStatus, type EngineStatus} from '../engine/engine.js'
import {type IndexDue, indexDue, isRested, isWasteful} from '../engine/index-policy.js'
import type {Space} from '../entity/space.js'
import type {Clock} from '../env/clock.js'
import type {Log} from '../env/log.js'
import {Turns} from '../env/turns.js'
import type {AppliedState} from '../raftstore/state-machine.js'
import {checkpointReason} from './checkpoint-policy.js'
import type {Checkpoints} from './checkpoints.js'
import type {PartitionStateMachine} from './partition-state-machine.js'

/** Pause after a failed task, which would most likely fail again at once. */
const retryMs = 60_000

export interface MaintenanceParts {
  readonly state: PartitionStateMachine
  readonly checkpoints: Checkpoints
  /** Returns the term and the membership at an applied index. */
  readonly appliedStateAt: (appliedIndex: number) => AppliedState
  /** Called when there is a checkpoint of the state at the index. */
  readonly checkpointed: (appliedIndex: number, appliedState: AppliedState) => void
  /**
   * This replica no longer needs the log up to this index. If it pins old segments of the log, all of that should be
   * released at once.
   */
  readonly release: (checkpointedIndex: number, isPinning: boolean) => Promise<void>
  readonly clock: Clock
  readonly events: Log
  /** Milliseconds between two automatic checkpoints of a partition that has changed. */
  readonly intervalMs: number
  /** Applied index of the newest checkpoint. */
  readonly checkpointedIndex: number
}

export class PartitionMaintenance {
  readonly #turns = new Turns()
  #checkpointedIndex: number
  /** Commands that were replayed since the checkpoint count as changes. */
  #checkpointedBytes = 0
  #checkpointedAt: number
  #policyCheckedAt = -Infinity
  #policyCheckedIndex = -1
  /**
   * The index policy need not be evaluated again at this applied index, because nothing has changed since its last
   * answer.
   */
  #settledIndex = -1
  #failedAt = -Infinity
  #policy: IndexPolicy | null = null
  #building = false
  /** Whether the older checkpoint still has the rows that the last build has freed. */
  #isOlderWasteful = false
  /** The last index build, with its checkpoints. */
  #lastBuild = {ms: 0, endedAt: 0, wasWasteful: false}
  #running: Promise<void> | null = null

  constructor(private readonly parts: MaintenanceParts) {
    this.#checkpointedIndex = parts.checkpointedIndex
    this.#checkpointedAt = parts.clock.nowMs()
  }

  /** Begins the next due task, if there is one and no other is running. */
  tick(refreshIntervalMs: number, isPinning: boolean): Promise<void> | null {
    if (this.#running !== null) return null
    const work = this.#due(refreshIntervalMs, isPinning)
    if (work === null) return null
    this.#running = work()
      .catch((thrown: unknown) => {
        this.#failedAt = this.parts.clock.nowMs()
        this.parts.events.error('partition.upkeep.failed', {error: String(thrown), retryInMs: retryMs})
      })
      .finally(() => {
        this.#running = null
      })
    return this.#running
  }

  /**
   * Makes a checkpoint, which is durable on return, and releases the log up to the older kept one. Does nothing if
   * nothing changed, or during an index build, which ends with a checkpoint; acknowledged writes are in the log anyway.
   */
  checkpoint(): Promise<void> {
    return this.#building ? Promise.resolve() : this.#turns.run(() => this.#checkpoint(false))
  }

  /** Makes a checkpoint even if nothing changed, because the last one was lost. */
  renew(): Promise<void> {
    return this.#turns.run(() => this.#checkpoint(true))
  }

  /** Runs `task` while neither a checkpoint nor an index build is running. */
  between<T>(task: () => Promise<T>): Promise<T> {
    return this.#turns.run(task)
  }

  /** Resolves when all documents that existed at the time of the call are indexed. */
  buildIndex(options: BuildOptions): Promise<void> {
    return this.#turns.run(async () => {
      const {state, checkpoints, events, clock} = this.parts
      await this.#checkpoint(false)
      // a build writes the indexed data anew
      const before = await currentStatus(state.engine)
      await checkpoints.assertRoom(before.bytesOnDisk)
      const startedAt = clock.nowMs()
      this.#settledIndex = -1
      events.info('partition.index.started', {documents: before.documents, ...options})
      this.#building = true
      try {
        await state.engine.buildIndex(options)
      } finally {
        this.#building = false
      }
      const {indexed} = state.engine.status()
      events.info('partition.index.built', {indexed, ms: Math.round(clock.nowMs() - startedAt)})
      await this.#checkpoint(true)
      this.#isOlderWasteful ||= isWasteful(before)
      const endedAt = clock.nowMs()
      this.#lastBuild = {ms: endedAt - startedAt, endedAt, wasWasteful: isWasteful(before)}
    })
  }

  /** Waits for the running task. */
  async idle(): Promise<void> {
    await this.#turns.run(() => Promise.resolve())
  }

  #due(refreshIntervalMs: number, isPinning: boolean): (() => Promise<void>) | null {
    const {state, clock, intervalMs} = this.parts
    const {appliedIndex, changedIndex} = state
    const now = clock.nowMs()
    if (now - this.#failedAt < retryMs) return null
    if (isPinning) return () => this.#turns.run(() => this.#unpin())
    if (changedIndex <= this.#checkpointedIndex) {
      if (this.#isOlderWasteful && now - this.#checkpointedAt >= intervalMs)
        return () => this.#turns.run(() => this.#removeOlder())
      if (appliedIndex === this.#settledIndex) return null
    }
    const status = state.engine.status()
    if (status.isOutdated) return () => this.buildIndex({rebuild: false, onlyStructure: true})
    if (now - this.#policyCheckedAt >= refreshIntervalMs && this.#isIndexDue(status, refreshIntervalMs)) {
      return () => this.buildIndex({rebuild: false})
    }
    const reason = checkpointReason({
      changedBytes: state.appliedBytes - this.#checkpointedBytes,
      changedEntries: Math.max(0, changedIndex - this.#checkpointedIndex),
      engineBytes: status.bytesOnDisk,
      sinceLastMs: now - this.#checkpointedAt,
      intervalMs,
    })
    return reason === null ? null : () => this.checkpoint()
  }

  #isIndexDue(status: EngineStatus, refreshIntervalMs: number): boolean {
    const {space, appliedIndex} = this.parts.state
    if (this.#policy?.space !== space || this.#policy.refreshIntervalMs !== refreshIntervalMs) {
      const isDue = indexDue({...space, refresh_interval: refreshIntervalMs})
      this.#policy = {space, refreshIntervalMs, isDue}
    }
    const now = this.parts.clock.nowMs()
    const rested = isRested(this.#lastBuild.ms, now - this.#lastBuild.endedAt)
    const isDue = this.#policy.isDue(status, {rested, wasWasteful: this.#lastBuild.wasWasteful})
    if (!isDue && rested && this.#policyCheckedIndex === appliedIndex) this.#settledIndex = appliedIndex
    this.#policyCheckedAt = now
    this.#policyCheckedIndex = appliedIndex
    return isDue
  }

  async #checkpoint(evenIfUnchanged: boolean): Promise<void> {
    const {state, checkpoints, release} = this.parts
    if (!evenIfUnchanged && state.changedIndex <= this.#checkpointedIndex) return
    await this.#makeCheckpoint()
    await release(await checkpoints.prune(), false)
  }

  /**
   * Releases the whole log that the newest checkpoint covers, and removes the older checkpoint, which is useless
   * without the log after it. The risk is that one damaged image costs this replica; a full disk, however, stops every
   * partition of the node.
   */
  async #unpin(): Promise<void> {
    const {checkpoints, release, events} = this.parts
    await this.#makeCheckpoint()
    await release(await checkpoints.prune(1), true)
    events.info('partition.log.unpinned', {checkpointedIndex: this.#checkpointedIndex})
  }

  /** Without further writes, no checkpoint would ever replace the older one. It goes if the newest is intact. */
  async #removeOlder(): Promise<void> {
    const {checkpoints, release} = this.parts
    this.#isOlderWasteful = false
    const [newest] = await checkpoints.list()
    if (newest === undefined) return
    await checkpoints.verify(newest)
    await release(await checkpoints.prune(1), false)
  }

  async #makeCheckpoint(): Promise<void> {
    const {state, checkpoints, appliedStateAt, clock, events} = this.parts
    await checkpoints.assertRoom(state.engine.status().bytesOnDisk)
    const startedAt = clock.nowMs()
    const {finish, bytes, appliedState} = await state.whilePaused(async (image) => {
      const appliedState = appliedStateAt(image.appliedIndex)
      const saved = {...image, documents: await state.countDocuments(), ...appliedState, ...state.transfer.stored}
      const finish = await checkpoints.begin(saved, (directory) => state.engine.checkpoint(directory))
      return {finish, appliedState, bytes: state.appliedBytes}
    })
    const pausedMs = Math.round(clock.nowMs() - startedAt)
    const {appliedIndex} = await finish()
    this.parts.checkpointed(appliedIndex, appliedState)
    if (appliedIndex > this.#checkpointedIndex) this.#isOlderWasteful = false
    this.#checkpointedIndex = appliedIndex
    this.#checkpointedBytes = bytes
    this.#checkpointedAt = clock.nowMs()
    events.info('partition.checkpoint', {appliedIndex, pausedMs, ms: Math.round(clock.nowMs() - startedAt)})
  }
}

interface IndexPolicy {
  readonly space: Space
  readonly refreshIntervalMs: number
  readonly isDue: IndexDue
}
