/** The first step of every build: the centre, and the head and the code of each row unless the index is compressed. */
import type {EngineRuntime, Task, TaskThread} from '../runtime/runtime.js'
import {paddedDimension, type ResidentIndex, useCodesOf} from './index-layout.js'
import {scratchOf} from './scratch.js'
import {type BuildTurn, buildInSlices, type Slice} from './slices.js'
import {readVectors, type StoredVectors, storedVector, storedVectorBytes, type VectorShape} from './stored-vectors.js'

export interface CodesBuild {
  readonly index: ResidentIndex
  readonly vectors: StoredVectors
  readonly shape: VectorShape
  /** For a graph: the address of an array in the index's region, which gets a hash of each full vector. */
  readonly fingerprints?: number
}

export async function buildCodes(runtime: EngineRuntime, build: CodesBuild, turn: BuildTurn): Promise<void> {
  const {rows, dimension} = build.index
  const itemMicros = 1 + paddedDimension(dimension) / 100
  await runtime.build(centreTask, build, {expectedMicros: 2 * Math.min(rows, 256) * itemMicros, ...turn})
  if (build.index.coding === 'signs') return
  await buildInSlices(runtime, encodeTask, build, {from: 0, to: rows, itemMicros}, turn)
}

const centreTask: Task<CodesBuild, void> = {
  name: 'vectors.centre',
  async run({index, vectors, shape}, thread) {
    const centre = await centreOf(thread, vectors, shape)
    new Float64Array(thread.attach(index.region).buffer, index.at.centre, index.dimension).set(centre)
  },
}

const encodedRowsPerPause = 64

const encodeTask: Task<Slice & {readonly input: CodesBuild}, void> = {
  name: 'vectors.encode',
  async run({from, to, input: {index, vectors, shape, fingerprints}}, thread) {
    const scratch = scratchOf(thread.attach(index.region))
    const vectorBytes = storedVectorBytes(shape)
    const step = Math.min(encodedRowsPerPause, Math.floor(scratch.vectors.length / vectorBytes))
    for (let row = from; row < to; row += step) {
      const count = Math.min(step, to - row)
      readVectors(thread.disk, vectors, shape, row, scratch.vectors.subarray(0, count * vectorBytes))
      useCodesOf(scratch, index)
      scratch.kernels.encodeRows(scratch.vectors.byteOffset, row, count)
      if (fingerprints !== undefined) {
        scratch.kernels.fingerprintVectors(
          scratch.vectors.byteOffset,
          count,
          fingerprints + row * Uint32Array.BYTES_PER_ELEMENT,
        )
      }
      await thread.pause()
    }
  },
}

export const codesTasks = [centreTask, encodeTask]

const sampleRowsMax = 256
const sampleValuesMax = 1_000_000
/** A vector that is this many times as long as the median is an outlier, which would draw the mean away from all others. */
const outlierFactor = 4

/**
 * The point around which vectors are coded: the mean of a sample without its outliers; for inner products, scaled to length 1 unless
 * it is zero. Any point gives right results; a central one gives small errors.
 */
async function centreOf(thread: TaskThread, vectors: StoredVectors, shape: VectorShape): Promise<Float64Array> {
  const count = Math.min(vectors.rows, sampleRowsMax, Math.floor(sampleValuesMax / shape.length))
  const sample: {vector: Float32Array; length: number}[] = []
  for (let at = 0; at < count; at++) {
    const vector = storedVector(thread.disk, vectors, shape, Math.floor((at * vectors.rows) / count))
    sample.push({vector, length: lengthOf(vector)})
    if (at % 32 === 31) await thread.pause()
  }
  const median = Float64Array.from(sample, ({length}) => length).sort()[count >> 1] ?? 0
  const usual = sample.filter(({length}) => length <= outlierFactor * median)
  const sum = new Float64Array(shape.length)
  for (const {vector} of usual) addTo(sum, vector)
  const divisor = shape.metric === 'InnerProduct' ? lengthOf(sum) : usual.length
  return divisor > 0 ? sum.map((value) => value / divisor) : sum
}

function addTo(sum: Float64Array, vector: Float32Array): void {
  for (let at = 0; at < sum.length; at++) sum[at] = (sum[at] ?? 0) + (vector[at] ?? 0)
}

export function lengthOf(vector: Float32Array | Float64Array): number {
  let squares = 0
  for (let at = 0; at < vector.length; at++) squares += (vector[at] ?? 0) ** 2
  return Math.sqrt(squares)
}
