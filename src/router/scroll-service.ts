/**
 * Gives all documents of a space or a filter in pages, whose cost does not depend on how many came before.
 *
 * The order is by partition and docid. A docid never changes while its document exists, is the same on every replica,
 * and is never used again. So a document that exists from the first page to the last is given exactly once, whatever is
 * written meanwhile, and whichever replicas answer. The documents of a partition that were added after the scroll had
 * reached it are left out: this way a scroll ends, and gives no `_id` of that partition twice.
 *
 * All of the state is in the cursor, so a page can be requested again, from any router.
 */

import type {PartitionId} from '../entity/ids.js'
import {limits} from '../entity/limits.js'
import type {RequestContext} from '../entity/request.js'
import {threadShare} from '../env/tasks/thread-share.js'
import {paramError} from '../errors/coded-error.js'
import {AnswerSize, documentBytes} from '../rpc/answer-size.js'
import {DocumentView} from './document-view.js'
import {withKeyFilter} from './key-filter.js'
import {refusing} from './refusal.js'
import {readLoadBalance} from './replica-choice.js'
import type {RouterParts} from './router-parts.js'
import {readCursor, type ScrollPosition, writeCursor} from './scroll-cursor.js'
import {filterOf, partitionsOf, projectionOf, type SearchRequest, type SpaceRead} from './search-request.js'
import type {SpaceNames} from './space-lookup.js'

type Selection = 'filter' | 'fields' | 'vectorValue' | 'partitionId' | 'partitionNames' | 'loadBalance'

export interface ScrollRequest extends SpaceNames, Pick<SearchRequest, Selection> {
  readonly limit: number
  /** Undefined for the first page. */
  readonly cursor: string | undefined
}

export interface ScrollReply {
  readonly documents: readonly object[]
  /** Null after the last page. Only that marks the end: a page may have fewer documents than `limit`, or none. */
  readonly cursor: string | null
}

interface Scroll extends SpaceRead {
  readonly partitions: readonly PartitionId[]
  readonly limit: number
}

const {max: limitMax} = limits.page
/** Bounds the time of a page, as a share of the request's. */
const timeShare = 0.5
/** While small requests come, a call brings at most this many documents, because they are encoded and decoded in one step. */
const callDocumentsMax = 500

export class ScrollService {
  constructor(private readonly parts: RouterParts) {}

  async scroll(request: ScrollRequest, context: RequestContext): Promise<ScrollReply> {
    const space = await refusing('failed', () => this.parts.spaces.find(request, context))
    const {scroll, scope, start} = refusing('invalid', () => {
      const {limit, cursor, partitionId, partitionNames} = request
      if (limit < 1 || limit > limitMax)
        throw paramError(`limit is ${limit}, but a page has 1 to ${limitMax} documents: the cursor leads to the others`)
      const projection = projectionOf(space, request)
      const filter = withKeyFilter(filterOf(space, request), space, context)
      const partitions = partitionsOf(space, request).toSorted((a, b) => a - b)
      const loadBalance = request.loadBalance === '' ? 'leader' : readLoadBalance(request.loadBalance)
      const scope = {cluster: this.parts.cluster, space, selection: [filter, partitionId, partitionNames]}
      const start = cursor === undefined ? null : readCursor(cursor, scope)
      return {scroll: {space, filter, projection, partitions, limit, loadBalance, context}, scope, start}
    })
    const {documents, position} = await refusing('unprocessable', () => this.#page(scroll, start))
    return {documents, cursor: position === null ? null : writeCursor(position, scope)}
  }

  async #page(
    scroll: Scroll,
    start: ScrollPosition | null,
  ): Promise<{readonly documents: readonly object[]; readonly position: ScrollPosition | null}> {
    const {partitions, context, limit} = scroll
    const view = new DocumentView(scroll.space)
    const documents: object[] = []
    const enoughMs = context.remainingMs() * timeShare
    const size = new AnswerSize(limits.pageBytes.max)
    let position = positionAt(partitions, start)
    while (position !== null) {
      const asked = Math.min(
        limit - documents.length,
        threadShare(this.parts.clock).hasSmallRequests ? callDocumentsMax : limit,
      )
      const answer = await this.#ask(scroll, position, asked, size.bytesLeft)
      const {documents: found, to, shown} = answer
      // A partition sends its first document whatever its size, and servers of earlier versions send more.
      const unfit = found.findIndex((document) => !size.admit(documentBytes(document)))
      const next = found[unfit]?.docid ?? answer.next
      documents.push(...view.renderAll(unfit < 0 ? found : found.slice(0, unfit)))
      const {partition} = position
      position =
        next === null
          ? after(partitions, partition)
          : {partition, from: next, to, shown: Math.max(shown, position.shown)}
      // A partition stops before the limit if its documents are large.
      const isFull = unfit >= 0 || (next !== null && found.length < asked)
      if (documents.length >= limit || isFull || context.remainingMs() < enoughMs) break
    }
    return {documents, position}
  }

  #ask(scroll: Scroll, {partition, from, to, shown}: ScrollPosition, limit: number, bytesMax: number) {
    const {space, filter, projection} = scroll
    const body = {filter, from, to, limit, bytesMax, projection, atLeast: shown}
    return this.parts.scatter.read(space, partition as PartitionId, 'scroll', body, scroll)
  }
}

/** The position, or the beginning of the next partition if its own has been removed. */
function positionAt(partitions: readonly PartitionId[], start: ScrollPosition | null): ScrollPosition | null {
  if (start !== null && partitions.some((id) => id === start.partition)) return start
  return after(partitions, start?.partition ?? -1)
}

/** The beginning of the next partition. */
function after(partitions: readonly PartitionId[], partition: number): ScrollPosition | null {
  const next = partitions.find((id) => id > partition)
  return next === undefined ? null : {partition: next, from: 0, to: null, shown: 0}
}
