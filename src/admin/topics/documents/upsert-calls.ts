/**
 * Sends batches of documents to the routers and says what became of each document.
 *
 * A refused batch is halved until the refused document stands alone, because a server refuses a batch as a whole. What is only
 * delayed, such as a partition without a leader, is sent again: an upsert with the same `_id` can be repeated without harm.
 */
import {basicAuth} from '../../../entity/basic-auth.js'
import {sentence, type Text} from '../../../entity/sentence.js'
import type {Clock} from '../../../env/clock.js'
import {CodedError, configError, notFound} from '../../../errors/coded-error.js'
import {errorNameOf} from '../../../errors/codes.js'
import {killedByOperator, passingErrors} from '../../../errors/passing-errors.js'
import {type HttpReply, httpCall} from '../../session/http-call.js'
import {objectsIn} from '../../session/loose-json.js'
import {envelopeIn, type MasterCallsOptions, probeEveryMs, refusedAccount} from '../../session/master-calls.js'
import type {Session} from '../../session/session.js'
import type {SpaceName} from '../entities/space-row.js'
import type {BuiltDocument} from './document-builder.js'
import {patienceMs} from './patiently.js'
import type {UpsertWindow} from './upsert-window.js'

export type SentDocument = Pick<BuiltDocument, 'id' | 'json'>

export interface RefusedDocument<D = BuiltDocument> {
  readonly document: D
  readonly reason: Text
}

export interface UpsertCallsOptions
  extends SpaceName,
    Pick<MasterCallsOptions, 'user' | 'password' | 'tls' | 'signal'> {
  /** URLs without a path. */
  readonly routers: readonly string[]
  readonly clock: Clock
  readonly window: UpsertWindow
  /** Called when the cluster takes nothing for a moment, with its reason. */
  onWait(reason: string): void
  /** Called when a request was not refused, so that documents may have been written. */
  onWrite?(): void
}

const backoffMs = {first: 250, max: 5_000}
const answerTimeoutMs = 60_000
/** A router that has hung gets no batch for this long, if there are others. */
const avoidedMs = 300_000

type Item = Readonly<Record<string, unknown>>

type Answer =
  | {readonly type: 'taken'; readonly itemById: ReadonlyMap<unknown, Item>}
  | {readonly type: 'delayed'; readonly reason: string}
  | {readonly type: 'refused'; readonly reason: Text}

export class UpsertCalls<D extends SentDocument = BuiltDocument> {
  readonly #headers: Readonly<Record<string, string>>
  readonly #head: string
  readonly #avoidedUntilMs = new Map<string, number>()
  #turn = 0
  #takenAtMs = Number.NEGATIVE_INFINITY

  constructor(private readonly options: UpsertCallsOptions) {
    const {user, password, db, space} = options
    this.#headers = {authorization: basicAuth(user, password), 'content-type': 'application/json'}
    this.#head = `{"db_name":${JSON.stringify(db)},"space_name":${JSON.stringify(space)},"documents":[`
  }

  /** With the account, the certificates, the signal and the clock of the session. */
  static async open<D extends SentDocument = BuiltDocument>(
    session: Session,
    options: Pick<UpsertCallsOptions, 'db' | 'space' | 'routers' | 'window' | 'onWait'>,
  ): Promise<UpsertCalls<D>> {
    const {user, password, tls} = await session.connections.httpAccess()
    const onWrite = () => (session.mayHaveWrittenDocuments = true)
    return new UpsertCalls({...options, user, password, tls, signal: session.signal, clock: session.env.clock, onWrite})
  }

