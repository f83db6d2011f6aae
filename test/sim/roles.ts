/** The three roles on a simulated host. `src/node/roles.ts` does the same for real processes. */
import type {Config} from '../../src/config/config.js'
import type {NodeId} from '../../src/entity/ids.js'
import type {BuildVersion} from '../../src/entity/server.js'
import type {Env} from '../../src/env/env.js'
import type {App} from '../../src/http/app.js'
import type {RouteSpec} from '../../src/http/route.js'
import {masterApp, masterRoutes} from '../../src/http/routes/master.js'
import {routerApp, routerRoutes} from '../../src/http/routes/router.js'
import {Master} from '../../src/master/master.js'
import type {Keys} from '../../src/meta/keys.js'
import {MetaRepository} from '../../src/meta/repository.js'
import type {MetaStore} from '../../src/meta/store.js'
import {PartitionServer} from '../../src/ps/partition-server.js'
import {Router} from '../../src/router/router.js'
import {RpcClient} from '../../src/rpc/client.js'
import {simulatedEngines} from './engine.js'
import type {SimHost} from './host.js'
import type {HttpClient} from './http-client.js'
import {HttpHandler} from './http-handler.js'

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
  /** Ends the process after an error from which it cannot recover. */
  readonly fail: (error: Error) => void
}

export class Role {
  /** Null while the role does not listen. */
  httpHandler: HttpHandler | null = null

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
    this.httpHandler = new HttpHandler(this.routes, this.parts.env.clock, app)
  }

  async stop(): Promise<void> {
    this.httpHandler = null
    await this.lifecycle.stop()
    await this.parts.store.close()
  }
}

const version: BuildVersion = {build_version: 'simulated', build_time: '', commit_id: ''}

export function masterRole(parts: RoleParts): Role {
  const {env, store, keys, config, host} = parts
  const self = config.masters.find(({address}) => address === host.ip)
  if (self === undefined) throw new Error(`no master is configured at ${host.ip}`)
  const rpc = new RpcClient(env, {cluster: keys.cluster, authKey: config.global.signkey})
  const master = new Master({...env, store, keys, ps: rpc, config, self, version})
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
  const router = new Router({config, env, store, keys, rpc, send: http.send, version, hostZone: ''})
  const stop = async () => {
    await router.stop()
    await rpc.stop()
  }
  return new Role(parts, {start: (signal) => router.start(signal), stop}, routerRoutes(router), () => routerApp(router))
}

export function serverRole(parts: RoleParts): Role {
  const {env, config, store, keys, http, host, segmentBytes, engineMsMax, fail} = parts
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
    openEngine,
    segmentBytes,
    onFatal: fail,
  })
  return new Role(parts, {start: () => server.start(), stop: () => server.stop()}, [], null, server)
}
