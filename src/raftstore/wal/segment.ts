/** A segment is one file of the log: `magic | u32 format | f64 sequence | u32 salt | u32 crc`, then records. */
import {crc32} from 'node:zlib'
import type {Disk, DiskFile} from '../../env/disk.js'
import type {Env} from '../../env/env.js'
import type {Failpoints} from '../../env/failpoints.js'
import {CodedError} from '../../errors/coded-error.js'
import {tooNew} from '../../errors/too-new.js'
import {encodeTrailer, FooterWriter} from './footer.js'
import {encodeBatch, RecordKind, recordBytes, type WalRecord} from './record.js'

const magic = Buffer.from('VWAL')
/** The format of the segments that this version writes. */
export const segmentFormat = 1
const fileName = /^\d{16}\.wal$/
export const segmentHeaderBytes = 24

export function segmentName(sequence: number): string {
  return `${String(sequence).padStart(16, '0')}.wal`
}

/** Returns the names of the segments in a directory listing, oldest first. */
export function segmentNames(names: readonly string[]): string[] {
  return names.filter((name) => fileName.test(name)).sort()
}

/** After a failed sync it is unknown which part of the file is on disk, so the log must stop. */
export class SyncFailed extends Error {
  override readonly name = 'SyncFailed'

  constructor(path: string, cause: unknown) {
    super(`${path} could not be written to disk: ${cause instanceof Error ? cause.message : String(cause)}`, {cause})
  }
}

export class Segment {
  /** The number of entries in this segment that a group still needs. */
  live = 0
  /** Offset of the next record. */
  end = segmentHeaderBytes
  /** The number of completed writes. */
  batch = 0
  /**
   * Whether the last write is followed by a trailing marker. The marker proves that the write was synced, so damage to
   * it cannot pass for a torn tail.
   */
  hasTrailingMarker = false
  #footer = new FooterWriter()
  #records = 0
  #readers = 0
  #removed = false

  constructor(
    readonly sequence: number,
    readonly path: string,
    readonly salt: number,
    readonly file: DiskFile,
    private readonly failpoints: Failpoints,
  ) {}

  /** Creates a segment with its opening record; on return the file and its directory entry are durable. */
  static async create(
    {disk, random, failpoints}: Pick<Env, 'disk' | 'random' | 'failpoints'>,
    directory: string,
    sequence: number,
    opening: WalRecord,
  ): Promise<Segment> {
    const path = `${directory}/${segmentName(sequence)}`
    const salt = Buffer.from(random.bytes(4)).readUInt32LE(0)
    await failpoints.hit('wal.begin.before')
    const segment = new Segment(sequence, path, salt, await disk.open(path, {create: true}), failpoints)
    try {
      await segment.file.write(encodeHeader(sequence, salt), 0)
      await segment.append([opening])
      await disk.syncDirectory(directory)
      await failpoints.hit('wal.begin.after')
    } catch (thrown) {
      await segment.close()
      throw thrown
    }
    return segment
  }

  /** Appends the records; they are durable on return. Returns the offset of each. */
  async append(records: readonly WalRecord[]): Promise<number[]> {
    await this.failpoints.hit('wal.append.before')
    await this.file.write(encodeBatch(records, this.batch + 1, this.salt), this.end)
    await this.failpoints.hit('wal.append.written')
    await this.#sync()
    await this.failpoints.hit('wal.append.after')
    this.batch += 1
    this.hasTrailingMarker = false
    return records.map((record) => {
      const offset = this.end
      this.note(record, offset)
      return offset
    })
  }

  /**
   * Begins the next batch with a record that changes nothing. The record is not synced: a crash may lose it without
   * harm, and the rest of the batch is synced together with it.
   */
  async writeMarker(record: WalRecord): Promise<void> {
    await this.file.write(encodeBatch([record], this.batch + 1, this.salt, false), this.end)
    this.note(record, this.end)
    this.hasTrailingMarker = true
  }

