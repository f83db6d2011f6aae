/** The server's side of `PsApi`. The calls for documents are in `document-calls.ts`; these are about the server and its replicas. */
import type {Config} from '../../config/config.js'
import {valuesInForce} from '../../config/in-force.js'
import type {BuildOptions} from '../../engine/engine.js'
import type {OwnProcess} from '../../env/process/own-process.js'
import {Pool} from '../../env/tasks/pool.js'
import {CodedError} from '../../errors/coded-error.js'
import type {RaftHost} from '../../raftstore/raft-host.js'
import {type PsHandlers, type PsRequest, profileMsMax} from '../../rpc/ps-api.js'
import {TokenBucket} from '../checkpoint/token-bucket.js'
import {onFullDisks} from '../recovery/shelved-replica.js'
import type {MachineStats} from '../server/server-stats.js'
import {storedFormats} from '../server/stored-formats.js'
import {type Addressed, leaderFor, replicaFor} from './addressed.js'
import {DocumentCalls} from './document-calls.js'
import {type CallParts, done, ServedCalls} from './served-calls.js'

/** Limit on concurrent partition backups and restores; each holds a few blocks of its files in memory. */
const backupsMax = 2
const shipmentsMax = 8
const backupsWaitingMax = 10_000

export interface ServiceParts extends CallParts {
  readonly config: Config
  readonly machine: MachineStats
  readonly raft: Pick<RaftHost, 'brokenLinks'>
  /** Undefined if the server runs within another program. */
  readonly process: OwnProcess | undefined
  /** The address under which the masters know this node. */
  readonly ip: string
}

export class Services {
  readonly handlers: PsHandlers
  readonly #calls: ServedCalls
  readonly #backups = new Pool('backups and restores', {running: backupsMax, waiting: backupsWaitingMax})
  readonly #shipments = new Pool('shipments of the log', {running: shipmentsMax, waiting: backupsWaitingMax})
  #backupRate: TokenBucket | null = null

