/**
 * The task that writes a segment's file: the live rows of its sources, in docid order. A flush has one source, a tail; a
 * merge has several segments. The file has the sections of `../columns`, and one with the full vectors of each field.
 */
import {join} from 'node:path'
import type {FileSummary} from '../../env/file-summary.js'
import {assert} from '../../errors/assert.js'
import {type Bitmap, hasRow} from '../bitmap.js'
import type {DocumentRows} from '../columns/column-spec.js'
import {SegmentColumns} from '../columns/segment-columns.js'
import {writeColumns} from '../columns/write-columns.js'
import {BlockFile} from '../files/block-file.js'
import {type BlockFileWriter, writeBlockFile} from '../files/block-file-writer.js'
import {damagedFile} from '../files/block-format.js'
import type {Task, TaskPause, TaskThread} from '../runtime/runtime.js'
import {readVectors, type StoredVectors, storedVectorBytes, vectorBlockBytes} from '../vectors/stored-vectors.js'
import type {VectorField} from '../vectors/vector-field.js'
import type {EngineSchema} from './schema.js'
import type {TailRows} from './tail.js'

export interface SegmentInput {
  readonly folder: string
  readonly name: string
  readonly schema: EngineSchema
  /** `live` is null if all rows are live. At least one row must be. */
  readonly sources: readonly {readonly rows: FileSummary | TailRows; readonly live: Bitmap | null}[]
}

export interface SegmentOutput {
  readonly file: FileSummary
  /** For each source, the row in the new segment of each of its rows; -1 for a dead one. */
  readonly newRows: readonly Int32Array[]
}

interface Source extends DocumentRows {
  vectors(field: VectorField): StoredVectors
}

/** For each row of the new segment, the source and the row there. */
interface Origins {
  readonly sources: Uint32Array
  readonly rows: Uint32Array
}

const copiedBytesMax = 256 * 1024
const rowsBetweenPauses = 8_192

export const writeSegment: Task<SegmentInput, SegmentOutput> = {
  name: 'writeSegment',
  async run(input, thread) {
    const files: BlockFile[] = []
    try {
      const sources: Source[] = []
      for (const {rows} of input.sources) {
        if ('ids' in rows) sources.push(tailSource(rows))
        else {
          const file = await BlockFile.open(thread.disk, input.folder, rows)
          files.push(file)
          sources.push(segmentSource(file, await SegmentColumns.open(file, input.schema.columns)))
        }
      }
      return await write(input, sources, thread)
    } finally {
      for (const file of files) await file.close()
    }
  },
}

export const segmentTasks: readonly Task<never, unknown>[] = [writeSegment]

export function segmentVectors(file: BlockFile, field: VectorField, rows: number): StoredVectors {
  const section = file.section(vectorSection(field))
  if (section.bytes !== rows * storedVectorBytes(field)) throw damagedFile(file.path, `${field.name} has another size`)
  return {rows, section}
}

function vectorSection({name}: VectorField): string {
  return `vectors:${name}`
}

async function write(input: SegmentInput, sources: readonly Source[], thread: TaskThread): Promise<SegmentOutput> {
  const liveRows = sources.map((source, at) => liveRowsInOrder(source, input.sources[at]?.live ?? null))
  const origins = await interleave(sources, liveRows, thread.pause)
  const sourceOf = (row: number) => sourceAt(sources, origins.sources[row])
  const merged: DocumentRows = {
    count: origins.rows.length,
    docid: (row) => sourceOf(row).docid(origins.rows[row] ?? 0),
    id: (row) => sourceOf(row).id(origins.rows[row] ?? 0),
    value: (field, row) => sourceOf(row).value(field, origins.rows[row] ?? 0),
  }
  const file = await writeBlockFile(thread.disk, join(input.folder, input.name), async (writer) => {
    await writeColumns(writer, input.schema.columns, merged, thread.pause)
    for (const field of input.schema.vectors) await copyVectors(writer, field, sources, origins, thread)
  })
  const newRows = sources.map(({count}) => new Int32Array(count).fill(-1))
  for (let row = 0; row < merged.count; row++) sourceAt(newRows, origins.sources[row])[origins.rows[row] ?? 0] = row
  return {file, newRows}
}

