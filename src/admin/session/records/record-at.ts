/** Finds a record in the metadata by its key. */
import type {Metadata} from './metadata.js'
import type {StoredRecord, UnreadableRecord} from './record.js'
import {homeOf} from './record-kinds.js'

/** Returns the record of a key, readable or not; undefined if there is none. */
export function recordAt(metadata: Metadata, key: string): StoredRecord<unknown> | UnreadableRecord | undefined {
  return metadata.broken.get(key) ?? readableAt(metadata, key)
}

export function readableAt(metadata: Metadata, key: string): StoredRecord<unknown> | undefined {
  const home = homeOf(metadata, metadata.keys.parse(key))
  return 'map' in home ? home.map.get(home.id) : home.list.find((record) => record.key === key)
}
