/** Backups that the masters make by themselves, as plain data. Times are seconds since the epoch. */
import type {BackupStorage} from './backup.js'
import type {SpaceId} from './ids.js'

/** The `space_name` of a schedule for all spaces of a db that have none of their own. */
export const everySpace = '*'

export const scheduleDefaults = {every_seconds: 86_400, keep_seconds: 7 * 86_400, log_seconds: 10}

/** What an operator has asked for. Stored at `P/vearchctl/backups/schedules/<db>/<space>`. */
export interface BackupSchedule {
  readonly db_name: string
  readonly space_name: string
  /** Without credentials: each server uses its own. */
  readonly storage: BackupStorage
  readonly every_seconds: number
  /** What it takes to restore any time of this period is kept. */
  readonly keep_seconds: number
  /** The time between two shipments of the log; 0 for none. */
  readonly log_seconds: number
  readonly bytes_per_second?: number
}

/** What has become of a schedule for one space. Stored at `P/vearchctl/backups/spaces/<db>/<space>`. */
export interface ScheduledBackups extends Omit<BackupSchedule, 'storage'> {
  readonly space_id: SpaceId
  readonly place: string
  /** Since when the space is backed up to this place. */
  readonly since: number
  /** The newest backup that was verified, and the run of the log during which it began. */
  readonly newest?: {readonly version_id: string; readonly began: number; readonly log_run: number | null} | undefined
  /** A backup that vanished without being deleted by the masters, and when they noticed. */
  readonly lost?: {readonly version_id: string; readonly at: number}
  /** Why the last backup, or the removal of expired ones, failed. */
  readonly error?: string | undefined
  /** What holds up the backup that is due. */
  readonly waits_for?: string | undefined
  /** What is wrong with the last backup that was completed. */
  readonly damage?: string | undefined
  /** The log is shipped at least up to this time. */
  readonly log_until?: number | undefined
  readonly log_error?: string | undefined
}

export const backupFaultKinds = ['damaged', 'failed', 'old', 'log', 'lost'] as const
export type BackupFaultKind = (typeof backupFaultKinds)[number]

/** The time that a backup or a shipment may be late in any case. */
const graceSeconds = 300
/** How long a lost backup counts as a fault. */
const lostSeconds = 86_400

export function scheduleFaults(state: ScheduledBackups, now: number): BackupFaultKind[] {
  const {since, newest, every_seconds: every, log_seconds: logEvery, log_until: until = since} = state
  const has = {
    damaged: state.damage !== undefined,
    failed: state.error !== undefined,
    old: now - (newest?.began ?? since) > 1.5 * every + graceSeconds,
    log: logEvery > 0 && now - until > logEvery + graceSeconds,
    lost: state.lost !== undefined && now - state.lost.at < lostSeconds,
  }
  return backupFaultKinds.filter((kind) => has[kind])
}
