/**
 * Makes the core's ready batches durable, in order. Several may be in flight at once, in the log's shared writes.
 *
 * A full disk is not a failure: the refused batch and all later ones are written again after a pause, until that
 * succeeds. The core cannot withdraw a batch, and need not, because it relies only on acknowledged ones.
 *
 * The log may refuse one batch and accept the next. It refuses entries that would leave a gap, but would put them on top of those that
 * a refused batch was to replace. So a batch that replaces entries, or the state, is written alone: after all earlier ones are
 * durable, and before any later one is submitted.
 */
import type {Clock, Timer} from '../../env/clock.js'
import {type CodedError, toCodedError} from '../../errors/coded-error.js'
import type {HardState} from '../../raft/entry.js'
import type {Ready} from '../../raft/ready.js'
import type {GroupLog} from '../log.js'
import {encodeEntry} from './entry-payload.js'

const retryMs = 500

export interface ReadyWriterEvents {
  /** This ready batch and all before it are durable. */
  durable(ready: Ready): void
  /** The disk is full; the writer retries until the write succeeds. `isFirst` is false for the refusals of such retries. */
  refused(error: CodedError, isFirst: boolean): void
  /** The log can no longer be trusted. */
  lost(error: CodedError): void
  /** Installs the batch's snapshot durably. No later batch is written meanwhile. */
  install(ready: Ready): Promise<void>
}

/** A ready batch, and the hard state that is written with it. */
interface Write {
  readonly ready: Ready
  readonly hardState: HardState | null
  /** Whether it replaces entries or the state. */
  readonly replaces: boolean
  /** Settles when all attempts to write it have ended. An attempt may still run after a later batch was refused. */
  attempts?: Promise<unknown>
}

export class ReadyWriter {
  readonly #queue: Write[] = []
  /**
   * A new commit index that needs no sync of its own. It is written with the next batch, so that later entries never
   * lack it.
   */
  #deferred: HardState | null = null
  /** The index of the last entry that was queued; null before the first batch. */
  #lastIndex: number | null = null
  /** Incremented when writes are given up, so that their late completions can be ignored. */
  #attempt = 0
  #tail: Promise<unknown> = Promise.resolve()
  #retry: Timer | null = null
  /** True from a refused write until the next successful one. */
  #isFull = false
  #isWritingAlone = false
  #stopped = false

  constructor(
    private readonly log: GroupLog,
    private readonly clock: Clock,
    private readonly events: ReadyWriterEvents,
  ) {}

  /** Whether the disk refuses writes; new proposals should then be refused too. */
  get isFull(): boolean {
    return this.#isFull
  }

  /** Whether a change of the members waits for room on the disk. */
  get isHoldingChange(): boolean {
    return this.#isFull && this.#queue.some(({ready}) => ready.entries.some(({kind}) => kind === 'membership'))
  }

  write(ready: Ready): void {
    const newest = ready.hardState ?? this.#deferred
    this.#deferred = ready.mustSync ? null : newest
    if (this.#queue.length === 0 && !ready.mustSync) {
      this.events.durable(ready)
      return
    }
    const {entries, snapshot} = ready
    const before = this.#lastIndex ?? this.log.lastIndex
    const replaces = snapshot !== null || (entries[0]?.index ?? Number.POSITIVE_INFINITY) <= before
    this.#lastIndex = entries.at(-1)?.index ?? before
    const write = {ready, hardState: ready.mustSync ? newest : null, replaces}
    this.#queue.push(write)
    if (this.#retry === null && !this.#isWritingAlone) this.#submit(write)
  }

  /** Acknowledges nothing more; resolves when the log has finished the writes of this writer. */
  async stop(): Promise<void> {
    this.#stopped = true
    this.#attempt += 1
    this.#retry?.cancel()
    await Promise.allSettled(this.#queue.map(({attempts}) => attempts))
  }

  #submit(write: Write): void {
    const {ready} = write
    const attempt = this.#attempt
    const isCurrent = () => attempt === this.#attempt && !this.#stopped
    // While the disk is full, only the first batch is retried, because the queue may be long.
    const isAlone = write.replaces || this.#isFull
    const written = isAlone ? this.#writeAlone(write, this.#tail, isCurrent) : this.#append(write)
    write.attempts =
      write.attempts === undefined ? written : Promise.allSettled([write.attempts, written]).then(() => {})
    this.#tail = Promise.all([this.#tail, written]).then(
      () => {
        if (!isCurrent()) return
        this.#queue.shift()
        this.#isFull = false
        this.events.durable(ready)
        if (isAlone) this.#resume()
      },
      (thrown: unknown) => {
        if (isCurrent()) this.#failed(toCodedError(thrown))
      },
    )
  }

  /**
   * The hard state is queued first: after a torn write a term without its entries does no harm, but entries without
   * their term would.
   */
  async #append({hardState, ready: {entries}}: Write): Promise<void> {
    const writes: Promise<void>[] = []
    if (hardState !== null) writes.push(this.log.saveHardState({...hardState, vote: hardState.vote ?? 0}))
    if (entries.length > 0) writes.push(this.log.append(entries.map(encodeEntry)))
    await Promise.all(writes)
  }

  async #writeAlone(write: Write, before: Promise<unknown>, isCurrent: () => boolean): Promise<void> {
    this.#isWritingAlone = true
    await before
    // An earlier batch may have been refused.
    if (!isCurrent()) return
    if (write.ready.snapshot !== null) await this.events.install(write.ready)
    await this.#append(write)
  }

  /** Submits the batches that had to wait, up to and including the next one that is written alone. */
  #resume(): void {
    this.#isWritingAlone = false
    for (const write of this.#queue) {
      this.#submit(write)
      if (this.#isWritingAlone) return
    }
  }

  #failed(error: CodedError): void {
    this.#attempt += 1
    this.#isWritingAlone = false
    this.#tail = Promise.resolve()
    if (error.outcome === 'unknown') {
      this.#stopped = true
      this.events.lost(error)
      return
    }
    const isFirst = !this.#isFull
    this.#isFull = true
    this.events.refused(error, isFirst)
    this.#retry = this.clock.after(retryMs, () => {
      this.#retry = null
      this.#resume()
    })
  }
}
