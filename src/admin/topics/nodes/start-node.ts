/**
 * Starts roles in this process: reads the configuration, opens the node's log, and passes both to `startNode`, which
 * assembles the node.
 */
import {join, resolve} from 'node:path'
import type {Config, MasterConfig} from '../../../config/config.js'
import {embeddedConfig} from '../../../config/embedded.js'
import type {RoleName} from '../../../config/key.js'
import {lintConfig} from '../../../config/lint.js'
import {type ConfigFinding, type LoadedConfig, requireConfig} from '../../../config/loaded.js'
import {processConfig, type StartPlace, startData} from '../../../config/own-servers.js'
import type {NodeId} from '../../../entity/ids.js'
import {sentence, type Text} from '../../../entity/sentence.js'
import type {Env} from '../../../env/env.js'
import {failpointsFrom} from '../../../env/process/armed-failpoints.js'
import {assertOwnData, foreignFile} from '../../../env/process/data-owner.js'
import {holderOf} from '../../../env/process/directory-lock.js'
import {openLog} from '../../../env/process/log-file.js'
import {OwnProcess, type StartedWith} from '../../../env/process/own-process.js'
import {packageRoot} from '../../../env/process/package-root.js'
import {takeConnections} from '../../../env/process/worker-process.js'
import {CodedError, isError, misuse} from '../../../errors/coded-error.js'
import type {NodeStep, NodeWait} from '../../../node/cluster-node.js'
import {readConfig} from '../../session/config/read-config.js'
import {logStem} from './log-name.js'

export interface StartRequest extends StartPlace {
  /** In the order of `everyRole`. */
  readonly roles: readonly RoleName[]
  readonly masterName: string | null
  /** The id of a new partition server; null for the next free one. */
  readonly nodeId: NodeId | null
  /** The number of partition servers in this process. */
  readonly servers: number
  /** The number of this process, if the node has several (`start-processes.ts`). */
  readonly process: number | null
  /** Settings that replace those of the configuration. */
  readonly instead: Instead
  readonly logsToConsole: boolean
  /** For the advice that other commands give when the node is down. */
  readonly startedWith: StartedWith
  readonly environment: Readonly<Record<string, string | undefined>>
}

export interface Instead {
  readonly ps: Partial<Pick<Config['ps'], 'rpc_port' | 'raft_heartbeat_port' | 'raft_replicate_port' | 'private'>>
  readonly router: Partial<Pick<Config['router'], 'port' | 'rpc_port'>>
  /** Applies to the master that this process runs. */
  readonly master: Partial<Pick<MasterConfig, 'api_port'>>
  readonly global: Partial<Pick<Config['global'], 'resource_name'>>
}

export interface StartHooks {
  onFinding(finding: ConfigFinding): void
  onStep(step: NodeStep): void
  onWait(wait: NodeWait): void
  onRestartAsked(): Promise<void>
}

export interface ReadyNode {
  readonly pid: number
  readonly roles: readonly RoleName[]
  readonly addresses: readonly string[]
  readonly logFile: string
  readonly startMs: number
  /** What the operator may have to do, although the node has started. */
  readonly warnings?: readonly Text[]
}

export interface StartedNode {
  readonly ready: ReadyNode
  /** Resolves if the node cannot continue. It must still be stopped. */
  readonly failed: Promise<CodedError>
  /** Idempotent. */
  stop(): Promise<void>
}

/** The web page. */
const builtPage = join(packageRoot, 'dist', 'ui')

