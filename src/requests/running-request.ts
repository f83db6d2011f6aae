import type {PartitionId} from '../entity/ids.js'
import type {RequestNotes} from '../entity/request.js'
import type {Space} from '../entity/space.js'
import type {Clock} from '../env/clock.js'
import type {CodedError} from '../errors/coded-error.js'
import type {RunningTrace} from './request-trace.js'

/** The log that keeps the request. */
export interface RequestKeeper {
  readonly clock: Pick<Clock, 'nowMs'>
  idOf(number: number): string
  slowMsOf(request: RunningRequest): number
  end(request: RunningRequest, isFailed: boolean): void
}

export interface RequestStart {
  readonly route: string
  /** Whether it may change documents. */
  readonly isWrite: boolean
  readonly client?: string
  readonly requestId?: string
  readonly partitionId?: PartitionId
  /** The request of another node that caused this one. */
  readonly partOf?: string | undefined
  /** From how many milliseconds on the request is slow, if whoever caused it knows. */
  readonly slowMs?: number | undefined
  /** The trace to which the request belongs, if its sender has one. */
  readonly traceparent?: string | string[] | undefined
  /** Ends the request at once, with this error for its client. */
  cancel(error: CodedError): void
}

/**
 * A request under way. Its time has three parts: until the work begins, while it waits for others, and the rest. The
 * log gives them their names.
 */
export class RunningRequest implements RequestNotes {
  user: string | null = null
  space: Space | null = null
  /** Whether a write may have changed something. */
  mayHaveActed = false
  failure: string | null = null
  workBeganAtMs = 0
  #id: string | null = null
  #callsOpen = 0
  #callsSinceMs = 0
  #callsMs = 0
  #hasCalled = false

  constructor(
    private readonly log: RequestKeeper,
    readonly number: number,
    readonly startedAtMs: number,
    readonly start: RequestStart,
    readonly trace: RunningTrace | null,
  ) {}

  /** Built when it is first needed, because most requests of a partition server never need it. */
  get id(): string {
    this.#id ??= this.log.idOf(this.number)
    return this.#id
  }

  get slowMs(): number {
    return this.log.slowMsOf(this)
  }

  concerns(space: Space): void {
    this.space = space
  }

  workBegins(): void {
    this.workBeganAtMs = this.log.clock.nowMs()
  }

  callBegins(): void {
    this.mayHaveActed = true
    this.#hasCalled = true
    if (this.#callsOpen++ > 0) return
    this.#callsSinceMs = this.log.clock.nowMs()
    this.trace?.waitBegins(this.#callsSinceMs)
  }

  callEnds(): void {
    if (--this.#callsOpen > 0) return
    const nowMs = this.log.clock.nowMs()
    this.#callsMs += nowMs - this.#callsSinceMs
    this.trace?.waitEnds(nowMs)
  }

  partFailed(reason: string): void {
    this.failure ??= reason
  }

  /** Idempotent. */
  end(isFailed: boolean): void {
    this.log.end(this, isFailed || this.failure !== null)
  }

  /** Null for a part that has not begun. */
  phasesMs(nowMs: number): readonly [before: number, calls: number | null, rest: number | null] {
    const beganAtMs = this.workBeganAtMs === 0 ? nowMs : this.workBeganAtMs
    const callsMs = this.#callsMs + (this.#callsOpen > 0 ? nowMs - this.#callsSinceMs : 0)
    return [
      beganAtMs - this.startedAtMs,
      this.#hasCalled ? callsMs : null,
      this.workBeganAtMs === 0 ? null : Math.max(0, nowMs - beganAtMs - callsMs),
    ]
  }
}
