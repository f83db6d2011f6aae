/**
 * The write-ahead log that all groups of a node share.
 *
 * Changes queue up while a write is synced. Everything that is queued when the sync ends goes to disk in the next write
 * and sync, whichever groups it belongs to. The log is a sequence of segments: one is appended to, the others are
 * sealed. A sealed segment is removed as soon as no group needs an entry in it.
 *
 * Invariants
 * - A promise resolves after its records are synced, and the state in memory (`LogState`) includes them only then.
 * - Every segment begins with the state of all groups, so only live entries keep a segment on disk, never hard states
 *   or cuts.
 * - A segment and its directory entry are durable before a record is written to it; the previous segment is sealed by
 *   then.
 * - Every write is followed by another record. If no further write comes, a trailing marker is written, a record that
 *   changes nothing. Without it, damage to the last acknowledged write would pass for a write that a crash interrupted,
 *   and entries or a vote would be lost unnoticed.
 * - About a second after a write, and at `close`, a file beside the segments says that the log has reached its end.
 * - If the disk is full, or no descriptor is left for the next segment, the write is undone durably and refused with
 *   outcome `rejected`. Any other failure makes the log unusable: the kernel may have dropped the data that it failed to
 *   write, so nothing is retried and the process must stop.
 *
 * Reading order: record, opening, footer, segment, durable-end (the files); entry-positions, group-state, log-state
 * (memory); scan, recovery (restart); wal-group, reader; this file; survey, open-shared-log (a damaged log).
 */
import {type PartitionId, partitionId} from '../../entity/ids.js'
import {nextTurn, type Timer} from '../../env/clock.js'
import {isDiskFull} from '../../env/disk.js'
import type {Env} from '../../env/env.js'
import type {DirectoryLock} from '../../env/process/directory-lock.js'
import {assert} from '../../errors/assert.js'
import {CodedError, exhausted} from '../../errors/coded-error.js'
import type {SharedLog} from '../log.js'
import {writeDurableEnd} from './durable-end.js'
import {noSegment} from './group-state.js'
import {LogState} from './log-state.js'
import {openingRecord} from './opening.js'
import {recordBytes, type WalRecord} from './record.js'
import {recover} from './recovery.js'
import {Segment, SyncFailed, segmentName} from './segment.js'
import {WalGroup} from './wal-group.js'

export type LogEnv = Pick<Env, 'clock' | 'disk' | 'random' | 'log' | 'failpoints'>

export interface WriteAheadLogOptions {
  readonly directory: string
  readonly segmentBytes?: number
  /** If there are more segments than this, `pinned` names the groups that keep the oldest ones on disk. */
  readonly segmentsMax?: number
  /** The sequence number after which those of a new log begin; 0 if absent. */
  readonly after?: number
  /** Called once when a write or a sync has failed and the process must stop. */
  readonly onFatal?: (error: Error) => void
}

export const segmentBytesDefault = 64 * 1024 * 1024
/** One gibibyte; the log of a healthy node stays below it. */
const segmentsMaxDefault = 16
/** Limits of one write, which one sync makes durable. */
const batchBytesMax = 8 * 1024 * 1024
const batchRecordsMax = 4_096
/**
 * Where syncs are fast, concurrent writers tend to return in small groups, each of which costs a sync. Therefore, after
 * a write of at least `sharedRecordsMin` records, the next one waits `batchWaitMs` unless `batchRecordsMin` records are
 * queued. A single writer never waits, and neither do many concurrent ones.
 */
const sharedRecordsMin = 4
const batchRecordsMin = 16
const batchWaitMs = 1
/** This long after a write, a trailing marker and the durable end are written, which prove that it was synced. */
const markerAfterMs = 1_000
/** While the disk is full, every write is tried again twice a second. */
const refusalNoteMs = 60_000
/** Limit on the changes that wait to be written; above it a change is refused. */
export const queueBytesMax = 64 * 1024 * 1024

interface Change {
  readonly records: readonly WalRecord[]
  readonly bytes: number
  resolve(): void
  reject(error: CodedError): void
}

export class WriteAheadLog implements SharedLog {
  /** The number of changes since the start, and of the syncs that they took. */
  readonly statistics = {changes: 0, syncs: 0}
  readonly #handles = new Map<number, WalGroup>()
  #state = new LogState()
  #active: Segment | null = null
  #lastSequence = 0
  #lock: DirectoryLock | null = null
  #queue: Change[] = []
  #queueBytes = 0
  #writing: Promise<void> | null = null
  #markerTimer: Timer | null = null
  #isMarkerDue = false
  #refusalNotedAt = Number.NEGATIVE_INFINITY
  #failure: Error | null = null
  #closing: Promise<void> | null = null

  constructor(
    private readonly env: LogEnv,
    private readonly options: WriteAheadLogOptions,
  ) {}

