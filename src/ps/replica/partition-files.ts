/**
 * The files of a partition on disk, including the small ones that record the state it was left in.
 *
 *     <root>/meta/<id>/meta.txt        the space, in Vearch's format, as last applied; the partition exists if this file exists
 *     <root>/meta/<id>/settings.json   settings that an operator made for this replica alone
 *     <root>/meta/<id>/discard         exists while the partition is being created or removed: its files do not count
 *     <root>/meta/<id>/joined.json     the replica change that added this replica, and its join point; absent if it is an original member
 *     <root>/meta/<id>/aside.json      why and to where the replica is being moved into quarantine: see `recovery/quarantine.ts`
 *     <root>/data/<id>/live/           the engine in use; every start replaces it by links to the files of a checkpoint
 *     <root>/data/<id>/checkpoints/    see `checkpoint/checkpoints.ts`
 *     <root>/data/<id>/stopped.json    names the checkpoint of a clean stop; exists only until the next start
 *     <root>/data/<id>/suspect         the engine has met a damaged file: a start reads all files before it uses them
 */

import {join} from 'node:path'
import {type PartitionId, partitionId} from '../../entity/ids.js'
import {encodeJson, isObject, jsonOrNull} from '../../entity/json.js'
import type {QuarantinedReplica} from '../../entity/report.js'
import type {Space, SpaceConfig} from '../../entity/space.js'
import {type Disk, writeFileAtomic} from '../../env/disk.js'
import {readSealed, writeSealed} from '../../env/files/sealed-file.js'
import {tolerating} from '../../errors/coded-error.js'
import type {JoinPoint} from '../../raft/join-point.js'

export interface PartitionSettings {
  readonly config: SpaceConfig
  /** An operator has closed the partition to upserts. */
  readonly exhausted: boolean
}

/** How a replica was added to an existing group. */
export interface Joining {
  /** The id of the replica change. */
  readonly change: number
  readonly joinPoint?: JoinPoint | undefined
}

/** A clean stop: its checkpoint includes every acknowledged write. */
export interface CleanStop {
  readonly appliedIndex: number
}

const joiningMark = {isJoining: true}
const absentIfDamaged = tolerating('DATA_CORRUPT', null)

export class PartitionFiles {
  readonly meta: string
  readonly data: string

  constructor(
    readonly disk: Disk,
    readonly root: string,
    readonly id: PartitionId,
  ) {
    this.meta = join(root, 'meta', String(id))
    this.data = join(root, 'data', String(id))
  }

  /** The place of a new partition, as in Vearch: its id modulo the number of data directories. See `locatePartitions`. */
  static of(disk: Disk, directories: readonly string[], id: PartitionId): PartitionFiles {
    return new PartitionFiles(disk, directories[id % directories.length] ?? '', id)
  }

  get live(): string {
    return join(this.data, 'live')
  }

  get checkpoints(): string {
    return join(this.data, 'checkpoints')
  }

  hasSpace = () => this.disk.exists(join(this.meta, 'meta.txt'))

  /** Null if the file is missing or cannot be read. */
  async readSpace(): Promise<Space | null> {
    const space = jsonOrNull(await this.disk.readFile(join(this.meta, 'meta.txt')).catch(() => null))
    return isObject(space) && typeof space.id === 'number' && Array.isArray(space.partitions)
      ? (space as unknown as Space)
      : null
  }

  /** Writes the file only if its content differs. */
  async writeSpace(space: Space): Promise<void> {
    const path = join(this.meta, 'meta.txt')
    const wanted = encodeJson(space)
    const present = await this.disk.readFile(path)
    if (present === null || !Buffer.from(present).equals(wanted)) await writeFileAtomic(this.disk, path, wanted)
  }

  readSettings = () => readSealed<PartitionSettings>(this.disk, join(this.meta, 'settings.json'))
  writeSettings = (settings: PartitionSettings) => writeSealed(this.disk, join(this.meta, 'settings.json'), settings)

