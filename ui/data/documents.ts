/** Documents through the usual routes of the router. */
import type {limits} from '../../src/entity/limits.js'
import type {SpaceInfo} from '../../src/entity/report.js'
import type {Space} from '../../src/entity/space.js'
import {ask, dataOf, send} from '../api.js'
import {isAccountRefusal, messageOf} from '../parts.js'
import {t} from '../words.js'
import type {Match} from './excerpt.js'
import {hasFaults, nameOf} from './fields.js'
import type {Filter} from './filter-editor.js'

export interface Doc {
  readonly _id: string
  readonly _score?: number
  readonly _matches?: Readonly<Record<string, readonly Match[]>>
  readonly [field: string]: unknown
}

export interface DocPage {
  readonly documents: readonly Doc[]
  /** Null after the last page. */
  readonly cursor?: string | null
}

export function spaceIn(space: SpaceInfo) {
  return {db_name: space.db_name, space_name: nameOf(space)}
}

/** For an account that may not list the databases, those of `db` alone. */
export async function loadSpaces(signal: AbortSignal, db?: string): Promise<readonly SpaceInfo[]> {
  const dbs = await ask<readonly {readonly name: string}[] | null>('dbs', {signal}).catch((thrown: unknown) => {
    if (db === undefined || !isAccountRefusal(thrown)) throw thrown
    return [{name: db}]
  })
  const lists = await Promise.all(
    (dbs ?? []).map(({name}) => ask<readonly SpaceInfo[] | null>(`dbs/${encodeURIComponent(name)}/spaces`, {signal})),
  )
  return lists.flatMap((list) => list ?? [])
}

/** From the router's own copy, which needs no master and only the right to read documents. It has no partitions. */
export async function loadRoutersSpace(db_name: string, space_name: string, signal: AbortSignal): Promise<SpaceInfo> {
  // A refusal of the count names the privilege that is needed. That of the copy would name `ResourceCache`.
  const counted = await ask<{readonly total: number}>('document/count', {body: {db_name, space_name}, signal}).then(
    ({total}) => ({doc_num: total}),
    (thrown: unknown) => {
      if (isAccountRefusal(thrown)) throw thrown
      return {doc_num: 0, errors: [messageOf(thrown)]}
    },
  )
  const path = `cache/dbs/${encodeURIComponent(db_name)}/spaces/${encodeURIComponent(space_name)}`
  const space = await ask<Space>(path, {signal})
  const {partition_num, replica_num} = space
  return {db_name, space_name, partition_num, replica_num, schema: space, status: 'green', partitions: null, ...counted}
}

interface PageRequest {
  readonly limit: number
  readonly filters?: Filter | undefined
  readonly cursor?: string | null
  readonly vector_value?: boolean
}

/** Empty only if no more documents match, although a page of a scroll can be empty before that. */
export async function readPage(space: SpaceInfo, request: PageRequest, signal?: AbortSignal): Promise<DocPage> {
  const {documents, cursor = null} = await ask<DocPage>('document/scroll', {
    body: {...spaceIn(space), ...request},
    signal,
  })
  if (cursor !== null && !documents?.length) return readPage(space, {...request, cursor}, signal)
  return {documents: documents ?? [], cursor}
}

/** With their vectors, in the order of the ids. Those that do not exist are left out. */
export async function readDocuments(
  space: SpaceInfo,
  ids: readonly string[],
  signal?: AbortSignal,
): Promise<readonly Doc[]> {
  if (ids.length === 0) return []
  const body = {...spaceIn(space), document_ids: ids, vector_value: true}
  const {documents} = await ask<DocPage>('document/query', {body, signal})
  return documents ?? []
}

/** The answer as the router writes it, so that long integers stay numbers with all their digits. */
export async function documentJson(space: SpaceInfo, id: string, signal: AbortSignal): Promise<string> {
  const body = JSON.stringify({...spaceIn(space), document_ids: [id], vector_value: true})
  const response = await send('document/query', body, signal)
  const answer = await response.text()
  if (!dataOf<DocPage>(response, answer).documents?.length)
    throw new Error(t('The document "{id}" does not exist.', {id}))
  return /"documents":\[(\{.*\})\][^\]]*$/s.exec(answer)?.[1] ?? answer
}

/** A document at a random place of a random partition, or without partitions one of the first; null if the space is empty. */
export async function randomDocument(space: SpaceInfo, signal?: AbortSignal): Promise<Doc | null> {
  const filled = (space.partitions ?? []).filter(({doc_num}) => doc_num > 0)
  const partition = filled[Math.floor(Math.random() * filled.length)]
  if (partition === undefined) return shuffled((await readPage(space, {limit: idsAtOnce}, signal)).documents)[0] ?? null
  const places = [String(Math.floor(Math.random() * (partition.max_docid + 1)) - 1), '-1']
  for (const place of places) {
    const body = {...spaceIn(space), partition_id: partition.pid, next: true, document_ids: [place]}
    const {documents} = await ask<{documents: readonly (Doc & {readonly _docid?: string})[]}>('document/query', {
      body,
      signal,
    })
    const [found] = documents ?? []
    // Behind the last document there is an element without a docid.
    if (found?._docid !== undefined) return found
  }
  return null
}

/** Partitions and documents of each that a sample considers. */
const partitionsMax = 32
const idsMax = 20_000
const idsAtOnce = 100
/** The type keeps this equal to the limit of the router. */
const pageMax: typeof limits.page.max = 10_000

interface Sample {
  readonly documents: readonly Doc[]
  /** The number of documents among which they were chosen. */
  readonly among: number
}

/** Random documents with their vectors, chosen among the first of each partition. */
export async function sampleDocuments(space: SpaceInfo, count: number, signal: AbortSignal): Promise<Sample> {
  // Without an id, a scroll goes through all partitions.
  const all = space.partitions ?? (hasFaults(space) ? [] : [{pid: undefined, doc_num: 0}])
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
  const first = pages.flatMap(({documents}) => (documents ?? []).map(({_id}) => _id))
  const ids = shuffled(first).slice(0, count)
  const found: Doc[] = []
  for (let at = 0; at < ids.length; at += idsAtOnce)
    found.push(...(await readDocuments(space, ids.slice(at, at + idsAtOnce), signal)))
  return {documents: found, among: first.length}
}

function shuffled<T>(items: readonly T[]): readonly T[] {
  return items
    .map((item) => ({item, place: Math.random()}))
    .sort((a, b) => a.place - b.place)
    .map(({item}) => item)
}
