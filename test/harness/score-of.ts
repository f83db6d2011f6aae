/** The plain computation of scores, with which tests compare the kernels and the engine. */
import type {MetricType} from '../../src/entity/field.js'

/** Returns the squared distance for L2, the dot product for InnerProduct, and the number of differing bits for Hamming. */
export function scoreOf(metric: MetricType, a: Float32Array, b: Float32Array): number {
  let sum = 0
  for (let index = 0; index < a.length; index++) {
    const left = a[index] ?? 0
    const right = b[index] ?? 0
    if (metric === 'Hamming') for (let bits = left ^ right; bits !== 0; bits &= bits - 1) sum++
    else sum += metric === 'L2' ? (left - right) ** 2 : left * right
  }
  return Math.fround(sum)
}