/** Errors: CONFIG_ERROR with every fault of the file, and those of the roles' starts. */
export async function startRoles(env: Env, request: StartRequest, hooks: StartHooks): Promise<StartedNode> {
  const startedAtMs = env.clock.nowMs()
  const warnings: Text[] = []
  const onStep = (step: NodeStep) => {
    hooks.onStep(step)
    if (step.warning !== undefined) warnings.push(step.warning)
  }
  // Only the first of several processes has the master.
  const roles = request.roles.filter((role) => role !== 'master' || !request.process)
  const {config: whole, loaded} = await effectiveConfig(env, request, hooks)
  const config = request.process === null ? whole : processConfig(whole, request.process)
  await assertOwnData(config.global.data, 'start')
  // The modules of a node are loaded only after the configuration has been found valid.
  const [{startNode}, {ClusterConsole}] = await Promise.all([
    import('../../../node/cluster-node.js'),
    import('../console/cluster-console.js'),
  ])
  const {log: directory, level, log_file_num: files, log_file_size: sizeMiB} = config.global
  await env.disk.makeDirectory(directory).catch(async (thrown) => Promise.reject((await foreignFile(thrown)) ?? thrown))
  // These differ between the processes of a machine, and stay the same over a restart.
  const names = {ps: config.ps.rpc_port, router: config.router.port, master: request.masterName}
  const role = (['ps', 'router', 'master'] as const).find((one) => roles.includes(one) && names[one] !== null)
  const ownLines = {stem: logStem(roles), writer: role && `${role}:${names[role]}`}
  const log = openLog({directory, ...ownLines, level, files, sizeMiB, toConsole: request.logsToConsole})
  try {
    const failpoints = failpointsFrom(request.environment, {...env, log})
    const node = await startNode({
      config,
      hasConfigFile: request.conf !== null,
      roles,
      ...(request.masterName === null ? {} : {masterName: request.masterName}),
      ...(request.nodeId === null ? {} : {nodeId: request.nodeId}),
      servers: request.servers,
      ...(request.process === null ? {} : {shared: {port: whole.router.port, onConnection: takeConnections}}),
      env: {...env, log, failpoints},
      process: new OwnProcess({
        roles,
        startedWith: request.startedWith,
        log,
        logDirectory: directory,
        ownLines,
        disk: env.disk,
        clock: env.clock,
      }),
      environment: request.environment,
      console: (parts) => new ClusterConsole(parts, builtPage, request.conf === null ? null : loaded),
      continueRestart: async (parts, signal) => {
        const [{continueRestart}, {snapshotInNode}] = await Promise.all([
          import('../restart/restart-move.js'),
          import('../../snapshot/node-snapshot.js'),
        ])
        await continueRestart(parts.store, await snapshotInNode(parts, null, signal), signal)
      },
      onStep,
      onWait: hooks.onWait,
      onRestartAsked: async () => {
        // With a file that has become invalid, the process would stop and not start again.
        requireConfig(await readConfig(env, request.conf))
        await hooks.onRestartAsked()
      },
    })
    const startMs = Math.round(env.clock.nowMs() - startedAtMs)
    return {
      ready: {pid: process.pid, roles, addresses: node.addresses, logFile: log.path, startMs, warnings},
      failed: node.failed,
      stop: () => node.stop().finally(() => log.close()),
    }
  } catch (thrown) {
    log.error('node.start.failed', {error: thrown})
    await log.close()
    throw (await runsAlready(thrown, config)) ?? (await foreignFile(thrown)) ?? thrown
  }
}

/** A server whose ports are taken by itself, because it runs already, needs another advice. */
async function runsAlready(thrown: unknown, {global}: Config): Promise<CodedError | null> {
  if (!isError(thrown, 'PORT_TAKEN')) return null
  const pid = await holderOf(global.data[0] ?? '')
  if (pid === null || pid === process.pid) return null
  return new CodedError('PORT_TAKEN', thrown.detail, {
    hint: sentence`it runs already, as process ${pid}; if that does not respond, end it and start again`,
    facts: {pid},
  })
}

/** Paths are made absolute, so that they do not depend on the working directory. */
export async function effectiveConfig(
  env: Env,
  request: StartRequest,
  hooks: Pick<StartHooks, 'onFinding'>,
): Promise<{readonly config: Config; readonly loaded: LoadedConfig}> {
  const {conf, dataDirectories, instead} = request
  const loaded = conf === null ? embeddedConfig(dataDirectories?.[0]) : await readConfig(env, conf)
  const config = requireConfig(loaded)
  // Without a file there is nothing that the operator could correct.
  for (const finding of conf === null ? [] : [...loaded.findings, ...lintConfig(loaded)]) {
    if (finding.severity === 'warning') hooks.onFinding(finding)
  }
  const inForce = {
    ...config,
    global: {
      ...config.global,
      ...instead.global,
      data: startData(config, request).map((path) => resolve(path)),
      log: resolve(config.global.log),
    },
    masters: mastersWith(config.masters, request),
    ps: {...config.ps, ...instead.ps},
    router: {...config.router, ...instead.router},
  }
  return {config: inForce, loaded}
}

/**
 * Applies the overrides to the list of masters, where the other roles of this process read them too. Errors: USAGE if
 * it is ambiguous which master is meant.
 */
function mastersWith(masters: readonly MasterConfig[], {instead, masterName}: StartRequest): readonly MasterConfig[] {
  if (Object.keys(instead.master).length === 0) return masters
  if (masters.length > 1 && masterName === null) {
    throw misuse('--api-port needs a single master, but the configuration has several', 'choose one with --name')
  }
  return masters.map((each) => (masters.length === 1 || each.name === masterName ? {...each, ...instead.master} : each))
}
