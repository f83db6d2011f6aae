/**
 * The locks in the metadata, with their holders and remaining time.
 *
 * A lock lives as long as its lease. If the lease has ended or never existed, no process holds the lock, but a master
 * of a real Vearch still waits for it. `GET /clean_lock` of such a master deletes all locks, held or not. This command
 * releases a single lock, and a held one only by force.
 */
import {sentence} from '../../../entity/sentence.js'
import {notFound} from '../../../errors/coded-error.js'
import {type MetaReading, sourceOf} from '../../../meta/reading.js'
import type {KeyValue} from '../../../meta/store.js'
import type {Listing} from '../../session/listing.js'
import type {ObservedStore} from '../../session/session.js'
import {type PreparedChange, preparedChange} from './record-change.js'
import {wholeKey} from './show-meta.js'

export interface LockRow extends Pick<KeyValue, 'key' | 'lease' | 'modRevision'> {
  readonly name: string
  readonly owner: string
  /** The remaining seconds; null if there is no lease, it has ended, or the store could not be asked. */
  readonly ttl: number | null
  readonly state: 'held' | 'abandoned' | 'unknown'
}

/** `store` is null for a file or an old revision, because leases exist only in a live store. */
export async function listLocks(meta: MetaReading, store: ObservedStore | null): Promise<Listing<LockRow>> {
  const rows = await Array.fromAsync(meta.scan(meta.keys.lockPrefix), (kv) => lockRow(meta, kv, store))
  const warnings =
    store === null && rows.length > 0 ? ['cannot tell whether the lock is held: that needs a running etcd'] : []
  return {rows, source: sourceOf(meta), warnings}
}

/** Errors: NOT_FOUND. */
export async function prepareRelease(
  meta: MetaReading,
  asked: string,
  store: ObservedStore | null,
): Promise<PreparedChange> {
  const key = wholeKey(meta.keys, asked)
  const before = key.startsWith(meta.keys.lockPrefix) ? await meta.get(key) : null
  if (before === null) {
    throw notFound(sentence`lock ${key} does not exist (${sourceOf(meta)})`, 'vearchctl locks list')
  }
  const {state, ttl} = await lockRow(meta, before, store)
  const reason = `the lock is held (its lease expires in ${ttl} s), and its holder would continue without it`
  const objections = state === 'held' ? [{guard: 'held', reason}] : []
  return preparedChange('locks release', meta, [{key, before, after: null}], {objections})
}

async function lockRow({keys}: MetaReading, kv: KeyValue, store: ObservedStore | null): Promise<LockRow> {
  const {key, lease, modRevision} = kv
  const parsed = keys.parse(key)
  const {name, leaseId: owner} = parsed.kind === 'lock' ? parsed : {name: key, leaseId: ''}
  const ttl = lease === null || store === null ? null : await store.leaseTimeToLive(lease)
  const state = lease === null || (store !== null && ttl === null) ? 'abandoned' : store === null ? 'unknown' : 'held'
  return {key, name, owner, lease, ttl, state, modRevision}
}
