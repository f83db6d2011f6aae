/**
 * Calls to etcd's members: which member is asked, how long the call may take, and when it is repeated.
 *
 * There is one `Etcd3` client for each endpoint, so that this class can choose: it stays with an endpoint while that
 * answers, and takes the next one after a failure. etcd3's own retries and circuit breaker are off, because they send
 * writes twice and let one failing call stop all others for seconds. A call that only reads, or that may be repeated,
 * gets short attempts within its time. A call that writes gets one attempt with the whole time, and another only if the
 * first was certainly not executed.
 *
 * A client keeps the token of its user. etcd3 renews an expired one, but not a JWT that has become invalid because users
 * or roles were changed. So a client whose token is refused is replaced by a new one.
 */
import {InterceptingCall, type Interceptor} from '@grpc/grpc-js'
import {Etcd3, type IOptions} from 'etcd3'
import type {Env} from '../env/env.js'
import {assert} from '../errors/assert.js'
import {CodedError, type Outcome} from '../errors/coded-error.js'
import {asksForLogin, refusesLogin} from './etcd-refusal.js'
import {etcdFailure} from './etcd-store-failure.js'
import type {CallOptions} from './store.js'

export interface EtcdTls {
  readonly rootCertificate: Buffer
  readonly privateKey?: Buffer
  readonly certificateChain?: Buffer
}

export interface EtcdStoreOptions {
  /** `host:port`, with or without a scheme; `https://` asks for TLS. At least one. */
  readonly endpoints: readonly string[]
  readonly user?: string
  readonly password?: string
  /** The user logs in when etcd asks for it, and not before: an etcd without authentication refuses a login. */
  readonly onlyIfAsked?: boolean
  readonly tls?: EtcdTls
}

export type EtcdEnv = Pick<Env, 'clock' | 'random' | 'log' | 'failpoints'>

export interface Endpoint {
  readonly address: string
  /** Replaced when etcd no longer accepts its token. */
  client: Etcd3
  /** Before this time, the endpoint is not chosen if there is another one to choose. */
  avoidUntilMs: number
}

const callTimeoutMs = 5_000
const attemptTimeoutMs = 1_000
const authenticationTimeoutMs = 5_000
const avoidMs = 1_000
const backoffFirstMs = 20
const backoffMaxMs = 500
/** etcd closes connections that are pinged more often than every 5 s. */
const keepaliveMs = 6_000
const keepaliveTimeoutMs = 3_000

export class EtcdCalls {
  readonly #endpoints: readonly Endpoint[]
  #current: number
  #closed = false
  #logsIn: boolean

  constructor(
    readonly options: EtcdStoreOptions,
    readonly env: EtcdEnv,
  ) {
    if (options.endpoints.length === 0) throw new CodedError('CONFIG_ERROR', 'the address of etcd is not configured')
    this.#logsIn = options.onlyIfAsked !== true
    this.#endpoints = options.endpoints.map((address) => ({address, client: this.connect(address), avoidUntilMs: 0}))
    this.#current = env.random.below(this.#endpoints.length)
  }

  /** For a call that may be executed twice without harm. */
  repeatable<T>(send: Send<T>, options?: CallOptions): Promise<T> {
    return this.#call(send, true, options)
  }

  /**
   * For a call that must not be executed twice. Its failure has the outcome `unknown`, unless it was certainly not
   * executed.
   */
  once<T>(send: Send<T>, options?: CallOptions): Promise<T> {
    return this.#call(send, false, options)
  }

