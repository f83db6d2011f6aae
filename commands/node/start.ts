import {availableParallelism} from 'node:os'
import type {
  Instead,
  ReadyNode,
  StartedNode,
  StartHooks,
  StartRequest,
} from '../../src/admin/topics/nodes/start-node.js'
import type {RestartedProcess} from '../../src/admin/topics/nodes/start-processes.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {startCommandOf, withoutFlags} from '../../src/cli/command/start-command.js'
import {StopSignals} from '../../src/cli/command/stop-signals.js'
import {duration, portFlag} from '../../src/cli/flags/value-flags.js'
import {notify} from '../../src/cli/output/output.js'
import {type Result, shown} from '../../src/cli/output/view.js'
import {string as stringArg} from '../../src/cli/parameters/args.js'
import {boolean, custom, integer, string} from '../../src/cli/parameters/flags.js'
import {integerIn} from '../../src/cli/parameters/integer-text.js'
import {findingLine, startedView, stepLine, waitLines} from '../../src/cli/views/node-view.js'
import {everyRole, type RoleName} from '../../src/config/key.js'
import type {ConfigFinding} from '../../src/config/loaded.js'
import {type StartPlace, serverData, serversMax, startData} from '../../src/config/own-servers.js'
import {type NodeId, namedNodeIdMax, nodeId} from '../../src/entity/ids.js'
import {sentence} from '../../src/entity/sentence.js'
import {writePrivately} from '../../src/env/files/private-file.js'
import {isDetached, requireStartable, startDetached, tellProgress} from '../../src/env/process/detached.js'
import {removeOwnPidFile} from '../../src/env/process/pid-file.js'
import {SystemdUnit, supervisionOf} from '../../src/env/process/systemd.js'
import {endWithStarter, workerNumber} from '../../src/env/process/worker-process.js'
import {misuse, refused, toCodedError} from '../../src/errors/coded-error.js'

type NodeStep = Parameters<typeof stepLine>[0]
type NodeWait = Parameters<typeof waitLines>[0]

const waitMsDefault = 60_000
/** A signal ends the process within 10 s. Each role has its own timeouts, which add up if etcd does not answer. */
const stopMsMax = 9_500
/** `EX_TEMPFAIL`. One of several processes is started again unless it ends with 0. */
const startAgainCode = 75

export default class NodeStart extends BaseCommand<typeof NodeStart> {
  static override summary = 'Start cluster roles and keep them running until stopped.'
  static override description =
    `Without --conf, starts a whole cluster on loopback with its data in ./vearch-data; no etcd is needed. With --ps 3 it has three partition servers, so spaces can have replicas. The additional servers use subdirectories (ps2, ps3) of the data directory and ports that are 10, 20 and so on higher.

One thread answers all requests of a process. --processes 4 starts four processes, each with a partition server and a router of its own, which use four cores; --processes auto starts one for each core. All routers share the configured port. Partition servers have the directories and ports that --ps gives them. A process that crashes is started again. Searches use all of them if their partitions or replicas are on several servers.

Progress is shown on stderr. When all roles are ready, their addresses are printed on stdout. SIGINT, SIGTERM or SIGHUP stops the node cleanly, a second SIGINT or SIGTERM immediately. With --detach the roles run in a background process.

A partition server keeps the node id of its data directory; a new server gets the next id. --node-id gives a new server a specific id; lower ids that are still free are skipped. It is refused if the data directory belongs to another node or if the id was ever assigned before, because the old server could come back and vote with the same id. If a server lost its data, start it without --node-id and give it the replicas of the old one with vearchctl node replace.`
  static override examples = [
    '<%= config.bin %> node start all',
    '<%= config.bin %> node start all --ps 3',
    '<%= config.bin %> node start ps --conf config.toml',
    '<%= config.bin %> node start ps --conf config.toml --preflight strict --detach --pid-file /run/ps.pid',
    '<%= config.bin %> node start ps --conf config.toml --node-id 7',
    '<%= config.bin %> node start master router --conf config.toml --master m2',
  ]
  static override args = {
    role: stringArg({
      description: 'roles to start; default: all',
      options: [...everyRole, 'all'],
      multiple: true,
    }),
  }
  static override flags = {
    master: string({description: '[[masters]] entry to start, if it cannot be found by address', helpValue: 'NAME'}),
    name: string({description: 'same as --master', helpValue: 'NAME', exclusive: ['master']}),
    'api-port': portFlag({description: 'HTTP port of the master'}),
    ps: integer({
      description: 'number of partition servers in this process',
      min: 1,
      max: serversMax,
      default: 1,
      helpValue: 'N',
    }),
    processes: custom<number>({
      description: 'number of processes, each with a partition server and a router; auto: one for each core',
      helpValue: 'N',
      exclusive: ['ps'],
      parse: async (text) =>
        text === 'auto'
          ? Math.min(availableParallelism(), serversMax)
          : integerIn(text, '--processes', {min: 1, max: serversMax}),
    })(),
    'data-dir': string({
      description: 'data directories, overriding the configuration; partitions are spread over them',
      multiple: true,
      multipleNonGreedy: true,
      helpValue: 'DIR',
    }),
    'node-id': integer({
      description: 'node id for a new partition server, higher than all assigned ids; default: the next one',
      min: 1,
      max: namedNodeIdMax,
      helpValue: 'N',
    }),
    'rpc-port': portFlag({
      description: 'RPC port of the partition server; ignored for a router',
    }),
    'raft-heartbeat-port': portFlag({description: 'raft heartbeat port of the partition server'}),
    'raft-replicate-port': portFlag({description: 'raft replication port of the partition server'}),
    resource: string({description: 'resource pool of the partition server', helpValue: 'NAME'}),
    private: boolean({description: 'reserve the partition server for databases that list it', allowNo: true}),
    zone: string({description: 'zone of this machine; default VEARCH_HOST_ZONE', helpValue: 'NAME'}),
    rack: string({description: 'rack of this machine; default VEARCH_HOST_RACK', helpValue: 'NAME'}),
    port: portFlag({description: 'HTTP port of the router'}),
    preflight: string({
      description: 'first check whether starting the partition server would delete data; strict: refuse if it would',
      options: ['warn', 'strict'],
    }),
    'pid-file': string({description: 'file that holds the process id while the process runs', helpValue: 'FILE'}),
    foreground: boolean({description: 'run in this process (the default)', exclusive: ['detach']}),
    detach: boolean({description: 'run in the background; the command returns when all roles are ready'}),
    wait: duration({description: 'with --detach: how long to wait for the start, default 1m', dependsOn: ['detach']}),
    'log-file': string({
      description: 'with --detach: file for the output of the process',
      helpValue: 'FILE',
      dependsOn: ['detach'],
    }),
  }