  /** Whether the segment holds any record after its opening record. */
  get holdsRecords(): boolean {
    return this.#records > 1
  }

  /** Registers a record that is on disk. */
  note(record: WalRecord, offset: number): void {
    const {kind, group, index, term, payload} = record
    if (kind === RecordKind.entry) this.#footer.add({group, index, term, offset, bytes: payload.length})
    this.end = offset + recordBytes(record)
    this.#records += 1
  }

  /** Writes the footer; nothing may be appended afterwards. */
  async seal(): Promise<void> {
    await this.failpoints.hit('wal.seal.before')
    const footer = encodeBatch([this.#footer.record()], this.batch + 1, this.salt)
    await this.file.write(Buffer.concat([footer, encodeTrailer(this.end, this.salt)]), this.end)
    await this.#sync()
    await this.failpoints.hit('wal.seal.after')
  }

  /** Removes, durably, everything that was written after the last registered record. */
  async cutBack(): Promise<void> {
    await this.failpoints.hit('wal.cut.before')
    await this.file.truncate(this.end)
    await this.#sync()
    await this.failpoints.hit('wal.cut.after')
  }

  /** Frees the entries collected for the footer, which are not needed after the segment is sealed. */
  forgetFooter(): void {
    this.#footer = new FooterWriter()
  }

  /** Keeps the file open while `read` runs, even if the segment is removed meanwhile. */
  async whileReading<Result>(read: (file: DiskFile) => Promise<Result>): Promise<Result> {
    this.#readers += 1
    try {
      return await read(this.file)
    } finally {
      this.#readers -= 1
      await this.#closeIfUnused()
    }
  }

  async remove(disk: Disk): Promise<void> {
    await this.failpoints.hit('wal.remove.before')
    await disk.remove(this.path)
    await this.failpoints.hit('wal.remove.after')
    this.#removed = true
    await this.#closeIfUnused()
  }

  close(): Promise<void> {
    return this.file.close()
  }

  async #sync(): Promise<void> {
    try {
      await this.file.sync()
    } catch (cause) {
      throw new SyncFailed(this.path, cause)
    }
  }

  async #closeIfUnused(): Promise<void> {
    if (this.#removed && this.#readers === 0) await this.file.close()
  }
}

function encodeHeader(sequence: number, salt: number): Buffer {
  const header = Buffer.alloc(segmentHeaderBytes)
  magic.copy(header)
  header.writeUInt32LE(segmentFormat, 4)
  header.writeDoubleLE(sequence, 8)
  header.writeUInt32LE(salt, 16)
  header.writeUInt32LE(crc32(header.subarray(0, 20)), 20)
  return header
}

/** Returns the format of a segment by the beginning of its file; null if it is not a segment. */
export function segmentFormatOf(header: Buffer): number | null {
  const isHeader = header.length >= segmentHeaderBytes && header.subarray(0, 4).equals(magic)
  return isHeader && crc32(header.subarray(0, 20)) === header.readUInt32LE(20) ? header.readUInt32LE(4) : null
}

/** Returns the salt, or null if these bytes are not the complete header of segment `sequence`. */
export function decodeHeader(header: Buffer, sequence: number, path: string): number | null {
  const format = segmentFormatOf(header)
  if (format === null || header.readDoubleLE(8) !== sequence) return null
  if (format !== segmentFormat) throw tooNew(path, format, segmentFormat)
  return header.readUInt32LE(16)
}

/** `entry` is passed if the damage is in a single entry, whose group is known. */
export function corrupt(path: string, offset: number, why: string, entry: number | null = null): CodedError {
  return new CodedError('DATA_CORRUPT', `${path} at offset ${offset}: ${why}`, {
    hint:
      'Data on the disk was changed or lost after it was written. Keep the data directory as it is, because it may contain the ' +
      'only copy of a partition. To see where other replicas are: vearchctl partitions list',
    facts: {path, offset, ...(entry === null ? {} : {entry})},
  })
}
