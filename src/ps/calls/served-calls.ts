/**
 * Wraps all calls to this server: they are refused during shutdown, counted while in flight, and answered by their deadline at the
 * latest. Operators can list and cancel the calls of clients.
 */
import type {DbId, NodeId, PartitionId} from '../../entity/ids.js'
import type {PartitionInfo} from '../../entity/report.js'
import type {StopSignal} from '../../entity/stop-signal.js'
import type {Clock} from '../../env/clock.js'
import type {Env} from '../../env/env.js'
import {platformSignalOf} from '../../env/tasks/stop.js'
import {CodedError, type Outcome, toCodedError} from '../../errors/coded-error.js'
import {type EndedRequest, RequestLog, slowMsDefault} from '../../requests/request-log.js'
import type {RequestTracing} from '../../requests/role-tracing.js'
import type {RunningRequest} from '../../requests/running-request.js'
import type {PsCallContext, PsHandlers, PsMethod, PsRequest, PsResponse} from '../../rpc/ps-api.js'
import type {Partitions} from '../partitions.js'
import {CallFailures} from './failing-calls.js'

const drainPollMs = 10

/** The calls that name one partition. */
type PartitionMethod = {[M in PsMethod]: PsRequest<M> extends {partitionId: PartitionId} ? M : never}[PsMethod]

type CallTasks<M extends PsMethod> = {
  readonly [Method in M]: (request: PsRequest<Method>, signal: AbortSignal) => Promise<PsResponse<Method>>
}

export interface CallParts {
  readonly nodeId: NodeId
  readonly env: Env
  readonly partitions: Partitions
  /** Called after each call for documents. */
  readonly onCall?: ((call: EndedRequest) => void) | undefined
  /** Absent if no request is traced. */
  readonly tracing?: RequestTracing | undefined
}

export class ServedCalls {
  /** The running and the slow document calls. */
  readonly requests: RequestLog
  readonly #failures: CallFailures
  #running = 0
  #draining = false

  constructor(private readonly parts: CallParts) {
    this.#failures = new CallFailures(parts.env.clock)
    this.requests = new RequestLog({
      env: parts.env,
      phases: ['queue', 'ready', 'work'],
      slowMsOf: ({start}) => start.slowMs ?? slowMsDefault,
      placeOf: ({start}) => this.#placeOf(start.partitionId),
      onEnd: parts.onCall,
      tracing: parts.tracing,
    })
  }

  /** Refuses new requests, and resolves when the running ones have ended or `signal` is aborted. */
  async drain(signal: AbortSignal): Promise<void> {
    this.#draining = true
    while (this.#running > 0 && !signal.aborted) await this.parts.env.clock.sleep(drainPollMs, signal).catch(() => {})
  }

  /** As `serve`, for calls of clients, which operators can see and cancel. */
  record<M extends PartitionMethod>(
    method: M,
    kind: 'read' | 'write',
    task: (request: PsRequest<M>, signal: StopSignal, running: RunningRequest) => Promise<PsResponse<M>>,
  ): (request: PsRequest<M>, context: PsCallContext) => Promise<PsResponse<M>> {
    return async (request, context) => {
      let cancelled: CodedError | null = null
      const running = this.requests.begin({
        route: method,
        isWrite: kind === 'write',
        partitionId: request.partitionId,
        partOf: request.partOf,
        slowMs: request.slowMs,
        traceparent: request.traceparent,
        cancel: (error) => {
          cancelled = error
          context.abort?.(error)
        },
      })
      const {signal} = context
      const partition = request.partitionId
      const call = kind === 'write' ? kind : method
      let work: Promise<PsResponse<M>> | null = null
      const begin = () => {
        work = task(request, signal, running)
        return work
      }
      try {
        const answer = await this.#run(method, signal, begin)
        running.end(false)
        this.#failures.succeeded(partition, call)
        return answer
      } catch (thrown) {
        if (work !== null && cancelled === null)
          this.#failures.failed({partition, call, work, startedAtMs: running.startedAtMs, error: toCodedError(thrown)})
        // If the caller has disconnected, record that as the cause; the timeout is only its effect.
        running.failure = toCodedError(signal.aborted ? signal.reason : thrown).message
        running.end(true)
        throw cancelled ?? thrown
      }
    }
  }

  /** Returns the handlers of these methods. */
  serve<M extends PsMethod>(tasks: CallTasks<M>): Pick<PsHandlers, M> {
    const handlerOf =
      (method: M) =>
      async (request: PsRequest<M>, {signal}: PsCallContext) =>
        this.#run(method, signal, () => tasks[method](request, platformSignalOf(signal)))
    const methods = Object.keys(tasks) as M[]
    return Object.fromEntries(methods.map((method) => [method, handlerOf(method)])) as unknown as Pick<PsHandlers, M>
  }

  /** Adds the replica's request rates and its failing calls. */
  withCalls(info: PartitionInfo): PartitionInfo {
    const [requests, failing] = [this.requests.ratesOf(info.pid), this.#failures.of(info.pid)]
    return {
      ...info,
      ...(requests === null ? {} : {requests}),
      ...(failing.length === 0 ? {} : {failing_calls: failing}),
    }
  }

  #placeOf(id: PartitionId | undefined): {readonly db_id?: DbId; readonly space_name?: string} {
    const partition = this.parts.partitions.opened().find((each) => each.id === id)
    return partition === undefined || partition.stopped
      ? {}
      : {db_id: partition.space.db_id, space_name: partition.space.name}
  }

  /** Counts the request while it runs, and answers the caller at the deadline at the latest. */
  #run<T>(method: string, signal: StopSignal, task: () => Promise<T>): Promise<T> {
    if (this.#draining)
      throw new CodedError('SERVICE_UNAVAILABLE', `node ${this.parts.nodeId} is stopping`, {retryable: true})
    // A task that throws at once is not counted, because nothing would end it.
    const work = task()
    this.#running++
    const ended = () => {
      this.#running--
    }
    return beforeAbort(work, ended, this.parts.env.clock, signal, method)
  }
}

function beforeAbort<T>(work: Promise<T>, ended: () => void, clock: Clock, signal: StopSignal, method: string) {
  return new Promise<T>((resolve, reject) => {
    const timeout = (outcome: Outcome) =>
      new CodedError('TIMEOUT', `request of method[${method}] time out`, {outcome, retryable: true})
    // The timeout is reported one turn later: a task that was still queued then reports first that it never began.
    const giveUp = () => clock.soon(() => reject(timeout('unknown')))
    signal.addEventListener('abort', giveUp, {once: true})
    const settle =
      <Value>(end: (value: Value) => void) =>
      (value: Value) => {
        ended()
        signal.removeEventListener('abort', giveUp)
        end(value)
      }
    // The engine knows only that nobody waits. CANCELED would tell the client that an operator has ended its request.
    const failed = (thrown: unknown) => {
      const isLate = signal.aborted && toCodedError(signal.reason).errorName === 'TIMEOUT'
      const {errorName, outcome} = toCodedError(thrown)
      reject(isLate && errorName === 'CANCELED' ? timeout(outcome) : thrown)
    }
    work.then(settle(resolve), settle(failed))
  })
}

/** The answer of a call that has no result. */
export function done(work: Promise<unknown>): Promise<Record<string, never>> {
  return work.then(() => ({}))
}
