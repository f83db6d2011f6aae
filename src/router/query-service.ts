/**
 * Queries documents by ids (`get-service.ts`) or by filter, and sorts them if asked (`sorted-query.ts`).
 *
 * A filter query is complete or it fails: one partition that does not answer fails the whole query. Documents are
 * returned partition by partition, in docid order within each, so that the pages of an unchanged space are stable.
 */

import {both, type StoredDocument} from '../entity/document.js'
import {FieldType} from '../entity/field.js'
import type {PartitionId} from '../entity/ids.js'
import {limits} from '../entity/limits.js'
import type {RequestContext} from '../entity/request.js'
import {CodedError, paramError} from '../errors/coded-error.js'
import {AnswerSize, isAnswerTooLarge} from '../rpc/answer-size.js'
import type {PsResponse} from '../rpc/ps-api.js'
import {onlyIds} from '../rpc/ps-messages.js'
import {boundedOutcomes, documentsIn} from './bounded-outcomes.js'
import {DocumentView} from './document-view.js'
import type {QueryReply} from './get-service.js'
import {refuseWithKeyFilter, withKeyFilter} from './key-filter.js'
import {type Window, windowOf} from './merge.js'
import {isDeep} from './page-documents.js'
import {refuse, refusing} from './refusal.js'
import {readLoadBalance} from './replica-choice.js'
import type {RouterParts} from './router-parts.js'
import {routingOf} from './routing.js'
import {
  checkedAgainst,
  type PlacedSortKey,
  partitionsOf,
  requirePartition,
  type SearchRequest,
} from './search-request.js'
import {type Query, sortedPage} from './sorted-query.js'

/** The matches of a partition from number `offset` on. */
interface Share {
  readonly partition: PartitionId
  readonly offset: number
  readonly limit: number
  /** How much of the log the answer must include at least. */
  readonly shown: number
}

/** Up to this many documents in all, each partition is asked for the whole page, which saves a call. */
const askedAtOnceMax = 10_000

export class QueryService {
  constructor(private readonly parts: RouterParts) {}

  async query(request: SearchRequest, context: RequestContext): Promise<QueryReply> {
    const space = await refusing('failed', () => this.parts.spaces.find(request, context))
    const {filter, projection, sortKeys} = refusing('invalid', () => checkedAgainst(space, request))
    const partitions = refusing('invalid', () => routingOf(space).named(request.partitionNames))
    const loadBalance = readLoadBalance(request.loadBalance)
    const query = {request, space, filter, projection, loadBalance, context}
    if (sortKeys.length > 0 || request.cursor !== undefined) return this.#sorted(query, sortKeys)
    if (request.documentIds.length > 0) return this.#byIds(query, partitions)
    return refusing('invalid', () => {
      if (filter === null) throw new CodedError('QUERY_INVALID_PARAMS_SHOULD_HAVE_ONE_OF_DOCUMENT_IDS_OR_FILTER')
      const asked = partitionsOf(space, request)
      return refusing('unprocessable', () =>
        this.#byFilter({...query, filter: withKeyFilter(filter, space, context)}, asked),
      )
    })
  }

