/** The part that query, search and delete have in common: one body, checked against the space. */

import {nearestName} from '../config/nearest.js'
import type {Projection} from '../engine/engine.js'
import {placeOf, type TypedPlace} from '../engine/filter/further-conditions.js'
import {type ClientFilter, parseFilter} from '../engine/filter/parse.js'
import type {SortKey} from '../engine/sort-keys.js'
import type {Filter} from '../entity/document.js'
import {FieldType} from '../entity/field.js'
import type {PartitionId} from '../entity/ids.js'
import {asText, isObject, stringifyJson} from '../entity/json.js'
import {limits} from '../entity/limits.js'
import type {RequestContext} from '../entity/request.js'
import type {Space} from '../entity/space.js'
import {paramError} from '../errors/coded-error.js'
import {namesLike} from './document-refusal.js'
import {withCondition} from './filter-refusal.js'
import type {PageRequest} from './merge.js'
import type {VectorQuery} from './query-vectors.js'
import type {LoadBalance} from './replica-choice.js'
import {routingOf} from './routing.js'
import type {SpaceNames} from './space-lookup.js'
import type {TextQuery} from './text-queries.js'

/** The body as the client sent it, with defaults for absent values. Values without a fixed type are not checked yet. */
export interface SearchRequest extends SpaceNames {
  readonly documentIds: readonly string[]
  readonly partitionId: number | undefined
  readonly next: boolean
  readonly getByHash: boolean
  readonly filter: ClientFilter | undefined
  readonly page: PageRequest
  readonly fields: readonly string[]
  readonly vectorValue: boolean
  readonly vectors: readonly VectorQuery[]
  readonly texts: readonly TextQuery[]
  readonly indexParams: unknown
  readonly bruteForce: boolean
  readonly ranker: unknown
  readonly sort: unknown
  readonly loadBalance: string
  readonly partitionNames: readonly string[]
  /** Whether the answer says how the search was done. */
  readonly explain: boolean
  /** Only a search has these. */
  readonly groupBy?: {readonly field: string; readonly size: number} | undefined
  readonly mmr?: {readonly diversity: number; readonly candidates: number | undefined} | undefined
  readonly highlight?: boolean
  /** With `explain`, the keys of the request that never have an effect on its route. */
  readonly ignored?: readonly string[]
  /** Where a sorted query goes on. */
  readonly cursor?: string | undefined
  /** Whether a delete by filter goes on until nothing matches. */
  readonly all?: boolean
}

/** What a request reads, after it was checked against its space. */
export interface SpaceRead {
  readonly space: Space
  readonly filter: Filter | null
  readonly projection: Projection
  readonly loadBalance: LoadBalance
  readonly context: RequestContext
}

export type PlacedSortKey = SortKey & TypedPlace

/** Makes the checks that the three verbs share, in Vearch's order. Throws PARAM_ERROR and the errors of the filter. */
export function checkedAgainst(
  space: Space,
  request: SearchRequest,
): {filter: Filter | null; projection: Projection; sortKeys: readonly PlacedSortKey[]} {
  const projection = projectionOf(space, request)
  const sortKeys = sortKeysOf(space, request.sort)
  const filter = filterOf(space, request)
  if (request.page.limit <= 0) throw paramError('query limit[topN] is zero')
  return {filter, projection, sortKeys}
}

/** The partitions that `partition_names` and `partition_id` leave. Throws PARAM_ERROR. */
export function partitionsOf(
  space: Space,
  {partitionId, partitionNames}: Pick<SearchRequest, 'partitionId' | 'partitionNames'>,
): readonly PartitionId[] {
  const named = routingOf(space).named(partitionNames)
  if (partitionId === undefined) return named
  const own = requirePartition(space, partitionId)
  if (named.includes(own)) return [own]
  throw paramError(`partition_id ${own} is in none of partition_names`)
}

/** Searches that differ only in their vector share their filter, and the record of a space stays until the space changes. */
const parsedFilters = new WeakMap<ClientFilter, {readonly space: Space; readonly parsed: Filter | null}>()

