/**
 * Searches for the nearest documents, by vectors, by text or by both. Every partition returns its best hits, and these
 * are merged by the metric of the field's index.
 *
 * Unlike Vearch's answer, this one names partitions that failed in `failed_partitions`, with code and message. The key
 * is absent if all partitions answered. If all of them failed, the search fails.
 */

import {metricOf} from '../engine/metric.js'
import type {StoredDocument} from '../entity/document.js'
import type {PartitionId} from '../entity/ids.js'
import {limits} from '../entity/limits.js'
import type {RequestContext} from '../entity/request.js'
import type {Space} from '../entity/space.js'
import type {Clock} from '../env/clock.js'
import {threadShare} from '../env/tasks/thread-share.js'
import {CodedError} from '../errors/coded-error.js'
import {AnswerSize, isAnswerTooLarge} from '../rpc/answer-size.js'
import type {WireProjection, WireSearch} from '../rpc/ps-messages.js'
import {boundedOutcomes} from './bounded-outcomes.js'
import {type DocumentJson, DocumentView} from './document-view.js'
import {searchHybrid} from './hybrid-search.js'
import {type HitList, mergeHits, windowOf} from './merge.js'
import {allFailures, type ItemOutcome, type PartialFailure, partialAnswers} from './outcome.js'
import {isDeep, onlyIds, PageDocuments} from './page-documents.js'
import {type QueryVectors, readQueryVectors} from './query-vectors.js'
import {refusing} from './refusal.js'
import {readLoadBalance} from './replica-choice.js'
import type {Scatter} from './scatter.js'
import {SearchExplanation, type SearchedField} from './search-explanation.js'
import {hasPieces, searchPieces} from './search-pieces.js'
import {checkedAgainst, partitionsOf, readIndexParams, type SearchRequest} from './search-request.js'
import type {SpaceLookup} from './space-lookup.js'
import {readTextQueries} from './text-queries.js'
import {searchTexts} from './text-search.js'

export interface SearchReply extends PartialFailure {
  /** The hits of each query vector, best first. */
  readonly documents: readonly (readonly DocumentJson[])[]
  /** Only if the request asks for it. */
  readonly explain?: readonly SearchedField[]
}

interface Search {
  readonly request: SearchRequest
  readonly space: Space
  readonly partitions: readonly PartitionId[]
  readonly projection: WireProjection
  readonly filter: WireSearch['filter']
  readonly query: QueryVectors
  /** Whether it is made in pieces. */
  readonly isLarge: boolean
  readonly texts: ReturnType<typeof readTextQueries>
  readonly params: WireSearch['params']
  readonly context: RequestContext
  readonly explanation: SearchExplanation | null
  /** Present if the documents are read after the search. */
  readonly page: PageDocuments | null
}

export class SearchService {
  constructor(
    private readonly parts: {
      readonly spaces: SpaceLookup
      readonly scatter: Scatter
      readonly clock: Clock
    },
  ) {}

  /** Returns the reply; for a search with many vectors, as pieces of JSON. */
  async search(request: SearchRequest, context: RequestContext): Promise<SearchReply | AsyncGenerator<string>> {
    const space = await refusing('failed', () => this.parts.spaces.find(request, context))
    const search = refusing('invalid', () => this.#checked(request, space, context))
    return await refusing('failed', () => {
      const {query, explanation} = search
      if (request.texts.length === 0 && request.vectors.length === 0) {
        throw new CodedError('SEARCH_INVALID_PARAMS_SHOULD_HAVE_VECTOR_FIELD')
      }
      const explain = () => (explanation === null ? {} : {explain: explanation.read()})
      const {to} = windowOf(request.page)
      if (search.isLarge)
        return searchPieces(
          query,
          to,
          threadShare(this.parts.clock),
          (query) => this.#answer({...search, query}),
          explain,
        )
      const answer = this.#answer(search)
      return explanation === null ? answer : answer.then((reply) => ({...reply, ...explain()}))
    })
  }

  #checked(request: SearchRequest, space: Space, context: RequestContext): Search {
    const {filter, projection} = checkedAgainst(space, request)
    const query = readQueryVectors(space, request.vectors, request.ranker)
    return {
      request,
      space,
      context,
      filter,
      projection,
      query,
      isLarge: hasPieces(query, windowOf(request.page).to),
      texts: readTextQueries(space, request.texts, query.queries),
      partitions: partitionsOf(space, request),
      params: readIndexParams(request.indexParams),
      explanation: request.explain ? new SearchExplanation(this.parts.clock) : null,
      page: null,
    }
  }

