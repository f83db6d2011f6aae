/**
 * What runs in this process, what was slow, and how fast the last minute was: one log for each router and partition
 * server.
 *
 * Every request passes through here, so the usual one costs a small object, a few readings of the clock and one count.
 * Texts are only made when someone asks, or when a request was slow.
 *
 * Invariants
 * - Memory is bounded: an entry for each request under way, which holds far more itself, `slowMax` records of slow ones,
 *   and a histogram of fixed size for the process and for each partition that is in use.
 * - A record has no documents and no vectors, and its texts are cut.
 *
 * Reading order: `entity/request-record.ts` (what is told), this file, `running-request.ts`, `recent-rates.ts`.
 */

import {Buffer} from 'node:buffer'
import type {PartitionId} from '../entity/ids.js'
import type {RequestRates, RequestRecord} from '../entity/request-record.js'
import type {Env} from '../env/env.js'
import {InFlight} from '../env/tasks/in-flight.js'
import {CodedError} from '../errors/coded-error.js'
import {killedByOperator} from '../errors/passing-errors.js'
import {RecentRates} from './recent-rates.js'
import {RunningTrace} from './request-trace.js'
import type {RequestTracing} from './role-tracing.js'
import {type RequestKeeper, type RequestStart, RunningRequest} from './running-request.js'

/** The limit of a space without a `slow_search_time` of its own. Vearch gives it to new spaces too. */
export const slowMsDefault = 1_000
/** The newest slow requests that are kept. */
const slowMax = 200
/** The most requests under way that are listed: the oldest ones. */
const listedMax = 1_000
const textMax = 200

/** A request that has just ended. */
export interface EndedRequest {
  readonly route: string
  readonly ms: number
  readonly isFailed: boolean
}

export interface RequestLogOptions {
  readonly env: Pick<Env, 'clock' | 'random' | 'log'>
  /** Names of the three parts of a request's time (`running-request.ts`). */
  readonly phases: readonly [before: string, calls: string, rest: string]
  /** From how many milliseconds on a request is slow; infinity for never. */
  slowMsOf(request: RunningRequest): number
  /** What a record says about its space. */
  placeOf(request: RunningRequest): Pick<RequestRecord, 'db_name' | 'db_id' | 'space_name'>
  readonly onEnd?: ((ended: EndedRequest) => void) | undefined
  /** Absent or null if no request is traced. */
  readonly tracing?: RequestTracing | null | undefined
}

export class RequestLog implements RequestKeeper {
  readonly rates: RecentRates
  readonly #partitionRates = new Map<PartitionId, RecentRates>()
  readonly #running = new InFlight<RunningRequest>()
  /** A ring: `#slowCount` says where the next one goes. */
  readonly #slow: RequestRecord[] = []
  #slowCount = 0
  #lastNumber = 0
  /** Differs after a restart, so that an old id never names a new request. */
  #prefix: string | null = null

  constructor(private readonly options: RequestLogOptions) {
    this.rates = new RecentRates(options.env.clock)
  }

  get clock(): Env['clock'] {
    return this.options.env.clock
  }

