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

export function indexMetric(index: Pick<SpaceIndex, 'type' | 'params'>): MetricType {
  if (index.type === 'BINARYIVF') return 'Hamming'
  return metricNamed(index.params.metric_type) ?? (index.type === 'HNSW' ? 'L2' : 'InnerProduct')
}

/** Returns a negative number if `a` is the better score, for sorting best first. */
export function compareScores(metric: MetricType, a: number, b: number): number {
  return metric === 'InnerProduct' ? b - a : a - b
}
