/**
 * Numbers texts from 0, in the order in which they were added, and finds the number of a text. It is a hash index with
 * linear probing, in three arrays that are used as they are stored:
 *
 *     NAME.keys      │ key │ key │ …
 *     NAME.keyEnds   │ u32 end of the key │ …
 *     NAME.slots     │ u8 fingerprint, u24 entry │ …      as one u32; 0 is a free slot, and at least half are free
 *
 * A miss reads a few adjacent slots, and a key only if a fingerprint is equal by chance. The key of a long text is its
 * SHA-256, so that an entry takes little memory whatever clients write.
 */

import {createHash} from 'node:crypto'
import {avalanche} from '../../entity/slot.js'
import {assert} from '../../errors/assert.js'
import type {BlockFile} from '../files/block-file.js'
import type {BlockFileWriter} from '../files/block-file-writer.js'
import {damagedFile} from '../files/block-format.js'
import {wordsOfSection} from './column-format.js'
import {isTextAt, TextBuffer, textAt} from './text-bytes.js'

const entryBits = 24
const entryMask = 2 ** entryBits - 1
const keyUnitsMax = 128
const digestMark = '\0'

/** Whether the key of this text is a digest. That is also true of such a key itself. */
export function isAbridged(text: string): boolean {
  return text.length > keyUnitsMax || text.charCodeAt(0) === 0
}

/** The text that was looked up last, because an id is looked up in one segment after the other. */
const sought = {text: '', key: '', hash: hashOf('')}

function seek(text: string): typeof sought {
  if (text === sought.text) return sought
  sought.text = text
  sought.key = isAbridged(text) ? digestMark + createHash('sha256').update(text, 'utf16le').digest('base64') : text
  sought.hash = hashOf(sought.key)
  return sought
}

/**
 * FNV-1a of the UTF-16 units, mixed by the finaliser of MurmurHash3. It is part of the format. It must differ from the
 * hash that routes documents, of which the ids in one partition share the first bits.
 */
function hashOf(key: string): number {
  let hash = 0x811c9dc5 | 0
  for (let at = 0; at < key.length; at++) hash = Math.imul(hash ^ key.charCodeAt(at), 0x01000193)
  return avalanche(hash)
}

function fingerprintOf(hash: number): number {
  return hash & 0xff || 1
}

function firstSlot(hash: number, slots: Uint32Array): number {
  return ((hash >>> 0) * 2 ** -32 * slots.length) | 0
}

/** Returns the entry of the text, or -1. */
function entryOf(text: string, keys: Buffer, ends: Uint32Array, slots: Uint32Array): number {
  const {key, hash} = seek(text)
  const fingerprint = fingerprintOf(hash)
  for (let at = firstSlot(hash, slots), left = slots.length; left > 0; left--) {
    const slot = (slots[at] ?? 0) | 0
    if (slot === 0) break
    const entry = slot & entryMask
    if (slot >>> entryBits === fingerprint && entry < ends.length) {
      if (isTextAt(keys, itemStart(ends, entry), ends[entry] ?? 0, key)) return entry
    }
    if (++at === slots.length) at = 0
  }
  return -1
}

/** Returns where an item begins, given where each one ends. */
export function itemStart(ends: Uint32Array, item: number): number {
  return item === 0 ? 0 : (ends[item - 1] ?? 0)
}

export class Dictionary {
  constructor(
    private readonly keys: Buffer,
    private readonly ends: Uint32Array,
    private readonly slots: Uint32Array,
  ) {}

  static sections(name: string): readonly [keys: string, ends: string, slots: string] {
    return [`${name}.keys`, `${name}.keyEnds`, `${name}.slots`]
  }

  /** Takes the contents of `sections`. Errors: DATA_CORRUPT. */
  static from(file: BlockFile, [keys, ends, slots]: readonly ArrayBuffer[]): Dictionary {
    assert(keys !== undefined && ends !== undefined && slots !== undefined, 'a dictionary has three sections')
    const keyEnds = wordsOfSection(file, ends)
    if (!areKeyEnds(keyEnds, keys.byteLength)) throw damagedFile(file.path, 'the keys of a dictionary overlap')
    return new Dictionary(Buffer.from(keys), keyEnds, wordsOfSection(file, slots))
  }

  get count(): number {
    return this.ends.length
  }

  /** Returns the entry of the text, or -1. */
  find(text: string): number {
    return entryOf(text, this.keys, this.ends, this.slots)
  }

  /** Returns the text of the entry, unless it is abridged. */
  key(entry: number): string {
    return textAt(this.keys, itemStart(this.ends, entry), this.ends[entry] ?? 0)
  }

  /** Whether the key of the entry begins with these bytes. */
  beginsWith(entry: number, prefix: Uint8Array): boolean {
    const start = itemStart(this.ends, entry)
    if ((this.ends[entry] ?? 0) - start < prefix.length) return false
    for (let at = 0; at < prefix.length; at++) if (this.keys[start + at] !== prefix[at]) return false
    return true
  }

  async write(writer: BlockFileWriter, name: string): Promise<void> {
    const [keys, ends, slots] = Dictionary.sections(name)
    await writer.section(keys, this.keys)
    await writer.section(ends, this.ends)
    await writer.section(slots, this.slots)
  }
}

function areKeyEnds(ends: Uint32Array, bytes: number): boolean {
  let start = 0
  for (let at = 0; at < ends.length; at++) {
    const end = ends[at] ?? 0
    if (end < start || end > start + 3 * keyUnitsMax) return false
    start = end
  }
  return start === bytes
}

export class DictionaryBuilder {
  readonly #keys = new TextBuffer()
  #ends: Uint32Array
  #hashes: Uint32Array
  #slots: Uint32Array
  #count = 0

  /** It grows beyond `capacity` entries by doubling. */
  constructor(capacity = 16) {
    this.#ends = new Uint32Array(capacity)
    this.#hashes = new Uint32Array(capacity)
    this.#slots = new Uint32Array(2 * capacity)
  }

  /** At least the memory that the entries need. */
  get bytes(): number {
    return this.#keys.length + 16 * this.#count
  }

  /** Returns the entry of the text, which is the next number if the text is new. */
  add(text: string): number {
    const known = entryOf(text, this.#keys.bytes, this.#ends, this.#slots)
    if (known >= 0) return known
    assert(this.#count <= entryMask, 'a slot can name the entry')
    if (this.#count === this.#ends.length) this.#grow()
    const {key, hash} = seek(text)
    const entry = this.#count++
    this.#keys.text(key)
    this.#ends[entry] = this.#keys.length
    this.#hashes[entry] = hash
    this.#place(entry, hash)
    return entry
  }

  finish(): Dictionary {
    return new Dictionary(this.#keys.content, this.#ends.subarray(0, this.#count), this.#slots)
  }

  #place(entry: number, hash: number): void {
    const slots = this.#slots
    let at = firstSlot(hash, slots)
    while (slots[at] !== 0) if (++at === slots.length) at = 0
    slots[at] = (fingerprintOf(hash) << entryBits) | entry
  }

  #grow(): void {
    this.#ends = doubled(this.#ends)
    this.#hashes = doubled(this.#hashes)
    this.#slots = new Uint32Array(2 * this.#ends.length)
    for (let entry = 0; entry < this.#count; entry++) this.#place(entry, (this.#hashes[entry] ?? 0) | 0)
  }
}

/** Returns a copy with twice the length. */
export function doubled(words: Uint32Array): Uint32Array {
  const larger = new Uint32Array(2 * words.length)
  larger.set(words)
  return larger
}
