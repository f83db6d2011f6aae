/**
 * Reads an etcd database: the file of `etcdctl snapshot save`, or a member's `snap/db`.
 *
 * The bucket `key` has a record for each change, ordered by revision: a key with its new value, or a mark that the key
 * was deleted. Replaying the records up to a revision gives the keys of that time. Part of the history before the last
 * compaction is missing, so no earlier revision can be read.
 */
import {Buffer} from 'node:buffer'
import {createHash} from 'node:crypto'
import {CodedError, notFound} from '../../errors/coded-error.js'
import {keyValueIn, MessageFault} from '../protobuf.js'
import type {MetaContent} from '../reading.js'
import type {KeyValue} from '../store.js'
import {BoltFile, damaged} from './bolt-file.js'

const revisionBytes = 17
const tombstoneBytes = 18
const hashBytes = 32
const sectorBytes = 512

/**
 * As of `revision`, or of the last one if null. Errors: DATA_CORRUPT; META_COMPACTED; NOT_FOUND for a revision after the
 * last.
 */
export function readEtcdSnapshot(bytes: Uint8Array, revision: number | null): MetaContent {
  const bolt = new BoltFile(withoutHash(bytes))
  const compacted = compactedRevision(bolt)
  if (revision !== null && revision < compacted) {
    throw new CodedError(
      'META_COMPACTED',
      `revision ${revision} is too old: the history in the file starts at revision ${compacted}`,
    )
  }
  const live = new Map<string, KeyValue>()
  let last = Math.max(1, compacted)
  for (const {key, value} of bolt.items('key')) {
    if (key.length !== revisionBytes && key.length !== tombstoneBytes) throw damaged('a record has no revision')
    const at = Number(key.readBigUInt64BE(0))
    if (revision !== null && at > revision) return sorted(live, revision)
    last = Math.max(last, at)
    const kv = recordIn(value)
    if (key.length === tombstoneBytes) live.delete(kv.key)
    else live.set(kv.key, kv)
  }
  if (revision !== null && revision > last)
    throw notFound(`revision ${revision} is too new: the file ends at revision ${last}`)
  return sorted(live, last)
}

function sorted(live: ReadonlyMap<string, KeyValue>, revision: number): MetaContent {
  const order = [...live].sort(([a], [b]) => Buffer.compare(Buffer.from(a), Buffer.from(b)))
  return {revision, kvs: new Map(order)}
}

/** `etcdctl snapshot save` appends a SHA-256 to the database, which is checked. A member's own file has none. */
function withoutHash(bytes: Uint8Array): Uint8Array {
  const rest = bytes.length % sectorBytes
  if (rest === 0) return bytes
  if (rest !== hashBytes) throw damaged('it is truncated')
  const database = bytes.subarray(0, -hashBytes)
  if (createHash('sha256').update(database).digest().equals(bytes.subarray(-hashBytes))) return database
  throw damaged('its SHA-256 does not match')
}

/**
 * The bucket `meta` has the revisions of compactions. One that was begun but not completed counts too: it has removed
 * some history.
 */
function compactedRevision(bolt: BoltFile): number {
  let compacted = 0
  for (const {key, value} of bolt.items('meta')) {
    const isCompaction = ['scheduledCompactRev', 'finishedCompactRev'].includes(key.toString())
    if (isCompaction && value.length >= 8) compacted = Math.max(compacted, Number(value.readBigUInt64BE(0)))
  }
  return compacted
}

function recordIn(value: Buffer): KeyValue {
  try {
    return keyValueIn(value)
  } catch (thrown) {
    if (thrown instanceof MessageFault) throw damaged(thrown.message)
    throw thrown
  }
}
