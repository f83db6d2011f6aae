/** How a vector field is searched, and the parameters that zvec gets for that. */
import {ZVecIndexType, type ZVecQuery} from '@zvec/zvec'
import type {MetricType} from '../entity/field.js'
import {rerankMax, usualRerank} from './index-types/compressed.js'
import type {Effort, Params, Structure} from './index-types/index-type.js'

export interface SearchPlan {
  readonly column: string
  readonly dimension: number
  readonly metric: MetricType
  /** The structure that the collection has, which may be that of an earlier index. */
  readonly structure: Structure
  /**
   * What finds the nearest documents. Until the collection has the structure that the space wants, it is a scan, or, if
   * the metric is another one too, a comparison with every vector outside zvec.
   */
  readonly by: 'index' | 'scan' | 'scores'
  effort(request: Params): Effort
}

/** zvec refuses a larger `ef`, so an index is never asked for more hits. */
export const candidatesMax = 2_048

/** zvec's IVF index has at most this many lists. */
const listsMax = 1_024
/** The share of its lists that zvec's IVF index probes by default. */
const probedShare = 0.1

/**
 * Whether the index searches at least as thoroughly as requested. zvec 0.7.0 goes back to its default `nprobe` whenever a thread has
 * searched another IVF index before, such as that of another partition. RaBitQ and HNSW keep their parameters.
 */
export function keepsEffort({structure, effort}: SearchPlan, request: Params): boolean {
  if (structure.kind !== 'IVF') return true
  return (effort(request).nprobe ?? 1) <= Math.max(1, Math.round(Math.min(structure.nList, listsMax) * probedShare))
}

export function queryParams(plan: SearchPlan, request: Params, topk: number, isLinear: boolean): ZVecQuery['params'] {
  const {structure} = plan
  if (structure.kind === 'FLAT') return undefined
  const candidates = candidatesOf(plan, request, topk) ?? topk
  if (structure.kind === 'HNSW') return {indexType: ZVecIndexType.HNSW, isLinear, ef: candidates}
  const nprobe = Math.min(plan.effort(request).nprobe ?? 1, structure.nList)
  if (structure.kind === 'IVF') return {indexType: ZVecIndexType.IVF, isLinear, nprobe}
  const scaleFactor = Math.ceil((isLinear ? rerankMax : candidates) / topk)
  return {indexType: ZVecIndexType.IVF_RABITQ, isLinear, nprobe, isUsingRefiner: true, scaleFactor}
}

/** The number of candidates among which a search of the index chooses its hits; null if the structure has none. */
export function candidatesOf({structure, dimension, effort}: SearchPlan, request: Params, topk: number): number | null {
  const {ef = 0, rerank} = effort(request)
  if (structure.kind === 'HNSW') return Math.min(Math.max(ef, topk), candidatesMax)
  if (structure.kind !== 'IVF_RABITQ') return null
  return Math.min(Math.max(rerank ?? usualRerank(topk, dimension), topk), rerankMax)
}
