/** Decides which lists of a search are ranked together, and how much each of them counts. Pure. */
import {isObject} from '../entity/json.js'
import {paramError} from '../errors/coded-error.js'
import {isUnion, type QueryVectors} from './query-vectors.js'
import type {SearchRequest} from './search-request.js'
import type {SearchedText} from './text-queries.js'

export interface RankedLists {
  readonly vectors: readonly {readonly query: QueryVectors; readonly weight: number}[]
  readonly texts: readonly {readonly text: SearchedText; readonly weight: number}[]
}

/**
 * Null if the search has only one list, which keeps its own scores. Several vector fields are one list unless they are a union; the
 * ranker then weighs their scores. Throws PARAM_ERROR.
 */
export function rankedLists(
  {vectors, ranker}: SearchRequest,
  query: QueryVectors,
  texts: readonly SearchedText[],
): RankedLists | null {
  const isSummed = vectors.length > 1 && !isUnion(ranker)
  const queries = isSummed ? [query] : query.vectors.map((vector) => ({...query, vectors: [vector], weights: [1]}))
  if (queries.length + texts.length < 2) return null
  if (query.queries > 1) throw paramError(`RRFRanker takes one vector for each field, not ${query.queries}`)
  const ofRanker = isSummed ? [] : weightsIn(ranker, vectors.length, texts.length)
  const weightOf = (at: number, own: number | undefined) => {
    const weight = (own ?? 1) * (ofRanker[at] ?? 1)
    if (weight > 0) return weight
    throw paramError('the weights of vectors and texts should be larger than 0')
  }
  return {
    vectors: queries.map((query, at) => ({query, weight: isSummed ? 1 : weightOf(at, vectors[at]?.weight)})),
    texts: texts.map((text, at) => ({text, weight: weightOf(vectors.length + at, text.weight)})),
  }
}

function weightsIn(ranker: unknown, vectors: number, texts: number): readonly number[] {
  if (ranker === undefined) return []
  const {type, params} = isObject(ranker) ? ranker : {}
  if (type !== 'WeightedRanker' && type !== 'RRFRanker') {
    throw paramError(`unsupport ranker type: ${String(type ?? '')}, now only support WeightedRanker and RRFRanker`)
  }
  if (params === undefined || params === null) return []
  if (Array.isArray(params) && params.every(Number.isFinite) && [vectors, vectors + texts].includes(params.length))
    return params
  throw paramError(
    `ranker params should be ${vectors + texts} numbers: one for each element of vectors, and then of texts`,
  )
}

const effectiveParams = ['metric_type', 'efSearch', 'nprobe', 'l_search', 'recall_num']

/** The keys of the search that have had no effect. */
export function ignoredKeys(
  {ignored = [], vectors, texts, ranker, indexParams}: SearchRequest,
  lists: RankedLists | null,
): string[] {
  const unless = (hasEffect: boolean, key: string) => (hasEffect ? [] : [key])
  const areWeighted = lists?.vectors.length === vectors.length
  return [
    ...ignored,
    ...unless(ranker === undefined || lists !== null || vectors.length > 1, 'ranker'),
    ...vectors.flatMap(({weight}, at) => unless(weight === undefined || areWeighted, `vectors[${at}].weight`)),
    ...texts.flatMap(({weight}, at) => unless(weight === undefined || lists !== null, `texts[${at}].weight`)),
    ...Object.keys(indexParams ?? {}).flatMap((key) => unless(effectiveParams.includes(key), `index_params.${key}`)),
  ]
}
