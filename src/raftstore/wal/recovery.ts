/**
 * Restores the state of every group from the segments on disk.
 *
 * Sealed segments are read through their footers. The last segment is read record by record, and the remains of a write
 * that a crash interrupted are cut off. Any other difference from what was synced is damage, and stops the start with
 * DATA_CORRUPT.
 */
import {type Disk, isDiskFull, readBytesAt, writeFileAtomic} from '../../env/disk.js'
import type {Env} from '../../env/env.js'
import type {Failpoints} from '../../env/failpoints.js'
import {logStart, readDurableEnd, truncation, type WalPosition} from './durable-end.js'
import {decodeFooter, decodeTrailer, footerIn, trailerBytes} from './footer.js'
import {LogState} from './log-state.js'
import {endsWithOpening} from './opening.js'
import {type FoundRecord, RecordKind, recordHeaderBytes, walRecordAt} from './record.js'
import {isTornTail, type Scan, scanRecords} from './scan.js'
import {corrupt, decodeHeader, Segment, segmentHeaderBytes, segmentName, segmentNames} from './segment.js'

export interface Recovered {
  readonly state: LogState
  /** The segment to append to, or null if a new one must be created. */
  readonly active: Segment | null
  /** 0 if there was no segment. Sequence numbers have no gaps when they are given out, so a discarded one is used again. */
  readonly lastSequence: number
  /** Size of an interrupted write that was cut off the end of the log; it was never acknowledged. */
  readonly tornBytes: number
}

export async function recover(
  {disk, failpoints}: Pick<Env, 'disk' | 'failpoints'>,
  directory: string,
): Promise<Recovered> {
  const recovery = new Recovery(disk, failpoints, directory)
  try {
    await failpoints.hit('wal.recover.before')
    const recovered = await recovery.run()
    await failpoints.hit('wal.recover.after')
    return recovered
  } catch (thrown) {
    await recovery.state.closeSegments()
    throw thrown
  }
}

class Recovery {
  readonly state = new LogState()
  #active: Segment | null = null
  #tornBytes = 0

  constructor(
    private readonly disk: Disk,
    private readonly failpoints: Failpoints,
    private readonly directory: string,
  ) {}

  async run(): Promise<Recovered> {
    const names = segmentNames(await this.disk.list(this.directory))
    const newest = Number.parseInt(names.at(-1) ?? '0', 10)
    const unfinished = (await this.#hasValidHead(names.at(-1))) ? undefined : names.pop()
    const lastSequence = unfinished === undefined ? newest : newest - 1
    const last = names.at(-1)
    if (last === undefined) await this.#checkEnd(logStart)
    else await this.#rewrite(last)
    for (const name of names) await this.#segment(name, name === last)
    if (unfinished !== undefined) await this.#discard(unfinished)
    const fault = this.state.settle()
    if (fault !== null) throw corrupt(this.directory, 0, fault)
    return {state: this.state, active: this.#active, lastSequence, tornBytes: this.#tornBytes}
  }

  /**
   * Whether the segment has a valid header and opening record. A crash while a segment is being created leaves them
   * incomplete. Damage can have the same effect, see `#discard`.
   */
  async #hasValidHead(name: string | undefined): Promise<boolean> {
    if (name === undefined) return true
    const segment = await this.#open(name)
    try {
      return segment !== null && (await readOpening(segment)) !== null
    } finally {
      await segment?.close()
    }
  }

  /**
   * Rewrites the last segment as a new file. After a failed sync the kernel treats the data that it could not write as
   * written: it can be read but is not on disk, and no later sync changes that. The copy is written beside the file and
   * replaces it, so a crash meanwhile does no harm.
   */
  async #rewrite(name: string): Promise<void> {
    const path = `${this.directory}/${name}`
    const bytes = await this.disk.readFile(path)
    if (bytes === null) return
    try {
      await writeFileAtomic(this.disk, path, bytes)
    } catch (thrown) {
      // A full disk can still be read, and the failure described above has other causes, so the start continues without
      // the copy.
      if (!isDiskFull(thrown)) throw thrown
      await this.disk.remove(`${path}.tmp`)
    }
  }

