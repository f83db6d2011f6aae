/**
 * The router receives documents and searches from clients, whichever partition they concern.
 *
 * It has no state of its own, only a live view of the metadata. So there may be any number of routers, and each may
 * start or stop at any time. For each request, the router finds the space (`space-lookup.ts`), reads the body against
 * the space (`document-parser.ts`, `search-request.ts`, `query-vectors.ts`), chooses the partitions (`routing.ts`,
 * pure), calls them (`scatter.ts` with `replica-choice.ts`), merges their answers (`merge.ts`, pure) and renders the
 * documents (`document-view.ts`). There is one service for each verb: upsert, query (with get), scroll, search, count, update, delete and the
 * index operations. Requests that concern metadata go to a master (`master-proxy.ts`).
 *
 * Invariants
 * - A batch with an invalid document changes nothing. In a valid batch, each document has its own result.
 * - A write that may have happened is never sent again, and is reported as unknown, not as failed.
 * - Equal requests to an unchanged space get equal answers: no result depends on which partition was faster.
 * - An answer to which some partitions did not contribute says so.
 */

import type {Config} from '../config/config.js'
import {stringifyJson} from '../entity/json.js'
import type {UnreachedServer} from '../entity/report.js'
import type {SelfReport} from '../entity/server.js'
import type {Env} from '../env/env.js'
import type {StartedWith} from '../env/process/own-process.js'
import {CodedError, toCodedError} from '../errors/coded-error.js'
import type {Keys} from '../meta/keys.js'
import {LeaseKeeper} from '../meta/lease-keeper.js'
import {LiveView} from '../meta/live-view.js'
import type {MetaStore, Operation} from '../meta/store.js'
import {RequestLog, slowMsDefault} from '../requests/request-log.js'
import type {RequestTracing} from '../requests/role-tracing.js'
import type {PsCaller} from '../rpc/ps-api.js'
import {unreachedServers} from '../rpc/unreached-servers.js'
import {CountService} from './count-service.js'
import {DeleteService} from './delete-service.js'
import {documentParsers} from './document-parser.js'
import {GetService} from './get-service.js'
import {IndexService} from './index-service.js'
import {LayoutChanges} from './layout-changes.js'
import {type HttpSend, MasterProxy} from './master-proxy.js'
import {MemoryGuard} from './memory-guard.js'
import {QueryService} from './query-service.js'
import {ReadWatermark} from './read-watermark.js'
import {ReplicaChoice, type ReplicaChoiceOptions} from './replica-choice.js'
import {RequestLimiter} from './request-limit.js'
import {Scatter} from './scatter.js'
import {ScrollService} from './scroll-service.js'
import {SearchService} from './search-service.js'
import {SlowLimits} from './slow-limits.js'
import {SpaceLookup} from './space-lookup.js'
import {UpdateService} from './update-service.js'
import {UpsertService} from './upsert-service.js'
import {ViewAccounts} from './view-accounts.js'

export interface RouterOptions extends SelfReport, Omit<ReplicaChoiceOptions, 'raftConsistent'> {
  readonly config: Pick<Config, 'global' | 'masters' | 'router'>
  readonly env: Env
  readonly store: MetaStore
  readonly keys: Keys
  readonly rpc: PsCaller
  readonly send: HttpSend
  /** Null if unknown. */
  readonly startedWith?: StartedWith | null
  /** Absent if no request is traced. */
  readonly tracing?: RequestTracing | undefined
}

const leaseSeconds = 10
const registerTimeoutMs = 10_000
const recordTimeoutMs = 2_000
/** The time between two rounds of asking the masters for admission. */
const registerAgainMs = 500

export class Router {
  readonly view: LiveView
  readonly accounts: ViewAccounts
  readonly spaces: SpaceLookup
  readonly layouts: LayoutChanges
  readonly upserts: UpsertService
  readonly queries: QueryService
  readonly scrolls: ScrollService
  readonly searches: SearchService
  readonly counts: CountService
  readonly updates: UpdateService
  readonly deletes: DeleteService
  readonly indexes: IndexService
  readonly limiter: RequestLimiter
  readonly memory: MemoryGuard
  readonly proxy: MasterProxy
  /** The requests for documents and indexes that run, and the slow ones. */
  readonly requests: RequestLog
  readonly unreachedServers: () => Promise<readonly UnreachedServer[]>
  #keeper: LeaseKeeper | null = null
  /** The key that tells of this router until it is stopped. */
  #startKey: string | null = null

