/**
 * A partition's checkpoints: images of its state, from which the log is replayed.
 *
 *     checkpoints/<applied index>/state.json   the image, and the size and checksum of each of the engine's files
 *     checkpoints/<applied index>/engine/      the engine's files; absent if the engine was empty (index 0)
 *     checkpoints/unfinished/                  the checkpoint that is being written
 *     checkpoints/<applied index>.incoming/    one that is being fetched from another server
 *     checkpoints/<applied index>.replaced/    one that was replaced by another of the same index
 *     checkpoints/<applied index>.broken/      one that did not open
 *
 * - A checkpoint is complete and durable once it has its final name.
 * - The engine's files are hard links, shared with the live engine and with other checkpoints. Nothing may write into one.
 * - The two newest checkpoints are kept, together with the log after the older one, so damage in a file that they do not
 *   share only costs a longer replay. The empty checkpoint 0 shares nothing, and stays as long as the log is complete.
 */
import {dirname, join} from 'node:path'
import type {Disk} from '../../env/disk.js'
import type {Env} from '../../env/env.js'
import type {Failpoints} from '../../env/failpoints.js'
import {
  assertUnchanged,
  type FileSummary,
  fileSummaries,
  fileSummary,
  firstDifference,
} from '../../env/files/file-summary.js'
import {changedFile, fileFormat, readSealed, writeSealed} from '../../env/files/sealed-file.js'
import type {Log} from '../../env/log.js'
import {Turns} from '../../env/tasks/turns.js'
import {CodedError, dataCorrupt} from '../../errors/coded-error.js'
import type {GroupLog} from '../../raftstore/log.js'
import {SyncFailed} from '../../raftstore/wal/segment.js'
import {assertDiskRoom} from '../server/resources.js'
import type {SavedImage} from '../state/partition-state-machine.js'

export interface Checkpoint {
  readonly appliedIndex: number
  readonly directory: string
}

export interface CheckpointContent {
  readonly image: SavedImage
  /** The engine's files. */
  readonly files: readonly FileSummary[]
}

/** Images of earlier versions have no checksums. */
interface StoredImage extends SavedImage {
  readonly files?: readonly FileSummary[]
}

export interface Pruning {
  /** The applied index of the replica's newest checkpoint. A newer one is about to be installed, and stays. */
  readonly newest: number
  readonly count: number
  /** Whether the log begins with entry 1. */
  readonly isLogComplete: boolean
}

type Located = Pick<Checkpoint, 'directory'>

const imageName = 'state.json'
const engineName = 'engine'

/** What the components of a replica have in common: its checkpoints, its part of the raft log, and its log for operators. */
export interface ReplicaRecords {
  readonly checkpoints: Checkpoints
  readonly log: GroupLog
  readonly events: Log
}

export function engineDirectoryOf({directory}: Located): string {
  return join(directory, engineName)
}

export class Checkpoints {
  /** The number of readers of each checkpoint, by its name. */
  readonly #readers = new Map<string, number>()
  /** Serialises the renames of checkpoints and the start of their readers. */
  readonly #naming = new Turns()

  private readonly disk: Disk
  private readonly failpoints: Failpoints

  constructor(
    {disk, failpoints}: Pick<Env, 'disk' | 'failpoints'>,
    readonly directory: string,
  ) {
    this.disk = disk
    this.failpoints = failpoints
  }

