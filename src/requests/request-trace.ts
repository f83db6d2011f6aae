/** The spans of one request in this process: the request itself, its parts, and its calls of other nodes. */
import type {RequestTrace, TracedCall} from '../entity/request.js'
import type {Span} from './span.js'
import {writeTraceparent} from './trace-context.js'
import type {TracePlace, Tracer} from './tracer.js'

/** The parts of a request in their order. A part without a name has no span. */
export interface PartNames {
  /** Until the work begins. */
  readonly before: string
  /** From there to the first wait for others. */
  readonly checks: string | null
  readonly waits: string | null
  readonly rest: string
}

export interface EndedTrace {
  readonly name: string
  readonly attributes: Span['attributes']
  readonly startedAtMs: number
  readonly workBeganAtMs: number
  readonly endedAtMs: number
  readonly failure: string | null
}

export class RunningTrace implements RequestTrace {
  readonly #prefix: string
  readonly #spanId: string
  #spans = 0
  #waitsFromMs = 0
  #waitsToMs = 0

  constructor(
    private readonly tracer: Tracer,
    private readonly place: TracePlace,
    private readonly parts: PartNames,
  ) {
    this.#prefix = tracer.newSpanPrefix()
    this.#spanId = this.#newSpanId()
  }

  waitBegins(nowMs: number): void {
    if (this.#waitsFromMs === 0) this.#waitsFromMs = nowMs
  }

  waitEnds(nowMs: number): void {
    this.#waitsToMs = nowMs
  }

  call(name: string, attributes: Span['attributes']): TracedCall {
    const {tracer} = this
    const spanId = this.#newSpanId()
    const {traceId} = this.place
    const span = {traceId, spanId, parentId: this.#spanId, name, kind: 'client', attributes} as const
    const startedAtMs = tracer.nowMs()
    return {
      traceparent: writeTraceparent(traceId, spanId),
      end: (failure) => tracer.add({...span, failure}, startedAtMs, tracer.nowMs()),
    }
  }

  end({name, attributes, startedAtMs, workBeganAtMs, endedAtMs, failure}: EndedTrace): void {
    const {before, checks, waits, rest} = this.parts
    const beganAtMs = workBeganAtMs === 0 ? endedAtMs : workBeganAtMs
    const hasWaited = this.#waitsFromMs > 0
    const waitsFromMs = hasWaited ? this.#waitsFromMs : checks === null ? beganAtMs : endedAtMs
    const waitsToMs = hasWaited ? Math.max(this.#waitsToMs, waitsFromMs) : waitsFromMs
    this.#part(before, startedAtMs, beganAtMs)
    this.#part(checks, beganAtMs, waitsFromMs)
    this.#part(waits, waitsFromMs, waitsToMs)
    this.#part(rest, waitsToMs, endedAtMs)
    const span = {...this.place, spanId: this.#spanId, name, kind: 'server', attributes, failure} as const
    this.tracer.add(span, startedAtMs, endedAtMs)
  }

  #part(name: string | null, fromMs: number, toMs: number): void {
    if (name === null || toMs <= fromMs) return
    const spanId = this.#newSpanId()
    const span = {spanId, parentId: this.#spanId, name, kind: 'internal', attributes: {}, failure: null} as const
    this.tracer.add({...span, traceId: this.place.traceId}, fromMs, toMs)
  }

  /** Random numbers take longer than all the rest, so the ids of a request share them. */
  #newSpanId(): string {
    this.#spans = (this.#spans + 1) % 0x10000
    return this.#prefix + this.#spans.toString(16).padStart(4, '0')
  }
}
