/**
 * A client of the database. It sends requests as JSON and reads from each answer what happened to each document. It
 * does not know the transport: the caller passes a function that sends a request to a router.
 */
import {isObject} from '../../src/entity/json.js'
import {errorCodes} from '../../src/errors/codes.js'
import type {Outcome} from '../check/history.js'
import {contradictionIn, type Document} from './document.js'
import type {SearchHit} from './workload.js'

export type Verb = 'upsert' | 'delete' | 'query' | 'search'

/** `data` of Vearch's response envelope, or the error that the envelope reports. */
export type Reply =
  | {readonly isOk: true; readonly data: unknown}
  | {readonly isOk: false; readonly code: number; readonly outcome: Exclude<Outcome, 'ok'>}

/** Always resolves. If no answer arrives in time, the outcome is `unknown`. */
export type SendRequest = (verb: Verb, body: object, timeoutMs: number) => Promise<Reply>

export interface SpaceAddress {
  readonly db_name: string
  readonly space_name: string
}

/** The result for one document of a write. */
export interface WriteResult {
  readonly outcome: Outcome
  /** Vearch's error code, or 0 if the outcome is `ok`. */
  readonly code: number
}

export type ReadResult<T> =
  {readonly outcome: 'ok'; readonly code: 0; readonly found: T} | {readonly outcome: 'rejected'; readonly code: number}

export interface SearchQuery {
  /** Null for a query, which selects documents by the filter alone. */
  readonly vector: readonly number[] | null
  readonly topK: number
  /** If this is not null, only documents whose field `number` is lower match. */
  readonly below: number | null
  readonly isThroughLeader: boolean
}

export class Client {
  constructor(
    private readonly sendRequest: SendRequest,
    private readonly at: SpaceAddress,
    private readonly timeoutMs: number,
    /** Called when a returned document contradicts its own value; see `document.ts`. */
    private readonly onContradiction: (id: string, detail: string) => void,
  ) {}

  /** Returns one result for each document, in the same order. */
  async upsert(documents: readonly Document[]): Promise<readonly WriteResult[]> {
    const reply = await this.#send('upsert', {documents})
    if (!reply.isOk) return documents.map(() => reply)
    const items = listIn(reply.data, 'document_ids')
    return documents.map((_, at) => itemResult(items[at]))
  }

  async delete(id: string): Promise<WriteResult> {
    const reply = await this.#send('delete', {document_ids: [id]})
    if (!reply.isOk) return reply
    const [failed] = listIn(reply.data, 'failed_partitions')
    return isObject(failed) ? {outcome: 'unknown', code: Number(failed.code)} : {outcome: 'ok', code: 0}
  }

  /** The result is null if the document does not exist. */
  async get(id: string): Promise<ReadResult<string | null>> {
    const reply = await this.#send('query', {document_ids: [id], load_balance: 'leader', vector_value: true})
    if (!reply.isOk) return {outcome: 'rejected', code: reply.code}
    const [document] = this.#documents(reply.data)
    return {outcome: 'ok', code: 0, found: document?.value ?? null}
  }

  /** The outcome is also `rejected` if some partitions did not answer. */
  async search({vector, topK, below, isThroughLeader}: SearchQuery): Promise<ReadResult<readonly SearchHit[]>> {
    const verb = vector === null ? 'query' : 'search'
    const reply = await this.#send(verb, {
      limit: topK,
      load_balance: isThroughLeader ? 'leader' : 'random',
      vector_value: true,
      is_brute_search: 1,
      ...(vector === null ? {} : {vectors: [{field: 'v', feature: vector}]}),
      ...(below === null
        ? {}
        : {filters: {operator: 'AND', conditions: [{field: 'number', operator: '<', value: below}]}}),
    })
    if (!reply.isOk) return {outcome: 'rejected', code: reply.code}
    const [failed] = listIn(reply.data, 'failed_partitions')
    if (isObject(failed)) return {outcome: 'rejected', code: Number(failed.code)}
    return {outcome: 'ok', code: 0, found: this.#documents(reply.data)}
  }

  #send(verb: Verb, body: object): Promise<Reply> {
    return this.sendRequest(verb, {...this.at, ...body}, this.timeoutMs)
  }

  /** For a search, these are the hits of its only vector. */
  #documents(data: unknown): SearchHit[] {
    return listIn(data, 'documents')
      .flat()
      .filter(isObject)
      .map((document) => {
        const wrong = contradictionIn(document)
        if (wrong !== null) this.onContradiction(String(document._id), wrong)
        return {id: String(document._id), value: String(document.value), score: Number(document._score ?? 0)}
      })
  }
}

function itemResult(item: unknown): WriteResult {
  if (!isObject(item)) return {outcome: 'unknown', code: errorCodes.UNKNOWN_ERROR.code}
  if (item.code === undefined) return {outcome: 'ok', code: 0}
  return {outcome: item.outcome === 'unknown' ? 'unknown' : 'rejected', code: codeIn(String(item.msg))}
}

/** The code of an item is always Vearch's 404. The name of the actual error is at the beginning of the message. */
function codeIn(message: string): number {
  const name = message.split(':')[0]?.toUpperCase() ?? ''
  return Object.hasOwn(errorCodes, name)
    ? errorCodes[name as keyof typeof errorCodes].code
    : errorCodes.UNKNOWN_ERROR.code
}

function listIn(data: unknown, field: string): readonly unknown[] {
  const list = isObject(data) ? data[field] : undefined
  return Array.isArray(list) ? list : []
}