  #releasePidFile = () => {}

  async run() {
    this.refuseDryRun(sentence`vearchctl config lint and vearchctl node preflight check the file and the machine`)
    const roles = this.#roles()
    const who = {roles, nodeId: this.#namedId(roles), servers: this.#servers(roles)}
    if (this.flags.preflight !== undefined && roles.includes('ps')) await this.#preflight()
    if (this.flags.detach) return this.#startInBackground()
    const {tellFailure, tellReady} = await import('../../src/admin/topics/nodes/start-detached.js')
    try {
      const started = await this.#start(who)
      tellReady(process.env, started.node.ready)
      const unit = new SystemdUnit(this.env, process.env)
      unit.ready()
      return this.#serving(started, unit)
    } catch (thrown) {
      this.#releasePidFile()
      tellFailure(process.env, thrown)
      throw thrown
    }
  }

  async #start(who: Pick<StartRequest, 'roles' | 'nodeId' | 'servers'>) {
    const number = workerNumber(process.env)
    if (number !== null) endWithStarter()
    const signals = new StopSignals()
    const writePidFile = await this.#takePidFile()
    const request = {
      ...who,
      ...this.#startPlace(),
      process: number,
      masterName: this.flags.master ?? this.flags.name ?? null,
      instead: this.#instead(who.roles),
      logsToConsole: this.globals.debug,
      startedWith: {
        ...startCommandOf(
          this.argv,
          {roles: this.args.role ?? [], conf: this.globals.conf ?? null, isDetached: isDetached(process.env)},
          this.flags.processes,
        ),
        ...(await supervisionOf()),
        instance: Buffer.from(this.env.random.bytes(8)).toString('hex'),
        version: await this.commands.packageVersion(),
      },
      environment: this.#place(),
    }
    const translated = this.words.translate
    const hooks = {
      onFinding: (found: ConfigFinding) => this.#tell(findingLine(found, translated)),
      onStep: (step: NodeStep) => showProgress(stepLine({...step, role: `${step.role}${number ? number + 1 : ''}`})),
      onWait: (wait: NodeWait) => showProgress(waitLines(wait, this.words, translated)),
      onRestartAsked: async () => {
        // A supervisor may use another Node.js or another installation.
        if (number !== null || isDetached(process.env)) await requireStartable()
        signals.askForRestart()
      },
    }
    const node = await this.#startNode(request, hooks)
    signals.whenStarted()
    await writePidFile().catch(async (thrown: unknown) => {
      await node.stop()
      throw thrown
    })
    return {node, signals}
  }

