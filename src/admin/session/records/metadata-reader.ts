/** Sorts the records of a cluster into `Metadata`. */

import type {RollingRestart} from '../../../entity/routine.js'
import type {Keys} from '../../../meta/keys.js'
import {lastIdIn} from '../../../meta/sequence.js'
import type {KeyValue} from '../../../meta/store.js'
import type {Metadata, MetadataOrigin, StoredRecord, UnreadableRecord} from './metadata.js'
import {decodedRecord, homeOf} from './record-kinds.js'

type Draft = {
  -readonly [Field in keyof Metadata]: Metadata[Field] extends ReadonlyMap<infer K, infer V>
    ? Map<K, V>
    : Metadata[Field] extends readonly (infer T)[]
      ? T[]
      : Metadata[Field]
}

/**
 * Builds `metadata` from the records that `add` receives. It is complete when all records of the revision have been
 * added. The casts are safe: the draft's containers are mutable, and `decodedRecord` checks that a value has the shape
 * that its key requires.
 */
export class MetadataReader {
  readonly metadata: Metadata
  readonly #draft: Draft

  constructor(start: MetadataOrigin & Partial<Draft>) {
    this.#draft = {
      bytes: 0,
      sequences: new Map(),
      dbs: new Map(),
      dbNames: new Map(),
      dbIds: new Map(),
      spaces: new Map(),
      partitions: new Map(),
      servers: new Map(),
      failServers: new Map(),
      routers: new Map(),
      startedRouters: new Map(),
      startedServers: new Map(),
      aliases: new Map(),
      users: new Map(),
      roles: new Map(),
      members: new Map(),
      locks: [],
      mutes: [],
      cordons: new Map(),
      others: [],
      strays: [],
      broken: new Map(),
      ...start,
    }
    this.metadata = this.#draft
  }

  /** Continues from metadata that was read before, which is not modified. */
  static of(metadata: Metadata): MetadataReader {
    const copied = Object.entries(metadata).map(([name, value]) => {
      if (value instanceof Map) return [name, new Map(value)]
      return [name, Array.isArray(value) ? [...value] : value]
    })
    return new MetadataReader(Object.fromEntries(copied))
  }

  add({key, value, createRevision, modRevision, lease}: KeyValue): void {
    const parsed = this.#draft.keys.parse(key)
    this.#draft.bytes += key.length + value.length
    try {
      const record = {value: decodedRecord(parsed, value), key, createRevision, modRevision, lease}
      const home = homeOf(this.#draft, parsed)
      if ('map' in home) (home.map as Map<unknown, unknown>).set(home.id, record)
      else (home.list as StoredRecord<unknown>[]).push(record)
    } catch (thrown) {
      const {message: reason} = thrown as Error
      this.#draft.broken.set(key, {key, value, createRevision, modRevision, reason})
    }
  }

  remove(key: string): void {
    this.#draft.broken.delete(key)
    const home = homeOf(this.#draft, this.#draft.keys.parse(key))
    if ('map' in home) (home.map as Map<unknown, unknown>).delete(home.id)
    else {
      const at = home.list.findIndex((record) => record.key === key)
      if (at >= 0) (home.list as StoredRecord<unknown>[]).splice(at, 1)
    }
  }
}

export function metadataOf(at: MetadataOrigin, kvs: Iterable<KeyValue>): Metadata {
  const reader = new MetadataReader(at)
  for (const kv of kvs) reader.add(kv)
  return reader.metadata
}

/** Returns the record of a key, readable or not; undefined if there is none. */
export function recordAt(metadata: Metadata, key: string): StoredRecord<unknown> | UnreadableRecord | undefined {
  return metadata.broken.get(key) ?? readableAt(metadata, key)
}

export function readableAt(metadata: Metadata, key: string): StoredRecord<unknown> | undefined {
  const home = homeOf(metadata, metadata.keys.parse(key))
  return 'map' in home ? home.map.get(home.id) : home.list.find((record) => record.key === key)
}

export function restartIn(metadata: Metadata): StoredRecord<RollingRestart> | undefined {
  return readableAt(metadata, metadata.keys.restart) as StoredRecord<RollingRestart> | undefined
}

/** Returns the reason why a value does not have the shape that its key requires, or null if it is valid. */
export function valueFault(keys: Keys, kv: KeyValue): string | null {
  if (keys.parse(kv.key).kind === 'sequence') return lastIdIn(kv) === null ? 'is not a decimal number' : null
  const {broken} = metadataOf({keys, place: '', revision: 0}, [kv])
  return broken.get(kv.key)?.reason ?? null
}

/** The value in the form in which it would be read after it was written. */
export function asWritten(key: string, value: Uint8Array): KeyValue {
  return {key, value, createRevision: 0, modRevision: 0, version: 0, lease: null}
}
