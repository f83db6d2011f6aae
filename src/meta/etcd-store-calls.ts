/**
 * Calls to etcd's members: which member is asked, how long the call may take, and when it is repeated.
 *
 * There is one `Etcd3` client for each endpoint, so that this class can choose: it stays with an endpoint while that
 * answers, and takes the next one after a failure. etcd3's own retries and circuit breaker are off, because they send
 * writes twice and let one failing call stop all others for seconds. A call that only reads, or that may be repeated,
 * gets short attempts within its time. Any other call gets one attempt with the whole time, and another only if the
 * first was certainly not executed.
 *
 * A client keeps the token of its user. etcd3 renews an expired one, but not a JWT that has become invalid because users
 * or roles were changed. So a client whose token is refused is replaced by a new one.
 */

import {createSecureContext} from 'node:tls'
import {Channel, credentials, InterceptingCall, type Interceptor} from '@grpc/grpc-js'
import {Etcd3, GRPCDeadlineExceededError, type IOptions} from 'etcd3'
import {withoutScheme} from '../entity/server.js'
import type {Env} from '../env/env.js'
import {orAborted} from '../env/tasks/or-aborted.js'
import {assert} from '../errors/assert.js'
import {CodedError, configError, type Outcome} from '../errors/coded-error.js'
import {asksForLogin, refusesLogin, withEitherPassword} from './etcd-refusal.js'
import {etcdFailure} from './etcd-store-failure.js'
import {type EtcdTls, etcdTlsOptions, speaksNoTls} from './etcd-tls.js'
import type {CallOptions} from './store.js'

export interface EtcdStoreOptions {
  /** `host:port`, with or without a scheme; `https://` asks for TLS. At least one. */
  readonly endpoints: readonly string[]
  readonly user?: string
  readonly password?: string
  /** Tried if etcd refuses the first. */
  readonly secondPassword?: string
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
  /** Whether it was found to speak no TLS, which the options allow. */
  isPlain: boolean
  /** The attempt to connect that calls wait for; null if the last call was answered. */
  connecting: {readonly sinceMs: number; readonly timeoutMs: number} | null
  /** Incremented to make new clients open a new connection. */
  attempt: number
}

