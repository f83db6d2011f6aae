/**
 * Decides which requests are traced, and collects their spans. A process without a `[tracer]` section has no tracer, and its
 * requests have none of these objects.
 *
 * Reading order: trace-context (how a trace passes from process to process), this file, request-trace (the spans of one
 * request), span-exporter.
 */
import {Buffer} from 'node:buffer'
import type {Env} from '../env/env.js'
import type {Span} from './span.js'
import {readTraceparent} from './trace-context.js'

export type SampleType = 'const' | 'probabilistic' | 'ratelimiting' | 'remote'

export interface TracerOptions {
  readonly env: Pick<Env, 'clock' | 'random'>
  readonly sampleType: SampleType
  /** 0 or 1 for `const`, a share for `probabilistic` and `remote`, traces per second for `ratelimiting`. */
  readonly sampleParam: number
  readonly exporter: {add(span: Span): void}
}

/** Where a request stands in its trace. */
export interface TracePlace {
  readonly traceId: string
  readonly parentId: string | null
}

const shares = 1_000_000

export class Tracer {
  /** What is left of the rate, for `ratelimiting`. */
  #allowance = 1
  #countedAtMs: number

  constructor(private readonly options: TracerOptions) {
    this.#countedAtMs = options.env.clock.nowMs()
  }

  /** For a request of a client: goes on with the client's trace, or begins one. Null if the request is not traced. */
  begin(traceparent: unknown): TracePlace | null {
    const context = readTraceparent(traceparent)
    if (context !== null) return context.isSampled ? {traceId: context.traceId, parentId: context.spanId} : null
    return this.#isSampled() ? {traceId: this.#digits(16), parentId: null} : null
  }

  /** For a call of another node, which has decided whether the request is traced. */
  follow(traceparent: unknown): TracePlace | null {
    const context = readTraceparent(traceparent)
    return context?.isSampled === true ? {traceId: context.traceId, parentId: context.spanId} : null
  }

  /** The first 12 digits of the ids of spans that one request has in this process. */
  newSpanPrefix(): string {
    return this.#digits(6)
  }

  nowMs(): number {
    return this.options.env.clock.nowMs()
  }

  /** Exports a span that lasted between two monotonic times of this process, with their wall-clock times. */
  add(span: Omit<Span, 'startMs' | 'endMs'>, fromMs: number, toMs: number): void {
    const {env, exporter} = this.options
    const startMs = env.clock.wallMs() + fromMs - env.clock.nowMs()
    exporter.add({startMs, endMs: startMs + (toMs - fromMs), ...span})
  }

  #isSampled(): boolean {
    const {sampleType, sampleParam, env} = this.options
    if (sampleType === 'const') return sampleParam > 0
    if (sampleType !== 'ratelimiting') return env.random.below(shares) < sampleParam * shares
    const nowMs = env.clock.nowMs()
    const grown = this.#allowance + ((nowMs - this.#countedAtMs) / 1_000) * sampleParam
    this.#allowance = Math.min(Math.max(1, sampleParam), grown)
    this.#countedAtMs = nowMs
    if (this.#allowance < 1) return false
    this.#allowance -= 1
    return true
  }

  #digits(bytes: number): string {
    return Buffer.from(this.options.env.random.bytes(bytes)).toString('hex')
  }
}
