/**
 * Searches with many vectors are made in pieces. Each is a small search of its own, so others are answered between
 * them, and only the text of the answer is kept.
 */
import {Buffer} from 'node:buffer'
import {stringifyJson} from '../entity/json.js'
import {limits} from '../entity/limits.js'
import type {Clock} from '../env/clock.js'
import {someAtOnce} from '../env/tasks/some-at-once.js'
import {threadShare} from '../env/tasks/thread-share.js'
import {paramError} from '../errors/coded-error.js'
import {answerTooLarge} from '../rpc/answer-size.js'
import {jsonInSteps} from './answer-steps.js'
import {allFailures, type PartialFailure} from './outcome.js'
import type {QueryVectors} from './query-vectors.js'

/** The most hits of a piece; they take some 10 ms of this thread. */
const hitsMax = 2_000
/** The most hits of a piece before the size of the documents is known, and while small requests come. */
const fewHitsMax = 200
/** About the most bytes of a piece. Other answers of a server wait until it is sent. */
const pieceBytesMax = 8 * 1024 * 1024
/** The servers work on one piece while this process reads the answer to another. */
const atOnce = 2

/** Whether a search for `depth` hits of each vector is made in pieces. Throws PARAM_ERROR if it is too large. */
export function hasPieces({queries}: QueryVectors, depth: number): boolean {
  if (queries * depth <= hitsMax || queries <= 1) return false
  if (queries * depth <= limits.hits.max) return true
  const sum = `${queries} vectors × ${depth} documents`
  throw paramError(`${sum} are ${queries * depth} hits, but a search has at most ${limits.hits.max}`)
}

/** `sizeOf` returns how many vectors the next piece may have. */
function* piecesOf(query: QueryVectors, sizeOf: () => number): Generator<QueryVectors> {
  const {queries, vectors} = query
  for (let from = 0; from < queries;) {
    const to = Math.min(from + Math.max(1, Math.floor(sizeOf())), queries)
    const part = ({features, ...vector}: QueryVectors['vectors'][number]) => {
      const bytes = features.length / queries
      return {...vector, features: features.subarray(from * bytes, to * bytes)}
    }
    yield {...query, queries: to - from, vectors: vectors.map(part)}
    from = to
  }
}

interface Found extends PartialFailure {
  readonly documents: readonly (readonly object[])[]
}

/** Returns the reply as pieces of JSON, after all searches have ended. */
export async function* searchPieces(
  whole: QueryVectors,
  depth: number,
  clock: Clock,
  search: (query: QueryVectors) => Promise<Found>,
  /** Further keys of the reply. */
  more: () => object,
): AsyncGenerator<string> {
  let bytes = 0
  /** The most bytes that the vectors of a piece have found on average. */
  let bytesEach = 0
  const sizeOf = () => {
    const hits = bytesEach === 0 || threadShare(clock).hasSmallRequests ? fewHitsMax : hitsMax
    return Math.min(hits / depth, pieceBytesMax / bytesEach)
  }
  const found = await someAtOnce(piecesOf(whole, sizeOf), atOnce, async (query) => {
    const {documents, ...failure} = await search(query)
    const hasSelected = documents.length > 0
    const lists = hasSelected ? documents : Array.from({length: query.queries}, () => [])
    const texts = await Array.fromAsync(jsonInSteps(lists, clock), (text) => Buffer.from(text))
    const length = texts.reduce((sum, text) => sum + text.length, 0)
    bytes += length
    bytesEach = Math.max(bytesEach, length / query.queries)
    if (bytes > limits.answer.max) throw answerTooLarge(limits.answer.max)
    return {texts, failure, hasSelected}
  })
  yield '{"documents":['
  // If the filter selects nothing at all, there are no lists (`search-service.ts`).
  const selected = found.some(({hasSelected}) => hasSelected) ? found : []
  for (const [index, {texts}] of selected.entries())
    for (const [at, text] of texts.entries()) yield index > 0 && at === 0 ? `,${text}` : String(text)
  const others = {...allFailures(found.map(({failure}) => failure)), ...more()}
  yield `]${Object.entries(others)
    .map(([key, value]) => `,"${key}":${stringifyJson(value)}`)
    .join('')}}`
}
