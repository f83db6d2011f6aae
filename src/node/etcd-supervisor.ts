/**
 * Runs an etcd member as a child process of the master. (Vearch's master embeds etcd.)
 *
 * Reading order: `etcd-spec.ts` (the settings), `etcd-binary.ts` (the program), `etcd-orphan.ts` (one etcd per
 * directory), this file.
 *
 * - `start()` resolves when the member has committed a write or refused it: it has a quorum and a working disk. A single
 *   member has 30 s for this. Several members wait for each other without a limit, and log that they wait. A full etcd
 *   refuses writes, and has to run all the same, because only then can its space be freed.
 * - Settings in the environment (`ETCD_…`) are kept from etcd: it refuses to start with one that is also on its command
 *   line, and would obey all others.
 * - A child that dies is restarted with back-off. If it dies three times in a row soon after its start, etcd cannot run,
 *   for example because of a damaged log or a wrong membership. The supervisor then gives up with etcd's last error
 *   message, and `failed` resolves.
 * - The child has its own process group. So Ctrl-C reaches only the parent, and the roles stop before their metadata.
 *   The child dies with the parent; if it survives, the next start ends it.
 * - The restart marker is written only after the member was healthy, so a first start that fails can be repeated.
 */

import {type ChildProcess, spawn} from 'node:child_process'
import {once} from 'node:events'
import {createServer} from 'node:net'
import {dirname, join} from 'node:path'
import {createInterface} from 'node:readline'
import {withoutUndefined} from '../entity/json.js'
import {sentence, type Text} from '../entity/sentence.js'
import {writeFileAtomic} from '../env/disk.js'
import type {Env} from '../env/env.js'
import {silentLog} from '../env/log.js'
import {addressIn, portState} from '../env/net/port-state.js'
import {childEnvironment} from '../env/process/child-environment.js'
import {CodedError, configError, dataCorrupt, toCodedError} from '../errors/coded-error.js'
import {etcdPage} from '../meta/etcd-quota.js'
import {EtcdStore, type EtcdTls} from '../meta/etcd-store.js'
import {diesWithParent, type Environment, etcdMissing, etcdVersion, findEtcd} from './etcd-binary.js'
import {endOrphan, writePidFile} from './etcd-orphan.js'
import {authorityOf, type EtcdSpec, etcdArguments, reachableHost, withoutEtcdSettings} from './etcd-spec.js'

const readyAloneMs = 30_000
/** When an etcd that waits for other members says so: early, and then regularly. */
const progress = {firstMs: 1_000, everyMs: 5_000}
const healthPollMs = 20
/**
 * After this time, a member that answers, but is not healthy, is asked to write. It may have an alarm, with which it
 * never becomes healthy.
 */
const unhealthyMs = 2_000
const peerTimeoutMs = 500
/** By the number of failed starts in a row. */
const restartBackoffMs = [200, 500, 1_000]
/** A child that ran for at least this time does not count as a failed start. */
const earlyMs = 2_000
const earlyDeathsMax = 3
/**
 * When several members stop at once or are cut off, a leader tries for 7 s to transfer its leadership. That is too long
 * for a master that has to end within 10 s. Killing etcd is safe, because its log has every write that it acknowledged.
 */
const stopGraceMs = 5_000
const lastLinesMax = 50

export class EtcdSupervisor {
  /** For clients: `host:port`. */
  readonly endpoint: string
  /** Resolves when the supervisor has given up after a successful start. */
  readonly failed: Promise<CodedError>
  wasStopped = false
  readonly #tls: EtcdTls | undefined
  readonly #failure = Promise.withResolvers<CodedError>()
  #child: ChildProcess | null = null
  #command: readonly string[] = []
  #earlyDeaths = 0
  readonly #lastLines: string[] = []
  #wasRemoved = false
  readonly #stopping = new AbortController()
  #watching: Promise<void> | null = null

  constructor(
    readonly spec: EtcdSpec,
    readonly env: Pick<Env, 'clock' | 'random' | 'disk' | 'log' | 'failpoints'>,
    readonly environment: Environment = process.env,
    /** For its own calls to a member that uses TLS. */
    tls?: EtcdTls,
  ) {
    // The child is this process's own, so a certificate for another address does not keep it from starting.
    this.#tls = tls && {...tls, verifiesHost: false, isOptional: false}
    this.endpoint = authorityOf(reachableHost(spec), spec.clientPort)
    this.failed = this.#failure.promise
  }

