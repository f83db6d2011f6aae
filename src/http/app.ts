/**
 * The REST layer: each request becomes one call of a service, and the result becomes the answer. Decisions about
 * databases are made in the services.
 *
 * Invariants
 * - Every answer has `X-Request-Id` and, unless the path is unknown, the common envelope (`envelope.ts`).
 * - Every request has a deadline (`?timeout=` in milliseconds). When it passes, the client gets a 504 at once, the
 *   handler's signal is aborted, and a late result is dropped.
 * - A request's state belongs to that request alone, and a handler that throws affects no other request.
 * - Authentication comes before the body, so a client without credentials cannot make this process hold one in memory.
 *   The body of a request for an unknown path is never read.
 * - The body is read as JSON whatever its content type is, and its 64-bit integers are preserved.
 *
 * Reading order: this file (the server), `route.ts` (one request), `deadline.ts`, `envelope.ts`, `site-guard.ts`,
 * `auth.ts`, `privilege.ts`, `body-memory.ts`, then `routes/` (what is served).
 */

import {Buffer} from 'node:buffer'
import type {Server as TlsServer} from 'node:https'
import Fastify, {type FastifyInstance, type FastifyReply, type FastifyRequest} from 'fastify'
import {limits} from '../entity/limits.js'
import {sentence} from '../entity/sentence.js'
import type {Clock} from '../env/clock.js'
import type {Log} from '../env/log.js'
import type {TlsListenOptions} from '../env/net/network.js'
import type {Random} from '../env/random.js'
import {CodedError} from '../errors/coded-error.js'
import {errorCodes} from '../errors/codes.js'
import type {RequestLog} from '../requests/request-log.js'
import type {Authenticator} from './auth.js'
import {bodyMemory} from './body-memory.js'
import {faultBody, HttpFault} from './envelope.js'
import {readBody} from './read-body.js'
import {SiteGuard, type Sites} from './site-guard.js'
import {sendRefusal} from './unread-body.js'

export interface AppOptions {
  readonly log: Log
  readonly clock: Clock
  readonly random: Random
  /** Null if `skip_auth` is set: then every request may do everything. */
  readonly authenticator: Authenticator | null
  readonly bodyBytesMax?: number
  /** The time limit of a request that names none. */
  readonly timeoutMs?: number
  /** The origins and host names that are accepted. Without it, they are not checked. */
  readonly sites?: Sites | undefined
  /** Serves HTTPS instead of HTTP. */
  readonly tls?: TlsListenOptions | undefined
  /** Keeps the requests of those routes that are `recorded`. */
  readonly requests?: RequestLog
  /** Called for each request of a user that may have changed something, when it is answered, refused or abandoned. */
  readonly onChange?: (change: AuditedRequest) => void
}

export interface AuditedRequest {
  readonly requestId: string
  /** The user that the request names, proven unless the status is 401. Null without one, or if nobody has to authenticate. */
  readonly user: string | null
  readonly client: string
  readonly method: string
  readonly path: string
  /** `name` of the body, which says what a POST to a collection has made. */
  readonly name: string | null
  /** The storage of a backup, of a restore or of the deletion of a backup, without credentials. */
  readonly destination?: string
  /** Null if the client closed the connection before it had an answer. */
  readonly status: number | null
}

/** What a route says of its bodies. */
interface BodyConfig {
  readonly bodyWeight?: number
  readonly bodyBytesMax?: number
}

export interface App {
  readonly http: FastifyInstance
  readonly options: AppOptions
}

/** What a client that is refused for lack of room has to wait. */
const retryAfterSeconds = 1
const busyStatuses = [429, 503]
const jsonType = 'application/json; charset=utf-8'
const notFound = {status: 404, type: 'text/plain', body: '404 page not found'}
/** A client that takes longer to send its request is disconnected. */
const receiveTimeoutMs = 300_000
const pathParameterLengthMax = 4_096
/** How long a server that closes waits for answers under way. */
export const closeGraceMs = 5_000

/** Routes check their own input. Without this, Fastify loads its schema compilers at every start, which takes 70 ms. */
function noSchemas(): never {
  throw new Error('routes have no schemas for Fastify')
}

