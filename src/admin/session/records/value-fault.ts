import {CodedError} from '../../../errors/coded-error.js'
import type {Keys} from '../../../meta/keys.js'
import {lastIdIn} from '../../../meta/sequence.js'
import type {KeyValue} from '../../../meta/store.js'
import {metadataOf} from './metadata-reader.js'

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

/** Errors: USAGE if the key does not belong to the cluster. */
export function requireOwnKey(keys: Keys, key: string): void {
  if (key.startsWith(keys.all) && key.length > keys.all.length) return
  throw new CodedError('USAGE', `${key} is not a key of cluster ${keys.cluster}`, {
    hint: `its keys start with ${keys.all}`,
  })
}
