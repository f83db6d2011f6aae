/** The documents of one space. */
import {Buffer} from 'node:buffer'
import {isObject} from '../entity/json.js'
import {systemRandom} from '../env/random.js'
import {CodedError, paramError} from '../errors/coded-error.js'
import {requireArguments, requireOptions} from '../errors/known-options.js'
import {passingErrors} from '../errors/passing-errors.js'
import type {RouterRequests} from './router-request.js'

/** A document to be written. Without an `_id` it gets a random one. */
export type DocumentToWrite<Fields> = Partial<Fields> & {readonly _id?: string}

/** A document as it is stored. With `fields` in the request, the others are missing. */
export type KnownDocument<Fields> = Fields & {readonly _id: string}

export type DocumentHit<Fields> = KnownDocument<Fields> & {readonly _score: number}

export interface FieldCondition<Fields> {
  readonly field: keyof Fields & string
  readonly operator: '=' | '!=' | '<' | '<=' | '>' | '>=' | 'IN' | 'NOT IN' | 'IS NULL' | 'IS NOT NULL'
  readonly value?: unknown
}

export interface FilterGroup<Fields> {
  readonly operator: 'AND' | 'OR'
  readonly conditions: readonly (FieldCondition<Fields> | FilterGroup<Fields>)[]
}

export interface ReadOptions<Fields> {
  readonly filter?: FilterGroup<Fields>
  /** The same, as the REST interface spells it. */
  readonly filters?: FilterGroup<Fields>
  /** All fields but vectors if absent. */
  readonly fields?: readonly (keyof Fields & string)[]
  /** Adds all vectors. To name them in `fields` instead saves reading the other fields. */
  readonly withVectors?: boolean
}

export interface DocumentSearch<Fields> extends ReadOptions<Fields> {
  /** The vector to look for, by field. */
  readonly vectors?: {readonly [Field in keyof Fields]?: readonly number[]}
  /** The words to look for, by field. */
  readonly texts?: {readonly [Field in keyof Fields]?: string}
  /** 50 if absent. */
  readonly limit?: number
  /** Skips this many of the best documents. */
  readonly offset?: number
  /** Compares all vectors instead of using the index. */
  readonly isExact?: boolean
  /** For example `{efSearch: 128}`. */
  readonly indexParams?: Readonly<Record<string, number>>
}

export type DocumentDeletion<Fields> = {readonly filter: FilterGroup<Fields>} | {readonly filters: FilterGroup<Fields>}

const filterKeys = ['filter', 'filters'] as const
const fieldKeys = ['fields', 'withVectors'] as const
const searchKeys = ['vectors', 'texts', 'limit', 'offset', 'isExact', 'indexParams'] as const

/** In each partition. */
const deletedAtOnce = 1_000
const documentsAtOnce = 1_000
const idsAtOnce = 400

export class SpaceClient<Fields extends object = Record<string, unknown>> {
  readonly #names: {readonly db_name: string; readonly space_name: string}

  constructor(
    private readonly requests: RouterRequests,
    db: string,
    space: string,
  ) {
    this.#names = {db_name: db, space_name: space}
  }

