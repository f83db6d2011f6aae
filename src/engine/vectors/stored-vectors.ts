/** The full vectors of one field, row after row: in the file of a segment, or in the memory of a tail. */
import type {Disk} from '../../env/disk.js'
import {type FileSection, readSection} from '../files/block-file.js'
import {bytesOfArray} from '../files/block-format.js'

export interface VectorShape {
  /** The number of elements: floats, or bytes for Hamming distances. */
  readonly length: number
  readonly metric: 'L2' | 'InnerProduct' | 'Hamming'
}

/** Plain data that any thread can read with. `memory` is a view of a `SharedArrayBuffer`. */
export type StoredVectors = {readonly rows: number} & ({readonly section: FileSection} | {readonly memory: Uint8Array})

export function storedVectorBytes({length, metric}: VectorShape): number {
  return metric === 'Hamming' ? length : length * Float32Array.BYTES_PER_ELEMENT
}

/** A block is one vector, so that a search reads and verifies no more than it needs. Short vectors share a block. */
export function vectorBlockBytes(shape: VectorShape): number {
  const bytes = storedVectorBytes(shape)
  return bytes * Math.ceil(512 / bytes)
}

/** Fills `target` with the stored bytes of consecutive rows, beginning with `row`. */
export function readVectors(
  disk: Disk,
  vectors: StoredVectors,
  shape: VectorShape,
  row: number,
  target: Uint8Array,
): void {
  const offset = row * storedVectorBytes(shape)
  if ('section' in vectors) readSection(disk, vectors.section, offset, target)
  else target.set(vectors.memory.subarray(offset, offset + target.length))
}

/** Outside the engine, a binary vector has one float for each of its bytes. */
export function encodeVector(shape: VectorShape, vector: Float32Array): Uint8Array {
  return shape.metric === 'Hamming' ? Uint8Array.from(vector) : bytesOfArray(vector)
}

export function storedVector(disk: Disk, vectors: StoredVectors, shape: VectorShape, row: number): Float32Array {
  const bytes = new Uint8Array(storedVectorBytes(shape))
  readVectors(disk, vectors, shape, row, bytes)
  return shape.metric === 'Hamming' ? Float32Array.from(bytes) : new Float32Array(bytes.buffer)
}