export function createApp(options: AppOptions): App {
  const bodyBytesMax = options.bodyBytesMax ?? limits.routerBody.max
  const {tls} = options
  const http = Fastify({
    ...(tls === undefined ? {} : {https: tls as object}),
    requestTimeout: receiveTimeoutMs,
    exposeHeadRoutes: false,
    schemaController: {compilersFactory: {buildValidator: noSchemas, buildSerializer: noSchemas}},
    forceCloseConnections: 'idle',
    routerOptions: {ignoreTrailingSlash: true, maxParamLength: pathParameterLengthMax},
    genReqId: (request) => requestId(request.headers['x-request-id'], options.random),
    frameworkErrors: (error, request, reply) => {
      const fault = new HttpFault(400, errorCodes.PARAM_ERROR.code, `param_error:${error.message}`)
      sendFault(options, request, reply, fault)
    },
  })
  tls?.onRenewed?.((context) => (http.server as unknown as TlsServer).setSecureContext({...tls, ...context}))
  http.removeAllContentTypeParsers()
  http.addContentTypeParser('*', async ({raw, routeOptions}: FastifyRequest) => {
    const {bodyWeight: weight = 1, bodyBytesMax: ofRoute = bodyBytesMax} = routeOptions.config as BodyConfig
    return readBody(raw, {
      bytesMax: Math.min(ofRoute, bodyBytesMax),
      weight,
      memory: bodyMemory,
      clock: options.clock,
    })
  })
  const guard = options.sites === undefined ? null : new SiteGuard(options.sites, tls !== undefined)
  http.addHook('onRequest', async (request, reply) => {
    reply.header('X-Request-Id', request.id)
    const verdict = guard?.check(request, reply) ?? null
    if (verdict !== null) return verdict === 'preflight' ? reply.send() : sendFault(options, request, reply, verdict)
    if (request.is404) return sendRefusal(options.clock, request, reply, notFound)
    bodyMemory.follow(request.raw, reply.raw)
    // The body is parsed as JSON in any case, so an unusual content type must not make Fastify refuse it.
    delete request.raw.headers['content-type']
    return redirectTrailingSlash(request, reply)
  })
  http.setErrorHandler((error, request, reply) => {
    const fault = transportFault(error)
    if (fault.status === 500) options.log.error('http.transport.failed', {path: request.url, error: fault.message})
    sendFault(options, request, reply, fault)
  })
  return {http, options}
}

/** Listens and returns the port, which the system chooses if `port` is 0. Throws PORT_TAKEN. */
export async function listen(app: App, address: {readonly host: string; readonly port: number}): Promise<number> {
  try {
    await app.http.listen({host: address.host, port: address.port})
  } catch (thrown) {
    if ((thrown as NodeJS.ErrnoException).code !== 'EADDRINUSE') throw thrown
    throw new CodedError('PORT_TAKEN', `${address.host}:${address.port} is in use`, {
      hint: sentence`to find the process that uses it: ss -ltnp 'sport = :${address.port}'`,
      cause: thrown,
    })
  }
  const bound = app.http.server.address()
  return typeof bound === 'object' && bound !== null ? bound.port : address.port
}

/**
 * Stops listening, waits up to `closeGraceMs` for answers under way, then closes the remaining connections. Idempotent.
 */
export async function closeApp(app: App): Promise<void> {
  const timer = app.options.clock.after(closeGraceMs, () => app.http.server.closeAllConnections())
  try {
    await app.http.close()
  } finally {
    timer.cancel()
  }
}

export function sendFault(
  {clock}: Pick<AppOptions, 'clock'>,
  request: FastifyRequest,
  reply: FastifyReply,
  fault: HttpFault,
  status = fault.status,
): FastifyReply {
  reply.header('X-Request-Id', request.id)
  if (busyStatuses.includes(fault.status)) reply.header('Retry-After', retryAfterSeconds)
  return sendRefusal(clock, request, reply, {status, type: jsonType, body: faultBody(request.id, fault)})
}

export function sendJson(reply: FastifyReply, status: number, body: string): FastifyReply {
  return reply.status(status).type(jsonType).send(body)
}

/** The client's own id or, as in Vearch, ten characters of the base64 of a UUID. */
function requestId(clientId: string | string[] | undefined, random: Random): string {
  if (typeof clientId === 'string' && clientId !== '') return clientId
  const hex = Buffer.from(random.bytes(4)).toString('hex')
  return Buffer.from(hex).toString('base64').slice(0, 10)
}

function redirectTrailingSlash(request: FastifyRequest, reply: FastifyReply): FastifyReply | undefined {
  const [path = '', query] = request.url.split(/\?(.*)/s, 2)
  if (path.length < 2 || !path.endsWith('/')) return undefined
  const target = path.replace(/\/+$/, '').replace(/^\/+/, '/')
  return reply.redirect(query === undefined ? target : `${target}?${query}`, request.method === 'GET' ? 301 : 307)
}

/** Errors of the HTTP server itself: a body that is refused or incomplete, or a request that is not HTTP. */
function transportFault(error: unknown): HttpFault {
  if (error instanceof HttpFault) return error
  const {statusCode, message} = error as {statusCode?: number; message: string}
  const status = statusCode ?? 500
  return status < 500
    ? new HttpFault(status, errorCodes.PARAM_ERROR.code, `param_error:${message}`)
    : new HttpFault(status, errorCodes.INTERNAL_ERROR.code, message)
}
