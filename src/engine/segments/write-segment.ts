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
import type {AnyTask, Task, TaskPause, TaskThread} from '../runtime/runtime.js'
import {
  type RowOrigins,
  readVectors,
  type StoredVectors,
  storedVectorBytes,
  vectorBlockBytes,
} from '../vectors/stored-vectors.js'
import type {VectorField} from '../vectors/vector-field.js'
import type {FilePlace} from './engine-folder.js'
import type {EngineSchema} from './schema.js'
import {type TailRows, tailVectors} from './tail.js'

export interface SegmentInput {
  readonly folder: string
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

type PlacedInput = SegmentInput & FilePlace

export const writeSegment: Task<PlacedInput, Pick<MergedOrder, 'newRows'> & {readonly file: FileSummary}> = {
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

export const segmentTasks: readonly AnyTask[] = [writeSegment, orderRows]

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
  if (field.since && !file.has(vectorSection(field))) return {rows, isAbsent: true}
  const section = file.section(vectorSection(field))
  if (section.bytes !== rows * storedVectorBytes(field)) throw damagedFile(file.path, `${field.name} has another size`)
  return {rows, section}
}

function vectorSection({name, since}: VectorField): string {
  return `vectors${since || ''}:${name}`
}

function write(
  input: PlacedInput,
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

/**
 * The loops over rows are small synchronous functions of typed arrays. In an async function that calls the sources, V8 would compile them
 * again for nearly every flush, on cores that requests need.
 */
async function orderOf(input: SegmentInput, sources: readonly Source[], pause: TaskPause): Promise<MergedOrder> {
  const runs: LiveRows[] = []
  for (const [at, source] of sources.entries()) {
    runs.push(liveRowsInOrder(source, input.sources[at]?.live ?? null))
    await pause()
  }
  const count = runs.reduce((sum, {rows}) => sum + rows.length, 0)
  const shared = () => new Uint32Array(new SharedArrayBuffer(count * Uint32Array.BYTES_PER_ELEMENT))
  const origins = {sources: shared(), rows: shared()}
  const newRows = sources.map(({count}) => new Int32Array(count).fill(-1))
  for (let row = 0; row < count; await pause()) {
    for (const end = Math.min(count, row + rowsBetweenPauses); row < end;) {
      // Takes rows from the source with the lowest docid, until another source has a lower one. Such runs are mostly long.
      const heads = runs.map(({rows, docids, taken}) => docids[rows[taken] ?? -1] ?? Infinity)
      const source = heads.indexOf(Math.min(...heads))
      const run = sourceAt(runs, source)
      const rows = rowsBelow(
        run.rows.subarray(run.taken, run.taken + end - row),
        run.docids,
        Math.min(...heads.with(source, Infinity)),
      )
      origins.sources.fill(source, row, row + rows.length)
      origins.rows.set(rows, row)
      number(rows, sourceAt(newRows, source), row)
      run.taken += rows.length
      row += rows.length
    }
  }
  return {origins, newRows}
}

/** The live rows of a source in docid order, the docids of all its rows, and how many rows the merge has taken. */
interface LiveRows {
  readonly rows: Uint32Array
  readonly docids: Float64Array
  taken: number
}

/** Only the rows of a tail may be out of order, because an update keeps the docid. */
function liveRowsInOrder(source: Source, live: Bitmap | null): LiveRows {
  const [rows, docids] = [new Uint32Array(source.count), new Float64Array(source.count)]
  let [count, last, isOrdered] = [0, -1, true]
  for (let row = 0; row < source.count; row++) {
    if (live !== null && !hasRow(live, row)) continue
    const docid = source.docid(row)
    isOrdered &&= docid > last
    docids[row] = last = docid
    rows[count++] = row
  }
  const found = rows.subarray(0, count)
  return {rows: isOrdered ? found : found.sort((a, b) => (docids[a] ?? 0) - (docids[b] ?? 0)), docids, taken: 0}
}

/** The first row, and those after it whose docids are below the bound. */
function rowsBelow(rows: Uint32Array, docids: Float64Array, bound: number): Uint32Array {
  let count = 1
  while (count < rows.length && (docids[rows[count] ?? 0] ?? 0) < bound) count++
  return rows.subarray(0, count)
}

function number(rows: Uint32Array, newRows: Int32Array, first: number): void {
  for (let at = 0; at < rows.length; at++) newRows[rows[at] ?? 0] = first + at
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
    vectors: ({name}) => tailVectors(vectors.get(name), ids.length),
  }
}
