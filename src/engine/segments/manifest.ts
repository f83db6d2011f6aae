/**
 * The manifest makes a directory of files an engine: it lists the segments with their files, and has a section with the
 * dead rows of each segment that has any. A checkpoint writes a new manifest, and links all other files.
 */
import {join} from 'node:path'
import type {Disk} from '../../env/disk.js'
import type {FileSummary} from '../../env/files/file-summary.js'
import {type Bitmap, emptyBitmap, nextRow} from '../bitmap.js'
import {BlockFile} from '../files/block-file.js'
import {writeBlockFile} from '../files/block-file-writer.js'
import {damagedFile} from '../files/block-format.js'
import {Deletes} from './part.js'

export const manifestName = 'manifest'

export interface IndexRecord {
  /** See `vectorIndexKey` and `textIndexKey`. */
  readonly key: string
  /** Whether a vector index has its graph or its lists. */
  readonly isFull: boolean
  /** Null if the index needs no file. */
  readonly file: FileSummary | null
}

export interface SegmentRecord {
  readonly rows: number
  readonly isIndexed: boolean
  readonly file: FileSummary
  readonly indexes: readonly IndexRecord[]
}

export interface EngineManifest<Dead> {
  /** The number in the name of the next file. */
  readonly nextFile: number
  readonly segments: readonly {readonly record: SegmentRecord; readonly dead: Dead}[]
}

export function filesOfSegment({file, indexes}: SegmentRecord): readonly FileSummary[] {
  return [file, ...indexes.flatMap((index) => index.file ?? [])]
}

export function writeManifest(
  disk: Disk,
  folder: string,
  {nextFile, segments}: EngineManifest<Bitmap | null>,
): Promise<FileSummary> {
  return writeBlockFile(disk, join(folder, manifestName), async (writer) => {
    writer.note('nextFile', nextFile)
    writer.note(
      'segments',
      segments.map(({record}) => record),
    )
    for (const {record, dead} of segments) if (dead !== null) await writer.section(deadSection(record), dead)
  })
}

/** Errors: DATA_CORRUPT, DATA_TOO_NEW. */
export async function readManifest(disk: Disk, folder: string): Promise<EngineManifest<Deletes>> {
  const file = await BlockFile.open(disk, folder, manifestName)
  try {
    const [nextFile, records] = [file.note<number>('nextFile'), file.note<readonly SegmentRecord[]>('segments')]
    if (typeof nextFile !== 'number' || !Array.isArray(records)) throw damagedFile(file.path, 'it is no manifest')
    const segments = []
    for (const record of records) segments.push({record, dead: await readDeletes(file, record)})
    return {nextFile, segments}
  } finally {
    await file.close()
  }
}

async function readDeletes(file: BlockFile, record: SegmentRecord): Promise<Deletes> {
  const deletes = new Deletes()
  if (!file.has(deadSection(record))) return deletes
  const dead = emptyBitmap(record.rows)
  await file.loadInto(deadSection(record), dead)
  if (nextRow(dead, record.rows) >= 0) throw damagedFile(file.path, 'it marks a row that does not exist')
  for (let row = nextRow(dead, 0); row >= 0; row = nextRow(dead, row + 1)) deletes.add(row)
  return deletes
}

function deadSection({file}: SegmentRecord): string {
  return `dead:${file.path}`
}
