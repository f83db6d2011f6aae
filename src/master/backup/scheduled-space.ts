/**
 * Carries out the schedule of one space. Its log is shipped; a backup is made when the interval has passed, or when a new run of
 * the log needs one; it is verified; and only then are expired backups removed.
 */
import {backupFaults, backupNames, damageOnly, readBackup, readListedBackup} from '../../backup/backup-catalogue.js'
import {type BackedUpSpace, scheduledSuffix, scheduledVersion, versionsOf} from '../../backup/backup-layout.js'
import {shippedUntil} from '../../backup/log/log-index.js'
import type {ObjectStore} from '../../backup/object-calls.js'
import {openObjectStore} from '../../backup/object-store.js'
import {isAllowed} from '../../backup/storage-address.js'
import {busyWithBackup, type SpaceBackup} from '../../entity/backup.js'
import type {BackupSchedule, ScheduledBackups} from '../../entity/backup-schedule.js'
import {isSameSpace, type Space} from '../../entity/space.js'
import type {Env} from '../../env/env.js'
import type {Pool} from '../../env/tasks/pool.js'
import {CodedError, dataCorrupt, paramError, toCodedError, tolerating} from '../../errors/coded-error.js'
import {type Call, type Dependencies, ownCall, wallSeconds} from '../dependencies.js'
import type {ServerContact} from '../tasks/server-contact.js'
import {type Backups, versionAt} from './backups.js'
import {ShippedLog} from './shipped-log.js'

export interface SchedulerParts {
  readonly dependencies: Dependencies
  readonly env: Pick<Env, 'disk' | 'clock' | 'random'>
  readonly backups: Backups
  /** An isolated master gives its backups up, because they would block those of its successor. */
  readonly contact: ServerContact
  readonly cluster: string
  /** The setting `backup_endpoints`. */
  readonly allowed: readonly string[]
  /** Limits the backups that run at the same time. */
  readonly running: Pool
}

const pollMs = 500
/** How often the newest backup is looked for. */
const lookSeconds = 60
/** The pause after a failed backup doubles up to this, or up to the interval if that is shorter. */
const retrySecondsMax = 3_600

export class ScheduledSpace {
  state: ScheduledBackups
  readonly #source: BackedUpSpace
  readonly #store: ObjectStore
  readonly #log: ShippedLog
  readonly #stopping = new AbortController()
  readonly #loops: Promise<unknown>
  /** The id of the log's run; null while none is known. */
  #run: number | null = null
  #lookedAt = Number.NEGATIVE_INFINITY
  /** The version that was the newest until it was not found. */
  #missing: string | null = null