  /** The endpoint that is expected to answer. */
  endpoint(): Endpoint {
    const now = this.env.clock.nowMs()
    for (let step = 0; step < this.#endpoints.length; step++) {
      const at = (this.#current + step) % this.#endpoints.length
      const endpoint = this.#endpoints[at]
      if (endpoint === undefined || endpoint.avoidUntilMs > now) continue
      this.#current = at
      return endpoint
    }
    this.#current = (this.#current + 1) % this.#endpoints.length
    const next = this.#endpoints[this.#current]
    assert(next !== undefined, 'there is at least one endpoint')
    return next
  }

  avoid(endpoint: Endpoint): void {
    endpoint.avoidUntilMs = this.env.clock.nowMs() + avoidMs
  }

  /**
   * Makes a separate client for one endpoint, which the caller has to close. Clients of one endpoint share a connection.
   */
  connect(address: string): Etcd3 {
    const {user, password, ...anonymous} = this.options
    const options = this.#logsIn ? this.options : anonymous
    return new Etcd3(clientOptions(address, options, () => this.env.clock.wallMs()))
  }

  close(): void {
    this.#closed = true
    for (const {client} of this.#endpoints) client.close()
  }

  /** Several calls can find the same token invalid; the first of them replaces the client. */
  #replace(endpoint: Endpoint, stale: Etcd3): void {
    if (this.#closed || endpoint.client !== stale) return
    endpoint.client = this.connect(endpoint.address)
    stale.close()
  }

  /**
   * Logs in from now on if etcd asks for it, and no longer if it refuses that, as the etcd does that replaces embedded
   * metadata. Whether the refusal was about this.
   */
  followLogin(refusal: string): boolean {
    const isAsked = asksForLogin(refusal)
    if (this.options.onlyIfAsked !== true || !(isAsked || refusesLogin(refusal))) return false
    if (this.#logsIn !== isAsked) {
      this.#logsIn = isAsked
      for (const endpoint of this.#endpoints) this.#replace(endpoint, endpoint.client)
    }
    return true
  }

  async #call<T>(send: Send<T>, repeatable: boolean, options: CallOptions = {}): Promise<T> {
    const {clock, random, log} = this.env
    const {signal, timeoutMs = callTimeoutMs} = options
    const endsAtMs = clock.nowMs() + timeoutMs
    for (let backoffMs = backoffFirstMs; ; backoffMs = Math.min(backoffMs * 2, backoffMaxMs)) {
      if (signal?.aborted) throw cancelled(signal, 'rejected')
      if (this.#closed) throw unreachable('the connection to etcd is closed', 'rejected')
      const leftMs = Math.max(1, endsAtMs - clock.nowMs())
      const endpoint = this.endpoint()
      const {client} = endpoint
      const hasLoggedIn = this.#logsIn
      const deadline = clock.wallMs() + Math.min(leftMs, repeatable ? attemptTimeoutMs : leftMs)
      try {
        return await orAborted(send(client, {deadline}, endpoint.address), signal)
      } catch (thrown) {
        if (signal?.aborted) throw cancelled(signal, repeatable ? 'rejected' : 'unknown')
        const failure = etcdFailure(thrown)
        if (failure.kind === 'refused' && this.followLogin(failure.error.detail)) {
          if (this.#logsIn !== hasLoggedIn && clock.nowMs() < endsAtMs) continue
        }
        if (failure.kind === 'refused') throw failure.error
        const pauseMs = backoffMs / 2 + random.below(backoffMs)
        if (failure.kind === 'staleToken') {
          if (clock.nowMs() + pauseMs >= endsAtMs) throw failure.error
          this.#replace(endpoint, client)
          await clock.sleep(pauseMs, signal).catch(() => {})
          continue
        }
        this.avoid(endpoint)
        const outcome = failure.executed && !repeatable ? 'unknown' : 'rejected'
        if (outcome === 'unknown' || clock.nowMs() + pauseMs >= endsAtMs) {
          throw unreachable(`${endpoint.address}: ${failure.reason}`, outcome, thrown)
        }
        log.debug('meta.call.retry', {reason: `${endpoint.address}: ${failure.reason}`})
        await clock.sleep(pauseMs, signal).catch(() => {})
      }
    }
  }
}

export type Send<T> = (client: Etcd3, options: {readonly deadline: number}, address: string) => Promise<T>

function unreachable(reason: string, outcome: Outcome, cause?: unknown): CodedError {
  return new CodedError('META_UNREACHABLE', reason, {
    outcome,
    retryable: outcome === 'rejected',
    hint: 'check that etcd is running and can be reached from this machine',
    cause,
  })
}

function cancelled(signal: AbortSignal, outcome: Outcome): CodedError {
  return new CodedError('CANCELED', 'the metadata call was cancelled', {outcome, cause: signal.reason})
}

/** etcd3 cannot cancel a unary call. After an abort, the call is left to end at its deadline. */
export async function orAborted<T>(call: Promise<T>, signal: AbortSignal | undefined): Promise<T> {
  if (signal === undefined) return call
  let stop = () => {}
  const aborted = new Promise<never>((_, reject) => {
    stop = () => reject(signal.reason)
    signal.addEventListener('abort', stop, {once: true})
  })
  try {
    return await Promise.race([call, aborted])
  } finally {
    signal.removeEventListener('abort', stop)
  }
}

type FaultHandling = NonNullable<IOptions['faultHandling']>
type Policy = NonNullable<FaultHandling['global']>

/** Runs each call once: no retries, no circuit breaker. */
const once = {
  onSuccess: () => ({dispose: () => {}}),
  onFailure: () => ({dispose: () => {}}),
  execute: async <T>(call: (context: {signal: AbortSignal}) => PromiseLike<T> | T) =>
    call({signal: new AbortController().signal}),
} as unknown as Policy

/** Retries and a circuit breaker belong to the caller, who knows the whole cluster of etcd. */
export const withoutRetries: FaultHandling = {global: once, host: () => once}

/**
 * Makes a member that knows no leader fail at once. Otherwise a call would time out, and a watch would stay without
 * events.
 */
const requireLeader: Interceptor = (options, nextCall) =>
  new InterceptingCall(nextCall(options), {
    start(metadata, listener, next) {
      metadata.set('hasleader', 'true')
      next(metadata, listener)
    },
  })

function clientOptions(address: string, options: EtcdStoreOptions, wallMs: () => number): IOptions {
  const {user, password, tls} = options
  return {
    hosts: address,
    grpcOptions: {
      'grpc.max_receive_message_length': -1,
      'grpc.keepalive_time_ms': keepaliveMs,
      'grpc.keepalive_timeout_ms': keepaliveTimeoutMs,
      'grpc.initial_reconnect_backoff_ms': 100,
      'grpc.max_reconnect_backoff_ms': 1_000,
    },
    faultHandling: withoutRetries,
    defaultCallOptions: ({service, isStream}) => ({
      ...(isStream ? {} : {deadline: wallMs() + authenticationTimeoutMs}),
      ...(service === 'KV' || service === 'Lease' || service === 'Watch' ? {interceptors: [requireLeader]} : {}),
    }),
    ...(user === undefined || user === '' ? {} : {auth: {username: user, password: password ?? ''}}),
    ...(tls === undefined ? {} : {credentials: credentialsOf(tls)}),
  }
}

function credentialsOf({rootCertificate, privateKey, certificateChain}: EtcdTls): NonNullable<IOptions['credentials']> {
  return {
    rootCertificate,
    ...(privateKey === undefined ? {} : {privateKey}),
    ...(certificateChain === undefined ? {} : {certChain: certificateChain}),
  }
}
