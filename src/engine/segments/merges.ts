/**
 * Runs the merges and builds that `merge-policy.ts` chooses. Each of them claims its segments, writes a new one from
 * their rows of one instant, and then puts it in their place; reads and writes never wait for that.
 */
import {isDamage} from '../../env/files/sealed-file.js'
import {Turns} from '../../env/tasks/turns.js'
import {toCodedError} from '../../errors/coded-error.js'
import type {BuildOptions} from '../engine.js'
import type {Caller} from '../read-turns.js'
import {throwIfGone} from '../runtime/canceled.js'
import {segmentRowsMax} from '../vectors/build-vector-index.js'
import type {EngineFolder} from './engine-folder.js'
import {type Rewritten, reindexSegment, rewriteParts, type SegmentJob} from './make-segment.js'
import {buildGroups, liveBytesOf, type MergeLimits, nextMerge} from './merge-policy.js'
import type {Part, PartView} from './part.js'
import type {PartList} from './part-list.js'
import {indexKeysOf, vectorIndexKey} from './schema.js'
import type {OpenSegment} from './segment.js'

/** The engine's own merges at once: small ones go on beside the long rewrite of an indexed segment. */
const mergesMax = 2
const rowsMax = 2 ** 22
/** A merge of the engine's own begins only if the disk has this many times its size free, because it can wait. */
const roomFactor = 2

export class Merges {
  /** Why the last merge or build failed; null if it succeeded. */
  fault: string | null = null
  /** A merge that succeeds clears only the fault of a merge. */
  #isFaultOfMerge = false
  /** The rows that were written since writing last stopped. */
  recentRows = 0
  readonly #caller = {aborted: false}
  readonly #claimed = new Set<Part>()
  readonly #running = new Set<Promise<void>>()
  readonly #builds = new Turns()
  #buildCount = 0
  /** Set while a build chooses its segments. */
  #isHeld = false
  /** Set after a merge that failed or found no room, which would fare no better at once. */
  #isStalled = false

  constructor(
    private readonly folder: EngineFolder,
    private readonly parts: PartList,
    private readonly onDamage: (error: unknown) => void,
  ) {}

  get isBuilding(): boolean {
    return this.#buildCount > 0
  }

  /** The segments whose indexes are not those of the schema. */
  get outdated(): readonly OpenSegment[] {
    const keys = indexKeysOf(this.parts.schema)
    return this.parts.segments.filter((segment) => !segment.hasExactly(keys))
  }

