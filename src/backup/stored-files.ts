/** Stores the files of a directory as blocks, and writes them back. Neither holds more than a few blocks in memory. */
import {dirname, join} from 'node:path'
import type {StoredFile} from '../entity/backup.js'
import {type Disk, readBytesAt, withFile} from '../env/disk.js'
import {crc32} from '../env/files/crc32.js'
import {inside} from '../env/files/inside.js'
import {RunningTasks} from '../env/tasks/running-tasks.js'
import {dataCorrupt} from '../errors/coded-error.js'
import type {BlockStore, BlockWrite} from './block-store.js'

const blockBytes = 8 * 1024 * 1024
/** The most blocks of one directory that are on their way at once. */
export const inFlightMax = 4

export type FilesWrite = BlockWrite & {readonly onStored: (bytes: number) => void}

export async function storeFiles(
  disk: Disk,
  directory: string,
  blocks: BlockStore,
  options: FilesWrite,
): Promise<StoredFile[]> {
  const files: StoredFile[] = []
  await InFlight.during(async (inFlight) => {
    for (const path of await disk.files(directory)) {
      const stored: string[] = []
      let [bytes, crc] = [0, 0]
      await withFile(disk, join(directory, path), {readOnly: true}, async (file) => {
        for (;;) {
          await inFlight.room()
          const read = await readBytesAt(file, bytes, blockBytes)
          if (read.length === 0) break
          const at = stored.length
          stored.push('')
          inFlight.run(async () => {
            stored[at] = await blocks.write(read, options)
            options.onStored(read.length)
          })
          crc = crc32(read, crc)
          bytes += read.length
          if (read.length < blockBytes) break
        }
      })
      files.push({path, bytes, crc, blocks: stored})
    }
  })
  return files
}

/** The size of each block of a file, in their order. */
export function blockSizes({bytes, blocks}: StoredFile): (readonly [sha256: string, bytes: number])[] {
  return blocks.map((sha256, at) => [sha256, Math.min(blockBytes, bytes - at * blockBytes)])
}

/** Writes the files below `directory`. Errors: DATA_CORRUPT if a block is missing or has changed; those of `assertRoom`. */
export async function writeFiles(
  disk: Disk,
  directory: string,
  blocks: BlockStore,
  {files, signal}: {readonly files: readonly StoredFile[]; readonly signal: AbortSignal},
  assertRoom: (bytes: number) => Promise<void>,
): Promise<void> {
  await InFlight.during(async (inFlight) => {
    for (const {path, blocks: stored} of files) {
      const target = inside(directory, path, dataCorrupt)
      await disk.makeDirectory(dirname(target))
      await (await disk.open(target, {create: true})).close()
      for (const [at, sha256] of stored.entries()) {
        await inFlight.room()
        inFlight.run(async () => {
          const block = await blocks.read(sha256, signal)
          await assertRoom(block.length)
          await withFile(disk, target, {}, (file) => file.write(block, at * blockBytes))
        })
      }
    }
  })
}

/** Runs a few tasks at the same time, and remembers the first failure. */
class InFlight extends RunningTasks {
  /** Runs `work`, and waits for the tasks that it has added, even if it fails. Throws its error, or else the first of a task. */
  static async during(work: (inFlight: InFlight) => Promise<void>): Promise<void> {
    const inFlight = new InFlight()
    try {
      await work(inFlight)
    } finally {
      await inFlight.settled()
    }
    inFlight.throwIfFailed()
  }

  /** Resolves when another task may begin. Throws the first failure. */
  async room(): Promise<void> {
    while (this.running.size >= inFlightMax) await Promise.race(this.running)
    this.throwIfFailed()
  }
}
