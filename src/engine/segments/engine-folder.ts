/** The directory in which an engine works: it names new files, opens files, and removes those that nobody holds any more. */
import {join} from 'node:path'
import type {Disk} from '../../env/disk.js'
import type {FileSummary} from '../../env/files/file-summary.js'
import {BlockFile} from '../files/block-file.js'
import type {EngineRuntime} from '../runtime/runtime.js'
import {ReferenceCounted} from './reference-counted.js'

export interface FilePlace {
  readonly folder: string
  readonly name: string
}

export class EngineFolder {
  /** While it is set, a file that is freed was not replaced: the engine is being opened or closed. */
  keepsFiles = true
  readonly #closing = new Set<Promise<void>>()

  constructor(
    readonly runtime: EngineRuntime,
    readonly path: string,
    public nextFile: number,
  ) {}

  get disk(): Disk {
    return this.runtime.here.disk
  }

  /**
   * Names a new file for `write`. If that fails, it removes all files that begin with the name, because a thread that was
   * lost could not.
   */
  async create<T>(extension: 'segment' | 'vectors' | 'text', write: (place: FilePlace) => Promise<T>): Promise<T> {
    const {disk, path: folder} = this
    const name = `${this.nextFile++}.${extension}`
    try {
      return await write({folder, name})
    } catch (thrown) {
      const left = (await disk.list(folder).catch(() => [])).filter((file) => file.startsWith(name))
      await Promise.allSettled(left.map((file) => disk.remove(join(folder, file))))
      throw thrown
    }
  }

  /** Opens a file together with the reader of its content. */
  async open<Reader extends object>(
    summary: FileSummary,
    read: (file: BlockFile) => Promise<Reader>,
    freeReader: (reader: Reader) => void = () => {},
  ): Promise<HeldFile<Reader>> {
    let file: BlockFile | null = null
    try {
      file = await BlockFile.open(this.disk, this.path, summary)
      const reader = await read(file)
      return new HeldFile(file, reader, () => {
        freeReader(reader)
        this.#discard(summary, file)
      })
    } catch (thrown) {
      this.#discard(summary, file)
      throw thrown
    }
  }

  /** Resolves when all files that were freed are closed. */
  async settled(): Promise<void> {
    await Promise.all(this.#closing)
  }

  /** A file that cannot be removed only takes space until the next start, which makes the directory anew. */
  #discard({path}: FileSummary, file: BlockFile | null): void {
    const steps = [file?.close(), this.keepsFiles ? null : this.disk.remove(join(this.path, path))]
    const closing = Promise.allSettled(steps).then(() => void this.#closing.delete(closing))
    this.#closing.add(closing)
  }
}

export class HeldFile<Reader> extends ReferenceCounted {
  constructor(
    readonly file: BlockFile,
    readonly reader: Reader,
    protected readonly free: () => void,
  ) {
    super()
  }
}
