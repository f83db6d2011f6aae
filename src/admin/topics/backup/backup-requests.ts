/**
 * Backups and restores that masters carry out. A command may end at any time: the master continues. If the master ends, the
 * command sends its request again, and what was stored already is not stored twice.
 */
import {secondText} from '../../../backup/log/log-index.js'
import {busyWithBackup} from '../../../entity/backup.js'
import {isObject, withoutUndefined} from '../../../entity/json.js'
import {sentence, type Text} from '../../../entity/sentence.js'
import {withTimeout} from '../../../env/tasks/with-timeout.js'
import {CodedError, isError, toCodedError, tolerating} from '../../../errors/coded-error.js'
import type {GuardedWriter} from '../../session/changes/guarded-writer.js'
import type {Session} from '../../session/session.js'
import {type MasterRequest, requestLine, spacePath} from '../entities/master-request.js'
import type {SpaceName} from '../entities/space-row.js'
import type {NamedStorage} from './storage.js'
import type {BackupTaskRow, OnTaskProgress} from './task-row.js'
import {confirmedTask} from './vearch-tasks.js'

/** How often a request is retried after a master has died. */
const retriesMax = 5
/** A connection on which packets were lost may stay silent long after the link is back. */
const pollTimeoutMs = 15_000
const pollMs = 500
const undoneWithinMs = 60_000
/** Each refused request is a line in the audit log of the master. */
const busyPauseMsMax = 15_000

interface BackupChoices {
  readonly isFull: boolean
  readonly bytesPerSecond: number | undefined
  /** The master chooses one by default. */
  readonly version?: string | undefined
}

export function backupRequest({db, space}: SpaceName, storage: NamedStorage, choices: BackupChoices): MasterRequest {
  const {isFull, bytesPerSecond, version} = choices
  const given = withoutUndefined({bytes_per_second: bytesPerSecond, version_id: version})
  return {
    action: 'backup create',
    step: `back up ${db}/${space}`,
    method: 'POST',
    path: `/backup${spacePath(db, space)}`,
    body: {command: 'backup', backup_type: isFull ? 'full' : 'incremental', ...given, ...storage.body},
    ...usingStorage(storage, bytesPerSecond !== undefined),
  }
}

interface RestoreChoices {
  readonly cluster: string | undefined
  readonly source: SpaceName
  readonly version: string | undefined
  readonly replicas: number | undefined
  /** Seconds since the epoch. */
  readonly at?: number | undefined
}

export function restoreRequest(target: SpaceName, storage: NamedStorage, from: RestoreChoices): MasterRequest {
  const {cluster, source, version, replicas, at} = from
  const when = at === undefined ? '' : ` as it was at ${secondText(at)}`
  const isRenamed = source.db !== target.db || source.space !== target.space
  return {
    action: 'backup restore',
    step: `restore ${source.db}/${source.space}${when} as the new space ${target.db}/${target.space}`,
    method: 'POST',
    path: `/backup${spacePath(target.db, target.space)}`,
    body: {
      ...{command: 'restore', source_db_name: source.db, source_space_name: source.space, ...storage.body},
      ...withoutUndefined({source_cluster_name: cluster, version_id: version, replica_num: replicas, at}),
    },
    ...usingStorage(storage, replicas !== undefined || isRenamed),
    ...(at === undefined ? {} : {needs: ['scheduleBackups']}),
  }
}

/** `isDirect` lets the master delete the files. Servers of Vearch, which it asks otherwise, hang after the first one. */
export function deleteBackupRequest(
  {db, space}: SpaceName,
  version: string,
  storage: NamedStorage,
  isDirect = false,
): MasterRequest {
  return {
    action: 'backup delete',
    step: `delete the backup ${version} of ${db}/${space}`,
    method: 'DELETE',
    path: `/backup${spacePath(db, space)}/versions/${encodeURIComponent(version)}${isDirect ? '/direct' : ''}`,
    body: storage.body,
    ...usingStorage(storage, false),
    isDestructive: true,
  }
}

/** `hasOwnOptions` says whether the request has other keys that only the masters of this program read. */
function usingStorage(
  storage: NamedStorage,
  hasOwnOptions: boolean,
): Required<Pick<MasterRequest, 'destination' | 'needs'>> {
  return {destination: storage.address, needs: hasOwnOptions || !storage.isPlainBucket ? ['backupOptions'] : []}
}

