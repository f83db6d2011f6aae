/**
 * A partition's checkpoints: images of its state, from which the log is replayed.
 *
 *     checkpoints/<applied index>/state.json   the image, and checksums of the engine's files; written last, before the
 *                                              directory gets its final name
 *     checkpoints/<applied index>/engine/      the engine's files; absent if the engine was empty (index 0)
 *
 * A checkpoint is complete and durable once it has its final name. It is never opened itself: it is copied, and the
 * copy is opened if its checksums match.
 * The two newest checkpoints are kept, together with the log after the older one, so that a damaged image only costs a
 * longer replay.
 */
import {join} from 'node:path'
import type {Disk} from '../env/disk.js'
import type {Env} from '../env/env.js'
import type {Failpoints} from '../env/failpoints.js'
import {type FileSummary, fileSummaries, firstDifference} from '../env/file-summary.js'
import {readSealed, writeSealed} from '../env/sealed-file.js'
import {CodedError} from '../errors/coded-error.js'
import type {SavedImage} from './partition-state-machine.js'
import {assertDiskRoom} from './resources.js'

const checkpointsKept = 2

export interface Checkpoint {
  readonly appliedIndex: number
  readonly directory: string
}

/** Images of earlier versions have no checksums. */
interface StoredImage extends SavedImage {
  readonly files?: readonly FileSummary[]
}

export class Checkpoints {
  /** The number of readers of each checkpoint, by its name. */
  readonly #readers = new Map<string, number>()

  private readonly disk: Disk
  private readonly failpoints: Failpoints

  constructor(
    {disk, failpoints}: Pick<Env, 'disk' | 'failpoints'>,
    readonly directory: string,
  ) {
    this.disk = disk
    this.failpoints = failpoints
  }

  /** Returns the finished checkpoints, newest first. Unfinished ones have other names. */
  async list(): Promise<Checkpoint[]> {
    const names = (await this.disk.list(this.directory)).filter((name) => /^\d+$/.test(name))
    return names
      .map((name) => ({appliedIndex: Number(name), directory: join(this.directory, name)}))
      .sort((a, b) => b.appliedIndex - a.appliedIndex)
  }

  /**
   * Writes the engine's files with `writeEngine`; the caller must prevent changes while that runs. The returned function
   * makes the checkpoint durable and gives it its final name; changes may continue meanwhile.
   */
  async begin(
    image: SavedImage,
    writeEngine: (directory: string) => Promise<void>,
  ): Promise<() => Promise<Checkpoint>> {
    const unfinished = join(this.directory, `${image.appliedIndex}.unfinished`)
    await this.disk.remove(unfinished)
    await this.disk.makeDirectory(unfinished)
    const engine = join(unfinished, 'engine')
    // After a full disk the partial files are removed, so that they do not keep the disk full.
    const giveUp = async (thrown: unknown) => {
      await this.disk.remove(unfinished)
      throw thrown
    }
    try {
      await this.failpoints.hit('checkpoint.before')
      await writeEngine(engine)
      await this.failpoints.hit('checkpoint.engine.after')
    } catch (thrown) {
      await giveUp(thrown)
    }
    return async () => {
      if (await this.disk.exists(engine)) await this.disk.syncTree(engine).catch(giveUp)
      const files = await fileSummaries(this.disk, engine)
      await writeSealed(this.disk, join(unfinished, 'state.json'), {...image, files} satisfies StoredImage)
      await this.failpoints.hit('checkpoint.image.after')
      const directory = join(this.directory, String(image.appliedIndex))
      // A checkpoint of the same index may exist from before an index build. It has the same documents, so it stays while
      // it is read, for example by a backup.
      if (this.#readers.get(String(image.appliedIndex)) && (await this.disk.exists(directory))) {
        await this.disk.remove(unfinished)
        return {appliedIndex: image.appliedIndex, directory}
      }
      await this.#vacate(directory)
      await this.failpoints.hit('checkpoint.replace.after')
      await this.disk.rename(unfinished, directory)
      await this.failpoints.hit('checkpoint.rename.after')
      await this.disk.syncDirectory(this.directory)
      await this.failpoints.hit('checkpoint.after')
      return {appliedIndex: image.appliedIndex, directory}
    }
  }

  /**
   * Puts back the newest checkpoint if a crash came while another one of the same index was taking its place. It may be the
   * only one. No checkpoint may be under way.
   */
  async recover(): Promise<void> {
    const names = await this.disk.list(this.directory)
    const indexes = names.filter((name) => /^\d+(?:\.replaced)?$/.test(name)).map((name) => Number.parseInt(name, 10))
    const newest = String(Math.max(...indexes))
    if (!names.includes(`${newest}.replaced`) || names.includes(newest) || names.includes(`${newest}.broken`)) return
    await this.disk.rename(join(this.directory, `${newest}.replaced`), join(this.directory, newest))
    await this.disk.syncDirectory(this.directory)
  }

  /** Errors: PARTITION_RESOURCE_EXHAUSTED if the disk has no room for another image of this size. */
  assertRoom(bytes: number): Promise<void> {
    return assertDiskRoom(this.disk, this.directory, bytes)
  }

  /**
   * Returns the directory for a checkpoint that is being fetched from another server; it does not count until it is
   * adopted.
   */
  incoming(appliedIndex: number): string {
    return join(this.directory, `${appliedIndex}.incoming`)
  }

