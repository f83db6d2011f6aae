/** One request to the routers, with its repetitions. */
import {basicAuth} from '../entity/basic-auth.js'
import {isObject, jsonOrNull, stringifyJson} from '../entity/json.js'
import {systemClock} from '../env/clock.js'
import {systemRandom} from '../env/random.js'
import {BackOff} from '../env/tasks/back-off.js'
import {withTimeout} from '../env/tasks/with-timeout.js'
import {CodedError, type Outcome, paramError} from '../errors/coded-error.js'
import {errorNameOf, etcdUnreachable} from '../errors/codes.js'
import {neverSent} from '../errors/never-sent.js'
import {killedByOperator, passingErrors} from '../errors/passing-errors.js'

export interface ClientOptions {
  /** For a cluster that asks for accounts. */
  readonly user?: string
  readonly password?: string
  /** The time for a request with all its repetitions; 30,000 ms if absent. */
  readonly timeoutMs?: number
  readonly signal?: AbortSignal
  /** Replaces the global `fetch`, for example to present a certificate or to use a proxy. */
  readonly fetch?: (
    url: string,
    request: {method: string; headers: Readonly<Record<string, string>>; signal: AbortSignal; body?: string},
  ) => Promise<{readonly status: number; readonly headers: Pick<Headers, 'get'>; text(): Promise<string>}>
}

type Method = 'GET' | 'POST' | 'PUT' | 'DELETE'
/** A write can be repeated without harm; a change cannot. */
type Kind = 'read' | 'write' | 'change'

const timeoutMsDefault = 30_000
const env = {clock: systemClock, random: systemRandom}
const pauses = {firstMs: 100, mostMs: 5_000}

interface Failure {
  readonly error: CodedError
  /** Whether the request certainly did nothing. */
  readonly isHarmless: boolean
  /** Whether another attempt may succeed. */
  readonly isPassing: boolean
  /** What the router asks for. */
  readonly waitMs: number | null
}

export class RouterRequests {
  readonly #headers: Readonly<Record<string, string>>
  #turn = 0

  constructor(
    private readonly routers: readonly string[],
    private readonly options: ClientOptions,
  ) {
    if (routers.length === 0) throw paramError('a client needs the URL of a router')
    const wrong = routers.findIndex((url) => !/^https?:\/\/[^@?#]+$/i.test(url) || !URL.canParse(url))
    if (wrong !== -1)
      throw paramError(`Client: URL ${wrong + 1} must look like http://host:9001; user and password are options`)
    const {user, password, timeoutMs = timeoutMsDefault} = options
    if (!(Number.isFinite(timeoutMs) && timeoutMs > 0))
      throw paramError(`Client: timeoutMs is ${timeoutMs}, but takes a number of milliseconds above 0`)
    if (typeof (options.fetch ?? fetch) !== 'function') throw paramError('Client: fetch takes a function')
    this.#headers = {
      'content-type': 'application/json',
      ...((user ?? password) === undefined ? {} : {authorization: basicAuth(user ?? 'root', password ?? '')}),
    }
  }

  read<T>(method: Method, path: string, body?: unknown): Promise<T> {
    return this.request('read', method, path, body)
  }

  /** Repeats the request only if it did nothing. */
  change<T>(method: Method, path: string, body?: unknown): Promise<T> {
    return this.request('change', method, path, body)
  }

  /**
   * Runs `attempt` until it returns a value, with pauses. After the timeout, throws the last error. If any attempt had
   * an unknown outcome, that error has one too.
   */
  async repeat<T>(
    attempt: (leftMs: number) => Promise<T | Failure>,
    timeoutMs = this.options.timeoutMs ?? timeoutMsDefault,
  ): Promise<T> {
    const {signal} = this.options
    const endsAtMs = env.clock.nowMs() + timeoutMs
    const backOff = new BackOff(env, pauses)
    let inDoubt: CodedError | null = null
    try {
      for (;;) {
        signal?.throwIfAborted()
        const turn = this.#turn
        const result = await attempt(Math.max(1, Math.ceil(endsAtMs - env.clock.nowMs())))
        if (!isFailure(result)) return result
        const {error, isPassing, waitMs} = result
        if (error.outcome === 'unknown') inDoubt = error
        if (error.detail.includes(killedByOperator)) throw error
        if (!isPassing || (waitMs !== null && env.clock.nowMs() + waitMs >= endsAtMs)) throw error
        const leftMs = Math.ceil(endsAtMs - env.clock.nowMs())
        if (leftMs > 0) await (waitMs === null ? backOff.wait(signal, leftMs) : env.clock.sleep(waitMs, signal))
        // The router may be cut off from the servers. An election is over sooner, and the next router may be worse.
        if (endsAtMs - env.clock.nowMs() < timeoutMs / 2) this.#moveOn(turn)
        if (env.clock.nowMs() >= endsAtMs) throw error
      }
    } catch (cause) {
      if (inDoubt === null || inDoubt === cause || !(cause instanceof CodedError)) throw cause
      throw cause.with({outcome: 'unknown', facts: inDoubt.facts})
    }
  }

  /** `timeoutMs` replaces that of the options. */
  async request<T>(kind: Kind, method: Method, path: string, body: unknown, timeoutMs?: number): Promise<T> {
    return (await this.answer<T>(kind, method, path, body, timeoutMs)).data
  }

  /** As `request`, and tells whether an earlier attempt may have been carried out too. */
  async answer<T>(kind: Kind, method: Method, path: string, body: unknown, timeoutMs?: number) {
    const text = body === undefined ? undefined : stringifyJson(body)
    let wasInDoubt = false
    const {data} = await this.repeat<{readonly data: T}>(async (leftMs) => {
      const answer = await this.#send<T>(kind, method, path, text, leftMs)
      wasInDoubt ||= isFailure(answer) && answer.error.outcome === 'unknown'
      return isFailure(answer) && kind === 'change' && !answer.isHarmless ? {...answer, isPassing: false} : answer
    }, timeoutMs)
    return {data, wasInDoubt}
  }

  /** Concurrent failures at one router advance the turn only once, or they could lead back to that router. */
  #moveOn(failedTurn: number): void {
    this.#turn = Math.max(this.#turn, failedTurn + 1)
  }

