/**
 * Handles the HTTP requests to a role without a socket. It uses the role's own routes, deadlines and response envelope.
 */
import {parseJson} from '../../src/entity/json.js'
import type {Clock} from '../../src/env/clock.js'
import type {App} from '../../src/http/app.js'
import {Deadline, parseTimeout} from '../../src/http/deadline.js'
import {faultBody, faultOf, successBody} from '../../src/http/envelope.js'
import {HttpContext} from '../../src/http/http-context.js'
import type {RouteSpec} from '../../src/http/route.js'
import {serveWithApp} from './app-handler.js'

export interface HttpRequest {
  readonly method: RouteSpec['method']
  /** The path with its query string. */
  readonly url: string
  readonly body: string
  readonly remoteAddress: string
  readonly authorization?: string | undefined
}

export interface HttpReply {
  readonly status: number
  readonly body: string
}

interface Route {
  readonly spec: RouteSpec
  readonly pattern: RegExp
}

export class HttpHandler {
  readonly #routes: readonly Route[]
  #requests = 0

  constructor(
    specs: readonly RouteSpec[],
    private readonly clock: Clock,
    /** Serves the requests that have credentials; null if the cluster does not check them. */
    private readonly app: App | null,
  ) {
    this.#routes = specs.map((spec) => ({spec, pattern: patternOf(spec.path)}))
  }

  /** Returns null if there is no such route. */
  async serve(request: HttpRequest, callerGone: AbortSignal): Promise<HttpReply | null> {
    if (this.app !== null && request.authorization !== undefined) return serveWithApp(this.app, request, callerGone)
    const {pathname, searchParams} = new URL(request.url, 'http://localhost')
    for (const {spec, pattern} of this.#routes) {
      const params = spec.method === request.method ? pattern.exec(pathname) : null
      if (params !== null)
        return this.#handle(spec, {...params.groups}, Object.fromEntries(searchParams), request, callerGone)
    }
    return null
  }

  async #handle(
    spec: RouteSpec,
    params: Record<string, string>,
    query: Record<string, string>,
    {url, body, remoteAddress}: HttpRequest,
    callerGone: AbortSignal,
  ): Promise<HttpReply> {
    const requestId = String(++this.#requests)
    const deadline = new Deadline(this.clock, parseTimeout(query.timeout))
    callerGone.addEventListener('abort', () => deadline.clientHasGone(), {once: true})
    try {
      const rawBody = Buffer.from(body)
      const parsed = spec.body === 'raw' || body === '' ? undefined : parseJson(body)
      const request = {params, query, body: parsed, pieces: null, rawBody, url, headers: {}, remoteAddress}
      const context = new HttpContext(requestId, deadline, null)
      const data = await deadline.within(() => spec.handler(request, context))
      return {status: 200, body: successBody(requestId, data)}
    } catch (thrown) {
      const fault = faultOf(thrown, spec.errorStatus)
      return {status: fault.status, body: faultBody(requestId, fault)}
    } finally {
      deadline.finish()
    }
  }
}

function patternOf(path: string): RegExp {
  return new RegExp(`^${path.replace(/:(\w+)/g, '(?<$1>[^/]+)')}$`)
}
