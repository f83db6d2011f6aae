/** The router's two calls for a text, with the real search of texts in partitions that may fail or be of an earlier version. */
import {describe, expect, test} from 'vitest'
import type {PartitionId} from '../../src/entity/ids.js'
import type {RequestContext} from '../../src/entity/request.js'
import {CodedError, paramError} from '../../src/errors/coded-error.js'
import type {ReadBody, Scatter} from '../../src/router/scatter.js'
import {SearchExplanation} from '../../src/router/search-explanation.js'
import {searchTexts} from '../../src/router/text-search.js'
import {AnswerSize} from '../../src/rpc/answer-size.js'
import {onlyIds} from '../../src/rpc/ps-messages.js'
import {find, type Row, randomRows, randomText, tailOf} from '../engine/text/text-parts.js'
import {SeededRandom, testSeed} from '../harness/random.js'
import {makeSpace, pid} from './spaces.js'

type Server = 'current' | 'earlier' | 'silent' | 'silent at first'

const seed = testSeed()
const random = new SeededRandom(seed)
const text = 'word1 я2 w3 word7'
// Each partition has other rare words.
const thirds = [4, 12, 300].map((words, at) => randomRows(random, 150, () => randomText(random, words, 5), `${at}-`))

async function search(partitions: readonly (readonly Row[])[], topK: number, servers: readonly Server[] = []) {
  const calls: number[] = []
  let leftMs = 1_000
  const read = async (
    _space: unknown,
    partition: PartitionId,
    _method: string,
    request: ReadBody<'searchText'>,
    {context}: {context: RequestContext},
  ) => {
    const [rows = [], server = 'current'] = [partitions[partition], servers[partition]]
    calls.push(partition)
    if (context.remainingMs() === 0) throw new CodedError('TIMEOUT', 'no time is left')
    if (server === 'silent' || (server === 'silent at first' && request.onlyStatistics)) {
      await Promise.resolve()
      leftMs -= context.remainingMs()
      throw new CodedError('TIMEOUT', 'no answer')
    }
    if (request.topK === 0) throw paramError('limit 0 is out of range')
    const current = {...request, topK: request.onlyStatistics ? 0 : request.topK}
    const asked = server === 'earlier' ? {text: request.text, topK: request.topK} : current
    const {hits, statistics} = await find([tailOf(rows)], asked)
    const documents = hits.map(({row}) => ({id: rows[row]?.id, docid: row, fields: {}, vectors: {}}))
    return {documents, matches: hits, statistics, shown: 0}
  }
  const explanation = new SearchExplanation({nowMs: () => 0})
  const searched = {
    space: makeSpace({title: {type: 'string', index: 'FTS'}}),
    partitions: partitions.map((_, at) => pid(at)),
    filter: null,
    projection: onlyIds,
    loadBalance: 'random' as const,
    context: {remainingMs: () => leftMs} as RequestContext,
    explanation,
    page: null,
    isLarge: false,
  }
  const scatter = {read} as unknown as Scatter
  const {hits, failure} = await searchTexts(
    scatter,
    {field: 'title', text, weight: 1, analyser: 'basic', condition: null},
    searched,
    topK,
    new AnswerSize(),
  )
  return {hits: hits.map(({document, score}) => [document.id, score]), failure, calls, explained: explanation.read()}
}

describe(`a text search in several partitions, seed ${seed}`, () => {
  test.each([1, 5, 40, 1_000])('has the %i hits and the scores of one partition with all documents', async (topK) => {
    const [several, one] = [await search(thirds, topK), await search([thirds.flat()], topK)]
    expect(several.hits).toEqual(one.hits)
    expect([several.calls, one.calls]).toEqual([[0, 1, 2, 0, 1, 2], [0]])
    expect(several.explained).toHaveLength(3)
  })

  test.each<Server>(['earlier', 'silent at first'])('has the same scores if a server is %s', async (server) => {
    const {hits, failure} = await search(thirds, 1_000, ['current', server])
    expect({hits, failure}).toEqual({hits: (await search(thirds, 1_000)).hits, failure: {}})
  })

  test('answers with the others if a partition is silent', async () => {
    const {hits, failure} = await search(thirds, 10, ['current', 'current', 'silent'])
    expect(hits).toEqual((await search(thirds.slice(0, 2), 10)).hits)
    expect(failure).toMatchObject({failed_partitions: [{partition_id: 2}]})
  })

  test('fails if all are silent', async () => {
    await expect(search(thirds, 10, ['silent', 'silent', 'silent'])).rejects.toMatchObject({errorName: 'TIMEOUT'})
  })
})
