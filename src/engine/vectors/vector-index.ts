/** The index of one vector field of one segment, loaded from its file. `index-layout.ts` describes the content. */

import {limits} from '../../entity/limits.js'
import type {BlockFile} from '../files/block-file.js'
import {damagedFile} from '../files/block-format.js'
import type {EngineRuntime} from '../runtime/runtime.js'
import {checkGraph} from './check-graph.js'
import {
  allocateArrays,
  bytesOfIndexArray,
  type IndexShape,
  indexArrayBytes,
  indexArrays,
  type ResidentIndex,
  shapeNote,
} from './index-layout.js'
import {listCount} from './lists-layout.js'

export const indexRowsMax = 2 ** 22
/** The kernels look at the links of two rows in one batch. */
const degreeMax = 256

export class VectorIndex {
  #isReleased = false

  private constructor(
    private readonly runtime: EngineRuntime,
    readonly path: string,
    readonly resident: ResidentIndex,
  ) {}

  /** The file must stay open until after `release`. Errors: DATA_CORRUPT, PARTITION_RESOURCE_EXHAUSTED. */
  static async open(runtime: EngineRuntime, file: BlockFile): Promise<VectorIndex> {
    const shape = shapeIn(file)
    const resident = {...shape, ...allocateArrays(runtime, indexArrayBytes(shape))}
    try {
      const {buffer} = runtime.here.attach(resident.region)
      for (const name of indexArrays) await file.loadInto(name, bytesOfIndexArray(buffer, resident, name))
      if (shape.degree > 0) await checkGraph(buffer, resident, file.path, runtime.pauseFor(null))
      return new VectorIndex(runtime, file.path, resident)
    } catch (thrown) {
      runtime.release(resident.region)
      throw thrown
    }
  }

  /** Frees the memory. No search or build may use the index any more. Idempotent. */
  release(): void {
    if (!this.#isReleased) this.runtime.release(this.resident.region)
    this.#isReleased = true
  }
}

function shapeIn(file: BlockFile): IndexShape {
  const {rows, dimension, isInnerProduct, degree, lists, coding} = file.note<Partial<IndexShape>>(shapeNote) ?? {}
  const isSound =
    isWholeWithin(rows, 1, indexRowsMax) &&
    isWholeWithin(dimension, 1, limits.dimension.max) &&
    isWholeWithin(degree, 0, coding === 'bytes' ? degreeMax : 0) &&
    isWholeWithin(lists, 0, listCount(rows, Infinity)) &&
    lists !== 1 &&
    (coding === 'bytes' || (coding === 'signs' && lists > 0) || (coding === 'bits' && lists === 0)) &&
    typeof isInnerProduct === 'boolean'
  if (!isSound) throw damagedFile(file.path, 'it describes no vector index')
  const shape = {rows, dimension, isInnerProduct, degree, lists, coding}
  const sizes = indexArrayBytes(shape)
  const wrong = indexArrays.find((name) => file.section(name).bytes !== sizes[name])
  if (wrong !== undefined) throw damagedFile(file.path, `section ${wrong} has the wrong size`)
  return shape
}

function isWholeWithin(value: number | undefined, least: number, most: number): value is number {
  return value !== undefined && Number.isInteger(value) && value >= least && value <= most
}
