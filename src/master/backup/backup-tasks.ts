/**
 * The records of backups and restores: one task of each kind at a time for a space, and its progress. A backup and
 * the deletion of a backup exclude each other, because a backup reuses blocks that a deletion would find unreferenced.
 *
 * A record only reports on the work. It holds no credentials, so no other master can continue a task whose master has died. The
 * task then counts as failed, and the client sends the request again: what is stored already is not stored twice.
 */
import {type BackedUpSpace, scheduledVersion} from '../../backup/backup-layout.js'
import type {RemovalLock} from '../../backup/backup-removal.js'
import type {BackupTask, BackupTaskKind} from '../../entity/backup.js'
import {cancelledOnRequest} from '../../entity/replica-change.js'
import {isBeingCreated} from '../../entity/space.js'
import {CodedError, paramError, refused, toCodedError} from '../../errors/coded-error.js'
import {errorCodes} from '../../errors/codes.js'
import {absent, putRecord, unchanged} from '../../meta/repository.js'
import type {Operation} from '../../meta/store.js'
import {amend, asRead, deleting, replacing} from '../amend.js'
import {type Call, type Dependencies, findDbName, ownCall, wallSeconds} from '../dependencies.js'
import type {MasterSession} from '../session.js'
import type {Background} from '../tasks/background.js'
import {persistently} from '../tasks/persistently.js'
import type {RemovalFence} from './removal-fence.js'

/** Vearch's answer. Values that are zero are left out. */
export interface BackupProgress {
  readonly total_tasks?: number
  readonly completed_tasks?: number
  readonly success_ratio?: number
  readonly status: BackupTask['status'] | 'not_found'
  readonly version_id?: string
  /** The approximate size of the partitions, and how much of it is stored. This key and the following ones do not exist in Vearch. */
  readonly total_bytes?: number
  readonly stored_bytes?: number
  /** Why it failed. */
  readonly error?: string
  /** Why a part is being retried. */
  readonly waits_for?: string
  /** The master that ran the task has stopped, so a retry of the same request can succeed. */
  readonly interrupted?: true
}

/** Identifies the backup or restore that a task performs. */
export type TaskSubject = Pick<
  BackupTask,
  'db_name' | 'space_name' | 'version_id' | 'backup_id' | 'place' | 'source'
> & {
  readonly kind: BackupTaskKind
}

const completedMax = 100
/** The timeout of a whole backup or restore. */
const taskTimeoutMs = 7 * 24 * 3_600_000
/** The end of a task is recorded even if the task was aborted. */
const writing = {timeoutMs: 10_000}
const interrupted =
  'the master that did the work has stopped; send the request again, and what is stored already is not stored twice'

export class BackupTasks {
  #claims = 0

  constructor(
    private readonly dependencies: Dependencies,
    private readonly session: MasterSession,
    private readonly background: Background,
  ) {}

  /** Errors: PARAM_ERROR if a task of the same kind is running for the space, or if a backup would begin while one is being deleted. */
  async begin({kind, ...subject}: TaskSubject, call: Call): Promise<RunningTask> {
    const {repository} = this.dependencies
    const key = repository.keys.backupTask(kind, subject.db_name, subject.space_name)
    await this.session.renew(call)
    const lease = this.session.leaseId
    const claim = `${repository.keys.lock('backup')}/${lease}-${++this.#claims}`
    await amend(repository.store, call, async () => {
      const {known, compare} = await this.#requireIdle(kind, subject.db_name, subject.space_name, call)
      const now = wallSeconds(this.dependencies.clock)
      const progress = {status: 'running', total_tasks: 0, completed_tasks: 0, began: now, changed: now} as const
      const task: BackupTask = {...subject, ...progress, claim, completed: known?.value.completed ?? []}
      const claimed = {type: 'put', key: claim, value: `${subject.db_name}/${subject.space_name}`, lease} as const
      return {transaction: {compare, then: [putRecord(key, task), claimed]}, result: undefined}
    })
    return new RunningTask(this.dependencies, this.background, key, claim)
  }

