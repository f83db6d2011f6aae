/**
 * Searches a text in all partitions, with the result of one index that has all their documents.
 *
 * Which documents are the best depends on how rare each word is in the whole space. So the partitions are first asked for
 * their statistics, and then for their best documents under the sum of these; a single partition needs no first call. They
 * return how each document matches, and the scores are computed here.
 *
 * A server of an earlier version answers both calls as searches by its own statistics. Its hits get comparable scores too.
 */
import {textHitsMax} from '../engine/engine.js'
import {sumStatistics, type TextStatistics, textScorer} from '../engine/text/text-score.js'
import {both} from '../entity/document.js'
import type {PartitionId} from '../entity/ids.js'
import type {RequestContext} from '../entity/request.js'
import {paramError} from '../errors/coded-error.js'
import type {AnswerSize} from '../rpc/answer-size.js'
import type {PsRequest, PsResponse} from '../rpc/ps-api.js'
import {onlyIds} from '../rpc/ps-messages.js'
import {boundedOutcomes, documentsIn} from './bounded-outcomes.js'
import type {FoundHits} from './hybrid-search.js'
import {mergeHits} from './merge.js'
import {type ItemOutcome, outcomesOf, partialAnswers} from './outcome.js'
import type {PageDocuments} from './page-documents.js'
import type {Scatter} from './scatter.js'
import type {SearchExplanation} from './search-explanation.js'
import type {SpaceRead} from './search-request.js'
import type {SearchedText} from './text-queries.js'

export interface SearchedSpace extends SpaceRead {
  readonly partitions: readonly PartitionId[]
  readonly explanation: SearchExplanation | null
  /** Present if the documents are read after the search. */
  readonly page: PageDocuments | null
  /** Whether all its calls give way to small reads, however little each of them asks for. */
  readonly isLarge: boolean
}

type TextCall = Omit<PsRequest<'searchText'>, 'partitionId' | 'field' | 'text' | 'leader'>

/** Servers of earlier versions refuse a `topK` of 0. */
const statisticsCall = {onlyStatistics: true, topK: 1, filter: null, projection: onlyIds}

export async function searchTexts(
  scatter: Scatter,
  {field, text, condition}: SearchedText,
  {space, partitions, filter, projection, loadBalance, context, explanation, page, isLarge}: SearchedSpace,
  topK: number,
  size: AnswerSize,
): Promise<FoundHits> {
  if (topK > textHitsMax) throw paramError(`a search with texts reaches ${textHitsMax} documents, offset included`)
  const query = {field, text, isPiece: isLarge}
  const read = (partition: PartitionId, call: TextCall, within: RequestContext) =>
    scatter.read(space, partition, 'searchText', {...query, ...call}, {loadBalance, context: within})
  const inHalfTime = withHalfTime(context)
  const askStatistics = (partition: PartitionId) => read(partition, statisticsCall, inHalfTime)
  const known = statisticsByPartition(partitions.length > 1 ? await outcomesOf(partitions, askStatistics) : [])
  const wire = {
    topK,
    filter: condition === null ? filter : both(filter, condition),
    projection,
    ...(known.size === 0 ? {} : {statistics: sumStatistics([...known.values()])}),
    ...(explanation === null ? {} : {explain: true}),
  }
  const ask = (partition: PartitionId, bytesMax: number) => read(partition, {bytesMax, ...wire}, context)
  const timed = explanation?.timing(ask) ?? ask
  const outcomes = await boundedOutcomes(partitions, size, page?.noting(timed, documentsIn) ?? timed, documentsIn)
  const {answers, failure} = partialAnswers(outcomes, 'reads', context.notes)
  // The statistics that have chosen the hits count, although writes may have changed them since.
  const scoreOf = textScorer([...new Map([...statisticsByPartition(outcomes), ...known]).values()])
  const lists = answers.map(({documents, matches, statistics: {words}}) =>
    documents
      .map((document, at) => ({document, score: scoreOf(words, matches[at] ?? {frequencies: [], length: 0})}))
      .sort((a, b) => b.score - a.score),
  )
  return {hits: mergeHits(lists, 'InnerProduct', topK), failure}
}

/** A partition that has failed is left out. It is still asked for its hits, and reported if that fails too. */
function statisticsByPartition(
  outcomes: readonly ItemOutcome<PsResponse<'searchText'>>[],
): ReadonlyMap<PartitionId, TextStatistics> {
  return new Map(outcomes.flatMap((one) => ('answer' in one ? [[one.partition, one.answer.statistics]] : [])))
}

/** A partition that never answers must leave the others the time for their second call. */
function withHalfTime(context: RequestContext): RequestContext {
  const reservedMs = context.remainingMs() / 2
  return {
    requestId: context.requestId,
    get signal() {
      return context.signal
    },
    stop: context.stop,
    remainingMs: () => Math.max(0, context.remainingMs() - reservedMs),
    user: context.user,
    notes: context.notes ?? null,
  }
}
