/** Reads the `vectors` of a search: the query vectors for each field. */
import {type VectorField, vectorFields} from '../engine/vectors/vector-field.js'
import {floatsOfBase64} from '../entity/base64-vector.js'
import {FloatList} from '../entity/float-list.js'
import {asText, isObject} from '../entity/json.js'
import {limits} from '../entity/limits.js'
import type {Space} from '../entity/space.js'
import {paramError} from '../errors/coded-error.js'
import type {WireSearch} from '../rpc/ps-messages.js'
import {holdsFloatsOf, readVector, textHint} from './vector-parser.js'

/** One element of `vectors`, as the client sent it. */
export interface VectorQuery {
  readonly field: string
  readonly feature: unknown
  /** The document whose vector takes the place of `feature`. */
  readonly documentId?: string | undefined
  /** How much the vector counts where lists are ranked together. */
  readonly weight?: number | undefined
  readonly minScore: number | undefined
  readonly maxScore: number | undefined
  readonly symbol: string
  readonly value: number | undefined
  readonly format: string
}

export interface QueryVectors {
  readonly vectors: WireSearch['vectors']
  readonly weights: readonly number[]
  /** The number of queries in each of the vectors. */
  readonly queries: number
}

/** What a single vector has, whatever the ranker. */
const onlyWeight = [1]
const formats = ['', 'normalization', 'normal', 'no']

/** The ranker may have params for the search's `texts` too. Throws PARAM_ERROR. */
export function readQueryVectors(
  space: Space,
  vectors: readonly VectorQuery[],
  ranker: unknown,
  texts = 0,
): QueryVectors {
  let queries = 0
  const read = vectors.map((query) => {
    const vector = readVectorQuery(space, query)
    if (queries === 0) queries = vector.count
    if (vector.count !== queries) {
      const {field, values, dimension} = vector
      throw paramError(
        `vector field:[${field}] not same as queryNum, embedding length [${values}], dimension [${dimension}] `,
      )
    }
    return vector.wire
  })
  return {vectors: read, queries, weights: weightsOf(vectors.length, ranker, texts)}
}

function readVectorQuery(space: Space, query: VectorQuery) {
  const {field, format} = query
  if (!Object.hasOwn(space.space_properties, field)) throw paramError(`field:[${field}] not found in space fields`)
  const vector = vectorFields(space).find(({name}) => name === field)
  if (vector === undefined) throw paramError(`field:[${field}] is not vector type`)
  const dimension = vector.length
  const values = featureOf(vector, query.feature)
  const count = values.length / dimension
  if (count === 0 || !Number.isInteger(count)) {
    throw paramError(
      `vector embedding length [${values.length}] err, dimension is [${dimension}], not equals dimension multiple:[${values.length % dimension}]`,
    )
  }
  if (count > limits.queries.max)
    throw paramError(`${count} query vectors in one request, at most ${limits.queries.max}`)
  if (!formats.includes(format)) throw paramError(`unknow vector process format:[${format}]`)
  const isReady = holdsFloatsOf(vector, query.feature) && !vector.isNormalised
  const {buffer, byteOffset, byteLength} = isReady ? query.feature.floats : readFeatures(vector, values)
  const wire = {field, features: new Uint8Array(buffer, byteOffset, byteLength)}
  const isBounded = (query.value ?? query.minScore ?? query.maxScore) !== undefined
  return {field, count, dimension, values: values.length, wire: isBounded ? {...wire, ...bounds(query)} : wire}
}

function featureOf(field: VectorField, sent: unknown): ArrayLike<unknown> {
  if (holdsFloatsOf(field, sent)) return sent.floats
  const feature = FloatList.asWritten(sent)
  if (feature === undefined) throw paramError('vector embedding is null')
  if (typeof feature === 'string') {
    const floats = floatsOfBase64(feature)
    if (floats === null) throw paramError(`vector embedding can not be read: ${textHint}`)
    return floats
  }
  if (!Array.isArray(feature)) throw paramError('vector embedding should be an array of numbers')
  return feature
}

/** Normalises each query vector by itself, never a batch as one long vector. */
function readFeatures(field: VectorField, values: ArrayLike<unknown>): Float32Array {
  const floats = new Float32Array(values.length)
  for (let from = 0; from < values.length; from += field.length) {
    readVector(field, values, from, floats.subarray(from, from + field.length))
  }
  return floats
}

/** `symbol` and `value` are the older way to write a bound, and take precedence over the newer one. */
function bounds(query: VectorQuery): {minScore?: number; maxScore?: number} {
  let {minScore, maxScore} = query
  const {value} = query
  const symbol = query.symbol.trim()
  if (value !== undefined) {
    if (symbol === '>' || symbol === '>=') minScore = value
    else if (symbol === '<' || symbol === '<=') maxScore = value
    else throw paramError(`symbol value unknow:[${symbol}]`)
  }
  return {
    ...(minScore === undefined ? {} : {minScore: minScore - rounding(minScore)}),
    ...(maxScore === undefined ? {} : {maxScore: maxScore + rounding(maxScore)}),
  }
}

/**
 * By how much a score may differ from the exact one. Scores are computed with 32 bits: for two equal vectors of length 1,
 * the product was off by up to 2^-21 with 20,000 dimensions, and the squared distance by 2^-47.
 */
function rounding(score: number): number {
  return Math.abs(score) * 2 ** -20 + 2 ** -40
}

/** Whether each vector field is a list of its own, so that a hit needs to be in only one of them. */
export function isUnion(ranker: unknown): boolean {
  return isObject(ranker) && ranker.type === 'RRFRanker'
}

/** Returns the `params` of a ranker, unchecked. Throws PARAM_ERROR if its type is unknown. */
export function rankerParams(ranker: unknown): unknown {
  const {type, params} = isObject(ranker) ? ranker : {}
  if (type === 'WeightedRanker' || type === 'RRFRanker') return params
  throw paramError(`unsupport ranker type: ${asText(type ?? '')}, now only support WeightedRanker and RRFRanker`)
}

/** The weights in a sum of several vectors' scores are equal unless a WeightedRanker sets them. */
function weightsOf(count: number, ranker: unknown, texts: number): readonly number[] {
  if (count === 1) return onlyWeight
  const equal = Array.from({length: count}, () => 1 / count)
  if (count < 2 || ranker === undefined || isUnion(ranker)) return equal
  const params = rankerParams(ranker)
  if (params === undefined || params === null) return equal
  const weights: readonly unknown[] = Array.isArray(params) ? params : [params]
  if (weights.length !== count && weights.length !== count + texts)
    throw paramError(`ranker params length ${weights.length} is not equal to ${count} vectors`)
  return weights.slice(0, count).map((weight) => {
    if (typeof weight !== 'number' || !Number.isFinite(weight)) throw paramError('ranker params should be numbers')
    return weight
  })
}