export interface RequestedTask {
  readonly request: MasterRequest
  readonly space: SpaceName
  readonly storage: NamedStorage
}

/** Begins the task of the request and waits for its end. */
export async function carryOutTask(
  session: Session,
  writer: GuardedWriter,
  {request, space: {db, space}, storage}: RequestedTask,
  onProgress: OnTaskProgress,
  tell: (news: Text) => void,
): Promise<BackupTaskRow> {
  const masters = await session.masters()
  const task = request.action === 'backup create' ? 'backup' : 'restore'
  let body = request.body as Readonly<Record<string, unknown>>
  for (let retries = 0; ; retries++) {
    const {action, method, path} = request
    const send = () => masters.call(method, path, body)
    const {value} = await writer.request({action, request: requestLine(request)}, () =>
      send().catch((refusal: unknown) =>
        session.withoutDefaultTimeout(() => whenFree(session, send, {refusal, isRepeated: retries > 0}, tell)),
      ),
    )
    const {version_id = '', log_until} = isObject(value.data) ? value.data : {}
    const version = String(version_id)
    const progressPath =
      task === 'backup'
        ? `/backup${spacePath(db, space)}/versions/${encodeURIComponent(version)}/progress`
        : `/restore${spacePath(db, space)}/progress`
    const read = async (until: AbortSignal) =>
      rowOf(task, `${db}/${space}`, (await masters.call('GET', progressPath, undefined, until)).data)
    const {row, error, isInterrupted} = await session
      .withoutDefaultTimeout(() => ended(session, read, onProgress))
      .catch((thrown: unknown) => {
        if (!session.signal.aborted) throw thrown
        const text = sentence`this command has stopped, but the ${task} of ${db}/${space} goes on in the cluster`
        const hint = sentence`spaces that come after it were not begun; see vearchctl tasks list, or end it with vearchctl tasks cancel ${`${task}:${db}/${space}`}`
        throw new CodedError(toCodedError(session.signal.reason).errorName, text, {hint, outcome: 'unknown'})
      })
    if (row.status === 'completed') {
      if (typeof log_until === 'number') return {...row, logUntil: secondText(log_until)}
      if (!(await session.isVearch())) return row
      const cluster = String(body.source_cluster_name ?? (await session.cluster()))
      const name = {cluster, db, space, version: row.version}
      return session.withoutDefaultTimeout(() => confirmedTask(session, {row, store: storage.store, name}, onProgress))
    }
    if (!isInterrupted || retries === retriesMax) {
      const removal = sentence`to remove what it has stored: vearchctl backup delete ${`${db}/${space} ${version}`} --from ${storage.words}`
      const hint = task === 'restore' ? restoreHint(error, storage) : removal
      throw new CodedError('INTERNAL_ERROR', sentence`the ${task} of ${db}/${space} has failed: ${error}`, {hint})
    }
    body = {...body, version_id: version}
    tell(beginsAgain[task])
  }
}

const beginsAgain = {
  backup: sentence`the master has stopped, so the backup begins again`,
  restore: sentence`the master has stopped, so the restore begins again; the first attempt may leave copies in quarantine, which vearchctl partitions quarantine clear shows and deletes`,
}

function restoreHint(error: string, {words}: NamedStorage): Text | undefined {
  if (error.startsWith('partition_resource_exhausted'))
    return sentence`make room on that server or add servers, or restore fewer replicas: --replicas 1`
  if (/^(?:master_ps_not_enough_select|partition_server_not_exist)/.test(error))
    return sentence`vearchctl node list shows the servers that are down; repeat the command when enough are up, or restore fewer replicas: --replicas 1`
  if (!error.includes('data_corrupt')) return undefined
  if (error.includes('/_log/')) return sentence`the shipped log is damaged: choose an earlier --at, or leave it out`
  return sentence`vearchctl backup verify --from ${words} tells which versions are whole; name one with --backup-version`
}

/**
 * Repeats a refused request while a backup or the deletion of one has the space, and while another master removes the
 * incomplete space of an interrupted restore. Throws any other refusal.
 */
