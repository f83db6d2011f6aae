/**
 * Stores schedules of backups, and carries them out on one master at a time (`scheduled-space.ts`). Another master continues from the
 * state of each space in the metadata, and from the index of its log in the storage.
 */
import {databasesOf} from '../../backup/backup-layout.js'
import {openObjectStore} from '../../backup/object-store.js'
import {type BackupSchedule, everySpace, type ScheduledBackups} from '../../entity/backup-schedule.js'
import {stringifyJson} from '../../entity/json.js'
import {isBeingCreated, type Space} from '../../entity/space.js'
import {Pool} from '../../env/tasks/pool.js'
import {paramError} from '../../errors/coded-error.js'
import {putRecord, unchanged} from '../../meta/repository.js'
import type {Operation} from '../../meta/store.js'
import {type Call, findDb, findDbName, findSpace} from '../dependencies.js'
import type {LeaderElectedTask} from '../tasks/leader-elected-task.js'
import {RepeatedRounds} from '../tasks/repeated-rounds.js'
import {ScheduledSpace, type SchedulerParts} from './scheduled-space.js'

export const backupSchedulesTask = 'backup_schedules'

const backupsMax = {running: 2, waiting: 100_000}
/** A state whose log has only moved on is written this rarely, to spare etcd. */
const logNoteSeconds = 60
/** A stop waits no longer for the removal of expired backups, which the next master repeats. */
const stopGraceMs = 5_000

export class BackupScheduler {
  readonly rounds: RepeatedRounds<boolean>
  readonly #parts: SchedulerParts
  /** By the key of their state. */
  readonly #spaces = new Map<string, ScheduledSpace>()

  constructor(
    parts: Omit<SchedulerParts, 'running'>,
    private readonly task: LeaderElectedTask,
  ) {
    const {dependencies} = parts
    this.#parts = {...parts, running: new Pool('scheduled backups', backupsMax)}
    this.rounds = new RepeatedRounds({
      dependencies,
      notice: (changes) => changes.some(({parsed}) => parsed.kind === 'backupSchedule'),
      round: (call) => this.#round(call),
      onFailure: (error) => dependencies.log.warn('master.schedules.failed', {error}),
      pause: (hasWork) => ({ms: hasWork === false ? 3_600_000 : 1_000, canEndEarly: true}),
    })
  }

  async stop(): Promise<void> {
    await this.rounds.stop()
    const waited = new AbortController()
    const grace = this.#parts.env.clock.sleep(stopGraceMs, waited.signal).catch(() => {})
    await Promise.race([this.#keepOnly(() => false), grace])
    waited.abort()
  }

  /** Replaces the schedule of the same db or space. Errors: DB_NOT_EXIST, SPACE_NOT_EXIST; those of the storage. */
  async set(wanted: BackupSchedule, call: Call): Promise<void> {
    const {dependencies, env, cluster} = this.#parts
    const db = await findDb(dependencies, wanted.db_name, call)
    if (wanted.space_name !== everySpace) await findSpace(dependencies, db, wanted.space_name, call)
    await openObjectStore(wanted.storage, env).names(databasesOf(cluster), call.signal)
    const {keys, store} = dependencies.repository
    const schedule = {...wanted, db_name: db.value.name}
    await store.transact(
      {then: [putRecord(keys.backupSchedule(schedule.db_name, schedule.space_name), schedule)]},
      call,
    )
  }

  /** Its backups stay. Errors: PARAM_ERROR if there is none. */
  async remove(db: string, space: string, call: Call): Promise<void> {
    const {keys, store} = this.#parts.dependencies.repository
    const key = keys.backupSchedule(await findDbName(this.#parts.dependencies, db, call), space)
    const subject = space === everySpace ? `db:[${db}]` : `db:[${db}] space:[${space}]`
    if ((await store.get(key, call)) === null) throw paramError(`${subject} has no schedule of its own`)
    await store.transact({then: [{type: 'delete', key}]}, call)
  }

  /** The states of all scheduled spaces, by their keys. */
  get states(): Map<string, ScheduledBackups> {
    const {view} = this.#parts.dependencies
    const own = [...view.records].filter(([key]) => key.startsWith(view.keys.scheduledBackupsPrefix))
    return new Map(own as [string, ScheduledBackups][])
  }

  /** Returns whether there are schedules, or remains of them. */
  async #round(call: Call): Promise<boolean> {
    const {view, repository} = this.#parts.dependencies
    const hasWork = [...view.records.keys()].some((key) => key.startsWith(view.keys.backupsPrefix))
    const isHeld = hasWork && (await this.task.isHeldHere(call))
    const duty = isHeld ? await repository.store.get(this.task.key, call) : null
    const wanted = duty === null ? new Map<never, never>() : this.#wanted()
    await this.#keepOnly((key, {schedule, space}) => {
      const now = wanted.get(key)
      return now?.space.id === space.id && stringifyJson(now.schedule) === stringifyJson(schedule)
    })
    if (duty === null) return hasWork
    const write = (operation: Operation) =>
      repository.store.transact({compare: [unchanged(duty)], then: [operation]}, call)
    const {states} = this
    for (const [key, {schedule, space}] of wanted) {
      const stored = states.get(key)
      const scheduled = this.#spaces.get(key) ?? new ScheduledSpace(this.#parts, schedule, space, stored)
      this.#spaces.set(key, scheduled)
      if (isNews(scheduled.state, stored)) await write(putRecord(key, scheduled.state))
    }
    for (const key of states.keys()) if (!wanted.has(key)) await write({type: 'delete', key})
    return true
  }

  #wanted(): Map<string, {readonly schedule: BackupSchedule; readonly space: Space}> {
    const {spaces, dbs, records, keys} = this.#parts.dependencies.view
    const scheduled = [...spaces.values()].flatMap((space) => {
      const db = dbs.get(space.db_id)?.name ?? ''
      const found = records.get(keys.backupSchedule(db, space.name)) ?? records.get(keys.backupSchedule(db, everySpace))
      if (found === undefined || isBeingCreated(space)) return []
      return [[keys.scheduledBackups(db, space.name), {schedule: found as BackupSchedule, space}] as const]
    })
    return new Map(scheduled)
  }

  async #keepOnly(isWanted: (key: string, space: ScheduledSpace) => boolean): Promise<void> {
    const others = [...this.#spaces].filter(([key, space]) => !isWanted(key, space))
    for (const [key] of others) this.#spaces.delete(key)
    await Promise.all(others.map(([, space]) => space.stop()))
  }
}

function isNews(state: ScheduledBackups, stored: ScheduledBackups | undefined): boolean {
  if (stored === undefined || (state.log_until ?? 0) - (stored.log_until ?? 0) >= logNoteSeconds) return true
  const textOf = ({log_until: _, ...rest}: ScheduledBackups) => stringifyJson(rest)
  return textOf(state) !== textOf(stored)
}
