/** What is in a storage of backups. It needs no cluster. */
import {
  backupFaults,
  backupNames,
  damageOnly,
  newestBackup,
  readListedBackup,
} from '../../../backup/backup-catalogue.js'
import {
  type BackedUpSpace,
  type BackupName,
  trackPrefix,
  versionPrefix,
  versionsOf,
} from '../../../backup/backup-layout.js'
import {shippedEntries} from '../../../backup/log/log-chunks.js'
import {type LogRun, readLogIndex, restorablePeriods, secondText} from '../../../backup/log/log-index.js'
import {restorePoint} from '../../../backup/log/restore-point.js'
import type {ObjectStore} from '../../../backup/object-calls.js'
import {readVearchBackup, type VearchBackup, vearchFileFault} from '../../../backup/vearch-backup.js'
import type {SpaceBackup} from '../../../entity/backup.js'
import {sentence, type Text} from '../../../entity/sentence.js'
import {CodedError, dataCorrupt, misuse, notFound, toCodedError} from '../../../errors/coded-error.js'
import type {Listing} from '../../session/listing.js'
import type {Product} from '../../session/product/product.js'

export interface WantedBackups {
  readonly cluster: string | null
  readonly db: string | null
  readonly space: string | null
  readonly version: string | null
}

export interface DocumentBackupRow {
  readonly space: string
  readonly version: string
  readonly cluster: string
  /** The program that made it, and that alone can restore it. Null if that cannot be told. */
  readonly product: Product['name'] | null
  /** Null if the record of the backup cannot be read. */
  readonly time: string | null
  readonly documents: number | null
  readonly bytes: number | null
  readonly partitions: number | null
  /** The last second to which this backup and the shipped log can restore; null if no log continues it. */
  readonly until: string | null
  /** The periods before that to which they cannot, as `FROM/TO`. */
  readonly except: readonly string[]
  readonly error: string | null
}

/** The state of a partition in a backup. */
export interface BackedUpPartition {
  readonly space: string
  readonly version: string
  readonly partition: number
  /** The last entry of the log that is included. Vearch records neither this nor the documents. */
  readonly index: number | null
  readonly term: number | null
  /** What was acknowledged before this time is included. */
  readonly time: string
  readonly documents: number | null
  readonly bytes: number
}

export interface BackupVerdict {
  readonly space: string
  readonly version: string
  readonly partition: number | null
  readonly file: string | null
  readonly verdict: 'whole' | 'damaged'
  readonly error: string | null
}

/** `WEB/IMAGES`, `WEB` or nothing. Errors: USAGE. */
export function wantedBackups(name: string | undefined): Pick<WantedBackups, 'db' | 'space'> {
  const [db = null, space = null, ...rest] = (name ?? '').split('/').map((part) => (part === '' ? null : part))
  if (rest.length === 0 && (space === null || db !== null)) return {db, space}
  throw misuse(sentence`${name} is not a space name`, sentence`write DB/SPACE`)
}

/** The newest backup of each space comes last. Backups that were not completed are left out. */
export async function listDocumentBackups(
  store: ObjectStore,
  wanted: WantedBackups,
): Promise<Listing<DocumentBackupRow>> {
  const rows: DocumentBackupRow[] = []
  const warnings: Text[] = []
  const logs = new Map<string, readonly LogRun[]>()
  const unreadable = (thrown: unknown) => {
    warnings.push(toCodedError(thrown).detail)
    return []
  }
  for (const name of await namesOf(store, wanted)) {
    const backup = await readEither(store, name).catch(toCodedError)
    if (backup === null) continue
    const named = {
      space: `${name.db}/${name.space}`,
      version: name.version,
      cluster: name.cluster,
      until: null,
      except: [],
    }
    const unknown = {time: null, documents: null, bytes: null, partitions: null}
    if (backup instanceof CodedError) rows.push({...named, product: null, ...unknown, error: backup.message})
    else if ('missing' in backup) rows.push({...named, product: 'Vearch', ...vearchFigures(backup)})
    else {
      const {ended, documents, bytes, partitions} = backup
      const figures = {time: timeOf(ended), documents, bytes, partitions: partitions.length}
      const runs = logs.get(versionsOf(name)) ?? (await readLogIndex(store, name).catch(unreadable))
      logs.set(versionsOf(name), runs)
      rows.push({...named, product: 'vearchctl', ...figures, ...reachOf(backup, runs), error: null})
    }
  }
  return {rows, source: store.place, warnings}
}

