/**
 * The calls that read and write documents: each waits for a slot in a pool, finds its partition, and answers before the deadline.
 *
 * Reads and writes have separate pools, so that neither blocks the other; searches for many hits use a third, small
 * pool. If the caller of a write stops waiting, the write continues and keeps its slot, and the caller gets a TIMEOUT
 * with outcome `unknown`.
 */
import type {Config} from '../../config/config.js'
import type {TextSearch} from '../../engine/engine.js'
import type {Caller} from '../../engine/read-turns.js'
import type {StopSignal} from '../../entity/stop-signal.js'
import {Pool} from '../../env/tasks/pool.js'
import {threadShare} from '../../env/tasks/thread-share.js'
import type {RunningRequest} from '../../requests/running-request.js'
import {isLargeRead, isLargeWrite, type ReadSize} from '../../rpc/call-cost.js'
import {batchLengthOf} from '../../rpc/document-codec.js'
import type {ReadMode} from '../../rpc/ps-messages.js'
import type {PartitionReplica} from '../replica/partition-replica.js'
import {type Addressed, assertCurrentFields, leaderFor, replicaFor} from './addressed.js'
import type {PartitionReads} from './partition-reads.js'
import type {PartitionWrites} from './partition-writes.js'
import {withReport} from './search-report.js'
import {type CallParts, done, type ServedCalls} from './served-calls.js'

/** The queue length for each slot of a pool. */
const waitingPerRunning = 16
/** Searches, sorted queries and scrolls for at least this many documents use the pool for slow searches. */
const slowFrom = 500

export class DocumentCalls {
  readonly #reads: Pool
  readonly #slowReads: Pool
  readonly #writes: Pool

  constructor(
    private readonly calls: ServedCalls,
    private readonly parts: CallParts & {readonly config: Config},
  ) {
    const running = parts.config.ps.concurrent_num
    const pool = (name: string, size: number) => new Pool(name, {running: size, waiting: size * waitingPerRunning})
    this.#reads = pool('reads', running)
    this.#slowReads = pool('slow searches', Math.max(1, Math.floor(running / 4)))
    this.#writes = pool('writes', running)
  }

  handlers() {
    return {...this.#writing(), ...this.#reading()}
  }

  #writing() {
    const {partitions} = this.parts
    const change = (request: Addressed, signal: StopSignal, task: (writes: PartitionWrites) => Promise<void>) =>
      done(this.#writes.run(() => task(leaderFor(partitions, request).writes), signal))
    const write = <T extends object>(
      request: Addressed,
      signal: StopSignal,
      running: RunningRequest,
      task: (writes: PartitionWrites) => Promise<T>,
    ) =>
      this.#writes.run(async () => {
        running.workBegins()
        const partition = leaderFor(partitions, request)
        running.mayHaveActed = true
        return Object.assign(await task(partition.writes), {shown: partition.visibleIndex})
      }, signal)
    return {
      ...this.calls.serve({
        updatePartition: (request, signal) => change(request, signal, (writes) => writes.updateSpace(request.space)),
        changeIndexes: (request, signal) =>
          change(request, signal, (writes) => writes.changeIndexes(request.space, request.add, request.remove)),
      }),
      upsert: this.calls.record('upsert', 'write', async (request, signal, running) => {
        const thread = threadShare(this.parts.env.clock)
        if (thread.hasSmallRequests && isLargeWrite(batchLengthOf(request.documents))) await thread.lastStep()
        return write(request, signal, running, async (writes) => ({
          results: await writes.upsert(request.documents, {fieldsVersion: request.fieldsVersion}),
        }))
      }),
      upsertKeeping: this.calls.record('upsertKeeping', 'write', (request, signal, running) =>
        write(request, signal, running, async (writes) => ({results: await writes.upsertKeeping(request)})),
      ),
      delete: this.calls.record('delete', 'write', (request, signal, running) =>
        write(request, signal, running, async (writes) => ({deleted: await writes.delete(request.ids)})),
      ),
      updateByFilter: this.calls.record('updateByFilter', 'write', async (request, signal, running) => {
        const thread = threadShare(this.parts.env.clock)
        if (thread.hasSmallRequests) await thread.step()
        return write(request, signal, running, (writes) => writes.updateByFilter(request))
      }),
      deleteByFilter: this.calls.record('deleteByFilter', 'write', (request, signal, running) =>
        write(request, signal, running, (writes) => writes.deleteByFilter(request)),
      ),
    }
  }

  #reading() {
    const {partitions} = this.parts
    const read = <T extends object>(
      request: Addressed & ReadMode & ReadSize,
      signal: StopSignal,
      running: RunningRequest,
      task: (reads: PartitionReads) => Promise<T>,
      hits = 0,
    ) =>
      (hits >= slowFrom ? this.#slowReads : this.#reads).run(async () => {
        running.workBegins()
        running.callBegins()
        let partition: PartitionReplica
        try {
          partition = replicaFor(partitions, request)
          const waiting = whenReadable(partition, request)
          if (waiting !== null) await waiting
          partition.assertServing()
          assertCurrentFields(partition, request)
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
      ...this.calls.serve({
        digestDocuments: (request, signal) =>
          this.#slowReads.run(() => replicaFor(partitions, request).reads.digest(request.from, request.count), signal),
      }),
      get: this.calls.record('get', 'read', (request, signal, running) =>
        read(request, signal, running, async (reads) => ({
          documents: await reads.get(request.ids, request.projection, request.bytesMax),
        })),
      ),
      getByDocid: this.calls.record('getByDocid', 'read', (request, signal, running) =>
        read(request, signal, running, async (reads) => {
          const documents = await reads.byDocid(request.docids, request.next, request.projection)
          return {
            documents: documents.filter((document) => document !== null),
            found: documents.map((document) => document !== null),
          }
        }),
      ),
      query: this.calls.record('query', 'read', (request, signal, running) =>
        read(request, signal, running, async (reads) => ({documents: await reads.query(request)})),
      ),
      count: this.calls.record('count', 'read', (request, signal, running) =>
        read(request, signal, running, (reads) => reads.count(request)),
      ),
      sorted: this.calls.record('sorted', 'read', (request, signal, running) =>
        read(request, signal, running, (reads) => reads.sorted(request), request.limit),
      ),
      scroll: this.calls.record('scroll', 'read', (request, signal, running) =>
        read(request, signal, running, (reads) => reads.page(request), request.limit),
      ),
      search: this.calls.record('search', 'read', (request, signal, running) => {
        const fields = request.vectors.map(({field}) => field)
        const search = (reads: PartitionReads) =>
          withReport(request, fields, reads, this.parts, (notes) => reads.search(request, notes))
        return read(request, signal, running, search, request.topK + request.offset)
      }),
      searchText: this.calls.record('searchText', 'read', (request, signal, running) => {
        const find = (reads: PartitionReads) => {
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
        }
        return read(request, signal, running, find, request.topK)
      }),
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
}

/** A read from the leader sees everything that was acknowledged before, so the leader must first confirm that it still leads. */
function whenReadable(partition: PartitionReplica, {leader, atLeast = 0}: ReadMode): Promise<unknown> | null {
  if (!leader) return partition.freshEnough(atLeast)
  partition.assertLeader()
  return partition.readBarrier(atLeast)
}
