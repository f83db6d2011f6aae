import {Buffer} from 'node:buffer'
import {type CodedError, dataCorrupt} from '../errors/coded-error.js'
import type {ObjectStore} from './object-calls.js'

export interface BlockWrite {
  readonly signal: AbortSignal
  /** Also writes blocks that are there, which repairs damage that the storage does not know of. */
  readonly isFull: boolean
  /** Resolves when so many bytes may be sent to the storage. */
  readonly pace?: ((bytes: number) => Promise<void>) | undefined
}

/** Pieces of files and other contents, each under the SHA-256 of its bytes. */
export class BlockStore {
  constructor(
    private readonly objects: ObjectStore,
    /** Ends with `/`. */
    private readonly prefix: string,
  ) {}

  /** Stores the content unless it is there and whole, and returns its SHA-256. */
  async write(content: Uint8Array, {signal, isFull, pace}: BlockWrite): Promise<string> {
    const sha256 = await sha256Of(content)
    const key = this.keyOf(sha256)
    if (!isFull && (await this.objects.holds(key, content, signal))) return sha256
    await pace?.(content.length)
    await this.objects.write(key, content, signal, sha256)
    return sha256
  }

  /** Errors: DATA_CORRUPT if the block is missing or has changed. */
  async read(sha256: string, signal?: AbortSignal): Promise<Uint8Array> {
    const key = this.keyOf(sha256)
    const content = await this.objects.read(key, signal)
    if (content === null) throw dataCorrupt(`${key} in ${this.objects.place} is missing`)
    if ((await sha256Of(content)) === sha256) return content
    throw changedObject(this.objects, key)
  }

  /** Errors: DATA_CORRUPT. */
  async assertSize(sha256: string, bytes: number, signal: AbortSignal): Promise<void> {
    const key = this.keyOf(sha256)
    const size = await this.objects.size(key, signal)
    if (size === bytes) return
    const fault = size === null ? 'is missing' : `has ${size} bytes instead of ${bytes}`
    throw dataCorrupt(`${key} in ${this.objects.place} ${fault}, although it was stored`)
  }

  keyOf(sha256: string): string {
    return `${this.prefix}${sha256}`
  }
}

/** Runs beside the event loop, which a large content would hold up. */
async function sha256Of(content: Uint8Array): Promise<string> {
  return Buffer.from(await crypto.subtle.digest('SHA-256', content as Uint8Array<ArrayBuffer>)).toString('hex')
}

/** The error for an object whose checksum is wrong. */
export function changedObject({place}: ObjectStore, key: string): CodedError {
  return dataCorrupt(`${key} in ${place} is damaged: its content has changed since it was written`)
}