  /** Returns the replica change that added this replica; 0 for an original member of its group. */
  async joinedBy(): Promise<number> {
    return (await this.#readJoined())?.change ?? 0
  }

  /** A damaged file counts as absent: the point matters only until the replica has caught up, and must not keep it closed for ever. */
  async joinPoint(): Promise<JoinPoint | undefined> {
    return (await this.#readJoined().catch(absentIfDamaged))?.joinPoint
  }

  /** For a replica that continues with its own data, which may end before its join point. */
  async forgetJoinPoint(): Promise<void> {
    if ((await this.joinPoint()) !== undefined) await this.writeJoined({change: await this.joinedBy()})
  }

  #readJoined = () => readSealed<Joining>(this.disk, join(this.meta, 'joined.json'))
  writeJoined = (joining: Joining) => writeSealed(this.disk, join(this.meta, 'joined.json'), joining)

  /** Returns the paths that an open partition needs, of those that exist: a new engine has no files yet. */
  async needed(): Promise<readonly string[]> {
    const paths = [join(this.meta, 'meta.txt'), this.checkpoints, this.live]
    const exist = await Promise.all(paths.map((path) => this.disk.exists(path)))
    return paths.filter((_, at) => exist[at])
  }

  async firstMissing(paths: readonly string[]): Promise<string | null> {
    for (const path of paths) if (!(await this.disk.exists(path))) return path
    return null
  }

  isDiscarded = () => this.disk.exists(join(this.meta, 'discard'))

  /**
   * Marks the partition's files for removal, by this process or by the next start. `isJoining`: the replica is being added
   * to an existing group, so its term and vote must outlast the removal.
   */
  async markDiscarded({isJoining = false} = {}): Promise<void> {
    await this.#makeDurable(this.meta)
    await writeFileAtomic(this.disk, join(this.meta, 'discard'), encodeJson(isJoining ? joiningMark : {}))
  }

  async wasJoining(): Promise<boolean> {
    const mark = await this.disk.readFile(join(this.meta, 'discard'))
    return mark !== null && Buffer.from(mark).equals(encodeJson(joiningMark))
  }

  /** Removes that mark, which makes the partition valid. */
  async keep(): Promise<void> {
    await this.disk.remove(join(this.meta, 'discard'))
    await this.disk.syncDirectory(this.meta)
  }

  makeMeta = () => this.#makeDurable(this.meta)
  makeData = () => this.#makeDurable(this.data)

  /** Removes all files. The directory with the discard marker goes last. */
  async removeAll(): Promise<void> {
    await this.disk.remove(this.data)
    if (await this.disk.exists(join(this.root, 'data'))) await this.disk.syncDirectory(join(this.root, 'data'))
    await this.disk.remove(this.meta)
    await this.disk.syncDirectory(join(this.root, 'meta'))
  }

  markStopped = (stop: CleanStop) => writeSealed(this.disk, join(this.data, 'stopped.json'), stop)

  /** A damaged file counts as absent. */
  readStop = () => readSealed<CleanStop>(this.disk, join(this.data, 'stopped.json')).catch(absentIfDamaged)

  /** Like `readStop`, but also removes the marker durably, because the next write invalidates it. */
  async takeStop(): Promise<CleanStop | null> {
    const path = join(this.data, 'stopped.json')
    if (!(await this.disk.exists(path))) return null
    const stop = await this.readStop()
    await this.disk.remove(path)
    await this.disk.syncDirectory(this.data)
    return stop
  }

  isSuspect = () => this.disk.exists(join(this.data, 'suspect'))

  /** The marker is an empty file, so that it can be created on a full disk. */
  async markSuspect(): Promise<void> {
    await (await this.disk.open(join(this.data, 'suspect'), {create: true})).close()
    await this.disk.syncDirectory(this.data)
  }

  clearSuspect = () => this.disk.remove(join(this.data, 'suspect'))

  readQuarantineNote = () => readSealed<QuarantinedReplica>(this.disk, join(this.meta, 'aside.json'))

  async writeQuarantineNote(note: QuarantinedReplica): Promise<void> {
    await this.#makeDurable(this.meta)
    await writeSealed(this.disk, join(this.meta, 'aside.json'), note)
  }

  removeQuarantined = () => this.disk.remove(join(this.meta, 'aside.json'))

  async #makeDurable(directory: string): Promise<void> {
    await this.disk.makeDirectory(directory)
    await this.disk.syncDirectory(join(directory, '..'))
    await this.disk.syncDirectory(this.root)
  }
}

/** Returns the ids of all partitions that have files below the data directories, in ascending order. */
export async function partitionsOnDisk(disk: Disk, directories: readonly string[]): Promise<PartitionId[]> {
  const found = new Set<number>()
  for (const directory of directories) {
    for (const kind of ['meta', 'data']) {
      for (const name of await disk.list(join(directory, kind))) if (/^\d+$/.test(name)) found.add(Number(name))
    }
  }
  return [...found].sort((a, b) => a - b).map(partitionId)
}

/**
 * Scans the data directories, and returns a lookup of each partition's files: the list may have changed since a partition was
 * placed. If several directories have it, the one whose checkpoints or quarantined copy changed last wins. A tie, or a partition
 * without files, goes to `PartitionFiles.of`.
 */
export async function locatePartitions(disk: Disk, directories: readonly string[]) {
  const usedAtMs = new Map<string, number>()
  for (const root of directories)
    for (const kind of ['meta', 'data', 'aside'])
      for (const name of await disk.list(join(root, kind))) {
        const found = await disk.stat(join(root, kind, name, kind === 'aside' ? '' : 'checkpoints')).catch(() => null)
        const key = join(root, name.replace(/-\d+$/, ''))
        // Data without checkpoints still ranks above a directory that has only `meta/ID`.
        usedAtMs.set(key, Math.max(found?.modifiedMs ?? Number(kind === 'data'), usedAtMs.get(key) ?? 0))
      }
  return (id: PartitionId): PartitionFiles => {
    const timeIn = (root: string) => usedAtMs.get(join(root, String(id))) ?? -1
    const roots = [PartitionFiles.of(disk, directories, id).root, ...directories]
    return new PartitionFiles(disk, roots.sort((a, b) => timeIn(b) - timeIn(a))[0] ?? '', id)
  }
}