  /** Returns the finished checkpoints, newest first. */
  async list(): Promise<Checkpoint[]> {
    const names = (await this.disk.list(this.directory)).filter((name) => /^\d+$/.test(name))
    return names.map((name) => this.#at(Number(name))).sort((a, b) => b.appliedIndex - a.appliedIndex)
  }

  /**
   * Writes a checkpoint, one at a time; it is durable on return. `fill` creates the directory of the engine's files,
   * and its result is returned. A checkpoint of the same index has the same documents, so it stays while it is read,
   * unless `isRepair` is set. Errors: `SyncFailed`, after which the files that `fill` has linked must not be used
   * under any of their names.
   */
  async write<Content extends CheckpointContent>(
    fill: (directory: string) => Promise<Content>,
    {isRepair = false} = {},
  ): Promise<Content> {
    const {disk, failpoints} = this
    const unfinished = join(this.directory, 'unfinished')
    const engine = engineDirectoryOf({directory: unfinished})
    await disk.remove(unfinished)
    await disk.makeDirectory(unfinished)
    try {
      await failpoints.hit('checkpoint.before')
      const content = await fill(engine)
      const {image, files} = content
      await failpoints.hit('checkpoint.engine.after')
      if (await disk.exists(engine)) await this.#sync(engine)
      await writeSealed(disk, join(unfinished, imageName), {...image, files} satisfies StoredImage, fileFormat)
      await failpoints.hit('checkpoint.image.after')
      const checkpoint = this.#at(image.appliedIndex)
      await this.#naming.run(async () => {
        const isRead = this.#readers.has(String(image.appliedIndex)) && (await disk.exists(checkpoint.directory))
        if (isRead && !isRepair) return disk.remove(unfinished)
        await this.#vacate(checkpoint.directory, 'replaced')
        await failpoints.hit('checkpoint.replace.after')
        await disk.rename(unfinished, checkpoint.directory)
        await failpoints.hit('checkpoint.rename.after')
        await disk.syncDirectory(this.directory)
        await failpoints.hit('checkpoint.after')
      })
      return content
    } catch (thrown) {
      // Leftover files would keep a full disk full. If this removal fails, the next attempt repeats it.
      await disk.remove(unfinished).catch(() => {})
      throw thrown
    }
  }

  /**
   * Restores the newest checkpoint if a crash interrupted its replacement by another of the same index; it may be the only one.
   * Must not run while a checkpoint is being written.
   */
  async recover(): Promise<void> {
    const names = await this.disk.list(this.directory)
    const indexes = names.filter((name) => /^\d+(?:\.replaced)?$/.test(name)).map((name) => Number.parseInt(name, 10))
    const newest = String(Math.max(...indexes))
    if (!names.includes(`${newest}.replaced`) || names.includes(newest) || names.includes(`${newest}.broken`)) return
    await this.disk.rename(join(this.directory, `${newest}.replaced`), join(this.directory, newest))
    await this.disk.syncDirectory(this.directory)
  }

  /** Errors: PARTITION_RESOURCE_EXHAUSTED if the disk has no room for so many bytes. */
  assertRoom(bytes: number): Promise<void> {
    return assertDiskRoom(this.disk, this.directory, bytes)
  }

  /** Returns the directory for a checkpoint that is being fetched; it does not count until it is adopted. */
  incoming(appliedIndex: number): string {
    return join(this.directory, `${appliedIndex}.incoming`)
  }

  /** Returns the directories whose files a transfer may reuse, including those of earlier, unfinished transfers. */
  async lenders(): Promise<string[]> {
    const names = (await this.disk.list(this.directory)).filter((name) => /^\d+(?:\.incoming|\.broken)?$/.test(name))
    return names.map((name) => join(this.directory, name))
  }

  /**
   * Fsyncs a fetched checkpoint. After a failed fsync its data may be lost, so all incoming files are removed and no later transfer
   * reuses them.
   */
  async syncIncoming(appliedIndex: number): Promise<void> {
    try {
      await this.#sync(this.incoming(appliedIndex))
    } catch (thrown) {
      for (const directory of await this.lenders())
        if (directory.endsWith('.incoming')) await this.disk.remove(directory)
      throw thrown
    }
  }

  /** Makes a completely fetched checkpoint the newest one of this partition. */
  async adopt(appliedIndex: number): Promise<void> {
    await this.failpoints.hit('snapshot.adopt.before')
    await this.syncIncoming(appliedIndex)
    await this.failpoints.hit('snapshot.adopt.synced')
    const {directory} = this.#at(appliedIndex)
    await this.#naming.run(async () => {
      await this.#vacate(directory, 'replaced')
      await this.disk.rename(this.incoming(appliedIndex), directory)
      await this.disk.syncDirectory(this.directory)
    })
    await this.failpoints.hit('snapshot.adopt.after')
  }

  /** Pins a checkpoint until the returned function is called. Errors: PARTITION_NOT_EXIST. */
  keep(appliedIndex: number): Promise<() => void> {
    const name = String(appliedIndex)
    return this.#naming.run(async () => {
      if (!(await this.list()).some((checkpoint) => checkpoint.appliedIndex === appliedIndex))
        throw new CodedError('PARTITION_NOT_EXIST', `checkpoint ${appliedIndex} does not exist in ${this.directory}`)
      this.#readers.set(name, (this.#readers.get(name) ?? 0) + 1)
      return () => {
        const readers = (this.#readers.get(name) ?? 1) - 1
        if (readers === 0) this.#readers.delete(name)
        else this.#readers.set(name, readers)
      }
    })
  }

  /** Runs `read` on a checkpoint, which is pinned meanwhile. Errors: PARTITION_NOT_EXIST. */
  async whileKept<T>(appliedIndex: number, read: (checkpoint: Checkpoint) => Promise<T>): Promise<T> {
    const release = await this.keep(appliedIndex)
    try {
      return await read(this.#at(appliedIndex))
    } finally {
      release()
    }
  }

  /** Errors: DATA_CORRUPT, DATA_TOO_NEW. */
  async image(checkpoint: Located): Promise<SavedImage> {
    const {files: _, ...image} = await this.#stored(checkpoint)
    return image
  }

  /** Returns the engine's files as they were written, without reading them. Errors: DATA_CORRUPT, DATA_TOO_NEW. */
  async engineFiles(checkpoint: Located): Promise<readonly FileSummary[]> {
    return (await this.#stored(checkpoint)).files ?? fileSummaries(this.disk, engineDirectoryOf(checkpoint))
  }

  /** As `engineFiles`, but all files, with their paths below the checkpoint. */
  async allFiles(checkpoint: Located): Promise<FileSummary[]> {
    const engine = (await this.engineFiles(checkpoint)).map((file) => ({...file, path: join(engineName, file.path)}))
    return [...engine, {path: imageName, ...(await fileSummary(this.disk, join(checkpoint.directory, imageName)))}]
  }

  /**
   * Replaces `directory` by links to the engine's files, and returns these. The directory does not exist afterwards if the
   * engine was empty. Errors: DATA_CORRUPT if a file is missing.
   */
  async linkEngine(checkpoint: Located, directory: string): Promise<readonly FileSummary[]> {
    const files = await this.engineFiles(checkpoint)
    await this.disk.remove(directory)
    for (const folder of new Set(files.map(({path}) => dirname(join(directory, path))))) {
      await this.disk.makeDirectory(folder)
    }
    for (const {path} of files) {
      const from = join(engineDirectoryOf(checkpoint), path)
      await this.disk.link(from, join(directory, path)).catch((thrown: NodeJS.ErrnoException) => {
        throw thrown.code === 'ENOENT' ? dataCorrupt(`${from} is damaged: it is missing`) : thrown
      })
    }
    return files
  }

  /** Errors: DATA_CORRUPT if `found`, the list of the engine's files, does not match the checksums. */
  async assertIntact(checkpoint: Located, found: readonly FileSummary[]): Promise<void> {
    const path = firstDifference((await this.#stored(checkpoint)).files ?? found, found)
    if (path !== null) throw changedFile(join(engineDirectoryOf(checkpoint), path))
  }

  /** Reads the files and compares them with their checksums, if the checkpoint has any. Errors: DATA_CORRUPT, DATA_TOO_NEW. */
  async verify(checkpoint: Located): Promise<{readonly bytes: number; readonly isChecked: boolean}> {
    const {files} = await this.#stored(checkpoint)
    for (const file of files ?? []) await assertUnchanged(this.disk, engineDirectoryOf(checkpoint), file)
    const found = files ?? (await this.engineFiles(checkpoint))
    return {bytes: found.reduce((sum, {bytes}) => sum + bytes, 0), isChecked: files !== undefined}
  }

  /**
   * Removes the checkpoint from the list, durably: if it reappeared after a crash, it would be accepted as soon as the
   * log has grown past its index. Its files stay under another name until the next `prune`.
   */
  quarantine({directory}: Located): Promise<void> {
    return this.#naming.run(async () => {
      if (await this.#vacate(directory, 'broken')) await this.disk.syncDirectory(this.directory)
    })
  }

  /** Removes all but the newest `count` checkpoints; none may be under way. Returns the index after which the log must be kept. */
  prune({newest, count, isLogComplete}: Pruning): Promise<number> {
    return this.#naming.run(async () => {
      const own = (await this.list()).filter(({appliedIndex}) => appliedIndex <= newest)
      const kept = own.slice(0, count).map(({appliedIndex}) => appliedIndex)
      const names = new Set([...kept, ...(isLogComplete ? [0] : [])].map(String))
      for (const name of await this.disk.list(this.directory)) {
        const isComing = /^\d+(?:\.incoming)?$/.test(name) && Number.parseInt(name, 10) > newest
        if (names.has(name) || isComing || this.#readers.has(name)) continue
        await this.failpoints.hit('checkpoint.prune.before')
        await this.disk.remove(join(this.directory, name))
        await this.failpoints.hit('checkpoint.prune.after')
      }
      return kept[count - 1] ?? 0
    })
  }

  #at(appliedIndex: number): Checkpoint {
    return {appliedIndex, directory: join(this.directory, String(appliedIndex))}
  }

  async #stored({directory}: Located): Promise<StoredImage> {
    const image = await readSealed<StoredImage>(this.disk, join(directory, imageName))
    if (image === null) throw dataCorrupt(`${directory} is damaged: ${imageName} is missing`)
    return image
  }

  #sync(directory: string): Promise<void> {
    return this.disk.syncTree(directory).catch((cause: unknown) => {
      throw new SyncFailed(directory, cause)
    })
  }

  /**
   * Renames an existing directory before it is removed: deleting it in place would leave a partial checkpoint under its
   * name for a while. Returns whether it existed.
   */
  async #vacate(directory: string, suffix: 'replaced' | 'broken'): Promise<boolean> {
    if (!(await this.disk.exists(directory))) return false
    await this.disk.remove(`${directory}.${suffix}`)
    await this.disk.rename(directory, `${directory}.${suffix}`)
    return true
  }
}