  async #run(search: Search): Promise<SearchReply> {
    const {request, query} = search
    const window = windowOf(request.page)
    if (window.to <= window.from) return {documents: Array.from({length: query.queries}, () => [])}
    const {merged, hasSelected, failure} = await this.#nearest(search, window.to)
    const hits = window.from === 0 ? merged : merged.map((ofQuery) => ofQuery.slice(window.from))
    const reply = await answerOf(search, hits, [failure])
    return hasSelected ? reply : {...reply, documents: []}
  }

  async #answer(search: Search): Promise<SearchReply> {
    const {request, space, filter, projection, context} = search
    const run = (how: Search) => (request.texts.length > 0 ? this.#runWithTexts(how) : this.#run(how))
    if (!isDeep(windowOf(request.page))) {
      try {
        return await run(search)
      } catch (thrown) {
        // The page itself may fit.
        if (!isAnswerTooLarge(thrown)) throw thrown
      }
    }
    const loadBalance = readLoadBalance(request.loadBalance)
    const page = new PageDocuments(this.parts.scatter, {space, filter, projection, loadBalance, context})
    return run({...search, page, projection: onlyIds})
  }

  /** Ranks what the texts find, and what the vectors find, together. */
  async #runWithTexts(search: Search): Promise<SearchReply> {
    const {request, query, texts} = search
    const window = windowOf(request.page)
    if (window.to <= window.from) return {documents: [[]]}
    const size = candidatesSize(search)
    const searched = {...search, loadBalance: request.loadBalance}
    const lists = texts.map(({weight, ...text}) => ({
      weight,
      find: (topK: number) => searchTexts(this.parts.scatter, text, searched, topK, size),
    }))
    const [first] = lists
    if (first !== undefined && lists.length === 1 && query.queries === 0) {
      const {hits, failure} = await first.find(window.to)
      return answerOf(search, [hits.slice(window.from)], [failure])
    }
    const nearest = async (topK: number) => {
      const {merged, failure} = await this.#nearest(search, topK, size)
      const [hits = []] = merged
      // Several fields find only the documents that are among the best `topK` of each.
      return {hits, failure, isAll: hits.length < topK && query.vectors.length === 1}
    }
    const {hits, failures} = await searchHybrid(
      {texts: lists, nearest: query.queries === 0 ? null : nearest},
      window.to,
    )
    return answerOf(search, [hits.slice(window.from)], failures)
  }

  /** Returns the best hits of each query vector in all partitions, and whether the filter selects any document. */
  async #nearest(search: Search, topK: number, size = candidatesSize(search)) {
    const {space, query} = search
    const {answers, failure} = partialAnswers(await this.#ask(search, topK, size), 'reads', search.context.notes)
    const lists = answers.map(({hits}) => hits)
    const metric = metricOf(space, query.vectors[0]?.field ?? '', search.params)
    const ofQuery = (index: number) => lists.map((list) => list[index] ?? [])
    const merged: HitList[] = []
    for (let index = 0; index < query.queries; index++) merged.push(mergeHits(ofQuery(index), metric, topK))
    return {merged, failure, hasSelected: !selectedNothing(search, lists)}
  }

  #ask(
    {request, space, partitions, projection, filter, query, params, context, explanation, page}: Search,
    topK: number,
    size: AnswerSize,
  ): Promise<readonly ItemOutcome<{hits: readonly HitList[]}>[]> {
    const loadBalance = readLoadBalance(request.loadBalance)
    const {vectors, weights, queries, isPiece = false} = query
    const how = {loadBalance, context}
    const ask = (partition: PartitionId, bytesMax: number) => {
      const call = (partitionId: PartitionId, atLeast: number) => ({
        partitionId,
        atLeast,
        bytesMax,
        topK,
        // The offset is applied after the merge. Here, it would skip the best hits of every partition.
        offset: 0,
        filter,
        exact: request.bruteForce,
        params,
        projection,
        leader: loadBalance === 'leader',
        vectors,
        weights,
        queries,
        isPiece,
        explain: explanation !== null,
      })
      return this.parts.scatter.read(space, partition, 'search', call, how)
    }
    const timed = explanation?.timing(ask) ?? ask
    return boundedOutcomes(partitions, size, page?.noting(timed, documentsOf) ?? timed, documentsOf)
  }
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

async function answerOf(
  search: Search,
  found: readonly HitList[],
  failures: readonly PartialFailure[],
): Promise<SearchReply> {
  const {space, page} = search
  const {hits, failure} = page === null ? {hits: found, failure: {}} : await page.read(found, answerSize(search))
  // A document that several vectors have found was read only once.
  if (page !== null && hits.length > 1) answerSize(search).add(documentsOf({hits}))
  const view = new DocumentView(space)
  const documents = hits.map((list) => list.map(({document, score}) => view.render(document, {_score: score})))
  return {documents, ...allFailures([...failures, failure])}
}

/**
 * If the filter selects no document in any partition, the outer list is empty. If there are no hits for another reason,
 * each query has an empty list. Clients rely on both shapes. Bounds on the score are the only such reason.
 */
function selectedNothing({filter, query}: Search, lists: readonly (readonly HitList[])[]): boolean {
  const isBounded = query.vectors.some(({minScore, maxScore}) => minScore !== undefined || maxScore !== undefined)
  return filter !== null && !isBounded && lists.every((list) => list.every((hits) => hits.length === 0))
}