  /** Without a version, the progress of the last task. */
  async progress(
    kind: BackupTaskKind,
    {db, space, version}: {readonly db: string; readonly space: string; readonly version?: string},
    call: Call,
  ): Promise<BackupProgress> {
    const dbName = await findDbName(this.dependencies, db, call)
    const known = await this.#read(this.dependencies.repository.keys.backupTask(kind, dbName, space), call)
    if (known === null) return {status: 'not_found'}
    const {task, isLost} = known
    if (version !== undefined && version !== task.version_id) {
      return task.completed.includes(version)
        ? {success_ratio: 1, status: 'completed', version_id: version}
        : {status: 'not_found'}
    }
    const isRemoved = task.status === 'completed' && !task.completed.includes(task.version_id)
    if (isRemoved) return {status: 'not_found'}
    const {total_tasks, completed_tasks, total_bytes, stored_bytes, version_id, waits_for = '', error} = task
    const hasStopped = isLost || error?.code === errorCodes.CANCELED.code
    // A master that stops cannot act on a cancellation, and a client must not begin such a task again.
    const isCancelled = hasStopped && task.cancelled
    const reason = isCancelled ? refused(cancelledOnRequest).message : isLost ? interrupted : error?.msg
    return {
      ...(total_tasks > 0 ? {total_tasks} : {}),
      ...(completed_tasks > 0 ? {completed_tasks, success_ratio: completed_tasks / total_tasks} : {}),
      ...(total_bytes === undefined || stored_bytes === undefined ? {} : {total_bytes, stored_bytes}),
      status: isLost ? 'failed' : task.status,
      version_id,
      ...(reason === undefined ? {} : {error: reason}),
      ...(waits_for === '' || task.status !== 'running' ? {} : {waits_for}),
      ...(hasStopped && !isCancelled ? {interrupted: true} : {}),
    }
  }