  begin(start: RequestStart): RunningRequest {
    const {tracing} = this.options
    const trace = tracing === undefined || tracing === null ? null : traceOf(tracing, start)
    const request = new RunningRequest(this, ++this.#lastNumber, this.clock.nowMs(), start, trace)
    this.#running.add(request.number, request)
    return request
  }

  end(request: RunningRequest, isFailed: boolean): void {
    if (this.#running.take(request.number) === undefined) return
    const nowMs = this.clock.nowMs()
    const ms = nowMs - request.startedAtMs
    this.rates.add(ms, isFailed, nowMs)
    const {partitionId} = request.start
    if (partitionId !== undefined) this.#ratesFor(partitionId, nowMs).add(ms, isFailed, nowMs)
    this.options.onEnd?.({route: request.start.route, ms, isFailed})
    if (request.trace !== null) this.#endTrace(request, request.trace, nowMs, isFailed)
    if (ms < this.slowMsOf(request)) return
    this.#slow[this.#slowCount++ % slowMax] = this.#recordOf(request, nowMs)
  }

  /** Null if the partition had no request in the last minute. */
  ratesOf(partition: PartitionId): RequestRates | null {
    const rates = this.#partitionRates.get(partition)
    return rates === undefined || rates.isIdle(this.clock.nowMs()) ? null : rates.read()
  }

  #ratesFor(partition: PartitionId, nowMs: number): RecentRates {
    const known = this.#partitionRates.get(partition)
    if (known !== undefined) return known
    for (const [id, rates] of this.#partitionRates) if (rates.isIdle(nowMs)) this.#partitionRates.delete(id)
    const rates = new RecentRates(this.clock, this.rates.startedAtMs)
    this.#partitionRates.set(partition, rates)
    return rates
  }

  #endTrace(request: RunningRequest, trace: RunningTrace, endedAtMs: number, isFailed: boolean): void {
    const {start, startedAtMs, workBeganAtMs, failure} = request
    const {db_name: db, db_id: dbId, space_name: space} = this.options.placeOf(request)
    trace.end({
      name: this.options.tracing?.nameOf(start) ?? start.route,
      attributes: {
        'db.system.name': 'vearch',
        'db.namespace': db ?? (dbId === undefined ? undefined : String(dbId)),
        'db.collection.name': space,
        'http.request.header.x-request-id': start.requestId,
        'vearch.partition.id': start.partitionId,
      },
      startedAtMs,
      workBeganAtMs,
      endedAtMs,
      failure: isFailed ? cut(failure ?? 'failed') : null,
    })
  }

  idOf(number: number): string {
    this.#prefix ??= Buffer.from(this.options.env.random.bytes(3)).toString('hex')
    return `${this.#prefix}-${number.toString(36)}`
  }

  slowMsOf(request: RunningRequest): number {
    return this.options.slowMsOf(request)
  }

  /** The oldest first. */
  running(): RequestRecord[] {
    const nowMs = this.clock.nowMs()
    const oldest = this.#running.values().slice(0, listedMax)
    return oldest.map((request) => this.#recordOf(request, nowMs))
  }

  /** The newest first. */
  slow(): RequestRecord[] {
    const next = this.#slowCount % slowMax
    return [...this.#slow.slice(next), ...this.#slow.slice(0, next)].reverse()
  }

  /** Ends a request at once, and returns it; nothing if it does not run here. */
  cancel(id: string): RequestRecord[] {
    for (const request of this.#running.values()) {
      if (request.id !== id) continue
      const record = this.#recordOf(request, this.clock.nowMs())
      this.options.env.log.warn('request.cancelled', {id, route: record.route, ms: record.ms})
      request.start.cancel(cancelled(request))
      return [record]
    }
    return []
  }

  #recordOf(request: RunningRequest, nowMs: number): RequestRecord {
    const {start, user, failure} = request
    const ms = nowMs - request.startedAtMs
    const names = this.options.phases
    const phases = request.phasesMs(nowMs).flatMap((part, at) => (part === null ? [] : [[names[at], rounded(part)]]))
    return {
      id: request.id,
      route: start.route,
      ...this.options.placeOf(request),
      ...(start.partitionId === undefined ? {} : {partition_id: start.partitionId}),
      ...(start.client === undefined ? {} : {client: start.client}),
      ...(user === null ? {} : {user}),
      ...(start.requestId === undefined ? {} : {request_id: cut(start.requestId)}),
      ...(start.partOf === undefined ? {} : {part_of: cut(start.partOf)}),
      since: new Date(this.clock.wallMs() - ms).toISOString(),
      ms: rounded(ms),
      phases: Object.fromEntries(phases),
      ...(failure === null ? {} : {error: cut(failure)}),
    }
  }
}

function traceOf(tracing: RequestTracing, start: RequestStart): RunningTrace | null {
  const place = tracing.placeOf(start)
  return place === null ? null : new RunningTrace(tracing.tracer, place, tracing.partsOf(start))
}

function cancelled({id, start, mayHaveActed}: RunningRequest): CodedError {
  const what = `request ${id} ${killedByOperator}`
  if (!start.isWrite) return new CodedError('CANCELED', what)
  if (!mayHaveActed) return new CodedError('CANCELED', `${what} before anything was written`)
  return new CodedError('CANCELED', `${what}; what it writes may have been written, or may still be`, {
    outcome: 'unknown',
  })
}

function rounded(ms: number): number {
  return Math.round(ms * 10) / 10
}

/** A copy, because a part of a string keeps the whole string in memory. */
function cut(text: string): string {
  return text.length <= textMax ? text : `${Buffer.from(text.slice(0, textMax)).toString()}…`
}
