import {readdir, readFile, writeFile} from 'node:fs/promises'
import {join} from 'node:path'
import {crc32} from 'node:zlib'
import {type FoundRecord, RecordKind, recordHeaderBytes} from '../../src/raftstore/wal/record.js'
import {scanRecords} from '../../src/raftstore/wal/scan.js'
import {decodeHeader, segmentHeaderBytes} from '../../src/raftstore/wal/segment.js'

/** For the space of a damaged write. A checkpoint follows each index build, and the writes that it covers are not replayed. */
export const withoutBuilds = {refresh_interval: -1}

/**
 * Flips a bit in the log of a server that is down: in the payload of the first write that contains `text`. Returns the
 * partition of that write. `data` is the server's data directory.
 */
export function damageRecord(data: string, text: string): Promise<number> {
  return changeRecord(data, text, (record) => flipBit(record, recordHeaderBytes + 2))
}

/** As `damageRecord`, but the bit is in `text` and the checksum is right, as after a fault of memory before the write. */
export function forgeRecord(data: string, text: string): Promise<number> {
  return changeRecord(data, text, (record, salt) => {
    flipBit(record, record.indexOf(text, recordHeaderBytes))
    record.writeUInt32LE(crc32(record.subarray(4), salt))
  })
}

function flipBit(bytes: Buffer, at: number): void {
  bytes[at] = (bytes[at] ?? 0) ^ 1
}

async function changeRecord(
  data: string,
  text: string,
  change: (record: Buffer, salt: number) => void,
): Promise<number> {
  const raft = join(data, 'raft')
  for (const name of (await readdir(raft)).filter((entry) => entry.endsWith('.wal')).sort()) {
    const path = join(raft, name)
    const bytes = await readFile(path)
    const salt = decodeHeader(bytes, Number.parseInt(name, 10), path) ?? 0
    const isWrite = ({kind, payload}: FoundRecord) => kind === RecordKind.entry && Buffer.from(payload).includes(text)
    const write = scanRecords(bytes, segmentHeaderBytes, salt).records.find(isWrite)
    if (write === undefined) continue
    change(bytes.subarray(write.offset, write.end), salt)
    await writeFile(path, bytes)
    return write.group
  }
  throw new Error(`the log in ${raft} has no write with ${text}`)
}
