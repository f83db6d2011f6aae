/**
 * Writes back the last valid value of a record that was deleted or cannot be read.
 *
 * The value comes from etcd's own history. If etcd has compacted it, it comes from the copy of the metadata that the last
 * command on this machine kept. Records under a lease are left alone, because their process writes them itself.
 */
import {shellWord} from '../../../entity/shell-word.js'
import {notFound, refused, tolerating} from '../../../errors/coded-error.js'
import type {MetaReading} from '../../../meta/reading.js'
import type {KeyValue} from '../../../meta/store.js'
import {proposal} from '../../session/changes/proposal.js'
import {valueFault} from '../../session/records/metadata-reader.js'
import {lastBefore} from '../../session/revision-at.js'
import type {Session} from '../../session/session.js'
import {wholeMetadata} from '../../snapshot/remembered-metadata.js'
import {oldestReading} from '../events/oldest-reading.js'
import {ownKey, type PreparedChange, preparedChange, stepOf} from './record-change.js'

/** Errors: NOT_FOUND if no valid value is known; GUARD_FAILED if the record is valid; USAGE for a foreign key. */
export async function prepareRecovery(session: Session, word: string): Promise<PreparedChange> {
  const meta = await session.reading()
  const key = ownKey(meta.keys, word)
  const now = await meta.get(key)
  if (now !== null && valueFault(meta.keys, now) === null) {
    throw refused(
      `${key} is valid, so there is nothing to recover`,
      `to undo a change: vearchctl meta history ${shellWord(key)}`,
    )
  }
  const fromHistory = await lastInHistory(session, meta, key, now).catch(tolerating('META_COMPACTED', null))
  const last = fromHistory ?? (await remembered(session, meta, key))
  if (last === null) {
    const hint =
      meta.keys.parse(key).kind === 'space'
        ? `to recover it from its servers: vearchctl meta recover ${shellWord(key)} --as DB/SPACE`
        : 'search a backup: vearchctl meta get KEY --snapshot FILE; write it back with vearchctl meta put'
    throw notFound(`no valid value of ${key} is known`, hint)
  }
  const change = {key, before: now, after: last.value}
  const {step, ...shown} = stepOf(meta, change)
  const source =
    fromHistory === null ? 'the copy that the last command on this machine kept' : `the history of ${meta.place}`
  const from = `${step} with its value at revision ${last.modRevision}, from ${source}`
  return {...preparedChange('meta recover', meta, [change]), plan: proposal('meta recover', [{step: from, ...shown}])}
}

/** Returns null if the key was never valid in the history that etcd still has. */
async function lastInHistory(
  session: Session,
  meta: MetaReading,
  key: string,
  now: KeyValue | null,
): Promise<KeyValue | null> {
  const isValid = (kv: KeyValue) => kv.lease === null && valueFault(meta.keys, kv) === null
  let kv = now ?? (await lastBeforeDeletion(session, meta, key))
  while (kv !== null && !isValid(kv)) {
    kv = kv.version === 1 ? null : await (await session.readingAt(kv.modRevision - 1)).get(key)
  }
  return kv
}

/**
 * A binary search between a revision at which the key existed and now. The search for the former goes back in growing
 * steps, so that a recent deletion is found with few reads.
 */
async function lastBeforeDeletion(session: Session, meta: MetaReading, key: string): Promise<KeyValue | null> {
  const oldest = (await oldestReading(session, {from: 1, to: meta.revision})).revision
  const at = async (revision: number) => (await session.readingAt(revision)).get(key)
  let missing = meta.revision
  let present = Math.max(oldest, meta.revision - 1)
  for (let back = 2; (await at(present)) === null; back *= 2) {
    if (present === oldest) return null
    missing = present
    present = Math.max(oldest, meta.revision - back)
  }
  return at(await lastBefore(present, missing - 1, async (revision) => (await at(revision)) === null))
}

async function remembered(session: Session, meta: MetaReading, key: string): Promise<KeyValue | null> {
  const copy = await wholeMetadata(session, meta)
  const kv = (await copy?.get(key)) ?? null
  return kv !== null && valueFault(meta.keys, kv) === null ? kv : null
}
