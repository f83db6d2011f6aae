/** The HTTP client of a simulated process. It implements the interfaces through which the roles use HTTP. */
import type {Clock} from '../../src/env/clock.js'
import type {HttpPost} from '../../src/ps/server/master-client.js'
import type {HttpSend} from '../../src/router/master-proxy.js'
import type {HttpReply, HttpRequest} from './http-handler.js'
import type {Process} from './process.js'
import type {Caller, RequestTransport} from './request-transport.js'

/** The process that listens at an address, and how it handles a request. */
export interface Listener {
  readonly process: Process
  serve(request: HttpRequest, callerGone: AbortSignal): Promise<HttpReply | null>
}

/** Returns null if no process listens at the address. */
export type FindListener = (ip: string) => Listener | null

export class HttpClient {
  constructor(
    private readonly transport: RequestTransport,
    private readonly self: Caller,
    private readonly clock: Clock,
    private readonly findListener: FindListener,
  ) {}

  readonly post: HttpPost = (url, {body, signal}) => this.request(url, {method: 'POST', body, signal})

  readonly send: HttpSend = async (url, {method, body, headers, timeoutMs, signal}) => {
    const text = body === null ? '' : Buffer.from(body).toString('utf8')
    const reply = await this.request(url, {method, body: text, authorization: headers.authorization, signal, timeoutMs})
    return {status: reply.status, contentType: 'application/json', body: Buffer.from(reply.body)}
  }

  async request(
    url: string,
    options: {
      readonly method: HttpRequest['method']
      readonly body: string
      readonly authorization?: string | undefined
      readonly signal?: AbortSignal
      readonly timeoutMs?: number
    },
  ): Promise<HttpReply> {
    const {hostname: ip, pathname, search} = new URL(url)
    const {method, body, authorization, signal, timeoutMs = Number.POSITIVE_INFINITY} = options
    const request = {method, url: `${pathname}${search}`, body, authorization, remoteAddress: this.self.ip}
    const timeout = new AbortController()
    const timer = Number.isFinite(timeoutMs) ? this.clock.after(timeoutMs, () => timeout.abort(headersTimeout())) : null
    const either = signal === undefined ? timeout.signal : AbortSignal.any([signal, timeout.signal])
    const server = () => ({ip, process: this.findListener(ip)?.process ?? null})
    const serve = async (callerGone: AbortSignal) => {
      const reply = await this.findListener(ip)?.serve(request, callerGone)
      return reply ?? {status: 404, body: '404 page not found'}
    }
    try {
      return await this.transport.request(this.self, server, serve, either)
    } finally {
      timer?.cancel()
    }
  }
}

function headersTimeout(): Error {
  return Object.assign(new Error('no answer in time'), {code: 'UND_ERR_HEADERS_TIMEOUT'})
}