  /** Resolves when every document was written or refused. No id may occur twice. Errors: SERVICE_UNAVAILABLE, AUTHENTICATION_FAILED, NOT_FOUND, CANCELED. */
  async upsert(documents: readonly D[]): Promise<RefusedDocument<D>[]> {
    const beganAtMs = this.options.clock.nowMs()
    let left = documents
    const refused: RefusedDocument<D>[] = []
    for (let pause = backoffMs.first; left.length > 0; pause = Math.min(pause * 2, backoffMs.max)) {
      const answer = await this.#send(left)
      if (answer.type === 'refused') return [...refused, ...(await this.#bisect(left, answer.reason))]
      this.options.onWrite?.()
      if (answer.type === 'delayed') {
        await this.#wait(pause, answer.reason, beganAtMs)
        continue
      }
      const faults = left.flatMap((document) => itemFault(document, answer.itemById.get(document.id)) ?? [])
      const delayed = faults.filter(({isTransient}) => isTransient)
      refused.push(...faults.filter(({isTransient}) => !isTransient))
      if (delayed.length < left.length) this.#takenAtMs = this.options.clock.nowMs()
      left = delayed.map(({document}) => document)
      const last = delayed.at(-1)
      if (last !== undefined) await this.#wait(pause, last.reason, beganAtMs)
    }
    return refused
  }

  async #bisect(documents: readonly D[], reason: Text): Promise<RefusedDocument<D>[]> {
    if (documents.length === 1) return documents.map((document) => ({document, reason}))
    const middle = Math.ceil(documents.length / 2)
    return [...(await this.upsert(documents.slice(0, middle))), ...(await this.upsert(documents.slice(middle)))]
  }

  /** The time before `beganAtMs` does not count: a pipe or a model may have had no documents for long. */
  async #wait(ms: number, reason: string, beganAtMs: number): Promise<void> {
    const {clock, signal, window, onWait} = this.options
    if (reason.includes(killedByOperator)) throw new CodedError('CANCELED', reason.replace(/^canceled:/, ''))
    window.slowDown()
    if (clock.nowMs() - Math.max(this.#takenAtMs, beganAtMs) > patienceMs) {
      throw new CodedError(
        'SERVICE_UNAVAILABLE',
        sentence`the cluster has taken no documents for ${patienceMs / 1_000} s: ${reason}`,
      )
    }
    onWait(reason)
    await clock.sleep(ms, signal)
  }

  async #send(documents: readonly SentDocument[]): Promise<Answer> {
    const {routers, tls, signal, clock, window} = this.options
    const answering = routers.filter((one) => (this.#avoidedUntilMs.get(one) ?? 0) <= clock.nowMs())
    const choice = answering.length > 0 ? answering : routers
    const router = choice[this.#turn++ % choice.length] ?? ''
    const body = `${this.#head}${documents.map(({json}) => json).join(',')}]}`
    const startedAtMs = clock.nowMs()
    try {
      const url = `${router}/document/upsert?timeout=${answerTimeoutMs}`
      const call = {method: 'POST', headers: this.#headers, body, tls, signal, probeEveryMs} as const
      const reply = await httpCall(url, call)
      this.#avoidedUntilMs.delete(router)
      window.noteAnswer((clock.nowMs() - startedAtMs) / documents.length)
      return answerIn(reply)
    } catch (thrown) {
      if (thrown instanceof CodedError) throw thrown
      signal.throwIfAborted()
      if (clock.nowMs() - startedAtMs >= probeEveryMs) this.#avoidedUntilMs.set(router, clock.nowMs() + avoidedMs)
      return {type: 'delayed', reason: `${router}: ${(thrown as Error).message}`}
    }
  }
}

function answerIn(reply: HttpReply): Answer {
  const {status, body} = reply
  if (status === 413) return {type: 'refused', reason: sentence`it is larger than a request may be`}
  const envelope = envelopeIn(reply)
  if (envelope === null) return {type: 'delayed', reason: `status ${status}: ${body.slice(0, 200)}`}
  const {code, data, detail: reason} = envelope
  if (code === 0) {
    const items = objectsIn(data, 'document_ids')
    return {type: 'taken', itemById: new Map(items.map((item) => [item._id, item]))}
  }
  const name = errorNameOf(code)
  if (status === 401 || name === 'AUTHENTICATION_FAILED') throw refusedAccount(reason)
  if (status === 403) throw configError(reason)
  if (/err:\[(?:db|space)_not_exist\]/.test(reason)) throw notFound(reason)
  // Code 1 with status 500 is a limit on requests or memory.
  const isTransient =
    status === 429 || status === 503 || status === 504 || passingErrors.has(name) || (code === 1 && status >= 500)
  return isTransient ? {type: 'delayed', reason} : {type: 'refused', reason: plain(reason)}
}

/** Null if the document was written. */
function itemFault<D>(document: D, item: Item | undefined) {
  if (item === undefined) {
    return {document, reason: 'the answer of the router does not name the document', isTransient: true}
  }
  if (item.code === undefined || item.code === 0) return null
  const reason = String(item.msg ?? `code ${item.code}`)
  const name = reason.slice(0, Math.max(0, reason.indexOf(':'))).toUpperCase()
  return {document, reason: plain(reason), isTransient: item.outcome === 'unknown' || passingErrors.has(name)}
}

/** Without the name of the error, and in words where Vearch has a number. */
function plain(reason: string): string {
  if (reason.endsWith('add doc failed, err code -3')) return 'a new document needs all vectors of the space'
  return reason.replace(/^[a-z_]+_error:(?:add doc failed, err code -\d+: )?/, '')
}