  constructor(
    private readonly parts: SchedulerParts,
    readonly schedule: BackupSchedule,
    readonly space: Space,
    stored: ScheduledBackups | undefined,
  ) {
    const {storage, ...settings} = schedule
    this.#source = {cluster: parts.cluster, db: schedule.db_name, space: space.name}
    this.#store = openObjectStore(storage, {...parts.env, signal: this.#stopping.signal})
    this.#log = new ShippedLog(parts.dependencies, this.#source, storage, this.#store)
    const {place} = this.#store
    const known = stored?.place === place && stored.space_id === space.id ? stored : {since: this.#now}
    this.state = {...known, ...settings, space_name: space.name, space_id: space.id, place, waits_for: undefined}
    const call = ownCall(parts.env.clock, this.#stopping.signal, Infinity)
    // A backup from before the first shipment would not be continued by the log.
    const shipped = schedule.log_seconds > 0 ? this.#ship(call) : Promise.resolve()
    this.#loops = shipped.then(() => Promise.allSettled([this.#keepShipping(call), this.#keepBackingUp(call)]))
  }

  async stop(): Promise<void> {
    this.#stopping.abort()
    await this.#loops
  }

  async #keepShipping(call: Call): Promise<void> {
    while (this.schedule.log_seconds > 0) {
      await this.parts.env.clock.sleep(this.schedule.log_seconds * 1_000, call.signal)
      await this.#ship(call)
    }
  }

  async #ship(call: Call): Promise<void> {
    try {
      this.#assertAllowed()
      const run = await this.#log.ship(this.parts.dependencies.view.spaces.get(this.space.id) ?? this.space, call)
      this.#run = run.id
      this.state = {...this.state, log_until: shippedUntil(run), log_error: undefined}
    } catch (thrown) {
      this.state = {...this.state, log_error: this.#noted(thrown, this.state.log_error)}
    }
  }

  async #keepBackingUp(call: Call): Promise<void> {
    const {every_seconds: every} = this.schedule
    for (let pauseSeconds = 1; ; await this.parts.env.clock.sleep(pauseSeconds * 1_000, call.signal)) {
      if (this.#isBackupDue() || this.#now >= this.#lookedAt + lookSeconds) await this.#lookForNewest()
      if (!this.#isBackupDue()) continue
      try {
        await this.parts.running.run(() => this.#backUp(call), call.signal)
        await this.#noteLoss(call)
        if (this.state.damage === undefined) await this.#expire(call).catch(tolerating('GUARD_FAILED', null))
        this.state = {...this.state, error: undefined}
      } catch (thrown) {
        // A client's backup or deletion is no failure. If it takes too long, the newest backup counts as old.
        const busy = busyWithBackup.exec(String(thrown))?.[0]
        this.state = {...this.state, waits_for: this.#isBackupDue() ? busy : undefined}
        if (busy !== undefined) continue
        this.state = {...this.state, error: this.#noted(thrown, this.state.error)}
      }
      const isDone = (this.state.error ?? this.state.damage) === undefined
      pauseSeconds = isDone ? 1 : Math.min(Math.max(15, pauseSeconds * 2), every, retrySecondsMax)
    }
  }

  #isBackupDue(): boolean {
    const {newest, error, damage} = this.state
    if (newest === undefined || (error ?? damage) !== undefined) return true
    return this.#now >= newest.began + this.schedule.every_seconds || (this.#run ?? newest.log_run) !== newest.log_run
  }

  /** Forgets the newest backup if it is gone. A storage that fails shows in the next shipment or backup. */
  async #lookForNewest(): Promise<void> {
    const version = this.state.newest?.version_id
    this.#lookedAt = this.#now
    if (version === undefined || !isAllowed(this.schedule.storage, this.parts.allowed)) return
    if ((await readBackup(this.#store, {...this.#source, version}).catch(() => {})) !== null) return
    this.#missing = version
    this.state = {...this.state, newest: undefined}
  }

  /** The masters forget a backup that they delete. That has ended by now, because a backup and a deletion exclude each other. */
  async #noteLoss(call: Call): Promise<void> {
    const version_id = this.#missing
    if (version_id === null) return
    const {status} = await this.parts.backups.tasks.progress('backup', {...this.#source, version: version_id}, call)
    if (status === 'completed') this.state = {...this.state, lost: {version_id, at: this.#now}}
    this.#missing = null
  }

  async #backUp(call: Call): Promise<void> {
    this.#assertAllowed()
    const {backups, contact, env} = this.parts
    const {storage, bytes_per_second: bytesPerSecond} = this.schedule
    const [began, log_run, version] = [this.#now, this.#run, `${versionAt(env.clock.wallMs())}${scheduledSuffix}`]
    const name = {...this.#source, version}
    // A full backup also replaces blocks that the storage believes to be intact.
    const request = {storage, version, isFull: this.state.damage !== undefined, signal: contact.signal}
    await backups.begin(name.db, name.space, bytesPerSecond ? {...request, bytesPerSecond} : request, call)
    for (;;) {
      await env.clock.sleep(pollMs, call.signal)
      const progress = await backups.tasks.progress('backup', name, call)
      const {status, waits_for, error = `backup ${version} is gone`} = progress
      this.state = {...this.state, waits_for}
      if (status === 'completed') break
      if (status !== 'running') throw new CodedError('INTERNAL_ERROR', error)
    }
    const backup = await readListedBackup(this.#store, name)
    if (backup === null) throw dataCorrupt(`backup ${version} is gone`)
    for await (const {error} of backupFaults(this.#store, name, backup, call.signal)) {
      this.state = {...this.state, damage: `${version}: ${error.detail}`}
      return
    }
    this.state = {...this.state, newest: {version_id: version, began, log_run}, damage: undefined}
  }

  /**
   * Keeps the last backup from before the period, because the log after it leads into the period. Errors: GUARD_FAILED if a
   * restore is running that may need what has expired; a later call deletes the rest.
   */
  async #expire(call: Call): Promise<void> {
    const names = (await backupNames(this.#store, this.#source)).filter(({version}) => scheduledVersion.test(version))
    let oldest: SpaceBackup | null = null
    const own = new Set(names)
    for (const name of names.filter(({version}) => version <= (this.state.newest?.version_id ?? ''))) {
      const backup = await readListedBackup(this.#store, name).catch(damageOnly)
      if (backup instanceof CodedError) throw dataCorrupt(`${backup.detail}; repair or delete that backup`)
      if (backup === null) continue
      // The backups of an earlier space of this name stay.
      if (!isSameSpace(backup.space, this.space)) own.delete(name)
      else if (oldest !== null && backup.ended > (this.#now - this.schedule.keep_seconds) * 1_000) break
      else oldest = backup
    }
    if (oldest === null) return
    for (const name of own) {
      if (name.version < oldest.version_id) await this.parts.backups.remove(name, this.schedule.storage, call)
    }
    // A restore to a time may have begun at any backup, also at one that was not scheduled.
    await this.parts.backups.tasks.assertNotRestored(versionsOf(this.#source), call)
    await this.#log.dropBefore(oldest, call)
  }

  /** The configuration may have changed since the schedule was made. */
  #assertAllowed(): void {
    if (isAllowed(this.schedule.storage, this.parts.allowed)) return
    throw paramError(`the storage ${this.#store.place} is not in backup_endpoints in [global]`)
  }

  /** Returns the text of a failure, and logs it unless it is the same as before. */
  #noted(thrown: unknown, before: string | undefined): string | undefined {
    if (this.#stopping.signal.aborted) return before
    const {message, errorName} = toCodedError(thrown)
    const error = errorName === 'METHOD_NOT_IMPLEMENT' ? `a server runs an earlier version: ${message}` : message
    if (error !== before) this.parts.dependencies.log.warn('master.schedule.failed', {...this.#source, error})
    return error
  }

  get #now(): number {
    return wallSeconds(this.parts.env.clock)
  }
}
