/** The three roles on a simulated host. `src/node/roles.ts` does the same for real processes. */
import {continueRestart} from '../../src/admin/topics/restart/restart-move.js'
import type {Config} from '../../src/config/config.js'
import type {NodeId} from '../../src/entity/ids.js'
import type {BuildVersion} from '../../src/entity/server.js'
import type {Env} from '../../src/env/env.js'
import {OwnProcess, type StartedWith} from '../../src/env/process/own-process.js'
import type {App} from '../../src/http/app.js'
import type {RouteSpec} from '../../src/http/route.js'
import {masterApp, masterRoutes} from '../../src/http/routes/master.js'
import {routerApp, routerRoutes} from '../../src/http/routes/router.js'
import {Master} from '../../src/master/master.js'
import type {Keys} from '../../src/meta/keys.js'
import {MetaRepository} from '../../src/meta/repository.js'
import type {MetaStore} from '../../src/meta/store.js'
import {watchRestartRequest} from '../../src/node/restart-request.js'
import {PartitionServer} from '../../src/ps/partition-server.js'
import {Router} from '../../src/router/router.js'
import {RpcClient} from '../../src/rpc/client.js'
import {simulatedEngines} from './engine.js'
import type {SimHost} from './host.js'
import type {HttpClient} from './http-client.js'
import {HttpHandler} from './http-handler.js'
import {snapshotTaker} from './operator.js'

export interface RoleParts {
  readonly host: SimHost
  readonly env: Env
  readonly config: Config
  readonly store: MetaStore
  readonly keys: Keys
  readonly http: HttpClient
  /** The size of the files of the shared log. */
  readonly segmentBytes: number
  /** As in `RunConfig`. */
  readonly engineMsMax: number
  /** Null unless the run has rolling restarts. */
  readonly restarts: {readonly startedWith: StartedWith; onAsked(): void} | null
  /** Ends the process after an error from which it cannot recover. */
  readonly fail: (error: Error) => void
}

export class Role {
  /** Null while the role does not listen. */
  httpHandler: HttpHandler | null = null
  readonly #stopping = new AbortController()

  constructor(
    private readonly parts: RoleParts,
    private readonly lifecycle: {start(signal: AbortSignal): Promise<void>; stop(): Promise<void>},
    private readonly routes: readonly RouteSpec[],
    private readonly createApp: (() => App) | null,
    readonly server: PartitionServer | null = null,
  ) {}

  get node(): NodeId | null {
    return this.server?.nodeId ?? null
  }

  async start(): Promise<void> {
    await this.lifecycle.start(new AbortController().signal)
    const app = this.parts.config.global.skip_auth ? null : (this.createApp?.() ?? null)
    // It never listens.
    app?.stalls.watch()
    this.#stopping.signal.addEventListener('abort', () => app?.stalls.stop())
    this.httpHandler = new HttpHandler(this.routes, this.parts.env.clock, app)
    const {restarts, store, keys, env} = this.parts
    if (restarts === null) return
    const {instance = ''} = restarts.startedWith
    void watchRestartRequest({store, keys, log: env.log}, instance, this.#stopping.signal, restarts.onAsked)
  }

  async stop(): Promise<void> {
    this.httpHandler = null
    this.#stopping.abort()
    await this.lifecycle.stop()
    await this.parts.store.close()
  }
}

const version: BuildVersion = {build_version: 'simulated', build_time: '', commit_id: ''}

export function masterRole(parts: RoleParts): Role {
  const {env, store, keys, config, host, http, restarts} = parts
  const self = config.masters.find(({address}) => address === host.ip)
  if (self === undefined) throw new Error(`no master is configured at ${host.ip}`)
  const rpc = new RpcClient(env, {cluster: keys.cluster, authKey: config.global.signkey})
  const snapshot = restarts && snapshotTaker({...env, http, config, store}, env.random)
  const restarting = snapshot && {
    startedWith: restarts.startedWith,
    continueRestart: async (signal: AbortSignal) => continueRestart(store, await snapshot(signal), signal),
  }
  const master = new Master({...env, store, keys, ps: rpc, config, self, version, ...restarting})
  const stop = async () => {
    await master.stop()
    await rpc.stop()
  }
  return new Role(parts, {start: (signal) => master.start(signal), stop}, masterRoutes(master), () => masterApp(master))
}

export function routerRole(parts: RoleParts): Role {
  const {env, store, keys, config, http} = parts
  const rpc = new RpcClient(env, {
    cluster: keys.cluster,
    authKey: config.global.signkey,
    inFlightMax: config.router.concurrent_num,
  })
  const startedWith = parts.restarts?.startedWith ?? null
  const router = new Router({config, env, store, keys, rpc, send: http.send, version, hostZone: '', startedWith})
  const stop = async () => {
    await router.stop()
    await rpc.stop()
  }
  return new Role(parts, {start: (signal) => router.start(signal), stop}, routerRoutes(router), () => routerApp(router))
}

export function serverRole(parts: RoleParts): Role {
  const {env, config, store, keys, http, host, segmentBytes, engineMsMax, restarts, fail} = parts
  const openEngine = simulatedEngines(env, {
    waitMsMax: engineMsMax,
    // A tenth of the delay of an apply, which may have many writes.
    writeWaitMs: () => host.slowApplyUs / 10_000,
    failsCheckpoints: () => host.checkpointFaults > 0,
    mayWrite: () => host.mayWriteEngines,
    endProcess: fail,
  })
  const server = new PartitionServer({
    env,
    config,
    repository: new MetaRepository(store, keys),
    post: http.post,
    version,
    host: {},
    listenHost: host.ip,
    process:
      restarts === null
        ? undefined
        : new OwnProcess({
            ...env,
            roles: ['ps'],
            startedWith: restarts.startedWith,
            log: {path: '', level: 'info'},
            logDirectory: '',
          }),
    openEngine,
    segmentBytes,
    onFatal: fail,
  })
  return new Role(parts, {start: () => server.start(), stop: () => server.stop()}, [], null, server)
}
