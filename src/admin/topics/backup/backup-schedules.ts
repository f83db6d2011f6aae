/** The schedules of backups, which the masters carry out, and what has become of them. */
import {secondText} from '../../../backup/log/log-index.js'
import {storageAddress} from '../../../backup/storage-address.js'
import {
  type BackupSchedule,
  everySpace,
  type ScheduledBackups,
  scheduleDefaults,
} from '../../../entity/backup-schedule.js'
import {withoutUndefined} from '../../../entity/json.js'
import {type MetaReading, sourceOf} from '../../../meta/reading.js'
import {decodeRecord} from '../../../meta/repository.js'
import type {Listing} from '../../session/listing.js'
import {dbPath, type MasterRequest, spacePath} from '../entities/master-request.js'
import type {WantedBackups} from './list-backups.js'
import type {NamedStorage} from './storage.js'

export interface ScheduleRow {
  /** `DB/*` for the schedule of a db. */
  readonly space: string
  readonly storage: string
  readonly every: string
  readonly keep: string
  readonly log: string | null
  /** The version of the newest backup that was verified. */
  readonly newest: string | null
  /** The log is shipped at least up to this time. */
  readonly until: string | null
  readonly error: string | null
  readonly waitsFor: string | null
}

/**
 * Without a storage, the request removes the schedule. It is destructive if backups will expire sooner than they do now, which only
 * `meta` can tell.
 */
export async function scheduleRequest(
  meta: MetaReading | null,
  {db, space}: {readonly db: string; readonly space: string | null},
  storage: NamedStorage | null,
  settings: {readonly keep_seconds: number | undefined},
): Promise<MasterRequest> {
  const [name, path] = space === null ? [db, dbPath(db)] : [`${db}/${space}`, spacePath(db, space)]
  const scheduleOf = async (spaceName: string) => {
    const found = await meta?.get(meta.keys.backupSchedule(db, spaceName))
    return found ? decodeRecord<BackupSchedule>(found.value) : null
  }
  const ofDb = await scheduleOf(everySpace)
  const own = space === null ? ofDb : await scheduleOf(space)
  const before = (own ?? ofDb)?.keep_seconds ?? 0
  const wanted = {...scheduleDefaults, ...withoutUndefined(settings)}
  // The schedule of the db takes over from one that is removed.
  const after = storage === null ? (ofDb?.keep_seconds ?? before) : wanted.keep_seconds
  const expiry = after < before ? `, and keep them for ${spanText(after)} instead of ${spanText(before)}` : ''
  const needs = ['scheduleBackups'] as const
  const common = {action: 'backup schedule', path: `/backup${path}/schedule`, needs, isDestructive: after < before}
  if (storage === null) return {...common, step: `end the scheduled backups of ${name}${expiry}`, method: 'DELETE'}
  const [step, body] = [`schedule backups of ${name} to ${storage.address}${expiry}`, {...settings, ...storage.body}]
  const {db_name: _, space_name: __, ...former} = {...own, storage: own && storageAddress(own.storage)}
  const change = {before: own && former, after: {storage: storage.address, ...wanted}}
  return {...common, ...change, step, method: 'PUT', body, destination: storage.address}
}

/** A row for each schedule, and for each space that the schedule of its db covers. */
export async function listSchedules(
  meta: MetaReading,
  {db, space}: Pick<WantedBackups, 'db' | 'space'>,
): Promise<Listing<ScheduleRow>> {
  // In the order of the keys, the state of a space comes after its schedule.
  const records = new Map<string, Partial<ScheduledBackups> & Omit<BackupSchedule, 'storage'> & {place: string}>()
  for await (const {value} of meta.scan(meta.keys.backupsPrefix)) {
    const record = decodeRecord(value) as BackupSchedule | ScheduledBackups
    const {db_name, space_name} = record
    if (db_name !== (db ?? db_name) || ![space ?? space_name, everySpace].includes(space_name)) continue
    const place = 'storage' in record ? storageAddress(record.storage) : record.place
    records.set(`${db_name}/${space_name}`, {...record, place})
  }
  const rows = [...records].map(([name, record]) => ({
    ...{space: name, storage: record.place, every: spanText(record.every_seconds), keep: spanText(record.keep_seconds)},
    log: record.log_seconds === 0 ? null : spanText(record.log_seconds),
    newest: record.newest?.version_id ?? null,
    // The log alone restores nothing.
    until: record.newest === undefined || record.log_until === undefined ? null : secondText(record.log_until),
    error: record.damage ?? record.error ?? record.log_error ?? null,
    waitsFor: record.waits_for ?? null,
  }))
  return {rows: rows.sort((a, b) => a.space.localeCompare(b.space)), source: sourceOf(meta), warnings: []}
}

/** As a flag takes it. */
function spanText(seconds: number): string {
  const [unit, size] = Object.entries({d: 86_400, h: 3_600, m: 60}).find(([, size]) => seconds % size === 0) ?? ['s', 1]
  return `${seconds / size}${unit}`
}
