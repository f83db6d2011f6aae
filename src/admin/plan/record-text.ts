import {stringifyJson} from '../../entity/json.js'
import type {Keys} from '../../meta/keys.js'
import type {KeyValue} from '../../meta/store.js'
import type {Metadata} from '../session/records/metadata.js'
import {metadataOf, readableAt} from '../session/records/metadata-reader.js'

/** Encodes a decoded record: text as it is, everything else as JSON. */
export function recordText(value: unknown): string {
  if (value instanceof Uint8Array) return new TextDecoder().decode(value)
  return typeof value === 'string' ? value : stringifyJson(value)
}

/**
 * The value in the form that plans use. It is decoded and encoded again, so that different encodings of the same value
 * are equal.
 */
export function decodedText(keys: Keys, kv: KeyValue): string | null {
  return recordTextAt(metadataOf({keys, place: '', revision: kv.modRevision}, [kv]), kv.key)
}

/** Null if the key has no record that can be read. */
export function recordTextAt(metadata: Metadata, key: string): string | null {
  const known = readableAt(metadata, key)
  return known === undefined ? null : recordText(known.value)
}
