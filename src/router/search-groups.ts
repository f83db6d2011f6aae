/**
 * Finds the best hits of each of the best groups. It searches again until it has them: first without the groups that are full, and when it
 * has enough groups, only in those that are not. So one group with very many good hits hides no other.
 */
import {textHitsMax} from '../engine/engine.js'
import {noneOf, oneOf, type TypedPlace} from '../engine/filter/further-conditions.js'
import {type Scalar, scalarsOf} from '../engine/filter/json-terms.js'
import {indexedScalars} from '../engine/space-indexes.js'
import type {Condition, Filter} from '../entity/document.js'
import {FieldType} from '../entity/field.js'
import {limits} from '../entity/limits.js'
import type {Space} from '../entity/space.js'
import {paramError} from '../errors/coded-error.js'
import type {HitList} from './merge.js'
import {type SearchRequest, scalarPlace} from './search-request.js'

export interface Grouping {
  readonly place: TypedPlace
  /** The hits of each group. */
  readonly size: number
}

const depthMin = 100

/** Throws PARAM_ERROR. */
export function readGrouping(
  space: Space,
  {field, size}: NonNullable<SearchRequest['groupBy']>,
  groups: number,
): Grouping {
  const place = scalarPlace(space, field)
  if (place.type === FieldType.stringArray)
    throw paramError(`group_by takes a field with one value, and ${field} is an array`)
  if (!indexedScalars(space).has(place.field)) throw paramError(`group_by needs a scalar index on ${place.field}`)
  if (size < 1 || groups > limits.groups.max || groups * size >= textHitsMax) {
    throw paramError(
      `a search has up to ${limits.groups.max} groups, with at least one hit each and fewer than ${textHitsMax} together`,
    )
  }
  return {place, size}
}

/** Returns the groups by their best hits. `find` gives the best hits among the documents that also meet the condition, with the field. */
export async function searchGroups(
  {place, size}: Grouping,
  limit: number,
  find: (condition: Condition | Filter, topK: number) => Promise<HitList>,
): Promise<readonly (readonly [value: Scalar, hits: HitList])[]> {
  const groups = new Map<Scalar, HitList[number][]>()
  const depth = Math.min(textHitsMax, Math.max(depthMin, 2 * limit * size))
  const where = (isFull: boolean) =>
    [...groups].flatMap(([value, {length}]) => ((length === size) === isFull ? [value] : []))
  // A JSON path may hold objects or empty arrays. Excluding them scans the field's values, so it is done only if they fill a result.
  let needsScalar = false
  for (let isWorthMore = true; isWorthMore && where(true).length < limit;) {
    const open = groups.size < limit ? noneOf(place, where(true)) : oneOf(place, where(false))
    const hits = await find(needsScalar ? {operator: 'AND', conditions: [open, hasScalar(place)]} : open, depth)
    let taken = 0
    for (const hit of hits) {
      const [value] = scalarsOf(hit.document.fields[place.field] ?? null, place.path)
      if (value === undefined || (!groups.has(value) && groups.size === limit)) continue
      const group = groups.getOrInsert(value, [])
      if (group.length < size && !group.some(({document}) => document.id === hit.document.id)) taken += group.push(hit)
    }
    isWorthMore = hits.length === depth && (taken > 0 || (!needsScalar && place.path !== undefined))
    needsScalar ||= taken === 0
  }
  return [...groups]
}

function hasScalar(place: TypedPlace): Filter {
  const {field, path} = place
  const atLeast = (value: string): Condition => ({field, operator: 'SOME', path, test: '>=', value})
  return {operator: 'OR', conditions: [atLeast('""'), atLeast(`${-Number.MAX_VALUE}`), oneOf(place, [false, true])]}
}
