/** Sizes and checksums of files, used to compare their content. */
import {join} from 'node:path'
import {dataCorrupt} from '../../errors/coded-error.js'
import {type Disk, withFile} from '../disk.js'
import {crc32} from './crc32.js'

export interface FileSummary {
  /** Relative to the directory that was listed. */
  readonly path: string
  readonly bytes: number
  readonly crc: number
}

const pieceBytes = 1024 * 1024

/** Returns a summary of every file below the directory, in the order of their paths; each file is read once. */
export async function fileSummaries(disk: Disk, directory: string): Promise<FileSummary[]> {
  const found: FileSummary[] = []
  for (const path of await disk.files(directory))
    found.push({path, ...(await fileSummary(disk, join(directory, path)))})
  return found
}

/** Called after each chunk is read. It may throttle the next read, or throw. */
export type ReadPace = (bytes: number) => void | Promise<void>

export async function fileSummary(disk: Disk, path: string, pace?: ReadPace): Promise<Omit<FileSummary, 'path'>> {
  return withFile(disk, path, {readOnly: true}, async (file) => {
    const piece = Buffer.allocUnsafe(Math.min(pieceBytes, 1 + (await file.size())))
    let [bytes, crc] = [0, 0]
    for (;;) {
      const read = await file.read(piece, bytes)
      if (read === 0) return {bytes, crc}
      crc = crc32(piece.subarray(0, read), crc)
      bytes += read
      await pace?.(read)
    }
  })
}

/** Reads the file below `directory`. Errors: DATA_CORRUPT if it is missing, unreadable, or not as the summary says. */
export async function assertUnchanged(
  disk: Disk,
  directory: string,
  file: FileSummary,
  pace?: ReadPace,
): Promise<void> {
  const path = join(directory, file.path)
  const damaged = (fault: string) => dataCorrupt(`${path} is damaged: ${fault}`)
  const {bytes, crc} = await fileSummary(disk, path, pace).catch((thrown: NodeJS.ErrnoException) => {
    if (thrown.code === 'ENOENT') throw damaged('it is missing')
    throw thrown.code === 'EIO' ? damaged('the disk cannot read it') : thrown
  })
  if (bytes !== file.bytes || crc !== file.crc) throw damaged('its content has changed since it was written')
}

/** Returns those of `files` that `list` does not have with the same path, size and checksum. */
export function filesMissingFrom(list: readonly FileSummary[], files: readonly FileSummary[]): FileSummary[] {
  const keyOf = ({path, bytes, crc}: FileSummary) => `${bytes} ${crc} ${path}`
  const listed = new Set(list.map(keyOf))
  return files.filter((file) => !listed.has(keyOf(file)))
}

/** Returns the first file that is missing, changed or unexpected; null if both lists are the same. */
export function firstDifference(expected: readonly FileSummary[], found: readonly FileSummary[]): string | null {
  const [first] = [...filesMissingFrom(found, expected), ...filesMissingFrom(expected, found)]
  return first?.path ?? null
}
