/**
 * Deletes documents by ids or by filter. `limit` bounds what a filter deletes in each partition; the default is 50. With `all`, it goes
 * on until nothing matches, and does not name the documents.
 *
 * An id is deleted wherever it is: in the partition that the rules of the space choose, and in others, where it may have
 * been written through `partitions` or before an expansion. Those others are read first, because a delete costs an entry
 * in their logs even if there is nothing to delete.
 *
 * If no partition answers, the delete fails. If some do not, `failed_partitions` names them beside the deleted
 * documents, and marks those where documents may have been deleted all the same.
 */

import type {Filter} from '../entity/document.js'
import type {PartitionId} from '../entity/ids.js'
import {limits} from '../entity/limits.js'
import type {RequestContext} from '../entity/request.js'
import type {Space} from '../entity/space.js'
import {CodedError, paramError} from '../errors/coded-error.js'
import {isAnswerTooLarge} from '../rpc/answer-size.js'
import {onlyIds} from '../rpc/ps-messages.js'
import {idsWithinKeyFilter, keyFilterOf, withKeyFilter} from './key-filter.js'
import {outcomesOf, partialAnswers} from './outcome.js'
import {refusing} from './refusal.js'
import type {RouterParts} from './router-parts.js'
import {routingOf} from './routing.js'
import {checkedAgainst, partitionsOf, type SearchRequest} from './search-request.js'
import {type WholeWrite, WriteRounds} from './write-rounds.js'

export interface DeleteReply extends WholeWrite {
  readonly document_ids: readonly string[]
}

/** In one partition and round. Ids may be long. */
const deletedAtOnce = 1_000

export class DeleteService {
  constructor(private readonly parts: RouterParts) {}

  delete(request: SearchRequest, context: RequestContext): Promise<DeleteReply | WholeWrite> {
    const rounds = new WriteRounds(context)
    return rounds.follow(this.parts, request, (space) => this.#delete(space, request, rounds, context))
  }

  async #delete(space: Space, request: SearchRequest, rounds: WriteRounds, context: RequestContext) {
    const {filter, partitions} = refusing('invalid', () => {
      const {filter} = checkedAgainst(space, request)
      checkTarget(request, filter)
      // A space that the filter of the key does not fit is refused before any partition is asked.
      keyFilterOf(space, context)
      return {filter: filter && withKeyFilter(filter, space, context), partitions: partitionsOf(space, request)}
    })
    if (filter !== null && request.all) {
      const body = {filter, limit: deletedAtOnce}
      return rounds.run(partitions, this.parts.spaces.unfinished(request, space), (partition) => async () => {
        const {deleted, more} = await this.parts.scatter.write(space, partition, 'deleteByFilter', body, context)
        return {count: deleted.length, more: more ?? deleted.length > 0}
      })
    }
    return refusing('unprocessable', () =>
      filter === null
        ? this.#byIds(space, partitions, request.documentIds, rounds, context)
        : this.#byFilter(space, partitions, filter, request, context),
    )
  }

  async #byIds(
    space: Space,
    partitions: readonly PartitionId[],
    documentIds: readonly string[],
    rounds: WriteRounds,
    context: RequestContext,
  ): Promise<DeleteReply> {
    const routing = routingOf(space)
    const wanted = [...new Set(documentIds)]
    const outcomes = await outcomesOf(partitions, async (partition) => {
      const own = wanted.filter((id) => routing.candidatesOf(id).includes(partition))
      if (own.length === wanted.length) return this.#deleteIn(space, partition, own, context)
      const others = {ids: wanted.filter((id) => !own.includes(id)), projection: onlyIds, leader: true}
      const {documents: misplaced} = await this.parts.scatter.write(space, partition, 'get', others, context)
      return this.#deleteIn(space, partition, [...own, ...misplaced.map(({id}) => id)], context)
    })
    for (const outcome of outcomes) if ('answer' in outcome) for (const id of outcome.answer) rounds.deleted.add(id)
    rounds.throwIfReplaced(outcomes)
    const {failure} = partialAnswers(outcomes, 'writes', context.notes)
    const ids = wanted.filter((id) => rounds.deleted.has(id))
    return {total: ids.length, document_ids: ids, ...failure}
  }

  async #deleteIn(
    space: Space,
    partition: PartitionId,
    ids: readonly string[],
    context: RequestContext,
  ): Promise<readonly string[]> {
    if (ids.length === 0) return []
    const filter = idsWithinKeyFilter(ids, space, context)
    if (filter !== null) {
      const body = {filter, limit: ids.length}
      return (await this.parts.scatter.write(space, partition, 'deleteByFilter', body, context)).deleted
    }
    return (await this.parts.scatter.write(space, partition, 'delete', {ids}, context)).deleted
  }

  async #byFilter(
    space: Space,
    partitions: readonly PartitionId[],
    filter: Filter,
    request: SearchRequest,
    context: RequestContext,
  ): Promise<DeleteReply> {
    const bytesMax = Math.floor(limits.result.max / partitions.length)
    const body = {filter, limit: request.page.limit, bytesMax}
    const outcomes = await outcomesOf(partitions, (partition) =>
      this.parts.scatter.write(space, partition, 'deleteByFilter', body, context).catch((thrown) => {
        if (!isAnswerTooLarge(thrown)) throw thrown
        throw paramError(
          `nothing was deleted in partition ${partition}: the ids exceed its share of an answer of ${limits.result.max} bytes; use a lower limit, and repeat the delete while its answer has "more"`,
        )
      }),
    )
    const {answers, failure} = partialAnswers(outcomes, 'writes', context.notes)
    const ids = answers.flatMap(({deleted}) => deleted)
    const rest = answers.some(({more}) => more) ? this.parts.spaces.unfinished(request, space) : {}
    return {total: ids.length, document_ids: ids, ...rest, ...failure}
  }
}

function checkTarget({documentIds: ids, page}: SearchRequest, filter: Filter | null): void {
  if (page.offset > 0 || (page.pageSize > 0 && page.pageNum > 0))
    throw paramError('a delete has no offset and no pages: query the ids of that page, and delete those')
  if (ids.length === 0) {
    if (filter === null) throw new CodedError('DELETE_INVALID_PARAMS_SHOULD_HAVE_ONE_OF_DOCUMENT_IDS_OR_FILTER')
    return
  }
  if (filter !== null) throw new CodedError('DELETE_INVALID_PARAMS_BOTH_DOCUMENT_IDS_AND_VECTOR')
  if (ids.length > limits.ids.max) throw new CodedError('DELETE_INVALID_PARAMS_LENGTH_OF_DOCUMENT_IDS_BEYOND_500')
}
