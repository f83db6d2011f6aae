/**
 * A read-only client of etcd over Node's own HTTP/2: the two reads of `ReadStore`, snapshots, the status and the leases.
 *
 * A command reads a few pages and ends, and the client of `etcd-store.ts` would take longer to load than all of that.
 * This client loads in a twentieth of that time, and has no call that could change anything. Members are asked in turn,
 * each for a limited time. Reads may be repeated, so after any failure the next member is asked, until the time is up.
 */

import {Buffer} from 'node:buffer'
import {type ClientHttp2Session, connect} from 'node:http2'
import {withoutScheme} from '../../entity/server.js'
import type {Env} from '../../env/env.js'
import {withTimeout} from '../../env/tasks/with-timeout.js'
import {CodedError} from '../../errors/coded-error.js'
import {type KeyRange, keysWithPrefix, singleKey, successor} from '../embedded/key-range.js'
import {asksForLogin, etcdRefusal, isDenial, isStaleToken, refusesLogin, withEitherPassword} from '../etcd-refusal.js'
import type {EtcdStoreOptions} from '../etcd-store-calls.js'
import {etcdTlsOptions, noTlsGreeting, speaksNoTls} from '../etcd-tls.js'
import {encodeMessage, keyValueIn, ProtobufMessage} from '../protobuf.js'
import type {ReadStore} from '../reading.js'
import type {CallOptions, KeyValue, LeaseId, MetaStatus, MetaStore, RangeOptions, Snapshot} from '../store.js'
import {GrpcFault, grpcCall, grpcMessages} from './grpc-call.js'

const callTimeoutMs = 5_000
const attemptTimeoutMs = 2_000
/** A frozen member accepts connections and sends nothing. It gets this long, unless it is the last one left to try. */
const greetingTimeoutMs = 500
const pauseMs = 100
const pageKeysMax = 1_000
/** How much etcd may send before it has to wait for this client. Most pages are smaller. */
const windowBytes = 4 * 1024 * 1024

/** The statuses of a member that is in trouble. All others are etcd's answer, and so are some with status 2. */
const transientStatuses = [1, 2, 4, 8, 10, 13, 14]

interface Page extends Snapshot {
  readonly more: boolean
  /** The first possible key after the last one of the page. */
  readonly next: Buffer
}

export class EtcdReader implements ReadStore, Pick<MetaStore, 'status' | 'leaseTimeToLive'> {
  readonly #sessions = new Map<string, ClientHttp2Session>()
  /** The endpoints that were found to speak no TLS, if the options allow that. */
  readonly #plain = new Set<string>()
  #current = 0
  #token: string | null = null
  #logsIn: boolean

  constructor(
    private readonly options: EtcdStoreOptions,
    private readonly env: Pick<Env, 'clock'>,
  ) {
    this.#logsIn = options.onlyIfAsked !== true
  }

  async read(key: string, options: RangeOptions): Promise<{kv: KeyValue | null; revision: number}> {
    const {kvs, revision} = await this.#range(singleKey(key), options.revision ?? 0, options)
    return {kv: kvs[0] ?? null, revision: options.revision ?? revision}
  }

  /** etcd reads the next page while the caller works on the current one. */
  async *pages(prefix: string, options: RangeOptions): AsyncGenerator<Snapshot> {
    const {key, end} = keysWithPrefix(prefix)
    let page = await this.#range({key, end}, options.revision ?? 0, options)
    const revision = options.revision || page.revision
    const done = new AbortController()
    const signal = options.signal === undefined ? done.signal : AbortSignal.any([options.signal, done.signal])
    try {
      while (page.more) {
        const next = this.#range({key: page.next, end}, revision, {...options, signal})
        // A caller that stops early never sees this page or its error.
        next.catch(() => {})
        await this.#untilSent()
        yield {kvs: page.kvs, revision}
        page = await next
      }
    } finally {
      if (page.more) done.abort()
    }
    yield {kvs: page.kvs, revision}
  }

