/** The documents of one space. */
import {Buffer} from 'node:buffer'
import {base64OfFloats} from '../entity/base64-vector.js'
import {isGiven, isObject, stringifyJson} from '../entity/json.js'
import {systemRandom} from '../env/random.js'
import {CodedError, paramError} from '../errors/coded-error.js'
import {requireArguments, requireOptions} from '../errors/known-options.js'
import {passingErrors} from '../errors/passing-errors.js'
import type {
  DocumentDeletion,
  DocumentHit,
  DocumentQuery,
  DocumentSearch,
  DocumentToWrite,
  FacetValues,
  FieldPath,
  FilterGroup,
  FilterOptions,
  KnownDocument,
  ReadOptions,
  SpaceDescription,
} from './client-types.js'
import {pathPart, type RouterRequests} from './router-request.js'
import {SpaceSchema} from './space-schema.js'

const filterKeys = ['filter', 'filters'] as const
const fieldKeys = ['fields', 'withVectors'] as const
const searchKeys = ['vectors', 'texts', 'limit', 'offset', 'isExact', 'indexParams'] as const
const rankingKeys = ['ranker', 'groupBy', 'mmr', 'highlight'] as const

/** In each partition. */
const deletedAtOnce = 1_000
const batchMax = {documents: 1_000, characters: 8_000_000}
const idsAtOnce = 400

export class SpaceClient<Fields extends object = Record<string, unknown>> {
  readonly #names: {readonly db_name: string; readonly space_name: string}
  readonly schema: SpaceSchema

