/**
 * The task that writes a segment's file: the live rows of its sources, in docid order. A flush has one source, a tail; a
 * merge has several segments. The file has the sections of `../columns`, and one with the full vectors of each field.
 */
import {join} from 'node:path'
import type {FileSummary} from '../../env/files/file-summary.js'
import {assert} from '../../errors/assert.js'
import {type Bitmap, hasRow} from '../bitmap.js'
import type {DocumentRows} from '../columns/column-spec.js'
import {SegmentColumns} from '../columns/segment-columns.js'
import {writeColumns} from '../columns/write-columns.js'
import {BlockFile} from '../files/block-file.js'
import {type BlockFileWriter, writeBlockFile} from '../files/block-file-writer.js'
import {damagedFile} from '../files/block-format.js'
import type {Task, TaskPause, TaskThread} from '../runtime/runtime.js'
import {
  type RowOrigins,
  readVectors,
  type StoredVectors,
  storedVectorBytes,
  vectorBlockBytes,
} from '../vectors/stored-vectors.js'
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

export interface MergedOrder {
  readonly origins: RowOrigins
  /** For each source, the row in the new segment of each of its rows; -1 for a dead one. */
  readonly newRows: readonly Int32Array[]
}

interface Source extends DocumentRows {
  vectors(field: VectorField): StoredVectors
}

const copiedBytesMax = 256 * 1024
const rowsBetweenPauses = 8_192

export const writeSegment: Task<SegmentInput, Pick<MergedOrder, 'newRows'> & {readonly file: FileSummary}> = {
  name: 'writeSegment',
  run: (input, thread) =>
    withSources(input, thread, async (sources) => {
      const {origins, newRows} = await orderOf(input, sources, thread.pause)
      return {file: await write(input, sources, origins, thread), newRows}
    }),
}

/** Tells beforehand which rows `writeSegment` writes. */
export const orderRows: Task<SegmentInput, MergedOrder> = {
  name: 'orderRows',
  run: (input, thread) => withSources(input, thread, (sources) => orderOf(input, sources, thread.pause)),
}

export const segmentTasks: readonly Task<never, unknown>[] = [writeSegment, orderRows]

async function withSources<T>(
  input: SegmentInput,
  {disk}: TaskThread,
  use: (sources: readonly Source[]) => Promise<T>,
): Promise<T> {
  const files: BlockFile[] = []
  try {
    const sources: Source[] = []
    for (const {rows} of input.sources) {
      if ('ids' in rows) sources.push(tailSource(rows))
      else {
        const file = await BlockFile.open(disk, input.folder, rows)
        files.push(file)
        sources.push(segmentSource(file, await SegmentColumns.open(file, input.schema.columns)))
      }
    }
    return await use(sources)
  } finally {
    for (const file of files) await file.close()
  }
}

export function segmentVectors(file: BlockFile, field: VectorField, rows: number): StoredVectors {
  const section = file.section(vectorSection(field))
  if (section.bytes !== rows * storedVectorBytes(field)) throw damagedFile(file.path, `${field.name} has another size`)
  return {rows, section}
}

function vectorSection({name}: VectorField): string {
  return `vectors:${name}`
}

function write(
  input: SegmentInput,
  sources: readonly Source[],
  origins: RowOrigins,
  thread: TaskThread,
): Promise<FileSummary> {
  const sourceOf = (row: number) => sourceAt(sources, origins.sources[row])
  const merged: DocumentRows = {
    count: origins.rows.length,
    docid: (row) => sourceOf(row).docid(origins.rows[row] ?? 0),
    id: (row) => sourceOf(row).id(origins.rows[row] ?? 0),
    value: (field, row) => sourceOf(row).value(field, origins.rows[row] ?? 0),
  }
  return writeBlockFile(thread.disk, join(input.folder, input.name), async (writer) => {
    await writeColumns(writer, input.schema.columns, merged, thread.pause)
    for (const field of input.schema.vectors) {
      const vectors = {rows: merged.count, sources: sources.map((source) => source.vectors(field)), origins}
      await copyVectors(writer, field, vectors, thread)
    }
  })
}

async function orderOf(input: SegmentInput, sources: readonly Source[], pause: TaskPause): Promise<MergedOrder> {
  const liveRows = sources.map((source, at) => liveRowsInOrder(source, input.sources[at]?.live ?? null))
  const origins = await interleave(sources, liveRows, pause)
  const newRows = sources.map(({count}) => new Int32Array(count).fill(-1))
  for (let row = 0; row < origins.rows.length; row++) {
    sourceAt(newRows, origins.sources[row])[origins.rows[row] ?? 0] = row
  }
  return {origins, newRows}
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
): Promise<RowOrigins> {
  const count = liveRows.reduce((sum, {length}) => sum + length, 0)
  const shared = () => new Uint32Array(new SharedArrayBuffer(count * Uint32Array.BYTES_PER_ELEMENT))
  const origins = {sources: shared(), rows: shared()}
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

async function copyVectors(
  writer: BlockFileWriter,
  field: VectorField,
  vectors: StoredVectors,
  {disk, pause}: TaskThread,
): Promise<void> {
  const bytes = storedVectorBytes(field)
  const step = Math.min(vectors.rows, Math.ceil(copiedBytesMax / bytes))
  const buffer = new Uint8Array(step * bytes)
  writer.begin(vectorSection(field), vectorBlockBytes(field))
  for (let row = 0; row < vectors.rows; row += step) {
    const some = buffer.subarray(0, Math.min(step, vectors.rows - row) * bytes)
    readVectors(disk, vectors, field, row, some)
    writer.append(some)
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
