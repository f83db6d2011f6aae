/**
 * The role `ps`: a process that holds replicas of partitions and serves requests for them.
 *
 * Reading order: `state/command.ts` (the content of the log), `state/partition-state-machine.ts` (its effects), `checkpoint/checkpoints.ts`
 * and `recovery/restore.ts` (how the state survives a restart), `checkpoint/partition-checkpointing.ts` (when checkpoints are made),
 * `replica/partition-replica.ts` and `partitions.ts` (one partition and all of them), `server/maintenance.ts` (their background work),
 * `calls/services.ts` (the requests), and this file: the order in which a server starts and stops.
 *
 * Invariants of the start:
 * - Nothing on disk changes before it is certain that this node may use it: the ports are free, the cluster is the
 *   right one, and the directories belong to this node.
 * - The node id is durable before any other node learns it.
 * - The heartbeat's record, which makes the server eligible for partitions and requests, appears last, when everything
 *   behind it works. The rpc port therefore opens before the heartbeat starts.
 * - A failed start closes everything that it opened and leaves the disk ready for the next start.
 */

import type {Config} from '../config/config.js'
import type {OldEngine} from '../conversion/old-engine.js'
import type {OpenReplicaEngine} from '../engine/engine.js'
import type {NodeId} from '../entity/ids.js'
import type {Sentence} from '../entity/sentence.js'
import type {BuildVersion, Registration, Server} from '../entity/server.js'
import type {Env} from '../env/env.js'
import type {Tls} from '../env/net/tls.js'
import type {OwnProcess} from '../env/process/own-process.js'
import {orAborted} from '../env/tasks/or-aborted.js'
import {Pool} from '../env/tasks/pool.js'
import {withTimeout} from '../env/tasks/with-timeout.js'
import {CodedError, toCodedError} from '../errors/coded-error.js'
import type {MetaRepository} from '../meta/repository.js'
import {RaftHost} from '../raftstore/raft-host.js'
import type {RaftChannel} from '../raftstore/transport/transport.js'
import {openSharedLog} from '../raftstore/wal/open-shared-log.js'
import type {WriteAheadLog} from '../raftstore/wal/write-ahead-log.js'
import type {EndedRequest} from '../requests/request-log.js'
import type {RequestTracing} from '../requests/role-tracing.js'
import {RpcClient} from '../rpc/client.js'
import type {OwnServer} from '../rpc/direct-calls.js'
import {RpcServer} from '../rpc/server.js'
import {Services} from './calls/services.js'
import {ConversionTurns} from './conversion/conversion-turns.js'
import {Partitions} from './partitions.js'
import {withAdvice} from './recovery/only-copies.js'
import {partitionsOnDisk} from './replica/partition-files.js'
import {DataDirectories} from './server/data-directories.js'
import {formerServerWarning} from './server/former-server.js'
import {ServerHeartbeat} from './server/heartbeat.js'
import {LeaderAnnouncer} from './server/leader-announcer.js'
import {type HttpPost, MasterClient} from './server/master-client.js'
import {metadataLookups} from './server/metadata-lookups.js'
import {assertIdentity, raftDirectory, readIdentity, takeIdentity} from './server/node-identity.js'
import {whenIdIsFree} from './server/own-record.js'
import {PeerDirectory} from './server/peer-directory.js'
import {assertPortsFree} from './server/ports.js'
import {register} from './server/registration.js'
import {assertCurrent, countRun} from './server/run-count.js'
import {raiseSequences, takeNodeId} from './server/server-ids.js'
import {MachineStats} from './server/server-stats.js'

