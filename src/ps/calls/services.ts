/**
 * The server's side of `PsApi`: it finds the partition, waits for a slot in a pool, and answers before the deadline.
 *
 * Reads and writes have separate pools, so that neither blocks the other; searches for many hits use a third, small
 * pool. If the caller of a write stops waiting, the write continues and keeps its slot, and the caller gets a TIMEOUT
 * with outcome `unknown`.
 */

import type {Config} from '../../config/config.js'
import {valuesInForce} from '../../config/in-force.js'
import type {BuildOptions, TextSearch} from '../../engine/engine.js'
import type {Caller} from '../../engine/read-turns.js'
import type {PartitionId} from '../../entity/ids.js'
import {fieldsVersionOf, type Space} from '../../entity/space.js'
import type {StopSignal} from '../../entity/stop-signal.js'
import type {OwnProcess} from '../../env/process/own-process.js'
import {Pool} from '../../env/tasks/pool.js'
import {threadShare} from '../../env/tasks/thread-share.js'
import {CodedError} from '../../errors/coded-error.js'
import type {RaftHost} from '../../raftstore/raft-host.js'
import type {RunningRequest} from '../../requests/running-request.js'
import {isLargeRead, isLargeWrite, type ReadSize} from '../../rpc/call-cost.js'
import {batchLengthOf} from '../../rpc/document-codec.js'
import {type Owned, type PsHandlers, type PsRequest, profileMsMax} from '../../rpc/ps-api.js'
import type {ReadMode} from '../../rpc/ps-messages.js'
import {TokenBucket} from '../checkpoint/token-bucket.js'
import {onFullDisks} from '../recovery/shelved-replica.js'
import type {PartitionReplica} from '../replica/partition-replica.js'
import type {MachineStats} from '../server/server-stats.js'
import {storedFormats} from '../server/stored-formats.js'
import type {PartitionReads} from './partition-reads.js'
import {withReport} from './search-report.js'
import {type CallParts, ServedCalls} from './served-calls.js'

