/** Reads the bodies of a router's own routes into the types of its services (`docs/document-routes.md`). */

import type {ClientCondition} from '../../engine/filter/further-conditions.js'
import type {ClientFilter} from '../../engine/filter/parse.js'
import {tooManyConditions} from '../../engine/filter/size.js'
import type {FloatList} from '../../entity/float-list.js'
import {isObject, jsonType} from '../../entity/json.js'
import {limits} from '../../entity/limits.js'
import {oncePer} from '../../entity/maps.js'
import {errorCodes} from '../../errors/codes.js'
import type {CountRequest} from '../../router/count-service.js'
import {readDocumentId} from '../../router/document-id.js'
import type {IndexRequest} from '../../router/index-service.js'
import type {VectorQuery} from '../../router/query-vectors.js'
import type {ScrollRequest} from '../../router/scroll-service.js'
import type {SearchRequest} from '../../router/search-request.js'
import type {TextQuery} from '../../router/text-queries.js'
import type {UpdateRequest} from '../../router/update-service.js'
import type {UpsertRequest} from '../../router/upsert-service.js'
import {bindFault, HttpFault} from '../envelope.js'
import {JsonReader, readWhole, withSpelling} from '../json-reader.js'
import {anyVector} from '../json-vectors.js'
import {indexParams} from './index-params.js'

const limitDefault = 50
const scrollLimitDefault = 1_000
const facetLimitDefault = 10
const diversityDefault = 0.5

export function upsertRequest(body: unknown): UpsertRequest {
  const read = (reader: JsonReader) => {
    const names = spaceNames(reader)
    return {
      documents: reader.list('documents') ?? [],
      partitions: reader.integers('partitions', 'uint32') ?? [],
      ...names,
    }
  }
  // Clients of Vearch send the object of a query or delete again, with `documents` added.
  return readWhole(body, 'DocumentRequest', read, ['document_ids'])
}

// Vearch's own tests and Python SDK send the last two, which it ignores.
const ignoredInSearches = ['l2_sqrt', 'trace', 'get_by_query']

/** Keys that a search shares with queries. */
const uselessInSearches = ['sort', 'document_ids', 'next', 'get_by_hash']

export function searchRequest(body: unknown): SearchRequest {
  const read = (reader: JsonReader) => {
    const request = readSearch(reader)
    const [groupBy, mmr] = [reader.any('group_by'), reader.any('mmr')]
    return Object.assign(request, {
      groupBy: groupBy === undefined ? undefined : readWhole(groupBy, 'GroupBy', readGroupBy),
      mmr: mmr === undefined ? undefined : readWhole(mmr, 'Mmr', readMmr),
      highlight: reader.boolean('highlight') ?? false,
      ignored: request.explain ? ignoredIn(reader) : [],
    })
  }
  return readWhole(body, 'SearchDocumentRequest', read, ignoredInSearches)
}

const searchOfTemplate = oncePer<object, SearchRequest>(searchRequest)

/** As `searchRequest`, for a body that is one of `BodyTemplates`. */
export function searchWith(template: object, feature: FloatList): SearchRequest {
  const known = searchOfTemplate(template)
  const request = {...known}
  request.vectors = known.vectors.map((query) => (query.feature === anyVector ? {...query, feature} : query))
  return request
}

function ignoredIn(search: JsonReader): string[] {
  const ofVectors = partsOf(search, 'vectors').flatMap((vector, at) =>
    new JsonReader(vector, 'VectorQuery').present(['index_type', 'format']).map((key) => `vectors[${at}].${key}`),
  )
  return [...search.present([...ignoredInSearches, ...uselessInSearches]), ...ofVectors]
}

function readGroupBy(reader: JsonReader) {
  return {field: reader.string('field') ?? '', size: reader.integer('size', 'int32') ?? 1}
}

function readMmr(reader: JsonReader) {
  return {diversity: reader.number('diversity') ?? diversityDefault, candidates: reader.integer('candidates', 'int32')}
}

/** Keys that queries and deletes share with searches. */
const uselessInSelections = ['vectors', 'index_params', 'is_brute_search', 'ranker']
const uselessInDeletes = ['fields', 'vector_value', 'load_balance', 'next', 'get_by_hash']

export function queryRequest(body: unknown): SearchRequest {
  const readOwn = (reader: JsonReader) => ({cursor: reader.string('cursor') || undefined})
  return selectionRequest(body, readOwn, {useless: uselessInSelections, refused: ['texts']})
}

export function deleteRequest(body: unknown): SearchRequest {
  const readOwn = (reader: JsonReader) => ({all: reader.boolean('all') ?? false})
  return selectionRequest(body, readOwn, {
    useless: [...uselessInSelections, ...uselessInDeletes],
    refused: ['texts', 'sort'],
  })
}