  constructor(
    private readonly requests: RouterRequests,
    db: string,
    space: string,
  ) {
    this.#names = {db_name: db, space_name: space}
    this.schema = new SpaceSchema(requests, this.#names)
  }

  /**
   * Writes documents; of those that exist, only the given fields change. Returns their ids in the same order. If it
   * fails, `facts.refused` of the error lists the documents that are not known to be written. NaN and the infinities are sent as
   * null, which clears a nullable field; as an `_id` they are refused.
   */
  async upsert(documents: readonly DocumentToWrite<Fields>[], ...more: never[]): Promise<string[]> {
    requireArguments('upsert', more)
    if (!Array.isArray(documents) || !documents.every(isObject)) throw paramError('upsert takes an array of documents')
    const whole = documents.map((document) => ({...withBase64(document), _id: idOf(document._id)}))
    const refused: RefusedItem[] = []
    let failure: CodedError | null = null
    for (const batch of batchesOf(whole)) {
      try {
        refused.push(...(failure === null ? await this.#upsertBatch(batch) : refusalsOf(batch, notSent)))
      } catch (thrown) {
        if (!(thrown instanceof CodedError)) throw thrown
        failure = thrown
        refused.push(...((thrown.facts.refused as RefusedItem[] | undefined) ?? refusalsOf(batch, thrown)))
      }
    }
    const [first] = refused
    if (first === undefined) return whole.map(({_id}) => _id)
    const why = failure === null ? `, the first of them ${first.id}: ${first.msg}` : `: ${failure.detail}`
    const outcome = refused.some((item) => item.outcome === 'unknown') ? 'unknown' : 'rejected'
    const what = `${refused.length} of ${whole.length} documents ${outcome === 'unknown' ? 'may not be' : 'were not'} written`
    const options = {outcome, facts: {refused}, retryable: failure?.retryable ?? false} as const
    throw new CodedError(failure?.errorName ?? 'PARAM_ERROR', `${what}${why}`, options)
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
    const body = await this.#body(options)
    const found: KnownDocument<Fields>[] = []
    for (const part of partsOf(ids)) {
      const {documents} = await this.#read<Documents<Fields>>('query', {...body, ...part})
      found.push(...(documents ?? []))
    }
    return found
  }

  /** The best documents first. Fails if a partition does not answer, because its documents would be missing. */
  async search(options: DocumentSearch<Fields>, ...more: never[]): Promise<DocumentHit<Fields>[]> {
    requireArguments('search', more)
    requireOptions('search', options, [...searchKeys, ...rankingKeys, ...filterKeys, ...fieldKeys])
    const {vectors = {}, texts = {}, limit, offset, isExact = false, indexParams} = options
    const {ranker, groupBy, mmr, highlight} = options
    if (groupBy) requireOptions('groupBy', groupBy, ['field', 'size'])
    // The router would take the default instead.
    if (limit === 0) throw paramError(`search: limit is ${limit}, but must be at least 1`)
    if (offset !== undefined && !(offset >= 0)) throw paramError(`search: offset is ${offset}, but must be at least 0`)
    if (typeof isExact !== 'boolean') throw paramError('search: isExact takes true or false')
    if (!isObject(vectors) || !isObject(texts)) throw paramError('search: vectors and texts are objects, by field')
    const body = {
      ...(await this.#body(options)),
      ...{limit, offset, index_params: indexParams, ranker, group_by: groupBy, mmr, highlight},
      ...(isExact ? {is_brute_search: 1} : {}),
      vectors: Object.entries(vectors).map(([field, given]) => ({field, ...vectorQuery(given)})),
      texts: Object.entries(texts).map(([field, text]) => ({field, ...(isObject(text) ? text : {text})})),
    }
    const {documents} = await this.#whole<{documents: DocumentHit<Fields>[][] | null}>('search', body)
    const [hits = [], ...others] = documents ?? []
    if (others.length === 0) return hits
    throw paramError(`search takes one vector for each field, but got the numbers of ${others.length + 1}`)
  }

  /** A page of documents in the order of fields. The cursor leads to the next one, and is null after the last. */
  async query(
    options: DocumentQuery<Fields>,
    ...more: never[]
  ): Promise<{documents: KnownDocument<Fields>[]; cursor: string | null}> {
    requireArguments('query', more)
    requireOptions('query', options, ['sort', 'limit', 'cursor', ...filterKeys, ...fieldKeys])
    const {sort, limit, cursor} = options
    if (!Array.isArray(sort) || sort.length === 0 || limit === 0)
      throw paramError('query takes a sort, and a limit of at least 1')
    for (const key of sort) requireOptions('sort', key, ['field', 'order', 'missing'])
    const body = {...(await this.#body(options)), limit, cursor, sort: sort.map(({field, ...how}) => ({[field]: how}))}
    const page = await this.#read<Documents<Fields>>('query', body)
    return {documents: page.documents ?? [], cursor: page.cursor ?? null}
  }

  async count(options: FilterOptions<Fields> = {}, ...more: never[]): Promise<number> {
    requireArguments('count', more)
    requireOptions('count', options, filterKeys)
    return (await this.#read<{total: number}>('count', {...this.#names, filters: filterIn(options)})).total
  }

  /** The most frequent values of each field, 10 unless `limit` says otherwise, and its minimum and maximum. */
  async facets<Field extends FieldPath<Fields>>(
    fields: readonly Field[],
    options: FilterOptions<Fields> & {readonly limit?: number} = {},
    ...more: never[]
  ): Promise<Record<Field, FacetValues>> {
    requireArguments('facets', more)
    requireOptions('facets', options, ['limit', ...filterKeys])
    const body = {
      ...this.#names,
      filters: filterIn(options),
      facets: fields.map((field) => ({field, limit: options.limit})),
    }
    const {facets = []} = await this.#read<{facets?: readonly (FacetValues & {field: Field})[]}>('count', body)
    return Object.fromEntries(facets.map(({field, ...facet}) => [field, facet])) as Record<Field, FacetValues>
  }

  /** Sets fields of all documents that match. */
  async update(options: DocumentDeletion<Fields> & {readonly set: Partial<Fields>}, ...more: never[]): Promise<void> {
    requireArguments('update', more)
    requireOptions('update', options as FilterOptions<Fields> & {set: object}, ['set', ...filterKeys])
    await this.#change('update', [{filters: filterIn(options), set: options.set}])
  }

  /** All documents that match, page by page as they are needed. */
  async *scroll(
    options: ReadOptions<Fields> & {readonly pageSize?: number} = {},
    ...more: never[]
  ): AsyncGenerator<KnownDocument<Fields>, void, void> {
    requireArguments('scroll', more)
    requireOptions('scroll', options, ['pageSize', ...filterKeys, ...fieldKeys])
    const body = {...(await this.#body(options)), limit: options.pageSize}
    let cursor: string | null | undefined
    do {
      const page: Documents<Fields> = await this.#read('scroll', {...body, cursor})
      yield* page.documents ?? []
      cursor = page.cursor
    } while (cursor)
  }

  /** Deletes the documents with these ids, or all that match a filter. Ids that do not exist are no error. */
  async delete(which: readonly string[] | DocumentDeletion<Fields>, ...more: never[]): Promise<void> {
    requireArguments('delete', more)
    if (Array.isArray(which)) return this.#change('delete', partsOf(which))
    if (isObject(which)) requireOptions('delete', which as ReadOptions<Fields>, filterKeys)
    const filters = isObject(which) ? filterIn(which as ReadOptions<Fields>) : undefined
    if (filters === undefined) throw paramError('delete takes an array of ids, or {filter}')
    await this.#change('delete', [{filters, limit: deletedAtOnce}])
  }

  /** Sends each part until nothing of it is left. Behind an alias, a part stays with the space in which it began. */
  async #change(verb: 'update' | 'delete', parts: readonly object[]): Promise<void> {
    let hasActed = false
    const fail = (cause: unknown) => {
      if (!hasActed || !(cause instanceof CodedError)) throw cause
      throw new CodedError(cause.errorName, `the ${verb} is incomplete: ${cause.detail}`, {outcome: 'unknown', cause})
    }
    for (const part of parts) {
      for (let {db_name, space_name} = this.#names; ;) {
        const answer = await this.#whole<Changed>(verb, {db_name, space_name, ...part}).catch(fail)
        hasActed = true
        if (answer.more !== true) break
        // Each request begins with the first document again, so the next one would get no further.
        if (verb === 'update' && answer.total === 0) fail(new CodedError('TIMEOUT', 'raise timeoutMs'))
        ;({db_name = db_name, space_name = space_name} = answer)
      }
    }
  }

  #read<Answer>(verb: 'query' | 'count' | 'scroll', body: object): Promise<Answer> {
    return this.requests.read('POST', `/document/${verb}`, body)
  }

  /** Repeats a request until every partition has answered it. */
  #whole<Answer extends object>(verb: 'search' | 'update' | 'delete', body: object): Promise<Answer> {
    const [kind, outcome] = verb === 'search' ? (['read', 'rejected'] as const) : (['write', 'unknown'] as const)
    return this.requests.repeat<Answer>(async (leftMs) => {
      const answer = await this.requests.request<Answer & PartlyFailed>(kind, 'POST', `/document/${verb}`, body, leftMs)
      const [failed] = answer.failed_partitions ?? []
      if (failed === undefined) return answer
      const error = new CodedError('SERVICE_UNAVAILABLE', failed.msg, {outcome})
      return {error, isHarmless: false, isPassing: true, waitMs: null}
    })
  }

  /** Sends again those that were only delayed. Returns the refused ones. */
  async #upsertBatch(documents: readonly {readonly _id: string}[]): Promise<RefusedItem[]> {
    const refused: RefusedItem[] = []
    const inDoubt = new Set<object>()
    let left = documents
    await this.requests.repeat(async (leftMs) => {
      const body = {...this.#names, documents: left}
      const {data, wasInDoubt} = await this.requests.answer<Upserted>('write', 'POST', '/document/upsert', body, leftMs)
      const items = data.document_ids
      if (items?.length !== left.length) {
        const detail = `the router has answered for ${items?.length ?? 0} of ${left.length} documents`
        throw new CodedError('SERVICE_UNAVAILABLE', detail, {outcome: 'unknown'})
      }
      const delayed: {readonly _id: string}[] = []
      let reason = ''
      for (const [at, document] of left.entries()) {
        const {code = 0, msg = '', outcome} = items[at] ?? {}
        if (code === 0) continue
        if (outcome === 'unknown' || wasInDoubt) inDoubt.add(document)
        if (outcome === 'unknown' || passingErrors.has(msg.slice(0, Math.max(0, msg.indexOf(':'))).toUpperCase())) {
          delayed.push(document)
          reason = msg
        } else refused.push({id: document._id, msg, outcome: inDoubt.has(document) ? 'unknown' : 'rejected'})
      }
      left = delayed
      if (left.length === 0) return null
      const detail = `${left.length} documents may not be written: ${reason}`
      const facts = {refused: [...refused, ...refusalsOf(left, {message: reason, outcome: 'unknown'})]}
      const error = new CodedError('SERVICE_UNAVAILABLE', detail, {outcome: 'unknown', facts})
      return {error, isHarmless: false, isPassing: true, waitMs: null}
    })
    return refused
  }

  async #body(options: ReadOptions<Fields>) {
    const {fields, withVectors} = options
    const body = {...this.#names, filters: filterIn(options), vector_value: withVectors}
    // A value that is not a list is left for the router to refuse.
    if (!Array.isArray(fields)) return {...body, fields}
    // A router ignores `vector_value` beside named fields, and takes an empty list for all fields.
    const named = new Set([...fields, ...(withVectors === true ? await this.#vectorFields() : [])])
    return {...body, fields: named.size === 0 ? ['_id'] : [...named]}
  }

  /** The router's copy of the space follows an alias, also without a database, and needs only the right to documents. */
  async #vectorFields(): Promise<string[]> {
    const {db_name: db, space_name: space} = this.#names
    const path = `/cache/dbs/${db && pathPart(db)}/spaces/${pathPart(space)}`
    const {fields} = await this.requests.read<SpaceDescription>('GET', path)
    return fields.filter(({type}) => type === 'vector').map(({name}) => name)
  }
}

function withBase64(document: object): object {
  const entries = Object.entries(document)
  return Object.fromEntries(
    entries.map(([name, value]) => [name, value instanceof Float32Array ? base64OfFloats(value) : value]),
  )
}

/** A router refuses the keys that it does not know. */
function vectorQuery(given: unknown): object {
  if (!isObject(given) || ArrayBuffer.isView(given)) return withBase64({feature: given})
  const {vector, like, ...others} = given
  return withBase64({feature: vector, document_id: like, ...others})
}

const notSent = {message: 'not sent, because an earlier batch failed', outcome: 'rejected'} as const

function refusalsOf(documents: readonly {_id: string}[], why: Pick<CodedError, 'message' | 'outcome'>): RefusedItem[] {
  return documents.map(({_id: id}) => ({id, msg: why.message, outcome: why.outcome}))
}

function* batchesOf<Document>(documents: readonly Document[]): Generator<Document[]> {
  let [batch, characters]: [Document[], number] = [[], 0]
  for (const document of documents) {
    characters += stringifyJson(document).length
    if (batch.push(document) < batchMax.documents && characters < batchMax.characters) continue
    yield batch
    ;[batch, characters] = [[], 0]
  }
  if (batch.length > 0) yield batch
}

function partsOf(ids: readonly string[]): object[] {
  const length = Math.ceil(ids.length / idsAtOnce)
  return Array.from({length}, (_, at) => ({document_ids: ids.slice(at * idsAtOnce, (at + 1) * idsAtOnce)}))
}

function filterIn<Fields>({filter, filters}: FilterOptions<Fields>): FilterGroup<Fields> | undefined {
  if (filter != null && filters != null) throw paramError('filter and filters are the same option: give one of them')
  return filter ?? filters ?? undefined
}

interface Documents<Fields> {
  readonly documents: KnownDocument<Fields>[] | null
  /** Null after the last page. */
  readonly cursor?: string | null
}

type Changed = Readonly<{total: number; more?: boolean; db_name?: string; space_name?: string}>

type Upserted = Readonly<{document_ids: readonly Item[]}>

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
  if (!isGiven(given)) return Buffer.from(systemRandom.bytes(16)).toString('base64url')
  // JSON has only null for NaN and the like. The router would then make up another id at each attempt.
  if (stringifyJson([given]) === '[null]') throw paramError(`upsert: _id cannot be ${String(given)}; give a string`)
  return given as string
}