  /**
   * Writes the pid file, and returns a function to call after the start. If the file names a running process, only that function
   * writes it: the process may be this same node, in which case the start fails.
   */
  async #takePidFile(): Promise<() => Promise<void>> {
    const file = this.flags['pid-file']
    if (file === undefined) return async () => {}
    const {signalProcess} = await import('../../src/env/process/process-info.js')
    const former = Number(await this.#pidIn(file))
    this.#releasePidFile = () => {
      process.off('exit', this.#releasePidFile)
      try {
        removeOwnPidFile(file)
      } catch (thrown) {
        notify(`warning: --pid-file was not removed: ${toCodedError(thrown).detail}`)
      }
    }
    process.on('exit', this.#releasePidFile)
    const write = () => writePrivately(file, `${process.pid}\n`)
    const isTaken = former !== process.pid && signalProcess(former, 0)
    if (!isTaken) await write()
    return async () => {
      // A concurrent start that failed may have overwritten or removed the file.
      await write()
      if (isTaken) await this.#warnOfOtherServer(former)
    }
  }

  /** Returns the text of the file; null if it does not exist. Errors: GUARD_FAILED if it is another kind of file. */
  async #pidIn(file: string): Promise<string | null> {
    const bytes = await this.env.disk.readFile(file)
    const text = bytes === null ? null : Buffer.from(bytes).toString()
    // A crash of the machine may leave zeros.
    if (text === null || /^[\s\0]*\d*\s*$/.test(text)) return text
    throw refused(sentence`${file} contains something other than a process id`, sentence`choose another --pid-file`)
  }

