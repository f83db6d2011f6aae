/** One route, and the stages of a request on it: deadline, authentication, body, handler, answer. */

import type {Buffer} from 'node:buffer'
import type {Account} from '../entity/account.js'
import {isObject, stringifyJson} from '../entity/json.js'
import {limits} from '../entity/limits.js'
import type {RequestContext} from '../entity/request.js'
import {errorCodes} from '../errors/codes.js'
import type {RunningRequest} from '../requests/running-request.js'
import {RouteAccess} from './access/route-access.js'
import type {App, AppOptions} from './app.js'
import {claimedUser, clientAddress} from './auth.js'
import {bodyMemory} from './body-memory.js'
import {Deadline, parseTimeout} from './deadline.js'
import {type ErrorStatus, faultOf, faultOfSentWrite, HttpFault, successBody} from './envelope.js'
import {type Exchange, jsonContentType, type RequestTarget} from './exchange.js'
import {HttpContext} from './http-context.js'
import {type BodySpec, isLargeBody, type ParsedBody, parseBody, parseLargeBody} from './parse-body.js'
import {type Needed, privilegeNeeded, resourceOf} from './privilege.js'
import {type BodyBounds, readBody} from './read-body.js'
import type {Stalls} from './stalls.js'

export interface RouteRequest extends ParsedBody, Pick<RequestTarget, 'params' | 'query'> {
  readonly rawBody: Buffer
  /** Path and query as the client sent them. */
  readonly url: string
  readonly headers: Readonly<Record<string, string | readonly string[] | undefined>>
  /** Taken from the socket, never from a header, which any client can set. */
  readonly remoteAddress: string
}

/**
 * The return value becomes `data`, which is left out if undefined. `RawReply` and `StreamedData` are answers of another
 * shape.
 */
export type Handler = (request: RouteRequest, context: RequestContext) => unknown

export interface RouteSpec extends BodySpec {
  /** Parameters are written as `:name`. The path also determines for which resource the user needs a privilege. */
  readonly path: string
  /** `none`: anyone. `user`: a user whose role allows it. `internal`: the cluster's own processes, by the signkey. */
  readonly auth: 'none' | 'user' | 'internal'
  /** Replaces the privilege that follows from the method, for example for a GET that changes something. */
  readonly needs?: Needed
  /** Set for a GET that changes something. */
  readonly isChange?: boolean
  readonly errorStatus: ErrorStatus
  /** Operators see these requests while they run, and can cancel them. `write` if the request changes something. */
  readonly recorded?: 'read' | 'write'
  /** The storage that the body names, without credentials, for the audit log; null if it names none. */
  readonly destination?: (body: unknown) => string | null
  readonly handler: Handler
}

/** An answer without the envelope. */
export class RawReply {
  constructor(
    readonly status: number,
    readonly body: string | Uint8Array,
    readonly contentType = jsonContentType,
    readonly headers: Readonly<Record<string, string>> = {},
  ) {}
}

/** `data` as pieces of JSON text, for data that is too large to hold in memory. */
export class StreamedData {
  private constructor(
    readonly first: string | null,
    readonly rest: AsyncIterator<string>,
  ) {}

  /** Waits for the first piece, so that an immediate failure still gets a proper error answer. */
  static async of(pieces: AsyncIterable<string>): Promise<StreamedData> {
    const rest = pieces[Symbol.asyncIterator]()
    const first = await rest.next()
    return new StreamedData(first.done === true ? null : first.value, rest)
  }
}

/** The bytes of memory that a byte of a body takes: as a value, or with a piece of it at a time and what is made of it. */
const [valueWeight, pieceWeight] = [8, 3]

/** What is the same for all requests of a route. */
interface PreparedRoute {
  readonly spec: RouteSpec
  readonly options: AppOptions
  readonly stalls: Stalls
  readonly access: RouteAccess
  readonly isChange: boolean
  readonly bounds: BodyBounds
}

export function route(app: App, spec: RouteSpec): void {
  const {options, stalls} = app
  const {method, path, list} = spec
  const usual = privilegeNeeded(path, method)
  const prepared: PreparedRoute = {
    spec,
    options,
    stalls,
    access: new RouteAccess(
      `${method} ${path}`,
      {resource: resourceOf(path), needed: spec.needs ?? usual},
      options.storage,
    ),
    isChange: spec.isChange ?? usual === 'WriteOnly',
    bounds:
      list === undefined
        ? bodyBounds(options, limits.readBody.max, valueWeight)
        : bodyBounds(options, limits.routerBody.max, pieceWeight),
  }
  app.add(method, path, (exchange) => new RouteCall(prepared, exchange).serve())
}

export function bodyBounds({bodyBytesMax, clock}: AppOptions, routeBytesMax: number, weight: number): BodyBounds {
  return {bytesMax: Math.min(routeBytesMax, bodyBytesMax ?? routeBytesMax), weight, memory: bodyMemory, clock}
}

class RouteCall {
  readonly #client: string
  /** Null if the route is not recorded. */
  #running: RunningRequest | null = null
  #isReceiving = false
  /** What the request changes, which becomes known when its body is read. */
  #name: string | null = null
  #destination: string | null = null

  constructor(
    private readonly route: PreparedRoute,
    private readonly exchange: Exchange,
  ) {
    this.#client = clientAddress(exchange.request.socket)
  }

