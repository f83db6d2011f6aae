/**
 * Searches for the nearest documents, by vectors, by text or by both. Every partition returns its best hits, and these
 * are merged by the metric of the field's index.
 *
 * Unlike Vearch's answer, this one names partitions that failed in `failed_partitions`, with code and message. The key
 * is absent if all partitions answered. If all of them failed, the search fails.
 */

import {metricOf} from '../engine/metric.js'
import {hasVectorIndexOn, requireVectorIndex} from '../engine/space-indexes.js'
import {both, type StoredDocument} from '../entity/document.js'
import {isNormalised} from '../entity/field.js'
import type {PartitionId} from '../entity/ids.js'
import {limits} from '../entity/limits.js'
import type {RequestContext} from '../entity/request.js'
import type {Space} from '../entity/space.js'
import {threadShare} from '../env/tasks/thread-share.js'
import {CodedError, paramError} from '../errors/coded-error.js'
import {AnswerSize, isAnswerTooLarge} from '../rpc/answer-size.js'
import {isLargeRead} from '../rpc/call-cost.js'
import type {WireSearch} from '../rpc/ps-messages.js'
import {bytesOfStep, renderedList} from './answer-steps.js'
import {boundedOutcomes} from './bounded-outcomes.js'
import {type DocumentJson, renderFacetValue} from './document-view.js'
import {searchHybrid} from './hybrid-search.js'
import {refuseWithKeyFilter, withKeyFilter} from './key-filter.js'
import {type HitList, mergeHits, windowOf} from './merge.js'
import {allFailures, type ItemOutcome, type PartialFailure, partialAnswers} from './outcome.js'
import {isDeep, isFewOfFused, PageDocuments} from './page-documents.js'
import {type QueryVectors, readQueryVectors} from './query-vectors.js'
import {ignoredKeys, type RankedLists, rankedLists} from './ranked-lists.js'
import {refuse, refusing} from './refusal.js'
import {readLoadBalance} from './replica-choice.js'
import type {RouterParts} from './router-parts.js'
import {routingOf} from './routing.js'
import {hitRenderer, matchesIn} from './search-answer.js'
import {type Diversity, diversified, readDiversity} from './search-diversity.js'
import {SearchExplanation, type SearchedField} from './search-explanation.js'
import {type Grouping, readGrouping, searchGroups} from './search-groups.js'
import {hasPieces, searchPieces} from './search-pieces.js'
import {checkedAgainst, partitionsOf, readIndexParams, type SearchRequest} from './search-request.js'
import {readTextQueries, type SearchedText} from './text-queries.js'
import {type SearchedSpace, searchTexts} from './text-search.js'

export interface SearchReply extends PartialFailure {
  /** The hits of each query vector, best first. */
  readonly documents: readonly (readonly object[])[]
  /** Only if the request asks for it. */
  readonly explain?: readonly SearchedField[]
  /** Beside `explain`, the keys of the request that have had no effect, if there are any. */
  readonly ignored?: readonly string[]
}

interface Search extends SearchedSpace {
  readonly request: SearchRequest
  readonly query: QueryVectors
  /** Whether it is made in pieces. */
  readonly hasPieces: boolean
  readonly texts: readonly SearchedText[]
  /** Null unless several lists are ranked together. */
  readonly lists: RankedLists | null
  readonly grouping: Grouping | null
  readonly diversity: Diversity | null
  readonly params: WireSearch['params']
}

interface Found {
  readonly merged: readonly HitList[]
  readonly failure: PartialFailure
  /** Whether the filter selects any document. */
  readonly hasSelected: boolean
}

export class SearchService {
  constructor(private readonly parts: RouterParts) {}

