/**
 * The vector engine of a replica: one zvec directory, opened by one process.
 *
 * Reading order: `columns.ts` and `safe-text.ts` (how fields are stored), `zvec-schema.ts` and `index-types/` (the
 * indexes), `filter/` (the meaning of a filter and its translation for zvec), `zvec-reads.ts`, `zvec-search.ts`, then
 * this file.
 *
 * - Reads run on zvec's threads, a limited number at a time (`zvec-threads.ts`); writes, `docids` and `fetch` run
 *   synchronously.
 * - zvec finds a document by its key in 10 µs. Documents written since the last segment was sealed are scanned instead,
 *   which takes up to 0.5 ms each. Every batch of upserts needs docids, so those of recent writes are kept in memory.
 * - Only `optimize` takes minutes. Meanwhile everything else continues, except closing, checkpoints and index changes,
 *   which wait for it.
 */

import {rename, rm} from 'node:fs/promises'
import {setTimeout as pause} from 'node:timers/promises'
import type {ZVecCollection} from '@zvec/zvec'
import type {StoredDocument} from '../entity/document.js'
import type {Space} from '../entity/space.js'
import {someAtOnce} from '../env/some-at-once.js'
import {assert} from '../errors/assert.js'
import {CodedError} from '../errors/coded-error.js'
import {type Columns, docidColumn} from './columns.js'
import {copyDirectory, directoryBytes} from './directory-image.js'
import {
  type BuildOptions,
  type EngineStatus,
  type FilterQuery,
  type Hit,
  type OpenEngine,
  type Page,
  type PageQuery,
  type Projection,
  type TextFindings,
  type TextSearch,
  type VectorEngine,
  type VectorSearch,
  writeBatchMax,
} from './engine.js'
import {compileFilter} from './filter/compile.js'
import {isWasteful} from './index-policy.js'
import {indexStates} from './index-states.js'
import {primaryKey} from './primary-key.js'
import {pageOfDocuments, queryDocuments} from './query-documents.js'
import {vectorIndexOf} from './space-indexes.js'
import {Successor} from './successor.js'
import {searchText} from './text/search-text.js'
import {WordCounts} from './text/word-counts.js'
import {WriteWatch} from './write-watch.js'
import {createElsewhere} from './zvec-creation.js'
import {ZvecGeneration} from './zvec-generation.js'
import {docidFilter} from './zvec-reads.js'
import {areWhole, docidOf, projected, RowReader, rowOf} from './zvec-rows.js'
import {ZvecSearch} from './zvec-search.js'
import {readsMax, startZvec} from './zvec-threads.js'

/**
 * Limit on the writes whose docids are kept in memory. At this limit the segment is sealed, which takes 4 ms for each
 * 1,000 writes.
 */
const recentMax = 32_768

const sealPauseMs = 5

/** A text search counts the documents if there are at most this many, which takes 1 ms. */
const countedMax = 50_000

export const openZvecEngine: OpenEngine = async (directory, space) => {
  startZvec()
  await rm(successorOf(directory), {recursive: true, force: true})
  await createElsewhere(directory, space)
  const engine = new ZvecEngine(directory, space)
  await engine.start()
  return engine
}

/** Where an engine writes the collection that replaces the one in `directory`. */
function successorOf(directory: string): string {
  return `${directory}.next`
}

class ZvecEngine implements VectorEngine {
  readonly #watch = new WriteWatch()
  #live: ZvecGeneration
  /** Exists while a new collection is being filled. */
  #successor: Successor | null = null
  /** Resolves when the collection that was replaced last is closed. */
  #retired: Promise<void> = Promise.resolve()
  readonly #wordCounts = new WordCounts()
  /** The number of documents written since the last build, in whose segments words are found slowly. */
  #textTail = 0
  /** Docids of the documents written since the last segment was sealed. */
  readonly #recent = new Map<string, number>()
  /** The number of these writes; a document that is written twice has two rows. */
  #recentRows = 0
  #ceiling = 0
  /** zvec's last statistics; null if something has changed since. */
  #counted: ZVecCollection['stats'] | null = null
  /** An upper bound of the number of documents, because counting in zvec is too slow for a search. */
  #documentsAtMost = 0
  #obsolete = 0
  #bytesOnDisk = 0
  #measuring: Promise<void> | null = null
  #building: Promise<void> | null = null
  #buildFault: string | null = null
  #closing: Promise<void> | null = null

