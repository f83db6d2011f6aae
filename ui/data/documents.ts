/** Documents through the usual routes of the router. */
import type {limits} from '../../src/entity/limits.js'
import type {SpaceInfo} from '../../src/entity/report.js'
import {ask} from '../api.js'
import {nameOf, type VectorField} from './fields.js'

export interface Doc {
  readonly _id: string
  readonly _score?: number
  readonly [field: string]: unknown
}

export interface DocPage {
  readonly documents: readonly Doc[]
  /** Null after the last page. */
  readonly cursor?: string | null
}

function spaceIn(space: SpaceInfo) {
  return {db_name: space.db_name, space_name: nameOf(space)}
}

export async function readPage(
  space: SpaceInfo,
  {filters, cursor, limit = 50}: {readonly filters?: object; readonly cursor?: string | null; readonly limit?: number},
  signal?: AbortSignal,
): Promise<DocPage> {
  const body = {...spaceIn(space), limit, filters, cursor}
  const {documents, ...rest} = await ask<DocPage>('document/scroll', {body, ...(signal === undefined ? {} : {signal})})
  return {...rest, documents: documents ?? []}
}

/** With their vectors, in the order of the ids. Those that do not exist are left out. */
export async function readDocuments(
  space: SpaceInfo,
  ids: readonly string[],
  signal?: AbortSignal,
): Promise<readonly Doc[]> {
  if (ids.length === 0) return []
  const body = {...spaceIn(space), document_ids: ids, vector_value: true}
  const {documents} = await ask<DocPage>('document/query', {body, ...(signal === undefined ? {} : {signal})})
  return documents ?? []
}

/** A document at a random place of a random partition, with its vectors; null if the space is empty. */
export async function randomDocument(space: SpaceInfo, signal?: AbortSignal): Promise<Doc | null> {
  const filled = (space.partitions ?? []).filter(({doc_num}) => doc_num > 0)
  const partition = filled[Math.floor(Math.random() * filled.length)]
  if (partition === undefined) return (await readPage(space, {limit: 1}, signal)).documents[0] ?? null
  const places = [String(Math.floor(Math.random() * (partition.max_docid + 1)) - 1), '-1']
  for (const place of places) {
    const body = {...spaceIn(space), partition_id: partition.pid, next: true, document_ids: [place]}
    const {documents} = await ask<{documents: readonly (Doc & {readonly code?: number})[]}>('document/query', {
      ...{body: {...body, vector_value: true}},
      ...(signal === undefined ? {} : {signal}),
    })
    const [found] = documents ?? []
    // Behind the last document there is an element with a code.
    if (found !== undefined && found.code === undefined) return found
  }
  return null
}

export interface SearchSettings {
  readonly field: VectorField
  readonly limit: number
  readonly filters: object | undefined
  /** Null compares all vectors. */
  readonly effort: number | null
}

export interface Found {
  readonly documents: readonly Doc[]
  /** From the request to its answer, as this page saw it. */
  readonly ms: number
}

/** The nearest documents of the space without the one whose vector it is. */
export async function searchAround(
  space: SpaceInfo,
  query: Doc,
  {field, limit, filters, effort}: SearchSettings,
  signal?: AbortSignal,
): Promise<Found> {
  const isExact = effort === null
  const body = {
    ...spaceIn(space),
    ...{limit: limit + 1, filters, vectors: [{field: field.name, feature: query[field.name]}]},
    ...(isExact ? {is_brute_search: 1} : {}),
    ...(isExact || field.effort === null ? {} : {index_params: {[field.effort.parameter]: effort}}),
  }
  const beganAtMs = performance.now()
  const {documents} = await ask<{documents: readonly (readonly Doc[])[]}>('document/search', {
    body,
    ...(signal === undefined ? {} : {signal}),
  })
  const ms = performance.now() - beganAtMs
  const others = (documents?.[0] ?? []).filter(({_id}) => _id !== query._id)
  return {documents: others.slice(0, limit), ms}
}

/**
 * How many of the true neighbours a search has found. Scores are compared, because documents that are equally far may
 * change places.
 */
export function trueNeighbours(found: readonly Doc[], exact: readonly Doc[], metric: string): number {
  const last = exact.at(-1)?._score ?? 0
  const tolerance = Math.abs(last) * 1e-5
  const isLowerBetter = metric !== 'InnerProduct'
  const isTrue = ({_score = 0}: Doc) => (isLowerBetter ? _score <= last + tolerance : _score >= last - tolerance)
  return Math.min(exact.length, found.filter(isTrue).length)
}

/** Partitions and documents of each that a sample considers. */
const partitionsMax = 32
const idsMax = 20_000
const idsAtOnce = 100
/** The type keeps this equal to the limit of the router. */
const pageMax: typeof limits.page.max = 10_000

/** Random documents with their vectors, chosen among the first of each partition. */
export async function sampleDocuments(space: SpaceInfo, count: number, signal: AbortSignal): Promise<readonly Doc[]> {
  const all = space.partitions ?? []
  const filled = all.filter(({doc_num}) => doc_num > 0)
  // The first documents may have come since the page has read the space.
  const partitions = shuffled(filled.length > 0 ? filled : all).slice(0, partitionsMax)
  const pages = await Promise.all(
    partitions.map(({pid}) => {
      const limit = Math.min(pageMax, Math.ceil(idsMax / partitions.length))
      const body = {...spaceIn(space), partition_id: pid, limit, fields: ['_id']}
      return ask<DocPage>('document/scroll', {body, signal})
    }),
  )
  const ids = shuffled(pages.flatMap(({documents}) => (documents ?? []).map(({_id}) => _id))).slice(0, count)
  const found: Doc[] = []
  for (let at = 0; at < ids.length; at += idsAtOnce)
    found.push(...(await readDocuments(space, ids.slice(at, at + idsAtOnce), signal)))
  return found
}

function shuffled<T>(items: readonly T[]): readonly T[] {
  return items
    .map((item) => ({item, place: Math.random()}))
    .sort((a, b) => a.place - b.place)
    .map(({item}) => item)
}
