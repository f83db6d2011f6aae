/**
 * Makes segments: first the file with the documents, then each index from that file. A flush, a merge and an index that
 * is added later all go this way. After an error, no file of the new segment remains.
 */
import {assert} from '../../errors/assert.js'
import type {SegmentColumns} from '../columns/segment-columns.js'
import type {Caller} from '../read-turns.js'
import {buildTextIndex} from '../text/build-text-index.js'
import {buildVectorIndex, fullIndexRowsMin} from '../vectors/build-vector-index.js'
import type {VectorField} from '../vectors/vector-field.js'
import type {EngineFolder, HeldFile} from './engine-folder.js'
import {Deletes, type PartView} from './part.js'
import {type EngineSchema, textIndexKey, vectorIndexKey} from './schema.js'
import {OpenSegment, openDocuments, openIndex, releaseFiles, type SegmentIndex} from './segment.js'
import {Tail} from './tail.js'
import {type SegmentInput, segmentVectors, writeSegment} from './write-segment.js'

export interface SegmentJob {
  readonly folder: EngineFolder
  readonly schema: EngineSchema
  /** Whether a large segment gets its graph or its lists. */
  readonly isIndexed: boolean
  /** Whether existing indexes may be kept or extended. */
  readonly reusesIndexes: boolean
  readonly caller: Caller
  readonly isUrgent: boolean
}

export interface Rewritten {
  readonly segment: OpenSegment
  /** For each source, the row in `segment` of each of its rows; -1 for one that was dead. */
  readonly newRows: readonly Int32Array[]
}

type Base = Parameters<typeof buildVectorIndex>[1]['base']

/** Rough costs, by which the runtime keeps a tiny segment on the calling thread. */
const microsPerRow = 2
const bytesPerMicro = 500

/** Returns a segment with the live rows of the sources, of which there is at least one. */
export async function rewriteParts(sources: readonly PartView[], job: SegmentJob): Promise<Rewritten> {
  const {folder, schema, caller, isUrgent} = job
  const input = {folder: folder.path, name: folder.newName('segment'), schema, sources: sources.map(sourceOf)}
  const expectedMicros = sources.reduce(
    (sum, {part}) => sum + part.count * microsPerRow + part.bytes / bytesPerMicro,
    0,
  )
  const {file, newRows} = await folder.runtime.build(writeSegment, input, {expectedMicros, caller, isUrgent})
  const documents = await openDocuments(folder, file, schema)
  const baseOf = (field: VectorField) => (job.reusesIndexes ? largestFullIndex(field, sources, newRows) : null)
  const indexes = await makeIndexes(documents, job, () => undefined, baseOf)
  return {segment: new OpenSegment(documents, indexes, new Deletes(), job.isIndexed), newRows}
}

/** Returns the same rows with the indexes that the schema has. */
export async function reindexSegment(segment: OpenSegment, job: SegmentJob): Promise<OpenSegment> {
  const documents = segment.documents.retain()
  const existing = (key: string) => (job.reusesIndexes ? segment.indexFor(key) : undefined)
  const indexes = await makeIndexes(documents, job, existing, () => null)
  return new OpenSegment(documents, indexes, segment.deletes, job.isIndexed)
}

/** Releases `documents` if it fails. */
async function makeIndexes(
  documents: HeldFile<SegmentColumns>,
  {folder, schema, isIndexed, caller, isUrgent}: SegmentJob,
  existing: (key: string) => SegmentIndex | undefined,
  baseOf: (field: VectorField) => Base,
): Promise<SegmentIndex[]> {
  const {runtime, path} = folder
  const rows = documents.reader.count
  const indexes: SegmentIndex[] = []
  const add = async (key: string, isFull: boolean, build: () => Promise<SegmentIndex['record']['file']>) => {
    const kept = existing(key)
    if (kept !== undefined && (kept.record.isFull || !isFull))
      indexes.push({...kept, held: kept.held?.retain() ?? null})
    else indexes.push(await openIndex(folder, {key, isFull, file: await build()}))
  }
  try {
    for (const field of schema.vectors) {
      const isFull = isIndexed && rows >= fullIndexRowsMin(field)
      await add(vectorIndexKey(field), isFull, () => {
        const vectors = segmentVectors(documents.file, field, rows)
        const build = {folder: path, name: folder.newName('vectors'), field, vectors, isFull}
        return buildVectorIndex(runtime, {...build, base: isFull ? baseOf(field) : null}, {caller, isUrgent})
      })
    }
    for (const column of schema.texts) {
      await add(textIndexKey(column.field), false, () => {
        const build = {folder: path, name: folder.newName('text'), segment: documents.file.summary, column}
        return buildTextIndex(runtime, build, {caller, isUrgent})
      })
    }
    return indexes
  } catch (thrown) {
    releaseFiles(documents, indexes)
    throw thrown
  }
}

function sourceOf({part, live}: PartView): SegmentInput['sources'][number] {
  assert(part instanceof Tail || part instanceof OpenSegment, 'a part is a tail or a segment')
  return {rows: part instanceof Tail ? part.rows : part.record.file, live: live?.bitmap ?? null}
}

function largestFullIndex(field: VectorField, sources: readonly PartView[], newRows: readonly Int32Array[]): Base {
  const key = vectorIndexKey(field)
  let largest: {readonly base: Base; readonly rows: number} = {base: null, rows: 0}
  for (const [at, {part, liveCount}] of sources.entries()) {
    const [index, rows] = [part.vectorIndex(field), newRows[at]]
    const isFull = part instanceof OpenSegment && part.indexFor(key)?.record.isFull === true
    if (isFull && index !== null && rows !== undefined && liveCount > largest.rows) {
      largest = {base: {index, newRows: rows}, rows: liveCount}
    }
  }
  return largest.base
}
