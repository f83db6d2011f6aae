/**
 * The REST layer: each request becomes one call of a service, and the result becomes the answer. Decisions about
 * databases are made in the services.
 *
 * Invariants
 * - Every answer has `X-Request-Id` and, unless the path is unknown or the server stops, the common envelope (`envelope.ts`).
 * - Every request has a deadline (`?timeout=` in milliseconds). When it passes, the client gets a 504 as soon as its
 *   body has arrived, the handler's signal is aborted, and a late result is dropped.
 * - A request's state belongs to that request alone, and a handler that throws affects no other request.
 * - Authentication comes before the body, so a client without credentials cannot make this process hold one in memory.
 *   The body of a request for an unknown path is never read.
 * - The body is read as JSON whatever its content type is, and its 64-bit integers are preserved.
 *
 * Reading order: this file (the server), `exchange.ts`, `route.ts` (the stages of a request), `deadline.ts`, `envelope.ts`,
 * `site-guard.ts`, `auth.ts`, `privilege.ts`, `access/`, `body-memory.ts`, `stalls.ts`, then `routes/` (what is served).
 */

import {once} from 'node:events'
import type {IncomingMessage, Server, ServerResponse} from 'node:http'
import {createServer as createTlsServer} from 'node:https'
import findMyWay from 'find-my-way'
import {sentence} from '../entity/sentence.js'
import type {Env} from '../env/env.js'
import type {TlsListenOptions} from '../env/net/network.js'
import {createServer} from '../env/net/node-http.js'
import type {Random} from '../env/random.js'
import {CodedError, toCodedError} from '../errors/coded-error.js'
import type {RequestLog} from '../requests/request-log.js'
import type {StorageUse} from '../rpc/storage-use.js'
import type {Authenticator} from './auth.js'
import {bodyMemory} from './body-memory.js'
import {paramFault} from './envelope.js'
import {Exchange, type RequestTarget} from './exchange.js'
import {SiteGuard, type Sites} from './site-guard.js'
import {Stalls} from './stalls.js'

export interface AppOptions extends Pick<Env, 'log' | 'clock' | 'random'> {
  /** Null if `skip_auth` is set: then every request may do everything. */
  readonly authenticator: Authenticator | null
  /** Without it, the storage of roles is not limited. */
  readonly storage?: StorageUse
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

/** Answers a request. If it throws or rejects instead, that is a bug, which is logged and ends the connection. */
export type HttpEndpoint = (exchange: Exchange) => Promise<void> | void

/** A client that takes longer to send its request is disconnected. */
const receiveTimeoutMs = 300_000
/** Longer than load balancers keep an idle connection, so that they never send a request into one that is being closed. */
const keepAliveMs = 72_000
const pathParameterLengthMax = 4_096
/** How long a server that closes waits for answers under way. */
export const closeGraceMs = 5_000

const noRoute: RequestTarget = {route: null, params: {}, query: {}}

export class App {
  readonly server: Server
  readonly stalls: Stalls
  /** Called after each answer that was sent whole. */
  onAnswer: ((exchange: Exchange, ms: number) => void) | null = null
  isClosing = false
  readonly #guard: SiteGuard | null
  readonly #routes = findMyWay({
    ignoreTrailingSlash: true,
    maxParamLength: pathParameterLengthMax,
    querystringParser: firstValues,
    defaultRoute: (request, response) => this.#receive(request, response, noRoute, notFound),
    onBadUrl: (path, request, response) =>
      this.#receive(request, response, noRoute, refusing(`'${path}' is not a valid url component`)),
    onMaxParamLength: (path, request, response) =>
      this.#receive(request, response, noRoute, refusing(`'${path}' is exceeding the max param length`)),
  })

  constructor(readonly options: AppOptions) {
    const {tls, sites, clock} = options
    this.stalls = new Stalls(clock)
    this.#guard = sites === undefined ? null : new SiteGuard(sites, tls !== undefined)
    this.server = tls === undefined ? createServer() : tlsServer(tls)
    this.server.requestTimeout = receiveTimeoutMs
    this.server.keepAliveTimeout = keepAliveMs
    this.server.on('listening', () => this.stalls.watch()).on('close', () => this.stalls.stop())
    this.server.on('timeout', (socket) => this.#closeIfIdle(socket))
    this.server.on('request', (request, response) => this.#routes.lookup(request, response))
  }

  /** Parameters of the path are written as `:name`, and `*` stands for its rest. */
  add(method: findMyWay.HTTPMethod, route: string, endpoint: HttpEndpoint): void {
    this.#routes.on(method, route, (request, response, params, _store, query) =>
      this.#receive(request, response, {route, params: params as Record<string, string>, query}, endpoint),
    )
  }

  #receive(request: IncomingMessage, response: ServerResponse, target: RequestTarget, endpoint: HttpEndpoint): void {
    const {clock, random} = this.options
    const exchange = new Exchange(request, response, requestId(request.headers['x-request-id'], random), target, clock)
    if (response.socket === null) closeWithConnection(request, response)
    const {onAnswer} = this
    if (onAnswer !== null) {
      const beganAtMs = clock.nowMs()
      response.on('finish', () => onAnswer(exchange, clock.nowMs() - beganAtMs))
    }
    try {
      if (this.#admit(exchange)) endpoint(exchange)?.catch((thrown: unknown) => this.#fail(exchange, thrown))
    } catch (thrown) {
      this.#fail(exchange, thrown)
    }
  }

  /** Returns false if it has answered the request itself. */
  #admit(exchange: Exchange): boolean {
    const verdict = this.#guard?.check(exchange) ?? null
    if (verdict === 'preflight') exchange.sendStatus(204)
    else if (verdict !== null) exchange.sendFault(verdict)
    else if (this.isClosing) stopping(exchange)
    else if (exchange.target.route === null) return true
    else if (hasTrailingSlash(exchange.url)) redirectWithoutSlash(exchange)
    else {
      bodyMemory.follow(exchange.request, exchange.response)
      return true
    }
    return false
  }

  /**
   * Closes a connection whose keep-alive time is over. After a stall, timers run before sockets are read, so Node would reset a
   * connection on which a request has arrived in time. Shorter timeouts belong to requests, which handle them.
   */
  #closeIfIdle(socket: IncomingMessage['socket']): void {
    const {timeout = 0, bytesRead} = socket
    if (timeout < this.server.keepAliveTimeout) return
    this.options.clock.soon(() => socket.bytesRead === bytesRead && socket.destroy())
  }

  #fail(exchange: Exchange, thrown: unknown): void {
    this.options.log.error('http.transport.failed', {path: exchange.url, error: toCodedError(thrown).message})
    exchange.response.destroy()
  }
}

