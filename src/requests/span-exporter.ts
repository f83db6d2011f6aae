/**
 * Sends spans to a collector, in the background. Nothing waits for it: a span that finds the queue full is dropped, and so
 * is a batch that cannot be delivered.
 */
import type {Env} from '../env/env.js'
import {withTimeout} from '../env/tasks/with-timeout.js'
import {otlpBody, type Span} from './span.js'

export interface SpanExporterOptions {
  readonly env: Pick<Env, 'clock' | 'log'>
  /** Resolves with the status of the answer. */
  readonly send: (body: string, signal: AbortSignal) => Promise<number>
  /** Describes the process. */
  readonly resource: Readonly<Record<string, string>>
  readonly version: string
}

const queueMax = 4_096
/** Writing one batch takes a millisecond, in which nothing else runs. */
const batchMax = 256
const everyMs = 2_000
const sendTimeoutMs = 5_000
/** How long the stop of a process waits for the last batch. */
const lastMs = 1_000

export class SpanExporter {
  #queue: Span[] = []
  #dropped = 0
  #isDue = false
  #sending: Promise<void> | null = null
  #isFailing = false
  #isStopped = false
  #abort = new AbortController()

  constructor(private readonly options: SpanExporterOptions) {}

  add(span: Span): void {
    if (this.#isStopped || this.#queue.length >= queueMax) {
      this.#dropped++
      return
    }
    this.#queue.push(span)
    if (this.#queue.length === batchMax && !this.#isFailing) void this.#flush()
    this.#sendLater()
  }

  #sendLater(): void {
    if (this.#isDue) return
    this.#isDue = true
    this.options.env.clock.after(everyMs, () => {
      this.#isDue = false
      void this.#flush()
    })
  }

  /** Sends what is left, within a short time. */
  async stop(): Promise<void> {
    this.#isStopped = true
    const timer = this.options.env.clock.after(lastMs, () => this.#abort.abort())
    // A batch that is on its way may end without a look at what came since.
    await this.#sending
    await this.#flush()
    timer.cancel()
  }

  /** One batch after the other, until less than a whole one is left. */
  #flush(): Promise<void> {
    this.#sending ??= this.#sendAll().finally(() => {
      this.#sending = null
    })
    return this.#sending
  }

  async #sendAll(): Promise<void> {
    do {
      const batch = this.#queue.splice(0, batchMax)
      if (batch.length === 0 || this.#abort.signal.aborted) return
      const failure = await this.#send(batch)
      this.#note(failure, batch.length)
      if (failure !== null) break
    } while (this.#queue.length >= (this.#isStopped ? 1 : batchMax))
    if (this.#queue.length > 0 && !this.#isStopped) this.#sendLater()
  }

  /** Returns why the batch was not delivered; null if it was. */
  async #send(batch: readonly Span[]): Promise<string | null> {
    const {env, send, resource, version} = this.options
    try {
      const status = await withTimeout({clock: env.clock, signal: this.#abort.signal}, sendTimeoutMs, (signal) =>
        send(otlpBody(batch, resource, version), signal),
      )
      return status < 300 ? null : `the collector answered with status ${status}`
    } catch (thrown) {
      return thrown instanceof Error ? thrown.message : String(thrown)
    }
  }

  /** Logs a change only, because a collector may be away for days. */
  #note(failure: string | null, spans: number): void {
    const {log} = this.options.env
    if (failure !== null) this.#dropped += spans
    if (failure !== null && !this.#isFailing) log.warn('tracer.export.failed', {reason: failure})
    if (failure === null && this.#isFailing) log.info('tracer.export.resumed', {dropped: this.#dropped})
    if (failure === null) this.#dropped = 0
    this.#isFailing = failure !== null
  }
}
