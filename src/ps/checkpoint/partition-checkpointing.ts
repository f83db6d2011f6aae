/**
 * Takes the checkpoints of an open partition, one at a time, and frees the files and log entries that they make obsolete.
 *
 * - Applying pauses only for the instant in which the engine is told to take its image. Index builds continue meanwhile.
 * - While documents are written, each checkpoint displaces an older one. On an idle partition nothing would, so a checkpoint that keeps
 *   segments which the engine has merged away is replaced or removed after `restMs`.
 * - If an fsync of the engine's files fails, the kernel has dropped their dirty pages, and a second fsync would succeed without
 *   writing them. The replica then fails, and is opened again from the previous checkpoint.
 */
import type {Env} from '../../env/env.js'
import {assertUnchanged, filesMissingFrom} from '../../env/files/file-summary.js'
import {isDamage} from '../../env/files/sealed-file.js'
import {Turns} from '../../env/tasks/turns.js'
import {CodedError, toCodedError} from '../../errors/coded-error.js'
import type {AppliedState} from '../../raftstore/state-machine.js'
import {SyncFailed} from '../../raftstore/wal/segment.js'
import {Upkeep} from '../replica/upkeep.js'
import type {PartitionStateMachine} from '../state/partition-state-machine.js'
import {isCheckpointDue, isWorthFreeing, replayBytesMax} from './checkpoint-policy.js'
import {type Checkpoint, engineDirectoryOf, type ReplicaRecords} from './checkpoints.js'

const checkpointsKept = 2
/** A partition is idle when neither its documents nor its files have changed for this long. */
const restMs = 10_000

export interface CheckpointingParts extends ReplicaRecords {
  readonly env: Pick<Env, 'clock' | 'disk'>
  readonly state: PartitionStateMachine
  /** The directory of the engine. */
  readonly live: string
  /** Returns the term and the membership at an applied index. */
  readonly appliedStateAt: (appliedIndex: number) => AppliedState
  /** Called when there is a checkpoint of the state at the index. */
  readonly checkpointed: (appliedIndex: number, appliedState: AppliedState) => void
  /** Called when a checkpoint must not be sent to anybody any more. */
  readonly withdrawn: (appliedIndex: number) => void
  /** Whether `release` would truncate any of the log. */
  readonly isReleasable: (checkpointedIndex: number) => boolean
  /**
   * This replica no longer needs the log up to this index. If it pins old segments of the log, all of that should be
   * released at once.
   */
  readonly release: (checkpointedIndex: number, isPinning: boolean) => Promise<void>
  /** Milliseconds between two automatic checkpoints of a partition that has changed. */
  readonly intervalMs: number
  /** Applied index of the newest checkpoint. */
  readonly checkpointedIndex: number
}

export class PartitionCheckpointing {
  readonly #turns = new Turns()
  readonly #upkeep: Upkeep
  /** The state of the newest checkpoint. Commands that were replayed since then count as changes. */
  #last: {readonly index: number; readonly bytes: number; readonly documents: number; readonly atMs: number}
  /** The latest change to the documents or the engine's files, and when the next cleanup is due. */
  #rest = {changedIndex: -1, engineBytes: -1, sinceMs: 0, tidyAtMs: 0}
  #repairing: Promise<void> | null = null
  #isClosed = false

  constructor(private readonly parts: CheckpointingParts) {
    this.#upkeep = new Upkeep(parts.env.clock, parts.events)
    this.#last = {index: parts.checkpointedIndex, bytes: 0, documents: 0, atMs: parts.env.clock.nowMs()}
  }

  /** As `Upkeep.lastFailure`. */
  get lastFailure(): Error | null {
    return this.#upkeep.lastFailure
  }

  /** Starts any work that is due and returns its promise, or null. `isPinning`: the partition pins old WAL segments on disk. */
  tick(isPinning: boolean): Promise<void> | null {
    return this.#upkeep.begin(() => this.#due(isPinning))
  }

