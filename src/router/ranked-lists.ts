/** Decides which lists of a search are ranked together, and how much each of them counts. Pure. */
import {paramError} from '../errors/coded-error.js'
import {isUnion, type QueryVectors, rankerParams} from './query-vectors.js'
import type {SearchRequest} from './search-request.js'
import type {SearchedText} from './text-queries.js'

export interface RankedLists {
  readonly vectors: readonly {readonly query: QueryVectors; readonly weight: number}[]
  readonly texts: readonly {readonly text: SearchedText; readonly weight: number}[]
}

/**
 * Null if the search has only one list, which keeps its own scores. Several vector fields are one list unless they are a union; the
 * ranker then weighs their scores, and the list has the mean of their weights. Throws PARAM_ERROR.
 */
export function rankedLists(
  {vectors, ranker}: SearchRequest,
  query: QueryVectors,
  texts: readonly SearchedText[],
): RankedLists | null {
  const isSummed = vectors.length > 1 && !isUnion(ranker)
  if ((isSummed ? 1 : vectors.length) + texts.length < 2) return null
  if (query.queries > 1) throw paramError(`RRFRanker takes one vector for each field, not ${query.queries}`)
  const params = weightsIn(ranker, vectors.length, texts.length)
  // Params for summed fields alone compare them with each other, not with the texts.
  const ofRanker = isSummed && params.length === vectors.length ? [] : params
  const weightOf = (at: number, own: number | undefined) => {
    const weight = (own ?? 1) * (ofRanker[at] ?? 1)
    if (weight > 0 && Number.isFinite(weight)) return weight
    throw paramError('the weights of vectors and texts should be larger than 0, and finite')
  }
  const ofFields = query.vectors.map((vector, at) => ({
    query: {...query, vectors: [vector], weights: [1]},
    weight: weightOf(at, vectors[at]?.weight),
  }))
  const weight = ofFields.reduce((sum, field) => sum + field.weight, 0) / ofFields.length
  return {
    vectors: isSummed ? [{query, weight}] : ofFields,
    texts: texts.map((text, at) => ({text, weight: weightOf(vectors.length + at, text.weight)})),
  }
}

function weightsIn(ranker: unknown, vectors: number, texts: number): readonly number[] {
  if (ranker === undefined) return []
  const params = rankerParams(ranker)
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
  return [
    ...ignored,
    ...unless(ranker === undefined || lists !== null || vectors.length > 1, 'ranker'),
    ...vectors.flatMap(({weight}, at) => unless(weight === undefined || lists !== null, `vectors[${at}].weight`)),
    ...texts.flatMap(({weight}, at) => unless(weight === undefined || lists !== null, `texts[${at}].weight`)),
    ...Object.keys(indexParams ?? {}).flatMap((key) => unless(effectiveParams.includes(key), `index_params.${key}`)),
  ]
}