  /**
   * Throws ETCD_MISSING, PORT_TAKEN, DATA_DIR_LOCKED, DATA_DIR_UNWRITABLE, DATA_CORRUPT or CONFIG_ERROR. No process is
   * left then.
   */
  async start(): Promise<void> {
    if (this.#watching !== null) return
    const {spec, env} = this
    const binary = await findEtcd(this.environment, env.disk)
    if (binary === null) throw etcdMissing(this.environment)
    const version = await etcdVersion(binary)
    await endOrphan(env, spec)
    const wasHealthy = await this.#checkData()
    const member = join(spec.dataDir, 'member')
    const isNew = !(await env.disk.exists(member))
    await checkPort(spec, 'etcd_client_port', spec.clientPort)
    await checkPort(spec, 'etcd_peer_port', spec.peerPort)
    await env.disk.makeDirectory(dirname(spec.dataDir)).catch((cause: Error) => {
      throw new CodedError('DATA_DIR_UNWRITABLE', `${spec.dataDir}: ${cause.message}`, {cause})
    })
    const clusterState = wasHealthy ? 'existing' : spec.clusterState
    this.#command = [...(await diesWithParent()), binary, ...etcdArguments({...spec, clusterState}, version)]
    const startedAtMs = env.clock.nowMs()
    this.#stopping.signal.throwIfAborted()
    this.#watching = this.#keepRunning()
    try {
      await Promise.race([this.#ready(), this.failed.then((error) => Promise.reject(error))])
    } catch (thrown) {
      await this.#end()
      // A new member that was refused leaves an empty database without a log, which the next start would take for damage.
      if (isNew && !(await env.disk.exists(join(member, 'wal')))) await env.disk.remove(member)
      throw thrown
    }
    await writeFileAtomic(env.disk, spec.restartMarker, new Uint8Array())
    env.log.info('etcd.ready', {
      name: spec.name,
      endpoint: this.endpoint,
      ms: Math.round(env.clock.nowMs() - startedAtMs),
    })
  }

  async stop(): Promise<void> {
    this.wasStopped = true
    await this.#end()
  }

  async #end(): Promise<void> {
    this.#stopping.abort()
    const child = this.#child
    if (child !== null && isRunning(child)) {
      child.kill('SIGTERM')
      const killing = this.env.clock.after(stopGraceMs, () => child.kill('SIGKILL'))
      await exited(child)
      killing.cancel()
    }
    await this.#watching
    if (child !== null) await this.env.disk.remove(this.spec.pidFile)
  }

  /**
   * Whether this member was healthy before. If its metadata has disappeared, this throws, so that an empty store never
   * replaces it.
   */
  async #checkData(): Promise<boolean> {
    const {disk} = this.env
    const {dataDir, restartMarker} = this.spec
    const [wasHealthy, member, wal, snap] = await Promise.all(
      [
        restartMarker,
        join(dataDir, 'member'),
        join(dataDir, 'member', 'wal'),
        join(dataDir, 'member', 'snap', 'db'),
      ].map((path) => disk.exists(path)),
    )
    // Throws if the WAL is unreadable. Etcd would treat it as missing, and report only that it cannot join the cluster.
    if (wal) await disk.list(join(dataDir, 'member', 'wal'))
    if (snap && !wal)
      throw dataCorrupt(`${dataDir}/member contains a database, but its log (wal) is missing`, lostHint(restartMarker))
    if (wasHealthy && !member) {
      throw dataCorrupt(`${dataDir}/member is missing, although this master has run before`, lostHint(restartMarker))
    }
    return wasHealthy ?? false
  }

  async #keepRunning(): Promise<void> {
    const {clock, log} = this.env
    const {signal} = this.#stopping
    while (!signal.aborted) {
      const startedAtMs = clock.nowMs()
      const reason = await this.#runOnce()
      if (signal.aborted) return
      this.#earlyDeaths = clock.nowMs() - startedAtMs < earlyMs ? this.#earlyDeaths + 1 : 0
      log.error('etcd.exited', {name: this.spec.name, reason, lastWords: this.#lastMessage()})
      if (this.#earlyDeaths === earlyDeathsMax) {
        this.#failure.resolve(this.#gaveUp(reason))
        return
      }
      await clock.sleep(restartBackoffMs[this.#earlyDeaths] ?? 0, signal).catch(() => {})
    }
  }

  /** Runs the child until it ends, and returns how it ended. */
  async #runOnce(): Promise<string> {
    const {log, disk} = this.env
    const [command = '', ...args] = this.#command
    this.#lastLines.length = 0
    // A detached child has its own process group, which Ctrl-C in the terminal does not reach.
    const env = withoutEtcdSettings(childEnvironment())
    const child = spawn(command, args, {stdio: ['ignore', 'ignore', 'pipe'], detached: true, env})
    this.#child = child
    const ended = exited(child)
    createInterface({input: child.stderr}).on('line', (line) => {
      this.#wasRemoved ||= line.includes('data-dir used by this member must be removed')
      this.#lastLines.push(line)
      if (this.#lastLines.length > lastLinesMax) this.#lastLines.shift()
      const {level, message, fields} = parseLine(line)
      log[level]('etcd.log', {message, ...fields})
    })
    // On a full or read-only disk, etcd fails too, and its exit is what gets reported.
    const unwritten = (thrown: unknown) => log.warn('etcd.pid.failed', {error: String(thrown)})
    if (child.pid !== undefined) await writePidFile(disk, this.spec, child.pid).catch(unwritten)
    return ended
  }

  async #ready(): Promise<void> {
    const {clock, log} = this.env
    const {signal} = this.#stopping
    const {initialCluster, name} = this.spec
    const alone = initialCluster.length === 1
    const startedAtMs = clock.nowMs()
    let logAtMs = startedAtMs + (alone ? progress.everyMs : progress.firstMs)
    while (!(await this.#isReady(clock.nowMs() - startedAtMs))) {
      const now = clock.nowMs()
      if (alone && now - startedAtMs > readyAloneMs) {
        throw new CodedError(
          'META_UNREACHABLE',
          `etcd is not healthy after ${readyAloneMs / 1_000} s: ${this.#lastMessage()}`,
          {
            hint: 'check whether another etcd process uses the same data directory',
            facts: {lastLines: [...this.#lastLines]},
          },
        )
      }
      if (now > logAtMs) {
        logAtMs = now + progress.everyMs
        log.info('etcd.waiting', {
          name,
          seconds: Math.round((now - startedAtMs) / 1_000),
          members: initialCluster.length,
          reason: await this.#obstacle(),
        })
      }
      await clock.sleep(healthPollMs, signal)
    }
  }

  async #isReady(waitedMs: number): Promise<boolean> {
    const health = await this.#health()
    if (health === 'silent' || (health === 'unhealthy' && waitedMs < unhealthyMs)) return false
    return this.#canWrite()
  }

  /** What keeps the member from being ready, for operators. */
  async #obstacle(): Promise<Text> {
    const {initialCluster, name} = this.spec
    const others = initialCluster.filter((member) => member.name !== name)
    const answers = await Promise.all(others.map(({peerUrl}) => portState(addressIn(peerUrl), peerTimeoutMs)))
    const silent = others
      .filter((_, at) => answers[at] !== 'open')
      .map((member) => `${member.name} at ${member.peerUrl}`)
    if (silent.length > 0) return sentence`no response from the etcd of other masters: ${silent.join(', ')}`
    return sentence`etcd is not ready yet: ${this.#lastMessage()}`
  }

  /**
   * Whether a write is committed. It deletes a key that does not exist, so it changes nothing. Health alone is not
   * enough: a member that has just been healthy may have lost its leader, because the other members are starting too.
   */
  async #canWrite(): Promise<boolean> {
    const {user, password} = this.spec
    const store = new EtcdStore(
      {endpoints: [this.endpoint], ...withoutUndefined({tls: this.#tls, user, password})},
      // `#obstacle` has a better reason than the failed attempts of this store.
      {...this.env, log: silentLog},
    )
    try {
      await store.transact({then: [{type: 'delete', key: '/vearchctl/ready'}]}, {signal: this.#stopping.signal})
      return true
    } catch (thrown) {
      const {errorName} = toCodedError(thrown)
      // A refusal is an answer: this etcd requires credentials or is full, and its clients will get that error.
      if (errorName === 'META_REFUSED') return true
      if (errorName === 'META_UNREACHABLE') return false
      throw thrown
    } finally {
      await store.close()
    }
  }

  async #health(): Promise<'healthy' | 'unhealthy' | 'silent'> {
    const {signal} = this.#stopping
    const page = await etcdPage(this.endpoint, '/health', this.env.clock, {signal, tls: this.#tls})
    // 3.4 answers {"health":"true"}, later versions may add a reason.
    return page === null ? 'silent' : /"health":\s*"true"/.test(page) ? 'healthy' : 'unhealthy'
  }

  /** The last line that etcd logged as an error or, if there is none, its last line. */
  #lastMessage(): string {
    const lines = this.#lastLines.map(parseLine)
    const bad = lines.findLast(({level}) => level === 'error') ?? lines.at(-1)
    if (bad === undefined) return 'it logged nothing'
    const {error} = bad.fields
    return error === undefined ? bad.message : `${bad.message}: ${String(error)}`
  }

  #gaveUp(reason: string): CodedError {
    if (this.#wasRemoved) {
      return new CodedError('META_UNREACHABLE', sentence`this master was removed from the cluster`, {
        hint: sentence`to join again, start it with an empty data directory while the other masters run`,
      })
    }
    const lastWords = this.#lastMessage()
    if (lastWords.includes('has already been bootstrapped')) return lostMember(this.spec)
    const errorName = /crc mismatch|corrupt/i.test(lastWords) ? 'DATA_CORRUPT' : 'META_UNREACHABLE'
    return new CodedError(errorName, `etcd ${reason} ${earlyDeathsMax} times in a row: ${lastWords}`, {
      hint: 'for its last messages, search the log of this master for etcd.log',
      facts: {lastLines: [...this.#lastLines]},
    })
  }
}

export function lostMember({name}: EtcdSpec): CodedError {
  const detail = sentence`the other masters know this one as a member of etcd, but its data is gone`
  const hint = sentence`give it the name ${name} and its data directory back. If that is lost, run vearchctl master members remove ${name} and start it again; if the other masters are no majority, see vearchctl master etcd recover --help`
  return new CodedError('META_UNREACHABLE', detail, {hint})
}

function lostHint(restartMarker: string): string {
  return (
    'restore the directory. If other masters run with the metadata, you can instead remove this master from the cluster (vearchctl ' +
    'master members remove) and add it again with cluster_state = "existing"; if they are no majority, see vearchctl master etcd ' +
    'recover. If all masters lost it: stop the partition servers, ' +
    `delete ${restartMarker}, start the masters, run vearchctl meta restore BACKUP, and start the partition servers. Without a backup, start them all the same, and run vearchctl doctor`
  )
}

function isRunning(child: ChildProcess): boolean {
  return child.exitCode === null && child.signalCode === null && child.pid !== undefined
}

function exited(child: ChildProcess): Promise<string> {
  return new Promise((resolve) => {
    child.once('error', (error) => resolve(`could not be started (${error.message})`))
    child.once('exit', (code, signal) =>
      resolve(signal === null ? `exited with code ${code}` : `was killed by ${signal}`),
    )
  })
}

async function checkPort({name, bindHost}: EtcdSpec, key: string, port: number): Promise<void> {
  const server = createServer().listen(port, bindHost)
  await once(server, 'listening').catch(({code, message}: NodeJS.ErrnoException) => {
    const what = `${key} = ${port} of [[masters]] ${JSON.stringify(name)}`
    if (code !== 'EADDRINUSE') throw configError(`${what}: cannot listen on ${bindHost}: ${message}`)
    const hint = sentence`to find the process that uses it: ss -ltnp 'sport = :${port}'`
    throw new CodedError('PORT_TAKEN', sentence`${what} is already in use on ${bindHost}`, {hint, facts: {port, key}})
  })
  await once(server.close(), 'close')
}

type Level = 'debug' | 'info' | 'warn' | 'error'
const levels: Readonly<Record<string, Level>> = {
  debug: 'debug',
  info: 'debug',
  warn: 'warn',
  error: 'error',
  dpanic: 'error',
  panic: 'error',
  fatal: 'error',
}

/** A warning about etcd's default for its own accounts, which asks nothing of an operator. */
const atEveryStart = /^simple token is not cryptographically signed/

/** etcd logs one JSON object per line, but a panic is plain text. */
function parseLine(line: string): {level: Level; message: string; fields: Readonly<Record<string, unknown>>} {
  try {
    const {level, msg, ts: _, caller: __, ...fields}: Record<string, unknown> = JSON.parse(line)
    const message = String(msg)
    return {level: atEveryStart.test(message) ? 'debug' : (levels[String(level)] ?? 'info'), message, fields}
  } catch {
    return {level: 'error', message: line, fields: {}}
  }
}