  constructor(
    private readonly directory: string,
    private space: Space,
  ) {
    this.#live = ZvecGeneration.open(directory, space, () => this.#ceiling)
  }

  private get collection(): ZVecCollection {
    return this.#live.zvec
  }

  private get columns(): Columns {
    return this.#live.columns
  }

  async start(): Promise<void> {
    this.#seal()
    this.#ceiling = await this.#findCeiling()
    await this.#measure()
  }

  async prepareWrite(): Promise<void> {
    if (this.#recentRows + writeBatchMax > recentMax) await this.#sealAlone()
  }

  upsert(documents: readonly StoredDocument[]): void {
    assert(documents.length <= writeBatchMax, `at most ${writeBatchMax} documents at a call`)
    if (documents.length === 0) return
    if (this.#recentRows + documents.length > recentMax) this.#seal()
    const statuses = this.collection.upsertSync(documents.map((document) => rowOf(document, this.columns)))
    const refused = statuses.find(({ok}) => !ok)
    assert(refused === undefined, `zvec takes what was validated, not: ${refused?.message}`)
    this.#successor?.upsert(documents)
    this.#counted = null
    this.#documentsAtMost += documents.length
    this.#wordCounts.written(documents.length)
    this.#textTail += documents.length
    this.#recentRows += documents.length
    this.#watch.upserted(documents)
    for (const {id, docid} of documents) {
      this.#recent.set(id, docid)
      if (docid >= this.#ceiling) this.#ceiling = docid + 1
      else this.#obsolete++
    }
  }

  delete(ids: readonly string[]): number {
    if (ids.length === 0) return 0
    for (const id of ids) this.#recent.delete(id)
    this.#watch.deleted(ids)
    this.#successor?.delete(ids)
    this.#wordCounts.written(ids.length)
    this.#counted = null
    const deleted = this.collection.deleteSync([...new Set(ids)].map(primaryKey)).filter(({ok}) => ok).length
    this.#obsolete += deleted
    return deleted
  }

  docids(ids: readonly string[]): ReadonlyMap<string, number> {
    const found = new Map<string, number>()
    const {recent, sealed} = this.#byAge(ids)
    for (const [id, docid] of recent) found.set(id, docid)
    const rows = this.#sealedRows(sealed, [docidColumn], false)
    for (const id of sealed) {
      const row = rows[primaryKey(id)]
      if (row !== undefined) found.set(id, docidOf(row))
    }
    return found
  }

  fetch(ids: readonly string[], projection: Projection): ReadonlyMap<string, StoredDocument> {
    const reader = new RowReader(this.columns, projection)
    const rows = Object.values(this.#sealedRows(ids, reader.outputFields, reader.includeVector))
    return new Map(rows.map((row) => reader.read(row)).map((document) => [document.id, document]))
  }

  query(query: FilterQuery): Promise<StoredDocument[]> {
    const live = this.#live
    const {columns, reads} = live
    return live.use(() => queryDocuments({columns, reads: reads.of(query.caller)}, this.#watch, query))
  }

  page(query: PageQuery): Promise<Page> {
    const live = this.#live
    const {columns, reads} = live
    return live.use(() => pageOfDocuments({columns, reads: reads.of(query.caller)}, this.#watch, query))
  }

  search(search: VectorSearch): Promise<(readonly Hit[])[]> {
    const live = this.#live
    return live.use(() => this.#search(live, search))
  }

  async #search(live: ZvecGeneration, search: VectorSearch): Promise<(readonly Hit[])[]> {
    const plan = live.planOf(search.field)
    assert(plan !== undefined, `${search.field} is a vector field`)
    const alternatives = compileFilter(search.filter, live.columns.scalarByField)
    const partition = {
      reads: live.reads.of(search.caller),
      columns: live.columns,
      documentsAtMost: () => this.#documentsAtMost,
      ceiling: () => this.#ceiling,
      ids: live.ids,
    }
    const prepared = new ZvecSearch(partition, plan, search, alternatives)
    const nearest = (vector: Float32Array) =>
      this.#watch.first<Hit>(search.topK, {
        read: (count) => prepared.nearest(vector, count),
        itemOf: (document) => prepared.hitOf(document, vector),
        isOf: ({document}, written) => written.has(document.id),
        compare: (a, b) => prepared.compare(a, b),
      })
    return someAtOnce(search.queries, readsMax, nearest)
  }

  searchText(search: TextSearch): Promise<TextFindings> {
    const live = this.#live
    const documents = this.#documentsAtMost > countedMax ? this.#documentsAtMost : this.#count().docCount
    const counted = {documents, ceiling: this.#ceiling}
    const {columns, reads} = live
    const searched = {columns, reads: reads.of(search.caller)}
    return live.use(() => searchText({live: searched, watch: this.#watch, counts: this.#wordCounts, counted}, search))
  }

  async scan(from: number, to: number, limit: number, projection: Projection): Promise<StoredDocument[]> {
    const live = this.#live
    const read = () =>
      this.#watch.first(limit, {
        read: (count) => live.reads.range({from, to}, count, projection),
        itemOf: (document) => (document.docid >= from && document.docid < to ? projected(document, projection) : null),
        isOf: ({id}, written) => written.has(id),
        compare: (a, b) => a.docid - b.docid,
      })
    return [...(await live.use(read))]
  }

  status(): EngineStatus {
    const {docCount: documents, indexCompleteness} = this.#count()
    const {isOutdated} = this.#live
    const shares = this.columns.vectors.map(({name, field}) =>
      this.#live.planOf(field)?.structure.kind === 'FLAT' ? 1 : (indexCompleteness[name] ?? 0),
    )
    const tail = this.columns.texts.length > 0 ? this.#textTail : 0
    const indexed = isOutdated
      ? 0
      : Math.min(Math.round(documents * Math.min(1, ...shares)), Math.max(0, documents - tail))
    const building = this.#building !== null
    return {
      documents,
      indexed,
      indexStatus: building ? 1 : indexed > 0 ? 2 : 0,
      indexes: indexStates(
        this.space,
        building || isOutdated,
        this.#buildFault,
        (field) => this.#live.planOf(field)?.note,
      ),
      isOutdated,
      bytesOnDisk: this.#bytesOnDisk,
      obsolete: this.#obsolete,
    }
  }

  /** Only the size on disk needs this. */
  refreshStatus(): Promise<void> {
    this.#measuring ??= this.#measure()
    return this.#measuring
  }

  /** To count, zvec walks over its rows on the calling thread: 23 µs for each 1,000 documents. */
  #count(): ZVecCollection['stats'] {
    if (this.#counted === null || this.#building !== null) {
      this.#counted = this.collection.stats
      this.#documentsAtMost = this.#counted.docCount
    }
    return this.#counted
  }

  /**
   * zvec decides by itself which indexes to build again, and does so after many deletes, so `rebuild` only
   * compresses an index that an earlier version has built.
   */
  async buildIndex({rebuild = false, onlyStructure = false}: BuildOptions = {}): Promise<void> {
    while (this.#building !== null) await this.#building
    if (rebuild) for (const {field} of this.columns.vectors) this.#live.requireCompression(field)
    this.#building = this.#build(onlyStructure).finally(() => {
      this.#building = null
      this.#counted = null
    })
    await this.#building
    await this.#measure()
    if (this.#buildFault !== null) throw new CodedError('INTERNAL_ERROR', `index build failed: ${this.#buildFault}`)
  }

  /** The indexes are derived from the space, so repeating a change also completes one that a crash interrupted. */
  async changeIndexes(space: Space): Promise<void> {
    while (this.#building !== null) await this.#building
    const retyped = this.columns.vectors.filter(
      ({field}) => vectorIndexOf(space, field).type !== vectorIndexOf(this.space, field).type,
    )
    this.space = space
    const live = this.#live
    await live.alone(() => live.matchIndexes(space))
    for (const {field} of retyped) live.requireCompression(field)
  }

  async checkpoint(directory: string): Promise<void> {
    while (this.#building !== null) await this.#building
    // an unsealed copy would hold wrong vectors for documents that were written during an index build
    await this.#sealAlone()
    await copyDirectory(this.collection.path, directory)
  }

  close(): Promise<void> {
    this.#closing ??= (async () => {
      while (this.#building !== null) await this.#building
      const {path} = this.collection
      await Promise.all([this.#live.close(), this.#measuring, this.#retired])
      if (path === this.directory) return
      await rm(this.directory, {recursive: true})
      await rename(path, this.directory)
    })()
    return this.#closing
  }

  /** Separates the ids whose docid is in memory. All others are in a sealed segment or do not exist. */
  #byAge(ids: readonly string[]): {recent: Map<string, number>; sealed: string[]} {
    const recent = new Map<string, number>()
    const sealed: string[] = []
    for (const id of ids) {
      const docid = this.#recent.get(id)
      if (docid === undefined) sealed.push(id)
      else recent.set(id, docid)
    }
    return {recent, sealed}
  }

  #sealedRows(ids: readonly string[], outputFields: string[], includeVector: boolean) {
    if (ids.length === 0) return {}
    const read = () => this.collection.fetchSync({ids: ids.map(primaryKey), outputFields, includeVector})
    const rows = read()
    return areWhole(Object.values(rows), outputFields) ? rows : read()
  }

  async #build(onlyStructure: boolean): Promise<void> {
    try {
      if (this.#live.isOutdated) await this.#replace()
      if (!onlyStructure) {
        const before = this.status()
        await this.#optimize().catch(async (thrown: unknown) => {
          if (!isUnfinishedText(thrown)) throw thrown
          await this.#replace()
          await this.#optimize()
        })
        if (isWasteful(before)) this.#obsolete -= before.obsolete
      }
      this.#buildFault = null
    } catch (thrown) {
      this.#buildFault = (thrown as Error).message
    }
  }

  async #optimize(): Promise<void> {
    const live = this.#live
    await live.alone(() => {
      const rewritten = live.split()
      if (rewritten !== null) this.#watch.upserted([rewritten])
    })
    // Reads that waited for one seal do not wait for the next one too.
    await pause(sealPauseMs)
    const {textTail, optimized} = await live.alone(() => {
      this.#forgetRecent()
      live.seal()
      return {textTail: this.#textTail, optimized: live.zvec.optimize()}
    })
    await optimized
    this.#textTail -= textTail
  }

  /** Moves all documents to a new collection, which has the structure that the space wants. */
  async #replace(): Promise<void> {
    const present = this.#live
    await this.#retired
    const path = present.zvec.path === this.directory ? successorOf(this.directory) : this.directory
    await rm(path, {recursive: true, force: true})
    await createElsewhere(path, this.space)
    const next = ZvecGeneration.open(path, this.space, () => this.#ceiling)
    this.#successor = new Successor(next)
    try {
      await this.#successor.fillFrom(present)
    } catch (thrown) {
      await next.close()
      await rm(path, {recursive: true, force: true})
      throw thrown
    } finally {
      this.#successor = null
    }
    this.#live = next
    this.#forgetRecent()
    this.#retired = present.retire()
  }

  async #sealAlone(): Promise<void> {
    await this.#live.alone(() => this.#seal())
  }

  /** Does nothing during a build, which seals by itself: zvec refuses an iterator meanwhile. */
  #seal(): void {
    if (this.#building !== null) return
    this.#live.seal()
    this.#forgetRecent()
  }

  #forgetRecent(): void {
    this.#recent.clear()
    this.#recentRows = 0
  }

  async #findCeiling(): Promise<number> {
    const existsFrom = async (docid: number) => {
      const filter = docidFilter(`>= ${docid}`)
      return (await this.#live.reads.rows({filter, topk: 1, outputFields: [docidColumn]})).length > 0
    }
    let ceiling = this.#count().docCount
    while (await existsFrom(ceiling)) ceiling = Math.max(1, ceiling * 2)
    return ceiling
  }

  async #measure(): Promise<void> {
    this.#bytesOnDisk = await directoryBytes(this.collection.path)
    this.#measuring = null
  }
}

/**
 * Whether a build failed because the engine is a copy of one that was open. zvec 0.7.0 brings the full-text index of a
 * segment into its final form only when the collection is closed, and cannot merge the segment before. Its words can be
 * found all the same.
 */
function isUnfinishedText(thrown: unknown): boolean {
  return thrown instanceof Error && thrown.message.includes('postings is not BitPacked')
}
