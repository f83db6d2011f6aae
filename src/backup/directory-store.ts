import {Buffer} from 'node:buffer'
import {dirname, join} from 'node:path'
import type {DirectoryStorage} from '../entity/backup.js'
import {readBytesAt, withFile, writeSynced} from '../env/disk.js'
import type {Env} from '../env/env.js'
import {CodedError, paramError} from '../errors/coded-error.js'
import {changedObject} from './block-store.js'
import type {ObjectStore} from './object-calls.js'

/** Objects as files below a directory. Several servers may write the same one at the same time. */
export class DirectoryStore implements ObjectStore {
  readonly place: string

  constructor(
    {path}: DirectoryStorage,
    private readonly env: Pick<Env, 'disk' | 'random'>,
  ) {
    this.place = path
  }

  read(key: string): Promise<Uint8Array | null> {
    const blame = (thrown: NodeJS.ErrnoException) => {
      throw thrown.code === 'EISDIR' ? changedObject(this, key) : thrown
    }
    return this.#run(() => this.env.disk.readFile(this.#path(key)).catch(blame))
  }

  readPart(key: string, from: number, bytes: number): Promise<Uint8Array | null> {
    return this.#run(async () => {
      const path = this.#path(key)
      if (!(await this.env.disk.exists(path))) return null
      return withFile(this.env.disk, path, {readOnly: true}, (file) => readBytesAt(file, from, bytes))
    })
  }

  async write(key: string, content: Uint8Array): Promise<void> {
    await this.#run(async () => {
      const {disk, random} = this.env
      const path = this.#path(key)
      await disk.makeDirectory(dirname(path))
      const unfinished = `${path}.${random.below(2 ** 40)}.tmp`
      try {
        await writeSynced(disk, unfinished, content)
        await disk.rename(unfinished, path)
      } catch (thrown) {
        await disk.remove(unfinished).catch(() => {})
        throw thrown
      }
      await disk.syncDirectory(dirname(path))
    })
  }

  async holds(key: string, content: Uint8Array): Promise<boolean> {
    const stored = await this.read(key)
    return stored !== null && Buffer.compare(stored, content) === 0
  }

  size(key: string): Promise<number | null> {
    return this.#run(async () => (await this.env.disk.stat(this.#path(key)))?.bytes ?? null)
  }

  /** Includes the unfinished files of writers that died. */
  async keys(prefix: string): Promise<string[]> {
    const found = await this.#run(() => this.env.disk.files(this.#path(prefix)))
    return found.map((path) => `${prefix}${path}`)
  }

  names(prefix: string): Promise<string[]> {
    return this.#run(() => this.env.disk.list(this.#path(prefix)))
  }

  async remove(key: string): Promise<void> {
    await this.#run(async () => {
      const path = this.#path(key)
      if (!(await this.env.disk.exists(path))) return
      await this.env.disk.remove(path)
      await this.env.disk.syncDirectory(dirname(path))
    })
  }

  async removeEmpty(prefix: string): Promise<void> {
    if ((await this.keys(prefix)).length === 0) await this.remove(prefix.slice(0, -1))
  }

  #path(key: string): string {
    return join(this.place, key)
  }

  async #run<T>(task: () => Promise<T>): Promise<T> {
    try {
      return await task()
    } catch (thrown) {
      if (thrown instanceof CodedError) throw thrown
      const {code = '', message} = thrown as NodeJS.ErrnoException
      if (['EACCES', 'EPERM', 'EROFS', 'ENOTDIR', 'EISDIR', 'EEXIST', 'ELOOP'].includes(code))
        throw paramError(`the directory ${this.place} cannot be used for backups: ${message}`, {cause: thrown})
      throw new CodedError('SERVICE_UNAVAILABLE', `${this.place}: ${message}`, {retryable: true, cause: thrown})
    }
  }
}
