/** Writes, reads, checks and lists the backups in a storage. */

import {hash} from 'node:crypto'
import type {PartitionSummary, SpaceBackup, StoredPartition} from '../entity/backup.js'
import {encodeJson, isObject, parseJson, stringifyJson} from '../entity/json.js'
import {someAtOnce} from '../env/tasks/some-at-once.js'
import {CodedError, dataCorrupt, isError} from '../errors/coded-error.js'
import {tooNew} from '../errors/too-new.js'
import {
  type BackedUpSpace,
  type BackupName,
  blocksOf,
  clustersPrefix,
  completionKey,
  databasesOf,
  nameIn,
  recordKey,
  spacesOf,
  versionPrefix,
} from './backup-layout.js'
import {BlockStore, changedObject} from './block-store.js'
import type {ObjectStore} from './object-calls.js'
import {blockSizes, inFlightMax} from './stored-files.js'
import {indexedVersions, listedVersions} from './version-index.js'

/** The format of a backup's record, of its partition states and of the shipped log. In format 1, the files are those of zvec. */
const format = 2

/**
 * Completes a backup: looks for every block that it needs, writes its record, reads that back, and marks the
 * version as completed. Errors: those of the storage; DATA_CORRUPT if the storage has lost something.
 */
export async function writeBackup(
  store: ObjectStore,
  name: BackupName,
  backup: SpaceBackup,
  signal: AbortSignal,
): Promise<void> {
  await someAtOnce(await blockSizesOf(store, name, backup.partitions), inFlightMax, async ([sha256, bytes]) => {
    if (bytes !== null) await blocksIn(store, name).assertSize(sha256, bytes, signal)
  })
  signal.throwIfAborted()
  await writeSealedRecord(store, recordKey(name), 'backup', backup)
  if ((await readBackup(store, name)) !== null) return store.write(completionKey(name), new Uint8Array())
  throw dataCorrupt(`${recordKey(name)} in ${store.place} is missing, although it was stored`)
}

const written = /^\{"format":(\d{1,9}),"sha256":"([0-9a-f]{64})","(\w+)":(.*)\}$/s

/** Writes JSON that has the value under the name `field`, with its format and checksum. */
export function writeSealedRecord(store: ObjectStore, key: string, field: string, value: unknown): Promise<void> {
  const body = stringifyJson(value)
  const text = `{"format":${format},"sha256":"${hash('sha256', body)}","${field}":${body}}`
  return store.write(key, new TextEncoder().encode(text))
}

/** Returns null if there is no such backup. Errors: DATA_CORRUPT, DATA_TOO_NEW. */
export function readBackup(store: ObjectStore, name: BackupName): Promise<SpaceBackup | null> {
  return readSealedRecord(store, recordKey(name), 'backup')
}

/** Returns null if there is no such object. Errors: DATA_CORRUPT, DATA_TOO_NEW. */
export async function readSealedRecord<T>(store: ObjectStore, key: string, field: string): Promise<T | null> {
  const content = await store.read(key)
  if (content === null) return null
  const [, found = '0', sha256, name, body = ''] = written.exec(new TextDecoder().decode(content)) ?? []
  if (Number(found) > format) throw tooNew(`${key} in ${store.place}`, Number(found), format)
  if (name === field && hash('sha256', body) === sha256) return parseJson(body) as T
  throw changedObject(store, key)
}

/** As `readBackup`, for a listed version. Errors: also DATA_CORRUPT if the record is absent, but it or `completed` is listed. */
export async function readListedBackup(store: ObjectStore, name: BackupName): Promise<SpaceBackup | null> {
  const backup = await readBackup(store, name)
  if (backup !== null) return backup
  const prefix = versionPrefix(name)
  const keys = (await store.names(prefix)).map((found) => `${prefix}${found}`)
  if (!keys.includes(recordKey(name)) && !keys.includes(completionKey(name))) return null
  // The backup may have been completed just now.
  const again = await readBackup(store, name)
  if (again !== null) return again
  const fault = keys.includes(recordKey(name)) ? 'is listed, but cannot be read' : 'is missing, although it was stored'
  throw dataCorrupt(`${recordKey(name)} in ${store.place} ${fault}`)
}

/**
 * The blocks that the partitions need, with their sizes; null for those of their states, which this has read. Errors:
 * DATA_CORRUPT, DATA_TOO_NEW.
 */