/**
 * Clients of Vearch send documents that they have, with `document_ids` added. The values of the fields are let pass there, because the
 * ids choose the documents; an object may be a filter that is misspelt. `readOwn` reads the keys that only go with a filter, and `refused` are those
 * that would seem to narrow it.
 */
function selectionRequest(
  body: unknown,
  readOwn: (reader: JsonReader) => Partial<SearchRequest>,
  {useless, refused}: Readonly<Record<'useless' | 'refused', readonly string[]>>,
): SearchRequest {
  const reader = new JsonReader(body, 'SearchDocumentRequest')
  const request = readSearch(reader)
  const hasIds = request.documentIds.length > 0
  const [wrong] = hasIds ? [] : reader.present(refused)
  if (wrong !== undefined) throw bindFault(`json: ${wrong} has no effect here: only filters choose the documents`)
  // A sorted query has a cursor even if ids choose its documents.
  const isSortable = !refused.includes('sort')
  const ignored = request.explain ? reader.present([...ignoredInSearches, ...useless, ...refused]) : []
  const whole = Object.assign(request, {ignored}, hasIds && !(request.sort && isSortable) ? {} : readOwn(reader))
  return reader.whole(whole, ignoredInSearches, (value) => hasIds && isFieldValue(value))
}

export function countRequest(body: unknown): CountRequest {
  const facet = (reader: JsonReader) => ({
    field: reader.string('field') ?? '',
    limit: reader.integer('limit', 'int32') ?? facetLimitDefault,
  })
  return readWhole(body, 'CountRequest', (reader) => ({
    ...selection(reader),
    facets: partsOf(reader, 'facets').map((one) => readWhole(one, 'Facet', facet)),
    loadBalance: reader.string('load_balance') ?? '',
  }))
}

export function updateRequest(body: unknown): UpdateRequest {
  return readWhole(body, 'UpdateRequest', (reader) => ({...selection(reader), set: reader.any('set')}))
}

function selection(reader: JsonReader) {
  return {
    ...spaceNames(reader),
    filter: filter(reader.any('filters')),
    partitionId: reader.integer('partition_id', 'uint32'),
    partitionNames: reader.texts('partition_names') ?? [],
  }
}

function isFieldValue(value: unknown): boolean {
  const isSingle = (each: unknown) => typeof each !== 'object'
  return Array.isArray(value) ? value.every(isSingle) : isSingle(value)
}

export function scrollRequest(body: unknown): ScrollRequest {
  return readWhole(body, 'ScrollRequest', (reader) => ({
    ...selection(reader),
    limit: reader.integer('limit', 'int32') ?? scrollLimitDefault,
    fields: reader.texts('fields') ?? [],
    vectorValue: reader.boolean('vector_value') ?? false,
    loadBalance: reader.string('load_balance') ?? '',
    cursor: reader.string('cursor') || undefined,
  }))
}

function readSearch(reader: JsonReader): SearchRequest {
  const names = spaceNames(reader)
  return {
    documentIds: documentIds(reader),
    partitionId: reader.integer('partition_id', 'uint32'),
    next: reader.boolean('next') ?? false,
    getByHash: reader.boolean('get_by_hash') ?? false,
    filter: filter(reader.any('filters')),
    page: {
      limit: reader.integer('limit', 'int32') || limitDefault,
      offset: Math.max(0, reader.integer('offset', 'int32') ?? 0),
      pageSize: reader.integer('page_size', 'int32') ?? 0,
      pageNum: reader.integer('page_num', 'int32') ?? 0,
    },
    fields: reader.texts('fields') ?? [],
    vectorValue: reader.boolean('vector_value') ?? false,
    vectors: partsOf(reader, 'vectors').map((part) => readWhole(part, 'VectorQuery', readVector)),
    texts: partsOf(reader, 'texts').map(textQuery),
    indexParams: indexParams(reader.any('index_params'), 'index_params'),
    // 1 is brute force, and 2 is "auto", which Vearch's engine treats as the same.
    bruteForce: (reader.integer('is_brute_search', 'int32') ?? 0) !== 0,
    ranker: withSpelling(reader.any('ranker'), 'ranker', ['type', 'params']),
    sort: reader.any('sort'),
    loadBalance: reader.string('load_balance') ?? '',
    partitionNames: reader.texts('partition_names') ?? [],
    explain: reader.boolean('explain') ?? false,
    ...names,
  }
}

