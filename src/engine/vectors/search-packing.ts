/** The input and the output of a search, and their form in a worker's mailbox. */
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

export interface SearchOutput {
  /** For each query: part, row and distance of each hit. Numbers reach another thread many times as fast as objects. */
  readonly hits: number[][]
  /** Whether all accepted rows of some part were compared. */
  isScanned: boolean
  /** The most candidates among which a graph or lists chose; 0 if none was used. */
  candidates: number
}

const metrics = ['L2', 'InnerProduct', 'Hamming'] as const
const effortKeys = ['ef', 'nprobe', 'lists', 'rerank'] as const
const none = -1

export const searchPacking: Packing<SearchInput, SearchOutput> = {
  putInput({terms, queries}, slot, keyOf) {
    slot.put(terms.parts.length)
    for (const {vectors, index, accepted} of terms.parts) {
      // A tail grows, but its memory stays.
      slot.put(keyOf('memory' in vectors ? vectors.memory : vectors))
      slot.put(vectors.rows)
      slot.put(index === null ? none : keyOf(index))
      slot.put(accepted?.count ?? none)
      if (accepted !== null) slot.putArray(accepted.bitmap)
    }
    slot.put(terms.length)
    slot.put(metrics.indexOf(terms.metric))
    slot.put(Number(terms.isNormalised))
    slot.put(terms.topK)
    slot.put(terms.near)
    slot.put(terms.far)
    slot.put(Number(terms.effort !== null))
    if (terms.effort !== null) for (const key of effortKeys) slot.put(terms.effort[key] ?? Number.NaN)
    slot.putList(queries, (query) => slot.putArray(query))
  },

  nextInput(slot, kept) {
    const parts: SearchedPart[] = []
    for (let left = slot.next(); left > 0; left--) {
      const stored = kept<StoredVectors | Uint8Array>(slot.nextInteger())
      const rows = slot.nextInteger()
      const index = slot.nextInteger()
      const count = slot.nextInteger()
      parts.push({
        vectors: stored instanceof Uint8Array ? {rows, memory: stored} : stored,
        index: index === none ? null : kept<ResidentIndex>(index),
        accepted: count === none ? null : {bitmap: slot.nextWords(), count},
      })
    }
    const terms = {
      length: slot.nextInteger(),
      metric: metrics[slot.nextInteger()] ?? 'L2',
      isNormalised: slot.next() === 1,
      parts,
      topK: slot.nextInteger(),
      near: slot.next(),
      far: slot.next(),
      effort: slot.next() === 1 ? ({} as Record<string, number>) : null,
    }
    for (let at = 0; terms.effort !== null && at < effortKeys.length; at++) {
      const value = slot.next()
      if (!Number.isNaN(value)) terms.effort[effortKeys[at] ?? ''] = value
    }
    const queries = slot.nextList(() => slot.nextFloats())
    return {terms, plans: planSearch(terms), queries}
  },

  putOutput({hits, isScanned, candidates}, slot) {
    slot.putList(hits, (numbers) => slot.putList(numbers, (number) => slot.put(number)))
    slot.put(Number(isScanned))
    slot.put(candidates)
  },

  nextOutput(slot) {
    const hits = slot.nextList(() => slot.nextList(() => slot.next()))
    return {hits, isScanned: slot.next() === 1, candidates: slot.next()}
  },
}
