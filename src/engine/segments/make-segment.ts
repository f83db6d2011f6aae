/**
 * Makes segments: the file with the documents, and each index from that file. A flush, a merge and an index that is added
 * later all go this way. Graphs and lists take long, so a merge builds them from its sources, while it writes the file.
 * After an error, no file of the new segment remains.
 */
import {assert} from '../../errors/assert.js'
import type {SegmentColumns} from '../columns/segment-columns.js'
import type {Caller} from '../read-turns.js'
import {buildTextIndex} from '../text/build-text-index.js'
import {buildVectorIndex, fullIndexRowsMin, type VectorIndexBuild} from '../vectors/build-vector-index.js'
import type {BuildTurn} from '../vectors/slices.js'
import type {VectorField} from '../vectors/vector-field.js'
import type {EngineFolder, FilePlace, HeldFile} from './engine-folder.js'
import {Deletes, type PartView} from './part.js'
import {type EngineSchema, textIndexKey, vectorIndexKey} from './schema.js'
import {OpenSegment, openDocuments, openIndex, releaseFiles, type SegmentIndex} from './segment.js'
import {Tail} from './tail.js'
import {orderRows, type SegmentInput, segmentVectors, writeSegment} from './write-segment.js'

export interface SegmentJob extends BuildTurn {
  readonly folder: EngineFolder
  readonly schema: EngineSchema
  /** Whether a large segment gets its graph or its lists. */
  readonly isIndexed: boolean
  /** Whether existing indexes may be kept or extended. */
  readonly reusesIndexes: boolean
}

export interface Rewritten {
  readonly segment: OpenSegment
  /** For each source, the row in `segment` of each of its rows; -1 for one that was dead. */
  readonly newRows: readonly Int32Array[]
}

type Base = VectorIndexBuild['base']

/** Rough costs, by which the runtime keeps a tiny segment on the calling thread. */
const microsPerRow = 2
const bytesPerMicro = 500

/** Returns a segment with the live rows of the sources, of which there is at least one. */
export async function rewriteParts(sources: readonly PartView[], job: SegmentJob): Promise<Rewritten> {
  const {folder, schema, isUrgent} = job
  const input = {folder: folder.path, schema, sources: sources.map(sourceOf)}
  const rows = sources.reduce((sum, {liveCount}) => sum + liveCount, 0)
  const expectedMicros = sources.reduce(
    (sum, {part}) => sum + part.count * microsPerRow + part.bytes / bytesPerMicro,
    0,
  )
  const fullFields = schema.vectors.filter((field) => isFullIndex(field, rows, job))
  const built: SegmentIndex[] = []
  const work = new JointWork(job.caller)
  const buildFullIndexes = async () => {
    if (fullFields.length === 0) return
    const turn = {expectedMicros: rows * microsPerRow, caller: work, isUrgent}
    const {origins, newRows} = await folder.runtime.build(orderRows, input, turn)
    for (const field of fullFields) {
      const vectors = {rows, sources: sources.map(({part}) => part.vectors(field, part.count)), origins}
      const base = job.reusesIndexes ? largestFullIndex(field, sources, newRows) : null
      built.push(await makeVectorIndex({field, vectors, isFull: true, base}, {...job, caller: work}))
    }
  }
  const writeDocuments = async () => {
    const {file, newRows} = await folder.create('segment', (place) =>
      folder.runtime.build(writeSegment, {...input, ...place}, {expectedMicros, caller: work, isUrgent}),
    )
    return {documents: await openDocuments(folder, file, schema), newRows}
  }
  const [written] = await Promise.all([work.run(writeDocuments), work.run(buildFullIndexes)])
  try {
    if (written === null || work.errors.length > 0) {
      written?.documents.release()
      throw work.errors[0]
    }
    const indexes = await makeIndexes(written.documents, job, (key) => built.find(({record}) => record.key === key))
    return {
      segment: new OpenSegment(written.documents, indexes, new Deletes(), job.isIndexed),
      newRows: written.newRows,
    }
  } finally {
    for (const {held} of built) held?.release()
  }
}

/** Work that runs at the same time. The first error cancels the rest. */
class JointWork implements Caller {
  readonly errors: unknown[] = []

  constructor(private readonly caller: Caller) {}

  get aborted(): boolean {
    return this.errors.length > 0 || this.caller.aborted
  }

  /** Returns null if the work fails. */
  run<T>(work: () => Promise<T>): Promise<T | null> {
    return work().catch((thrown: unknown) => {
      this.errors.push(thrown)
      return null
    })
  }
}

/** Returns the same rows with the indexes that the schema has. */
export async function reindexSegment(segment: OpenSegment, job: SegmentJob): Promise<OpenSegment> {
  const documents = segment.documents.retain()
  const existing = (key: string) => (job.reusesIndexes ? segment.indexFor(key) : undefined)
  const indexes = await makeIndexes(documents, job, existing)
  return new OpenSegment(documents, indexes, segment.deletes, job.isIndexed)
}

/** Releases `documents` if it fails. */
async function makeIndexes(
  documents: HeldFile<SegmentColumns>,
  job: SegmentJob,
  existing: (key: string) => SegmentIndex | undefined,
): Promise<SegmentIndex[]> {
  const {folder, schema, caller, isUrgent} = job
  const rows = documents.reader.count
  const indexes: SegmentIndex[] = []
  const add = async (key: string, isFull: boolean, make: () => Promise<SegmentIndex>) => {
    const kept = existing(key)
    const isKept = kept !== undefined && (kept.record.isFull || !isFull)
    indexes.push(isKept ? {...kept, held: kept.held?.retain() ?? null} : await make())
  }
  try {
    for (const field of schema.vectors) {
      const [isFull, vectors] = [isFullIndex(field, rows, job), segmentVectors(documents.file, field, rows)]
      const key = vectorIndexKey(field)
      if ('isAbsent' in vectors) indexes.push({record: {key, isFull: false, file: null}, held: null})
      else await add(key, isFull, () => makeVectorIndex({field, vectors, isFull, base: null}, job))
    }
    for (const column of schema.texts) {
      const key = textIndexKey(column)
      await add(key, false, async () => {
        const file = await folder.create('text', (place) =>
          buildTextIndex(folder.runtime, {...place, segment: documents.file.summary, column}, {caller, isUrgent}),
        )
        return openIndex(folder, {key, isFull: false, file})
      })
    }
    return indexes
  } catch (thrown) {
    releaseFiles(documents, indexes)
    throw thrown
  }
}

function isFullIndex(field: VectorField, rows: number, {isIndexed}: SegmentJob): boolean {
  return isIndexed && rows >= fullIndexRowsMin(field)
}

async function makeVectorIndex(
  build: Omit<VectorIndexBuild, keyof FilePlace>,
  {folder, caller, isUrgent}: SegmentJob,
): Promise<SegmentIndex> {
  const file = await folder.create('vectors', (place) =>
    buildVectorIndex(folder.runtime, {...build, ...place}, {caller, isUrgent}),
  )
  return openIndex(folder, {key: vectorIndexKey(build.field), isFull: build.isFull, file})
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
