/** A request and its answer. Whatever is sent after the first answer is dropped. */
import {Buffer} from 'node:buffer'
import type {IncomingMessage, ServerResponse} from 'node:http'
import {pipeline, Readable} from 'node:stream'
import type {Clock} from '../env/clock.js'
import {faultBody, type HttpFault} from './envelope.js'

export const jsonContentType = 'application/json; charset=utf-8'

/** What a client that is refused for lack of room has to wait. */
const retryAfterSeconds = '1'
const busyStatuses = [429, 503]
/** A client that goes on sending for longer after its refusal is disconnected. */
const dropMs = 30_000
/** A client that reads nothing of its answer for this long is disconnected. Node may notice it only after twice the time. */
const unreadMs = 30_000
/** An answer of this size may not fit into the socket's buffer. */
const largeAnswerFrom = 64 * 1024

/** What the URL of a request says. */
export interface RequestTarget {
  /** The path as its route defines it; null if there is no such route. */
  readonly route: string | null
  readonly params: Readonly<Record<string, string>>
  /** The first value of each query parameter. */
  readonly query: Readonly<Record<string, string | undefined>>
}

export class Exchange {
  /** Names and values in turn, which Node writes faster than those of `setHeader`. */
  readonly #headers: string[]

  constructor(
    readonly request: IncomingMessage,
    readonly response: ServerResponse,
    readonly id: string,
    readonly target: RequestTarget,
    private readonly clock: Clock,
  ) {
    this.#headers = ['x-request-id', id]
  }

  /** Path and query as the client sent them, without the scheme and host that it may send to a proxy. */
  get url(): string {
    const {url = '/'} = this.request
    return url[0] === '/' ? url : url.replace(/^\w+:\/\/[^/?]*\/?/, '/')
  }

  /** Adds a header to the answer. */
  addHeader(name: string, value: string): this {
    this.#headers.push(name, value)
    return this
  }

  send(status: number, type: string, body: string | Uint8Array): void {
    const length = Buffer.byteLength(body)
    if (!this.#writeHead(status, type, length)) return
    // Node's `server.close()` destroys a connection whose response has ended, even if it is not flushed. So flush first.
    if (length >= largeAnswerFrom) this.response.write(body, () => this.response.end())
    else this.response.end(body)
  }

  /** Answers with the headers alone. */
  sendStatus(status: number): void {
    if (status !== 204) this.addHeader('content-length', '0')
    this.response.writeHead(status, this.#headers).end()
  }

  /** If the pieces fail, the connection is closed, so that the client does not take a part for the whole. */
  sendPieces(type: string, pieces: AsyncIterable<string>): void {
    if (this.#writeHead(200, type, null)) pipeline(Readable.from(pieces), this.response, () => {})
  }

  sendFault(fault: HttpFault, status = fault.status): void {
    if (busyStatuses.includes(fault.status)) this.addHeader('retry-after', retryAfterSeconds)
    this.sendRefusal(status, jsonContentType, faultBody(this.id, fault))
  }

  /**
   * As `send`, for a request whose body may be still arriving. Many clients read the answer only after they have sent
   * everything, so the connection stays open, and the rest of the body is dropped. If it were closed at once, they would
   * see a broken pipe instead of the answer.
   */
  sendRefusal(status: number, type: string, body: string): void {
    const {request, response} = this
    if (request.complete || !hasBody(request)) {
      this.send(status, type, body)
      return
    }
    if (!this.#writeHead(status, type, Buffer.byteLength(body))) return
    response.write(body)
    const timer = this.clock.after(dropMs, () => request.destroy())
    request.once('close', () => {
      timer.cancel()
      response.end()
    })
    request.resume()
  }

  /** Returns false if the request has its answer already. */
  #writeHead(status: number, type: string, length: number | null): boolean {
    if (this.response.headersSent) return false
    this.addHeader('content-type', type)
    if (length !== null) this.addHeader('content-length', String(length))
    if (length === null || length >= largeAnswerFrom) disconnectIfUnread(this.response)
    this.response.writeHead(status, this.#headers)
    return true
  }
}

/** Closes the connection if the client stops reading, so that a large body or answer does not stay in memory. */
export function disconnectIfUnread(response: ServerResponse): void {
  response.setTimeout(unreadMs, () => response.writableLength > 0 && response.destroy())
}

export function hasBody({headers}: IncomingMessage): boolean {
  return headers['transfer-encoding'] !== undefined || Number(headers['content-length'] ?? 0) > 0
}
