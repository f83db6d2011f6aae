/** The input of a search, and its form on the way to a worker, which keeps the descriptions of segments from earlier searches. */
import type {Packing} from '../runtime/runtime.js'
import type {ResidentIndex} from './index-layout.js'
import type {SearchedPart, SearchTerms} from './query-search.js'
import {type PartPlan, planSearch} from './search-plan.js'
import type {StoredVectors} from './stored-vectors.js'

export interface SearchInput {
  readonly terms: SearchTerms
  readonly plans: readonly PartPlan[]
  readonly queries: readonly Float32Array[]
}

/** The vectors of a tail are not kept, because they would hold its memory. */
type PackedPart = [vectors: number | StoredVectors, index: number | null, accepted: SearchedPart['accepted']]
type PackedSearch = [
  ...Values<['length', 'metric', 'isNormalised', 'topK', 'near', 'far', 'effort']>,
  PackedPart[],
  SearchInput['queries'],
]
type Values<Keys extends (keyof SearchTerms)[]> = {[At in keyof Keys]: SearchTerms[Keys[At]]}

export const searchPacking: Packing<SearchInput, PackedSearch> = {
  pack({terms: {length, metric, isNormalised, topK, near, far, effort, parts}, queries}, kept) {
    const packed = parts.map(
      ({vectors, index, accepted}): PackedPart => [
        'section' in vectors ? kept(vectors) : vectors,
        index && kept(index),
        accepted,
      ],
    )
    return [length, metric, isNormalised, topK, near, far, effort, packed, queries]
  },
  unpack([length, metric, isNormalised, topK, near, far, effort, packed, queries], kept) {
    const parts = packed.map(([vectors, index, accepted]) => ({
      vectors: typeof vectors === 'number' ? kept<StoredVectors>(vectors) : vectors,
      index: index === null ? null : kept<ResidentIndex>(index),
      accepted,
    }))
    const terms = {length, metric, isNormalised, parts, topK, near, far, effort}
    return {terms, plans: planSearch(terms), queries}
  },
}