export async function blockSizesOf(
  store: ObjectStore,
  space: BackedUpSpace,
  partitions: readonly PartitionSummary[],
): Promise<Map<string, number | null>> {
  const sizes = new Map<string, number | null>()
  for (const {state} of partitions) {
    const {files} = await readStoredPartition(blocksIn(store, space), state)
    sizes.set(state, null)
    for (const [sha256, bytes] of files.flatMap(blockSizes)) sizes.set(sha256, bytes)
  }
  return sizes
}

/** Errors: DATA_CORRUPT, DATA_TOO_NEW. */
export async function readStoredPartition(blocks: BlockStore, sha256: string): Promise<StoredPartition> {
  const value = parseJson(new TextDecoder().decode(await blocks.read(sha256)))
  const found = isObject(value) ? Number(value.format) : 0
  if (found > format) throw tooNew(blocks.keyOf(sha256), found, format)
  return value as StoredPartition
}

/** The content of the block of a partition's state. */
export function encodeStoredPartition(state: StoredPartition): Uint8Array {
  return encodeJson({format, ...state})
}

export function blocksIn(store: ObjectStore, space: BackedUpSpace): BlockStore {
  return new BlockStore(store, blocksOf(space))
}

/**
 * Lists the versions that may be there; a part that is null stands for all. The newest version of each space is the last
 * one.
 */
export async function backupNames(
  store: ObjectStore,
  wanted: {readonly cluster: string | null; readonly db: string | null; readonly space: string | null},
): Promise<BackupName[]> {
  const found: BackupName[] = []
  for (const cluster of await namesOf(store, clustersPrefix, wanted.cluster)) {
    // The top of a file system has this folder, which only root may read.
    if (cluster === 'lost+found' && wanted.cluster === null) continue
    for (const db of await namesOf(store, databasesOf(cluster), wanted.db)) {
      for (const space of await namesOf(store, spacesOf(cluster, db), wanted.space)) {
        const of = {cluster, db, space}
        const versions = new Set([...(await listedVersions(store, of)), ...((await indexedVersions(store, of)) ?? [])])
        found.push(...[...versions].sort().map((version) => ({...of, version})))
      }
    }
  }
  return found
}

async function namesOf(store: ObjectStore, prefix: string, wanted: string | null): Promise<readonly string[]> {
  return wanted === null ? (await store.names(prefix)).map(nameIn) : [wanted]
}

/** The backup that ended last, whatever its version is called; null if there is none. */
export async function newestBackup(
  store: ObjectStore,
  wanted: Parameters<typeof backupNames>[1],
): Promise<SpaceBackup | null> {
  let newest: SpaceBackup | null = null
  for (const name of await backupNames(store, wanted)) {
    const backup = await readListedBackup(store, name)
    if (backup !== null && backup.ended > (newest?.ended ?? 0)) newest = backup
  }
  return newest
}

export interface BackupFault {
  readonly partition: PartitionSummary
  /** The file of the partition; null if the list of its files is damaged. */
  readonly file: string | null
  readonly error: CodedError
}

/** Reads everything that the backup needs, each block once, and yields what is missing or has changed. */
export async function* backupFaults(
  store: ObjectStore,
  name: BackupName,
  backup: SpaceBackup,
  signal: AbortSignal,
): AsyncGenerator<BackupFault> {
  const blocks = blocksIn(store, name)
  const faults = new Map<string, CodedError | null>()
  for (const partition of backup.partitions) {
    const state = await readStoredPartition(blocks, partition.state).catch(damageOnly)
    if (state instanceof CodedError) {
      yield {partition, file: null, error: state}
      continue
    }
    for (const {path, blocks: stored} of state.files) {
      for (const sha256 of stored) {
        signal.throwIfAborted()
        if (!faults.has(sha256)) faults.set(sha256, await blocks.read(sha256, signal).then(() => null, damageOnly))
        const error = faults.get(sha256)
        if (error) yield {partition, file: path, error}
      }
    }
  }
}

/** For `catch`: returns DATA_CORRUPT, and throws all other errors. */
export function damageOnly(thrown: unknown): CodedError {
  if (isError(thrown, 'DATA_CORRUPT')) return thrown
  throw thrown
}
