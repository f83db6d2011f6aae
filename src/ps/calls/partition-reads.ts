/**
 * The reads that a replica answers from its engine. Values that came over the wire are checked here, because an engine
 * asserts its arguments and a client's mistake must not reach it.
 *
 * Documents are read a few at a time, and a read ends as soon as they exceed its `bytesMax`: a scroll with a shorter page,
 * all others with `answerTooLarge`.
 */
import {createHash} from 'node:crypto'
import type {
  EngineStatus,
  FilterQuery,
  Hit,
  PageQuery,
  Projection,
  ReplicaEngine,
  SortedQuery,
  TextFindings,
  TextSearch,
} from '../../engine/engine.js'
import type {Caller} from '../../engine/read-turns.js'
import type {SearchNotes} from '../../engine/search-notes.js'
import {SearchTotals} from '../../engine/search-totals.js'
import {textFieldsOf} from '../../engine/space-indexes.js'
import type {TextStatistics} from '../../engine/text/text-score.js'
import type {StoredDocument} from '../../entity/document.js'
import {parseJson, stringifyJson} from '../../entity/json.js'
import {limits} from '../../entity/limits.js'
import {type Clock, nextTurn} from '../../env/clock.js'
import {CodedError, paramError} from '../../errors/coded-error.js'
import {AnswerSize, answerTooLarge} from '../../rpc/answer-size.js'
import type {PsRequest} from '../../rpc/ps-api.js'
import {onlyIds, type RangeDigest, type WireSearch} from '../../rpc/ps-messages.js'
import type {PartitionStateMachine} from '../state/partition-state-machine.js'
import {digestedBytes} from './document-digest.js'
import {DocumentSizes} from './document-sizes.js'
import {coded, codedAs, hitsMax, inRange, limitTooHigh} from './read-errors.js'
import {searchVectors} from './vector-search.js'

/** An engine fetches documents on the event loop, so they are fetched a few at a time. */
const fetchChunk = 64
const fetchChunkWithVectors = 32
/** Limits on the documents in one engine read of a scroll or a query. Between reads, other work runs and the answer's size is checked. */
const pageChunk = 1_000
const pageChunkWithVectors = 200
const pageChunkOfIds = 10_000
/** A search measures its hits in a first pass only if their expected size exceeds this. */
const measuredBytesMin = 16 * 1024 * 1024
/** Limit on the docids of one digest, because no entry is applied while it is computed. */
const digestDocidsMax = 1_024

type PageRequest = Pick<PsRequest<'scroll'>, 'filter' | 'from' | 'to' | 'limit' | 'projection'>

interface Bounded {
  /** Absent in the calls of routers of earlier versions. */
  readonly bytesMax?: number | undefined
}

export class PartitionReads {
  #closed = false
  readonly searches: SearchTotals
  readonly #sizes: DocumentSizes

  constructor(
    private readonly state: PartitionStateMachine,
    private readonly clock: Pick<Clock, 'soon'>,
    /** `caller` waits for the answers, and `every` is the instance that all callers share. Both are null in that shared instance. */
    private readonly caller: Caller | null = null,
    private readonly every: PartitionReads | null = null,
  ) {
    this.searches = every?.searches ?? new SearchTotals()
    this.#sizes = every === null ? new DocumentSizes(() => state.space) : every.#sizes
  }

  /** Returns a view of these reads that is cancelled when the caller disconnects. */
  of(caller: Caller): PartitionReads {
    return new PartitionReads(this.state, this.clock, caller, this)
  }

  /**
   * Must be called before the engine is closed: a read that is between two calls of the engine then makes no further
   * call.
   */
  close(): void {
    this.#closed = true
  }

  get #engine(): ReplicaEngine {
    if ((this.every ?? this).#closed) throw new CodedError('PARTITION_IS_CLOSED', '', {retryable: true})
    if (this.caller?.aborted) throw new CodedError('CANCELED', 'nobody waits for the read any more')
    return this.state.engine
  }

