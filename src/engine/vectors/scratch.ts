/**
 * How vector tasks divide a thread's scratch area. Each array's `byteOffset` is its address for the kernels. Nothing in it
 * outlives an `await`, and neither do the kernels' globals.
 */

import {limits} from '../../entity/limits.js'
import {oncePer} from '../../entity/maps.js'
import type {AttachedArena} from '../runtime/runtime.js'
import type {VectorKernels} from './kernels.js'

/** The most rows that a walk keeps, and the most that one call of a kernel gets. */
export const poolRowsMax = 32_768
const workspaceBytes = 3 * 1024 * 1024
/** Small enough to stay in the processor's cache between the read and the kernel. */
const vectorsBytes = 128 * 1024

export interface VectorScratch {
  readonly kernels: VectorKernels
  readonly buffer: SharedArrayBuffer
  readonly query: Float32Array
  /** Full vectors, as they are stored. */
  readonly vectors: Uint8Array
  readonly rows: Uint32Array
  readonly distances: Float64Array
  readonly highs: Float64Array
  /** The address from which the area is unused. */
  readonly end: number
}

export const scratchOf = oncePer(divided)

function divided({buffer, kernels: exported, scratch}: AttachedArena): VectorScratch {
  const kernels = exported as unknown as VectorKernels
  kernels.useWorkspace(scratch)
  const query = new Float32Array(buffer, scratch + workspaceBytes, limits.dimension.max)
  const vectors = new Uint8Array(buffer, addressAfter(query), vectorsBytes)
  const rows = new Uint32Array(buffer, addressAfter(vectors), poolRowsMax)
  const distances = new Float64Array(buffer, addressAfter(rows), poolRowsMax)
  const highs = new Float64Array(buffer, addressAfter(distances), poolRowsMax)
  return {kernels, buffer, query, vectors, rows, distances, highs, end: addressAfter(highs)}
}

function addressAfter(array: ArrayBufferView): number {
  return array.byteOffset + array.byteLength
}
