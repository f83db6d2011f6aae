/**
 * Forwards requests that a master answers: method, path, body and the client's credentials. The first master is chosen
 * at random, and the others are asked only if repeating the request is safe. A request to a frozen master, or to one
 * that does not reach etcd, would wait for its timeout, so a probe precedes it if there are other masters. The master that
 * failed most recently is asked last.
 *
 * A GET is repeated after any failure. Any other request is repeated only if it was certainly not sent, because
 * otherwise the first master may have carried it out.
 */

import {Buffer} from 'node:buffer'
import type {MasterConfig} from '../config/config.js'
import {basicAuth} from '../entity/basic-auth.js'
import {jsonOrNull, withoutUndefined} from '../entity/json.js'
import type {Env} from '../env/env.js'
import {CodedError} from '../errors/coded-error.js'
import {etcdUnreachable} from '../errors/codes.js'
import {neverSent} from '../errors/never-sent.js'

export interface ProxiedCall {
  readonly method: 'GET' | 'POST' | 'PUT' | 'DELETE'
  readonly headers: Readonly<Record<string, string>>
  /** Null if the request has no body. */
  readonly body: Uint8Array | null
  readonly timeoutMs: number
  readonly signal: AbortSignal
}

export interface ProxiedAnswer {
  readonly status: number
  readonly contentType: string
  readonly body: Uint8Array
}

/** Rejects if there is no complete answer. The error's `code` has the reason, as in the errors of Node and undici. */
export type HttpSend = (url: string, call: ProxiedCall) => Promise<ProxiedAnswer>

export interface ProxiedRequest {
  readonly method: ProxiedCall['method']
  /** Path and query. */
  readonly url: string
  readonly authorization: string | undefined
  /** The request id of the client or the router, which the master's answer repeats. */
  readonly requestId?: string
  readonly body: Uint8Array
  readonly timeoutMs: number
}

const probe = {method: 'GET', authorization: undefined, body: new Uint8Array(), timeoutMs: 1_000} as const

export class MasterProxy {
  readonly #stopping = new AbortController()
  #lastFailed: MasterConfig | null = null

  constructor(
    private readonly masters: readonly MasterConfig[],
    private readonly send: HttpSend,
    private readonly env: Pick<Env, 'random' | 'log'>,
  ) {}

  stop(): void {
    this.#stopping.abort(new CodedError('CANCELED', 'the router is stopping', {outcome: 'unknown'}))
  }

  /** Throws INTERNAL_ERROR, with the failure of each master that was asked. */
  async forward(request: ProxiedRequest): Promise<ProxiedAnswer> {
    const failures: string[] = []
    let sent = false
    for (const entry of await this.#inOrderOfAsking()) {
      const master = hostOf(entry)
      try {
        const answer = await this.send(`http://${master}${request.url}`, this.#call(request))
        if (answer.status >= 400 && Buffer.from(answer.body).includes(etcdUnreachable)) this.#lastFailed = entry
        return answer
      } catch (thrown) {
        this.#lastFailed = entry
        const code = codeOf(thrown)
        failures.push(`${master}: ${code ?? (thrown instanceof Error ? thrown.message : String(thrown))}`)
        this.env.log.warn('router.master.unreached', {master, url: request.url, reason: failures.at(-1)})
        sent = code === null || !neverSent.includes(code)
        if (sent && request.method !== 'GET') break
      }
    }
    throw new CodedError('INTERNAL_ERROR', `no master responded: ${failures.join('; ')}`, {
      outcome: sent ? 'unknown' : 'rejected',
      retryable: true,
    })
  }

  /**
   * Makes a call of the router itself, with the credentials of the cluster's processes. Returns the `data` of the
   * answer.
   */
  async ask(url: string, signkey: string, timeoutMs: number): Promise<unknown> {
    const authorization = basicAuth('root', signkey)
    const {status, body} = await this.forward({method: 'POST', url, authorization, body: emptyObject, timeoutMs})
    const answer: MasterEnvelope = Object(jsonOrNull(body) ?? {msg: 'the response is not JSON'})
    if (answer.code === 0) return answer.data
    const detail = `a master refused the request: ${answer.msg ?? `HTTP status ${status}`}`
    if (status === 401) {
      const hint = 'set the same global.signkey on all nodes of the cluster'
      throw new CodedError('AUTHENTICATION_FAILED', detail, {hint})
    }
    const refused = status >= 400 && status < 500
    throw new CodedError(refused ? 'CONFIG_ERROR' : 'SERVICE_UNAVAILABLE', detail, {retryable: !refused})
  }

  #call({method, authorization, requestId, body, timeoutMs}: Omit<ProxiedRequest, 'url'>): ProxiedCall {
    return {
      method,
      headers: {'content-type': 'application/json', ...withoutUndefined({authorization, 'x-request-id': requestId})},
      body: body.length === 0 ? null : body,
      timeoutMs,
      signal: this.#stopping.signal,
    }
  }

  async #inOrderOfAsking(): Promise<readonly MasterConfig[]> {
    const first = this.env.random.below(Math.max(1, this.masters.length))
    const rotated = [...this.masters.slice(first), ...this.masters.slice(0, first)]
    const order = rotated.sort((a, b) => Number(a === this.#lastFailed) - Number(b === this.#lastFailed))
    for (const entry of order.length > 1 ? order : []) {
      const answer = await this.send(`http://${hostOf(entry)}/?probe`, this.#call(probe)).catch(() => null)
      if (answer !== null && !Buffer.from(answer.body).includes('"cut_off":true'))
        return [...new Set([entry, ...order])]
      this.#lastFailed = entry
    }
    return order
  }
}

const hostOf = ({address, api_port}: MasterConfig) => `${address}:${api_port}`
const emptyObject = new TextEncoder().encode('{}')

type MasterEnvelope = {code?: number; msg?: string; data?: unknown}

function codeOf(thrown: unknown): string | null {
  if (!(thrown instanceof Error)) return null
  if ('code' in thrown && typeof thrown.code === 'string') return thrown.code
  return codeOf(thrown.cause)
}
