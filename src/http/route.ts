/** One route, and the stages of a request on it: deadline, authentication, body, handler, answer. */
import {Buffer} from 'node:buffer'
import {Readable} from 'node:stream'
import type {FastifyReply, FastifyRequest} from 'fastify'
import {isObject, stringifyJson} from '../entity/json.js'
import {limits} from '../entity/limits.js'
import type {RequestContext} from '../entity/request.js'
import {threadShare} from '../env/thread-share.js'
import {CodedError} from '../errors/coded-error.js'
import type {RequestStart, RunningRequest} from '../requests/running-request.js'
import {type App, sendFault, sendJson} from './app.js'
import {claimedUser, clientAddress} from './auth.js'
import {Deadline, parseTimeout} from './deadline.js'
import {bindFault, type ErrorStatus, faultOf, HttpFault, successBody} from './envelope.js'
import {HttpContext} from './http-context.js'
import {parseJsonBody} from './json-body.js'
import {parseInSteps, stepBytes} from './json-steps.js'
import {parseMostlyVectors, parseWithVectors, type VectorPlace} from './json-vectors.js'
import {BodyPieces, wholeBytesMax} from './list-cutter.js'
import {type Needed, privilegeNeeded} from './privilege.js'

export interface RouteRequest {
  readonly params: Readonly<Record<string, string>>
  /** The first value of each query parameter. */
  readonly query: Readonly<Record<string, string | undefined>>
  /** The parsed body; undefined if there was none, or if the route takes the body raw. */
  readonly body: unknown
  /** The elements of the route's `list`, if the body is so large that they are not in `body`; otherwise null. */
  readonly pieces: AsyncIterable<readonly unknown[]> | null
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

export interface RouteSpec {
  readonly method: 'GET' | 'POST' | 'PUT' | 'DELETE'
  /** Parameters are written as `:name`. The path also determines for which resource the user needs a privilege. */
  readonly path: string
  /** `none`: anyone. `user`: a user whose role allows it. `internal`: the cluster's own processes, by the signkey. */
  readonly auth: 'none' | 'user' | 'internal'
  /** Replaces the privilege that follows from the method, for example for a GET that changes something. */
  readonly needs?: Needed
  /** Set for a GET that changes something. */
  readonly isChange?: boolean
  /**
   * `required` (the default for POST and PUT): an empty body is a 400. `optional`: it may be empty. `raw`: it is not
   * parsed.
   */
  readonly body?: 'required' | 'optional' | 'raw'
  /** A key of the body whose value is a list. If the body is large, the list is parsed in pieces. */
  readonly list?: string
  /** Lists of numbers and base64 strings in this place may reach the handler as a `FloatList`. */
  readonly vectors?: VectorPlace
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
    readonly contentType = 'application/json; charset=utf-8',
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

/** This many bytes of vectors are read in one step of about 4 ms. */
const vectorBytesMax = 1024 * 1024

interface Exchange {
  readonly deadline: Deadline
  readonly context: RequestContext
  readonly remoteAddress: string
  /** Null if the route is not recorded. */
  readonly running: RunningRequest | null
  readonly subject: ChangeSubject
}

/** What a request changes, which becomes known when its body is read. */
interface ChangeSubject {
  name: string | null
  destination?: string
}

export function route(app: App, spec: RouteSpec): void {
  const exchanges = new WeakMap<FastifyRequest, Exchange>()
  app.http.route({
    method: spec.method,
    url: spec.path,
    config:
      spec.list === undefined
        ? {bodyWeight: valueWeight, bodyBytesMax: limits.readBody.max}
        : {bodyWeight: pieceWeight},
    onRequest: async (request, reply) => {
      try {
        exchanges.set(request, await begin(app, spec, request, reply))
        return undefined
      } catch (thrown) {
        // If the user could not be looked up, the status is 500, whatever status the route has for its own errors.
        return refuse(app, {...spec, errorStatus: 500}, request, reply, thrown)
      }
    },
    handler: async (request, reply) => {
      const exchange = exchanges.get(request)
      if (exchange === undefined) return refuse(app, spec, request, reply, new Error('request without a beginning'))
      try {
        return answer(reply, request.id, await handle(app, spec, request, exchange))
      } catch (thrown) {
        if (exchange.running !== null) exchange.running.failure = faultOf(thrown, spec.errorStatus).message
        return refuse(app, spec, request, reply, thrown)
      }
    },
  })
}

async function begin(app: App, spec: RouteSpec, request: FastifyRequest, reply: FastifyReply): Promise<Exchange> {
  const deadline = new Deadline(
    app.options.clock,
    parseTimeout(firstValues(request.query).timeout, app.options.timeoutMs),
  )
  const remoteAddress = clientAddress(request.socket)
  let isReceiving = false
  const subject: ChangeSubject = {name: null}
  const running: RunningRequest | null = record(
    app,
    spec,
    {client: remoteAddress, requestId: request.id, traceparent: request.headers.traceparent},
    (fault) => {
      deadline.cancel(fault)
      // The handler, which would answer, begins when the body is complete, and that may take a client minutes.
      if (isReceiving && running?.workBeganAtMs === 0) {
        running.failure = fault.message
        sendFault(app.options, request, reply, fault)
      }
    },
  )
  reply.raw.once('close', () => {
    const isAnswered = reply.raw.writableFinished
    if (isAnswered) deadline.end()
    else deadline.clientHasGone()
    if (app.options.onChange !== undefined && spec.auth === 'user' && isChange(spec)) {
      app.options.onChange({
        requestId: request.id,
        user: app.options.authenticator === null ? null : claimedUser(request.headers.authorization),
        client: remoteAddress,
        method: request.method,
        path: request.url.replace(/\?.*$/s, ''),
        ...subject,
        status: isAnswered ? reply.raw.statusCode : null,
      })
    }
    if (running === null) return
    if (!isAnswered) running.failure ??= 'the client closed the connection'
    running.end(!isAnswered || reply.raw.statusCode >= 400)
  })
  const user = await deadline.within(() => authenticate(app, spec, request))
  if (running !== null) running.user = user
  isReceiving = true
  const context = new HttpContext(request.id, deadline, user, running)
  return {deadline, context, remoteAddress, running, subject}
}

/** From here on, the request is among those that run. It leaves them when the client has the whole answer. */
function record(
  {options}: App,
  {path, recorded}: RouteSpec,
  who: Pick<RequestStart, 'client' | 'requestId' | 'traceparent'>,
  cancel: (fault: HttpFault) => void,
): RunningRequest | null {
  if (recorded === undefined || options.requests === undefined) return null
  return options.requests.begin({
    route: path,
    isWrite: recorded === 'write',
    ...who,
    cancel: ({code, message, outcome}) =>
      cancel(new HttpFault(500, code, message, outcome === 'unknown' ? outcome : undefined)),
  })
}

function isChange(spec: RouteSpec): boolean {
  return spec.isChange ?? privilegeNeeded(spec.path, spec.method) === 'WriteOnly'
}

async function authenticate(
  app: App,
  spec: RouteSpec,
  {headers: {authorization: header}, socket}: FastifyRequest,
): Promise<string | null> {
  const {authenticator} = app.options
  if (authenticator === null || spec.auth === 'none') return null
  if (spec.auth === 'internal') {
    await authenticator.requireSignkey(header, socket)
    return null
  }
  return authenticator.requirePrivilege(header, spec, socket)
}

async function handle(app: App, spec: RouteSpec, request: FastifyRequest, exchange: Exchange): Promise<unknown> {
  const {deadline, context, remoteAddress, running, subject} = exchange
  running?.workBegins()
  const rawBody = Buffer.isBuffer(request.body) ? request.body : Buffer.alloc(0)
  const {body, pieces} =
    spec.body === 'raw' || rawBody.length <= stepBytes
      ? {body: parseBody(rawBody, spec), pieces: null}
      : await deadline.within(() => parseLargeBody(rawBody, spec, app, deadline))
  if (isObject(body) && typeof body.name === 'string') subject.name = body.name
  const destination = spec.destination?.(body) ?? null
  if (destination !== null) subject.destination = destination
  const routeRequest: RouteRequest = {
    params: request.params as Record<string, string>,
    query: firstValues(request.query),
    body,
    pieces,
    rawBody,
    url: request.url,
    headers: request.headers,
    remoteAddress,
  }
  const result = await deadline.within(() => spec.handler(routeRequest, context))
  // The client of a change is told that it has succeeded, however late.
  if (!isChange(spec)) deadline.check()
  return result
}

async function parseLargeBody(
  bytes: Buffer,
  spec: RouteSpec,
  {options}: App,
  {stop}: Deadline,
): Promise<Pick<RouteRequest, 'body' | 'pieces'>> {
  const turn = async () => {
    await threadShare(options.clock).step()
    stop.throwIfAborted()
  }
  if (spec.list === undefined) {
    if (spec.vectors !== undefined && bytes.length <= vectorBytesMax) {
      await turn()
      const body = parseMostlyVectors(bytes, spec.vectors, stepBytes)
      if (body !== null) return {body, pieces: null}
    }
    const body = await parseInSteps(bytes, turn).catch((thrown: unknown) => {
      throw thrown instanceof SyntaxError ? bindFault(thrown.message) : thrown
    })
    return {body, pieces: null}
  }
  await turn()
  if (bytes.length <= wholeBytesMax) return {body: parseBody(bytes, spec), pieces: null}
  const pieces = await BodyPieces.of(bytes, spec.list, turn)
  return {body: pieces.rest, pieces}
}

function parseBody(body: Buffer, spec: RouteSpec): unknown {
  if (spec.body === 'raw') return undefined
  if (body.length === 0) {
    const required =
      spec.body === 'required' || (spec.body === undefined && (spec.method === 'POST' || spec.method === 'PUT'))
    if (required) throw bindFault('EOF')
    return undefined
  }
  try {
    return spec.vectors === undefined ? parseJsonBody(body) : parseWithVectors(body, spec.vectors)
  } catch (thrown) {
    throw bindFault((thrown as Error).message)
  }
}

function answer(reply: FastifyReply, requestId: string, result: unknown): FastifyReply {
  if (result instanceof RawReply)
    return reply.status(result.status).headers(result.headers).type(result.contentType).send(result.body)
  if (result instanceof StreamedData) {
    reply.status(200).type('application/json; charset=utf-8')
    return reply.send(Readable.from(envelopeAround(requestId, result)))
  }
  return sendJson(reply, 200, successBody(requestId, result))
}

async function* envelopeAround(requestId: string, data: StreamedData): AsyncGenerator<string> {
  yield `{"code":0,"request_id":${stringifyJson(requestId)},"data":${data.first ?? 'null'}`
  for (let piece = await data.rest.next(); piece.done !== true; piece = await data.rest.next()) yield piece.value
  yield '}'
}

function refuse(
  app: App,
  spec: RouteSpec,
  request: FastifyRequest,
  reply: FastifyReply,
  thrown: unknown,
): FastifyReply {
  const fault = faultOf(thrown, spec.errorStatus)
  if (!(thrown instanceof HttpFault || thrown instanceof CodedError)) {
    const {stack} = thrown instanceof Error ? thrown : {stack: undefined}
    app.options.log.error('http.handler.threw', {path: spec.path, requestId: request.id, error: fault.message, stack})
  }
  return sendFault(app.options, request, reply, fault)
}

function firstValues(query: unknown): Record<string, string | undefined> {
  const entries = Object.entries(query as Record<string, string | string[]>)
  return Object.fromEntries(entries.map(([key, value]) => [key, Array.isArray(value) ? value[0] : value]))
}
