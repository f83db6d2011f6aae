/** The point around which a segment's vectors are coded. Any point gives right results; a central one gives small errors. */
import type {TaskThread} from '../runtime/runtime.js'
import {type StoredVectors, storedVector, type VectorShape} from './stored-vectors.js'

const sampleRowsMax = 256
const sampleValuesMax = 1_000_000
/** A vector that is this many times as long as the median is an outlier, which would draw the mean away from all others. */
const outlierFactor = 4

/** Returns the mean of a sample without its outliers; for inner products, scaled to length 1 unless it is zero. */
export async function centreOf(thread: TaskThread, vectors: StoredVectors, shape: VectorShape): Promise<Float64Array> {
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
  for (const {vector} of usual) {
    for (let at = 0; at < sum.length; at++) sum[at] = (sum[at] ?? 0) + (vector[at] ?? 0)
  }
  const divisor = shape.metric === 'InnerProduct' ? lengthOf(sum) : usual.length
  return divisor > 0 ? sum.map((value) => value / divisor) : sum
}

function lengthOf(vector: Float32Array | Float64Array): number {
  let squares = 0
  for (let at = 0; at < vector.length; at++) squares += (vector[at] ?? 0) ** 2
  return Math.sqrt(squares)
}
