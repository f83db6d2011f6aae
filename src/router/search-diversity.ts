/**
 * Maximal marginal relevance: chooses hits one after the other, each time the one with the best mix of being near the query and far from
 * those chosen before. Both are cosines, whatever the metric of the index, except that lists ranked together bring their own relevance.
 */
import {vectorFields} from '../engine/vectors/vector-field.js'
import {limits} from '../entity/limits.js'
import type {Space} from '../entity/space.js'
import {paramError} from '../errors/coded-error.js'
import type {HitList} from './merge.js'
import type {QueryVectors} from './query-vectors.js'
import type {SearchRequest} from './search-request.js'

export interface Diversity {
  readonly field: string
  readonly query: Float32Array
  /** From 0, where only the query counts, to 1. */
  readonly diversity: number
  readonly candidates: number
}

/** About as many products are summed in a millisecond. */
const productsOfStep = 500_000

/** `hits` is where the page ends. Throws PARAM_ERROR. */
export function readDiversity(
  space: Space,
  mmr: NonNullable<SearchRequest['mmr']>,
  {vectors}: QueryVectors,
  hits: number,
): Diversity {
  const {max} = limits.groups
  const {diversity, candidates = Math.min(max, Math.max(50, 4 * hits))} = mmr
  const [vector, other] = vectors
  const isBinary = vectorFields(space).some(({name, metric}) => name === vector?.field && metric === 'Hamming')
  if (vector === undefined || other !== undefined || isBinary) throw paramError('mmr takes one vector field, of floats')
  if (!(diversity >= 0 && diversity <= 1)) throw paramError(`diversity is ${diversity}, but must be 0 to 1`)
  if (candidates < hits || candidates > max)
    throw paramError(`mmr has at least as many candidates as hits, and at most ${max}`)
  return {field: vector.field, query: new Float32Array(new Uint8Array(vector.features).buffer), diversity, candidates}
}

/** `hits` have the vectors of the field. Returns them in the order of their choice. */
export async function diversified(
  hits: HitList,
  {field, query, diversity}: Diversity,
  {limit, areRanked, step}: {readonly limit: number; readonly areRanked: boolean; step(): Promise<void>},
): Promise<HitList> {
  const direction = unit(query)
  const left = hits.map((hit) => {
    // A hit of a text may lack the vector.
    const vector = unit(hit.document.vectors[field] ?? new Float32Array(query.length))
    const relevance = areRanked ? hit.score / (hits[0]?.score ?? 1) : dot(vector, direction)
    return {hit, vector, relevance, nearest: Number.NEGATIVE_INFINITY}
  })
  const chosen: HitList[number][] = []
  for (let products = 0; chosen.length < limit && left.length > 0;) {
    const worth = left.map(({relevance, nearest}) =>
      chosen.length === 0 ? relevance : (1 - diversity) * relevance - diversity * nearest,
    )
    for (const best of left.splice(worth.indexOf(Math.max(...worth)), 1)) {
      chosen.push(best.hit)
      for (const other of left) other.nearest = Math.max(other.nearest, dot(other.vector, best.vector))
    }
    products += left.length * query.length
    if (products < productsOfStep) continue
    products = 0
    await step()
  }
  return chosen
}

function dot(a: Float32Array, b: Float32Array): number {
  let sum = 0
  for (let at = 0; at < a.length; at++) sum += (a[at] ?? 0) * (b[at] ?? 0)
  return sum
}

function unit(vector: Float32Array): Float32Array {
  const length = Math.sqrt(dot(vector, vector)) || 1
  return vector.map((element) => element / length)
}
