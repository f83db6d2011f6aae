/** Reads documents through the routers: by ids or by similarity. */
import {isObject} from '../../../entity/json.js'
import {objectsAmong, objectsIn} from '../../session/loose-json.js'
import type {MasterCalls} from '../../session/master-calls.js'
import type {SpaceName} from '../entities/space-row.js'

export type DocumentRecord = Readonly<Record<string, unknown>>

export interface Selection {
  /** A filter of the REST interface; null for all documents. */
  readonly filters: unknown
  /** Null for all scalar fields. */
  readonly fields: readonly string[] | null
  readonly hasVectors: boolean
  /** Whether leaders answer, who have every write that was acknowledged. */
  readonly isCurrent?: boolean
}

/** One request takes fewer than 500 ids. */
export const idsAtOnce = 400

export function selectionBody({db, space}: SpaceName, selection: Selection): Record<string, unknown> {
  const {filters, fields, hasVectors, isCurrent = false} = selection
  return {
    db_name: db,
    space_name: space,
    ...(filters === null ? {} : {filters}),
    ...(fields === null ? {} : {fields}),
    ...(hasVectors ? {vector_value: true} : {}),
    ...(isCurrent ? {load_balance: 'leader'} : {}),
  }
}

export interface SearchOptions extends Selection {
  readonly vectors: readonly {readonly field: string; readonly feature: readonly number[]}[]
  readonly texts: readonly {readonly field: string; readonly text: string; readonly weight?: number}[]
  readonly limit: number
  /** Whether every vector is compared instead of using the index. */
  readonly isExact: boolean
  readonly indexParams?: object
  /** Whether hits have `_matches`, the places of the words. */
  readonly isHighlighted?: boolean
  /** Whether the routers report how the partitions searched. */
  readonly isExplained: boolean
}

/** The search of one field in one partition. A server of an earlier version reports only the time. */
export interface ExplainedSearch {
  readonly partition: number
  readonly node: number | null
  readonly field: string | null
  /** `index`, `scan`, or `index and scan`. */
  readonly by: string | null
  /** Documents among which the hits were chosen, if the engine says. */
  readonly candidates: number | null
  readonly documents: number | null
  readonly indexed: number | null
  readonly engineMs: number | null
  readonly ms: number
}

export interface FoundDocuments {
  /** Best first. */
  readonly documents: readonly DocumentRecord[]
  /** How each partition searched; null if that was not asked, or if the routers do not know the question. */
  readonly explained: readonly ExplainedSearch[] | null
  /** Partitions whose documents are missing, and why. */
  readonly failed: readonly {readonly partition: number; readonly reason: string}[]
}

export async function searchDocuments(
  calls: MasterCalls,
  space: SpaceName,
  {vectors, texts, limit, isExact, isExplained, indexParams, isHighlighted, ...selection}: SearchOptions,
): Promise<FoundDocuments> {
  const {data} = await calls.call('POST', '/document/search', {
    ...selectionBody(space, selection),
    ...(isExact ? {is_brute_search: 1} : {}),
    ...(indexParams === undefined ? {} : {index_params: indexParams}),
    ...(isExplained ? {explain: true} : {}),
    ...(isHighlighted === true ? {highlight: true} : {}),
    ...(vectors.length === 0 ? {} : {vectors}),
    ...(texts.length === 0 ? {} : {texts}),
    limit,
  })
  const {documents, explain, failed_partitions: failed} = isObject(data) ? data : {}
  const [found] = Array.isArray(documents) ? (documents as unknown[]) : []
  return {
    documents: objectsAmong(found),
    explained: Array.isArray(explain) ? objectsAmong(explain).map(explainedSearch) : null,
    failed: objectsAmong(failed).map(({partition_id: id, msg}) => ({partition: Number(id), reason: String(msg)})),
  }
}

function explainedSearch(record: DocumentRecord): ExplainedSearch {
  const number = (key: string) => (record[key] === undefined ? null : Number(record[key]))
  const text = (key: string) => (record[key] === undefined ? null : String(record[key]))
  return {
    partition: Number(record.partition_id),
    node: number('node_id'),
    field: text('field'),
    by: text('by'),
    candidates: number('candidates'),
    documents: number('documents'),
    indexed: number('indexed'),
    engineMs: number('engine_ms'),
    ms: Number(record.ms),
  }
}

/** In the order of the ids. Those that do not exist are left out. */
export async function getDocuments(
  calls: MasterCalls,
  space: SpaceName,
  ids: readonly string[],
  selection: Selection,
): Promise<readonly DocumentRecord[]> {
  const found: DocumentRecord[] = []
  for (let at = 0; at < ids.length; at += idsAtOnce) {
    const body = {...selectionBody(space, selection), document_ids: ids.slice(at, at + idsAtOnce)}
    const {data} = await calls.call('POST', '/document/query', body)
    found.push(...objectsIn(data, 'documents'))
  }
  return found
}

export interface DocumentPage {
  readonly documents: readonly DocumentRecord[]
  /** Null after the last page. */
  readonly cursor: string | null
}