/** The queue length for each slot of a pool. */
const waitingPerRunning = 16
/** Limit on concurrent partition backups and restores; each holds a few blocks of its files in memory. */
const backupsMax = 2
const shipmentsMax = 8
const backupsWaitingMax = 10_000
/** Searches and scrolls for at least this many documents use the pool for slow searches. */
const slowFrom = 500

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
  readonly #reads: Pool
  readonly #slowReads: Pool
  readonly #writes: Pool
  readonly #backups: Pool
  readonly #shipments = new Pool('shipments of the log', {running: shipmentsMax, waiting: backupsWaitingMax})
  #backupRate: TokenBucket | null = null

  constructor(private readonly parts: ServiceParts) {
    this.#calls = new ServedCalls(parts)
    const running = parts.config.ps.concurrent_num
    const pool = (name: string, size: number) => new Pool(name, {running: size, waiting: size * waitingPerRunning})
    this.#reads = pool('reads', running)
    this.#slowReads = pool('slow searches', Math.max(1, Math.floor(running / 4)))
    this.#writes = pool('writes', running)
    this.#backups = new Pool('backups and restores', {running: backupsMax, waiting: backupsWaitingMax})
    this.handlers = {
      ...this.#admin(),
      ...this.#process(),
      ...this.#members(),
      ...this.#writing(),
      ...this.#reading(),
      ...this.#maintenance(),
    }
  }

  /** Refuses new requests, and resolves when the running ones have ended or `signal` is aborted. */
  drain(signal: AbortSignal): Promise<void> {
    return this.#calls.drain(signal)
  }

  #admin() {
    const {partitions, nodeId, config, machine, raft, ip} = this.parts
    return {
      ping: this.#calls.serve('ping', async ({withIds}) => ({
        nodeId,
        cluster: config.global.name,
        clockMs: this.parts.env.clock.wallMs(),
        replacesPartitions: true as const,
        dividesRanges: true as const,
        hasSegments: true as const,
        formats: storedFormats,
        ...(withIds ? {highestIds: partitions.highestIds()} : {}),
      })),
      configuration: this.#calls.serve('configuration', async () => ({values: valuesInForce(config)})),
      createPartition: this.#calls.serve('createPartition', ({partitionId, space}) =>
        done(partitions.create(partitionId, space)),
      ),
      deletePartition: this.#calls.serve('deletePartition', (request) => done(partitions.remove(request))),
      shelveReplica: this.#calls.serve('shelveReplica', (request) => done(partitions.shelve(request))),
      onFullDisks: this.#calls.serve('onFullDisks', async () => ({
        partitionIds: await onFullDisks(this.parts.env.disk, config.global),
      })),
      partitionInfo: this.#calls.serve('partitionInfo', async ({partitionIds, detail, withSymptoms}) => {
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
        return {partitions: infos.map((info) => this.#calls.withCalls(info)), unopened, symptoms}
      }),
      stats: this.#calls.serve('stats', async () => {
        return {
          ...(await machine.read(ip)),
          resource_limit_rate: config.global.resource_limit_rate,
          partition_infos: partitions.info([], false),
          requests: this.#calls.requests.rates.read(),
        }
      }),
      requestRecords: this.#calls.serve('requestRecords', async ({which}) => ({
        requests: which === 'slow' ? this.#calls.requests.slow() : this.#calls.requests.running(),
      })),
      cancelRequest: this.#calls.serve('cancelRequest', async ({id}) => ({requests: this.#calls.requests.cancel(id)})),
      requestRates: this.#calls.serve('requestRates', async () => this.#calls.requests.rates.read()),
      getEngineConfig: this.#calls.serve('getEngineConfig', async (request) => this.#replica(request).config),
      setEngineConfig: this.#calls.serve('setEngineConfig', async (request) =>
        done(this.#replica(request).settings.configure(request.config)),
      ),
      setResourceLimit: this.#calls.serve('setResourceLimit', async ({partitionIds, exhausted}) => {
        const named = partitions.opened().filter(({id}) => partitionIds.length === 0 || partitionIds.includes(id))
        await Promise.all(named.map((partition) => partition.settings.setExhausted(exhausted ?? false)))
        if (exhausted === null) await partitions.maintenance.measure()
        return {}
      }),
    }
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
    return {
      processFacts: this.#calls.serve('processFacts', async () => own().facts),
      setLogLevel: this.#calls.serve('setLogLevel', async ({level}) => {
        const before = own().facts.logLevel
        own().logLevel = level
        env.log.warn('ps.log.level', {before, now: level})
        return own().facts
      }),
      logPart: this.#calls.serve('logPart', ({position, filter}) => own().logPart(position, filter)),
      profile: this.#calls.serve('profile', ({kind, ms}, signal) =>
        own().profile(kind, Math.min(ms, profileMsMax), signal),
      ),
      stopProcess: this.#calls.serve('stopProcess', async () => {
        env.log.info('ps.stop.asked', {nodeId})
        own().askToStop()
        return {}
      }),
    }
  }

  #members() {
    const {partitions} = this.parts
    return {
      replicaReport: this.#calls.serve('replicaReport', async (request) => this.#replica(request).report()),
      joinPartition: this.#calls.serve('joinPartition', (request) => done(partitions.join(request))),
      changeMembers: this.#calls.serve('changeMembers', (request) => done(partitions.changeMembers(request))),
      transferLeadership: this.#calls.serve('transferLeadership', async (request, signal) => ({
        leader: await this.#replica(request).transferLeadership(request.to, signal),
      })),
      followSpace: this.#calls.serve('followSpace', async (request) => ({
        role: await this.#leading(request).writes.followSpace(request.space),
      })),
      copyDocuments: this.#calls.serve('copyDocuments', (request, signal) =>
        this.#replica(request).copyDocuments(request, signal),
      ),
      takeDocuments: this.#calls.serve('takeDocuments', (request) =>
        done(this.#leading(request).writes.takeDocuments(request)),
      ),
      asideReplicas: this.#calls.serve('asideReplicas', async () => ({replicas: await partitions.quarantined()})),
      quarantine: this.#calls.serve('quarantine', async () => ({data: await partitions.maintenance.quarantinedData()})),
      clearQuarantine: this.#calls.serve('clearQuarantine', async ({directories}) => ({
        data: await partitions.maintenance.clearQuarantine(directories),
      })),
      beginAnew: this.#calls.serve('beginAnew', async (request) => ({documents: await partitions.beginAnew(request)})),
      leadAlone: this.#calls.serve('leadAlone', async (request) => ({documents: await partitions.leadAlone(request)})),
      diskUsage: this.#calls.serve('diskUsage', async () => ({partitions: await partitions.diskUsage()})),
      retireReplica: this.#calls.serve('retireReplica', async (request) => ({
        directory: await partitions.retire(request),
      })),
    }
  }

  #writing() {
    const write = <T>(
      request: Addressed,
      signal: StopSignal,
      task: (partition: PartitionReplica) => Promise<T>,
      running: RunningRequest | null = null,
    ) =>
      this.#writes.run(async () => {
        running?.workBegins()
        const partition = this.#leading(request)
        if (running !== null) running.mayHaveActed = true
        return task(partition)
      }, signal)
    return {
      updatePartition: this.#calls.serve('updatePartition', (request, signal) =>
        write(request, signal, (partition) => done(partition.writes.updateSpace(request.space))),
      ),
      changeIndexes: this.#calls.serve('changeIndexes', (request, signal) =>
        write(request, signal, (partition) =>
          done(partition.writes.changeIndexes(request.space, request.add, request.remove)),
        ),
      ),
      upsert: this.#calls.record('upsert', 'write', async (request, signal, running) => {
        const thread = threadShare(this.parts.env.clock)
        if (thread.hasSmallRequests && isLargeWrite(batchLengthOf(request.documents))) await thread.lastStep()
        const upsert = async (partition: PartitionReplica) => ({
          results: await partition.writes.upsert(request.documents, {fieldsVersion: request.fieldsVersion}),
          shown: partition.visibleIndex,
        })
        return write(request, signal, upsert, running)
      }),
      upsertKeeping: this.#calls.record('upsertKeeping', 'write', (request, signal, running) => {
        const upsert = async (partition: PartitionReplica) => ({
          results: await partition.writes.upsertKeeping(request),
          shown: partition.visibleIndex,
        })
        return write(request, signal, upsert, running)
      }),
      delete: this.#calls.record('delete', 'write', (request, signal, running) => {
        const remove = async (partition: PartitionReplica) => ({
          deleted: await partition.writes.delete(request.ids),
          shown: partition.visibleIndex,
        })
        return write(request, signal, remove, running)
      }),
      updateByFilter: this.#calls.record('updateByFilter', 'write', async (request, signal, running) => {
        const thread = threadShare(this.parts.env.clock)
        if (thread.hasSmallRequests) await thread.step()
        const update = async (partition: PartitionReplica) => ({
          ...(await partition.writes.updateByFilter(request)),
          shown: partition.visibleIndex,
        })
        return write(request, signal, update, running)
      }),
      deleteByFilter: this.#calls.record('deleteByFilter', 'write', (request, signal, running) => {
        const remove = async (partition: PartitionReplica) => ({
          ...(await partition.writes.deleteByFilter(request.filter, request.limit, request.bytesMax)),
          shown: partition.visibleIndex,
        })
        return write(request, signal, remove, running)
      }),
    }
  }

  #reading() {
    const read = <T extends object>(
      request: Addressed & ReadMode & ReadSize,
      signal: StopSignal,
      running: RunningRequest,
      task: (reads: PartitionReads) => Promise<T>,
      pool = this.#reads,
    ) =>
      pool.run(async () => {
        running.workBegins()
        running.callBegins()
        let partition: PartitionReplica
        try {
          partition = this.#replica(request)
          const waiting = whenReadable(partition, request)
          if (waiting !== null) await waiting
          partition.assertServing()
          withFields(partition, request)
        } finally {
          running.callEnds()
        }
        const caller = this.#callerOf(request, signal)
        const answer = await task(partition.reads.of(caller))
        // The answer is encoded in this step.
        if (caller.share?.hasSmallRequests) await caller.share.step()
        const shown = answer as T & {shown: number}
        shown.shown = partition.visibleIndex
        return shown
      }, signal)
    return {
      get: this.#calls.record('get', 'read', (request, signal, running) =>
        read(request, signal, running, async (reads) => ({
          documents: await reads.get(request.ids, request.projection, request.bytesMax),
        })),
      ),
      getByDocid: this.#calls.record('getByDocid', 'read', (request, signal, running) =>
        read(request, signal, running, async (reads) => {
          const documents = await reads.byDocid(request.docids, request.next, request.projection)
          return {
            documents: documents.filter((document) => document !== null),
            found: documents.map((document) => document !== null),
          }
        }),
      ),
      query: this.#calls.record('query', 'read', (request, signal, running) =>
        read(request, signal, running, async (reads) => ({documents: await reads.query(request)})),
      ),
      count: this.#calls.record('count', 'read', (request, signal, running) =>
        read(request, signal, running, (reads) => reads.count(request)),
      ),
      sorted: this.#calls.record('sorted', 'read', (request, signal, running) => {
        const pool = request.limit >= slowFrom ? this.#slowReads : this.#reads
        return read(request, signal, running, (reads) => reads.sorted(request), pool)
      }),
      scroll: this.#calls.record('scroll', 'read', (request, signal, running) => {
        const pool = request.limit >= slowFrom ? this.#slowReads : this.#reads
        const page = async (reads: PartitionReads) => {
          const {documents, next, to} = await reads.page(request)
          return {documents, next, to}
        }
        return read(request, signal, running, page, pool)
      }),
      search: this.#calls.record('search', 'read', (request, signal, running) => {
        const pool = request.topK + request.offset >= slowFrom ? this.#slowReads : this.#reads
        const fields = request.vectors.map(({field}) => field)
        const search = (reads: PartitionReads) =>
          withReport(request, fields, reads, this.parts, (notes) => reads.search(request, notes))
        return read(request, signal, running, search, pool)
      }),
      searchText: this.#calls.record('searchText', 'read', (request, signal, running) =>
        read(request, signal, running, (reads) => {
          const search = async (wanted: TextSearch) => {
            const {hits, statistics} = await reads.searchText(wanted)
            return {
              documents: hits.map(({document}) => document),
              matches: hits.map(({frequencies, length}) => ({frequencies, length})),
              statistics,
            }
          }
          // The first of a router's two calls does not count as a search.
          if (request.onlyStatistics === true) return search({...request, topK: 0})
          return withReport(request, [request.field], reads, this.parts, ([notes]) => search({...request, notes}))
        }),
      ),
    }
  }

  #callerOf(request: ReadSize, signal: StopSignal): Caller {
    const thread = threadShare(this.parts.env.clock)
    if (isLargeRead(request)) {
      return {
        get aborted() {
          return signal.aborted
        },
        share: thread,
      }
    }
    thread.noteSmallRequest()
    return signal
  }

  #maintenance() {
    const {partitions} = this.parts
    return {
      takeCheckpoint: this.#calls.serve('takeCheckpoint', (request, signal) =>
        done(this.#replica(request).takeCheckpoint(request.index, request.from, signal)),
      ),
      newestCheckpoint: this.#calls.serve('newestCheckpoint', (request) =>
        this.#replica(request).checkpoints.newest(request.atLeast),
      ),
      completeCheckpoint: this.#calls.serve('completeCheckpoint', (request, signal) =>
        this.#replica(request).checkpoints.complete(signal),
      ),
      backUpPartition: this.#calls.serve('backUpPartition', (request, signal) =>
        this.#backups.run(
          () => this.#replica(request).checkpoints.backUp(request, this.#backupRateOf(request), signal),
          signal,
        ),
      ),
      shipLog: this.#calls.serve('shipLog', (request, signal) =>
        this.#shipments.run(() => this.#replica(request).checkpoints.shipLog(request, signal), signal),
      ),
      restorePartition: this.#calls.serve('restorePartition', async (request, signal) => {
        await this.#backups.run(() => partitions.restore(request, signal), signal)
        return {replaysLog: true as const}
      }),
      salvagePartition: this.#calls.serve('salvagePartition', ({partitionId, accept, owner}) =>
        partitions.salvage(partitionId, accept, owner),
      ),
      checkpointFiles: this.#calls.serve('checkpointFiles', (request) =>
        this.#replica(request).checkpoints.files(request.index, request.suspect),
      ),
      checkpointBytes: this.#calls.serve('checkpointBytes', (request) =>
        this.#replica(request).checkpoints.piece(request),
      ),
      digestDocuments: this.#calls.serve('digestDocuments', (request, signal) =>
        this.#slowReads.run(() => this.#replica(request).reads.digest(request.from, request.count), signal),
      ),
      rebuildReplica: this.#calls.serve('rebuildReplica', (request) => done(partitions.rebuild(request))),
      flush: this.#calls.serve('flush', async (request) => done(this.#replica(request).flush())),
      forceMerge: this.#calls.serve('forceMerge', async (request) => this.#buildIndex(request, {})),
      rebuildIndex: this.#calls.serve('rebuildIndex', async (request) => this.#buildIndex(request, {rebuild: true})),
    }
  }

  #replica({partitionId, space, owner}: Addressed): PartitionReplica {
    return this.parts.partitions.get(partitionId, space ?? owner)
  }

  #leading(request: Addressed): PartitionReplica {
    const partition = this.#replica(request)
    partition.assertLeader()
    return withFields(partition, request)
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
    const {log} = this.parts.env
    const {partitionId} = request
    const building = this.#replica(request).buildIndex(options)
    building.catch((thrown: unknown) => log.error('partition.index.failed', {partitionId, error: String(thrown)}))
    return {}
  }
}

type Addressed = {readonly partitionId: PartitionId; readonly space?: Space; readonly fieldsVersion?: number} & Owned

/** A read from the leader sees everything that was acknowledged before, so the leader must first confirm that it still leads. */
function whenReadable(partition: PartitionReplica, {leader, atLeast = 0}: ReadMode): Promise<unknown> | null {
  if (!leader) return partition.freshEnough(atLeast)
  partition.assertLeader()
  return partition.readBarrier(atLeast)
}

/** A partition that has missed a change of its fields gets the record from the first router that knows it. */
function withFields(partition: PartitionReplica, {partitionId, fieldsVersion = 0}: Addressed): PartitionReplica {
  if (fieldsVersion === 0 || fieldsVersion <= fieldsVersionOf(partition.space)) return partition
  const detail = `partition ${partitionId} does not have the newest fields of its space yet`
  throw new CodedError('PARTITION_IS_INVALID', detail, {retryable: true, facts: {lacksFields: true}})
}

function done(work: Promise<unknown>): Promise<Record<string, never>> {
  return work.then(() => ({}))
}