  /**
   * Returns the hits of each query, best first. With several vector fields the result contains the documents that are
   * among the best `topK` + `offset` of every field, ordered by the weighted sum of their scores.
   *
   * An IVF index that is not trained yet is an error in Vearch but not here: the engine scans documents without an
   * index exactly.
   */
  async search(search: WireSearch & Bounded, notes?: readonly SearchNotes[]): Promise<{hits: (readonly Hit[])[]}> {
    const {projection, bytesMax = limits.answer.max, offset} = search
    try {
      if (this.#mayExceed(search.queries * search.topK, projection, bytesMax)) {
        const ids = await searchVectors(this.#engine, this.state, {...search, projection: onlyIds}, this.caller)
        await this.#measure(
          ids.flatMap((ofQuery) => ofQuery.slice(offset)),
          projection,
          bytesMax,
        )
      }
      const found = await searchVectors(this.#engine, this.state, search, this.caller, notes)
      const hits = offset === 0 ? found : found.map((ofQuery) => ofQuery.slice(offset))
      const size = new AnswerSize(bytesMax)
      for (const ofQuery of hits) this.#count(size, projection, ofQuery.map(documentOf))
      return {hits}
    } catch (thrown) {
      throw codedAs('SEARCH_ENGINE_ERR', thrown)
    }
  }

  counts(): Pick<EngineStatus, 'documents' | 'indexed'> {
    return this.#engine.status()
  }

  async searchText(search: TextSearch & Bounded): Promise<TextFindings> {
    inRange('limit', search.topK, 0, hitsMax)
    if (search.statistics !== undefined) checkStatistics(search.statistics)
    if (!textFieldsOf(this.state.space).has(search.field))
      throw paramError(`field:[${search.field}] has no full-text index`)
    const {projection, bytesMax = limits.result.max} = search
    const find = (wanted: TextSearch) =>
      coded('SEARCH_ENGINE_ERR', () => this.#engine.searchText({...wanted, caller: this.caller}))
    if (this.#mayExceed(search.topK, projection, bytesMax)) {
      await this.#measure((await find({...search, projection: onlyIds, notes: undefined})).hits, projection, bytesMax)
    }
    const found = await find(search)
    this.#count(new AnswerSize(bytesMax), projection, found.hits.map(documentOf))
    return found
  }

  #mayExceed(hits: number, projection: Projection, bytesMax: number): boolean {
    return !isOnlyIds(projection) && hits * this.#sizes.expectedBytes(projection) > Math.max(bytesMax, measuredBytesMin)
  }

  /** An engine returns all hits of a search at once. This reads them in parts, and throws if they are too large. */
  async #measure(hits: readonly Pick<Hit, 'document'>[], projection: Projection, bytesMax: number): Promise<void> {
    await this.get(
      hits.map(({document}) => document.id),
      projection,
      bytesMax,
    )
  }

  /** Throws `answerTooLarge`. */
  #count(size: AnswerSize, projection: Projection, documents: readonly StoredDocument[]): void {
    if (isOnlyIds(projection)) size.add(documents)
    else if (!this.#sizes.measure(projection, documents).every((bytes) => size.admit(bytes)))
      throw answerTooLarge(size.bytesMax)
  }