  /**
   * Runs `work` under a cluster-wide lock that excludes backups of the space and other deletions of its backups. Errors:
   * PARAM_ERROR if one of them is running.
   */
  async withoutBackups<T>(
    {db, space}: Omit<BackedUpSpace, 'cluster'>,
    fence: RemovalFence | null,
    call: Call,
    work: (lock: RemovalLock) => Promise<T>,
  ): Promise<T> {
    const {repository} = this.dependencies
    const [taskKey, key] = [repository.keys.backupTask('backup', db, space), this.#removalKey(db, space)]
    await this.session.renew(call)
    const lease = this.session.leaseId
    const value = `${lease}-${++this.#claims}`
    try {
      const last = await amend(repository.store, call, async () => {
        const {known, compare} = await this.#requireIdle('backup', db, space, call)
        return {transaction: {compare, then: [{type: 'put', key, value, lease}]}, result: known}
      })
      const assertHeld = async () => {
        // First, so that a backup that begins after the loss of the lock finds the fence.
        await fence?.hold(writing)
        const held = await repository.store.get(key, writing)
        // Masters of earlier releases do not know the lock, but they too write the record before they store anything.
        const task = await repository.record<BackupTask>(taskKey, writing)
        if (held?.lease === lease && task?.modRevision === last?.modRevision) return
        throw paramError(`a backup of db:[${db}] space:[${space}] may have begun meanwhile`, {retryable: true})
      }
      return await work({versions: last === null ? [] : [last.value.version_id, ...last.value.completed], assertHeld})
    } finally {
      await this.#unlock(key, value, fence)
    }
  }

  /** Throws GUARD_FAILED if a running restore reads a backup whose record has this key, or a key with this prefix. */
  async assertNotRestored(source: string, call: Call): Promise<void> {
    const {repository} = this.dependencies
    for (const {value: task} of (await repository.list<BackupTask>(repository.keys.backupTaskPrefix, call)).items) {
      if (!task.source?.startsWith(source) || !(await this.#isRunning(task, call))) continue
      const space = `${task.db_name}/${task.space_name}`
      throw refused(
        `backup ${task.version_id} is being restored as ${space}; wait for that, or end it with vearchctl tasks cancel restore:${space}`,
      )
    }
  }

  /** Forgets a version that was removed. */
  async forget(db: string, space: string, version: string): Promise<void> {
    const {repository} = this.dependencies
    const key = repository.keys.backupTask('backup', db, space)
    await amend<unknown>(repository.store, writing, async () => {
      const stored = await repository.record<BackupTask>(key, writing)
      if (stored === null) return {transaction: null, result: undefined}
      const {value: task} = stored
      const completed = task.completed.filter((one) => one !== version)
      const isLast = task.version_id === version && completed.length === 0
      return isLast ? deleting(stored) : replacing(stored, {...task, completed})
    })
  }

  /** Returns the last task, and the conditions under which the space is still idle. A deletion does not exclude a restore. */
  async #requireIdle(kind: BackupTaskKind, db: string, space: string, call: Call) {
    const {repository} = this.dependencies
    const [key, lock] = [repository.keys.backupTask(kind, db, space), this.#removalKey(db, space)]
    const known = await repository.record<BackupTask>(key, call)
    if (known !== null && (await this.#isRunning(known.value, call))) throw stillRunning(kind, known.value)
    if (kind === 'restore') return {known, compare: asRead(key, known)}
    if ((await repository.store.get(lock, call)) !== null) throw beingRemoved(db, space)
    return {known, compare: [...asRead(key, known), absent(lock)]}
  }

  /** `isLost`: the task was running, and its master is gone. */
  async #read(key: string, call: Call): Promise<{readonly task: BackupTask; readonly isLost: boolean} | null> {
    const {repository} = this.dependencies
    for (;;) {
      const stored = await repository.record<BackupTask>(key, call)
      if (stored === null) return null
      const {value: task, modRevision} = stored
      if (task.status !== 'running' || (await this.#isRunning(task, call))) return {task, isLost: false}
      // The master of a restore may have died between publishing the space and ending the task.
      const space = task.space_id && this.dependencies.view.spaces.get(task.space_id)
      if (space && !isBeingCreated(space))
        return {task: {...task, status: 'completed', completed: [task.version_id]}, isLost: false}
      // A task that ends normally deletes its claim too, so its master is lost only if the record is still unchanged.
      if ((await repository.record<BackupTask>(key, call))?.modRevision === modRevision) return {task, isLost: true}
    }
  }

  async #isRunning({status, claim}: BackupTask, {signal}: Call): Promise<boolean> {
    return status === 'running' && (await this.dependencies.repository.store.get(claim, {signal})) !== null
  }

  #removalKey(db: string, space: string): string {
    return `${this.dependencies.repository.keys.lock('backup-deletion')}/${db}/${space}`
  }

  /** Deletes the lock if it still has this value. The lock blocks all backups of the space, so a failure is retried in the background. */
  async #unlock(key: string, value: string, fence: RemovalFence | null): Promise<void> {
    const {store} = this.dependencies.repository
    const unlock = async () => {
      await fence?.lift(writing)
      const held = await store.get(key, writing)
      if (held === null || new TextDecoder().decode(held.value) !== value) return
      await store.transact({compare: [unchanged(held)], then: [{type: 'delete', key}]}, writing)
    }
    await unlock().catch(() =>
      this.background.run('end of the deletion of a backup', taskTimeoutMs, (call) =>
        persistently(this.dependencies, {what: key, waits: () => {}}, call, unlock),
      ),
    )
  }
}

function stillRunning(kind: BackupTaskKind, task: BackupTask): CodedError {
  const {db_name: db, space_name: space, version_id: version, completed_tasks: done, total_tasks: total} = task
  const what = kind === 'backup' && scheduledVersion.test(version) ? 'scheduled backup' : kind
  const state = `a ${what} of db:[${db}] space:[${space}] is running: version ${version}, ${done} of ${total} tasks are done`
  const wait = task.waits_for ? `, and it waits: ${task.waits_for}` : ''
  const advice = `try again when vearchctl tasks list no longer shows it, or end it with vearchctl tasks cancel ${kind}:${db}/${space}`
  return paramError(`${state}${wait}; ${advice}`, {retryable: true})
}

function beingRemoved(db: string, space: string): CodedError {
  const advice = 'try again after that, or in about a minute if the master that deletes it has died'
  return paramError(`a backup of db:[${db}] space:[${space}] is being deleted; ${advice}`, {retryable: true})
}

type TaskState = Pick<
  BackupTask,
  'total_tasks' | 'completed_tasks' | 'total_bytes' | 'stored_bytes' | 'waits_for' | 'space_id'
>

/** A task that runs on this master. */
export class RunningTask {
  #progress: TaskState = {total_tasks: 0, completed_tasks: 0}
  /** Serialises the writes of the progress. */
  #written: Promise<void> = Promise.resolve()

  constructor(
    private readonly dependencies: Dependencies,
    private readonly background: Background,
    private readonly key: string,
    private readonly claim: string,
  ) {}

  plan(total: number): void {
    this.#show({total_tasks: total, completed_tasks: 0})
  }

  oneDone(made: Pick<BackupTask, 'space_id'> = {}): void {
    const {completed_tasks} = this.#progress
    this.#show({...this.#progress, ...made, completed_tasks: completed_tasks + 1, waits_for: ''})
  }

  stored(bytes: number, total: number): void {
    const {stored_bytes, total_bytes} = this.#progress
    if (bytes !== stored_bytes || total !== total_bytes) {
      this.#show({...this.#progress, stored_bytes: bytes, total_bytes: total})
    }
  }

  readonly waits = (reason: string): void => this.#show({...this.#progress, waits_for: reason})

  /** Fencing: throws if this master's lease has expired, because others may then have deleted what the task has stored. */
  async assertClaimed(call: Call): Promise<void> {
    if (!(await this.isClaimed(call))) throw new CodedError('CANCELED', interrupted)
  }

  /** A claim that was lost does not come back. */
  async isClaimed(call: Call): Promise<boolean> {
    const read = () => this.dependencies.repository.store.get(this.claim, writing)
    return (await this.persistently('the metadata', call, read)) !== null
  }

  /** Repeats the work while `what` is away, and shows that the task waits for it. */
  persistently<T>(what: string, call: Call, work: () => Promise<T>): Promise<T> {
    return persistently(this.dependencies, {what, waits: this.waits}, call, work)
  }

  /** Runs a part of the task. If it throws, the task is recorded as failed and the error is rethrown. */
  async orFailed<T>(work: () => Promise<T>, stopping?: AbortSignal): Promise<T> {
    try {
      return await work()
    } catch (thrown) {
      const {code, message: msg} = toCodedError(thrown)
      const error = stopping?.aborted ? {code: errorCodes.CANCELED.code, msg: interrupted} : {code, msg}
      await this.#end((task) => ({...task, status: 'failed', error}))
      throw thrown
    }
  }

  /** Runs the rest of the task in the background, after the response to the client. It fails if `givenUp` is aborted. */
  run(work: (call: Call) => Promise<void>, givenUp?: AbortSignal): void {
    this.background.run('backup or restore', taskTimeoutMs, async (call) => {
      const signal = givenUp === undefined ? call.signal : AbortSignal.any([call.signal, givenUp])
      await this.orFailed(() => this.#unlessCancelled(work, {...call, signal}), call.signal)
      await this.#end((task) => {
        const earlier = task.completed.filter((version) => version !== task.version_id)
        return {...task, status: 'completed', completed: [...earlier, task.version_id].slice(-completedMax)}
      })
    })
  }

  /** Aborts the work when an operator marks its record. The error is not CANCELED, which tells clients to send the request again. */
  async #unlessCancelled(work: (call: Call) => Promise<void>, call: Call): Promise<void> {
    const {view, clock} = this.dependencies
    const cancel = new AbortController()
    const look = () => {
      const task = view.records.get(this.key) as BackupTask | undefined
      if (task?.claim === this.claim && task.cancelled) cancel.abort()
    }
    const stopLooking = view.onChange(look)
    look()
    try {
      await work(ownCall(clock, AbortSignal.any([call.signal, cancel.signal]), call.remainingMs()))
    } catch (thrown) {
      throw cancel.signal.aborted ? refused(cancelledOnRequest) : thrown
    } finally {
      stopLooking()
    }
  }

  /** Progress is only informational, so a failed write is ignored. */
  #show(progress: TaskState): void {
    this.#progress = progress
    this.#written = this.#written.then(() => this.#change((task) => task)).catch(() => {})
  }

  /** A failed write is retried in the background, or the claim would block the space for as long as this master has its lease. */
  async #end(change: (task: BackupTask) => BackupTask): Promise<void> {
    await this.#written
    const write = () => this.#change(change, [{type: 'delete', key: this.claim}])
    const repeat = (call: Call) => persistently(this.dependencies, {what: 'the metadata', waits: () => {}}, call, write)
    await write().catch(() => this.background.run('end of a backup or restore', taskTimeoutMs, repeat))
  }

  /** Has no effect if another task has replaced this one, which can happen after the master had lost its lease. */
  async #change(change: (task: BackupTask) => BackupTask, more: readonly Operation[] = []): Promise<void> {
    const {repository, clock} = this.dependencies
    const changed = wallSeconds(clock)
    await amend(repository.store, writing, async () => {
      const stored = await repository.record<BackupTask>(this.key, writing)
      if (stored === null || stored.value.claim !== this.claim) return {transaction: null, result: undefined}
      const task = change({...stored.value, ...this.#progress, changed})
      return {
        transaction: {compare: [unchanged(stored)], then: [putRecord(this.key, task), ...more]},
        result: undefined,
      }
    })
  }
}