  /** Returns the reply; for a search with many vectors, as pieces of JSON. */
  async search(given: SearchRequest, context: RequestContext): Promise<SearchReply | AsyncGenerator<string>> {
    const {spaces} = this.parts
    const known = spaces.known(given, context)
    // An index that is missing may have just been added.
    const isReady = known !== null && given.vectors.every(({field}) => hasVectorIndexOn(known, field))
    const space = isReady ? known : await refusing('failed', () => spaces.current(given, context))
    const hasIds = given.vectors.some(({documentId}) => documentId !== undefined)
    const request = hasIds ? await refusing('invalid', () => this.#withStoredVectors(given, space, context)) : given
    const search = refusing('invalid', () => this.#checked(request, space, context))
    try {
      if (request.texts.length === 0 && request.vectors.length === 0)
        throw new CodedError('SEARCH_INVALID_PARAMS_SHOULD_HAVE_VECTOR_FIELD')
      if (search.hasPieces) {
        const answer = (query: QueryVectors) => this.#answer({...search, query})
        const {to} = windowOf(request.page)
        return searchPieces(search.query, to, this.parts.clock, answer, () => explained(search))
      }
      const reply = await this.#answer(search)
      return search.explanation === null ? reply : {...reply, ...explained(search)}
    } catch (thrown) {
      return refuse('failed', thrown)
    }
  }

  async #withStoredVectors(request: SearchRequest, space: Space, context: RequestContext): Promise<SearchRequest> {
    const get = {space, partitions: routingOf(space).all, loadBalance: readLoadBalance(request.loadBalance), context}
    const vectors = request.vectors.map(async (vector) => {
      const {field, documentId: id, feature} = vector
      if (id === undefined) return vector
      if (feature !== undefined) throw paramError('a vector has feature or document_id, not both')
      const [stored] = await refusing('failed', () =>
        this.parts.gets.stored({...get, ids: [id], projection: {fields: [], vectors: [field]}}),
      )
      if (stored === undefined) throw paramError(`document_id ${JSON.stringify(id)} does not exist`)
      const floats = stored.vectors[field]
      if (floats === undefined) throw paramError(`document_id ${JSON.stringify(id)} has no vector in field:[${field}]`)
      return {...vector, feature: Array.from(floats)}
    })
    return {...request, vectors: await Promise.all(vectors)}
  }

  #checked(request: SearchRequest, space: Space, context: RequestContext): Search {
    const {groupBy, mmr, vectors} = request
    const {filter: asked, projection} = checkedAgainst(space, request)
    const filter = withKeyFilter(asked, space, context)
    if (request.explain) refuseWithKeyFilter('explain', context)
    const query = readQueryVectors(space, vectors, request.ranker, request.texts.length)
    const texts = readTextQueries(space, request.texts, query.queries)
    const params = readIndexParams(request.indexParams)
    const {to} = windowOf(request.page)
    if ((groupBy ?? mmr) !== undefined && (query.queries > 1 || (groupBy && mmr)))
      throw paramError('group_by and mmr take one vector for each field, and exclude each other')
    if (
      params.metric_type === 'Cosine' &&
      vectors.some(({field}) => !isNormalised(space.space_properties[field]?.format))
    ) {
      throw paramError('metric_type Cosine needs a field whose index has that metric')
    }
    if (request.highlight && texts.length === 0) throw paramError('highlight needs texts')
    // A document is no hit for its own vector.
    const examples: string[] = []
    for (const {documentId} of vectors) if (documentId !== undefined) examples.push(documentId)
    const needsTexts = request.highlight && projection.fields !== 'all'
    return {
      request,
      space,
      context,
      filter: examples.length === 0 ? filter : both(filter, {field: '_id', operator: 'NOT IN', value: examples}),
      projection: needsTexts
        ? {...projection, fields: [...projection.fields, ...texts.map(({field}) => field)]}
        : projection,
      query,
      hasPieces: hasPieces(query, to),
      isLarge: isLargeRead({queries: query.queries || 1, topK: to, filter}),
      texts,
      lists: rankedLists(request, query, texts),
      grouping: groupBy === undefined ? null : readGrouping(space, groupBy, to),
      diversity: mmr === undefined ? null : readDiversity(space, mmr, query, to),
      partitions: partitionsOf(space, request),
      loadBalance: readLoadBalance(request.loadBalance),
      params,
      explanation: request.explain ? new SearchExplanation(this.parts.clock) : null,
      page: null,
    }
  }