/** Listens and returns the port, which the system chooses if `port` is 0. Throws PORT_TAKEN. */
export async function listen({server}: App, address: {readonly host: string; readonly port: number}): Promise<number> {
  try {
    await once(server.listen({host: address.host, port: address.port}), 'listening')
  } catch (thrown) {
    if ((thrown as NodeJS.ErrnoException).code !== 'EADDRINUSE') throw thrown
    throw new CodedError('PORT_TAKEN', `${address.host}:${address.port} is in use`, {
      hint: sentence`to find the process that uses it: ss -ltnp 'sport = :${address.port}'`,
      cause: thrown,
    })
  }
  const bound = server.address()
  return typeof bound === 'object' && bound !== null ? bound.port : address.port
}

/**
 * Stops listening, waits up to `closeGraceMs` for answers under way, then closes the remaining connections. Idempotent.
 */
export async function closeApp(app: App): Promise<void> {
  app.isClosing = true
  const timer = app.options.clock.after(closeGraceMs, () => app.server.closeAllConnections())
  await new Promise((resolve) => app.server.close(resolve))
  timer.cancel()
}

/** Node does not emit `close` for the response to a pipelined request if the connection closes before its turn. */
function closeWithConnection({socket}: IncomingMessage, response: ServerResponse): void {
  const close = () => response.emit('close')
  socket.setMaxListeners(0).once('close', close)
  response.once('socket', () => socket.off('close', close))
}

function tlsServer(tls: TlsListenOptions): Server {
  const server = createTlsServer(tls as object)
  tls.onRenewed?.((context) => server.setSecureContext({...tls, ...context}))
  return server
}

/** The client's own id or, as in Vearch, ten characters of the base64 of a UUID. */
function requestId(clientId: string | string[] | undefined, random: Random): string {
  if (typeof clientId === 'string' && clientId !== '') return clientId
  const hex = random.below(2 ** 32).toString(16)
  return btoa(hex.padStart(8, '0')).slice(0, 10)
}

function firstValues(query: string): RequestTarget['query'] {
  return query === '' ? noRoute.query : Object.fromEntries([...new URLSearchParams(query)].reverse())
}

function notFound(exchange: Exchange): void {
  exchange.sendRefusal(404, 'text/plain', '404 page not found')
}

function refusing(reason: string): HttpEndpoint {
  return (exchange) => exchange.sendFault(paramFault(400, reason))
}

/** A busy connection stays open while the server closes, and may bring another request. Without an envelope, commands try the next master. */
function stopping(exchange: Exchange): void {
  exchange.addHeader('connection', 'close').sendRefusal(503, 'text/plain', 'the server is stopping')
}

function hasTrailingSlash(url: string): boolean {
  const query = url.indexOf('?')
  const last = (query < 0 ? url.length : query) - 1
  return last > 0 && url[last] === '/'
}

function redirectWithoutSlash(exchange: Exchange): void {
  const location = exchange.url.replace(/^[^?]*/, (path) => path.replace(/(?<!\/)\/+$/, '').replace(/^\/+/, '/'))
  exchange.addHeader('location', location).sendStatus(exchange.request.method === 'GET' ? 301 : 307)
}
