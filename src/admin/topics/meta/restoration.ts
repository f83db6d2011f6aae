/**
 * Restores the metadata from a backup or a snapshot file.
 *
 * - Records that only running processes can maintain are not touched: those of servers, routers, members, locks and duties
 *   would be wrong as soon as they were written. Records of `started-servers` are restored only while no server is up.
 * - A sequence is never lowered. Otherwise ids that were allocated since the backup would be allocated again.
 * - Accounts are left alone if the file has none, as the copy that commands keep. Every cluster has one.
 * - Records are written first and deleted last, in transactions of at most 128 keys. Each transaction is guarded by
 *   what was read. If one is refused, the earlier ones remain, and the same command continues from there.
 * - Before the restoration, `consequences.ts` predicts what Vearch's automatic jobs would do with the result.
 */

import {Buffer} from 'node:buffer'
import {sentence} from '../../../entity/sentence.js'
import {notFound, refused} from '../../../errors/coded-error.js'
import {Keys} from '../../../meta/keys.js'
import {keyValuesUnder, type MetaContent, type MetaReading} from '../../../meta/reading.js'
import {lastIdIn} from '../../../meta/sequence.js'
import type {KeyValue} from '../../../meta/store.js'
import type {Change, GuardedWriter} from '../../session/changes/guarded-writer.js'
import type {Listing} from '../../session/listing.js'
import {asWritten} from '../../session/records/metadata-reader.js'
import {isTransient, kindOf, type MetaKind} from '../../session/records/record-kinds.js'
import type {Session} from '../../session/session.js'
import {contentBytes} from '../../session/text-file.js'
import {isRedactedUser} from '../../snapshot/bundle/redaction.js'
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

/**
 * `isRenamed` uses the only cluster in the file, whatever its name. Errors: NOT_FOUND if the file does not contain the cluster; those
 * of reading the file.
 */
export async function restoreFrom(
  session: Session,
  path: string,
  {only, isRenamed}: Pick<RestoreOptions, 'only'> & {readonly isRenamed: boolean},
): Promise<PreparedChange> {
  const {clustersIn, onlyCluster, readContent} = await import('../../../meta/offline/content-file.js')
  const content = readContent(await contentBytes(session.env.disk, path, session.target), {path, revision: null})
  const live = await session.reading()
  const {cluster} = live.keys
  const from = isRenamed ? onlyCluster(content, path) : cluster
  if (!clustersIn(content).includes(from)) {
    const detail = `${path} does not contain cluster ${cluster}, only ${clustersIn(content).join(', ')}`
    throw notFound(detail, 'to restore it under the name of this cluster: --rename-cluster')
  }
  const aliveServers = (await keyValuesUnder(live, live.keys.serverPrefix)).length
  return prepareRestore(live, {content, from}, {only, aliveServers})
}

/** Computes the changes that make `live` equal to the saved content of the cluster `from`. */
export async function prepareRestore(
  live: MetaReading,
  {content, from}: {readonly content: MetaContent; readonly from: string},
  options: RestoreOptions,
): Promise<PreparedChange> {
  const {aliveServers} = options
  const saved = new Keys(from)
  const wanted = new Map<string, Uint8Array>()
  for (const kv of content.kvs.values()) {
    const key = `${live.keys.all}${saved.relative(kv.key)}`
    if (kv.key.startsWith(saved.all) && isRestored(live.keys, key, options)) wanted.set(key, kv.value)
  }
  if ([...wanted].some(([key, value]) => isRedactedUser(live.keys, key, value))) {
    const hint = sentence`restore a file of vearchctl meta backup, or leave out the users with --only`
    throw refused(sentence`the file comes from a debug bundle, which has no passwords`, hint)
  }
  const hasAccounts = [...content.kvs.keys()].some((key) => key.startsWith(saved.userPrefix))
  const puts: Change[] = []
  const deletes: Change[] = []
  for await (const before of live.scan(live.keys.all)) {
    const {key} = before
    if (!isRestored(live.keys, key, options)) continue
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
  const prepared = preparedChange('meta restore', live, [...puts, ...deletes], {isDestructive: true, objections})
  return {...prepared, apply: (writer) => restoreRecords(writer, prepared)}
}

/** Errors: GUARD_FAILED if a key has changed meanwhile; the transactions before it remain. */
async function restoreRecords(writer: GuardedWriter, {plan, changes}: PreparedChange): Promise<Listing<ChangedKey>> {
  const rows: ChangedKey[] = []
  for (let at = 0; at < changes.length; at += keysMax) {
    const part = await applyChange(writer, plan.action, changes.slice(at, at + keysMax))
    rows.push(...part.rows)
  }
  return {rows, source: null, warnings: []}
}

function isRestored(keys: Keys, key: string, {only, aliveServers}: RestoreOptions): boolean {
  const parsed = keys.parse(key)
  if (isTransient(parsed) || parsed.kind === 'unknown') return false
  if (parsed.kind === 'startedServer' && aliveServers > 0) return false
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
