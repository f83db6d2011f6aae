/**
 * A position up to which the log was synced, in a file beside the segments: `f64 sequence | f64 offset | u32 crc`. Without
 * it, a log that lost its end later, as in an incomplete copy, would pass for one whose last write a crash interrupted.
 *
 * The position is a lower bound, so the file needs no fsync: an older position is still true, and a missing or torn file is ignored.
 */
import {crc32} from 'node:zlib'
import {type Disk, withFile} from '../../env/disk.js'

export interface WalPosition {
  /** That of a segment; 0 is before the first one. */
  readonly sequence: number
  readonly offset: number
}

export const logStart: WalPosition = {sequence: 0, offset: 0}
const crcAt = 16

export function writeDurableEnd(disk: Disk, directory: string, {sequence, offset}: WalPosition): Promise<void> {
  const bytes = Buffer.alloc(crcAt + 4)
  bytes.writeDoubleLE(sequence, 0)
  bytes.writeDoubleLE(offset, 8)
  bytes.writeUInt32LE(crc32(bytes.subarray(0, crcAt)), crcAt)
  return withFile(disk, `${directory}/end`, {create: true}, (file) => file.write(bytes, 0))
}

export async function readDurableEnd(disk: Disk, directory: string): Promise<WalPosition> {
  const bytes = Buffer.from((await disk.readFile(`${directory}/end`)) ?? [])
  const isValid = bytes.length >= crcAt + 4 && bytes.readUInt32LE(crcAt) === crc32(bytes.subarray(0, crcAt))
  return isValid ? {sequence: bytes.readDoubleLE(0), offset: bytes.readDoubleLE(8)} : logStart
}

/** A lower bound on the synced bytes that a log has lost if its valid records end at `found`. */
export function bytesLost(durable: WalPosition, found: WalPosition): number {
  if (found.sequence === durable.sequence) return Math.max(0, durable.offset - found.offset)
  return found.sequence < durable.sequence ? durable.offset : 0
}

/** Describes that loss; null if there is none. */
export function truncation(durable: WalPosition, found: WalPosition): string | null {
  if (bytesLost(durable, found) === 0) return null
  return `the end of the log is lost: it had reached offset ${durable.offset} of segment ${durable.sequence}`
}