  async #answer(search: Search): Promise<SearchReply> {
    const window = windowOf(search.request.page)
    if (search.grouping === null && search.diversity === null && !isDeep(window)) {
      if (search.lists !== null && isFewOfFused(window, search.projection)) {
        const paged = this.#paged(search)
        const reply = await this.#run(paged)
        // The next best must take the place of a document that has gone meanwhile.
        if (!paged.page.hasLeftOut) return reply
      }
      try {
        return await this.#run(search)
      } catch (thrown) {
        // The page itself may fit.
        if (!isAnswerTooLarge(thrown)) throw thrown
      }
    }
    return this.#run(this.#paged(search))
  }

  /** The search for only what it takes to choose the page, whose documents are read afterwards. */
  #paged(search: Search): Search & {readonly page: PageDocuments} {
    const {grouping, diversity} = search
    const page = new PageDocuments(this.parts.scatter, search)
    const needed = {
      fields: grouping === null ? [] : [grouping.place.field],
      vectors: diversity === null ? [] : [diversity.field],
    }
    return {...search, page, projection: needed}
  }

  async #run(search: Search): Promise<SearchReply> {
    const {request, query, grouping, diversity} = search
    const {from, to} = windowOf(request.page)
    if (to <= from) return {documents: Array.from({length: Math.max(1, query.queries)}, () => [])}
    if (grouping !== null) return this.#grouped(search, grouping)
    const size = candidatesSize(search)
    const {merged, hasSelected, failure} = await this.#best(search, diversity?.candidates ?? to, size)
    const choice = {limit: to, areRanked: search.lists !== null, step: this.#step}
    const ordered = diversity === null ? merged : [await diversified(merged[0] ?? [], diversity, choice)]
    const hits = from === 0 ? ordered : ordered.map((hits) => hits.slice(from))
    const isComplete = search.page === null && !request.highlight && failure.failed_partitions === undefined
    const reply =
      isComplete && size.bytesMax - size.bytesLeft < bytesOfStep
        ? {documents: hits.map((list) => list.map(hitRenderer(search.space)))}
        : await this.#reply(search, hits, [failure])
    return hasSelected ? reply : {...reply, documents: []}
  }

  async #grouped(search: Search, grouping: Grouping): Promise<SearchReply> {
    const {from, to} = windowOf(search.request.page)
    const failures: PartialFailure[] = []
    let scoreMax = Number.POSITIVE_INFINITY
    const groups = await searchGroups(grouping, to, async (condition, topK) => {
      const {merged, failure} = await this.#best({...search, filter: both(search.filter, condition)}, topK)
      const [hits = []] = merged
      failures.push(failure)
      if (search.lists === null) return hits
      // Ranks improve where others are left out. What an earlier search has not reached is no better than its last hit.
      const bounded = hits.map(({document, score}) => ({document, score: Math.min(score, scoreMax)}))
      scoreMax = bounded.at(-1)?.score ?? scoreMax
      return bounded
    })
    const page = groups.slice(from)
    const groupOf = new Map(page.flatMap(([value, hits]) => hits.map(({document}) => [document.id, value])))
    const more = ({id}: StoredDocument) => ({_group: renderFacetValue(groupOf.get(id) ?? null, grouping.place.type)})
    return this.#reply(search, [page.flatMap(([, hits]) => hits)], failures, more)
  }

  /** Returns the best hits of each query, by whatever the search has. */
  #best(search: Search, topK: number, size = candidatesSize(search)): Promise<Found> {
    const isOfVectors = search.lists === null && search.texts.length === 0
    return isOfVectors ? this.#nearest(search, topK, size) : this.#ranked(search, topK, size)
  }

  async #ranked(search: Search, topK: number, size: AnswerSize): Promise<Found> {
    const ofText = (text: SearchedText) => (topK: number) => searchTexts(this.parts.scatter, text, search, topK, size)
    const ofVectors = (query: QueryVectors) => async (topK: number) => {
      const {merged, failure} = await this.#nearest({...search, query}, topK, size)
      const [hits = []] = merged
      // Several fields find only the documents that are among the best `topK` of each.
      return {hits, failure, isAll: hits.length < topK && query.vectors.length === 1}
    }
    const {lists, texts} = search
    if (lists === null) {
      const found = await Promise.all(texts.map((text) => ofText(text)(topK)))
      return {merged: found.map(({hits}) => hits), failure: found[0]?.failure ?? {}, hasSelected: true}
    }
    const hybrid = {
      texts: lists.texts.map(({text, weight}) => ({weight, find: ofText(text)})),
      vectors: lists.vectors.map(({query, weight}) => ({weight, find: ofVectors(query)})),
    }
    const {hits, failures} = await searchHybrid(hybrid, topK)
    return {merged: [hits], failure: allFailures(failures), hasSelected: true}
  }

  async #reply(
    search: Search,
    found: readonly HitList[],
    failures: readonly PartialFailure[],
    more?: (document: StoredDocument) => DocumentJson,
  ): Promise<SearchReply> {
    const {space, page, request, texts} = search
    const {hits, failure} = page === null ? {hits: found, failure: {}} : await page.read(found, answerSize(search))
    // A document that several vectors have found was read only once.
    if (page !== null && hits.length > 1) answerSize(search).add(documentsOf({hits}))
    const matches = request.highlight ? await matchesIn(hits.flat(), texts, this.#step) : null
    const all = matches === null ? more : (one: StoredDocument) => ({...more?.(one), _matches: matches.get(one)})
    const rendered = renderedList(hits.flat(), hitRenderer(space, all))
    return {documents: hits.map(({length}) => rendered.splice(0, length)), ...allFailures([...failures, failure])}
  }

  readonly #step = () => threadShare(this.parts.clock).step()

  /** Returns the best hits of each query vector in all partitions. */
  async #nearest(search: Search, topK: number, size: AnswerSize): Promise<Found> {
    const {space, query} = search
    for (const {field} of query.vectors) requireVectorIndex(space, field)
    const {answers, failure} = partialAnswers(await this.#ask(search, topK, size), 'reads', search.context.notes)
    const lists = answers.map(({hits}) => hits)
    const metric = metricOf(space, query.vectors[0]?.field ?? '', search.params)
    const ofQuery = (index: number) => lists.map((list) => list[index] ?? [])
    const merged: HitList[] = []
    for (let index = 0; index < query.queries; index++) merged.push(mergeHits(ofQuery(index), metric, topK))
    return {merged, failure, hasSelected: !selectedNothing(search, lists)}
  }

  #ask(search: Search, topK: number, size: AnswerSize): Promise<readonly ItemOutcome<{hits: readonly HitList[]}>[]> {
    const {request, space, partitions, projection, filter, query, params, explanation, page, isLarge} = search
    const {vectors, weights, queries} = query
    const metrics = vectors.map(({field}) => metricOf(space, field, params))
    const ask = (partition: PartitionId, bytesMax: number) => {
      const body = {
        bytesMax,
        topK,
        // The offset is applied after the merge. Here, it would skip the best hits of every partition.
        offset: 0,
        filter,
        exact: request.bruteForce,
        params,
        projection,
        vectors,
        metrics,
        weights,
        queries,
        isPiece: isLarge,
        explain: explanation !== null,
      }
      return this.parts.scatter.read(space, partition, 'search', body, search)
    }
    const timed = explanation?.timing(ask) ?? ask
    return boundedOutcomes(partitions, size, page?.noting(timed, documentsOf) ?? timed, documentsOf)
  }
}

