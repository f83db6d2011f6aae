/** The readers of a partition's checkpoints: servers that need a snapshot, backups, and the scrubber. Each reports any damage it finds. */
import type {PartitionSummary} from '../../entity/backup.js'
import {assertUnchanged, filesMissingFrom, type ReadPace} from '../../env/files/file-summary.js'
import {isDamage} from '../../env/files/sealed-file.js'
import {CodedError, toCodedError} from '../../errors/coded-error.js'
import type {PsRequest, PsResponse} from '../../rpc/ps-api.js'
import type {ReplicaAccess} from '../calls/partition-writes.js'
import {readPiece} from './checkpoint-transfer.js'
import {type Checkpoint, type Checkpoints, engineDirectoryOf} from './checkpoints.js'
import {storeCheckpoint} from './partition-backup.js'
import type {TokenBucket} from './token-bucket.js'

const applyPollMs = 20
/** A checkpoint stays pinned for this long after another server has read a piece of it, even if newer ones are taken. */
const loanMs = 10_000

interface SharedPartition extends ReplicaAccess {
  readonly checkpoints: Checkpoints
}

export class SharedCheckpoints {
  /** The bytes stored so far by the running backup; null if there is none. */
  #backedUpBytes: number | null = null
  /** The checkpoints that other servers are fetching. */
  #loans: {readonly index: number; readonly release: () => void; untilMs: number}[] = []

  constructor(private readonly parts: SharedPartition) {}

  get backedUpBytes(): number | null {
    return this.#backedUpBytes
  }

  /**
   * Returns the newest checkpoint for another server to fetch. Errors: PARTITION_IS_INVALID if it ends before
   * `atLeast`.
   */
  newest(atLeast: number): Promise<PsResponse<'newestCheckpoint'>> {
    return this.parts.opened().snapshots.offer(atLeast)
  }

  /**
   * Returns a checkpoint that includes every entry that any member has acknowledged before the call, for a member that
   * has lost a part of its log. No new leader can have been elected without that member's help until the read barrier
   * ends, so everything that it acknowledged is committed or was in this log when the call began. Errors:
   * PARTITION_NOT_LEADER.
   */
  async complete(signal: AbortSignal): Promise<PsResponse<'completeCheckpoint'>> {
    this.parts.assertLeader()
    const {replica, state, snapshots} = this.parts.opened()
    const {term, lastIndex} = replica.report()
    await replica.readBarrier()
    while (state.appliedIndex < lastIndex) {
      this.parts.assertLeader()
      await this.parts.env.clock.sleep(applyPollMs, signal)
      this.parts.opened()
    }
    this.parts.assertLeader()
    if (replica.report().term !== term) {
      throw new CodedError('PARTITION_NO_LEADER', `partition ${this.parts.id} has elected a leader meanwhile`, {
        retryable: true,
      })
    }
    return snapshots.offer(lastIndex)
  }

