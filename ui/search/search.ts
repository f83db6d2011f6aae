/** A search: its request, its hits, where each came from, and how it compares with an exact one. */
import type {SpaceInfo} from '../../src/entity/report.js'
import {ask} from '../api.js'
import {type Doc, spaceIn} from '../data/documents.js'
import type {VectorField} from '../data/fields.js'
import type {Filter} from '../data/filter-editor.js'

export interface Search {
  /** What was typed; empty if the search is for a vector or a document alone. */
  readonly text: string
  /** The fields in which the words of the text are looked for. */
  readonly textFields: readonly string[]
  readonly near: Near | null
  readonly filters: Filter | undefined
  readonly limit: number
  /** Null compares all vectors. */
  readonly effort: number | null
}

/** A document, or a vector: the meaning of the text, or numbers that were typed. */
export type Near = {readonly field: VectorField} & ({readonly id: string} | {readonly feature: readonly number[]})

export function isByMeaning({text, near}: Search): boolean {
  return text !== '' && near !== null && 'feature' in near
}

/** As in `vearchctl documents search`, the words count as much as their meaning, in however many fields they are looked for. */
export function textQueries(search: Search) {
  const {text, textFields} = search
  const isShared = isByMeaning(search) && textFields.length > 1
  return textFields.map((field) => ({field, text, ...(isShared && {weight: 1 / textFields.length})}))
}

export function searchBody(space: SpaceInfo, search: Search) {
  const {textFields, near, filters, limit, effort} = search
  const parameter = near?.field.effort?.parameter
  const what = near !== null && ('id' in near ? {document_id: near.id} : {feature: near.feature})
  return {
    ...spaceIn(space),
    ...(textFields.length > 0 && {texts: textQueries(search), highlight: true}),
    ...(near !== null && {vectors: [{field: near.field.name, ...what}]}),
    ...(filters !== undefined && {filters}),
    ...(effort === null ? {is_brute_search: 1} : parameter !== undefined && {index_params: {[parameter]: effort}}),
    limit,
  }
}

export interface Found {
  readonly documents: readonly Doc[]
  /** The number of partitions whose documents are missing. */
  readonly unanswered: number
  /** From the request to its answer, as this page saw it. */
  readonly ms: number
}

interface Answer {
  readonly documents: readonly (readonly Doc[])[] | null
  readonly failed_partitions?: readonly unknown[]
}

export async function find(space: SpaceInfo, search: Search, signal: AbortSignal, more = {}): Promise<Found> {
  const beganAtMs = performance.now()
  const answer = await ask<Answer>('document/search', {body: {...searchBody(space, search), ...more}, signal})
  const ms = performance.now() - beganAtMs
  return {documents: answer.documents?.[0] ?? [], unanswered: answer.failed_partitions?.length ?? 0, ms}
}

/** Routers add up the places of a document among this many of each list. */
export const fusedRanks = 100

export async function bestIds(space: SpaceInfo, search: Search, signal: AbortSignal): Promise<readonly string[]> {
  const {documents} = await find(space, {...search, limit: fusedRanks}, signal, {fields: ['_id'], highlight: false})
  return documents.map(({_id}) => _id)
}

/** The place of a hit in the list by words and in that by vectors, from 1; null if it is not in it. */
export interface Ranks {
  readonly words: number | null
  readonly vector: number | null
}

/** An answer does not say in which lists a hit was, so they are asked for one by one. */
export async function ranksOf(
  space: SpaceInfo,
  search: Search,
  hits: readonly Doc[],
  signal: AbortSignal,
): Promise<readonly Ranks[]> {
  const {textFields, near} = search
  if (near === null) return hits.map((_, at) => ({words: at + 1, vector: null}))
  if (textFields.length === 0) return hits.map((_, at) => ({words: null, vector: at + 1}))
  const [byVector, ...byWords] = await Promise.all([
    bestIds(space, {...search, textFields: []}, signal),
    ...textFields.map((field) => bestIds(space, {...search, textFields: [field], near: null}, signal)),
  ])
  const rankIn = (lists: readonly (readonly string[])[], id: string) => {
    const ranks = lists.map((ids) => ids.indexOf(id) + 1).filter((rank) => rank > 0)
    return ranks.length === 0 ? null : Math.min(...ranks)
  }
  return hits.map(({_id}) => ({words: rankIn(byWords, _id), vector: rankIn([byVector], _id)}))
}

export function isLowerBetter({textFields, near}: Search): boolean {
  return textFields.length === 0 && (near?.field.metric === 'L2' || near?.field.metric === 'Hamming')
}

/** The hits of the exact search that were not found. One that is as far as a hit in its place does not count. */
export function missedHits(search: Search, found: readonly Doc[], exact: readonly Doc[]): readonly Doc[] {
  const ids = new Set(found.map(({_id}) => _id))
  const absent = exact.filter(({_id}) => !ids.has(_id))
  if (search.textFields.length > 0) return absent
  const last = exact.at(-1)?._score ?? 0
  const sign = isLowerBetter(search) ? -1 : 1
  const asGood = found.filter(({_score = 0}) => sign * (_score - last) >= -Math.abs(last) * 1e-5)
  return absent.slice(0, Math.max(0, exact.length - asGood.length))
}