  /** Node writes a request in the turn of the event loop after the one in which it was made. */
  #untilSent(): Promise<void> {
    const {clock} = this.env
    return new Promise((resolve) => clock.soon(() => clock.soon(resolve)))
  }

  /** The whole database of the member that answers, followed by its SHA-256. Errors: META_UNREACHABLE, META_REFUSED. */
  async *snapshot(signal: AbortSignal): AsyncGenerator<Buffer> {
    // This read finds a member that answers, and checks the credentials.
    await this.read('/', {signal})
    const endpoint = this.#endpoint()
    const metadata = await this.#metadata(this.#session(endpoint), signal)
    const call = {path: '/etcdserverpb.Maintenance/Snapshot', message: Buffer.alloc(0), metadata, signal}
    try {
      for await (const message of grpcMessages(this.#session(endpoint), call))
        yield new ProtobufMessage(message).bytes(3)
    } catch (thrown) {
      signal.throwIfAborted()
      if (isRefusal(thrown)) throw etcdRefusal(thrown.message, thrown)
      throw unreachable(endpoint, thrown)
    }
  }

  async leaseTimeToLive(id: LeaseId, options: CallOptions = {}): Promise<number | null> {
    const {reply} = await this.#ask('Lease/LeaseTimeToLive', encodeMessage([[1, BigInt(id)]]), options)
    const seconds = reply.number(3)
    return seconds < 0 ? null : seconds
  }

  async status(options: CallOptions = {}): Promise<MetaStatus> {
    const {reply, endpoint} = await this.#ask('Maintenance/Status', encodeMessage([]), options)
    const version = reply.bytes(2).toString('utf8')
    const errors = reply.repeated(8).map(String)
    // Only etcd 3.6 and newer report their quota here.
    const quotaBytes = reply.number(12)
    return {
      ...{backend: 'etcd', version, dbBytes: reply.number(3), revision: revisionIn(reply), endpoint, errors},
      ...(quotaBytes > 0 ? {quotaBytes} : {}),
    }
  }

  /** Whether etcd asks for a login, and whether all members use TLS. Empty for embedded metadata. */
  async protection(options: CallOptions = {}): Promise<Pick<MetaStatus, 'hasLogin' | 'hasTls'>> {
    await this.read('/', options)
    const hasLogin = this.#logsIn && (this.options.user ?? '') !== ''
    const {reply} = await this.#ask('Cluster/MemberList', encodeMessage([]), options)
    const members = reply.repeated(2).map((member) => new ProtobufMessage(member))
    if (String(members[0]?.bytes(2)) === 'embedded') return {}
    return {hasLogin, hasTls: members.every((member) => String(member.bytes(3)).startsWith('https:'))}
  }

  close(): void {
    for (const session of this.#sessions.values()) this.#end(session)
    this.#sessions.clear()
  }

  async #range({key, end}: KeyRange, revision: number, options: RangeOptions): Promise<Page> {
    const fields = [
      [1, key],
      [2, end],
      [3, pageKeysMax],
      [4, revision],
      [8, options.keysOnly === true],
    ] as const
    const {reply} = await this.#ask('KV/Range', encodeMessage(fields), options)
    const last = reply.repeated(2).at(-1)
    return {
      kvs: reply.repeated(2).map(keyValueIn),
      more: reply.number(3) === 1 && last !== undefined,
      revision: revisionIn(reply),
      // From the bytes, because a key need not be UTF-8.
      next: successor(last === undefined ? key : new ProtobufMessage(last).bytes(1)),
    }
  }

  /** Errors: META_UNREACHABLE, META_COMPACTED, META_REFUSED; the signal's reason. */
  async #ask(
    method: string,
    message: Buffer,
    {signal, timeoutMs = callTimeoutMs}: CallOptions,
  ): Promise<{reply: ProtobufMessage; endpoint: string}> {
    const {clock} = this.env
    const endsAtMs = clock.nowMs() + timeoutMs
    let hasRenewed = false
    for (;;) {
      const endpoint = this.#endpoint()
      // Calls at the same time are all refused, and only the first of them finds that nobody has logged in yet.
      const isAnonymous = !this.#logsIn
      const wasPlain = this.#plain.has(endpoint)
      try {
        return {reply: new ProtobufMessage(await this.#attempt(endpoint, method, message, signal)), endpoint}
      } catch (thrown) {
        signal?.throwIfAborted()
        if (isAnonymous && isGrpcFault(thrown, asksForLogin)) {
          this.#logsIn = true
          continue
        }
        if (!isAnonymous && this.options.onlyIfAsked === true && isGrpcFault(thrown, refusesLogin)) {
          this.#logsIn = false
          continue
        }
        if (!hasRenewed && this.#token !== null && isGrpcFault(thrown, isStaleToken)) {
          hasRenewed = true
          this.#token = null
          continue
        }
        if (isRefusal(thrown)) throw etcdRefusal(thrown.message, thrown)
        if (this.options.tls?.isOptional && !wasPlain && speaksNoTls(thrown)) {
          if (!this.#plain.has(endpoint)) this.#forget(endpoint)
          this.#plain.add(endpoint)
          continue
        }
        this.#forget(endpoint)
        // Calls that fail together move on by one member.
        if (this.#endpoint() === endpoint) this.#current += 1
        const hasTriedAll = this.#current % this.options.endpoints.length === 0
        const isFinal = hasTriedAll && (isRefused(thrown) || noTlsGreeting.test(String(thrown)))
        if (isFinal || clock.nowMs() + pauseMs >= endsAtMs) throw unreachable(endpoint, thrown)
        if (hasTriedAll) await clock.sleep(pauseMs, signal)
      }
    }
  }

  #attempt(endpoint: string, method: string, message: Buffer, signal: AbortSignal | undefined): Promise<Buffer> {
    return withTimeout({clock: this.env.clock, signal}, attemptTimeoutMs, async (either) => {
      const session = this.#session(endpoint)
      const metadata = await this.#metadata(session, either)
      return grpcCall(session, {path: `/etcdserverpb.${method}`, message, metadata, signal: either})
    })
  }

  #endpoint(): string {
    return this.options.endpoints[this.#current % this.options.endpoints.length] ?? ''
  }

  async #metadata(session: ClientHttp2Session, signal: AbortSignal): Promise<Record<string, string>> {
    const token = await this.#authenticate(session, signal)
    return {hasleader: 'true', ...(token === null ? {} : {token})}
  }

  async #authenticate(session: ClientHttp2Session, signal: AbortSignal): Promise<string | null> {
    const {user} = this.options
    if (user === undefined || user === '' || !this.#logsIn) return null
    if (this.#token !== null) return this.#token
    const reply = await withEitherPassword(this.options, (password) => {
      const message = encodeMessage([
        [1, Buffer.from(user)],
        [2, Buffer.from(password)],
      ])
      return grpcCall(session, {path: '/etcdserverpb.Auth/Authenticate', message, metadata: {}, signal})
    })
    this.#token = new ProtobufMessage(reply).bytes(2).toString('utf8')
    return this.#token
  }

  #session(endpoint: string): ClientHttp2Session {
    const known = this.#sessions.get(endpoint)
    if (known !== undefined && !known.destroyed && !known.closed) return known
    const tls = this.#plain.has(endpoint) ? undefined : this.options.tls
    const url = `${tls !== undefined || endpoint.startsWith('https://') ? 'https' : 'http'}://${withoutScheme(endpoint)}`
    const session = connect(url, {...etcdTlsOptions(endpoint, tls), settings: {initialWindowSize: windowBytes}})
    // The calls on the session report its errors.
    session.on('error', () => {})
    session.once('connect', () => {
      // The event arrives on the next tick, when the command may have ended.
      if (!session.destroyed) session.setLocalWindowSize(windowBytes)
    })
    if (this.#current < this.options.endpoints.length - 1) {
      const silence = this.env.clock.after(greetingTimeoutMs, () => session.destroy(new Error('no response')))
      for (const event of ['remoteSettings', 'close']) session.once(event, () => silence.cancel())
    }
    this.#sessions.set(endpoint, session)
    return session
  }

  #forget(endpoint: string): void {
    const session = this.#sessions.get(endpoint)
    if (session !== undefined) this.#end(session)
    this.#sessions.delete(endpoint)
    this.#plain.delete(endpoint)
    this.#token = null
  }

  /**
   * The session is destroyed later, not at once. The reason for ending it may be the first of two answers in one packet,
   * and Node (20.20) corrupts its heap if a session is destroyed between the two.
   */
  #end(session: ClientHttp2Session): void {
    this.env.clock.soon(() => session.destroy())
  }
}

/** The revision of the store when it answered. */
function revisionIn(reply: ProtobufMessage): number {
  return new ProtobufMessage(reply.bytes(1)).number(3)
}

function isGrpcFault(thrown: unknown, test: (message: string) => boolean): boolean {
  return thrown instanceof GrpcFault && test(thrown.message)
}

/** Whether etcd answered, and another member would give the same answer. */
function isRefusal(thrown: unknown): thrown is GrpcFault {
  if (!(thrown instanceof GrpcFault)) return false
  return !transientStatuses.includes(thrown.status) || isDenial(thrown.message) || isStaleToken(thrown.message)
}

/** No process listens there, and asking again after a short time would not change that. */
function isRefused(thrown: unknown): boolean {
  return thrown instanceof Error && 'code' in thrown && thrown.code === 'ECONNREFUSED'
}

function unreachable(endpoint: string, cause: unknown): CodedError {
  const reason = cause instanceof Error ? cause.message : String(cause)
  return new CodedError('META_UNREACHABLE', `${endpoint}: ${reason}`, {retryable: true, cause})
}
