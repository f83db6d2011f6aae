/** Builds the index file of one vector field from the full vectors of a segment. */
import {join} from 'node:path'
import type {FileSummary} from '../../env/file-summary.js'
import {writeBlockFile} from '../files/block-file-writer.js'
import {regionBytesMax} from '../runtime/arena.js'
import type {EngineRuntime, Task} from '../runtime/runtime.js'
import {buildCodes, codesTasks} from './build-codes.js'
import {
  allocateArrays,
  bytesOfIndexArray,
  type IndexShape,
  indexArrayBytes,
  indexArrays,
  type ResidentIndex,
  shapeNote,
} from './index-layout.js'
import {searchTask} from './search-task.js'
import type {BuildTurn} from './slices.js'
import type {StoredVectors} from './stored-vectors.js'
import type {VectorField} from './vector-field.js'
import {indexRowsMax, type VectorIndex} from './vector-index.js'

export interface VectorIndexBuild {
  readonly folder: string
  readonly name: string
  readonly field: VectorField
  readonly vectors: StoredVectors
  /** Whether the index gets the field's graph or lists, or only the codes that a scan needs. */
  readonly isFull: boolean
  /** The index of an input of the merge, alive during the build, and the new row of each of its rows (-1: deleted). */
  readonly base: {readonly index: VectorIndex; readonly newRows: Int32Array} | null
}

/** Resolves with null if the field needs no file. Errors: CANCELED, DATA_CORRUPT, PARTITION_RESOURCE_EXHAUSTED, those of the disk. */
export async function buildVectorIndex(
  runtime: EngineRuntime,
  build: VectorIndexBuild,
  turn: BuildTurn,
): Promise<FileSummary | null> {
  const {field, vectors} = build
  if (field.metric === 'Hamming') return null
  const shape = shapeOf(field, vectors.rows)
  const index = {...shape, ...allocateArrays(runtime, indexArrayBytes(shape))}
  try {
    await buildCodes(runtime, {index, vectors, shape: {length: field.length, metric: field.metric}}, turn)
    const expectedMicros = index.region.bytes / writtenBytesPerMicro
    return await runtime.build(writeTask, {index, path: join(build.folder, build.name)}, {expectedMicros, ...turn})
  } finally {
    runtime.release(index.region)
  }
}

/** The most rows of a segment whose index can be built in one region. */
export function segmentRowsMax(field: VectorField): number {
  const sizes = Object.values(indexArrayBytes(shapeOf(field, indexRowsMax)))
  const rowBytes = Math.ceil(sizes.reduce((sum, bytes) => sum + bytes) / indexRowsMax) + 1
  return Math.min(indexRowsMax, Math.floor(regionBytesMax / rowBytes))
}

/** Below this number of rows, a scan of the codes is as fast as a graph or lists. */
export function fullIndexRowsMin(field: VectorField): number {
  return field.structure.kind === 'FLAT' ? Number.POSITIVE_INFINITY : 8_192
}

function shapeOf(field: VectorField, rows: number): IndexShape {
  return {rows, dimension: field.length, isInnerProduct: field.metric === 'InnerProduct', degree: 0}
}

const writtenBytesPerMicro = 500

const writeTask: Task<{readonly index: ResidentIndex; readonly path: string}, FileSummary> = {
  name: 'vectors.write',
  run: ({index, path}, thread) =>
    writeBlockFile(thread.disk, path, async (writer) => {
      const {rows, dimension, isInnerProduct, degree} = index
      writer.note(shapeNote, {rows, dimension, isInnerProduct, degree} satisfies IndexShape)
      const {buffer} = thread.attach(index.region)
      for (const name of indexArrays) {
        await thread.pause()
        await writer.section(name, bytesOfIndexArray(buffer, index, name))
      }
    }),
}

export const vectorTasks: readonly Task<never, unknown>[] = [searchTask, ...codesTasks, writeTask]