function reachOf(backup: SpaceBackup, runs: readonly LogRun[]): Pick<DocumentBackupRow, 'until' | 'except'> {
  const except: string[] = []
  const first = Math.ceil(backup.ended / 1_000)
  let next = first
  for (const [from, to] of restorablePeriods(backup, runs)) {
    if (from > next) except.push(`${secondText(next)}/${secondText(from - 1)}`)
    next = to + 1
  }
  return {until: next === first ? null : secondText(next - 1), except}
}

async function readEither(store: ObjectStore, name: BackupName): Promise<SpaceBackup | VearchBackup | null> {
  return (await readListedBackup(store, name)) ?? readVearchBackup(store, name)
}

function vearchFigures({partitions, missing}: VearchBackup) {
  return {
    time: missing.length > 0 ? null : timeOf(Math.max(...partitions.map(({endedMs}) => endedMs))),
    documents: null,
    bytes: partitions.reduce((sum, {bytes}) => sum + bytes, 0),
    partitions: partitions.length,
    error: missing.length > 0 ? incomplete(missing).message : null,
  }
}

function incomplete(missing: readonly number[]): CodedError {
  return dataCorrupt(
    `not complete: it lacks ${missing.length === 1 ? 'partition' : 'partitions'} ${missing.join(', ')}`,
  )
}

/**
 * The spaces that have a complete backup, as `DB/SPACE`, and a warning for each other space whose backup was begun. Errors: NOT_FOUND
 * if none is complete.
 */
export async function backedUpSpaces(store: ObjectStore, wanted: WantedBackups) {
  const [spaces, unfinished] = [new Set<string>(), new Map<string, Text>()]
  for (const name of await namesOf(store, wanted)) {
    const space = `${name.db}/${name.space}`
    // A record that cannot be read counts too: the restore of its space reports that.
    if ((await readEither(store, name).catch(toCodedError)) !== null) spaces.add(space)
    else for (const warning of await unfinishedWarning(store, name)) unfinished.set(space, warning)
  }
  if (spaces.size === 0) throw noBackups(store, wanted)
  for (const space of spaces) unfinished.delete(space)
  return {spaces: [...spaces], unfinished}
}

/** For a version without a record. There is no warning if nothing of it is stored, as after its deletion. */
async function unfinishedWarning(store: ObjectStore, name: BackupName): Promise<Text[]> {
  const warning = sentence`backup ${name.version} of ${`${name.db}/${name.space}`} cannot be restored: it is still running, did not complete, or has lost its record`
  return (await store.names(versionPrefix(name))).length > 0 ? [warning] : []
}

/** Returns why the space cannot be restored as it was at this second; null if it can. */
export async function unrestorable(
  store: ObjectStore,
  {version, ...space}: BackedUpSpace & Pick<WantedBackups, 'version'>,
  at: number,
): Promise<CodedError | null> {
  return restorePoint(store, space, {at, version: version ?? undefined}).then(() => null, toCodedError)
}

/** Errors: NOT_FOUND. */
export async function listBackedUpPartitions(
  store: ObjectStore,
  wanted: WantedBackups,
): Promise<Listing<BackedUpPartition>> {
  const {version} = wanted
  const backup =
    version === null
      ? await newestBackup(store, wanted)
      : ((await Promise.all((await namesOf(store, wanted)).map((name) => readListedBackup(store, name))))[0] ?? null)
  if (backup === null) return listVearchPartitions(store, wanted)
  const space = `${backup.db_name}/${backup.space_name}`
  const rows = backup.partitions.map(
    ({partition_id, applied_index, term, time, documents, bytes}): BackedUpPartition => ({
      ...{space, version: backup.version_id, partition: partition_id},
      ...{index: applied_index, term, time: timeOf(time), documents, bytes},
    }),
  )
  return {rows, source: store.place, warnings: []}
}

