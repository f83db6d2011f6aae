/**
 * The disk as this program's durable code sees it. A crash can happen before, during or after each of these calls.
 *
 * A write is durable after the file's `sync`; a create, rename or remove after `syncDirectory` of its directory.
 */
import {constants, readdirSync, readFileSync, readSync} from 'node:fs'
import {copyFile, cp, type FileHandle, link, open, readdir, readFile, rename, rm, stat, statfs} from 'node:fs/promises'
import {join} from 'node:path'
import {makeDirectory} from './files/make-directory.js'
import {syncPath} from './files/sync-path.js'
import type {DirectoryLock} from './process/directory-lock.js'

export interface DiskFile {
  /** The file descriptor for `Disk.readNow`, on any thread. */
  readonly descriptor: number
  /**
   * Reads from `position` into `target` and returns the number of bytes, which is lower than the length of `target`
   * only at the end of the file.
   */
  read(target: Uint8Array, position: number): Promise<number>
  /** Writes all of `bytes` at `position`. */
  write(bytes: Uint8Array, position: number): Promise<void>
  /**
   * Calls fdatasync. A failure must not be retried, because the kernel has dropped the dirty pages; the caller stops
   * the process.
   */
  sync(): Promise<void>
  truncate(bytes: number): Promise<void>
  size(): Promise<number>
  close(): Promise<void>
}

/** The number of open file descriptors of this process, and their limit. */
export interface OpenFiles {
  readonly open: number
  readonly limit: number
}

export interface FileFacts {
  readonly bytes: number
  /** The same for all hard links of one file. */
  readonly inode: string
  readonly modifiedMs: number
}

type OpenOptions = {readonly create?: boolean; readonly readOnly?: boolean}

export interface Disk {
  /**
   * Opens a file for reading and writing, and creates it if `create` is set. `readOnly` also works without write
   * permission.
   */
  open(path: string, options?: OpenOptions): Promise<DiskFile>
  /** Like `DiskFile.read`, but synchronous. Meant for short reads, which take a twentieth of the time this way. */
  readNow(descriptor: number, target: Uint8Array, position: number): number
  /** Returns the whole file, or null if it does not exist. */
  readFile(path: string): Promise<Uint8Array | null>
  /** Returns the sorted names in the directory; none if it does not exist. */
  list(directory: string): Promise<string[]>
  /** Returns the sorted relative paths of all files in and below the directory; none if it does not exist. */
  files(directory: string): Promise<string[]>
  /** Creates the directory and its parents durably; existing ones are kept. */
  makeDirectory(path: string): Promise<void>
  rename(from: string, to: string): Promise<void>
  /** Hard-links an immutable file to a new path, or copies it if the file system has no hard links. Not durable. */
  link(from: string, to: string): Promise<void>
  /** Removes a file or a whole directory; does nothing if it does not exist. */
  remove(path: string): Promise<void>
  exists(path: string): Promise<boolean>
  /** Returns null if the file does not exist. */
  stat(path: string): Promise<FileFacts | null>
  /** Copies a directory with its whole content, not durably; shares blocks if the file system supports it. */
  copyTree(from: string, to: string): Promise<void>
  /** Makes the directory and everything in it durable. */
  syncTree(directory: string): Promise<void>
  syncDirectory(path: string): Promise<void>
  space(path: string): Promise<{totalBytes: number; freeBytes: number; device?: number}>
  /** Returns this process's file descriptor usage; null if the system does not report it, or if the disk is simulated. */
  openFiles(): OpenFiles | null
  /** Locks the directory against all other processes, and creates it if necessary. Throws DATA_DIR_LOCKED. */
  lock(directory: string): Promise<DirectoryLock>
}

/** The error codes of file systems that cannot hard-link the two paths. */
const withoutLinks = ['EPERM', 'ENOTSUP', 'ENOSYS', 'EXDEV', 'EMLINK']

/** Node.js ends the process if it collects an open `FileHandle`. A file that an error path forgets must not stop a server. */
const leakedFiles = new FinalizationRegistry<{handle: FileHandle; path: string}>(({handle, path}) => {
  process.emitWarning(`${path} was left open, and is closed now`)
  handle.close().catch(() => {})
})

