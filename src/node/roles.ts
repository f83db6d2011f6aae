/** Creates each role with its dependencies and adds it to the stack. Each function returns the address of its role. */
import {readFileSync} from 'node:fs'
import {join} from 'node:path'
import type {Config, MasterConfig} from '../config/config.js'
import {zvecReader} from '../conversion/zvec-reader.js'
import type {OpenReplicaEngine} from '../engine/engine.js'
import type {NodeId} from '../entity/ids.js'
import type {BuildVersion} from '../entity/server.js'
import type {Env} from '../env/env.js'
import type {NodeRequest} from '../env/net/node-request.js'
import type {Tls} from '../env/net/tls.js'
import type {OwnProcess} from '../env/process/own-process.js'
import {packageRoot} from '../env/process/package-root.js'
import type {AcceptedConnection} from '../env/process/worker-process.js'
import {type CodedError, toCodedError} from '../errors/coded-error.js'
import {closeApp, listen} from '../http/app.js'
import {GivenConnections} from '../http/given-connections.js'
import type {Console} from '../http/routes/console.js'
import {masterApp} from '../http/routes/master.js'
import {routerApp} from '../http/routes/router.js'
import {Master} from '../master/master.js'
import {askRouter} from '../master/servers/ask-router.js'
import type {ContinueRestart} from '../master/tasks/restart-rounds.js'
import type {Keys} from '../meta/keys.js'
import {MetaRepository} from '../meta/repository.js'
import type {MetaStore} from '../meta/store.js'
import {PartitionServer} from '../ps/partition-server.js'
import {MachineStats} from '../ps/server/server-stats.js'
import {httpSend} from '../router/http-send.js'
import {Router} from '../router/router.js'
import type {RpcClient} from '../rpc/client.js'
import type {DirectCalls} from '../rpc/direct-calls.js'
import {allowedSites} from './allowed-sites.js'
import type {Environment} from './etcd-binary.js'
import {httpPost} from './http-post.js'
import {listenHost} from './listen-host.js'
import type {Monitoring} from './monitoring.js'
import type {NodeTracing} from './node-tracing.js'
import {accountMetrics, masterMetrics, protectionMetrics, routerMetrics, serverMetrics} from './role-metrics.js'
import type {NodeStep, StartStack} from './start-stack.js'

export interface NodeParts {
  readonly config: Config
  readonly env: Env
  readonly process: OwnProcess | undefined
  readonly environment: Environment
  readonly store: MetaStore
  readonly keys: Keys
  readonly rpc: RpcClient
  /** As `rpc`, but for the partition servers of this process without the way over the network. */
  readonly direct: DirectCalls
  /** Used for all connections between nodes. */
  readonly tls: Tls | undefined
  /** Used by masters and routers if they serve HTTPS. */
  readonly httpTls: Tls | undefined
  /** Sends HTTP requests to masters and routers. */
  readonly request: NodeRequest
  readonly stack: StartStack
  readonly monitoring: Monitoring
  /** Null if no request is traced. */
  readonly tracing: NodeTracing | null
  /** Called when the process cannot continue. */
  readonly fail: (error: CodedError) => void
}

export async function startMaster(
  parts: NodeParts,
  self: MasterConfig,
  continueRestart?: ContinueRestart,
): Promise<string> {
  const {config, env, store, keys, rpc, stack, monitoring, request, httpTls} = parts
  const startedWith = parts.process?.startedWith ?? null
  const asked = askRouter(request)
  const master = new Master({
    ...env,
    store,
    keys,
    ps: rpc,
    config,
    self,
    startedWith,
    version,
    askRouter: asked,
    certificate: certificateToReport(parts, !config.global.self_manage_etcd),
    continueRestart,
  })
  const app = masterApp(master, {tls: httpTls?.listenHttp, sites: allowedSites(config), process: parts.process})
  monitoring.watch(app, 'master')
  monitoring.metrics.addSource(masterMetrics(master, env.clock))
  monitoring.metrics.addSource(accountMetrics(master))
  if (!config.global.self_manage_etcd) monitoring.metrics.addSource(protectionMetrics(store, config))
  const host = listenHost(config)
  await stack.begin('master', 'start', {
    start: async () => {
      await master.start(stack.signal)
      const name = `${self.name} of cluster ${config.global.name}`
      const {refusal, notice} = master
      if (refusal !== null) return `${name}; it cannot change anything yet: ${refusal.hint ?? refusal.detail}`
      return notice === null ? name : `${name}; ${notice}`
    },
    stop: () => master.stop(),
  })
  await stack.begin('master', 'http', {
    start: async () => `listening on ${host}:${await listen(app, {host, port: self.api_port})}`,
    stop: () => closeApp(app),
  })
  return `master ${httpTls === undefined ? 'http' : 'https'}://${self.address}:${self.api_port}`
}

