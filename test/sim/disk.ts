/**
 * The disk of a host: `SimDisk` with delays, a limited size and faults. It outlives the processes that use it. If the
 * process of a call has ended, the call does nothing and never returns.
 */

import type {Disk, DiskFile} from '../../src/env/disk.js'
import type {DirectoryLock} from '../../src/env/process/directory-lock.js'
import {CodedError} from '../../src/errors/coded-error.js'
import {SimDisk, type Tear} from '../harness/sim-disk.js'
import type {Prng} from './prng.js'
import type {Process} from './process.js'

const totalBytes = 2 ** 40
const nearlyFullFreeBytes = totalBytes / 200
const noticeMs = 500

export const sharedDirectory = '/shared'

/** A host's disk, with another one mounted at `sharedDirectory`. */
export function mounted(own: Disk, shared: Disk): Disk {
  const calls = Object.keys(own).map((name) => {
    const call = (...given: unknown[]) => {
      const disk = String(given[0]).startsWith(sharedDirectory) ? shared : own
      return Reflect.apply(Reflect.get(disk, name), disk, given)
    }
    return [name, call]
  })
  return Object.fromEntries(calls)
}

export class HostDisk {
  /** The mean delay that faults add to every call. */
  slowUs = 0
  #content: SimDisk
  /** The number of faults that keep the disk full. */
  #full = 0
  /** The number of faults that keep the disk nearly full, and the time when the first of them started. */
  #nearlyFull = 0
  #nearlyFullSinceMs = 0
  #failsNextSync = false
  readonly #waits = new Set<{readonly process: Process; readonly done: () => void}>()
  readonly #locks = new Map<string, Process>()

  constructor(
    private readonly random: Prng,
    private readonly meanUs: number,
    /** The share of the unsynced writes that a power failure damages. */
    private readonly crashFaultShare: number,
  ) {
    this.#content = new SimDisk(random.fork('content'))
  }

  /** What is stored, without delays and faults. */
  get content(): Disk {
    return this.#content
  }

  get isFull(): boolean {
    return this.#full > 0
  }

  addFullFault(): void {
    this.#full += 1
  }

  removeFullFault(): void {
    this.#full -= 1
  }