/** Throws the errors of the filter. */
export function filterOf(space: Space, {filter}: Pick<SearchRequest, 'filter'>): Filter | null {
  if (filter === undefined) return null
  const known = parsedFilters.get(filter)
  if (known?.space === space) return known.parsed
  try {
    const parsed = parseFilter(filter, space)
    parsedFilters.set(filter, {space, parsed})
    return parsed
  } catch (thrown) {
    throw withCondition(thrown, filter, space)
  }
}

/**
 * All scalar fields unless `fields` names some. Vectors are included if they are named, or if `vector_value` asks for
 * all of them. Throws PARAM_ERROR.
 */
export function projectionOf(
  space: Space,
  {fields, vectorValue}: Pick<SearchRequest, 'fields' | 'vectorValue'>,
): Projection {
  const named = fields.filter((field) => field !== '_id')
  for (const field of named) {
    if (!Object.hasOwn(space.space_properties, field)) throw paramError(`field [${field}] is not exist in the space`)
  }
  const isVector = (field: string) => space.space_properties[field]?.field_type === FieldType.vector
  if (fields.length > 0) {
    return {fields: named.filter((field) => !isVector(field)), vectors: named.filter(isVector)}
  }
  return {fields: 'all', vectors: vectorValue ? Object.keys(space.space_properties).filter(isVector) : []}
}

const sortOptions = {order: ['asc', 'desc'], mode: ['min', 'max'], missing: ['_last', '_first']}

/** Leaves out `_score`, which a query does not have. Throws PARAM_ERROR. */
function sortKeysOf(space: Space, sort: unknown): readonly PlacedSortKey[] {
  if (sort === undefined) return []
  if (!Array.isArray(sort) || sort.length > limits.facets.max) throw paramError('invalid sort')
  return sort.flatMap((item) => {
    const [name, {order, mode, missing}] = typeof item === 'string' ? [item, {}] : sortItem(item)
    if (name === '_score') return []
    const place = placeOf(name, space)
    if (place === null) throw paramError(`sort field [${name}] not space field`)
    const isDescending = order === 'desc'
    const isMax = mode === undefined ? isDescending : mode === 'max'
    return {...place, isDescending, isMissingFirst: missing === '_first', mode: isMax ? 'max' : 'min'} as const
  })
}

function sortItem(item: unknown): [name: string, options: Readonly<Record<string, unknown>>] {
  const [entry, ...others] = isObject(item) ? Object.entries(item) : []
  if (entry === undefined || others.length > 0) throw paramError('invalid sort')
  const options = isObject(entry[1]) ? entry[1] : {order: entry[1]}
  const isAllowed = ([key, allowed]: [string, string[]]) =>
    options[key] === undefined || allowed.includes(asText(options[key]))
  if (!Object.entries(sortOptions).every(isAllowed)) throw paramError('invalid sort')
  // Clients send other options of Elasticsearch, which have no effect. A misspelt one would change the order unnoticed.
  for (const key of Object.keys(options)) {
    const meant = Object.hasOwn(sortOptions, key) ? null : nearestName(key, Object.keys(sortOptions))
    if (meant !== null) throw paramError(`invalid sort: it has the option ${key}; did you mean ${meant}?`)
  }
  return [entry[0], options]
}

/** The field or JSON path that a facet or a group is made by. Throws PARAM_ERROR. */
export function scalarPlace(space: Space, name: string): TypedPlace {
  const place = name === '_id' ? null : placeOf(name, space)
  if (place === null)
    throw paramError(`field:[${name}] not found in space fields; ${namesLike(name, space.space_properties)}`)
  if (place.type === FieldType.vector) throw paramError(`field:[${name}] is a vector, which has no values to compare`)
  return place
}

/** Throws PARAM_ERROR. */
export function readIndexParams(params: unknown): Readonly<Record<string, unknown>> {
  if (params === undefined) return {}
  if (isObject(params)) return params
  throw paramError(`unmarshal err:[it is not an object] , searchReq.IndexParams:[${stringifyJson(params)}]`)
}

/** The partition that the client names. Throws PARAM_ERROR if it belongs to another space. */
export function requirePartition(space: Space, id: number): PartitionId {
  if (routingOf(space).has(id)) return id
  throw paramError(`partition_id ${id} not belong to space ${space.name}`)
}