function explained({request, lists, explanation}: Search): Pick<SearchReply, 'explain' | 'ignored'> {
  if (explanation === null) return {}
  const ignored = ignoredKeys(request, lists)
  return {explain: explanation.read(), ...(ignored.length === 0 ? {} : {ignored})}
}

function documentsOf({hits}: {readonly hits: readonly HitList[]}): StoredDocument[] {
  const documents: StoredDocument[] = []
  for (const list of hits) for (const {document} of list) documents.push(document)
  return documents
}

function answerSize({query}: Search): AnswerSize {
  return new AnswerSize(query.queries > 1 ? limits.answer.max : limits.result.max)
}

/** Bounds the hits that the page is chosen from. There may be more of them if they are only ids. */
function candidatesSize(search: Search): AnswerSize {
  return search.page === null ? answerSize(search) : new AnswerSize(limits.answer.max)
}

/**
 * If the filter selects no document in any partition, the outer list is empty. If there are no hits for another reason,
 * each query has an empty list. Clients rely on both shapes. Bounds on the score are such a reason. An empty
 * intersection of several fields cannot be told from an empty selection.
 */
function selectedNothing({filter, query}: Search, lists: readonly (readonly HitList[])[]): boolean {
  const isBounded = query.vectors.some(({minScore, maxScore}) => minScore !== undefined || maxScore !== undefined)
  return filter !== null && !isBounded && lists.every((list) => list.every((hits) => hits.length === 0))
}
