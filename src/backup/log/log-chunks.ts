/**
 * The shipped entries of one partition in one run. A chunk is named `<first index>-<last index>-<term of its writer>`:
 *
 *     chunk   entry ... | u32 CRC-32 of the name and the entries
 *     entry   u32 second | u32 bytes | the command, empty unless it changes documents | zeros up to a multiple of four bytes
 *
 * Numbers are little-endian. The second is that of the entry's application, or an upper bound in a hole. Chunks overlap if a
 * shipment was repeated; the index then has the holes of the latest writer.
 */

import {Buffer} from 'node:buffer'
import {crc32} from 'node:zlib'
import {dataCorrupt} from '../../errors/coded-error.js'
import {changedObject} from '../block-store.js'
import type {ObjectStore} from '../object-calls.js'

export interface ShippedEntry {
  readonly index: number
  readonly second: number
  readonly payload: Uint8Array
}

const headerBytes = 8
const checksumBytes = 4
const padded = (bytes: number) => Math.ceil(bytes / 4) * 4

export function writeLogChunk(
  store: ObjectStore,
  prefix: string,
  {entries, term}: {readonly entries: readonly ShippedEntry[]; readonly term: number},
  signal: AbortSignal,
): Promise<void> {
  const name = `${entries[0]?.index}-${entries.at(-1)?.index}-${term}`
  const chunk = Buffer.alloc(
    entries.reduce((sum, {payload}) => sum + headerBytes + padded(payload.length), checksumBytes),
  )
  let at = 0
  for (const {second, payload} of entries) {
    chunk.writeUInt32LE(second, at)
    chunk.writeUInt32LE(payload.length, at + 4)
    chunk.set(payload, at + headerBytes)
    at += headerBytes + padded(payload.length)
  }
  chunk.writeUInt32LE(crc32(chunk.subarray(0, at), crc32(name)), at)
  return store.write(`${prefix}${name}`, chunk, signal)
}

/** Null for any other name, such as the unfinished file of a writer that died. */
export function logChunkNamed(name: string) {
  const [, first, last, term] = /^(\d+)-(\d+)-(\d+)$/.exec(name) ?? []
  return first === undefined ? null : {name, first: Number(first), last: Number(last), term: Number(term)}
}

/** Yields the entries after `after` up to `index`, a chunk at a time. Errors: DATA_CORRUPT if one is missing or has changed. */
export async function* shippedEntries(
  store: ObjectStore,
  prefix: string,
  {after, index}: {readonly after: number; readonly index: number},
  signal: AbortSignal,
): AsyncGenerator<readonly ShippedEntry[]> {
  const chunks = (await store.names(prefix, signal)).flatMap((name) => logChunkNamed(name) ?? [])
  chunks.sort((a, b) => b.term - a.term)
  for (let next = after + 1; next <= index;) {
    signal.throwIfAborted()
    const found = chunks.find(({first, last}) => first <= next && next <= last)
    const content = found === undefined ? null : await store.read(`${prefix}${found.name}`, signal)
    if (found === undefined || content === null)
      throw dataCorrupt(`entry ${next} of the log is missing in ${prefix} in ${store.place}`)
    const chunk = Buffer.from(content.buffer, content.byteOffset, content.length)
    const end = chunk.length - checksumBytes
    if (end < 0 || chunk.readUInt32LE(end) !== crc32(chunk.subarray(0, end), crc32(found.name)))
      throw changedObject(store, `${prefix}${found.name}`)
    const entries: ShippedEntry[] = []
    for (let at = 0; at < end;) {
      const payload = chunk.subarray(at + headerBytes, at + headerBytes + chunk.readUInt32LE(at + 4))
      entries.push({index: found.first + entries.length, second: chunk.readUInt32LE(at), payload})
      at += headerBytes + padded(payload.length)
    }
    yield entries.slice(next - found.first, index - found.first + 1)
    next = found.last + 1
  }
}
