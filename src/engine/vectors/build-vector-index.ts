/** Builds the index file of one vector field from the full vectors of a segment. */
import {join} from 'node:path'
import type {FileSummary} from '../../env/files/file-summary.js'
import {writeBlockFile} from '../files/block-file-writer.js'
import {regionBytesMax} from '../runtime/arena.js'
import type {AnyTask, EngineRuntime, Task} from '../runtime/runtime.js'
import type {FilePlace} from '../segments/engine-folder.js'
import {isWorthAdopting} from './adopt-graph.js'
import {buildCodes, codesTasks} from './build-codes.js'
import {buildGraph, graphTasks} from './build-graph.js'
import {draftArrayBytes} from './graph-draft.js'
import {copyBits, copyBitsTask} from './hamming.js'
import {
  allocateArrays,
  bytesOfIndexArray,
  type IndexShape,
  indexArrayBytes,
  indexArrays,
  type ResidentIndex,
  shapeNote,
} from './index-layout.js'
import {buildLists, listsTasks} from './lists-build.js'
import {listCount} from './lists-layout.js'
import {searchTask} from './search-task.js'
import type {BuildTurn} from './slices.js'
import type {StoredVectors} from './stored-vectors.js'
import type {VectorField} from './vector-field.js'
import {indexRowsMax, type VectorIndex} from './vector-index.js'

export interface VectorIndexBuild extends FilePlace {
  readonly field: VectorField
  readonly vectors: StoredVectors
  /** Whether the index gets the field's graph or lists, or only the codes that a scan needs. */
  readonly isFull: boolean
  /** The index of an input of the merge, alive during the build, and the new row of each of its rows (-1: deleted). */
  readonly base: {readonly index: VectorIndex; readonly newRows: Int32Array} | null
}

/** Errors: CANCELED, DATA_CORRUPT, PARTITION_RESOURCE_EXHAUSTED, those of the disk. */
export async function buildVectorIndex(
  runtime: EngineRuntime,
  build: VectorIndexBuild,
  turn: BuildTurn,
): Promise<FileSummary> {
  const {field, vectors} = build
  const shape = shapeOf(field, vectors.rows, build.isFull)
  const offered = build.base && {index: build.base.index.resident, newRows: build.base.newRows}
  const base = offered !== null && isWorthAdopting(offered, shape) ? offered : null
  const {region, at} = allocateArrays(runtime, buildArrayBytes(shape, base?.index.rows ?? 0))
  const index = {...shape, region, at}
  try {
    const input = {index, vectors, shape: {length: field.length, metric: field.metric}}
    if (shape.coding === 'bits') await copyBits(runtime, input, turn)
    else await buildCodes(runtime, shape.degree > 0 ? {fingerprints: at.fingerprints, ...input} : input, turn)
    if (shape.degree > 0 && field.structure.kind === 'GRAPH') {
      await buildGraph(runtime, {index, at, efConstruction: field.structure.efConstruction}, base, turn)
    }
    if (shape.lists > 0) await buildLists(runtime, input, turn)
    const expectedMicros = index.region.bytes / writtenBytesPerMicro
    return await runtime.build(writeTask, {index, path: join(build.folder, build.name)}, {expectedMicros, ...turn})
  } finally {
    runtime.release(index.region)
  }
}

/** The most rows of a segment whose index can be built in one region. */
export function segmentRowsMax(field: VectorField): number {
  const sizes = Object.values(
    buildArrayBytes(shapeOf(field, indexRowsMax, field.structure.kind === 'GRAPH'), 2 * indexRowsMax),
  )
  const rowBytes = Math.ceil(sizes.reduce((sum, bytes) => sum + bytes) / indexRowsMax) + 1
  return Math.min(indexRowsMax, Math.floor(regionBytesMax / rowBytes))
}

/** Below this number of rows, a scan of the codes is as fast as a graph or lists. */
export function fullIndexRowsMin(field: VectorField): number {
  return {FLAT: Number.POSITIVE_INFINITY, GRAPH: 4_096, LISTS: 8_192}[field.structure.kind]
}

function shapeOf(field: VectorField, rows: number, isFull: boolean): IndexShape {
  const {length, metric, structure} = field
  const hasLists = isFull && structure.kind === 'LISTS'
  return {
    rows,
    dimension: length,
    isInnerProduct: metric === 'InnerProduct',
    degree: isFull && structure.kind === 'GRAPH' ? degreeFor(structure.links, length) : 0,
    lists: hasLists ? listCount(rows, structure.lists) : 0,
    coding: metric === 'Hamming' ? 'bits' : hasLists && structure.isCompressed ? 'signs' : 'bytes',
  }
}

/** HNSW has twice `links` slots at its lowest level. Beyond 48, further ones gain little where vectors have many dimensions. */
function degreeFor(links: number, dimension: number): number {
  return dimension > 128 ? Math.min(2 * links, Math.max(48, Math.ceil(1.5 * links))) : 2 * links
}

function buildArrayBytes(shape: IndexShape, baseRows: number) {
  return {...indexArrayBytes(shape), ...draftArrayBytes(shape.degree > 0 ? shape : {...shape, rows: 0}, baseRows)}
}

const writtenBytesPerMicro = 500

const writeTask: Task<{readonly index: ResidentIndex; readonly path: string}, FileSummary> = {
  name: 'vectors.write',
  run: ({index, path}, thread) =>
    writeBlockFile(thread.disk, path, async (writer) => {
      const {rows, dimension, isInnerProduct, degree, lists, coding} = index
      writer.note(shapeNote, {rows, dimension, isInnerProduct, degree, lists, coding} satisfies IndexShape)
      const {buffer} = thread.attach(index.region)
      for (const name of indexArrays) {
        await thread.pause()
        await writer.section(name, bytesOfIndexArray(buffer, index, name))
      }
    }),
}

export const vectorTasks: readonly AnyTask[] = [
  searchTask,
  ...codesTasks,
  ...graphTasks,
  ...listsTasks,
  copyBitsTask,
  writeTask,
]
