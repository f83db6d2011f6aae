import type {MetricType} from '../entity/field.js'
import {type FieldsAndIndexes, type SpaceIndex, vectorIndexOf} from './space-indexes.js'

/**
 * Returns the metric of a vector field: the one set in its index, inline or at the top level, or else the default of
 * the index type, which is L2 for HNSW and InnerProduct for the others. BINARYIVF has only Hamming.
 */
export function metricOf(space: FieldsAndIndexes, field: string, searchParams: SpaceIndex['params'] = {}): MetricType {
  return searchedMetric(indexMetric(vectorIndexOf(space, field)), searchParams)
}

/** A search among floats may name the other metric. */
export function searchedMetric(own: MetricType, {metric_type: named}: SpaceIndex['params']): MetricType {
  return (own === 'Hamming' ? null : metricNamed(named)) ?? own
}

/** The vectors of a field with `Cosine` are normalised. */
function metricNamed(name: unknown): MetricType | null {
  return name === 'L2' ? name : name === 'InnerProduct' || name === 'Cosine' ? 'InnerProduct' : null
}

export function indexMetric(index: SpaceIndex): MetricType {
  if (index.type === 'BINARYIVF') return 'Hamming'
  return metricNamed(index.params.metric_type) ?? (index.type === 'HNSW' ? 'L2' : 'InnerProduct')
}

/** Returns a negative number if `a` is the better score, for sorting best first. */
export function compareScores(metric: MetricType, a: number, b: number): number {
  return metric === 'InnerProduct' ? b - a : a - b
}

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