  /** Begins the merges that are due, unless the last one has failed. */
  check(): void {
    while (!this.#isHeld && !this.#isStalled && !this.#caller.aborted && this.#running.size < mergesMax) {
      const group = nextMerge(
        this.parts.segments.filter((segment) => !this.#claimed.has(segment)),
        this.#limits,
      )
      if (group.length === 0) return
      const merge = this.#claiming(group, () => this.#merge(group)).then(() => {
        this.#running.delete(merge)
        this.check()
      })
      this.#running.add(merge)
    }
  }

  /** As `check`, after a sign that the disk works. */
  resume(): void {
    this.#isStalled = false
    this.check()
  }

  buildBytes(options: BuildOptions): number | null {
    const groups = options.onlyStructure ? [] : buildGroups(this.parts.all, options, this.#limits)
    const parts = new Set([...this.outdated, ...groups.flat()])
    return parts.size === 0 ? null : liveBytesOf([...parts])
  }

  /** `flush` brings all documents into segments. */
  async build(options: BuildOptions, flush: () => Promise<void>): Promise<void> {
    this.#buildCount++
    try {
      await this.#builds.run(() => this.#withCurrentIndexes(() => this.#build(options, flush)))
      this.fault = null
    } catch (thrown) {
      this.#noteFault(thrown)
      throw thrown
    } finally {
      this.#buildCount--
      this.resume()
    }
  }

  /** Cancels all work, and resolves when it has ended. */
  async stop(): Promise<void> {
    this.#caller.aborted = true
    await Promise.all([...this.#running, this.#builds.run(() => Promise.resolve())])
  }

  get #limits(): MergeLimits {
    return {rowsMax: Math.min(rowsMax, ...this.parts.schema.vectors.map(segmentRowsMax)), recentRows: this.recentRows}
  }

  async #merge(group: readonly OpenSegment[]): Promise<void> {
    try {
      const {freeBytes} = await this.folder.disk.space(this.folder.path)
      const isIndexed = group.every((segment) => segment.isIndexed)
      if (freeBytes < liveBytesOf(group) * roomFactor) this.#isStalled = true
      else await this.#withCurrentIndexes(() => this.#rewrite(group, this.#job(isIndexed)))
      if (!this.#isStalled && this.#isFaultOfMerge) this.fault = null
    } catch (thrown) {
      this.#isStalled = true
      this.#noteFault(thrown, true)
    }
  }

  /** Begins the work again if a dropped index has cancelled it. */
  async #withCurrentIndexes(work: () => Promise<void>): Promise<void> {
    const {schema} = this.parts
    await work().catch((thrown: unknown) => {
      if (schema === this.parts.schema || toCodedError(thrown).errorName !== 'CANCELED') throw thrown
      return this.#withCurrentIndexes(work)
    })
  }

  async #build(options: BuildOptions, flush: () => Promise<void>): Promise<void> {
    throwIfGone(this.#caller)
    const {recentRows} = this
    this.#isHeld = true
    try {
      await flush()
      await Promise.all(this.#running)
      for (const segment of this.outdated) await this.#reindex(segment, this.#job(this.#staysIndexed(segment)))
    } finally {
      this.#isHeld = false
    }
    if (options.onlyStructure) return
    const groups = buildGroups(this.parts.segments, options, this.#limits)
    await this.#claiming(groups.flat(), async () => {
      for (const group of groups) {
        const job = {...this.#job(true), reusesIndexes: options.rebuild !== true}
        const [first, second] = group
        const isClean = first !== undefined && second === undefined && first.deletes.count === 0
        await (isClean && first.count <= this.#limits.rowsMax ? this.#reindex(first, job) : this.#rewrite(group, job))
      }
    })
    if (options.automatic !== 'writing') this.recentRows -= recentRows
  }

  /** A changed vector index is first only one to scan, until a build has time for more. An added field has nothing to index. */
  #staysIndexed(segment: OpenSegment): boolean {
    const keys = this.parts.schema.vectors
      .filter((field) => !('isAbsent' in segment.vectors(field)))
      .map(vectorIndexKey)
    return segment.isIndexed && keys.every((key) => segment.indexFor(key) !== undefined)
  }

  async #rewrite(group: readonly OpenSegment[], job: SegmentJob): Promise<void> {
    const rewritten: Rewritten[] = []
    try {
      for (const sources of piecesOf(group, this.#limits)) rewritten.push(await rewriteParts(sources, job))
    } catch (thrown) {
      for (const {segment} of rewritten) segment.release()
      throw thrown
    }
    this.parts.replace(group, rewritten)
  }

  async #reindex(segment: OpenSegment, job: SegmentJob): Promise<void> {
    this.parts.replace([segment], [{segment: await reindexSegment(segment, job), newRows: []}])
  }

  #job(isIndexed: boolean): SegmentJob {
    const {folder, parts} = this
    const caller = untilIndexDropped(parts, this.#caller)
    return {folder, schema: parts.schema, isIndexed, reusesIndexes: true, caller, isUrgent: false}
  }

  /** Only the holder of a claim takes a segment out of the list, so the segment stays open meanwhile. */
  async #claiming(segments: readonly Part[], work: () => Promise<void>): Promise<void> {
    for (const segment of segments) this.#claimed.add(segment)
    try {
      await work()
    } finally {
      for (const segment of segments) this.#claimed.delete(segment)
    }
  }

  #noteFault(thrown: unknown, isOfMerge = false): void {
    this.#isFaultOfMerge = isOfMerge
    if (isDamage(thrown)) this.onDamage(thrown)
    if (!this.#caller.aborted) this.fault = thrown instanceof Error ? thrown.message : String(thrown)
  }
}

/**
 * Returns the sources of each segment that the group becomes; none if no row is live. A segment that was made for a smaller
 * index may have too many rows for the present one, and then becomes several.
 */
function piecesOf(group: readonly OpenSegment[], {rowsMax}: MergeLimits): PartView[][] {
  const views = group.map((segment) => segment.view())
  const large = views.find(({liveCount}) => views.length === 1 && liveCount > rowsMax)
  if (large !== undefined) return large.inPieces(rowsMax).map((piece) => [piece])
  return views.some(({liveCount}) => liveCount > 0) ? [views] : []
}

/** Aborts when `caller` does, or when one of the current indexes is dropped. It stays aborted if that index is added again. */
function untilIndexDropped(parts: PartList, caller: Caller): Caller {
  const {schema} = parts
  const isGone = (key: string) => !indexKeysOf(parts.schema).includes(key)
  let isDropped = false
  return {
    get aborted() {
      isDropped ||= parts.schema !== schema && indexKeysOf(schema).some(isGone)
      return isDropped || caller.aborted
    },
  }
}