  /** Takes a checkpoint if documents have changed; it is durable on return. */
  checkpoint(): Promise<void> {
    return this.#inTurn(async () => {
      if (this.parts.state.changedIndex > this.#last.index) await this.#advance()
    })
  }

  /** Takes a checkpoint even if no document has changed. */
  renew(): Promise<void> {
    return this.#inTurn(() => this.#advance())
  }

  /**
   * Replaces a damaged checkpoint by a new one. That is impossible if the engine shares the damaged file: the replica then fails,
   * and all checkpoints stay as they are. Never rejects.
   */
  repair(damaged: Checkpoint, error: CodedError): Promise<void> {
    const {state, checkpoints, withdrawn, events} = this.parts
    const replace = async () => {
      await this.#write({isRepair: true})
      if (this.#last.index !== damaged.appliedIndex) await checkpoints.quarantine(damaged)
    }
    events.error('partition.checkpoint.damaged', {checkpoint: damaged.appliedIndex, error: error.message})
    withdrawn(damaged.appliedIndex)
    this.#repairing ??= this.#inTurn(replace)
      .catch((thrown: unknown) => {
        if (isDamage(thrown)) state.fail(error)
        else events.error('partition.snapshot.failed', {error: String(thrown)})
      })
      .finally(() => {
        this.#repairing = null
      })
    return this.#repairing
  }

  /** Waits for the running task, and refuses further ones. */
  async close(): Promise<void> {
    this.#isClosed = true
    await this.#turns.run(() => Promise.resolve())
  }

  /** Call after `close`. Ensures that a checkpoint covers all applied entries, without checking for free disk space. Returns its index. */
  async checkpointLast(): Promise<number> {
    const {state, checkpoints} = this.parts
    const [newest] = await checkpoints.list()
    if (newest?.appliedIndex !== state.appliedIndex) {
      await this.#write()
      await this.#prune(checkpointsKept)
    }
    return state.appliedIndex
  }

  #inTurn(task: () => Promise<void>): Promise<void> {
    return this.#turns.run(async () => {
      this.#assertOpen()
      await task()
    })
  }

  #due(isPinning: boolean): Promise<void> | null {
    const {state, env, intervalMs} = this.parts
    const {changedIndex} = state
    const nowMs = env.clock.nowMs()
    if (isPinning) return this.#inTurn(() => this.#unpin())
    const isDue = isCheckpointDue({
      changedBytes: state.appliedBytes - this.#last.bytes,
      changedDocuments: state.appliedDocuments - this.#last.documents,
      changedEntries: Math.max(0, changedIndex - this.#last.index),
      sinceLastMs: nowMs - this.#last.atMs,
      intervalMs,
    })
    if (isDue) return this.checkpoint()
    const engineBytes = state.engine.status().bytesOnDisk
    if (changedIndex !== this.#rest.changedIndex || engineBytes !== this.#rest.engineBytes) {
      this.#rest = {changedIndex, engineBytes, sinceMs: nowMs, tidyAtMs: nowMs + Math.min(restMs, intervalMs)}
    }
    return nowMs >= this.#rest.tidyAtMs ? this.#inTurn(() => this.#tidy()) : null
  }

  async #advance(keptCount = checkpointsKept, {isPinning = false} = {}): Promise<void> {
    await this.#assertRoom()
    await this.#write()
    await this.#keepOnly(keptCount, {isPinning})
  }

  /**
   * Truncates the whole log that the newest checkpoint covers, and removes the older checkpoint, which is useless without the log
   * after it. The risk is that one damaged image costs this replica; a full disk, however, stops every partition of the node.
   */
  async #unpin(): Promise<void> {
    await this.#advance(1, {isPinning: true})
    this.parts.events.info('partition.log.unpinned', {checkpointedIndex: this.#last.index})
  }

  /** Frees the disk space that the checkpoints of an idle partition hold needlessly. */
  async #tidy(): Promise<void> {
    const {env, intervalMs} = this.parts
    const rest = this.#rest
    if (await this.#isNewestObsolete()) await this.#advance()
    const isLongRest = env.clock.nowMs() - rest.sinceMs >= intervalMs
    const count = (await this.#isOlderNeedless(isLongRest)) ? 1 : checkpointsKept
    await this.#keepOnly(count)
    // A pinned checkpoint stays for now.
    const isDone = (await this.#list()).length <= count && !(await this.#isNewestObsolete())
    if (!isDone) rest.tidyAtMs = env.clock.nowMs() + restMs
    else rest.tidyAtMs = isLongRest ? Number.POSITIVE_INFINITY : rest.sinceMs + intervalMs
  }

  async #isNewestObsolete(): Promise<boolean> {
    const {env, checkpoints, live} = this.parts
    const [newest] = await this.#list()
    if (newest === undefined) return false
    const used = new Set(await env.disk.list(live))
    const files = await this.#repairingDamage(newest, () => checkpoints.engineFiles(newest))
    return isWorthFreeing(
      files.filter(({path}) => !used.has(path)),
      this.#rest.engineBytes,
    )
  }

  /**
   * The older checkpoint is removed to free its files or, after a long idle time, its log; but only if the files that
   * replace it are intact.
   */
  async #isOlderNeedless(isLongRest: boolean): Promise<boolean> {
    const {env, checkpoints, isReleasable} = this.parts
    const [newest, older] = await this.#list()
    if (newest === undefined) return false
    const files = await checkpoints.engineFiles(newest)
    const olderFiles = older === undefined ? [] : await checkpoints.engineFiles(older).catch(() => [])
    const keepsFiles = isWorthFreeing(filesMissingFrom(files, olderFiles), this.#rest.engineBytes)
    if (!keepsFiles && !(isLongRest && isReleasable(newest.appliedIndex))) return false
    await this.#repairingDamage(newest, async () => {
      for (const file of filesMissingFrom(olderFiles, files)) {
        await assertUnchanged(env.disk, engineDirectoryOf(newest), file, () => this.#assertOpen())
      }
    })
    return true
  }

  async #repairingDamage<T>(checkpoint: Checkpoint, read: () => Promise<T>): Promise<T> {
    try {
      return await read()
    } catch (thrown) {
      if (isDamage(thrown)) void this.repair(checkpoint, toCodedError(thrown))
      throw thrown
    }
  }

  /** Returns the checkpoints that have files, newest first. */
  async #list(): Promise<Checkpoint[]> {
    const all = await this.parts.checkpoints.list()
    return all.filter(({appliedIndex}) => appliedIndex > 0 && appliedIndex <= this.#last.index)
  }

  /** Removes all but the newest checkpoints, and the log before them. */
  async #keepOnly(count: number, {isPinning = false} = {}): Promise<void> {
    const {log, release} = this.parts
    const wasLogComplete = log.firstIndex === 1
    await release(await this.#prune(count), isPinning)
    // Once the log is compacted, the empty checkpoint can no longer be replayed from.
    if (wasLogComplete && log.firstIndex > 1) await this.#prune(count)
  }

  #prune(count: number): Promise<number> {
    const {checkpoints, log} = this.parts
    return checkpoints.prune({newest: this.#last.index, count, isLogComplete: log.firstIndex === 1})
  }

  /** Checks for enough disk space to flush the documents that the engine has in memory. */
  #assertRoom(): Promise<void> {
    const {state, checkpoints} = this.parts
    return checkpoints.assertRoom(Math.min(replayBytesMax, state.appliedBytes - this.#last.bytes))
  }

  /** With `isRepair`, all files are read and compared with their checksums before the checkpoint counts. */
  async #write({isRepair = false} = {}): Promise<void> {
    const {env, state, checkpoints, appliedStateAt, events} = this.parts
    const {clock, disk} = env
    const startedAtMs = clock.nowMs()
    const capture = (directory: string) =>
      state.whilePaused(async (image) => {
        const pausedAtMs = clock.nowMs()
        const appliedState = appliedStateAt(image.appliedIndex)
        const saved = {...image, documents: state.engine.status().documents, ...appliedState, ...state.transfer.stored}
        const applied = {index: image.appliedIndex, bytes: state.appliedBytes, documents: state.appliedDocuments}
        const writing = state.engine.checkpoint(directory)
        return {saved, appliedState, applied, writing, pausedMs: Math.round(clock.nowMs() - pausedAtMs)}
      })
    const fill = async (directory: string) => {
      const {saved, writing, ...captured} = await capture(directory)
      const files = await writing
      if (isRepair) for (const file of files) await assertUnchanged(disk, directory, file, () => this.#assertOpen())
      return {image: saved, files, ...captured}
    }
    try {
      const {appliedState, applied, pausedMs} = await checkpoints.write(fill, {isRepair})
      const appliedIndex = applied.index
      this.parts.checkpointed(appliedIndex, appliedState)
      this.#last = {...applied, atMs: clock.nowMs()}
      this.#rest.tidyAtMs = Math.min(this.#rest.tidyAtMs, clock.nowMs() + restMs)
      events.info('partition.checkpoint', {appliedIndex, pausedMs, ms: Math.round(clock.nowMs() - startedAtMs)})
    } catch (thrown) {
      if (thrown instanceof SyncFailed) state.fail(thrown)
      throw thrown
    }
  }

  #assertOpen(): void {
    if (this.#isClosed || this.parts.state.failure !== null)
      throw new CodedError('PARTITION_IS_CLOSED', `${this.parts.live} is closed`, {retryable: true})
  }
}
