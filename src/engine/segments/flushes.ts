/** Turns sealed tails into segments. A flush that fails leaves its tail in memory, and is tried again when somebody needs it. */
import type {EngineFolder} from './engine-folder.js'
import {type Rewritten, rewriteParts} from './make-segment.js'
import type {Part, PartView} from './part.js'
import type {PartList} from './part-list.js'
import type {Tail} from './tail.js'

/** Writes wait while this many tails are not flushed. */
const sealedMax = 2

interface Flush {
  readonly tail: Tail
  /** The tail when it was sealed. The segment gets these rows, so that it can stand for the tail at any later instant. */
  readonly sealed: PartView
  attempt: Promise<Rewritten | null> | null
}

export class Flushes {
  /** Oldest first. */
  readonly #unfinished = new Set<Flush>()
  readonly #byTail = new WeakMap<Part, Flush>()

  constructor(
    private readonly folder: EngineFolder,
    private readonly parts: PartList,
    private readonly onFlushed: () => void,
  ) {}

  /** Seals the tail and begins its flush. */
  begin(): void {
    const tail = this.parts.seal()
    if (tail === null) return
    const flush = {tail, sealed: tail.view(), attempt: null}
    this.#unfinished.add(flush)
    this.#byTail.set(tail, flush)
    // Whoever needs this flush meets its error again.
    this.#attempt(flush).catch(() => {})
  }

  /** Resolves when few enough tails are in memory. */
  async room(): Promise<void> {
    for (const flush of this.#unfinished) if (this.#unfinished.size >= sealedMax) await this.#attempt(flush)
  }

  /** Resolves when everything that was written before the call is in segments. */
  async all(): Promise<void> {
    this.begin()
    for (const flush of [...this.#unfinished]) await this.#attempt(flush)
  }

  /** Returns what a sealed tail has become. The segment stays open as long as the caller holds the tail. */
  resultOf(tail: Part): Promise<Rewritten | null> {
    const flush = this.#byTail.get(tail)
    return flush === undefined ? Promise.resolve(null) : this.#attempt(flush)
  }

  async settled(): Promise<void> {
    await Promise.allSettled([...this.#unfinished].map(({attempt}) => attempt))
  }

  #attempt(flush: Flush): Promise<Rewritten | null> {
    flush.attempt ??= this.#flush(flush).catch((thrown: unknown) => {
      flush.attempt = null
      throw thrown
    })
    return flush.attempt
  }

  async #flush(flush: Flush): Promise<Rewritten | null> {
    const {folder, parts} = this
    const {tail, sealed} = flush
    const job = {folder, schema: parts.schema, isIndexed: false, reusesIndexes: false}
    const rewritten =
      sealed.liveCount === 0 ? null : await rewriteParts([sealed], {...job, caller: {aborted: false}, isUrgent: true})
    if (rewritten !== null) tail.hold(rewritten.segment)
    parts.replace([tail], rewritten === null ? [] : [rewritten])
    this.#unfinished.delete(flush)
    this.onFlushed()
    return rewritten
  }
}
