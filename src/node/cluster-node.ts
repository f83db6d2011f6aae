/**
 * The composition root: it starts the roles that the configuration describes, and stops them.
 *
 * Every long-lived object of a process is created here and passed to its users.
 *
 * The order of the start is metadata, master, partition server, router, so that each role finds what it depends on. The
 * order of the stop is the reverse. If a start fails, everything that was started is stopped before the error is
 * reported. The roles of a process share the metadata store and the rpc client, and are independent of each other
 * otherwise.
 *
 * Reading order: this file, `metadata-choice.ts` and `metadata.ts` (where the metadata lives), `own-master.ts`,
 * `start-stack.ts`, `roles.ts` (the dependencies of each role).
 */
import {collectorUrl} from '../config/collector-url.js'
import type {Config} from '../config/config.js'
import type {RoleName} from '../config/key.js'
import {serverConfig} from '../config/own-servers.js'
import type {NodeId} from '../entity/ids.js'
import type {Env} from '../env/env.js'
import {nodeRequest} from '../env/net/node-request.js'
import {readKernels} from '../env/process/kernel-module.js'
import {MemoryRelease} from '../env/process/memory-release.js'
import type {OwnProcess} from '../env/process/own-process.js'
import {shortenTimeSlice} from '../env/process/time-slice.js'
import {tuneV8ForServing} from '../env/process/v8-settings.js'
import type {CodedError} from '../errors/coded-error.js'
import type {Console} from '../http/routes/console.js'
import {Keys} from '../meta/keys.js'
import {assertPortsFree} from '../ps/server/ports.js'
import {RpcClient} from '../rpc/client.js'
import {DirectCalls} from '../rpc/direct-calls.js'
import {listenHost} from './listen-host.js'
import {openMetadata} from './metadata.js'
import {Monitoring} from './monitoring.js'
import {httpPorts} from './node-ports.js'
import {nodeTls} from './node-tls.js'
import type {NodeTracing} from './node-tracing.js'
import {ownMaster} from './own-master.js'
import {watchRestartRequest} from './restart-request.js'
import {engineMetrics, tlsMetrics} from './role-metrics.js'
import {
  type Engines,
  type NodeParts,
  type SharedPort,
  startMaster,
  startPartitionServer,
  startRouter,
  version,
} from './roles.js'
import {type NodeStep, StartStack} from './start-stack.js'
import {type NodeWait, StartWaits} from './start-waits.js'
import {renewTls} from './tls-renewal.js'

export type {NodeStep} from './start-stack.js'
export type {NodeWait} from './start-waits.js'

export interface NodeOptions {
  readonly config: Config
  /** False for the embedded default, which never looks for an etcd. */
  readonly hasConfigFile: boolean
  /** At least one. */
  readonly roles: readonly RoleName[]
  /** The name of this process's `[[masters]]` entry. By default, it is the first entry with an address of this host. */
  readonly masterName?: string
  /** The id of a new partition server; the next free id if absent. */
  readonly nodeId?: NodeId
  /** The number of partition servers, if the node has that role; 1 if absent. */
  readonly servers?: number
  /** Absent if the router has only its own port. */
  readonly shared?: SharedPort
  readonly env: Env
  /** Present if the whole process is this node. The process can then be operated from other machines. */
  readonly process?: OwnProcess
  readonly environment: Readonly<Record<string, string | undefined>>
  /** Makes the web page of the router; without it, there is none. */
  readonly console?: (parts: NodeParts) => Console
  /** Makes the move of a rolling restart that is due; without it, the master continues none. */
  readonly continueRestart?: (parts: NodeParts, signal: AbortSignal) => Promise<void>
  readonly onStep: (step: NodeStep) => void
  /** Called when a rolling restart asks for this process. */
  readonly onRestartAsked?: () => void | Promise<void>
  /** Called every few seconds while the start waits for other nodes or for etcd. */
  readonly onWait?: (wait: NodeWait) => void
}

export interface RunningNode {
  /** The addresses of the roles and of the web page, as text for users: `router http://127.0.0.1:9001`. */
  readonly addresses: readonly string[]
  /**
   * Resolves if the node cannot continue, because its etcd gave up or its log cannot be written. The caller then stops
   * it.
   */
  readonly failed: Promise<CodedError>
  /** Transfers leadership, completes work under way, and closes everything. Idempotent. */
  stop(): Promise<void>
}