  /** Errors: DATA_DIR_LOCKED, DATA_DIR_UNWRITABLE, DATA_CORRUPT. */
  async start(): Promise<void> {
    const {directory} = this.options
    this.#lock = await this.env.disk.lock(directory)
    try {
      const {state, active, lastSequence, tornBytes} = await recover(this.env, directory)
      this.#state = state
      this.#lastSequence = Math.max(lastSequence, this.options.after ?? 0)
      this.#active = active ?? (await this.#begin())
      if (tornBytes > 0) this.env.log.warn('wal.tail.cut', {directory, tornBytes})
    } catch (thrown) {
      await this.#closeFiles()
      throw thrown
    }
    this.env.log.info('wal.opened', {directory, segments: this.#state.segments.size, groups: this.#state.groups.size})
    await this.#removeDead()
  }

  group(id: PartitionId): WalGroup {
    const access = {state: () => this.#state, write: (records: readonly WalRecord[]) => this.#enqueue(records)}
    return this.#handles.getOrInsertComputed(id, () => new WalGroup(id, access))
  }

  groups(): readonly PartitionId[] {
    return [...this.#state.groups.keys()].map(partitionId)
  }

  async dropGroup(id: PartitionId): Promise<void> {
    await this.group(id).drop()
  }

  pinned(): PartitionId[] {
    const {segmentsMax = segmentsMaxDefault} = this.options
    const surplus = new Set([...this.#state.segments.keys()].slice(0, -segmentsMax))
    return [...this.#state.groups.values()]
      .filter(({entries, firstIndex}) => surplus.has(entries.at(firstIndex)?.segment ?? noSegment))
      .map(({id}) => partitionId(id))
  }

  close(): Promise<void> {
    this.#closing ??= this.#close()
    return this.#closing
  }

  async #close(): Promise<void> {
    while (this.#writing !== null) await this.#writing
    this.#markerTimer?.cancel()
    await this.#writeMarker()
    await this.#closeFiles()
    const {directory} = this.options
    this.env.log.info('wal.closed', {directory, ...this.statistics})
  }

  async #closeFiles(): Promise<void> {
    await this.#state.closeSegments()
    await this.#lock?.release()
  }

  /** Throws immediately if the records are refused. */
  #enqueue(records: readonly WalRecord[]): Promise<void> {
    if (this.#active === null || this.#closing !== null)
      throw new CodedError('PARTITION_IS_CLOSED', 'the write-ahead log is closed')
    if (this.#failure !== null)
      throw new CodedError('INTERNAL_ERROR', 'the write-ahead log has failed; restart the server', {
        cause: this.#failure,
      })
    const bytes = records.reduce((sum, record) => sum + recordBytes(record), 0)
    if (this.#queueBytes > 0 && this.#queueBytes + bytes > queueBytesMax)
      throw exhausted('too many writes are waiting for the write-ahead log')
    return new Promise((resolve, reject) => {
      this.#queue.push({records, bytes, resolve, reject})
      this.#queueBytes += bytes
      this.#writing ??= this.#write()
    })
  }

  /** Writes batches until the queue is empty; the next change to be queued starts it again. */
  async #write(): Promise<void> {
    let shared = 0
    for (;;) {
      // Callers whose promises were just resolved can queue their next changes, which are then written together.
      await nextTurn(this.env.clock)
      if (shared >= sharedRecordsMin && recordsIn(this.#queue) < batchRecordsMin)
        await this.env.clock.sleep(batchWaitMs)
      if (this.#isMarkerDue) await this.#writeMarker()
      const batch = this.#nextBatch()
      if (batch.length === 0) break
      try {
        const records = batch.flatMap((change) => change.records)
        await this.#commit(records)
        this.statistics.changes += batch.length
        this.statistics.syncs += 1
        shared = records.length
        for (const change of batch) change.resolve()
        this.#scheduleMarker()
        await this.#removeDead()
      } catch (thrown) {
        if (thrown instanceof CodedError) this.#refuse(batch, thrown)
        else this.#fail(batch, thrown)
      }
    }
    this.#writing = null
    this.#scheduleMarker()
  }

  #scheduleMarker(): void {
    if (this.#markerTimer !== null || this.#failure !== null || this.#active?.hasTrailingMarker !== false) return
    this.#markerTimer = this.env.clock.after(markerAfterMs, () => {
      this.#markerTimer = null
      this.#isMarkerDue = true
      this.#writing ??= this.#write()
    })
  }

  /**
   * Writes the trailing marker and the durable end (see the invariants). If the disk is full or fails here, nothing is
   * lost: the next write reports it. A log that has failed writes nothing: its segment may be sealed, and a marker would
   * overwrite the footer.
   */
  async #writeMarker(): Promise<void> {
    this.#isMarkerDue = false
    if (this.#failure !== null) return
    const record = this.#state.idleRecord()
    const segment = this.#active
    if (record === null || segment === null || segment.hasTrailingMarker) return
    const synced = {sequence: segment.sequence, offset: segment.end}
    try {
      await segment.writeMarker(record)
      await writeDurableEnd(this.env.disk, this.options.directory, synced)
    } catch (thrown) {
      this.env.log.warn('wal.unvouched', {path: segment.path, error: thrown})
    }
  }

  #nextBatch(): Change[] {
    let bytes = 0
    let records = 0
    let count = 0
    for (const change of this.#queue) {
      if (count > 0 && (bytes + change.bytes > batchBytesMax || records + change.records.length > batchRecordsMax))
        break
      bytes += change.bytes
      records += change.records.length
      count += 1
    }
    this.#queueBytes -= bytes
    return this.#queue.splice(0, count)
  }

  /** Throws a coded error if the disk is full and the log is unchanged, and any other error if the log is unusable. */
  async #commit(records: readonly WalRecord[]): Promise<void> {
    let segment = this.#active
    assert(segment !== null, 'an open log has a segment to append to')
    const bytes = records.reduce((sum, record) => sum + recordBytes(record), 0)
    const segmentBytes = this.options.segmentBytes ?? segmentBytesDefault
    // If somebody has deleted the log, its open files are all that is left. No other can be added, and a failure would end
    // the process, and with it the last copies of partitions that are still to be moved.
    const isDue = segment.holdsRecords && segment.end + bytes > segmentBytes
    if (isDue && (await this.env.disk.exists(segment.path))) segment = await this.#roll(segment)
    let offsets: number[]
    try {
      offsets = await segment.append(records)
    } catch (thrown) {
      if (!isFull(thrown)) throw thrown
      await segment.cutBack()
      throw exhausted('the disk is full', {cause: thrown})
    }
    for (const [at, record] of records.entries()) this.#state.apply(record, offsets[at] ?? 0, segment)
  }

  async #roll(full: Segment): Promise<Segment> {
    try {
      await full.seal()
      const next = await this.#begin()
      full.forgetFooter()
      this.#active = next
      return next
    } catch (thrown) {
      const next = `${this.options.directory}/${segmentName(this.#lastSequence + 1)}`
      if (lacksDescriptor(thrown) && !(await this.env.disk.exists(next))) {
        await full.cutBack()
        throw exhausted('too many files are open', {cause: thrown})
      }
      if (!isFull(thrown)) throw thrown
      // The unfinished next segment must be removed durably before the full one is written to again.
      await this.env.disk.remove(next)
      await this.env.disk.syncDirectory(this.options.directory)
      await full.cutBack()
      throw exhausted('the disk is full', {cause: thrown})
    }
  }

  async #begin(): Promise<Segment> {
    const {directory} = this.options
    const sequence = this.#lastSequence + 1
    const opening = openingRecord(this.#state.summaries())
    const segment = await Segment.create(this.env, directory, sequence, opening)
    this.#state.segments.set(sequence, segment)
    this.#lastSequence = sequence
    return segment
  }

  /**
   * If a crash undoes a removal, the next start repeats it: the openings of later segments show which entries are gone.
   */
  async #removeDead(): Promise<void> {
    for (const segment of this.#state.segments.values()) {
      if (segment === this.#active || segment.live > 0) continue
      this.#state.segments.delete(segment.sequence)
      try {
        await segment.remove(this.env.disk)
      } catch (thrown) {
        this.env.log.warn('wal.segment.kept', {path: segment.path, error: thrown})
      }
    }
  }

  /** Changes that were queued after the refused ones may rely on them, so they are refused too. */
  #refuse(batch: readonly Change[], error: CodedError): void {
    const nowMs = this.env.clock.nowMs()
    if (nowMs - this.#refusalNotedAt >= refusalNoteMs) {
      this.#refusalNotedAt = nowMs
      this.env.log.warn('wal.refused', {error})
    }
    for (const change of [...batch, ...this.#takeQueue()]) change.reject(error)
    for (const group of this.#handles.values()) group.forgetAccepted()
  }

  #fail(batch: readonly Change[], thrown: unknown): void {
    const failure = thrown instanceof Error ? thrown : new Error(String(thrown))
    this.#failure = failure
    this.env.log.error('wal.failed', {error: failure})
    const error = new CodedError('INTERNAL_ERROR', `the write-ahead log failed: ${failure.message}`, {
      outcome: 'unknown',
      cause: failure,
    })
    for (const change of [...batch, ...this.#takeQueue()]) change.reject(error)
    this.options.onFatal?.(failure)
  }

  #takeQueue(): Change[] {
    this.#queueBytes = 0
    return this.#queue.splice(0)
  }
}

function recordsIn(changes: readonly Change[]): number {
  return changes.reduce((sum, {records}) => sum + records.length, 0)
}

function lacksDescriptor(thrown: unknown): boolean {
  return ['EMFILE', 'ENFILE'].includes((thrown as NodeJS.ErrnoException).code ?? '')
}

/** A failed sync never counts as a full disk, whatever its error code. */
function isFull(thrown: unknown): boolean {
  return !(thrown instanceof SyncFailed) && isDiskFull(thrown)
}

/** Opens a log for the time of `use`. Errors: those of `WriteAheadLog.start`. */
export async function withLog(env: LogEnv, options: WriteAheadLogOptions, use: (log: WriteAheadLog) => Promise<void>) {
  const log = new WriteAheadLog(env, options)
  await log.start()
  await use(log).finally(() => log.close())
}