async function listVearchPartitions(store: ObjectStore, wanted: WantedBackups): Promise<Listing<BackedUpPartition>> {
  for (const name of (await namesOf(store, wanted)).toReversed()) {
    const backup = await readVearchBackup(store, name)
    if (backup === null) continue
    const named = {space: `${name.db}/${name.space}`, version: name.version}
    const rows = backup.partitions.map(({id: partition, endedMs, bytes}) => {
      return {...named, partition, index: null, term: null, time: timeOf(endedMs), documents: null, bytes}
    })
    return {rows, source: store.place, warnings: backup.missing.length > 0 ? [incomplete(backup.missing).detail] : []}
  }
  throw noBackups(store, wanted)
}

/** Reads every file of the chosen backups. Errors: NOT_FOUND if there are none. */
export async function verifyBackups(
  store: ObjectStore,
  wanted: WantedBackups,
  signal: AbortSignal,
): Promise<Listing<BackupVerdict>> {
  const rows: BackupVerdict[] = []
  const warnings: Text[] = []
  const names = await namesOf(store, wanted)
  for (const name of names) {
    const named = {space: `${name.db}/${name.space}`, version: name.version}
    const damaged = (partition: number | null, file: string | null, {message}: Error): BackupVerdict => ({
      ...{...named, partition, file, verdict: 'damaged', error: message},
    })
    const backup = await readEither(store, name).catch(damageOnly)
    if (backup === null) {
      warnings.push(...(await unfinishedWarning(store, name)))
      continue
    }
    const before = rows.length
    if (backup instanceof CodedError) rows.push(damaged(null, null, backup))
    else if ('missing' in backup) {
      for (const id of backup.missing) rows.push(damaged(id, null, incomplete([id])))
      for (const {id, files} of backup.partitions) {
        for (const file of files) {
          const fault = await vearchFileFault(store, file, signal)
          if (fault !== null) rows.push(damaged(id, file.key, fault))
        }
      }
    } else {
      for await (const {partition, file, error} of backupFaults(store, name, backup, signal))
        rows.push(damaged(partition.partition_id, file, error))
    }
    if (rows.length === before) rows.push({...named, partition: null, file: null, verdict: 'whole', error: null})
  }
  if (rows.length === 0) throw warnings[0] ? notFound(warnings[0]) : noBackups(store, wanted)
  for (const name of wanted.version === null ? new Map(names.map((one) => [versionsOf(one), one])).values() : []) {
    rows.push(...(await verifyLog(store, name, signal)))
  }
  const isDamaged = rows.some(({verdict}) => verdict === 'damaged')
  return {rows, source: store.place, warnings, exit: isDamaged ? 'critical' : 'ok'}
}

/** Returns no row if the space has no shipped log, and otherwise one with the first fault. */
async function verifyLog(store: ObjectStore, name: BackupName, signal: AbortSignal): Promise<BackupVerdict[]> {
  const named = {space: `${name.db}/${name.space}`, version: 'log', partition: null, file: null}
  try {
    const runs = await readLogIndex(store, name)
    for (const {id, tracks} of runs) {
      for (const [partition, track] of Object.entries(tracks)) {
        for await (const _ of shippedEntries(store, trackPrefix(name, id, partition), track, signal));
      }
    }
    return runs.length === 0 ? [] : [{...named, verdict: 'whole', error: null}]
  } catch (thrown) {
    return [{...named, verdict: 'damaged', error: damageOnly(thrown).message}]
  }
}

async function namesOf(store: ObjectStore, wanted: WantedBackups): Promise<BackupName[]> {
  const names = await backupNames(store, wanted)
  return names.filter(({version}) => wanted.version === null || version === wanted.version)
}

export function noBackups(store: ObjectStore, {cluster, db, space, version}: WantedBackups): CodedError {
  const what = [cluster, db, space, version].filter((part) => part !== null).join('/')
  const text = what === '' ? sentence`no backup in ${store.place}` : sentence`no backup of ${what} in ${store.place}`
  return notFound(text, sentence`to see what is there: vearchctl backup list --from …`)
}

function timeOf(ms: number): string {
  return new Date(ms).toISOString()
}