  async #send<T>(kind: Kind, method: Method, path: string, body: string | undefined, leftMs: number) {
    const {signal, fetch = globalThis.fetch} = this.options
    const doubt = kind === 'read' ? 'rejected' : 'unknown'
    const turn = this.#turn
    const router = (this.routers[turn % this.routers.length] ?? '').replace(/\/+$/, '')
    const send = async (signal: AbortSignal) => {
      const request = {method, headers: this.#headers, signal, ...(body === undefined ? {} : {body})}
      const response = await fetch(`${router}${path}?timeout=${leftMs}`, request)
      if ([502, 503, 504].includes(response.status)) this.#moveOn(turn)
      const waitSeconds = Number(response.headers.get('retry-after') ?? Number.NaN)
      const waitMs = Number.isFinite(waitSeconds) ? waitSeconds * 1_000 : null
      return answerIn<T>(response.status, await response.text(), waitMs, doubt)
    }
    try {
      // The router answers by itself when the time is up. This is for one that does not answer at all.
      return await withTimeout({clock: env.clock, signal}, leftMs + 1_000, send)
    } catch (thrown) {
      signal?.throwIfAborted()
      this.#moveOn(turn)
      const {code = '', message = String(thrown)} = reasonOf(thrown)
      const isHarmless = neverSent.includes(code)
      const outcome = isHarmless ? 'rejected' : doubt
      const error = new CodedError('SERVICE_UNAVAILABLE', `${router}: ${message}`, {outcome, cause: thrown})
      return {error, isHarmless, isPassing: true, waitMs: null}
    }
  }
}

function isFailure(value: unknown): value is Failure {
  return isObject(value) && value.error instanceof CodedError
}

/** `fetch` hides the reason in the cause. */
function reasonOf(thrown: unknown): {readonly code?: string; readonly message?: string} {
  const {cause} = Object(thrown) as {cause?: {code?: string; message?: string}}
  return cause?.code === undefined ? (thrown as Error) : cause
}

/** `doubt` is the outcome of a request that may have been carried out. */
function answerIn<T>(status: number, text: string, waitMs: number | null, doubt: Outcome): {data: T} | Failure {
  const envelope = jsonOrNull(text)
  if (!isObject(envelope) || typeof envelope.code !== 'number') {
    const error = new CodedError('SERVICE_UNAVAILABLE', `status ${status}: ${text.slice(0, 200)}`, {outcome: doubt})
    return {error, isHarmless: false, isPassing: status >= 500, waitMs}
  }
  const {code, msg, data, outcome} = envelope
  if (code === 0) return {data: data as T}
  const name = errorNameOf(code)
  const isBusy = status === 429 || status === 503
  const isPassing = isBusy || status === 504 || passingErrors.has(name) || String(msg).includes(etcdUnreachable)
  const detail = String(msg ?? `status ${status}`).replace(`${name.toLowerCase()}:`, '')
  const isUnknown = outcome === 'unknown' || name === 'TIMEOUT'
  const error = new CodedError(name, detail, {outcome: isUnknown ? doubt : 'rejected', retryable: isPassing})
  return {error, isHarmless: isBusy, isPassing, waitMs}
}

/** In a URL, an empty name or one of dots would address something else: `spaces/..` is the database. */
export function pathPart(name: string): string {
  if (typeof name === 'string' && !/^\.{0,2}$/.test(name)) return encodeURIComponent(name)
  throw paramError(`${JSON.stringify(name)} is not the name of a database or space`)
}