  constructor(readonly options: RouterOptions) {
    const {config, env, store, keys, rpc, send} = options
    const {clock} = env
    const view = new LiveView(store, keys, env.log)
    const replicas = new ReplicaChoice(view, clock, {...options, raftConsistent: config.global.raft_consistent})
    const watermark = config.global.raft_consistent ? new ReadWatermark(view) : null
    const scatter = new Scatter({view, rpc, env, replicas, watermark})
    const spaces = new SpaceLookup(view, clock)
    this.view = view
    this.unreachedServers = () => unreachedServers(view, rpc, replicas)
    this.accounts = new ViewAccounts(view, clock)
    this.spaces = spaces
    const layouts = new LayoutChanges({view, clock})
    this.layouts = layouts
    const [parserOf, gets] = [documentParsers(env.random), new GetService(scatter)]
    const parts = {spaces, scatter, layouts, parserOf, gets, cluster: config.global.name, clock}
    this.upserts = new UpsertService(parts)
    this.updates = new UpdateService(parts)
    this.counts = new CountService(parts)
    this.queries = new QueryService(parts)
    this.scrolls = new ScrollService(parts)
    this.searches = new SearchService(parts)
    this.deletes = new DeleteService(parts)
    this.indexes = new IndexService(parts)
    this.limiter = new RequestLimiter(view, clock)
    this.memory = new MemoryGuard(view, clock, env.memory)
    this.proxy = new MasterProxy(config.masters, send, env)
    const limits = new SlowLimits(view, env)
    this.requests = new RequestLog({
      env,
      phases: ['receive', 'partitions', 'router'],
      tracing: options.tracing,
      slowMsOf: ({space}) => (space === null ? slowMsDefault : limits.of(space)),
      placeOf: ({space}) => {
        if (space === null) return {}
        const db = view.dbs.get(space.db_id)
        return {...(db === undefined ? {} : {db_name: db.name}), space_name: space.name}
      },
    })
  }

  /**
   * Resolves when requests can be served. Throws AUTHENTICATION_FAILED or CONFIG_ERROR if the masters refuse this
   * router.
   */
  async start(signal: AbortSignal): Promise<void> {
    const {config, env, store, keys, startedWith} = this.options
    const ip = await this.#admission(signal)
    const address = `${ip}:${config.router.port}`
    await this.view.start(signal)
    this.#keeper = new LeaseKeeper(store, env, {
      // Several routers may run on one machine.
      key: keys.router(address),
      value: address,
      ttlSeconds: leaseSeconds,
    })
    await this.#keeper.start(signal)
    this.#startKey = keys.startedRouter(address)
    const started = {...startedWith, sinceMs: env.clock.wallMs()}
    await this.#record({type: 'put', key: this.#startKey, value: stringifyJson(started)})
    env.log.info('router.started', {ip, spaces: this.view.spaces.size, revision: this.view.revision})
  }

  /** Null before the router is registered. */
  get registrationAgeMs(): number | null {
    return this.#keeper?.ageMs ?? null
  }

  /** Idempotent. The caller that opened the store and the rpc client closes them. */
  async stop(): Promise<void> {
    this.proxy.stop()
    const stopped: Operation | null = this.#startKey === null ? null : {type: 'delete', key: this.#startKey}
    this.#startKey = null
    await Promise.all([this.#keeper?.stop(), stopped === null ? null : this.#record(stopped)])
    await this.view.stop()
  }

  /** Failures are ignored: without the record, a crash of this router is only noticed until its lease ends. */
  async #record(operation: Operation): Promise<void> {
    const {env, store} = this.options
    await store.transact({then: [operation]}, {timeoutMs: recordTimeoutMs}).catch((thrown: unknown) => {
      env.log.debug('router.start.not_recorded', {error: toCodedError(thrown).message})
    })
  }

  /**
   * The address under which a master sees this router. While no master can be reached, it keeps trying until `signal`
   * ends it.
   */
  async #admission(signal: AbortSignal): Promise<string> {
    const {config, env, keys} = this.options
    const url = `/register_router?clusterName=${encodeURIComponent(keys.cluster)}`
    for (;;) {
      try {
        return String(await this.proxy.ask(url, config.global.signkey, registerTimeoutMs))
      } catch (thrown) {
        if (!(thrown instanceof CodedError) || !thrown.retryable) throw thrown
        env.log.warn('router.register.retry', {error: thrown.message})
        await env.clock.sleep(registerAgainMs, signal)
      }
    }
  }
}
