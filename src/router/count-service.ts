/**
 * Counts the documents of a filter, and the values of fields among them. A count is complete or it fails.
 *
 * Each partition sends many more of its most frequent values than are wanted. If one has still left some out, all are asked again for the
 * values that may be among the best. So counts are exact, and the answer says if a value that nobody has sent could be more frequent.
 */

import type {Facet, FacetQuery} from '../engine/engine.js'
import {compareScalars, type Scalar} from '../engine/filter/json-terms.js'
import {byFrequency} from '../engine/sort-keys.js'
import type {PartitionId} from '../entity/ids.js'
import {parseJson, stringifyJson} from '../entity/json.js'
import {limits} from '../entity/limits.js'
import type {RequestContext} from '../entity/request.js'
import {paramError} from '../errors/coded-error.js'
import {renderFacetValue} from './document-view.js'
import {withKeyFilter} from './key-filter.js'
import {refusing} from './refusal.js'
import {readLoadBalance} from './replica-choice.js'
import type {RouterParts} from './router-parts.js'
import {filterOf, partitionsOf, type SearchRequest, scalarPlace} from './search-request.js'
import type {SpaceNames} from './space-lookup.js'

export interface CountRequest
  extends SpaceNames,
    Pick<SearchRequest, 'filter' | 'partitionId' | 'partitionNames' | 'loadBalance'> {
  readonly facets: readonly {readonly field: string; readonly limit: number}[]
}

export interface CountReply {
  readonly total: number
  readonly facets?: readonly {
    readonly field: string
    readonly values: readonly {readonly value: unknown; readonly count: number}[]
    readonly min: unknown
    readonly max: unknown
    /** Present if a value that is not listed may be more frequent than the last one. */
    readonly approximate?: true
  }[]
}

/** A partition sends so many values for each one that is wanted, counting at least 100. */
const sentFactor = 10

export class CountService {
  constructor(private readonly parts: RouterParts) {}

  async count(request: CountRequest, context: RequestContext): Promise<CountReply> {
    const space = await refusing('failed', () => this.parts.spaces.find(request, context))
    const {filter, partitions, wanted} = refusing('invalid', () => ({
      filter: withKeyFilter(filterOf(space, request), space, context),
      partitions: partitionsOf(space, request),
      wanted: request.facets.map(({field, limit}) => {
        const {max} = limits.facetLimit
        if (limit < 0 || limit > max) throw paramError(`the limit of a facet is ${limit}, but must be 0 to ${max}`)
        return {...scalarPlace(space, field), name: field, limit}
      }),
    }))
    const loadBalance = readLoadBalance(request.loadBalance)
    const ask = async (facets: readonly FacetQuery[]) => {
      const read = (id: PartitionId) =>
        this.parts.scatter.read(space, id, 'count', {filter, facets}, {loadBalance, context})
      const answers = await refusing('unprocessable', () => Promise.all(partitions.map(read)))
      const parsed = answers.map(({facets}) => parseJson(facets) as readonly Facet[])
      const total = answers.reduce((sum, {documents}) => sum + documents, 0)
      return {total, facets: facets.map((_, at) => sumOf(parsed.flatMap((ofPartition) => ofPartition[at] ?? [])))}
    }
    const sent = (limit: number) => (limit === 0 || partitions.length === 1 ? limit : sentFactor * Math.max(100, limit))
    const {total, facets: found} = await ask(wanted.map(({field, path, limit}) => ({field, path, limit: sent(limit)})))
    const facets = wanted.map(async ({name, field, path, type, limit}, at) => {
      const {values, nextCount: unseen, min, max} = found[at] ?? sumOf([])
      const isSettled = unseen === 0 || partitions.length === 1
      const among = values.slice(0, sent(limit)).map(([value]) => stringifyJson(value))
      const exact = isSettled ? values : (await ask([{field, path, among, limit: among.length}])).facets[0]?.values
      const best = exact?.slice(0, limit) ?? []
      const otherMax = (values[among.length]?.[1] ?? 0) + unseen
      return {
        field: name,
        values: best.map(([value, count]) => ({value: renderFacetValue(value, type), count})),
        min: renderFacetValue(min, type),
        max: renderFacetValue(max, type),
        ...(isSettled || otherMax <= (best.at(-1)?.[1] ?? 0) ? {} : {approximate: true as const}),
      }
    })
    return wanted.length === 0 ? {total} : {total, facets: await Promise.all(facets)}
  }
}

/** `nextCount` is then the most that the sum may lack for any value. */
function sumOf(facets: readonly Facet[]): Facet {
  const counts = new Map<Scalar, number>()
  for (const {values} of facets)
    for (const [value, count] of values) counts.set(value, (counts.get(value) ?? 0) + count)
  const bounds = facets.flatMap(({min, max}) => (min === null || max === null ? [] : [min, max])).sort(compareScalars)
  const nextCount = facets.reduce((sum, {nextCount}) => sum + nextCount, 0)
  return {values: [...counts].sort(byFrequency), nextCount, min: bounds[0] ?? null, max: bounds.at(-1) ?? null}
}