  async #segment(name: string, isLast: boolean): Promise<void> {
    const segment = await this.#open(name)
    const path = `${this.directory}/${name}`
    if (segment === null) throw corrupt(path, 0, 'the file header is damaged')
    this.state.segments.set(segment.sequence, segment)
    const size = await segment.file.size()
    if (!isLast && (await this.#fromFooter(segment, size))) return
    const bytes = await readBytesAt(segment.file, 0, size)
    const scan = scanRecords(bytes, segmentHeaderBytes, segment.salt)
    if (scan.records[0]?.kind !== RecordKind.opening)
      throw corrupt(path, segmentHeaderBytes, 'the first record is missing')
    if (!scan.sealed && !isLast) throw corrupt(path, scan.end, 'damaged record in a complete file')
    if (!scan.sealed && !isTornTail(bytes, scan, segment.salt))
      throw corrupt(path, scan.end, 'damaged record before valid ones')
    for (const record of scan.records) this.state.apply(record, record.offset, segment)
    if (isLast) await this.#resume(segment, scan, size)
  }

  /** Returns null if the header is incomplete. */
  async #open(name: string): Promise<Segment | null> {
    const path = `${this.directory}/${name}`
    const sequence = Number.parseInt(name, 10)
    const file = await this.disk.open(path)
    let salt: ReturnType<typeof decodeHeader> = null
    try {
      salt = decodeHeader(await readBytesAt(file, 0, segmentHeaderBytes), sequence, path)
    } finally {
      if (salt === null) await file.close()
    }
    return salt === null ? null : new Segment(sequence, path, salt, file, this.failpoints)
  }

  /**
   * Removes a segment whose creation was interrupted. Such a segment holds no records yet; a longer file held records
   * once, so it is damaged. The segment before it is there too, because it is removed only after the next one is
   * complete.
   */
  async #discard(name: string): Promise<void> {
    const path = `${this.directory}/${name}`
    const sequence = Number.parseInt(name, 10)
    const bytes = Buffer.from((await this.disk.readFile(path)) ?? [])
    const {segments, groups} = this.state
    const isNext = segments.size === 0 || segments.has(sequence - 1)
    if (!isNext || !endsWithOpening(bytes, decodeHeader(bytes, sequence, path), groups.size))
      throw corrupt(path, 0, 'the beginning of the file is damaged')
    await this.disk.remove(path)
    await this.disk.syncDirectory(this.directory)
    this.#tornBytes += bytes.length
  }

  /**
   * Prepares the last segment for appending. Its data may so far be in the kernel's memory only, so it is synced before
   * anything relies on it.
   */
  async #resume(segment: Segment, {records, sealed, end, batch}: Scan, size: number): Promise<void> {
    await this.#checkEnd({sequence: segment.sequence, offset: end})
    if (sealed) return segment.file.sync()
    this.#tornBytes += size - end
    for (const record of records) segment.note(record, record.offset)
    segment.batch = batch
    segment.hasTrailingMarker = records.at(-1)?.lastOfBatch === false
    await segment.cutBack()
    await this.disk.syncDirectory(this.directory)
    this.#active = segment
  }

  async #checkEnd(found: WalPosition): Promise<void> {
    const durable = await readDurableEnd(this.disk, this.directory)
    const fault = truncation(durable, found)
    const offset = found.sequence === durable.sequence ? found.offset : 0
    if (fault !== null) throw corrupt(`${this.directory}/${segmentName(durable.sequence)}`, offset, fault)
  }

  /** Restores the segment's entries from its footer. Returns false if the footer is missing or not valid. */
  async #fromFooter(segment: Segment, size: number): Promise<boolean> {
    const {file, salt} = segment
    if (size < segmentHeaderBytes + recordHeaderBytes + trailerBytes) return false
    const footerOffset = decodeTrailer(await readBytesAt(file, size - trailerBytes, trailerBytes), salt)
    if (footerOffset === null || footerOffset > size - trailerBytes) return false
    const footer = footerIn(await readBytesAt(file, footerOffset, size - trailerBytes - footerOffset), salt)
    const opening = await readOpening(segment)
    if (footer === null || opening === null) return false
    this.state.apply(opening, opening.offset, segment)
    for (const entry of decodeFooter(footer.payload)) this.state.addEntry(entry, segment)
    return true
  }
}

/** Returns null if the opening record is incomplete. */
async function readOpening({file, salt}: Segment): Promise<FoundRecord | null> {
  const header = await readBytesAt(file, segmentHeaderBytes, recordHeaderBytes)
  if (header.length < recordHeaderBytes) return null
  const bytes = Math.min(recordHeaderBytes + header.readUInt32LE(4), await file.size())
  const record = walRecordAt(await readBytesAt(file, segmentHeaderBytes, bytes), 0, salt)
  return record?.kind === RecordKind.opening ? record : null
}