  /** Stores a state that includes everything that was acknowledged before the call. Errors: PARTITION_NOT_LEADER. */
  async backUp(
    request: PsRequest<'backUpPartition'>,
    rate: TokenBucket | null,
    signal: AbortSignal,
  ): Promise<PartitionSummary> {
    this.parts.assertLeader()
    const time = this.parts.env.clock.wallMs()
    await this.parts.opened().replica.readBarrier()
    const {snapshots, state} = this.parts.opened()
    const {index} = await snapshots.offer(state.changedIndex)
    const store = (checkpoint: Checkpoint) => {
      this.#backedUpBytes = 0
      const onStored = (bytes: number) => (this.#backedUpBytes = (this.#backedUpBytes ?? 0) + bytes)
      const options = {signal, onStored, pace: async (bytes: number) => rate?.take(bytes, signal)}
      return storeCheckpoint(this.parts.env, this.parts.checkpoints, checkpoint, {...request, time}, options)
    }
    return this.#read(index, store)
      .catch((thrown: unknown) => {
        // A replica that has moved away fails with ENOENT. Throw PARTITION_IS_CLOSED instead, which the master retries.
        this.parts.opened()
        // The damaged checkpoint is being replaced, so a retry can succeed.
        throw isDamage(thrown)
          ? new CodedError('DATA_CORRUPT', toCodedError(thrown).detail, {retryable: true, cause: thrown})
          : thrown
      })
      .finally(() => (this.#backedUpBytes = null))
  }

  /** As `LogShipping.ship`. */
  shipLog(request: PsRequest<'shipLog'>, signal: AbortSignal): Promise<PsResponse<'shipLog'>> {
    this.parts.assertLeader()
    const open = this.parts.opened()
    return open.shipping.ship(open, request, signal)
  }

  /** Reads no file of the engine except `suspect`. Errors: DATA_CORRUPT; the checkpoint is then replaced. */
  files(index: number, suspect?: string): Promise<PsResponse<'checkpointFiles'>> {
    const {env, checkpoints} = this.parts
    return this.#lend(index, async (checkpoint) => {
      await env.failpoints.hit('snapshot.list.before')
      const files = await checkpoints.allFiles(checkpoint)
      const doubted = files.find(({path}) => path === suspect)
      if (doubted !== undefined) await assertUnchanged(env.disk, checkpoint.directory, doubted)
      return {files}
    })
  }

  piece(piece: PsRequest<'checkpointBytes'>): Promise<PsResponse<'checkpointBytes'>> {
    const {index, path} = piece
    return this.#lend(index, ({directory}) => readPiece(this.parts.env, directory, piece)).catch(
      async (thrown: NodeJS.ErrnoException) => {
        if (thrown.code === 'ENOENT' || thrown.code === 'EIO') await this.files(index, path)
        throw thrown
      },
    )
  }

  /** Unpins the checkpoints that no server has read for a while. */
  endLoans(): void {
    const nowMs = this.parts.env.clock.nowMs()
    for (const {release, untilMs} of this.#loans) if (untilMs <= nowMs) release()
    this.#loans = this.#loans.filter(({untilMs}) => untilMs > nowMs)
  }

  /**
   * Verifies the checksums of the newest checkpoint's files, and skips those that have become obsolete meanwhile. Errors:
   * DATA_CORRUPT; the checkpoint is then replaced.
   */
  async scrub(pace: ReadPace): Promise<void> {
    const {env, checkpoints, opened} = this.parts
    const whileOpen = (bytes: number) => {
      opened()
      return pace(bytes)
    }
    for (const file of (await this.#readNewest((checkpoint) => checkpoints.engineFiles(checkpoint))) ?? []) {
      await this.#readNewest(async (checkpoint) => {
        const isInUse = filesMissingFrom(await checkpoints.engineFiles(checkpoint), [file]).length === 0
        if (isInUse) await assertUnchanged(env.disk, engineDirectoryOf(checkpoint), file, whileOpen)
      })
    }
  }

  async #readNewest<T>(read: (checkpoint: Checkpoint) => Promise<T>): Promise<T | null> {
    const [newest] = await this.parts.checkpoints.list()
    return newest === undefined ? null : this.#read(newest.appliedIndex, read)
  }

  async #lend<T>(index: number, read: (checkpoint: Checkpoint) => Promise<T>): Promise<T> {
    const {env, checkpoints} = this.parts
    const untilMs = env.clock.nowMs() + loanMs
    const loan = this.#loans.find((each) => each.index === index)
    if (loan !== undefined) loan.untilMs = untilMs
    else {
      const release = await checkpoints.keep(index)
      this.#loans.push({index, release, untilMs})
    }
    return this.#read(index, read)
  }

  #read<T>(index: number, read: (checkpoint: Checkpoint) => Promise<T>): Promise<T> {
    return this.parts.checkpoints.whileKept(index, async (checkpoint) => {
      try {
        return await read(checkpoint)
      } catch (thrown) {
        if (isDamage(thrown)) void this.parts.opened().checkpointing.repair(checkpoint, toCodedError(thrown))
        throw thrown
      }
    })
  }
}
