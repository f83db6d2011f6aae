/**
 * A record is the unit of the log on disk. It is little-endian and never split over two segments:
 *
 *    u32 crc | u32 payload bytes | u32 group | u32 batch | f64 index | f64 term | u8 kind | u8 last of batch | u16 header check | payload
 *
 * The CRC covers everything after it and starts from the salt of the segment, so data that an earlier file left on the
 * same blocks never passes for a record. `batch` counts the writes of the segment from 1. Each write is synced before
 * the next one begins, which allows a restart to distinguish a torn tail from damage. A batch may be written in two
 * parts; the second part ends with the batch's last record.
 *
 * The header check is a checksum of the header alone. It tells whose record it was when the payload is damaged, and it
 * is the reason why a damaged byte of a header can be corrected (`correctedRecordAt`). Earlier versions wrote 0 there,
 * and no version reads it in a record whose CRC is right.
 */
import {crc32} from '../../env/files/crc32.js'

export const RecordKind = {
  /** The state of all groups, first in every segment; its payload is defined in `opening.ts`. */
  opening: 1,
  entry: 2,
  /** `index` is the commit index; the payload is the vote, f64. */
  hardState: 3,
  /** Removes the entries from `index` on. */
  truncateSuffix: 4,
  /** Removes the entries up to `index`; `term` is the term of the entry at `index`. */
  truncatePrefix: 5,
  dropGroup: 6,
  /** The positions of the segment's entries, last in a sealed segment; its payload is defined in `footer.ts`. */
  footer: 7,
} as const
export type RecordKind = (typeof RecordKind)[keyof typeof RecordKind]

export interface WalRecord {
  readonly kind: RecordKind
  /** 0 in records that belong to no group. */
  readonly group: number
  readonly index: number
  readonly term: number
  readonly payload: Uint8Array
}

/** A record that was read from a segment. */
export interface FoundRecord extends WalRecord {
  readonly offset: number
  readonly end: number
  readonly batch: number
  readonly lastOfBatch: boolean
}

export const recordHeaderBytes = 36
const crcBytes = 4
const checkAt = 34
const lastKind = RecordKind.footer

export function recordBytes(record: WalRecord): number {
  return recordHeaderBytes + record.payload.length
}

/** Encodes the records of one write. `isWhole` is false if more records of the same batch follow in a later write. */
export function encodeBatch(records: readonly WalRecord[], batch: number, salt: number, isWhole = true): Buffer {
  const target = Buffer.allocUnsafe(records.reduce((bytes, record) => bytes + recordBytes(record), 0))
  let at = 0
  for (const record of records) {
    const end = at + recordBytes(record)
    target.writeUInt32LE(record.payload.length, at + 4)
    target.writeUInt32LE(record.group, at + 8)
    target.writeUInt32LE(batch, at + 12)
    target.writeDoubleLE(record.index, at + 16)
    target.writeDoubleLE(record.term, at + 24)
    target.writeUInt32LE(record.kind | (isWhole && end === target.length ? 0x100 : 0), at + 32)
    target.writeUInt16LE(headerCheck(target, at, salt), at + checkAt)
    target.set(record.payload, at + recordHeaderBytes)
    target.writeUInt32LE(crc32(target.subarray(at + crcBytes, end), salt), at)
    at = end
  }
  return target
}

/** Returns the record at `offset`, with a view as its payload, or null if there is no record with a valid CRC. */
export function walRecordAt(bytes: Buffer, offset: number, salt: number): FoundRecord | null {
  if (offset + recordHeaderBytes > bytes.length) return null
  const kind = bytes[offset + 32] ?? 0
  const flags = bytes[offset + 33] ?? 0
  if (kind === 0 || kind > lastKind || flags > 1) return null
  const end = offset + recordHeaderBytes + bytes.readUInt32LE(offset + 4)
  if (end > bytes.length) return null
  if (crc32(bytes.subarray(offset + crcBytes, end), salt) !== bytes.readUInt32LE(offset)) return null
  return Object.assign(readHeader(bytes, offset), {payload: bytes.subarray(offset + recordHeaderBytes, end)})
}

/** What the header of a damaged record says. */
export type RecordHeader = Omit<FoundRecord, 'payload'>

/** Returns the header at `offset` if it is undamaged; null if it is damaged, or of a version that did not check it. */
export function headerAt(bytes: Buffer, offset: number, salt: number): RecordHeader | null {
  if (offset + recordHeaderBytes > bytes.length || !hasSoundHeader(bytes, offset, salt)) return null
  return readHeader(bytes, offset)
}

function readHeader(bytes: Buffer, offset: number): RecordHeader {
  return {
    kind: (bytes[offset + 32] ?? 0) as RecordKind,
    group: bytes.readUInt32LE(offset + 8),
    batch: bytes.readUInt32LE(offset + 12),
    index: bytes.readDoubleLE(offset + 16),
    term: bytes.readDoubleLE(offset + 24),
    offset,
    end: offset + recordHeaderBytes + bytes.readUInt32LE(offset + 4),
    lastOfBatch: bytes[offset + 33] === 1,
  }
}

/**
 * Returns the record at `offset` if one wrong byte in its header is the only damage; null otherwise. Each of the about
 * 8,000 possible changes has to satisfy 48 bits of checksums, so a wrong one passes less often than damage that no CRC
 * notices.
 */
export function correctedRecordAt(bytes: Buffer, offset: number, salt: number): FoundRecord | null {
  if (offset + recordHeaderBytes > bytes.length || hasSoundHeader(bytes, offset, salt)) return null
  const header = Buffer.from(bytes.subarray(offset, offset + recordHeaderBytes))
  for (let at = crcBytes; at < recordHeaderBytes; at++) {
    const found = header[at] ?? 0
    for (let change = 1; change < 256; change++) {
      header[at] = found ^ change
      if (!hasSoundHeader(header, 0, salt)) continue
      const end = offset + recordHeaderBytes + header.readUInt32LE(4)
      if (end > bytes.length) continue
      const record = walRecordAt(Buffer.concat([header, bytes.subarray(offset + recordHeaderBytes, end)]), 0, salt)
      if (record !== null) return {...record, offset, end}
    }
    header[at] = found
  }
  return null
}

/** A check of 0 counts as none, which costs one record in 65,536 its check. */
function hasSoundHeader(bytes: Buffer, offset: number, salt: number): boolean {
  const kind = bytes[offset + 32] ?? 0
  const check = bytes.readUInt16LE(offset + checkAt)
  return kind > 0 && kind <= lastKind && check !== 0 && check === headerCheck(bytes, offset, salt)
}

/** The lower half of a CRC-32, which still notices every change of a single byte. */
function headerCheck(bytes: Buffer, offset: number, salt: number): number {
  return crc32(bytes.subarray(offset + crcBytes, offset + checkAt), salt) & 0xffff
}

/** Reads a payload that is a table with rows of `width` bytes. */
export function payloadRows<Row>(payload: Uint8Array, width: number, read: (bytes: Buffer, at: number) => Row): Row[] {
  const bytes = Buffer.from(payload.buffer, payload.byteOffset, payload.byteLength)
  const rows: Row[] = []
  for (let at = 0; at < bytes.length; at += width) rows.push(read(bytes, at))
  return rows
}
