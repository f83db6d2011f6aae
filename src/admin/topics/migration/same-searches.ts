/** Asks both clusters for the nearest documents of some that they have. The target searches exactly, because an index may miss hits. */

import {compareScores} from '../../../engine/metric.js'
import {hasVectorIndexOn} from '../../../engine/space-indexes.js'
import {vectorFields} from '../../../engine/vectors/vector-field.js'
import type {MetricType} from '../../../entity/field.js'
import {sentence} from '../../../entity/sentence.js'
import {CodedError} from '../../../errors/coded-error.js'
import {documentPage} from '../documents/document-pages.js'
import type {OpenSpace} from '../documents/open-space.js'
import {type DocumentRecord, type SearchOptions, searchDocuments} from '../documents/read-documents.js'
import type {RoundParts} from './document-round.js'

export interface SearchComparison {
  readonly searches: number
  readonly sameSearches: number
}

const queriesMax = 10
const limit = 10
const efSearch = 500
/** The rounding errors of a score, as a share of it and of the squared length of the query. */
const scoreError = 1e-4

/** Vearch cannot search binary vectors exactly, so they are left out there. */
export async function compareSearches(
  {source, target, space, patiently}: Pick<RoundParts, 'source' | 'target' | 'space' | 'patiently'>,
  isOfVearch: boolean,
): Promise<SearchComparison> {
  const fields = vectorFields(space).filter(
    ({name, metric}) => hasVectorIndexOn(space, name) && !(isOfVearch && metric === 'Hamming'),
  )
  const all = {filters: null, fields: null, hasVectors: true}
  const {documents} = await patiently(() =>
    documentPage(target.calls, target.schema, all, {cursor: null, limit: queriesMax}),
  )
  let [searches, sameSearches] = [0, 0]
  for (const {name: field, metric, type} of fields) {
    for (const document of documents.filter((one) => field in one)) {
      searches++
      const feature = (document[field] as readonly unknown[]).map(Number)
      const search = {
        ...{vectors: [{field, feature}], texts: [], limit, isExact: true, isExplained: false},
        ...{filters: null, fields: ['_id'], hasVectors: false, isCurrent: true},
        // Vearch orders hits by the metric that is named, and not by the default of the index.
        ...(metric === 'Hamming' ? {} : {indexParams: {metric_type: metric}}),
      }
      // Vearch's exact search in an HNSW index may use the wrong metric, so it searches the graph thoroughly.
      const ofSource =
        isOfVearch && type === 'HNSW'
          ? {...search, isExact: false, indexParams: {metric_type: metric, efSearch}}
          : search
      const [there, here] = await Promise.all([
        patiently(() => allHits(source, ofSource)),
        patiently(() => allHits(target, search)),
      ])
      const squares = feature.reduce((sum, element) => sum + element * element, 0)
      if (agree(there, here, metric, squares)) sameSearches++
    }
  }
  return {searches, sameSearches}
}

/** A partial answer would look like a difference. */
async function allHits({calls, schema}: OpenSpace, how: SearchOptions) {
  const {documents, failed} = await searchDocuments(calls, schema, how)
  if (failed[0] === undefined) return documents
  throw new CodedError(
    'SERVICE_UNAVAILABLE',
    sentence`partition ${failed[0].partition} did not answer: ${failed[0].reason}`,
  )
}

/** Every hit of the source is among the exact ones with the same score, unless it is no better than the last of these. */
function agree(
  there: readonly DocumentRecord[],
  exact: readonly DocumentRecord[],
  metric: MetricType,
  squares: number,
): boolean {
  const isExplained = ({_id: id, _score}: DocumentRecord) => {
    const score = Number(_score)
    const error = scoreError * (Math.abs(score) + squares)
    const isFound = exact.some((hit) => hit._id === id && Math.abs(Number(hit._score) - score) <= error)
    return isFound || compareScores(metric, score, Number(exact.at(-1)?._score)) >= -error
  }
  return there.length === exact.length && there.every(isExplained)
}