/** Without HTTPS, a role still needs its certificate to call partition servers with `mutual`, or for its etcd. */
function certificateToReport({config, tls, httpTls}: NodeParts, runsEtcd: boolean) {
  if (tls === undefined || httpTls !== undefined || !(runsEtcd || config.tls?.mutual)) return undefined
  return () => ({name: tls.expiry().name, expires_at_ms: tls.expiry().expiresAtMs})
}

export interface Engines {
  readonly openEngine: OpenReplicaEngine
  readonly threadsLost: () => number
}

export interface ServerStart extends Engines {
  readonly nodeId?: NodeId
  /** The name of the server in its start steps, because a node may run several. */
  readonly role: string
  readonly onStep: (step: NodeStep) => void
}

export async function startPartitionServer(
  parts: NodeParts,
  {nodeId: namedId, role, openEngine, threadsLost, onStep}: ServerStart,
): Promise<string> {
  const {config, env, process, environment, store, keys, direct, tls, stack, monitoring, tracing, request, fail} = parts
  const repository = new MetaRepository(store, keys)
  const server = new PartitionServer({
    env,
    config,
    repository,
    post: httpPost(request),
    version,
    host: hostLabels(environment),
    listenHost: listenHost(config),
    tls,
    process,
    openEngine,
    threadsLost,
    oldEngine: zvecReader(env.clock),
    namedId,
    onFatal: (error) => fail(toCodedError(error)),
    onStep: ({name, ...step}) => onStep({role, step: name, ...step}),
    onCall: (call) => monitoring.callEnded(server.nodeId, call),
    tracing: tracing?.server,
  })
  monitoring.metrics.addSource(serverMetrics(server, new MachineStats(env, config.global.data), repository))
  await stack.begin(role, 'ready', {
    start: async () => {
      await server.start()
      if (server.calls !== null) direct.servers.push(server.calls)
      return `node ${server.nodeId}`
    },
    stop: () => server.stop(),
  })
  return `ps ${server.nodeId} on ${listenHost(config)}:${server.port}`
}

/** A port at which another process accepts the connections for several routers. */
export interface SharedPort {
  readonly port: number
  onConnection(accept: (connection: AcceptedConnection) => void): void
}

export async function startRouter(parts: NodeParts, console: Console | null, shared?: SharedPort): Promise<string[]> {
  const {config, env, environment, store, keys, direct, stack, monitoring, tracing, request, httpTls} = parts
  const hostZone = environment.VEARCH_HOST_ZONE ?? ''
  const send = httpSend(request)
  const router = new Router({
    ...{config, env, store, keys, rpc: direct, send, version, hostZone, ownServers: direct.servers},
    startedWith: parts.process?.startedWith ?? null,
    tracing: tracing?.router,
    certificate: certificateToReport(parts, false),
  })
  const app = routerApp(router, {
    console,
    tls: httpTls?.listenHttp,
    sites: allowedSites(config),
    process: parts.process,
  })
  monitoring.watch(app, 'router')
  monitoring.metrics.addSource(routerMetrics(router))
  const host = listenHost(config)
  await stack.begin('router', 'start', {
    start: async () => {
      await router.start(stack.signal)
      return `read the metadata of cluster ${config.global.name}, revision ${router.view.revision}`
    },
    stop: () => router.stop(),
  })
  await stack.begin('router', 'http', {
    start: async () => `listening on ${host}:${await listen(app, {host, port: config.router.port})}`,
    stop: () => closeApp(app),
  })
  if (shared !== undefined) {
    const given = new GivenConnections(app)
    shared.onConnection(given.accept)
    stack.push('shared port', () => given.close())
  }
  const port = shared?.port ?? config.router.port
  const url = `${httpTls === undefined ? 'http' : 'https'}://${host === '0.0.0.0' ? 'localhost' : host}:${port}`
  return [`router ${url}`, ...(console !== null && config.router.ui ? [`page ${url}/ui`] : [])]
}

function hostLabels({VEARCH_HOST_IP, VEARCH_HOST_RACK, VEARCH_HOST_ZONE}: Environment) {
  return {
    ...(VEARCH_HOST_IP ? {host_ip: VEARCH_HOST_IP} : {}),
    ...(VEARCH_HOST_RACK ? {host_rack: VEARCH_HOST_RACK} : {}),
    ...(VEARCH_HOST_ZONE ? {host_zone: VEARCH_HOST_ZONE} : {}),
  }
}

export const version: BuildVersion = {
  build_version: (JSON.parse(readFileSync(join(packageRoot, 'package.json'), 'utf8')) as {version: string}).version,
  build_time: '',
  commit_id: '',
}