/** Throws the error of the role that did not start. Each error has its own exit code. */
export async function startNode(given: NodeOptions): Promise<RunningNode> {
  const waits = new StartWaits(given.env.clock, given.onWait ?? (() => {}))
  const onStep = (step: NodeStep) => {
    waits.over()
    given.onStep(step)
  }
  const options = {...given, onStep, env: {...given.env, log: waits.reading(given.env.log)}}
  const {config, env, roles, masterName, environment, process, servers = 1} = options
  const stack = new StartStack(env, onStep)
  const {promise: failed, resolve: fail} = Promise.withResolvers<CodedError>()
  try {
    const master = roles.includes('master') ? ownMaster(config, masterName) : null
    const tls = config.tls === null ? undefined : await nodeTls(env.disk, config.tls)
    if (tls !== undefined && config.tls !== null) {
      const renewing = renewTls(env, config.tls, tls, stack.signal)
      stack.push('tls', () => renewing)
    }
    await assertPortsFree(env.network, listenHost(config), httpPorts(config, roles, master))
    const monitoring = new Monitoring(env, config)
    if (tls !== undefined) monitoring.metrics.addSource(tlsMetrics(tls))
    await monitoring.start(roles, master)
    stack.push('monitoring', () => monitoring.stop())
    const store = await openMetadata(stack, {...options, master, fail})
    const {name: cluster, signkey: authKey} = config.global
    const rpc = new RpcClient(env, {cluster, authKey, inFlightMax: config.router.concurrent_num, tls: tls?.dial})
    const direct = new DirectCalls(env, rpc)
    const keys = new Keys(cluster)
    const httpTls = config.tls?.http === true ? tls : undefined
    const request = nodeRequest(httpTls?.dial ?? null)
    const tracing = await startTracing(env, config)
    if (tracing !== null) stack.push('tracer', () => tracing.stop())
    const parts: NodeParts = {
      ...{config, env, process, environment, store, keys, rpc, direct, tls, httpTls, request},
      ...{stack, monitoring, tracing, fail},
    }
    const addresses: string[] = []
    if (master !== null) addresses.push(await startMaster(parts, master, options.continueRestart?.bind(null, parts)))
    if (roles.includes('ps')) {
      const engines = await startEngines(parts)
      for (let at = 0; at < servers; at++) {
        // The servers of one process share a log file, so each entry has the number of its server.
        const ownEnv = servers === 1 ? env : {...env, log: env.log.child({server: at + 1})}
        const own = {...parts, config: serverConfig(config, at), env: ownEnv}
        addresses.push(await startPartitionServer(own, {...options, ...engines, role: at === 0 ? 'ps' : `ps${at + 1}`}))
      }
      stack.group('ps ready', servers)
    }
    if (roles.includes('router'))
      addresses.push(...(await startRouter(parts, options.console?.(parts) ?? null, options.shared)))
    if (process !== undefined) {
      tuneV8ForServing()
      shortenTimeSlice()
      readKernels()
      const release = new MemoryRelease(env)
      release.start()
      stack.push('memory', async () => release.stop())
    }
    const instance = process?.startedWith?.instance
    if (instance !== undefined && options.onRestartAsked !== undefined) {
      watchRestartRequest({store, keys, log: env.log}, instance, stack.signal, options.onRestartAsked).catch(
        (error: unknown) => env.log.warn('node.restart.unwatched', {error}),
      )
    }
    monitoring.isReady = true
    return {
      addresses,
      failed,
      stop: async () => {
        monitoring.isReady = false
        await stack.stop()
        await rpc.stop()
        await store.close()
      },
    }
  } catch (thrown) {
    await stack.stop()
    throw thrown
  } finally {
    waits.end()
  }
}

/** All partition servers of a process share one runtime. A process without them does not load the engine. */
async function startEngines({env, stack, monitoring}: NodeParts): Promise<Engines> {
  const [{ThreadedRuntime}, {segmentEngines}] = await Promise.all([
    import('../engine/runtime/threaded-runtime.js'),
    import('../engine/segment-engine.js'),
  ])
  const runtime = new ThreadedRuntime(env)
  stack.push('engines', () => runtime.stop())
  monitoring.metrics.addSource(engineMetrics(runtime))
  return {openEngine: segmentEngines(runtime), threadsLost: () => runtime.crashes}
}

/** A process that traces nothing does not load the tracer. */
async function startTracing(env: Env, config: Config): Promise<NodeTracing | null> {
  if (config.tracer === null || config.tracer.host === '') return null
  const url = collectorUrl(config.tracer.host)
  if (url === null) {
    env.log.warn('tracer.host.invalid', {host: config.tracer.host})
    return null
  }
  const {nodeTracing} = await import('./node-tracing.js')
  return nodeTracing(env, config, config.tracer, {url, version: version.build_version})
}