  /** Makes a completely fetched checkpoint the newest one of this partition. */
  async adopt(appliedIndex: number): Promise<void> {
    const directory = this.incoming(appliedIndex)
    await this.failpoints.hit('snapshot.adopt.before')
    await this.disk.syncTree(directory)
    await this.failpoints.hit('snapshot.adopt.synced')
    const target = join(this.directory, String(appliedIndex))
    await this.disk.makeDirectory(this.directory)
    await this.#vacate(target)
    await this.disk.rename(directory, target)
    await this.disk.syncDirectory(this.directory)
    await this.failpoints.hit('snapshot.adopt.after')
  }

  /**
   * Runs `read` on a checkpoint and prevents its removal meanwhile. Errors: PARTITION_NOT_EXIST if it does not exist.
   */
  async whileKept<T>(appliedIndex: number, read: (checkpoint: Checkpoint) => Promise<T>): Promise<T> {
    const checkpoint = (await this.list()).find((kept) => kept.appliedIndex === appliedIndex)
    if (checkpoint === undefined) {
      throw new CodedError('PARTITION_NOT_EXIST', `checkpoint ${appliedIndex} does not exist in ${this.directory}`)
    }
    const name = String(appliedIndex)
    this.#readers.set(name, (this.#readers.get(name) ?? 0) + 1)
    try {
      return await read(checkpoint)
    } finally {
      this.#readers.set(name, (this.#readers.get(name) ?? 1) - 1)
    }
  }

  /** Errors: DATA_CORRUPT, DATA_TOO_NEW. */
  async image(checkpoint: Checkpoint): Promise<SavedImage> {
    const {files: _, ...image} = await this.#stored(checkpoint)
    return image
  }

  /**
   * Copies the engine's files to `directory` and replaces what was there. The directory does not exist afterwards if
   * the engine was empty. Errors: DATA_CORRUPT if the copy does not match the checksums; PARTITION_RESOURCE_EXHAUSTED.
   */
  async copyEngine(checkpoint: Checkpoint, directory: string): Promise<void> {
    const {files} = await this.#stored(checkpoint)
    await this.disk.remove(directory)
    const engine = join(checkpoint.directory, 'engine')
    const exists = await this.disk.exists(engine)
    if (exists) {
      await this.assertRoom((files ?? []).reduce((sum, {bytes}) => sum + bytes, 0))
      await this.disk.copyTree(engine, directory)
    }
    if (files !== undefined) assertSame(checkpoint, files, await fileSummaries(this.disk, directory))
  }

  /** Errors: DATA_CORRUPT if `found`, the list of all files of the checkpoint, does not match the checksums. */
  async assertIntact(checkpoint: Pick<Checkpoint, 'directory'>, found: readonly FileSummary[]): Promise<void> {
    const {files} = await this.#stored(checkpoint)
    const prefix = 'engine/'
    const engine = found.filter(({path}) => path.startsWith(prefix))
    const below = engine.map((file) => ({...file, path: file.path.slice(prefix.length)}))
    if (files !== undefined) assertSame(checkpoint, files, below)
  }

  /** Compares the files with their checksums, if the checkpoint has any. Errors: DATA_CORRUPT, DATA_TOO_NEW. */
  async verify(checkpoint: Checkpoint): Promise<{readonly bytes: number; readonly isChecked: boolean}> {
    const {files} = await this.#stored(checkpoint)
    const found = await fileSummaries(this.disk, join(checkpoint.directory, 'engine'))
    if (files !== undefined) assertSame(checkpoint, files, found)
    return {bytes: found.reduce((sum, {bytes}) => sum + bytes, 0), isChecked: files !== undefined}
  }

  async #stored({directory}: Pick<Checkpoint, 'directory'>): Promise<StoredImage> {
    const image = await readSealed<StoredImage>(this.disk, join(directory, 'state.json'))
    if (image === null) throw new CodedError('DATA_CORRUPT', `${directory} is damaged: state.json is missing`)
    return image
  }

  /**
   * Removes the checkpoint from the list, durably: if it reappeared after a crash, it would be accepted as soon as the
   * log has grown past its index. Its files stay under another name until the next `prune`.
   */
  async quarantine({directory}: Checkpoint): Promise<void> {
    await this.disk.remove(`${directory}.broken`)
    await this.disk.rename(directory, `${directory}.broken`)
    await this.disk.syncDirectory(this.directory)
  }

  /**
   * Renames an existing directory before it is removed: deleting it in place would leave a partial checkpoint under its
   * name for a while.
   */
  async #vacate(directory: string): Promise<void> {
    if (!(await this.disk.exists(directory))) return
    await this.disk.remove(`${directory}.replaced`)
    await this.disk.rename(directory, `${directory}.replaced`)
  }

  /** Removes all checkpoints except the newest `count`; returns the index after which the log must be kept. */
  async prune(count = checkpointsKept): Promise<number> {
    const all = await this.list()
    const kept = all.slice(0, count)
    const names = new Set(kept.map(({appliedIndex}) => String(appliedIndex)))
    const newest = kept[0]?.appliedIndex ?? 0
    for (const name of await this.disk.list(this.directory)) {
      const isIncoming = name.endsWith('.incoming') && Number.parseInt(name, 10) > newest
      if (names.has(name) || isIncoming || this.#readers.get(name)) continue
      await this.failpoints.hit('checkpoint.prune.before')
      await this.disk.remove(join(this.directory, name))
      await this.failpoints.hit('checkpoint.prune.after')
    }
    return kept.length < count ? 0 : (kept.at(-1)?.appliedIndex ?? 0)
  }
}

function assertSame(
  {directory}: Pick<Checkpoint, 'directory'>,
  expected: readonly FileSummary[],
  found: readonly FileSummary[],
): void {
  const path = firstDifference(expected, found)
  if (path !== null)
    throw new CodedError(
      'DATA_CORRUPT',
      `${directory}/engine/${path} is damaged: its content has changed since it was written`,
    )
}