  constructor(private readonly parts: ServiceParts) {
    this.#calls = new ServedCalls(parts)
    this.handlers = {
      ...this.#admin(),
      ...this.#process(),
      ...this.#members(),
      ...new DocumentCalls(this.#calls, parts).handlers(),
      ...this.#maintenance(),
    }
  }

  /** Refuses new requests, and resolves when the running ones have ended or `signal` is aborted. */
  drain(signal: AbortSignal): Promise<void> {
    return this.#calls.drain(signal)
  }

  #admin() {
    const {partitions, nodeId, config, machine, raft, ip} = this.parts
    return this.#calls.serve({
      ping: async ({withIds}) => ({
        nodeId,
        cluster: config.global.name,
        clockMs: this.parts.env.clock.wallMs(),
        replacesPartitions: true as const,
        dividesRanges: true as const,
        hasSegments: true as const,
        formats: storedFormats,
        ...(withIds ? {highestIds: partitions.highestIds()} : {}),
      }),
      configuration: async () => ({values: valuesInForce(config)}),
      createPartition: ({partitionId, space}) => done(partitions.create(partitionId, space)),
      deletePartition: (request) => done(partitions.remove(request)),
      shelveReplica: (request) => done(partitions.shelve(request)),
      onFullDisks: async () => ({partitionIds: await onFullDisks(this.parts.env.disk, config.global)}),
      partitionInfo: async ({partitionIds, detail, withSymptoms, knownSpaces}) => {
        if (partitionIds.length === 0 && detail) await partitions.maintenance.checkFiles()
        if (partitionIds.length > 0) return {partitions: partitions.info(partitionIds, detail)}
        const infos = partitions.info([], detail)
        const unopened = await partitions.unopened()
        if (withSymptoms !== true) return {partitions: infos, unopened}
        const symptoms = {
          broken_links: raft.brokenLinks(),
          repeated: partitions.maintenance.incidents.repeated(),
          scrubbed: partitions.maintenance.scrubber.faults(),
        }
        const otherSpaces = knownSpaces === undefined ? [] : partitions.spacesOtherThan(new Map(knownSpaces))
        return {partitions: infos.map((info) => this.#calls.withCalls(info)), unopened, symptoms, otherSpaces}
      },
      stats: async () => ({
        ...(await machine.read(ip)),
        resource_limit_rate: config.global.resource_limit_rate,
        partition_infos: partitions.info([], false),
        requests: this.#calls.requests.rates.read(),
      }),
      requestRecords: async ({which}) => ({
        requests: which === 'slow' ? this.#calls.requests.slow() : this.#calls.requests.running(),
      }),
      cancelRequest: async ({id}) => ({requests: this.#calls.requests.cancel(id)}),
      requestRates: async () => this.#calls.requests.rates.read(),
      setEngineConfig: async (request) => done(replicaFor(partitions, request).settings.configure(request.config)),
      setResourceLimit: async ({partitionIds, exhausted}) => {
        const named = partitionIds.length === 0 ? partitions.opened() : partitionIds.map((id) => partitions.get(id))
        await Promise.all(named.map((partition) => partition.settings.setExhausted(exhausted ?? false)))
        if (exhausted === null) await partitions.maintenance.measure()
        return {}
      },
    })
  }

  #process() {
    const {env, nodeId} = this.parts
    const own = (): OwnProcess => {
      if (this.parts.process !== undefined) return this.parts.process
      throw new CodedError(
        'METHOD_NOT_IMPLEMENT',
        `node ${nodeId} runs inside another program, so its process cannot be controlled from here`,
      )
    }
    return this.#calls.serve({
      processFacts: async () => own().facts,
      setLogLevel: async ({level}) => {
        const before = own().facts.logLevel
        own().logLevel = level
        env.log.warn('ps.log.level', {before, now: level})
        return own().facts
      },
      logPart: ({position, filter}) => own().logPart(position, filter),
      profile: ({kind, ms}, signal) => own().profile(kind, Math.min(ms, profileMsMax), signal),
      stopProcess: async () => {
        env.log.info('ps.stop.asked', {nodeId})
        own().askToStop()
        return {}
      },
    })
  }

  #members() {
    const {partitions} = this.parts
    return this.#calls.serve({
      replicaReport: async (request) => replicaFor(partitions, request).report(),
      joinPartition: (request) => done(partitions.join(request)),
      changeMembers: (request) => done(partitions.changeMembers(request)),
      transferLeadership: async (request, signal) => ({
        leader: await replicaFor(partitions, request).transferLeadership(request.to, signal),
      }),
      takeLeadership: (request) => partitions.maintenance.takeOver(replicaFor(partitions, request)),
      followSpace: async (request) => ({role: await leaderFor(partitions, request).writes.followSpace(request.space)}),
      copyDocuments: (request, signal) => replicaFor(partitions, request).copyDocuments(request, signal),
      takeDocuments: (request) => done(leaderFor(partitions, request).writes.takeDocuments(request)),
      asideReplicas: async () => ({replicas: await partitions.quarantined()}),
      quarantine: async () => ({data: await partitions.maintenance.quarantinedData()}),
      clearQuarantine: async ({directories}) => ({data: await partitions.maintenance.clearQuarantine(directories)}),
      beginAnew: async (request) => ({documents: await partitions.beginAnew(request)}),
      leadAlone: async (request) => ({documents: await partitions.leadAlone(request)}),
      diskUsage: async () => ({partitions: await partitions.diskUsage()}),
      retireReplica: async (request) => ({directory: await partitions.retire(request)}),
    })
  }

  #maintenance() {
    const {partitions, nodeId} = this.parts
    const checkpointsOf = (request: Addressed) => replicaFor(partitions, request).checkpoints
    /** A storage can fail for one server alone, for example because of its mounts or its keys. */
    const namingNode = (thrown: unknown) => {
      if (!(thrown instanceof CodedError)) throw thrown
      throw new CodedError(thrown.errorName, `${thrown.detail} (reported by node ${nodeId})`, thrown)
    }
    return this.#calls.serve({
      takeCheckpoint: (request, signal) =>
        done(replicaFor(partitions, request).takeCheckpoint(request.index, request.from, signal)),
      newestCheckpoint: (request) => checkpointsOf(request).newest(request.atLeast),
      completeCheckpoint: (request, signal) => checkpointsOf(request).complete(signal),
      backUpPartition: (request, signal) =>
        this.#backups
          .run(() => checkpointsOf(request).backUp(request, this.#backupRateOf(request), signal), signal)
          .catch(namingNode),
      shipLog: (request, signal) =>
        this.#shipments.run(() => checkpointsOf(request).shipLog(request, signal), signal).catch(namingNode),
      restorePartition: async (request, signal) => {
        await this.#backups.run(() => partitions.restore(request, signal), signal)
        return {replaysLog: true as const}
      },
      salvagePartition: ({partitionId, accept, owner}) => partitions.salvage(partitionId, accept, owner),
      checkpointFiles: (request) => checkpointsOf(request).files(request.index, request.suspect),
      checkpointBytes: (request) => checkpointsOf(request).piece(request),
      rebuildReplica: (request) => done(partitions.rebuild(request)),
      flush: async (request) => done(replicaFor(partitions, request).flush()),
      forceMerge: async (request) => this.#buildIndex(request, {}),
      rebuildIndex: async (request) => this.#buildIndex(request, {rebuild: true}),
    })
  }

  /** All partitions of a backup share one limit. */
  #backupRateOf({bytesPerSecond}: PsRequest<'backUpPartition'>): TokenBucket | null {
    if (bytesPerSecond === undefined) return null
    if (this.#backupRate?.bytesPerSecond !== bytesPerSecond) {
      this.#backupRate = new TokenBucket(this.parts.env.clock, bytesPerSecond)
    }
    return this.#backupRate
  }

  /** Answers immediately; the partition's `index_status` and `index_num` show the progress. */
  #buildIndex(request: Addressed, options: BuildOptions): Record<string, never> {
    const {env, partitions} = this.parts
    const {partitionId} = request
    const building = replicaFor(partitions, request).buildIndex(options)
    building.catch((thrown: unknown) => env.log.error('partition.index.failed', {partitionId, error: String(thrown)}))
    return {}
  }
}