export interface PartitionServerParts {
  readonly env: Env
  readonly config: Config
  readonly repository: MetaRepository
  readonly post: HttpPost
  readonly version: BuildVersion
  /** The machine's location, from `VEARCH_HOST_IP`, `_RACK` and `_ZONE`. */
  readonly host: Pick<Server, 'host_ip' | 'host_rack' | 'host_zone'>
  /** The address to listen on. */
  readonly listenHost: string
  /** TLS for all connections to other nodes; they are not encrypted if it is absent. */
  readonly tls?: Tls | undefined
  /** For operators on other machines; absent if the server runs within another program. */
  readonly process?: OwnProcess | undefined
  readonly openEngine: OpenReplicaEngine
  /** How many threads of the engine have crashed or hung; absent if it has none. */
  readonly threadsLost?: () => number
  /** Reads the data of version 0.3 and earlier; absent in tests that have none. */
  readonly oldEngine?: OldEngine
  /** The node id for a new server; it gets the next free one if absent. */
  readonly namedId?: NodeId | undefined
  /** Size of each file of the log; the log's own default applies if absent. */
  readonly segmentBytes?: number
  /** Called once if the log's disk has failed. The process must then stop, and recovers at its next start. */
  readonly onFatal: (error: Error) => void
  /** Called after each completed step of the start. */
  readonly onStep?: (step: StartStep) => void
  /** Called after each call for documents. */
  readonly onCall?: (call: EndedRequest) => void
  /** Absent if no request is traced. */
  readonly tracing?: RequestTracing | undefined
}

/** A step of the start, as `vearchctl` shows it. */
export interface StartStep {
  readonly name: string
  readonly ms: number
  readonly detail: string
  /** A hint for the operator about a problem that does not stop the start. */
  readonly warning?: Sentence
}

interface StepResult<T> {
  readonly value: T
  readonly detail: string
  readonly warning?: Sentence | null
}

const stopMs = 10_000
/** The part of `stopMs` that is allowed for requests in progress. */
const drainMs = 3_000
/** The part of `stopMs` in which other servers can take over leadership; transfers that take longer are given up. */
const leadershipTransferMs = 2_000
/** How long a start waits for log replay: in total for all partitions, and at least for each one. */
const replayWaitMs = {all: 3_000, each: 500}
/** Queue limit, larger than the number of partitions that a server may have. */
const waitingMax = 10_000

export class PartitionServer {
  readonly #stopping = new AbortController()
  readonly #directories: DataDirectories
  readonly #masters: MasterClient
  #nodeId: NodeId | null = null
  #log: WriteAheadLog | null = null
  #raft: RaftHost | null = null
  #raftPorts: Readonly<Record<RaftChannel, number>> = {heartbeat: 0, replicate: 0}
  readonly #peers: PeerDirectory
  /** Connections to other servers for checkpoints, separate so that no client request waits behind a transfer. */
  readonly #client: RpcClient
  #partitions: Partitions | null = null
  #announcer: LeaderAnnouncer | null = null
  #services: Services | null = null
  #calls: OwnServer | null = null
  #rpc: RpcServer | null = null
  #heartbeat: ServerHeartbeat | null = null
  #stopped: Promise<void> | null = null

  constructor(private readonly parts: PartitionServerParts) {
    const {env, config, post, repository, tls} = parts
    this.#peers = new PeerDirectory(repository, env)
    this.#client = new RpcClient(env, {cluster: config.global.name, authKey: config.global.signkey, tls: tls?.dial})
    this.#directories = new DataDirectories(env.disk, config.global.data)
    this.#masters = new MasterClient(post, config.masters, config.global.signkey, env.clock)
  }

  /** Null until the first step of the start is done. */
  get nodeId(): NodeId | null {
    return this.#nodeId
  }

  /** The rpc port once it is open; 0 before. */
  get port(): number {
    return this.#calls?.port ?? 0
  }

  /** The calls that this server answers, for callers in the same process; null until the rpc port is open. */
  get calls(): OwnServer | null {
    return this.#calls
  }

  get partitions(): Partitions | null {
    return this.#partitions
  }

  /** Null before the server is registered. */
  get registrationAgeMs(): number | null {
    return this.#heartbeat?.ageMs ?? null
  }

  /** Changes written to the shared log since its start, and the fsyncs that they took; null before it is open. */
  get logStatistics(): {readonly changes: number; readonly syncs: number} | null {
    return this.#log?.statistics ?? null
  }