export const systemDisk: Disk = {
  async open(path, options = {}) {
    const access = options.readOnly ? constants.O_RDONLY : constants.O_RDWR
    const own = {handle: await open(path, options.create ? access | constants.O_CREAT : access)}
    leakedFiles.register(own, {handle: own.handle, path}, own)
    return {
      descriptor: own.handle.fd,
      async read(target, position) {
        let done = 0
        while (done < target.length) {
          const {bytesRead} = await own.handle.read(target, done, target.length - done, position + done)
          if (bytesRead === 0) break
          done += bytesRead
        }
        return done
      },
      async write(bytes, position) {
        let done = 0
        while (done < bytes.length) {
          const {bytesWritten} = await own.handle.write(bytes, done, bytes.length - done, position + done)
          done += bytesWritten
        }
      },
      sync: () => own.handle.datasync(),
      truncate: (bytes) => own.handle.truncate(bytes),
      size: async () => (await own.handle.stat()).size,
      close() {
        leakedFiles.unregister(own)
        return own.handle.close()
      },
    }
  },
  readNow(descriptor, target, position) {
    let done = 0
    while (done < target.length) {
      const bytesRead = readSync(descriptor, target, done, target.length - done, position + done)
      if (bytesRead === 0) break
      done += bytesRead
    }
    return done
  },
  readFile: (path) => readFile(path).catch(nullIfMissing),
  list: async (directory) => ((await readdir(directory).catch(nullIfMissing)) ?? []).sort(),
  files: filesBelow,
  makeDirectory,
  rename: (from, to) => rename(from, to),
  link: (from, to) =>
    link(from, to).catch((thrown: NodeJS.ErrnoException) => {
      if (!withoutLinks.includes(thrown.code ?? '')) throw thrown
      return copyFile(from, to, constants.COPYFILE_EXCL | constants.COPYFILE_FICLONE)
    }),
  remove: (path) => rm(path, {recursive: true, force: true}),
  exists: async (path) => (await stat(path).catch(nullIfMissing)) !== null,
  async stat(path) {
    const found = await stat(path, {bigint: true}).catch(nullIfMissing)
    return found && {bytes: Number(found.size), inode: `${found.dev} ${found.ino}`, modifiedMs: Number(found.mtimeMs)}
  },
  copyTree: (from, to) => cp(from, to, {recursive: true, mode: constants.COPYFILE_FICLONE}),
  syncTree,
  syncDirectory: syncPath,
  async space(path) {
    const [{blocks, bavail, bsize}, {dev}] = await Promise.all([statfs(path), stat(path)])
    return {totalBytes: blocks * bsize, freeBytes: bavail * bsize, device: dev}
  },
  openFiles() {
    try {
      const limit = /^Max open files +(\d+)/m.exec(readFileSync('/proc/self/limits', 'utf8'))?.[1]
      return limit === undefined ? null : {open: readdirSync('/proc/self/fd').length, limit: Number(limit)}
    } catch {
      // The system has no /proc.
      return null
    }
  },
  lock: async (directory) => (await import('./process/directory-lock.js')).lockDirectory(directory),
}

/** Node's recursive `readdir` fails as a whole if one folder is removed meanwhile. */
async function filesBelow(directory: string): Promise<string[]> {
  const found: string[] = []
  for (const entry of (await readdir(directory, {withFileTypes: true}).catch(nullIfMissing)) ?? []) {
    if (entry.isFile()) found.push(entry.name)
    if (!entry.isDirectory()) continue
    for (const path of await filesBelow(join(directory, entry.name))) found.push(join(entry.name, path))
  }
  return found.sort()
}

async function syncTree(directory: string): Promise<void> {
  for (const entry of await readdir(directory, {withFileTypes: true})) {
    const path = join(directory, entry.name)
    if (entry.isDirectory()) await syncTree(path)
    else if (entry.isFile()) await syncPath(path)
  }
  await syncPath(directory)
}

/** A path that leads through a file counts as missing, and so does a file in /proc whose process ends meanwhile (ESRCH). */
export function nullIfMissing(thrown: unknown): null {
  if (['ENOENT', 'ENOTDIR', 'ESRCH'].includes((thrown as NodeJS.ErrnoException).code ?? '')) return null
  throw thrown
}

/** Opens the file for `use`, and closes it afterwards. */
export async function withFile<T>(
  disk: Disk,
  path: string,
  options: OpenOptions,
  use: (file: DiskFile) => Promise<T>,
): Promise<T> {
  const file = await disk.open(path, options)
  return use(file).finally(() => file.close())
}

/** The result is shorter than `count` only at the end of the file. */
export async function readBytesAt(file: DiskFile, position: number, count: number): Promise<Buffer> {
  const target = Buffer.allocUnsafeSlow(count)
  return target.subarray(0, await file.read(target, position))
}

/** Creates a file with this content and fsyncs it, but not its directory. */
export async function writeSynced(disk: Disk, path: string, content: Uint8Array): Promise<void> {
  await withFile(disk, path, {create: true}, async (file) => {
    await file.write(content, 0)
    await file.sync()
  })
}

/** Replaces the file at `path`. After a crash it has either the old or the new content; durable on return. */
export async function writeFileAtomic(disk: Disk, path: string, content: Uint8Array): Promise<void> {
  const temporary = `${path}.tmp`
  await disk.remove(temporary)
  await writeSynced(disk, temporary, content)
  await disk.rename(temporary, path)
  await disk.syncDirectory(join(path, '..'))
}

/**
 * Returns the size of all files in and below the directory. A file with several hard links counts once, and not at all if
 * its inode is in `counted`, to which the others are added. A file that is removed meanwhile counts as empty.
 */
export async function bytesBelow(disk: Disk, directory: string, counted = new Set<string>()): Promise<number> {
  let bytes = 0
  for (const name of await disk.files(directory)) {
    const file = await disk.stat(join(directory, name))
    if (file === null || counted.has(file.inode)) continue
    counted.add(file.inode)
    bytes += file.bytes
  }
  return bytes
}

/** Whether a write has failed because the disk or the user's quota is full. */
export function isDiskFull(thrown: unknown): boolean {
  const {code} = Object(thrown) as {code?: unknown}
  return code === 'ENOSPC' || code === 'EDQUOT'
}
