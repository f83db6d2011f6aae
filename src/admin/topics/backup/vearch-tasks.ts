/**
 * Backups and restores of Vearch. Its master keeps one status for each version, which is a minute, so it calls a task completed as soon as any
 * other one of that version was. The storage and the replicas tell when it is.
 */
import {type BackupName, versionPrefix} from '../../../backup/backup-layout.js'
import type {ObjectStore} from '../../../backup/object-calls.js'
import {readVearchBackup, type VearchBackup} from '../../../backup/vearch-backup.js'
import {sentence} from '../../../entity/sentence.js'
import {CodedError} from '../../../errors/coded-error.js'
import {objectsIn} from '../../session/loose-json.js'
import type {Session} from '../../session/session.js'
import {replicasIn} from '../../snapshot/master-answers.js'
import {spacePath} from '../entities/master-request.js'
import {listDocumentBackups, noBackups, type WantedBackups} from './list-backups.js'
import type {BackupTaskRow, OnTaskProgress} from './task-row.js'

const pollMs = 500
/** A task ends with an error if no partition is completed for this time, and a second for each MB of a restore. */
const stallMs = {backup: 600_000, restore: 60_000}

/** Vearch restores only a version that is named. Errors: NOT_FOUND. */
export async function vearchVersion(store: ObjectStore, wanted: WantedBackups): Promise<string> {
  const {rows} = await listDocumentBackups(store, wanted)
  const newest = rows.findLast(({product, error}) => product === 'Vearch' && error === null)
  if (newest === undefined) throw noBackups(store, wanted)
  return newest.version
}

/** Its master reports a deletion also if there was nothing to delete. Errors: NOT_FOUND. */
export async function requireStored(store: ObjectStore, name: BackupName): Promise<void> {
  if ((await store.names(versionPrefix(name))).length === 0) throw noBackups(store, name)
}

/** Waits until a task that the master calls completed is so. Errors: INTERNAL_ERROR; those of the storage. */
export async function confirmedTask(
  session: Session,
  {row, store, name}: {readonly row: BackupTaskRow; readonly store: ObjectStore; readonly name: BackupName},
  onProgress: OnTaskProgress,
): Promise<BackupTaskRow> {
  const {clock} = session.env
  let backup: VearchBackup | null = null
  for (let [known, sinceMs] = [-1, 0]; ; await clock.sleep(pollMs, session.signal)) {
    if (backup === null || row.task === 'backup') backup = await readVearchBackup(store, name)
    const {partitions, missing} = backup ?? {partitions: [], missing: []}
    const of = partitions.length + missing.length
    const bytes = partitions.reduce((sum, one) => sum + one.bytes, 0)
    const done = row.task === 'backup' ? partitions.length : await restoredPartitions(session, name, partitions)
    if (of > 0 && done === of) return {...row, done, of, bytes: row.task === 'backup' ? bytes : null}
    if (done !== known) {
      ;[known, sinceMs] = [done, clock.nowMs()]
      if (of > 0) onProgress({...row, status: 'running', done, of}, '')
    }
    if (clock.nowMs() - sinceMs > stallMs[row.task] + bytes / 1_000) throw unconfirmed(row, done, of)
  }
}

function unconfirmed({task, space}: BackupTaskRow, done: number, of: number): CodedError {
  const detail = sentence`Vearch calls the ${task} of ${space} completed, but only ${done} of ${of} partitions are`
  return new CodedError('INTERNAL_ERROR', detail, {outcome: 'unknown', hint: sentence`read the logs of its servers`})
}

/** Counts the partitions all of whose replicas have loaded their documents. They are made in the order of those in the backup. */
async function restoredPartitions(session: Session, {db, space}: BackupName, stored: VearchBackup['partitions']) {
  const masters = await session.masters()
  const [{data}, stats] = await Promise.all([masters.get(spacePath(db, space)), masters.get('/cluster/stats')])
  const made = objectsIn(data, 'partitions')
  if (made.length !== stored.length) return 0
  const replicas = replicasIn(stats.data)
  return made.filter(({pid, replica_num: wanted}, at) => {
    const loaded = replicas.filter((one) => one.pid === pid && (one.doc_num > 0 || one.max_docid > 0))
    return stored[at]?.wasWritten === false || loaded.length >= Number(wanted)
  }).length
}
