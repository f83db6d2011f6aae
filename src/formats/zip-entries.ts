/**
 * The files in a ZIP archive, which workbooks and NumPy's `.npz` are. Each is unpacked in pieces, and several can be read side by side.
 *
 *     | header | data | header | data | … | directory | (ZIP64 end | its position |) end | comment |
 */
import {Buffer} from 'node:buffer'
import {pipeline, Readable} from 'node:stream'
import {crc32, createInflateRaw} from 'node:zlib'
import {sentence} from '../entity/sentence.js'
import type {DiskFile} from '../env/disk.js'
import {CodedError} from '../errors/coded-error.js'

export interface ZipEntry {
  /** Unpacked. */
  readonly bytes: number
  /** Errors: USAGE, at the latest after the last piece. */
  chunks(): AsyncGenerator<Buffer>
}

const chunkBytes = 256 * 1024
/** The end record and the longest comment, and the ZIP64 records before them. */
const tailBytes = 22 + 65_535 + 76
const inZip64 = 0xffff_ffff
const deflated = 8

/** By name. Errors: USAGE. */
export async function zipEntries(file: DiskFile, path: string): Promise<Map<string, ZipEntry>> {
  const size = await file.size()
  const damaged = (cause: unknown) =>
    new CodedError('USAGE', sentence`${path} is damaged or cut off: ${(cause as Error).message}`, {cause})
  const read = async (from: number, length: number) => {
    if (from + length > size) throw new Error('a part lies behind the end of the archive')
    const bytes = Buffer.alloc(length)
    await file.read(bytes, from)
    return bytes
  }
  const stored = async function* (headerAt: number, length: number) {
    const header = await read(headerAt, 30)
    const start = headerAt + 30 + header.readUInt16LE(26) + header.readUInt16LE(28)
    for (let at = 0; at < length; at += chunkBytes) yield await read(start + at, Math.min(chunkBytes, length - at))
  }
  const entries = new Map<string, ZipEntry>()
  try {
    const tail = await read(Math.max(0, size - tailBytes), Math.min(size, tailBytes))
    const directory = await read(...directoryIn(tail))
    for (let at = 0; at < directory.length;) {
      const {name, isDeflated, checksum, bytes, storedBytes, headerAt, length} = entryIn(directory.subarray(at))
      const chunks = async function* () {
        const raw = stored(headerAt, storedBytes)
        // An error reaches the reader through the last stream.
        const unpacked = isDeflated
          ? pipeline(Readable.from(raw), createInflateRaw({chunkSize: chunkBytes}), () => {})
          : raw
        let [sum, count] = [0, 0]
        try {
          for await (const chunk of unpacked as AsyncIterable<Buffer>) {
            sum = crc32(chunk, sum)
            count += chunk.length
            // Before the last piece is handed out, so that nothing of a small damaged file is believed.
            if (count > bytes || (count === bytes && sum !== checksum)) break
            yield chunk
          }
          if (count !== bytes || sum !== checksum) throw new Error(`the checksum of ${name} is wrong`)
        } catch (cause) {
          throw damaged(cause)
        }
      }
      entries.set(name, {bytes, chunks})
      at += length
    }
  } catch (cause) {
    throw damaged(cause)
  }
  return entries
}

function directoryIn(tail: Buffer): [from: number, length: number] {
  const end = tail.lastIndexOf('PK\x05\x06', 'latin1')
  if (end < 0) throw new Error('the archive has no directory')
  const end64 = tail.lastIndexOf('PK\x06\x06', end, 'latin1')
  if (end64 < 0 || end64 !== end - 76) return [tail.readUInt32LE(end + 16), tail.readUInt32LE(end + 12)]
  return [Number(tail.readBigUInt64LE(end64 + 48)), Number(tail.readBigUInt64LE(end64 + 40))]
}

function entryIn(record: Buffer) {
  const nameEnd = 46 + record.readUInt16LE(28)
  const extraEnd = nameEnd + record.readUInt16LE(30)
  let extra = nameEnd
  while (extra < extraEnd && record.readUInt16LE(extra) !== 1) extra += 4 + record.readUInt16LE(extra + 2)
  // The extra field 1 has those of the three numbers that do not fit 32 bits, in this order.
  let next = extra + 4
  const [bytes = 0, storedBytes = 0, headerAt = 0] = [24, 20, 42].map((at) => {
    if (record.readUInt32LE(at) !== inZip64) return record.readUInt32LE(at)
    next += 8
    return Number(record.readBigUInt64LE(next - 8))
  })
  return {
    name: record.toString('utf8', 46, nameEnd).replaceAll('\\', '/'),
    isDeflated: record.readUInt16LE(10) === deflated,
    checksum: record.readUInt32LE(16),
    length: extraEnd + record.readUInt16LE(32),
    ...{bytes, storedBytes, headerAt},
  }
}