  /**
   * Resolves when the server is registered in the metadata. Errors: PORT_TAKEN, FOREIGN_NODE_ID, DATA_CORRUPT,
   * DATA_DIR_UNWRITABLE, DATA_DIR_LOCKED, NODE_ID_LIVE_ELSEWHERE, AUTHENTICATION_FAILED, CONFIG_ERROR; CANCELED if the
   * server is stopped meanwhile.
   */
  async start(): Promise<void> {
    try {
      const nodeId = await this.#step('identity', () => this.#identify())
      const registration = await this.#step('register', () => this.#register(nodeId))
      const raft = await this.#step('raft', () => this.#openRaft(nodeId))
      const partitions = await this.#step('recover', () => this.#recover(nodeId, registration, raft))
      await this.#step('leaders', () => this.#announceLeaders(partitions))
      await this.#step('rpc', () => this.#openRpc(nodeId, registration, partitions, raft))
      await this.#step('heartbeat', () => this.#announce(nodeId, registration, partitions))
    } catch (thrown) {
      const canceled = this.#stopping.signal.aborted
      await this.stop()
      throw canceled ? new CodedError('CANCELED', 'the start was cancelled') : thrown
    }
  }

  /**
   * Resolves within ten seconds, even if a part does not stop: acknowledged writes are in the log, and the next start
   * recovers them. Idempotent.
   */
  stop(): Promise<void> {
    this.#stopping.abort()
    this.#stopped ??= this.#stop()
    return this.#stopped
  }

  async #stop(): Promise<void> {
    const {clock, log} = this.parts.env
    await withTimeout({clock}, stopMs, (late) => orAborted(this.#closeAll(), late)).then(
      () => log.info('ps.stopped', {nodeId: this.#nodeId}),
      () => log.error('ps.stop.late', {stopMs}),
    )
  }

  /** Reverses the start, except that the node id stays registered until the data is closed. */
  async #closeAll(): Promise<void> {
    const {env} = this.parts
    await this.#attempt('leaders', () => this.#announcer?.stop())
    await this.#attempt('services', () => withTimeout(env, drainMs, (signal) => this.#services?.drain(signal)))
    await this.#attempt('leadership', () =>
      withTimeout(env, leadershipTransferMs, (signal) => this.#partitions?.stepDown(signal)),
    )
    await this.#attempt('partitions', () => this.#partitions?.stop())
    await this.#attempt('raft', () => this.#raft?.stop())
    await this.#attempt('log', () => this.#log?.close())
    await this.#attempt('heartbeat', () => this.#heartbeat?.stop())
    await this.#attempt('rpc', () => this.#rpc?.stop())
    await this.#attempt('client', () => this.#client.stop())
    await this.#attempt('peers', () => this.#peers.stop())
    await this.#attempt('directories', () => this.#directories.release())
  }

  async #attempt(what: string, close: () => Promise<void> | undefined): Promise<void> {
    try {
      await close()
    } catch (thrown) {
      this.parts.env.log.error('ps.stop.failed', {what, error: String(thrown)})
    }
  }