export function indexRequest(body: unknown): IndexRequest {
  const read = (reader: JsonReader) => {
    const request = {...spaceNames(reader), partitionId: reader.integer('partition_id', 'uint32') ?? 0}
    // It has no effect, but a value of another type is refused.
    reader.boolean('drop_before_rebuild')
    return request
  }
  return readWhole(body, 'IndexRequest', read, ['limit_cpu', 'describe'])
}

/** An index as the Python SDK describes it: the field stands beside it. */
export function newIndexRequest(body: unknown) {
  return readWhole(body, 'IndexRequest', (reader) => {
    const index = reader.any('index')
    if (!isObject(index)) throw bindFault('json: IndexRequest.index should be an object with name, type and params')
    // The names become parts of a URL, where `spaces/..` would be the database.
    const name = (key: string) => {
      const value = reader.string(key) ?? ''
      if (/^\.{0,2}$/.test(value)) throw bindFault(`json: IndexRequest.${key} should be a name`)
      return value
    }
    return {db: name('database'), space: name('space'), index: {...index, field_name: reader.string('field') ?? ''}}
  })
}

export function traceRequest(body: unknown): {trace: boolean} {
  return readWhole(body, 'TraceRequest', (reader) => ({trace: reader.boolean('trace') ?? false}))
}

/** Every `_id` that an upsert accepts, in the same form. */
function documentIds(reader: JsonReader): readonly string[] {
  const key = 'document_ids'
  const ids = reader.list(key, '[]string') ?? []
  return ids.every((id) => typeof id === 'string')
    ? ids
    : ids.map((id, position) => documentId(id, `${key}[${position}]`))
}

function documentId(value: unknown, place: string): string {
  try {
    return readDocumentId(value) ?? ''
  } catch {
    throw bindFault(`json: cannot unmarshal ${jsonType(value)} into ${place}, which takes the _id of a document`)
  }
}

function spaceNames(reader: JsonReader) {
  return {dbName: reader.string('db_name') ?? '', spaceName: reader.string('space_name') ?? ''}
}

function filter(body: unknown): ClientFilter | undefined {
  if (body === undefined) return undefined
  return readWhole(body, 'Filter', (reader) => ({
    conditions: conditionsOf(reader)?.map((part) => condition(part, 1)) ?? [],
    operator: reader.string('operator') ?? '',
  }))
}

/** Reading a condition takes longer than counting it. */
function conditionsOf(reader: JsonReader): readonly unknown[] | undefined {
  const conditions = reader.list('conditions')
  if (conditions === undefined || conditions.length <= limits.conditions.max) return conditions
  throw new HttpFault(400, errorCodes.PARAM_ERROR.code, tooManyConditions(conditions.length).message)
}

/** A condition on a field, or, unlike in Vearch, a filter inside the filter. */
function condition(body: unknown, depth: number): ClientCondition | ClientFilter {
  const {max} = limits.filterDepth
  if (depth > max) throw bindFault(`json: Filter has more than ${max} levels of conditions`)
  return readWhole(body, 'Condition', (reader) => {
    const field = reader.string('field')
    const operator = reader.string('operator') ?? ''
    const value = reader.any('value')
    const conditions = conditionsOf(reader)
    if (conditions === undefined) return {field: field ?? '', operator, value}
    if (field !== undefined || value !== undefined)
      throw bindFault('json: Condition has both conditions and a field: write the field into a condition of its own')
    return {operator, conditions: conditions.map((part) => condition(part, depth + 1))}
  })
}

function partsOf(reader: JsonReader, key: 'vectors' | 'texts' | 'facets'): readonly unknown[] {
  const parts = reader.list(key) ?? []
  const {max} = key === 'facets' ? limits.facets : limits.parts
  if (parts.length > max) throw bindFault(`json: ${key} has ${parts.length} elements, but at most ${max} are allowed`)
  return parts
}

function textQuery(body: unknown): TextQuery {
  return readWhole(body, 'TextQuery', (reader) => ({
    field: reader.string('field') ?? '',
    text: reader.string('text') ?? '',
    weight: reader.number('weight'),
    match: reader.string('match'),
  }))
}

function readVector(reader: JsonReader): VectorQuery {
  reader.string('index_type')
  const [id, weight] = [reader.any('document_id'), reader.any('weight')]
  return {
    documentId: id === undefined ? undefined : documentId(id, 'document_id'),
    // Any value has always been accepted.
    weight: weight === undefined ? undefined : typeof weight === 'number' ? weight : Number.NaN,
    field: reader.string('field') ?? '',
    feature: reader.any('feature'),
    minScore: reader.number('min_score'),
    maxScore: reader.number('max_score'),
    symbol: reader.string('symbol') ?? '',
    value: reader.number('value'),
    format: reader.string('format') ?? '',
  }
}
