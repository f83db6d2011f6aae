/**
 * Reads a bbolt file, the format of etcd's database, from memory. Nothing is written.
 *
 * A page has a header of 16 bytes, followed by elements. The elements of a branch page refer to other pages. Those of a
 * leaf page have a key and a value, or a bucket (with its own root page, or with a page inside the value). Two meta
 * pages are written in turn, and the newer one with a valid checksum is in force. Every reference in the file is
 * checked, so a damaged file causes DATA_CORRUPT, never a wrong answer or an endless loop.
 */
import {Buffer} from 'node:buffer'
import {type CodedError, dataCorrupt} from '../../errors/coded-error.js'

export interface BoltItem {
  readonly key: Buffer
  readonly value: Buffer
}

interface Leaf extends BoltItem {
  readonly isBucket: boolean
}

interface Meta {
  readonly pageBytes: number
  readonly rootPage: number
  /** The pages in use, all of which must be in the file. */
  readonly pages: number
  readonly transaction: bigint
}

const magic = 0xed0cdaed
const headerBytes = 16
const elementBytes = 16
const bucketBytes = 16
const metaBytes = 56
const branchPage = 1
const leafPage = 2
const bucketLeaf = 1
/** A tree with more levels would not fit on any disk. */
const depthMax = 32
const pageBytesDefault = 4_096

export class BoltFile {
  readonly #bytes: Buffer
  readonly #meta: Meta

  /** Throws DATA_CORRUPT if the bytes are not a bbolt file. */
  constructor(bytes: Uint8Array) {
    this.#bytes = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength)
    const first = this.#metaAt(0)
    const second = this.#metaAt(first?.pageBytes ?? pageBytesDefault)
    const newer = first !== null && (second === null || first.transaction > second.transaction) ? first : second
    if (newer === null) throw damaged('both copies of its meta page are invalid')
    if (newer.pages * newer.pageBytes > this.#bytes.length) throw damaged('it is truncated')
    this.#meta = newer
  }

  /** The items of a top-level bucket, in key order. Throws DATA_CORRUPT, also if there is no such bucket. */
  *items(bucket: string): Generator<BoltItem> {
    const {rootPage, pageBytes} = this.#meta
    const seen = new Set<number>()
    for (const {key, value, isBucket} of this.#leaves(rootPage * pageBytes, seen)) {
      if (!isBucket || key.toString() !== bucket) continue
      const root = pageNumber(value, 0)
      // A small bucket is a page inside the value.
      const at = root === 0 ? value.byteOffset - this.#bytes.byteOffset + bucketBytes : root * pageBytes
      yield* this.#leaves(at, seen)
      return
    }
    throw damaged(`bucket ${bucket} is missing`)
  }

  /** `seen` has the offsets of the pages so far. Each page has one reference, so a second one is damage. */
  *#leaves(at: number, seen: Set<number>, depth = 0): Generator<Leaf> {
    if (seen.has(at) || depth > depthMax) throw damaged('its pages refer to each other in a loop')
    seen.add(at)
    const header = this.#slice(at, headerBytes)
    const flags = header.readUInt16LE(8)
    const count = header.readUInt16LE(10)
    for (let index = 0; index < count; index++) {
      const element = at + headerBytes + index * elementBytes
      if (flags & branchPage)
        yield* this.#leaves(pageNumber(this.#slice(element, elementBytes), 8) * this.#meta.pageBytes, seen, depth + 1)
      else if (flags & leafPage) yield this.#leafAt(element)
      else throw damaged(`the page at offset ${at} has an unknown type`)
    }
  }

  #leafAt(at: number): Leaf {
    const element = this.#slice(at, elementBytes)
    const keyAt = at + element.readUInt32LE(4)
    const keyBytes = element.readUInt32LE(8)
    const valueBytes = element.readUInt32LE(12)
    const isBucket = (element.readUInt32LE(0) & bucketLeaf) !== 0
    if (isBucket && valueBytes < bucketBytes) throw damaged(`the bucket at offset ${at} is incomplete`)
    return {key: this.#slice(keyAt, keyBytes), value: this.#slice(keyAt + keyBytes, valueBytes), isBucket}
  }

  #metaAt(page: number): Meta | null {
    const at = page + headerBytes
    if (this.#bytes.length < at + metaBytes + 8) return null
    const bytes = this.#slice(at, metaBytes + 8)
    if (
      bytes.readUInt32LE(0) !== magic ||
      bytes.readBigUInt64LE(metaBytes) !== checksum(bytes.subarray(0, metaBytes))
    ) {
      return null
    }
    const pageBytes = bytes.readUInt32LE(8)
    return {
      pageBytes,
      rootPage: pageNumber(bytes, 16),
      pages: pageNumber(bytes, 40),
      transaction: bytes.readBigUInt64LE(48),
    }
  }

  #slice(at: number, length: number): Buffer {
    if (at < 0 || at + length > this.#bytes.length) throw damaged('it is truncated')
    return this.#bytes.subarray(at, at + length)
  }
}

function pageNumber(bytes: Buffer, at: number): number {
  const page = bytes.readBigUInt64LE(at)
  if (page > BigInt(Number.MAX_SAFE_INTEGER)) throw damaged(`page ${page} does not exist`)
  return Number(page)
}

/** FNV-1a with 64 bits. */
function checksum(bytes: Uint8Array): bigint {
  return bytes.reduce((hash, byte) => BigInt.asUintN(64, (hash ^ BigInt(byte)) * 0x100000001b3n), 0xcbf29ce484222325n)
}

export function damaged(reason: string): CodedError {
  return dataCorrupt(`the file is damaged, or not an etcd database: ${reason}`)
}