  async query({bytesMax, ...query}: Omit<FilterQuery, 'caller'> & Bounded): Promise<StoredDocument[]> {
    const {filter, offset, limit, projection} = query
    // A delete by filter asks for one more than it deletes.
    if (limit > hitsMax + 1) throw limitTooHigh()
    inRange('limit', limit, 0, hitsMax + 1)
    inRange('offset', offset, 0, Number.MAX_SAFE_INTEGER)
    const size = new AnswerSize(bytesMax)
    const ask = (wanted: FilterQuery) =>
      coded('QUERY_ENGINE_ERR', () => this.#engine.query({...wanted, caller: this.caller}))
    if (limit <= this.#pageChunk(projection)) {
      const documents = await ask(query)
      this.#count(size, projection, documents)
      return documents
    }
    const to = this.state.nextDocid
    const from = offset === 0 ? 0 : ((await ask({filter, offset, limit: 1, projection: onlyIds}))[0]?.docid ?? to)
    const {documents, next} = await this.#read({filter, from, to, limit, projection}, size)
    if (next !== null && documents.length < limit) throw answerTooLarge(size.bytesMax)
    return documents
  }

  async count({filter, facets}: PsRequest<'count'>): Promise<{documents: number; facets: string}> {
    const counts = await coded('QUERY_ENGINE_ERR', () => this.#engine.count({filter, facets, caller: this.caller}))
    return {documents: counts.documents, facets: stringifyJson(counts.facets)}
  }

  async sorted({filter, keys, after, limit, projection, bytesMax = limits.result.max}: PsRequest<'sorted'>) {
    inRange('limit', limit, 1, hitsMax)
    const query = {filter, keys, limit, after: parseJson(after) as SortedQuery['after'], caller: this.caller}
    const find = (projection: Projection) =>
      coded('QUERY_ENGINE_ERR', () => this.#engine.sorted({...query, projection}))
    if (this.#mayExceed(limit, projection, bytesMax)) await this.#measure(await find(onlyIds), projection, bytesMax)
    const found = await find(projection)
    const documents = found.map(documentOf)
    this.#count(new AnswerSize(bytesMax), projection, documents)
    // JSON would print a double above 2^53 as another integer, and a cursor with that would miss its place.
    const exact = (value: unknown) =>
      Number.isInteger(value) && !Number.isSafeInteger(value) ? BigInt(value as number) : value
    return {documents, values: stringifyJson(found.map(({values}) => values.map(exact)))}
  }

  /**
   * Returns the first documents with a docid in [from, to) that match, in docid order, and the docid at which the next
   * page begins, or null after the last one. `to` is null for the first page, which then ends the range after the newest
   * document: otherwise a scroll would not end while documents are added.
   */
  async page({
    filter,
    from,
    to,
    limit,
    projection,
    bytesMax = limits.pageBytes.max,
  }: PageRequest & Bounded): Promise<{documents: StoredDocument[]; next: number | null; to: number}> {
    const end = to ?? this.state.nextDocid
    inRange('limit', limit, 1, hitsMax)
    inRange('to', end, 0, Number.MAX_SAFE_INTEGER)
    inRange('from', from, 0, Number.MAX_SAFE_INTEGER)
    return {...(await this.#read({filter, from, to: end, limit, projection}, new AnswerSize(bytesMax))), to: end}
  }

  /** Reads up to the end of the range, the limit, or the first document that does not fit. */
  async #read({filter, from, to, limit, projection}: PageQuery, size: AnswerSize) {
    const documents: StoredDocument[] = []
    let next: number | null = from < to ? from : null
    while (next !== null && documents.length < limit) {
      const range = {from: next, to, limit: Math.min(this.#pageChunk(projection), limit - documents.length)}
      const page = await coded('QUERY_ENGINE_ERR', () =>
        this.#engine.page({filter, projection, ...range, caller: this.caller}),
      )
      const sizes = this.#sizes.measure(projection, page.documents)
      for (const [at, document] of page.documents.entries()) {
        if (!size.admit(sizes[at] ?? 0)) return {documents, next: document.docid}
        documents.push(document)
      }
      next = page.next
    }
    return {documents, next}
  }

  #pageChunk(projection: Projection): number {
    const ofScalars = isOnlyIds(projection) ? pageChunkOfIds : pageChunk
    return this.#sizes.countAtOnce(projection, projection.vectors.length > 0 ? pageChunkWithVectors : ofScalars)
  }

  /** Returns the documents that exist, in the order of `ids`. */
  async get(ids: readonly string[], projection: Projection, bytesMax?: number): Promise<StoredDocument[]> {
    const chunk = projection.vectors.length > 0 ? fetchChunkWithVectors : fetchChunk
    const size = new AnswerSize(bytesMax)
    const found: StoredDocument[] = []
    for (let from = 0; from < ids.length;) {
      if (from > 0) await nextTurn(this.clock)
      const some = ids.slice(from, from + this.#sizes.countAtOnce(projection, chunk))
      const byId = await coded('QUERY_ENGINE_ERR', async () => this.#engine.fetch(some, projection))
      const documents = some.flatMap((id) => byId.get(id) ?? [])
      this.#count(size, projection, documents)
      found.push(...documents)
      from += some.length
    }
    return found
  }

  /**
   * Returns one result for each docid: its document or, with `next`, the first document after it; null if there is
   * none.
   */
  async byDocid(docids: readonly number[], next: boolean, projection: Projection): Promise<(StoredDocument | null)[]> {
    const size = new AnswerSize()
    const found: (StoredDocument | null)[] = []
    for (const docid of docids) {
      inRange('docid', docid, next ? -1 : 0, Number.MAX_SAFE_INTEGER - 1)
      const [from, to] = next ? [docid + 1, this.state.nextDocid] : [docid, docid + 1]
      const scan = async () => (from < to ? await this.#engine.scan(from, to, 1, projection) : [])
      const [document = null] = await coded('QUERY_ENGINE_ERR', scan)
      if (document !== null) size.add([document])
      found.push(document)
    }
    return found
  }

  /**
   * Computes a checksum of the documents with a docid in [from, from + count), while no entry is applied. Replicas with
   * the same documents in that range return the same checksum, whatever their applied index is.
   */
  digest(from: number, count: number): Promise<RangeDigest> {
    inRange('count', count, 1, digestDocidsMax)
    inRange('from', from, 0, Number.MAX_SAFE_INTEGER - count)
    const {state, clock} = this
    return state.whilePaused(async ({appliedIndex: applied, nextDocid}) => {
      const projection = {fields: 'all', vectors: state.shape.vectors} as const
      const to = Math.min(from + count, nextDocid)
      const hash = createHash('sha256')
      let documents = 0
      for (let at = from; at < to; at += fetchChunkWithVectors) {
        if (at > from) await nextTurn(clock)
        const end = Math.min(at + fetchChunkWithVectors, to)
        const some = await coded('QUERY_ENGINE_ERR', () => this.#engine.scan(at, end, end - at, projection))
        if (some.length > 0) hash.update(digestedBytes(some))
        documents += some.length
      }
      return {applied, nextDocid, documents, digest: hash.digest('hex')}
    })
  }
}

function documentOf({document}: Pick<Hit, 'document'>): StoredDocument {
  return document
}

function isOnlyIds({fields, vectors}: Projection): boolean {
  return fields.length === 0 && vectors.length === 0
}

function checkStatistics({documents, averageLength, containing}: TextStatistics): void {
  const isCount = (value: number) => value >= 0 && value <= Number.MAX_SAFE_INTEGER
  if (![documents, averageLength, ...containing].every(isCount)) throw paramError('statistics are out of range')
}