async function whenFree<T>(
  {env: {clock}, signal}: Session,
  send: () => Promise<T>,
  {refusal, isRepeated}: {refusal: unknown; readonly isRepeated: boolean},
  tell: (news: Text) => void,
): Promise<T> {
  let waitedMs = 0
  let told = ''
  for (;;) {
    const {detail, errorName} = toCodedError(refusal)
    const isUndoing = isRepeated && errorName === 'SPACE_EXIST' && waitedMs < undoneWithinMs
    if (!isUndoing && !busyWithBackup.test(detail)) throw refusal
    const reason = detail.replace(/^\w+:|; try again.*/gs, '').replace(/:\[(.*?)\]/g, ' $1')
    if (reason !== told) tell(sentence`waiting, because ${reason}`)
    told = reason
    const pauseMs = Math.min(pollMs + waitedMs / 4, busyPauseMsMax)
    waitedMs += pauseMs
    await clock.sleep(pauseMs, signal).catch(() => {
      const hint = sentence`nothing was begun for this space; vearchctl tasks list shows what runs, and tasks cancel ends it`
      throw new CodedError(toCodedError(signal.reason).errorName, sentence`stopped waiting: ${reason}`, {hint})
    })
    try {
      return await send()
    } catch (thrown) {
      refusal = thrown
    }
    if (!signal.aborted && !isError(refusal, 'TIMEOUT')) continue
    // The wait has ended during a repeated request, which the master may have accepted.
    const end = toCodedError(signal.reason ?? refusal).errorName
    throw new CodedError(end, sentence`stopped waiting: ${reason}`, {outcome: 'unknown', hint: 'vearchctl tasks list'})
  }
}

interface SeenTask {
  readonly row: BackupTaskRow
  readonly waitsFor: string
  readonly error: string
  readonly isInterrupted: boolean
}

/** Masters that do not answer, or do not reach etcd, do not end the wait: the work may go on without them. */
async function ended(
  session: Session,
  read: (until: AbortSignal) => Promise<SeenTask>,
  onProgress: OnTaskProgress,
): Promise<SeenTask> {
  const {clock} = session.env
  let seen = null as SeenTask | null
  // Several partitions that wait overwrite each other's reason, so the same lines would alternate.
  const shown = new Set<string>()
  for (let lastOf = 0; ; lastOf = seen?.row.of ?? 0) {
    session.signal.throwIfAborted()
    const silent: SeenTask | null = seen && {...seen, waitsFor: 'the request for its progress: no master responds'}
    seen = await withTimeout({clock}, pollTimeoutMs, (late) =>
      read(late)
        .catch(tolerating('META_UNREACHABLE', silent))
        .catch((thrown: unknown) => (late.aborted ? silent : tolerating('SERVICE_UNAVAILABLE', silent)(thrown))),
    )
    if (seen !== null) {
      const {row, waitsFor} = seen
      const tenths = Math.floor(((row.bytes ?? 0) / (row.ofBytes || 1)) * 10)
      const news = `${row.done} ${row.of} ${tenths} ${waitsFor}`
      if (!shown.has(news) && row.of > 0) onProgress(row, waitsFor)
      shown.add(news)
      // Once the next backup of the space has begun, the masters report this one without counts.
      if (row.status === 'completed' && row.of === 0) return {...seen, row: {...row, done: lastOf, of: lastOf}}
      if (row.status !== 'running') return seen
    }
    await clock.sleep(pollMs, session.signal)
  }
}

function rowOf(task: BackupTaskRow['task'], space: string, data: unknown): SeenTask {
  const progress = isObject(data) ? data : {}
  const {status = 'unknown', version_id = '', total_tasks = 0, completed_tasks = 0, interrupted} = progress
  return {
    row: {
      ...{task, space, version: String(version_id), status: String(status)},
      ...{done: Number(completed_tasks), of: Number(total_tasks)},
      bytes: progress.stored_bytes === undefined ? null : Number(progress.stored_bytes),
      ofBytes: progress.total_bytes === undefined ? null : Number(progress.total_bytes),
    },
    waitsFor: String(progress.waits_for ?? ''),
    error: String(progress.error ?? `its status is ${status}`),
    isInterrupted: interrupted === true,
  }
}
