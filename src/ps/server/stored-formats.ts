/** The formats of what a partition server stores: those that this version writes, and those found in a data directory. */
import {Buffer} from 'node:buffer'
import {join} from 'node:path'
import type {StoredFormats} from '../../entity/stored-formats.js'
import {type Disk, readBytesAt, withFile} from '../../env/disk.js'
import {fileFormat, fileFormatOf, firstFileFormat} from '../../env/files/sealed-file.js'
import {segmentFormat, segmentFormatOf, segmentHeaderBytes} from '../../raftstore/wal/segment.js'
import {raftDirectory} from './node-identity.js'

export const storedFormats: StoredFormats = {log: segmentFormat, files: fileFormat, entries: 2}

/** The lowest and the highest format found; null if there is nothing of the kind. */
export type FoundFormats = Readonly<Record<'log' | 'files', {readonly from: number; readonly to: number} | null>>

/** Reads the beginning of each file that has a format. Changes nothing, so the server may run. */
export async function formatsOnDisk(disk: Disk, directory: string): Promise<FoundFormats> {
  const log: number[] = []
  const raft = raftDirectory(directory)
  for (const name of await disk.list(raft)) {
    const format = name.endsWith('.wal') ? segmentFormatOf(await startOf(disk, join(raft, name))) : null
    if (format !== null) log.push(format)
  }
  const files: number[] = []
  for (const part of ['meta', 'data']) {
    for (const id of await disk.list(join(directory, part))) {
      for (const path of await sealedFiles(disk, join(directory, part, id))) {
        const start = await startOf(disk, path)
        const isCurrentSettings = part === 'meta' && fileFormatOf(start) === firstFileFormat
        if (start.length > 0 && !isCurrentSettings) files.push(fileFormatOf(start))
      }
    }
  }
  return {log: rangeOf(log), files: rangeOf(files)}
}

/** The settings of a replica, and the description of each of its checkpoints. */
async function sealedFiles(disk: Disk, partition: string): Promise<readonly string[]> {
  const checkpoints = join(partition, 'checkpoints')
  // The empty checkpoint 0 keeps its format for good.
  const names = (await disk.list(checkpoints)).filter((name, _, all) => name !== '0' || all.length === 1)
  return [join(partition, 'settings.json'), ...names.map((name) => join(checkpoints, name, 'state.json'))]
}

/** Empty if the file does not exist, because a running server removes files. */
async function startOf(disk: Disk, path: string): Promise<Buffer> {
  if (!(await disk.exists(path))) return Buffer.alloc(0)
  return withFile(disk, path, {readOnly: true}, (file) => readBytesAt(file, 0, segmentHeaderBytes))
}

function rangeOf(found: readonly number[]): {from: number; to: number} | null {
  if (found.length === 0) return null
  return {from: found.reduce((a, b) => Math.min(a, b)), to: found.reduce((a, b) => Math.max(a, b))}
}
