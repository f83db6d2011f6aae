/**
 * A partition server's calls to the masters. They are tried in the order of the configuration. Calls are hedged: if a master
 * does not answer in time, the next one is called too, and the first answer counts; a request may therefore be sent twice.
 */

import type {MasterConfig} from '../../config/config.js'
import {basicAuth} from '../../entity/basic-auth.js'
import {jsonOrNull, stringifyJson} from '../../entity/json.js'
import type {Clock} from '../../env/clock.js'
import {withTimeout} from '../../env/tasks/with-timeout.js'
import {CodedError, networkReason} from '../../errors/coded-error.js'

export interface HttpRequest {
  readonly headers: Readonly<Record<string, string>>
  readonly body: string
  readonly signal: AbortSignal
}

export interface HttpAnswer {
  readonly status: number
  readonly body: string
}

/** Rejects if there is no response at all. */
export type HttpPost = (url: string, request: HttpRequest) => Promise<HttpAnswer>

/** The answer of a master that understood the request: its `data`, or the reason for the refusal. */
export type MasterAnswer =
  | {readonly accepted: true; readonly master: string; readonly data: unknown}
  | {
      readonly accepted: false
      readonly master: string
      readonly status: number
      readonly code: number
      readonly msg: string
    }

const callTimeoutMs = 10_000
/** If a master has not answered within this time, the next one is called as well. */
const hedgeAfterMs = 2_000

export class MasterClient {
  readonly #authorization: string

  constructor(
    private readonly post: HttpPost,
    private readonly masters: readonly Pick<MasterConfig, 'address' | 'api_port'>[],
    signkey: string,
    private readonly clock: Clock,
  ) {
    this.#authorization = basicAuth('root', signkey)
  }

  /**
   * Returns the first answer that does not report a problem of the master itself. Errors: SERVICE_UNAVAILABLE with the
   * reason for each master if none gave one; the signal's reason.
   */
  async call(path: string, body: unknown, signal: AbortSignal): Promise<MasterAnswer> {
    const failures: string[] = []
    const answered = new AbortController()
    const anySignal = AbortSignal.any([signal, answered.signal])
    const calls: Promise<MasterAnswer | null>[] = []
    /** Returns null, and adds the reason to `failures`, if the master gives no answer. */
    const attempt = async (master: string) => {
      const answer = await this.#ask(master, path, body, anySignal).catch(networkReason)
      if (typeof answer !== 'string') return answer
      failures.push(`${master}: ${answer}`)
      return null
    }
    try {
      for (const {address, api_port} of this.masters) {
        calls.push(attempt(`${address}:${api_port}`))
        const isLast = calls.length === this.masters.length
        const waiting = isLast ? [] : [this.clock.sleep(hedgeAfterMs, anySignal).catch(() => null)]
        const answer = (await Promise.race([firstOf(calls), ...waiting])) ?? null
        signal.throwIfAborted()
        if (answer !== null) return answer
      }
    } finally {
      answered.abort()
    }
    throw new CodedError('SERVICE_UNAVAILABLE', `no master responded: ${failures.join('; ')}`, {
      outcome: 'unknown',
      retryable: true,
    })
  }

  /** Returns the answer, or a text that says why there is none. */
  async #ask(master: string, path: string, body: unknown, signal: AbortSignal): Promise<MasterAnswer | string> {
    const headers = {authorization: this.#authorization, 'content-type': 'application/json'}
    const {status, body: text} = await withTimeout({clock: this.clock, signal}, callTimeoutMs, (either) =>
      this.post(`http://${master}${path}`, {headers, body: stringifyJson(body), signal: either}),
    )
    const envelope = readEnvelope(text)
    if (envelope === null) return `HTTP status ${status}, not a response of a master`
    const {code, msg, data} = envelope
    if (status === 200 && code === 0) return {accepted: true, master, data}
    return isAnswer(status, code) ? {accepted: false, master, status, code, msg} : `HTTP status ${status}: ${msg}`
  }
}

/** Returns the first result that is not null, or null if there is none. */
async function firstOf<T>(promises: readonly Promise<T | null>[]): Promise<T | null> {
  const found = promises.map(async (promise) => (await promise) ?? Promise.reject(new Error('nothing')))
  return Promise.any(found).catch(() => null)
}

/** Codes from 100 to 699 concern the request itself, whatever the status: another master would give the same answer. */
function isAnswer(status: number, code: number): boolean {
  return (status >= 400 && status < 500 && status !== 408 && status !== 429) || (code >= 100 && code < 700)
}

function readEnvelope(text: string): {code: number; msg: string; data: unknown} | null {
  const {code, msg, data} = (jsonOrNull(text) ?? {}) as {code?: unknown; msg?: unknown; data?: unknown}
  return typeof code === 'number' ? {code, msg: typeof msg === 'string' ? msg : `code ${code}`, data} : null
}