  async serve(): Promise<void> {
    const {spec, options, stalls, access, bounds, isChange} = this.route
    const {request, target, id, url} = this.exchange
    const {clock} = options
    // If the user could not be looked up, the status is 500, whatever status the route has for its own errors.
    let errorStatus: ErrorStatus = 500
    try {
      const deadline = this.#begin()
      const running = this.#running
      // Awaited even if the account is known: meanwhile, Node parses the body that came with the headers.
      const account = await this.#authenticate(deadline)
      if (account !== null) access.admit(account)
      errorStatus = spec.errorStatus
      if (running !== null) running.user = account?.name ?? null

      this.#isReceiving = true
      const arriving = readBody(request, bounds)
      const rawBody = arriving instanceof Promise ? await arriving : arriving
      this.#isReceiving = false
      if (stalls.wasRecent()) await stalls.requireClient(request)

      running?.workBegins()
      const {body, pieces, vector} = isLargeBody(rawBody, spec)
        ? await deadline.within(() => parseLargeBody(rawBody, spec, clock, deadline))
        : parseBody(rawBody, spec)
      if (isObject(body) && typeof body.name === 'string') this.#name = body.name
      this.#destination = spec.destination?.(body) ?? null

      const {params, query} = target
      const asked = {
        params,
        query,
        body,
        pieces,
        vector,
        rawBody,
        url,
        headers: request.headers,
        remoteAddress: this.#client,
      }
      const checking = account === null ? null : access.check(account, asked)
      if (checking !== null) await checking
      const context = new HttpContext(id, deadline, account, running)
      const result = await deadline.within(() => spec.handler(asked, context))
      // The client of a change is told that it has succeeded, however late.
      if (!isChange) deadline.check()
      this.#answer(account === null ? result : access.visible(account, result))
    } catch (thrown) {
      this.#refuse(thrown, errorStatus)
    }
  }

  /** From here on, the request is among those that run. It leaves them when the client has the whole answer. */
  #begin(): Deadline {
    const {spec, options} = this.route
    const {request, response, target, id} = this.exchange
    const deadline = new Deadline(options.clock, parseTimeout(target.query.timeout, options.timeoutMs))
    if (spec.recorded !== undefined && options.requests !== undefined) {
      this.#running = options.requests.begin({
        route: spec.path,
        isWrite: spec.recorded === 'write',
        client: this.#client,
        requestId: id,
        traceparent: request.headers.traceparent,
        cancel: ({code, message, outcome}) => {
          const fault = new HttpFault(500, code, message, outcome === 'unknown' ? outcome : undefined)
          deadline.abort(fault)
          // The handler cannot end a request before its body is complete or after its answer has begun, and a client may take
          // minutes for either.
          const isSending = spec.recorded === 'read' && response.headersSent
          if (this.#isReceiving || isSending) this.#refuse(fault, 500)
          if (isSending) response.destroy()
        },
      })
    }
    response.once('close', () => this.#end(deadline))
    return deadline
  }

  #authenticate(deadline: Deadline): Promise<Account | null> | Account | null {
    const {spec, options} = this.route
    const {authenticator} = options
    const {headers, socket} = this.exchange.request
    const {authorization} = headers
    deadline.throwIfAborted()
    if (authenticator === null || spec.auth === 'none') return null
    if (spec.auth === 'internal')
      return deadline.within(() => authenticator.requireSignkey(authorization, socket).then(() => null))
    const known = authenticator.knownAccount(authorization, socket)
    return known ?? deadline.within(() => authenticator.requireAccount(authorization, socket))
  }

  #answer(result: unknown): void {
    const {exchange} = this
    if (result instanceof RawReply) {
      for (const [name, value] of Object.entries(result.headers)) exchange.addHeader(name, value)
      exchange.send(result.status, result.contentType, result.body)
    } else if (result instanceof StreamedData) exchange.sendPieces(jsonContentType, envelopeAround(exchange.id, result))
    else exchange.send(200, jsonContentType, successBody(exchange.id, result))
  }

  #refuse(thrown: unknown, errorStatus: ErrorStatus): void {
    const {spec, options, isChange} = this.route
    // Routes for metadata are not recorded, so nothing says how far their change got.
    const mayHaveBegun =
      spec.recorded === undefined ? isChange : spec.recorded === 'write' && this.#running?.mayHaveActed === true
    const fault = (mayHaveBegun ? faultOfSentWrite : faultOf)(thrown, errorStatus)
    if (fault.code === errorCodes.RECOVER.code) {
      const {stack} = thrown instanceof Error ? thrown : {stack: undefined}
      options.log.error('http.handler.threw', {
        path: spec.path,
        requestId: this.exchange.id,
        error: fault.message,
        stack,
      })
    }
    if (this.#running !== null) this.#running.failure = fault.message
    this.exchange.sendFault(fault)
  }

  #end(deadline: Deadline): void {
    const {spec, options, isChange} = this.route
    const {request, response, id, url} = this.exchange
    const isAnswered = response.writableFinished
    if (isAnswered) deadline.finish()
    else deadline.clientHasGone()
    if (isChange && spec.auth === 'user') {
      options.onChange?.({
        requestId: id,
        user: options.authenticator === null ? null : claimedUser(request.headers.authorization),
        client: this.#client,
        method: spec.method,
        path: url.replace(/\?.*$/s, ''),
        name: this.#name,
        ...(this.#destination === null ? {} : {destination: this.#destination}),
        status: isAnswered ? response.statusCode : null,
      })
    }
    const running = this.#running
    if (running === null) return
    if (!isAnswered) running.failure ??= 'the client closed the connection'
    running.end(!isAnswered || response.statusCode >= 400)
  }
}

async function* envelopeAround(requestId: string, data: StreamedData): AsyncGenerator<string> {
  yield `{"code":0,"request_id":${stringifyJson(requestId)},"data":${data.first ?? 'null'}`
  for (let piece = await data.rest.next(); piece.done !== true; piece = await data.rest.next()) yield piece.value
  yield '}'
}
