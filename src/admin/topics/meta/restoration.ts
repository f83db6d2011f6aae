/**
 * Restores the metadata from a backup or a snapshot file.
 *
 * - Records that only running processes can maintain are not touched: servers, routers, members, locks and duties exist
 *   under leases, and would be wrong as soon as they were written.
 * - A sequence is never lowered. Otherwise ids that were allocated since the backup would be allocated again.
 * - Accounts are left alone if the file has none, as the copy that commands keep. Every cluster has one.
 * - Records are written first and deleted last, in transactions of at most 128 keys. Each transaction is guarded by
 *   what was read. If one is refused, the earlier ones remain, and the same command continues from there.
 * - Before the restoration, `nextAutomaticActions` predicts what Vearch's automatic jobs would do with the result.
 */
import {Buffer} from 'node:buffer'
import {Keys} from '../../../meta/keys.js'
import {ContentReading, type MetaContent, type MetaReading} from '../../../meta/reading.js'
import {lastIdIn} from '../../../meta/sequence.js'
import type {KeyValue} from '../../../meta/store.js'
import type {Change, GuardedWriter} from '../../session/changes/guarded-writer.js'
import type {Listing} from '../../session/listing.js'
import {kindOf, livesByLease, type MetaKind} from '../../session/records/record-kinds.js'
import {asWritten} from '../../session/records/value-fault.js'
import {applyChange, type ChangedKey, keysMax, type PreparedChange, preparedChange} from './record-change.js'

export interface RestoreOptions {
  /** Null for all kinds that can be restored. */
  readonly only: readonly MetaKind[] | null
  /**
   * The number of live partition servers. They react to changes of the metadata, so the restoration must be forced
   * while there are any.
   */
  readonly aliveServers: number
}

/** Computes the changes that make `live` equal to the saved content of the cluster `from`. */
export async function prepareRestore(
  live: MetaReading,
  saved: {readonly content: MetaContent; readonly from: string},
  {only, aliveServers}: RestoreOptions,
): Promise<PreparedChange> {
  const wanted = restoredValues(saved, live.keys, only)
  const {userPrefix} = new Keys(saved.from)
  const hasAccounts = [...saved.content.kvs.keys()].some((key) => key.startsWith(userPrefix))
  const puts: Change[] = []
  const deletes: Change[] = []
  for await (const before of live.scan(live.keys.all)) {
    const {key} = before
    if (!isRestored(live.keys, key, only)) continue
    const value = wanted.get(key)
    wanted.delete(key)
    if (value === undefined) {
      const {kind} = live.keys.parse(key)
      const isKept = kind === 'sequence' || (!hasAccounts && ['user', 'role'].includes(kind))
      if (!isKept) deletes.push({key, before, after: null})
    } else if (isChange(live.keys, before, value)) puts.push({key, before, after: value})
  }
  for (const [key, after] of wanted) puts.push({key, before: null, after})
  const reason = `${aliveServers} partition servers are up and may delete data after the restore; stop them first`
  const objections = aliveServers === 0 ? [] : [{guard: 'online', reason}]
  return preparedChange('meta restore', live, [...puts, ...deletes], {isDestructive: true, objections})
}

/** The metadata as it would be after the changes. */
export async function afterwards(live: MetaReading, {changes}: PreparedChange): Promise<MetaReading> {
  const kvs = new Map<string, KeyValue>()
  for await (const kv of live.scan(live.keys.all)) kvs.set(kv.key, kv)
  for (const {key, before, after} of changes) {
    if (after === null) kvs.delete(key)
    else {
      const value = Buffer.from(after)
      kvs.set(key, before === null ? asWritten(key, value) : {...before, value})
    }
  }
  return new ContentReading(live.keys, `${live.place}, restored`, {revision: live.revision, kvs})
}

/** Errors: GUARD_FAILED if a key has changed meanwhile; the transactions before it remain. */
export async function restoreRecords(
  writer: GuardedWriter,
  {plan, changes}: PreparedChange,
): Promise<Listing<ChangedKey>> {
  const rows: ChangedKey[] = []
  for (let at = 0; at < changes.length; at += keysMax) {
    const part = await applyChange(writer, {plan, changes: changes.slice(at, at + keysMax)})
    rows.push(...part.rows)
  }
  return {rows, source: null, warnings: []}
}

function restoredValues(
  {content, from}: {readonly content: MetaContent; readonly from: string},
  keys: Keys,
  only: RestoreOptions['only'],
): Map<string, Uint8Array> {
  const {all} = new Keys(from)
  const values = new Map<string, Uint8Array>()
  for (const kv of content.kvs.values()) {
    if (!kv.key.startsWith(all)) continue
    const key = `${keys.all}${kv.key.slice(all.length)}`
    if (isRestored(keys, key, only)) values.set(key, kv.value)
  }
  return values
}

function isRestored(keys: Keys, key: string, only: RestoreOptions['only']): boolean {
  const parsed = keys.parse(key)
  if (livesByLease(parsed) || parsed.kind === 'unknown') return false
  const kind = kindOf(parsed)
  // The name indexes of dbs are restored together with the dbs.
  return only === null || only.some((name) => name === kind || (name === 'dbs' && kind === 'db-names'))
}

function isChange(keys: Keys, {key, value: now}: KeyValue, saved: Uint8Array): boolean {
  if (Buffer.from(now).equals(saved)) return false
  if (keys.parse(key).kind !== 'sequence') return true
  const [is, was] = [lastIdIn(asWritten(key, now)), lastIdIn(asWritten(key, saved))]
  return was !== null && (is === null || was > is)
}