  async #warnOfOtherServer(pid: number): Promise<void> {
    const {directoriesOf} = await import('../../src/env/process/directory-lock.js')
    if ((await directoriesOf(pid)).length === 0) return
    this.#tell(`warning: --pid-file no longer names process ${pid}, another server that still runs`)
  }

  async #startNode(request: StartRequest, hooks: StartHooks): Promise<StartedNode> {
    // The words of one of several processes still have their number, because they start the whole node again.
    const count = workerNumber(process.env) === null ? (this.flags.processes ?? 1) : 1
    if (count === 1) {
      const {startRoles} = await import('../../src/admin/topics/nodes/start-node.js')
      return startRoles(this.env, request, hooks)
    }
    const {startProcesses} = await import('../../src/admin/topics/nodes/start-processes.js')
    const onRestart = ({number, end, pauseMs}: RestartedProcess) =>
      notify(`process ${number + 1} ended: ${end}; it is started again in ${pauseMs / 1_000} s`)
    const words = this.#wordsWithout('pid-file', 'preflight')
    return startProcesses(this.env, {node: request, words, count}, {...hooks, onRestart})
  }

  /** What each of several processes would repeat is left to the one that started them. */
  #tell(line: string): void {
    if (workerNumber(process.env) === null) showProgress(line)
  }

  /** The words that start this node, without some flags with a value and without those of a start in the background. */
  #wordsWithout(...valued: readonly string[]): readonly string[] {
    const without = {switches: ['detach'], valued: ['wait', 'log-file', ...valued]}
    return ['node', 'start', ...withoutFlags(this.argv, without)]
  }

  #serving({node, signals}: {node: StartedNode; signals: StopSignals}, unit: SystemdUnit): Result<ReadyNode> {
    const afterwards = async () => {
      const end = await Promise.race([signals.first, node.failed])
      unit.stopping()
      this.#tell(typeof end === 'string' ? `${end}: stopping` : `stopping: ${end.message}`)
      const hasDeadline = typeof end === 'string' && !signals.isRestart
      const stopped = node.stop().then(() => 'stopped' as const)
      const outcome = await (hasDeadline ? Promise.race([stopped, this.#stopDeadline()]) : stopped)
      this.#releasePidFile()
      if (outcome === 'stopped' && typeof end === 'string') this.#tell('stopped')
      // Only now may a signal end the process.
      signals.release()
      if (typeof end !== 'string') throw end
      if (outcome === 'late') {
        this.#tell('stopped immediately, because the orderly stop took too long; acknowledged writes are on disk')
        process.exit(0)
      }
      if (signals.isRestart) this.#startAgain()
    }
    return {...readyResult(node.ready), afterwards}
  }

  /** Unlike `sleep`, this does not keep the process alive. */
  #stopDeadline(): Promise<'late'> {
    return new Promise((resolve) => this.env.clock.after(stopMsMax, () => resolve('late')))
  }

  /** The program is loaded anew, so this also upgrades the node. A process in the foreground is left to its supervisor. */
  #startAgain(): void {
    if (workerNumber(process.env) !== null) process.exit(startAgainCode)
    if (isDetached(process.env)) startDetached(['node', 'start', ...this.argv], process.stderr.fd).leave()
  }

  async #startInBackground(): Promise<Result<ReadyNode>> {
    const {startInBackground} = await import('../../src/admin/topics/nodes/start-detached.js')
    const request = {
      words: this.#wordsWithout('preflight'),
      output: this.flags['log-file'] ?? null,
      waitMs: this.flags.wait ?? (this.typedFlags.has('timeout') ? this.globals.timeout : null) ?? waitMsDefault,
      onProgress: notify,
    }
    const ready = await startInBackground<ReadyNode>(this.env, request, this.interrupt)
    return readyResult(ready)
  }

  /** Errors: GUARD_FAILED if `--preflight strict` is set and the start would delete data; errors of reading the cluster. */
  async #preflight(): Promise<void> {
    const [{collectSnapshot}, {preflight}] = await Promise.all([
      import('../../src/admin/snapshot/collect-snapshot.js'),
      import('../../src/admin/topics/nodes/preflight.js'),
    ])
    const directories = startData(await this.session.config(), this.#startPlace())
    const dataDirectories = Array.from({length: this.flags.processes ?? this.flags.ps}, (_, at) =>
      serverData(directories, at),
    )
    const lines = preflight(await collectSnapshot(this.session, {dataDirectories}))
    // the session's deadline is for reading the cluster, not for starting the node
    this.session.end()
    for (const {check, verdict, detail} of lines) notify(`preflight: ${check} ${verdict}: ${detail}`)
    const against = lines.filter(({verdict}) => verdict === 'harm' || verdict === 'refused')
    if (against.length === 0 || this.flags.preflight === 'warn') return
    throw refused(
      against.map(({detail}) => detail).join('; '),
      'nothing was started; to start anyway, use --preflight warn',
    )
  }

  #startPlace(): StartPlace {
    return {conf: this.globals.conf ?? null, dataDirectories: this.flags['data-dir'] ?? null}
  }

  #roles(): readonly RoleName[] {
    const asked = this.args.role ?? []
    return asked.length === 0 || asked.includes('all') ? everyRole : everyRole.filter((role) => asked.includes(role))
  }

  /** Errors: USAGE. */
  #namedId(roles: readonly RoleName[]): NodeId | null {
    const id = this.flags['node-id']
    if (id === undefined) return null
    for (const flag of ['ps', 'processes'] as const) {
      if ((this.flags[flag] ?? 1) > 1)
        throw misuse(`--node-id works for a single partition server, but --${flag} starts several`)
    }
    if (roles.includes('ps')) return nodeId(id)
    throw misuse('--node-id needs the role ps')
  }

  /** Errors: USAGE. */
  #servers(roles: readonly RoleName[]): number {
    const {ps: servers, processes = 1} = this.flags
    if (processes > 1 && !roles.includes('ps') && !roles.includes('router'))
      throw misuse('--processes needs the role ps or router')
    if (servers === 1 || roles.includes('ps')) return servers
    throw misuse('--ps needs the role ps')
  }

  #instead(roles: readonly RoleName[]): Instead {
    const {port: routerPort, resource, private: isPrivate, ...flags} = this.flags
    const defined = <T extends object>(fields: T) =>
      Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined))
    return {
      ps: defined({
        rpc_port: flags['rpc-port'],
        raft_heartbeat_port: flags['raft-heartbeat-port'],
        raft_replicate_port: flags['raft-replicate-port'],
        private: isPrivate,
      }),
      router: defined({port: routerPort, rpc_port: roles.includes('ps') ? undefined : flags['rpc-port']}),
      master: defined({api_port: flags['api-port']}),
      global: defined({resource_name: resource}),
    }
  }

  #place() {
    const {zone = this.environment.VEARCH_HOST_ZONE, rack = this.environment.VEARCH_HOST_RACK} = this.flags
    return {...this.environment, VEARCH_HOST_ZONE: zone, VEARCH_HOST_RACK: rack}
  }
}

/** The node serves in spite of its warnings, so systemd must not see its end as a failure. */
function readyResult({warnings = [], ...ready}: ReadyNode): Result<ReadyNode> {
  return {...shown({rows: [ready], source: null, warnings}, startedView), exit: 'ok'}
}

/** A process in the background has no terminal, so the command that started it shows the lines. */
function showProgress(lines: string): void {
  notify(lines)
  tellProgress(process.env, lines)
}
