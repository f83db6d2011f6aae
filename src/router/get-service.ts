/**
 * Gets documents by id, for queries.
 *
 * Each id is looked up first in the partition that owns it. Only ids that are missing there are looked up in all other
 * partitions, because a document may have been written through `partitions` or before the space was expanded. (Vearch
 * asks every partition for every id.)
 */

import type {StoredDocument} from '../entity/document.js'
import type {PartitionId} from '../entity/ids.js'
import {addTo} from '../entity/maps.js'
import {CodedError} from '../errors/coded-error.js'
import {AnswerSize, isAnswerTooLarge} from '../rpc/answer-size.js'
import {renderedList} from './answer-steps.js'
import {boundedOutcomes, documentsIn} from './bounded-outcomes.js'
import {DocumentView} from './document-view.js'
import {idsWithinKeyFilter} from './key-filter.js'
import {isReplaced} from './layout-changes.js'
import {type Routing, routingOf} from './routing.js'
import type {Scatter} from './scatter.js'
import type {SpaceRead} from './search-request.js'

export interface QueryReply {
  readonly total: number
  /** Only in the answer to a sorted query. */
  readonly cursor?: string | null
  readonly documents: readonly object[]
}

export interface GetRequest extends Omit<SpaceRead, 'filter'> {
  /** Where ids are looked up. */
  readonly partitions: readonly PartitionId[]
  readonly ids: readonly string[]
}

/** Each range of a space can have a document with the same id. */
type Found = ReadonlyMap<string, readonly StoredDocument[]>
/** Ids whose partition could not be asked, with its error. */
type FailedIds = ReadonlyMap<string, CodedError>
/** What the reply has for one id: its document, or the reason why there is none. */
type Element = StoredDocument | ReturnType<typeof missed>

const docidMax = 2 ** 31 - 1

export class GetService {
  constructor(private readonly scatter: Scatter) {}

  /**
   * The existing documents, in the order of the ids; an id that is repeated gives its document again. Throws the error
   * of a partition that may have a missing document.
   */
  async stored(request: GetRequest): Promise<readonly StoredDocument[]> {
    const routing = routingOf(request.space)
    const first = await this.#ask(request, request.ids, (id) => routing.candidatesOf(id))
    const missing = request.ids.filter((id) => !first.found.has(id))
    const second = await this.#ask(request, missing, (id) => others(routing, id))
    const found = new Map([...second.found, ...first.found])
    const failed = new Map([...first.failed, ...second.failed].filter(([id]) => !found.has(id)))
    const [error] = failed.values()
    if (error !== undefined) throw error
    const documents = request.ids.flatMap((id) => found.get(id) ?? [])
    // Partitions have sent the document of a repeated id only once.
    new AnswerSize().add(documents)
    return documents
  }

  async get(request: GetRequest): Promise<QueryReply> {
    return this.#reply(request, await this.stored(request))
  }

  /** One element for each id, including missing ones. An id is looked up only where the rules of the space put it. */
  async getByHash(request: GetRequest): Promise<QueryReply> {
    const routing = routingOf(request.space)
    const {found, failed} = await this.#ask(request, request.ids, (id) => routing.candidatesOf(id))
    const elements = request.ids.map((id) => found.get(id)?.at(-1) ?? missed(id, failed.get(id)))
    new AnswerSize().add(elements.filter(isFound))
    return this.#reply(request, elements)
  }

  /**
   * Looks documents up by docid in one partition. There is one element for each docid, including missing ones. With
   * `next`, it is the first document after the docid, which makes a cursor for reading a whole partition.
   */
  async getByDocid(request: GetRequest, partition: PartitionId, next: boolean): Promise<QueryReply> {
    const {ids} = request
    const docids = ids.map((id) => readDocid(id, next))
    const valid = docids.filter((docid) => typeof docid === 'number')
    const found = valid.length === 0 ? [] : await this.#byDocid(request, partition, valid, next)
    const answers = found[Symbol.iterator]()
    const elements = ids.map((id, index) => {
      const docid = docids[index]
      const answer = docid instanceof CodedError ? docid : answers.next().value
      return answer === undefined || answer instanceof CodedError ? missed(id, answer) : answer
    })
    return this.#reply(request, elements, next)
  }