  /**
   * Writes documents; of those that exist, only the given fields change. Returns their ids in the same order. If some
   * were refused, the others are written, and the error has the refused ones in `facts.refused`.
   */
  async upsert(documents: readonly DocumentToWrite<Fields>[], ...more: never[]): Promise<string[]> {
    requireArguments('upsert', more)
    if (!Array.isArray(documents) || !documents.every(isObject)) throw paramError('upsert takes an array of documents')
    const whole = documents.map((document) => ({...document, _id: idOf(document._id)}))
    const refused: RefusedItem[] = []
    for (let at = 0; at < whole.length; at += documentsAtOnce)
      refused.push(...(await this.#upsertBatch(whole.slice(at, at + documentsAtOnce))))
    const [first] = refused
    if (first === undefined) return whole.map(({_id}) => _id)
    const detail = `${refused.length} of ${whole.length} documents were not written, the first of them ${first.id}: ${first.msg}`
    const outcome = refused.some((item) => item.outcome === 'unknown') ? 'unknown' : 'rejected'
    throw new CodedError('PARAM_ERROR', detail, {outcome, facts: {refused}})
  }

  /** In the order of the ids. Those that do not exist are left out. */
  async get(
    ids: readonly string[],
    options: Omit<ReadOptions<Fields>, 'filter' | 'filters'> = {},
    ...more: never[]
  ): Promise<KnownDocument<Fields>[]> {
    requireArguments('get', more)
    requireOptions('get', options, fieldKeys)
    if (!Array.isArray(ids)) throw paramError('get takes an array of ids')
    const found: KnownDocument<Fields>[] = []
    for (let at = 0; at < ids.length; at += idsAtOnce) {
      const body = {...this.#body(options), document_ids: ids.slice(at, at + idsAtOnce)}
      const {documents} = await this.requests.read<Documents<Fields>>('POST', '/document/query', body)
      for (const document of documents ?? []) found.push(chosen(document, options))
    }
    return found
  }

  /** The best documents first. Fails if a partition does not answer, because its documents would be missing. */
  async search(options: DocumentSearch<Fields>, ...more: never[]): Promise<DocumentHit<Fields>[]> {
    requireArguments('search', more)
    requireOptions('search', options, [...searchKeys, ...filterKeys, ...fieldKeys])
    const {vectors = {}, texts = {}, limit, offset, isExact = false, indexParams} = options
    // The router would take the default instead.
    if (limit === 0 || Number.isNaN(limit)) throw paramError(`search: limit is ${limit}, but must be at least 1`)
    if (offset !== undefined && !(offset >= 0)) throw paramError(`search: offset is ${offset}, but must be at least 0`)
    if (typeof isExact !== 'boolean') throw paramError('search: isExact takes true or false')
    if (!isObject(vectors) || !isObject(texts)) throw paramError('search: vectors and texts are objects, by field')
    const body = {
      ...this.#body(options),
      ...{limit, offset, index_params: indexParams},
      ...(isExact ? {is_brute_search: 1} : {}),
      vectors: Object.entries(vectors).map(([field, feature]) => ({field, feature})),
      texts: Object.entries(texts).map(([field, text]) => ({field, text})),
    }
    const {documents} = await this.#whole<{documents: DocumentHit<Fields>[][] | null}>('search', body)
    const [hits = [], ...others] = documents ?? []
    if (others.length === 0) return hits.map((hit) => chosen(hit, options))
    throw paramError(`search takes one vector for each field, but got the numbers of ${others.length + 1}`)
  }

  /** All documents that match, page by page as they are needed. */
  async *scroll(
    options: ReadOptions<Fields> & {readonly pageSize?: number} = {},
    ...more: never[]
  ): AsyncGenerator<KnownDocument<Fields>, void, void> {
    requireArguments('scroll', more)
    requireOptions('scroll', options, ['pageSize', ...filterKeys, ...fieldKeys])
    let cursor: string | null | undefined
    do {
      const body = {...this.#body(options), limit: options.pageSize, cursor}
      const page: Documents<Fields> = await this.requests.read('POST', '/document/scroll', body)
      for (const document of page.documents ?? []) yield chosen(document, options)
      cursor = page.cursor
    } while (cursor)
  }

  /** Deletes the documents with these ids, or all that match a filter. Ids that do not exist are no error. */
  async delete(which: readonly string[] | DocumentDeletion<Fields>, ...more: never[]): Promise<void> {
    requireArguments('delete', more)
    if (Array.isArray(which)) {
      for (let at = 0; at < which.length; at += idsAtOnce) {
        await this.#whole('delete', {...this.#names, document_ids: which.slice(at, at + idsAtOnce)})
      }
      return
    }
    if (isObject(which)) requireOptions('delete', which as ReadOptions<Fields>, filterKeys)
    const filters = isObject(which) ? filterIn(which as ReadOptions<Fields>) : undefined
    if (filters === undefined) throw paramError('delete takes an array of ids, or {filter}')
    const body = {...this.#names, filters, limit: deletedAtOnce}
    let isLeft = true
    while (isLeft) isLeft = (await this.#whole<{more?: boolean}>('delete', body)).more === true
  }

  /** Repeats a request until every partition has answered it. */
  #whole<Answer extends object>(verb: 'search' | 'delete', body: object): Promise<Answer> {
    return this.requests.repeat<Answer>(async (leftMs) => {
      const answer = await this.requests.read<Answer & PartlyFailed>('POST', `/document/${verb}`, body, leftMs)
      const [failed] = answer.failed_partitions ?? []
      if (failed === undefined) return answer
      const outcome = verb === 'delete' ? 'unknown' : 'rejected'
      const error = new CodedError('SERVICE_UNAVAILABLE', failed.msg, {outcome})
      return {error, isHarmless: false, isPassing: true, waitMs: null}
    })
  }

  /** Sends again those that were only delayed. Returns the refused ones. */
  async #upsertBatch(documents: readonly {readonly _id: string}[]): Promise<RefusedItem[]> {
    const refused: RefusedItem[] = []
    let left = documents
    await this.requests.repeat(async (leftMs) => {
      const body = {...this.#names, documents: left}
      const {document_ids: items} = await this.requests.read<{document_ids: readonly Item[]}>(
        'POST',
        '/document/upsert',
        body,
        leftMs,
      )
      if (items?.length !== left.length) {
        const detail = `the router has answered for ${items?.length ?? 0} of ${left.length} documents`
        throw new CodedError('SERVICE_UNAVAILABLE', detail, {outcome: 'unknown'})
      }
      const delayed: {readonly _id: string}[] = []
      let reason = ''
      for (const [at, document] of left.entries()) {
        const {code = 0, msg = '', outcome} = items[at] ?? {}
        if (code === 0) continue
        if (outcome === 'unknown' || passingErrors.has(msg.slice(0, Math.max(0, msg.indexOf(':'))).toUpperCase())) {
          delayed.push(document)
          reason = msg
        } else refused.push({id: document._id, msg, outcome: 'rejected'})
      }
      left = delayed
      if (left.length === 0) return null
      const detail = `${left.length} documents may not be written: ${reason}`
      const facts = {refused: [...refused, ...left.map(({_id: id}) => ({id, msg: reason, outcome: 'unknown'}))]}
      const error = new CodedError('SERVICE_UNAVAILABLE', detail, {outcome: 'unknown', facts})
      return {error, isHarmless: false, isPassing: true, waitMs: null}
    })
    return refused
  }

  #body(options: ReadOptions<Fields>) {
    const {fields, withVectors} = options
    // A router adds the vectors only to all fields (`chosen` drops the others), and takes an empty list for all fields.
    const named = withVectors === true ? undefined : fields?.length === 0 ? ['_id'] : fields
    return {...this.#names, filters: filterIn(options), fields: named, vector_value: withVectors}
  }
}

/** Returns the document with only the fields and vectors that were asked for. */
function chosen<Fields, Read extends object>(document: Read, {fields, withVectors}: ReadOptions<Fields>): Read {
  if (withVectors !== true || fields === undefined) return document
  const unknown = fields.find((field) => !Object.hasOwn(document, field))
  if (unknown !== undefined) throw paramError(`field [${unknown}] is not exist in the space`)
  const names = new Set(['_id', '_score', ...fields])
  const isVector = (value: unknown) => Array.isArray(value) && typeof value[0] === 'number'
  return Object.fromEntries(
    Object.entries(document).filter(([name, value]) => names.has(name) || isVector(value)),
  ) as Read
}

function filterIn<Fields>({filter, filters}: ReadOptions<Fields>): FilterGroup<Fields> | undefined {
  if (filter != null && filters != null) throw paramError('filter and filters are the same option: give one of them')
  return filter ?? filters ?? undefined
}

interface Documents<Fields> {
  readonly documents: readonly KnownDocument<Fields>[] | null
  /** Null after the last page. */
  readonly cursor?: string | null
}

interface Item {
  readonly code?: number
  readonly msg?: string
  readonly outcome?: string
}

interface RefusedItem {
  readonly id: string
  readonly msg: string
  readonly outcome: 'rejected' | 'unknown'
}

interface PartlyFailed {
  readonly failed_partitions?: readonly {readonly msg: string}[]
}

/** A router takes numbers as ids, so 0 is one too. */
function idOf(given: unknown): string {
  if (given !== undefined && given !== null && given !== '') return given as string
  return Buffer.from(systemRandom.bytes(16)).toString('base64url')
}