const callTimeoutMs = 5_000
const attemptTimeoutMs = 1_000
const authenticationTimeoutMs = 5_000
/** Lets the deadline error of gRPC, which says more, arrive before our own. */
const lateMs = 100
const connectTimeoutMs = 5_000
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
    if (options.endpoints.length === 0) throw configError('the address of etcd is not configured')
    this.#logsIn = options.onlyIfAsked !== true
    this.#endpoints = options.endpoints.map((address) => {
      const place = {address, isPlain: false, attempt: 0}
      return {...place, client: this.connect(place), avoidUntilMs: 0, connecting: null}
    })
    this.#current = env.random.below(this.#endpoints.length)
  }

  /** For a read, or for granting or renewing a lease, which expires by itself. Its failure has the outcome `rejected`. */
  repeatable<T>(options: CallOptions | undefined, send: Send<T>): Promise<T> {
    return this.#call(send, 'repeatable', options)
  }

  /** For a write that may be executed twice without harm. Its failure has the outcome `unknown` if any attempt may have been executed. */
  idempotent<T>(options: CallOptions | undefined, send: Send<T>): Promise<T> {
    return this.#call(send, 'idempotent', options)
  }

  /** For a write that must not be executed twice. Its failure has the outcome `unknown`, unless it was certainly not executed. */
  once<T>(options: CallOptions | undefined, send: Send<T>): Promise<T> {
    return this.#call(send, 'once', options)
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
  connect({address, isPlain, attempt}: Pick<Endpoint, 'address' | 'isPlain' | 'attempt'>): Etcd3 {
    const {user = '', password = '', tls} = this.options
    const host = tls === undefined ? address : withoutScheme(address)
    const anonymous = clientOptions(host, isPlain ? undefined : tls, attempt, () => this.env.clock.wallMs())
    if (!this.#logsIn || user === '') return new Etcd3(anonymous)
    const client = new Etcd3({...anonymous, auth: {username: user, password}})
    // etcd3 would log in over a channel that it never closes, without our TLS settings and pauses between connections.
    Reflect.get(client, 'pool').authenticator.getCredentialsFromHost = async () => {
      const asking = new Etcd3(anonymous)
      const logIn = (password: string) => asking.auth.authenticate({name: user, password})
      return (await withEitherPassword(this.options, logIn).finally(() => asking.close())).token
    }
    return client
  }

  /**
   * If TLS is optional, goes on without it at a member that speaks none, and tries it again when the connection is lost.
   * Whether the failure, which was that of a call made as `wasPlain` says, is the first kind.
   */
  followTls(endpoint: Endpoint, wasPlain: boolean, failure: unknown): boolean {
    if (this.options.tls?.isOptional !== true || !/No connection established/.test(String(failure))) return false
    const isPlain = !wasPlain && speaksNoTls(failure)
    if (endpoint.isPlain === wasPlain && isPlain !== wasPlain) {
      endpoint.isPlain = isPlain
      this.#replace(endpoint, endpoint.client)
    }
    return isPlain
  }

  close(): void {
    this.#closed = true
    for (const {client} of this.#endpoints) client.close()
  }

  /**
   * gRPC has no connect timeout, and while packets are dropped, the kernel pauses for up to a minute between its attempts.
   * The timeout grows, because gRPC keeps the former socket until the peer answers or the kernel gives up.
   */
  #connectAgainIfDue(endpoint: Endpoint): void {
    const nowMs = this.env.clock.nowMs()
    endpoint.connecting ??= {sinceMs: nowMs, timeoutMs: connectTimeoutMs}
    if (nowMs - endpoint.connecting.sinceMs < endpoint.connecting.timeoutMs) return
    endpoint.connecting = {sinceMs: nowMs, timeoutMs: endpoint.connecting.timeoutMs * 1.1}
    endpoint.attempt++
    this.#replace(endpoint, endpoint.client)
  }

  /** Several calls can find the same token invalid; the first of them replaces the client. */
  #replace(endpoint: Endpoint, stale: Etcd3): void {
    if (this.#closed || endpoint.client !== stale) return
    endpoint.client = this.connect(endpoint)
    stale.close()
  }

  /**
   * Logs in from now on if etcd asks for it, and no longer if it refuses that, as the etcd does that replaces embedded
   * metadata. Whether the refusal was about this.
   */
  followLogin(refusal: string): boolean {
    // A watch without a user is refused in other words than a call.
    const isAsked = asksForLogin(refusal) || /ended the watch: .*permission denied/.test(refusal)
    if (this.options.onlyIfAsked !== true || !(isAsked || refusesLogin(refusal))) return false
    if (this.#logsIn !== isAsked) {
      this.#logsIn = isAsked
      for (const endpoint of this.#endpoints) this.#replace(endpoint, endpoint.client)
    }
    return true
  }

  async #call<T>(send: Send<T>, kind: 'repeatable' | 'idempotent' | 'once', options: CallOptions = {}): Promise<T> {
    const {clock, random, log} = this.env
    const {signal, timeoutMs = callTimeoutMs} = options
    const endsAtMs = clock.nowMs() + timeoutMs
    const outcomeIfSent = kind === 'repeatable' ? 'rejected' : 'unknown'
    let outcome: Outcome = 'rejected'
    for (let backoffMs = backoffFirstMs; ; backoffMs = Math.min(backoffMs * 2, backoffMaxMs)) {
      if (signal?.aborted) throw cancelled(signal, outcome)
      if (this.#closed) throw unreachable('the connection to etcd is closed', outcome)
      const leftMs = Math.max(1, endsAtMs - clock.nowMs())
      const endpoint = this.endpoint()
      const {client, isPlain} = endpoint
      const hasLoggedIn = this.#logsIn
      const deadline = clock.wallMs() + Math.min(leftMs, kind === 'once' ? leftMs : attemptTimeoutMs)
      // The deadline does not bound a login that precedes the call.
      const late = new AbortController()
      const timer = clock.after(leftMs + lateMs, () => late.abort(new GRPCDeadlineExceededError('no answer in time')))
      try {
        // etcd3 cannot cancel a unary call. After an abort, the call is left to end at its deadline.
        const answer = orAborted(send(client, {deadline}, endpoint.address), late.signal)
        const value = await orAborted(answer, signal).finally(() => timer.cancel())
        endpoint.connecting = null
        return value
      } catch (thrown) {
        if (signal?.aborted) throw cancelled(signal, outcomeIfSent)
        if (this.followTls(endpoint, isPlain, thrown) && clock.nowMs() < endsAtMs) continue
        const failure = etcdFailure(thrown)
        if (failure.kind === 'refused') {
          const hasFollowed = this.followLogin(failure.error.detail) && this.#logsIn !== hasLoggedIn
          if (hasFollowed && clock.nowMs() < endsAtMs) continue
          throw failure.error.with({outcome})
        }
        const pauseMs = backoffMs / 2 + random.below(backoffMs)
        if (failure.kind === 'staleToken') {
          if (clock.nowMs() + pauseMs >= endsAtMs) throw failure.error.with({outcome})
          this.#replace(endpoint, client)
        } else {
          this.avoid(endpoint)
          if (failure.reason.startsWith('no connection within')) this.#connectAgainIfDue(endpoint)
          if (failure.executed) outcome = outcomeIfSent
          if ((failure.executed && kind === 'once') || clock.nowMs() + pauseMs >= endsAtMs)
            throw unreachable(`${endpoint.address}: ${failure.reason}`, outcome, thrown)
          log.debug('meta.call.retry', {reason: `${endpoint.address}: ${failure.reason}`})
        }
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

function clientOptions(address: string, tls: EtcdTls | undefined, attempt: number, wallMs: () => number): IOptions {
  return {
    hosts: address,
    grpcOptions: {
      // gRPC ignores this option, but shares a connection only between channels with equal options.
      'vearchctl.attempt': attempt,
      'grpc.max_receive_message_length': -1,
      'grpc.keepalive_time_ms': keepaliveMs,
      'grpc.keepalive_timeout_ms': keepaliveTimeoutMs,
      'grpc.initial_reconnect_backoff_ms': 100,
      'grpc.max_reconnect_backoff_ms': 1_000,
      ...(tls === undefined ? {} : secureChannels(address, tls)),
    },
    faultHandling: withoutRetries,
    defaultCallOptions: ({service, isStream}) => ({
      ...(isStream ? {} : {deadline: wallMs() + authenticationTimeoutMs}),
      ...(service === 'KV' || service === 'Lease' || service === 'Watch' ? {interceptors: [requireLeader]} : {}),
    }),
  }
}

/** The credentials of etcd3 cannot say how a certificate is checked. */
function secureChannels(address: string, tls: EtcdTls): NonNullable<IOptions['grpcOptions']> {
  const {servername, checkServerIdentity, ...files} = etcdTlsOptions(address, tls)
  const secure = credentials.createFromSecureContext(createSecureContext(files), {checkServerIdentity})
  return {
    'grpc.ssl_target_name_override': servername,
    channelFactoryOverride: (target: string, _: unknown, options: object) => new Channel(target, secure, options),
  }
}