  #reply({space}: GetRequest, elements: readonly Element[], hasDocids = false): QueryReply {
    const view = new DocumentView(space)
    const documents = renderedList(elements, (one) =>
      isFound(one) ? view.render(one, hasDocids ? {_id: one.id, _docid: String(one.docid)} : undefined) : one,
    )
    return {total: elements.filter(isFound).length, documents}
  }

  async #byDocid(
    {space, projection, loadBalance, context}: GetRequest,
    partition: PartitionId,
    docids: readonly number[],
    next: boolean,
  ): Promise<readonly (StoredDocument | CodedError | undefined)[]> {
    const body = {docids, next, projection}
    try {
      const {documents, found} = await this.scatter.read(space, partition, 'getByDocid', body, {loadBalance, context})
      const hits = documents[Symbol.iterator]()
      return found.map((isHit) => (isHit ? hits.next().value : undefined))
    } catch (thrown) {
      if (!(thrown instanceof CodedError) || isReplaced(thrown) || isAnswerTooLarge(thrown)) throw thrown
      return docids.map(() => thrown)
    }
  }

  async #ask(
    {space, partitions, projection, loadBalance, context}: GetRequest,
    ids: readonly string[],
    partitionsOf: (id: string) => readonly PartitionId[],
  ): Promise<{found: Found; failed: FailedIds}> {
    const isAsked = partitions.length === routingOf(space).all.length ? null : new Set(partitions)
    const idsByPartition = new Map<PartitionId, string[]>()
    for (const id of new Set(ids)) {
      for (const partition of partitionsOf(id)) {
        if (isAsked !== null && !isAsked.has(partition)) continue
        addTo(idsByPartition, partition, id)
      }
    }
    const read = (partition: PartitionId, bytesMax: number) => {
      const wanted = idsByPartition.get(partition) ?? []
      const body = {ids: wanted, projection, bytesMax}
      const filter = idsWithinKeyFilter(wanted, space, context)
      if (filter === null) return this.scatter.read(space, partition, 'get', body, {loadBalance, context})
      const query = {...body, filter, offset: 0, limit: wanted.length}
      return this.scatter.read(space, partition, 'query', query, {loadBalance, context})
    }
    const outcomes = await boundedOutcomes([...idsByPartition.keys()], new AnswerSize(), read, documentsIn)
    const found = new Map<string, StoredDocument[]>()
    const failed = new Map<string, CodedError>()
    for (const outcome of outcomes) {
      if ('answer' in outcome) {
        for (const document of outcome.answer.documents) addTo(found, document.id, document)
      } else if (isReplaced(outcome.error)) throw outcome.error
      else for (const id of idsByPartition.get(outcome.partition) ?? []) failed.set(id, outcome.error)
    }
    return {found, failed}
  }
}

function others(routing: Routing, id: string): readonly PartitionId[] {
  const asked = routing.candidatesOf(id)
  return routing.all.filter((partition) => !asked.includes(partition))
}

function isFound(element: Element): element is StoredDocument {
  return !('code' in element)
}

function missed(id: string, error = new CodedError('DOCUMENT_NOT_EXIST')) {
  return {_id: id, code: 404, msg: error.message}
}

/** Returns an error if the text is not a docid. The error concerns this element only. */
function readDocid(text: string, next: boolean): number | CodedError {
  const docid = /^[+-]?\d+$/.test(text) ? Number(text) : Number.NaN
  if (!(Math.abs(docid) <= docidMax)) return invalidKey(`key: [${text}] convert to int32 failed, err: [invalid syntax]`)
  if (next) return docid < -1 ? invalidKey(`docid: [${docid}] less than -1 with next as true`) : docid
  return docid < 0 ? invalidKey(`docid: [${docid}] less than 0`) : docid
}

function invalidKey(detail: string): CodedError {
  return new CodedError('PRIMARY_KEY_IS_INVALID', detail)
}
