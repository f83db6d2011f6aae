/**
 * The most frequent values of fields, which narrow a search when they are picked. A hit has one of the picked values of each
 * field. So the counts of a field follow the picks of all other fields, and not its own.
 */
import type {SpaceInfo} from '../../src/entity/report.js'
import {setParameters} from '../address.js'
import {ask} from '../api.js'
import {spaceIn} from '../data/documents.js'
import {canFilter, type FilterField} from '../data/fields.js'
import {allOf, type Condition, type Filter} from '../data/filter-editor.js'
import type {Settings} from '../data/settings.js'
import {Failure, useLoaded} from '../parts.js'
import {number, t} from '../words.js'
import {bestIds, fusedRanks, type Search} from './search.js'

type Value = string | number | bigint | boolean
export type Picks = ReadonlyMap<string, readonly Value[]>

interface Facet {
  readonly field: string
  readonly values: readonly {readonly value: Value; readonly count: number}[]
}

/** The address has `picks=[["author","Ann","Bo"]]`. */
export function picksIn(settings: Settings, space: SpaceInfo): Picks {
  const stored = settings.conditions('picks', isStoredPick, ([field]) => canFilter(space, field))
  return new Map(stored.map(([field, ...values]) => [field, values]))
}

function isStoredPick(pick: unknown): pick is readonly [string, ...Value[]] {
  return (
    Array.isArray(pick) &&
    pick.length > 1 &&
    typeof pick[0] === 'string' &&
    pick.every((part) => typeof part !== 'object')
  )
}

function setPicks(picks: Picks): void {
  const stored = [...picks].flatMap(([field, values]) => (values.length === 0 ? [] : [[field, ...values]]))
  setParameters({picks: stored.length === 0 ? '' : JSON.stringify(stored)})
}

export function pickedConditions(picks: Picks): readonly Condition[] {
  return [...picks].map(([field, value]) => ({field, operator: 'ONE OF', value}))
}

interface Props {
  readonly space: SpaceInfo
  readonly fields: readonly FilterField[]
  /** Both are without the picks. */
  readonly search: Search | null
  readonly filters: Filter | undefined
  readonly picks: Picks
  readonly round: number
}

const facetsMax = 6
const valuesMax = 10
const triedMax = 16

export function Facets({space, fields: all, search: whole, filters, picks, round}: Props) {
  // Every document is a neighbour of a document or a vector, so only a text limits what is counted.
  const search = whole === null || whole.text === '' ? null : {...whole, limit: fusedRanks}
  const useful = useLoaded(JSON.stringify([all, round]), (signal) => usefulFields(space, all, signal))
  const fields = useful.value ?? []
  const counted = useLoaded(JSON.stringify([fields, search, filters, [...picks], round]), async (signal) => {
    if (fields.length === 0) return []
    const scope = search === null ? undefined : await scopeOf(space, search, signal)
    if (scope === null) return fields.map((field) => ({field, values: []}))
    const picked = pickedConditions(picks)
    const facets = fields.map((field) =>
      count(
        space,
        [field],
        valuesMax,
        allOf([filters, scope, ...picked.filter((each) => each.field !== field)]),
        signal,
      ),
    )
    return (await Promise.all(facets)).flat()
  })
  const isFiltered = filters !== undefined || picks.size > 0
  const failure = useful.failure ?? counted.failure
  // After a failure, the counts are those of an earlier search. What is picked stays, so that it can be cleared.
  const facets = (counted.value ?? []).map((facet) => (counted.failure === null ? facet : {...facet, values: []}))
  const uncounted = [...picks.keys()].filter((field) => !facets.some((each) => each.field === field))
  const shown: readonly Facet[] = [...facets, ...uncounted.map((field) => ({field, values: []}))]
  const toggle = (field: string, value: Value) => {
    const picked = picks.get(field) ?? []
    setPicks(
      new Map(picks).set(field, picked.includes(value) ? picked.filter((each) => each !== value) : [...picked, value]),
    )
  }
  return (
    <>
      {failure !== null && <Failure reason={failure} />}
      {shown.map(({field, values}) => {
        const picked = picks.get(field) ?? []
        const unlisted = picked.filter((value) => !values.some((each) => each.value === value))
        const rows = [...values, ...unlisted.map((value) => ({value, count: null}))]
        if (rows.every(({value}) => typeof value === 'number')) rows.sort((a, b) => Number(a.value) - Number(b.value))
        return (
          rows.length > 0 && (
            <fieldset key={field} class="facet">
              <legend>{field}</legend>
              {rows.map(({value, count}) => (
                <label key={JSON.stringify(value)} title={String(value)}>
                  <input type="checkbox" checked={picked.includes(value)} onChange={() => toggle(field, value)} />
                  <span>{value === '' ? t('(empty)') : String(value)}</span>{' '}
                  <small>{count === null ? '' : number(count)}</small>
                </label>
              ))}
            </fieldset>
          )
        )
      })}
      {shown.some(({values}) => values.length > 0) && (
        <p class="fine">
          {search === null
            ? t(
                isFiltered
                  ? 'Counts are of the documents that match the other filters.'
                  : 'Counts are of all documents.',
              )
            : search.near === null
              ? t(
                  isFiltered
                    ? 'Counts are of the documents with these words that match the other filters.'
                    : 'Counts are of all documents with these words.',
                )
              : t('Counts are of the best {count} hits.', {count: fusedRanks})}
        </p>
      )}
    </>
  )
}

/** The documents that a text finds; null if there are none. */
async function scopeOf(space: SpaceInfo, search: Search, signal: AbortSignal): Promise<Filter | Condition | null> {
  const {text: value, textFields, near} = search
  if (near === null)
    return {operator: 'OR', conditions: textFields.map((field) => ({field, operator: 'HAS ANY WORD', value}))}
  const ids = await bestIds(space, search, signal)
  return ids.length === 0 ? null : {field: '_id', operator: 'ONE OF', value: ids}
}

/** The fields that divide the documents into groups: not those of ids, of prose, of measurements, or with one value. */
async function usefulFields(
  space: SpaceInfo,
  fields: readonly FilterField[],
  signal: AbortSignal,
): Promise<readonly string[]> {
  const names = fields.filter(({kind}) => kind !== 'date').map(({name}) => name)
  if (names.length === 0) return []
  const facets = await count(space, names.slice(0, triedMax), valuesMax + 1, undefined, signal)
  const isUseful = ({values}: Facet) =>
    values.length > 1 &&
    values.every(({value}) => String(value).length <= 120) &&
    (values.length <= valuesMax || values.filter(({value, count}) => typeof value === 'string' && count > 1).length > 2)
  return facets
    .filter(isUseful)
    .map(({field}) => field)
    .slice(0, facetsMax)
}

async function count(
  space: SpaceInfo,
  fields: readonly string[],
  limit: number,
  filters: Filter | undefined,
  signal: AbortSignal,
) {
  const body = {...spaceIn(space), filters, facets: fields.map((field) => ({field, limit}))}
  return (await ask<{readonly facets: readonly Facet[]}>('document/count', {body, signal})).facets
}