  async #step<T>(name: string, run: () => Promise<StepResult<T>>): Promise<T> {
    const {clock, log} = this.parts.env
    this.#stopping.signal.throwIfAborted()
    const startedAt = clock.nowMs()
    const {value, detail, warning = null} = await run()
    const ms = Math.round(clock.nowMs() - startedAt)
    this.parts.onStep?.({name, ms, detail, ...(warning === null ? {} : {warning})})
    log.info('ps.start.step', {step: name, ms, detail})
    if (warning !== null) log.warn('ps.start.warning', {step: name, warning: String(warning)})
    return value
  }

  async #identify() {
    const {env, config, listenHost, namedId} = this.parts
    const {name: cluster, data} = config.global
    const {rpc_port, raft_heartbeat_port, raft_replicate_port} = config.ps
    const [first = ''] = data
    const known = await readIdentity(env.disk, first, cluster)
    await assertIdentity(env.disk, config.global, known, namedId)
    await assertPortsFree(env.network, listenHost, [
      {name: 'ps.rpc_port', port: rpc_port},
      {name: 'ps.raft_heartbeat_port', port: raft_heartbeat_port},
      {name: 'ps.raft_replicate_port', port: raft_replicate_port},
    ])
    await this.#directories.take()
    const identity = await takeIdentity(env, first, cluster, () =>
      takeNodeId(this.parts, this.#client, this.#stopping.signal),
    )
    this.#nodeId = identity.nodeId
    return {
      value: identity.nodeId,
      detail: `node ${identity.nodeId} of cluster ${cluster}, ${identity.isNew ? (namedId === undefined ? 'new id' : 'id from --node-id') : 'id from server_meta.txt'}`,
    }
  }

  async #register(nodeId: NodeId) {
    const {env, config, repository} = this.parts
    const {signal} = this.#stopping
    const {rpc_port, ps_heartbeat_timeout} = config.ps
    const who = {cluster: config.global.name, nodeId}
    const {registration, master} = await register(this.#masters, who, env, signal)
    const self = {name: nodeId, ip: registration.ip, rpc_port}
    await whenIdIsFree(repository, self, ps_heartbeat_timeout, env, signal)
    await assertCurrent(env.disk, config.global.data[0] ?? '', nodeId, registration, {repository, signal})
    const detail = `at master ${master} with address ${registration.ip}, ${registration.p_ids.length} partitions assigned`
    const place = {...self, directory: config.global.data[0] ?? ''}
    const warning = registration.p_ids.length === 0 ? await formerServerWarning(place, repository, signal) : null
    return {value: registration, detail, warning}
  }

  async #openRaft(nodeId: NodeId) {
    const {env, config, listenHost, tls} = this.parts
    const {raft_heartbeat_port, raft_replicate_port, heartbeat_interval} = config.ps
    this.#peers.start()
    const raft = new RaftHost(env, {
      cluster: config.global.name,
      node: nodeId,
      authKey: config.global.signkey,
      secondAuthKey: config.global.second_signkey,
      listen: {
        heartbeat: {host: listenHost, port: raft_heartbeat_port},
        replicate: {host: listenHost, port: raft_replicate_port},
      },
      heartbeatMs: heartbeat_interval,
      tls,
      resolve: (node) => this.#peers.raft(node),
    })
    this.#raft = raft
    this.#raftPorts = await raft.start()
    const {heartbeat, replicate} = this.#raftPorts
    return {value: raft, detail: `listening on ${listenHost}:${heartbeat} and ${replicate}`}
  }

  async #recover(nodeId: NodeId, registration: Registration, raft: RaftHost) {
    let found = await this.#openPartitions(nodeId, registration, raft)
    if (found.damage.isSuspect) {
      // An entry that a partition needs is damaged. The log is opened again, which replaces it.
      await found.partitions.stop()
      await this.#log?.close()
      found = await this.#openPartitions(nodeId, registration, raft)
    }
    const {partitions} = found
    const opened = partitions.opened().length
    const converting = partitions.converting()
    const failed = partitions.ids().length - opened - converting
    const unlisted = partitions.orphans().length
    await partitions.settleOrphans()
    partitions.start()
    const orphans = partitions.orphans().length
    const replaying = partitions.opened().filter(({hasCaughtUp}) => !hasCaughtUp).length
    const converted = converting === 0 ? '' : `, ${converting} being converted from the engine of version 0.3`
    const late = replaying === 0 ? '' : `, ${replaying} still applying their log`
    const files = this.parts.env.disk.openFiles()
    const limit = files === null ? '' : `, ${files.open} of ${files.limit} files open`
    const quarantined = unlisted > orphans ? `, ${unlisted - orphans} moved to quarantine` : ''
    return {
      value: partitions,
      detail: `${opened} opened${late}${converted}, ${failed} failed, ${orphans} on disk but not in the metadata${quarantined}${limit}`,
    }
  }

  async #openPartitions(nodeId: NodeId, registration: Registration, raft: RaftHost) {
    const {env, config, openEngine, oldEngine, segmentBytes, onFatal} = this.parts
    const {data: directories} = config.global
    const {log: sharedLog, damage} = await openSharedLog(env, {
      directory: raftDirectory(directories[0] ?? ''),
      ...(segmentBytes === undefined ? {} : {segmentBytes}),
      onFatal,
      partitions: () => partitionsOnDisk(env.disk, directories),
    }).catch(async (thrown: unknown) => {
      throw await withAdvice(thrown, env.disk, {directories, node: nodeId, registration})
    })
    this.#log = sharedLog
    // A concurrent `stop` found no log to close, so close it here.
    if (this.#stopping.signal.aborted) await sharedLog.close()
    const servesAtMs = env.clock.nowMs() + replayWaitMs.all
    const partitions = new Partitions({
      env,
      config,
      nodeId,
      sharedLog,
      raft,
      peers: this.#peers,
      lacksLease: (node) => this.#heartbeat?.hasLease === true && this.#peers.lacksLease(node),
      rpc: this.#client,
      ...metadataLookups(this.parts, nodeId, this.#stopping.signal),
      transfers: new Pool('checkpoints', {running: config.ps.raft_snap_concurrency, waiting: waitingMax}),
      catchingUp: new Pool('reads of the log', {running: config.ps.raft_replica_concurrency, waiting: waitingMax}),
      openEngine,
      threadsLost: this.parts.threadsLost,
      conversions: oldEngine && new ConversionTurns(oldEngine, env.clock),
      damage,
      replayWaitMs: () =>
        this.#services === null ? Math.max(replayWaitMs.each, servesAtMs - env.clock.nowMs()) : null,
    })
    this.#partitions = partitions
    await partitions.recover(registration)
    return {partitions, damage}
  }

  async #announceLeaders(partitions: Partitions) {
    const {repository, env} = this.parts
    this.#announcer = new LeaderAnnouncer(partitions, this.#masters, repository, env)
    this.#announcer.start()
    return {value: undefined, detail: `${this.#announcer.waiting.length} new leaders to report to the masters`}
  }

  async #openRpc(nodeId: NodeId, {ip}: Registration, partitions: Partitions, raft: RaftHost) {
    const {env, config, listenHost, tls, process, onCall, tracing} = this.parts
    const machine = new MachineStats(env, config.global.data)
    this.#services = new Services({nodeId, config, env, partitions, raft, machine, process, ip, onCall, tracing})
    this.#rpc = new RpcServer(env, {
      host: listenHost,
      port: config.ps.rpc_port,
      handlers: this.#services.handlers,
      introduction: {cluster: config.global.name, node: nodeId},
      authKey: config.global.signkey,
      secondAuthKey: config.global.second_signkey,
      tls: tls?.listen,
    })
    const port = await this.#rpc.start()
    this.#calls = {node: nodeId, host: ip, port, handlers: this.#services.handlers}
    return {value: undefined, detail: `listening on ${listenHost}:${port}`}
  }

  async #announce(nodeId: NodeId, {ip}: Registration, partitions: Partitions) {
    const {env, config, repository, host, version} = this.parts
    const {ps_heartbeat_timeout} = config.ps
    const server = {
      name: nodeId,
      resource_name: config.global.resource_name,
      rpc_port: this.port,
      raft_heartbeat_port: this.#raftPorts.heartbeat,
      raft_replicate_port: this.#raftPorts.replicate,
      ip,
      ...host,
      private: config.ps.private,
      version,
    }
    // A failure is harmless, because whoever allocates an id also asks this server.
    await raiseSequences(repository, partitions.highestIds(), this.#stopping.signal).then(
      (raised) => raised.length > 0 && env.log.warn('ps.sequences.raised', {sequences: raised}),
      (thrown: unknown) => env.log.warn('ps.sequences.unchecked', {error: toCodedError(thrown).message}),
    )
    this.#heartbeat = new ServerHeartbeat(server, partitions, repository, env, {
      ttlSeconds: ps_heartbeat_timeout,
      started: {data: config.global.data, ...this.parts.process?.startedWith},
      countRun: () => countRun(env.disk, config.global.data[0] ?? ''),
    })
    await this.#heartbeat.start(this.#stopping.signal)
    const detail = `registered as ${repository.keys.server(nodeId)} with a lease of ${ps_heartbeat_timeout} s`
    return {value: undefined, detail}
  }
}
