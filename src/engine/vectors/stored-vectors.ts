/** The full vectors of one field, row after row: in the file of a segment, in the memory of a tail, or in the sources of a merge. */
import type {Disk} from '../../env/disk.js'
import {assert} from '../../errors/assert.js'
import {type FileSection, readSection} from '../files/block-file.js'
import {bytesOfArray} from '../files/block-format.js'
import {copyShared} from '../files/copy-shared.js'

export interface VectorShape {
  /** The number of elements: floats, or bytes for Hamming distances. */
  readonly length: number
  readonly metric: 'L2' | 'InnerProduct' | 'Hamming'
}

/** For each row of a merged segment, its source and its row there. */
export interface RowOrigins {
  readonly sources: Uint32Array
  readonly rows: Uint32Array
}

/** Plain data that any thread can read with. Its arrays are views of a `SharedArrayBuffer`. */
export type StoredVectors = {readonly rows: number} & (
  | {readonly section: FileSection}
  | {readonly memory: Uint8Array}
  /** The field was added after these rows were written. They read as zeros. */
  | {readonly isAbsent: true}
  | {readonly sources: readonly StoredVectors[]; readonly origins: RowOrigins}
)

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
  else if ('memory' in vectors) copyShared(vectors.memory.subarray(offset, offset + target.length), target)
  else if ('isAbsent' in vectors) target.fill(0)
  else gatherVectors(disk, vectors.sources, vectors.origins, shape, row, target)
}

/** Reads consecutive rows of a source at once. */
function gatherVectors(
  disk: Disk,
  sources: readonly StoredVectors[],
  origins: RowOrigins,
  shape: VectorShape,
  firstRow: number,
  target: Uint8Array,
): void {
  const bytes = storedVectorBytes(shape)
  for (let row = firstRow, end = firstRow + target.length / bytes; row < end;) {
    const [source = -1, first = 0, offset] = [origins.sources[row], origins.rows[row], (row - firstRow) * bytes]
    const stored = sources[source]
    assert(stored !== undefined, 'every row has a source')
    let run = 1
    while (row + run < end && origins.sources[row + run] === source && origins.rows[row + run] === first + run) run++
    readVectors(disk, stored, shape, first, target.subarray(offset, offset + run * bytes))
    row += run
  }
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
