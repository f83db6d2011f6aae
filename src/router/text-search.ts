/**
 * Searches texts in all partitions. Each partition returns its best documents with how they match, and the scores are
 * computed here, from the statistics of all partitions, so that they are comparable.
 */
import {textHitsMax} from '../engine/engine.js'
import {textScorer} from '../engine/text/text-score.js'
import type {PartitionId} from '../entity/ids.js'
import type {RequestContext} from '../entity/request.js'
import type {Space} from '../entity/space.js'
import {paramError} from '../errors/coded-error.js'
import type {AnswerSize} from '../rpc/answer-size.js'
import type {PsResponse} from '../rpc/ps-api.js'
import type {WireProjection, WireSearch} from '../rpc/ps-messages.js'
import {boundedOutcomes} from './bounded-outcomes.js'
import {type HitList, mergeHits} from './merge.js'
import {type PartialFailure, partialAnswers} from './outcome.js'
import type {PageDocuments} from './page-documents.js'
import {readLoadBalance} from './replica-choice.js'
import type {Scatter} from './scatter.js'
import type {SearchExplanation} from './search-explanation.js'
import type {TextQuery} from './text-queries.js'

export interface SearchedSpace {
  readonly space: Space
  readonly partitions: readonly PartitionId[]
  readonly filter: WireSearch['filter']
  readonly projection: WireProjection
  readonly loadBalance: string
  readonly context: RequestContext
  readonly explanation: SearchExplanation | null
  readonly page: PageDocuments | null
}

export async function searchTexts(
  scatter: Scatter,
  {field, text}: Pick<TextQuery, 'field' | 'text'>,
  {space, partitions, filter, projection, context, explanation, page, ...search}: SearchedSpace,
  topK: number,
  size: AnswerSize,
): Promise<{readonly hits: HitList; readonly failure: PartialFailure}> {
  if (topK > textHitsMax) throw paramError(`a search with texts reaches ${textHitsMax} documents, offset included`)
  const loadBalance = readLoadBalance(search.loadBalance)
  const explain = explanation === null ? {} : {explain: true}
  const wire = {field, text, topK, filter, projection, leader: loadBalance === 'leader', ...explain}
  const ask = (partition: PartitionId, bytesMax: number) =>
    scatter.read(
      space,
      partition,
      'searchText',
      (partitionId, atLeast) => ({partitionId, atLeast, bytesMax, ...wire}),
      {
        loadBalance,
        context,
      },
    )
  const timed = explanation?.timing(ask) ?? ask
  const documentsOf = ({documents}: PsResponse<'searchText'>) => documents
  const outcomes = await boundedOutcomes(partitions, size, page?.noting(timed, documentsOf) ?? timed, documentsOf)
  const {answers, failure} = partialAnswers(outcomes, 'reads', context.notes)
  const scoreOf = textScorer(answers.map(({statistics}) => statistics))
  const lists = answers.map(({documents, matches, statistics: {words}}) =>
    documents
      .map((document, at) => ({document, score: scoreOf(words, matches[at] ?? {frequencies: [], length: 0})}))
      .sort((a, b) => b.score - a.score),
  )
  return {hits: mergeHits(lists, 'InnerProduct', topK), failure}
}
