/**
 * A query in the order of fields. Each partition sends its first documents, and these are merged. Equal values are ordered by id and then
 * by partition, because date ranges may share an id.
 *
 * A cursor has the last position of a page, so the next one costs no more than the first, and any router can answer it.
 */
import {Buffer} from 'node:buffer'
import {createHash} from 'node:crypto'
import type {SortedQuery} from '../engine/engine.js'
import {comparePositions, type SortPosition} from '../engine/sort-keys.js'
import type {StoredDocument} from '../entity/document.js'
import type {PartitionId} from '../entity/ids.js'
import {jsonOrNull, parseJson, stringifyJson} from '../entity/json.js'
import {limits} from '../entity/limits.js'
import {paramError} from '../errors/coded-error.js'
import {AnswerSize} from '../rpc/answer-size.js'
import {boundedOutcomes, documentsIn} from './bounded-outcomes.js'
import {windowOf} from './merge.js'
import {refusing} from './refusal.js'
import type {Scatter} from './scatter.js'
import {partitionsOf, type SearchRequest, type SpaceRead} from './search-request.js'

export interface Query extends SpaceRead {
  readonly request: SearchRequest
}

type Position = SortPosition & {readonly partition: number}

/** The cursor is null after the last page. */
export async function sortedPage(
  scatter: Scatter,
  {request, space, filter, projection, loadBalance, context}: Query,
  keys: SortedQuery['keys'],
): Promise<{readonly documents: readonly StoredDocument[]; readonly cursor: string | null}> {
  const {from, to} = windowOf(request.page)
  const scope = createHash('sha256')
    .update(stringifyJson([space.id, keys]))
    .digest('base64url')
    .slice(0, 8)
  const {partitions, last} = refusing('invalid', () => {
    if (to > limits.page.max)
      throw paramError(`a sorted query reaches ${limits.page.max} documents; its cursor leads further`)
    const last = request.cursor === undefined ? null : positionIn(request.cursor, scope, keys.length)
    return {partitions: partitionsOf(space, request), last}
  })
  const read = (partition: PartitionId, bytesMax: number) => {
    const after = stringifyJson(last && {...last, isIncluded: partition > last.partition})
    // One more tells whether a page follows.
    const query = {filter, keys, after, limit: to + 1, projection, bytesMax}
    return scatter.read(space, partition, 'sorted', query, {loadBalance, context})
  }
  const outcomes = await boundedOutcomes(partitions, new AnswerSize(limits.answer.max), read, documentsIn)
  const found = outcomes.flatMap((outcome) => {
    if ('error' in outcome) throw outcome.error
    const values = parseJson(outcome.answer.values) as readonly Position['values'][]
    const {partition} = outcome
    return outcome.answer.documents.map((document, at) => ({
      document,
      id: document.id,
      values: values[at] ?? [],
      partition,
    }))
  })
  found.sort((a, b) => comparePositions(a, b, keys) || a.partition - b.partition)
  const documents = found.slice(from, to).map(({document}) => document)
  new AnswerSize().add(documents)
  const end = found.length > to ? found[to - 1] : undefined
  const cursor = end && Buffer.from(stringifyJson([scope, end.partition, end.id, ...end.values])).toString('base64url')
  return {documents, cursor: cursor ?? null}
}

function positionIn(cursor: string, scope: string, keys: number): Position {
  const read = jsonOrNull(Buffer.from(cursor, 'base64url'))
  const [own, partition, id, ...values]: unknown[] = Array.isArray(read) ? read : []
  const areScalars = values.length === keys && values.every((value) => value === null || typeof value !== 'object')
  if (own === scope && typeof partition === 'number' && typeof id === 'string' && areScalars) {
    return {partition, id, values: values as Position['values']}
  }
  throw paramError('the cursor is not from a query of this space with the same sort: begin without a cursor')
}