  addNearlyFullFault(nowMs: number): void {
    if (this.#nearlyFull === 0) this.#nearlyFullSinceMs = nowMs
    this.#nearlyFull += 1
  }

  removeNearlyFullFault(): void {
    this.#nearlyFull -= 1
  }

  /** A server may write to its engines until it has had time to notice that the disk is nearly full. */
  mayWriteEngines(nowMs: number): boolean {
    return this.#nearlyFull === 0 || nowMs - this.#nearlyFullSinceMs < noticeMs
  }

  /** Reschedules the waiting calls with the normal delay of the disk. */
  applyCurrentDelays(): void {
    for (const {process, done} of this.#waits) process.after(this.random.exponential(this.meanUs), 'disk', done)
  }

  failNextSync(): void {
    this.#failsNextSync = true
  }

  /** Unsynced writes may survive, disappear or be damaged. */
  losePower(tear: Tear): void {
    this.#content = this.#content.afterCrash(null, this.crashFaultShare, tear)
    this.#waits.clear()
    this.#failsNextSync = false
  }

  erase(): void {
    this.#content = new SimDisk(this.random.fork('content'))
  }

  /** Flips bits in one stored file. Returns the path of the file, or null if there is no suitable one. */
  async flipBits(bits: number): Promise<string | null> {
    const files = (await this.#content.files('/')).map((path) => `/${path}`)
    const candidates: string[] = []
    for (const path of files) {
      const isData = /\.wal$|\/engine\/|state\.json$/.test(path)
      if (isData && ((await this.#content.readFile(path))?.length ?? 0) > 0) candidates.push(path)
    }
    if (candidates.length === 0) return null
    const path = this.random.pick(candidates)
    this.flipBitsIn(path, bits)
    return path
  }

  flipBitsIn(path: string, bits: number): void {
    this.#content.damage(path, (bytes) => {
      for (let bit = 0; bit < bits; bit++) {
        const at = this.random.below(bytes.length)
        bytes[at] = (bytes[at] ?? 0) ^ (1 << this.random.below(8))
      }
      return bytes
    })
  }

  /** The disk as one process uses it. */
  of(process: Process): Disk {
    /** The operating system answers some calls from memory, which is fast. Other calls must wait for the device. */
    const fromMemory = async <T>(call: () => Promise<T>): Promise<T> => {
      if (!process.isAlive) return new Promise(() => {})
      if (this.slowUs > 0) await this.#wait(process, this.random.exponential(this.slowUs))
      return call()
    }
    const fromDevice = async <T>(call: () => Promise<T>): Promise<T> => {
      if (!process.isAlive) return new Promise(() => {})
      await this.#wait(process, this.random.exponential(this.meanUs) + this.random.exponential(this.slowUs))
      return call()
    }
    const allocating = <T>(call: () => Promise<T>): Promise<T> =>
      fromMemory(() => {
        if (this.isFull) this.#content.failNext('ENOSPC')
        return call()
      })
    const syncing = <T>(call: () => Promise<T>): Promise<T> =>
      fromDevice(() => {
        if (this.#failsNextSync) this.#content.failNext('EIO')
        this.#failsNextSync = false
        return call()
      })
    const file = (inner: DiskFile): DiskFile => ({
      descriptor: inner.descriptor,
      read: (target, position) => fromMemory(() => inner.read(target, position)),
      write: (bytes, position) => allocating(() => inner.write(bytes, position)),
      sync: () => syncing(() => inner.sync()),
      truncate: (bytes) => fromMemory(() => inner.truncate(bytes)),
      size: () => fromMemory(() => inner.size()),
      close: () => inner.close(),
    })
    return {
      open: (path, options) =>
        fromMemory(async () => {
          const isNew = options?.create === true && !(await this.#content.exists(path))
          if (isNew && this.isFull) this.#content.failNext('ENOSPC')
          return file(await this.#content.open(path, options))
        }),
      readNow: (descriptor, target, position) => this.#content.readNow(descriptor, target, position),
      readFile: (path) => fromMemory(() => this.#content.readFile(path)),
      list: (path) => fromMemory(() => this.#content.list(path)),
      files: (path) => fromMemory(() => this.#content.files(path)),
      makeDirectory: (path) => fromDevice(() => this.#content.makeDirectory(path)),
      rename: (from, to) => fromMemory(() => this.#content.rename(from, to)),
      link: (from, to) => fromMemory(() => this.#content.link(from, to)),
      remove: (path) => fromMemory(() => this.#content.remove(path)),
      exists: (path) => fromMemory(() => this.#content.exists(path)),
      stat: (path) => fromMemory(() => this.#content.stat(path)),
      copyTree: (from, to) => allocating(() => this.#content.copyTree(from, to)),
      syncTree: (path) => syncing(() => this.#content.syncTree(path)),
      syncDirectory: (path) => syncing(() => this.#content.syncDirectory(path)),
      space: () => fromMemory(async () => ({totalBytes, freeBytes: this.#freeBytes})),
      openFiles: () => null,
      lock: (path) => fromDevice(() => this.#lock(process, path)),
    }
  }

  get #freeBytes(): number {
    if (this.isFull) return 0
    return this.#nearlyFull > 0 ? nearlyFullFreeBytes : totalBytes / 2
  }

  /** A lock ends when its process ends. */
  async #lock(process: Process, path: string): Promise<DirectoryLock> {
    if (this.#locks.get(path)?.isAlive) throw new CodedError('DATA_DIR_LOCKED', path)
    await this.#content.makeDirectory(path)
    this.#locks.set(path, process)
    return {release: async () => void this.#locks.delete(path)}
  }

  #wait(process: Process, us: number): Promise<void> {
    return new Promise((resolve) => {
      const wait = {process, done: () => this.#waits.delete(wait) && resolve()}
      this.#waits.add(wait)
      process.after(us, 'disk', wait.done)
    })
  }
}
