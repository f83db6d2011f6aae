/** The size and the checksum of files, with which their content is compared. */
import {join} from 'node:path'
import {crc32} from 'node:zlib'
import type {Disk} from './disk.js'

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

export async function fileSummary(disk: Disk, path: string): Promise<Omit<FileSummary, 'path'>> {
  const file = await disk.open(path, {readOnly: true})
  try {
    const piece = Buffer.allocUnsafe(pieceBytes)
    let [bytes, crc] = [0, 0]
    for (;;) {
      const read = await file.read(piece, bytes)
      if (read === 0) return {bytes, crc}
      crc = crc32(piece.subarray(0, read), crc)
      bytes += read
    }
  } finally {
    await file.close()
  }
}

/** Returns the first file that is missing, changed or unexpected; null if both lists are the same. */
export function firstDifference(expected: readonly FileSummary[], found: readonly FileSummary[]): string | null {
  const rest = new Map(found.map((file) => [file.path, file]))
  for (const {path, bytes, crc} of expected) {
    const file = rest.get(path)
    if (file?.bytes !== bytes || file.crc !== crc) return path
    rest.delete(path)
  }
  const [extra] = rest.keys()
  return extra ?? null
}