  async #sorted(given: Query, [first, ...others]: readonly PlacedSortKey[]): Promise<QueryReply> {
    const {request, space, filter} = given
    const {documentIds: ids, page} = request
    const keys = refusing('invalid', () => {
      if (first === undefined) throw paramError('a cursor needs the sort of the query that gave it')
      if ([first, ...others].some(({type}) => type === FieldType.vector))
        throw paramError('a vector can not be sorted by')
      if (
        ids.length > 0 &&
        (filter !== null || request.partitionId !== undefined || request.getByHash || ids.length > limits.ids.max)
      ) {
        throw paramError(
          `a sorted query takes up to ${limits.ids.max} document_ids, without filters, partition_id or get_by_hash`,
        )
      }
      return [first, ...others] as const
    })
    // A query by ids has no limit.
    const ofIds = {
      filter: both(null, {field: '_id', operator: 'IN', value: ids}),
      request: {...request, page: {...page, limit: limits.page.max - page.offset}},
    }
    const asked = ids.length > 0 ? {...given, ...ofIds} : given
    const query = {...asked, filter: withKeyFilter(asked.filter, space, given.context)}
    const {documents, cursor} = await refusing('unprocessable', () => sortedPage(this.parts.scatter, query, keys))
    return {total: documents.length, cursor, documents: new DocumentView(space).renderAll(documents)}
  }

  async #byIds(query: Query, partitions: readonly PartitionId[]): Promise<QueryReply> {
    const {request, space, filter, context} = query
    const {documentIds: ids, partitionId} = request
    if (filter !== null) refuse('invalid', new CodedError('QUERY_INVALID_PARAMS_BOTH_DOCUMENT_IDS_AND_FILTER'))
    if (ids.length > limits.ids.max)
      refuse('unprocessable', new CodedError('QUERY_INVALID_PARAMS_LENGTH_OF_DOCUMENT_IDS_BEYOND_500'))
    const {gets} = this.parts
    const get = {...query, partitions, ids}
    if (partitionId !== undefined) {
      refuseWithKeyFilter('documents by their docids', context)
      const partition = refusing('invalid', () => requirePartition(space, partitionId))
      return refusing('failed', () => gets.getByDocid(get, partition, request.next))
    }
    return request.getByHash
      ? refusing('failed', () => gets.getByHash(get))
      : refusing('unprocessable', () => gets.get(get))
  }

  async #byFilter(query: Query, partitions: readonly PartitionId[]): Promise<QueryReply> {
    const window = windowOf(query.request.page)
    if (window.to <= window.from) return {total: 0, documents: []}
    const page = await this.#page(query, partitions, window)
    return {total: page.length, documents: new DocumentView(query.space).renderAll(page)}
  }

  async #page(query: Query, partitions: readonly PartitionId[], window: Window): Promise<readonly StoredDocument[]> {
    const read = async (shares: readonly Share[]) =>
      (await this.#ask(query, shares)).flatMap(({documents}) => documents)
    if (partitions.length > 1 && !isDeep(window) && partitions.length * window.to <= askedAtOnceMax) {
      try {
        const found = await read(partitions.map((partition) => ({partition, offset: 0, limit: window.to, shown: 0})))
        return found.slice(window.from, window.to)
      } catch (thrown) {
        // The page itself may fit.
        if (!isAnswerTooLarge(thrown)) throw thrown
      }
    }
    return read(await this.#sharesOf(query, partitions, window))
  }

  /**
   * Finds out which partitions have the documents of a page. With several partitions, the ids of those before it must be
   * counted; more and more partitions are asked at once until there are enough.
   */
  async #sharesOf(query: Query, partitions: readonly PartitionId[], {from, to}: Window): Promise<readonly Share[]> {
    const [only] = partitions
    if (only !== undefined && partitions.length === 1) {
      return [{partition: only, offset: from, limit: to - from, shown: 0}]
    }
    const shares: Share[] = []
    let before = 0
    for (let at = 0, count = 1; at < partitions.length && before < to; at += count, count *= 2) {
      const asked = partitions.slice(at, at + count)
      const limit = to - before
      const wanted = asked.map((partition) => ({partition, offset: 0, limit, shown: 0}))
      const answers = await this.#ask({...query, projection: onlyIds}, wanted, limits.answer.max)
      for (const [index, {documents, shown}] of answers.entries()) {
        const partition = asked[index]
        const offset = Math.max(0, from - before)
        const end = Math.min(documents.length, to - before)
        if (partition !== undefined && offset < end) shares.push({partition, offset, limit: end - offset, shown})
        before += documents.length
      }
    }
    return shares
  }

  async #ask(
    {space, filter, projection, loadBalance, context}: Query,
    shares: readonly Share[],
    answerBytesMax: number = limits.result.max,
  ): Promise<readonly PsResponse<'query'>[]> {
    const shareOf = new Map(shares.map((share) => [share.partition, share]))
    const read = (partition: PartitionId, bytesMax: number) => {
      const {offset = 0, limit = 0, shown = 0} = shareOf.get(partition) ?? {}
      const body = {filter, offset, limit, projection, bytesMax, atLeast: shown}
      return this.parts.scatter.read(space, partition, 'query', body, {loadBalance, context})
    }
    const size = new AnswerSize(answerBytesMax)
    const outcomes = await boundedOutcomes([...shareOf.keys()], size, read, documentsIn)
    return outcomes.map((outcome) => {
      if ('error' in outcome) throw outcome.error
      return outcome.answer
    })
  }
}
