/** Makes a directory the image of one instant: links to the files of its segments, and a manifest with their dead rows. */
import {join} from 'node:path'
import type {FileSummary} from '../../env/files/file-summary.js'
import {assert} from '../../errors/assert.js'
import {addRow, type Bitmap, emptyBitmap, fullBitmap, hasRow, rowsWithout} from '../bitmap.js'
import type {EngineFolder} from './engine-folder.js'
import type {Flushes} from './flushes.js'
import {filesOfSegment, type SegmentRecord, writeManifest} from './manifest.js'
import type {PartView} from './part.js'
import {OpenSegment} from './segment.js'

/** The caller holds the parts, and has sealed the tails among them. */
export async function writeCheckpoint(
  folder: EngineFolder,
  flushes: Flushes,
  views: readonly PartView[],
  directory: string,
): Promise<FileSummary[]> {
  const {disk} = folder
  assert(!(await disk.exists(directory)), `a checkpoint gets a new directory, not ${directory}`)
  const segments = []
  for (const view of views) segments.push(await storedAs(view, flushes))
  const files = segments.flatMap(({record}) => filesOfSegment(record))
  await disk.makeDirectory(directory)
  for (const {path} of files) await disk.link(join(folder.path, path), join(directory, path))
  const manifest = await writeManifest(disk, directory, {nextFile: folder.nextFile, segments})
  return [...files, manifest].sort((a, b) => (a.path < b.path ? -1 : 1))
}

async function storedAs(
  {part, count, live}: PartView,
  flushes: Flushes,
): Promise<{readonly record: SegmentRecord; readonly dead: Bitmap | null}> {
  if (part instanceof OpenSegment) {
    return {record: part.record, dead: live === null ? null : rowsWithout(fullBitmap(count), live.bitmap)}
  }
  const flushed = await flushes.resultOf(part)
  assert(flushed !== null, 'a tail with live rows becomes a segment')
  const {segment, newRows} = flushed
  if (live === null || live.count === segment.count) return {record: segment.record, dead: null}
  const dead = emptyBitmap(segment.count)
  for (const [row, newRow] of newRows[0]?.entries() ?? [])
    if (newRow >= 0 && !hasRow(live.bitmap, row)) addRow(dead, newRow)
  return {record: segment.record, dead}
}