/** Only the rows of a tail may be out of order, because an update keeps the docid. */
function liveRowsInOrder(source: Source, live: Bitmap | null): Uint32Array {
  const rows = new Uint32Array(source.count)
  let [count, last, isOrdered] = [0, -1, true]
  for (let row = 0; row < source.count; row++) {
    if (live !== null && !hasRow(live, row)) continue
    const docid = source.docid(row)
    isOrdered &&= docid > last
    last = docid
    rows[count++] = row
  }
  const found = rows.subarray(0, count)
  return isOrdered ? found : found.sort((a, b) => source.docid(a) - source.docid(b))
}

/** Takes rows from the source with the lowest docid, until another source has a lower one. Such runs are mostly long. */
async function interleave(
  sources: readonly Source[],
  liveRows: readonly Uint32Array[],
  pause: TaskPause,
): Promise<Origins> {
  const count = liveRows.reduce((sum, {length}) => sum + length, 0)
  const origins = {sources: new Uint32Array(count), rows: new Uint32Array(count)}
  const taken = sources.map(() => 0)
  const nextDocid = (source: number) => {
    const row = liveRows[source]?.[taken[source] ?? 0]
    return row === undefined ? Infinity : sourceAt(sources, source).docid(row)
  }
  const heads = sources.map((_, source) => nextDocid(source))
  for (let row = 0; row < count; ) {
    const source = heads.indexOf(Math.min(...heads))
    heads[source] = Infinity
    const bound = Math.min(...heads)
    do {
      origins.sources[row] = source
      origins.rows[row] = liveRows[source]?.[taken[source] ?? 0] ?? 0
      taken[source] = (taken[source] ?? 0) + 1
      if (++row % rowsBetweenPauses === 0) await pause()
    } while (nextDocid(source) < bound)
    heads[source] = nextDocid(source)
  }
  return origins
}

/** Reads consecutive rows of a source at once. */
async function copyVectors(
  writer: BlockFileWriter,
  field: VectorField,
  sources: readonly Source[],
  origins: Origins,
  {disk, pause}: TaskThread,
): Promise<void> {
  const bytes = storedVectorBytes(field)
  const runMax = Math.min(origins.rows.length, Math.ceil(copiedBytesMax / bytes))
  const buffer = new Uint8Array(runMax * bytes)
  const stored = sources.map((source) => source.vectors(field))
  writer.begin(vectorSection(field), vectorBlockBytes(field))
  for (let row = 0; row < origins.rows.length; ) {
    const [source, first = 0] = [origins.sources[row], origins.rows[row]]
    let run = 1
    while (run < runMax && origins.sources[row + run] === source && origins.rows[row + run] === first + run) run++
    const vectors = buffer.subarray(0, run * bytes)
    readVectors(disk, sourceAt(stored, source), field, first, vectors)
    writer.append(vectors)
    row += run
    if (!writer.isFull) continue
    await writer.drain()
    await pause()
  }
}

function sourceAt<T>(ofSources: readonly T[], source: number | undefined): T {
  const found = ofSources[source ?? -1]
  assert(found !== undefined, 'every row has a source')
  return found
}

function segmentSource(file: BlockFile, columns: SegmentColumns): Source {
  return {
    count: columns.count,
    docid: (row) => columns.docid(row),
    id: (row) => columns.id(row),
    value: (field, row) => columns.value(field, row),
    vectors: (field) => segmentVectors(file, field, columns.count),
  }
}

function tailSource({ids, docids, values, vectors}: TailRows): Source {
  return {
    count: ids.length,
    docid: (row) => docids[row] ?? -1,
    id: (row) => ids[row] ?? '',
    value: (field, row) => values.get(field)?.[row] ?? null,
    vectors: ({name}) => ({rows: ids.length, memory: vectors.get(name) ?? new Uint8Array()}),
  }
}
