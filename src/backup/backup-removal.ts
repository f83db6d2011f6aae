/**
 * Removes a backup and the blocks that no other backup of the space needs.
 *
 * A block is only known to be unused if every other backup is known, and a listing alone cannot prove that. So the
 * versions come from two listings, from the index and from the masters' own record; each one's record is asked for by
 * its key; and if any two of these disagree, nothing is removed. All of this is read before the first removal.
 *
 * The order is: the object `completed`, the record, the blocks, the other objects of the version. So the same request
 * completes a removal that was interrupted.
 */
import {CodedError, dataCorrupt, isError, toCodedError} from '../errors/coded-error.js'
import {blockSizesOf, damageOnly, readListedBackup} from './backup-catalogue.js'
import {
  type BackupName,
  blocksOf,
  completionKey,
  indexKey,
  isVersion,
  recordKey,
  versionPrefix,
  versionsOf,
} from './backup-layout.js'
import type {ObjectStore} from './object-calls.js'
import {indexedVersions, listedVersions, writeIndex} from './version-index.js'

/** The right to remove objects of a space: no backup of it runs meanwhile. */
export interface RemovalLock {
  /** The versions that the masters remember, in whichever storage. */
  readonly versions: readonly string[]
  /** Throws if a backup of the space may have begun. */
  assertHeld(): Promise<void>
}

interface OtherBackups {
  /** Also those that were not completed. */
  readonly versions: readonly string[]
  /** The SHA-256 of the blocks that they need. */
  readonly used: ReadonlySet<string>
  /** One of them that cannot be read, so that its blocks are unknown. */
  readonly unreadable: CodedError | null
}

const untouched = 'nothing was deleted'
/** A block, or the unfinished file of a writer that died. */
const blockName = /^[0-9a-f]{64}(\.\d+\.tmp)?$/

/**
 * Returns the number of removed objects, which is 0 if there is no such version. Errors: those of the storage;
 * DATA_CORRUPT and DATA_TOO_NEW if another backup cannot be read. Each says what has been removed.
 */
export async function removeBackup(store: ObjectStore, name: BackupName, lock: RemovalLock): Promise<number> {
  let state = untouched
  try {
    const own = await store.keys(versionPrefix(name))
    const record = recordKey(name)
    const hasRecord = (await store.read(record)) !== null || own.includes(record)
    if (!hasRecord && own.length === 0) {
      await lock.assertHeld()
      // An empty folder is listed as a version, which a schedule would try to delete after every backup.
      await store.removeEmpty?.(versionPrefix(name))
      return 0
    }
    const {versions, used, unreadable} = await otherBackups(store, name, {lock, hasRecord})
    // Of two damaged backups, one must be the first to go.
    if (unreadable !== null && hasRecord && !isError(await blocksOrDamage(store, name), 'DATA_CORRUPT'))
      throw unreadable
    const prefix = blocksOf(name)
    const unused = (await store.names(prefix)).filter((block) => blockName.test(block) && !used.has(block))
    const marks = own.filter((key) => key === completionKey(name))
    const rest = own.filter((key) => key !== record && !marks.includes(key))

    await lock.assertHeld()
    state = `backup ${name.version} may be deleted, but none of its files is; send the request again`
    for (const key of [...marks, record]) await store.remove(key)
    if ((await store.read(record)) !== null) throw contradiction(store, `still has ${record} after it has deleted it`)
    state = `backup ${name.version} is deleted, but not all of its files are; send the request again`
    if (unreadable !== null) {
      for (const key of rest) await store.remove(key)
      state = `backup ${name.version} is deleted, and its files will go with the other damaged backup`
      throw unreadable
    }
    for (const key of [...unused.map((block) => `${prefix}${block}`), ...rest]) {
      await lock.assertHeld()
      await store.remove(key)
    }
    state = `backup ${name.version} is deleted`
    await lock.assertHeld()
    await writeIndex(store, name, versions)
    await store.removeEmpty?.(versionPrefix(name))
    return Number(hasRecord) + marks.length + unused.length + rest.length
  } catch (thrown) {
    const {errorName, detail, retryable} = toCodedError(thrown)
    const outcome = state === untouched ? 'rejected' : 'unknown'
    throw new CodedError(errorName, `${state}: ${detail}`, {retryable, outcome, cause: thrown})
  }
}

async function otherBackups(
  store: ObjectStore,
  name: BackupName,
  {lock, hasRecord}: {readonly lock: RemovalLock; readonly hasRecord: boolean},
): Promise<OtherBackups> {
  const indexed = await indexedVersions(store, name)
  if (indexed === null) {
    throw dataCorrupt(
      `${indexKey(name)} in ${store.place} is damaged; make a backup, which writes it anew, or remove that object`,
    )
  }
  const listed = new Set(await listedVersions(store, name))
  const prefix = versionsOf(name)
  const inKeys = (await store.keys(prefix))
    .map((key) => key.slice(prefix.length).replace(/\/.*/s, ''))
    .filter(isVersion)
  const omitted = (version: string) => contradiction(store, `has backup ${version}, but its listing leaves it out`)
  if (hasRecord && !listed.has(name.version)) throw omitted(name.version)
  const versions: string[] = []
  const used = new Set<string>()
  let unreadable: CodedError | null = null
  for (const version of new Set([...listed, ...inKeys, ...indexed, ...lock.versions])) {
    if (version === name.version) continue
    const other = {...name, version}
    if (!listed.has(version)) {
      if (inKeys.includes(version) || (await store.read(recordKey(other))) !== null) throw omitted(version)
      continue
    }
    const blocks = await blocksOrDamage(store, other)
    // A directory may still have the empty folder of a version that was removed.
    if (blocks !== null || inKeys.includes(version)) versions.push(version)
    if (blocks instanceof CodedError) unreadable ??= unknownBlocks(version, blocks)
    else for (const block of blocks ?? []) used.add(block)
  }
  return {versions, used, unreadable}
}

/** Returns null for a backup that was not completed. */
async function blocksOrDamage(store: ObjectStore, name: BackupName): Promise<Iterable<string> | CodedError | null> {
  try {
    const backup = await readListedBackup(store, name)
    return backup === null ? null : (await blockSizesOf(store, name, backup.partitions)).keys()
  } catch (thrown) {
    return damageOnly(thrown)
  }
}

function unknownBlocks(version: string, {detail}: CodedError): CodedError {
  return dataCorrupt(
    `it is unknown which files backup ${version} needs, because ${detail}; repair or delete that backup`,
  )
}

function contradiction({place}: ObjectStore, what: string): CodedError {
  return new CodedError('SERVICE_UNAVAILABLE', `${place} ${what}`, {retryable: true})
}
