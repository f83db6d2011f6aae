/**
 * Finds the documents nearest to a vector, best first, with ties in docid order.
 *
 * An index may return fewer hits than exist: IVF probes only some lists, which may hold no document that passes the
 * filter, and some nodes of a graph cannot be reached. A search that returns too few hits is repeated as a scan, so
 * every match is found. A search for more than `candidatesMax` hits scans from the beginning (`deep-scan.ts`), and so
 * does one whose bounds on the score exclude that many of the nearest documents.
 */

import type {ZVecDoc} from '@zvec/zvec'
import type {StoredDocument} from '../entity/document.js'
import {assert} from '../errors/assert.js'
import {CodedError} from '../errors/coded-error.js'
import {BestHits} from './best-hits.js'
import type {Columns} from './columns.js'
import {deepScan} from './deep-scan.js'
import type {Hit, VectorSearch} from './engine.js'
import {both, type EngineFilter} from './filter/engine-filter.js'
import {matches} from './filter/evaluate.js'
import {rerankMax} from './index-types/compressed.js'
import {scoreOf} from './metric.js'
import {idOfKey} from './primary-key.js'
import {Ranking} from './ranking.js'
import {type DocidWindow, rowsMax, windowExpression, type ZvecReads} from './zvec-reads.js'
import {projected, RowReader, vectorOf} from './zvec-rows.js'
import {candidatesMax, candidatesOf, keepsEffort, queryParams, type SearchPlan} from './zvec-search-plan.js'

/** If `topK` is above this share of all documents, a scan costs less than an index search. */
const scanShare = 0.25
/**
 * The factor by which the number of hits grows when the bounds on the score excluded too many. (zvec's own `radius`
 * cannot be used as a bound, because its IVF index applies it to later searches too.)
 */
const widening = 4
/** Limit on the documents that a search compares outside zvec, at 60 µs each. */
const scoredMax = 2_000
/** Rows of one read of a deep search; they hold the JavaScript thread for 6 ms. */
const scanRowsMax = 2_000
/**
 * zvec's IVF index cannot score a filtered tenth of the documents or fewer (`cannotScore`), so a deep search reads
 * larger parts of them.
 */
const ivfScanShare = 1 / 6

export interface SearchedRows {
  readonly reads: ZvecReads
  readonly columns: Columns
  /** An upper bound of the number of documents. */
  readonly documentsAtMost: () => number
  /** Greater than every docid. */
  readonly ceiling: () => number
  /** Whether a search has found documents whose id is in a column, and not in their key. */
  readonly ids: {areInColumn: boolean}
}

export class ZvecSearch {
  readonly #ranking: Ranking
  readonly #reader: RowReader
  /**
   * Reads hits without their vectors, which take most of the time: a deep search reads more documents than it returns.
   */
  readonly #lightReader: RowReader

  constructor(
    private readonly partition: SearchedRows,
    private readonly plan: SearchPlan,
    private readonly search: VectorSearch,
    private readonly alternatives: readonly EngineFilter[],
  ) {
    this.#ranking = new Ranking(plan.metric, search)
    this.#reader = new RowReader(partition.columns, search.projection)
    this.#lightReader = this.#reader.includeVector
      ? new RowReader(partition.columns, {...search.projection, vectors: []})
      : this.#reader
  }

  /** Errors: SEARCH_ENGINE_ERR if the index has another metric than its predecessor and is not built yet. */
  async nearest(vector: Float32Array, topK: number): Promise<Hit[]> {
    if (this.plan.by === 'scores' && this.partition.documentsAtMost() > scoredMax) {
      const reason = `IndexError: Index not trained: the index of ${this.search.field} is being built, repeat later`
      throw new CodedError('SEARCH_ENGINE_ERR', reason, {retryable: true})
    }
    let k = Math.min(topK, this.partition.documentsAtMost())
    while (k > 0 && k <= candidatesMax) {
      const {hits, isAll} = await this.#best(vector, k)
      const within = hits.filter(({score}) => this.#ranking.admits(score))
      const last = hits.at(-1)
      // the number is read again, because documents that were added during the search may have displaced others from
      // the first `k`
      const documentsAtMost = this.partition.documentsAtMost()
      const exhausted = isAll || k >= documentsAtMost || (last !== undefined && this.#ranking.isTooBad(last.score))
      if (within.length >= topK || exhausted) return this.#withVectors(within.slice(0, topK))
      k = Math.min(k * widening, documentsAtMost)
    }
    return k > 0 ? this.#withVectors(await this.#deepest(vector, topK, k)) : []
  }

  /**
   * Returns the hit that a search would find for the document; null if the filter or the bounds on the score exclude
   * it.
   */
  hitOf(document: StoredDocument, vector: Float32Array): Hit | null {
    const {field, filter, projection} = this.search
    const own = document.vectors[field]
    assert(own !== undefined, `a stored document has a vector for ${field}`)
    const score = scoreOf(this.plan.metric, vector, own)
    const isFound =
      this.#ranking.admits(score) &&
      (filter === null || matches(filter, document, this.partition.columns.scalarByField))
    return isFound ? {document: projected(document, projection), score} : null
  }

  compare(a: Hit, b: Hit): number {
    return this.#ranking.compare(a, b)
  }

  /**
   * Returns the `k` best hits of all alternatives, each document once, and whether there are no more. Fewer than `k`
   * hits do not prove that: zvec may find both the old and the new row of a document that is written meanwhile.
   */
  async #best(vector: Float32Array, k: number): Promise<{readonly hits: readonly Hit[]; readonly isAll: boolean}> {
    const best = new BestHits(k, this.#ranking)
    let isAll = true
    for (const filter of this.alternatives) {
      const hits = await this.#one(vector, k, filter)
      isAll &&= hits.length < k
      best.add(hits)
    }
    return {hits: best.inOrder(), isAll: isAll && best.isAll}
  }

  async #one(vector: Float32Array, k: number, filter: EngineFilter): Promise<readonly Hit[]> {
    const {plan, search, partition} = this
    const isIndexUsable = plan.by === 'index' && keepsEffort(plan, search.params)
    const scan = search.exact || !isIndexUsable || k > partition.documentsAtMost() * scanShare
    this.#note(k, scan)
    const found = await (scan ? this.#scan(vector, k, filter) : this.#hits(vector, k, filter, false))
    if (found.length >= k || scan) return found
    this.#note(k, true)
    return this.#scan(vector, k, filter)
  }

  #note(k: number, scan: boolean): void {
    const {notes, params} = this.search
    if (notes === undefined) return
    const {structure} = this.plan
    if (scan || structure.kind === 'FLAT') notes.scanned()
    else notes.indexed(candidatesOf(this.plan, params, k))
  }

  /** Returns the best `topK` hits within the bounds on the score, which are expected among the best `among`. */
  #deepest(vector: Float32Array, topK: number, among: number): Promise<readonly Hit[]> {
    const {documentsAtMost} = this.partition
    this.#note(among, true)
    const ivfRowsMax = Math.min(rowsMax, Math.ceil(documentsAtMost() * ivfScanShare))
    const readMax = this.plan.structure.kind === 'IVF' ? Math.max(scanRowsMax, ivfRowsMax) : scanRowsMax
    const whole: DocidWindow = {from: 0, to: this.partition.ceiling()}
    const reads = this.alternatives.map((filter) => (window: DocidWindow, count: number) => {
      const isWhole = window.from === whole.from && window.to === whole.to
      const inWindow = isWhole ? filter : both(filter, windowExpression(window))
      return this.#scan(vector, count, inWindow, this.#lightReader)
    })
    return deepScan(whole, {wanted: topK, among, readMax}, this.#ranking, reads)
  }

  /** Compares every match. A compressed index does that by taking all as candidates, so it reads a window of them at a time. */
  async #scan(
    vector: Float32Array,
    count: number,
    filter: EngineFilter,
    reader = this.#reader,
  ): Promise<readonly Hit[]> {
    const ceiling = this.partition.ceiling()
    if (this.plan.structure.kind !== 'IVF_RABITQ' || this.partition.documentsAtMost() <= rerankMax)
      return this.#hits(vector, count, filter, true, reader)
    const best = new BestHits(count, this.#ranking)
    for (let from = 0; from < ceiling; from += rerankMax) {
      const inWindow = both(filter, windowExpression({from, to: from + rerankMax}))
      best.add(await this.#hits(vector, count, inWindow, true, reader))
    }
    return best.inOrder()
  }

  async #hits(
    vector: Float32Array,
    count: number,
    filter: EngineFilter,
    scan: boolean,
    reader = this.#reader,
  ): Promise<readonly Hit[]> {
    if (this.plan.by === 'scores') return this.#scoreMatches(vector, count, filter)
    const {ids} = this.partition
    const onlyKeys = this.search.onlyIds === true && reader === this.#reader && !ids.areInColumn
    const params = queryParams(this.plan, this.search.params, count, scan)
    const hitOf = (row: ZVecDoc): Hit => ({document: reader.read(row), score: row.score})
    try {
      const rows = await this.partition.reads.rows({
        fieldName: this.plan.column,
        vector,
        topk: count,
        outputFields: onlyKeys ? [] : reader.outputFields,
        includeVector: reader.includeVector,
        filter,
        ...(params === undefined ? {} : {params}),
      })
      if (!onlyKeys) return rows.map(hitOf)
      const hits = hitsOfKeys(rows)
      if (hits !== null) return hits
      ids.areInColumn = true
      return this.#hits(vector, count, filter, scan)
    } catch (thrown) {
      if (this.plan.structure.kind !== 'IVF' || !cannotScore(thrown)) throw thrown
      return this.#scoreMatches(vector, count, filter)
    }
  }

  /**
   * Scores the matches here and returns the best `count`. It reads them in pages, so that other work can run between
   * them.
   */
  async #scoreMatches(vector: Float32Array, count: number, filter: EngineFilter): Promise<readonly Hit[]> {
    const {reads} = this.partition
    const reader = this.#lightReader
    const docids = await reads.matching([filter], 0, Number.MAX_SAFE_INTEGER)
    const best = new BestHits(count, this.#ranking)
    for await (const rows of reads.pages(docids, {outputFields: reader.outputFields, includeVector: true})) {
      best.add(
        rows.map((row) => ({
          document: reader.read(row),
          score: scoreOf(this.plan.metric, vector, vectorOf(row, this.plan.column)),
        })),
      )
    }
    return best.inOrder()
  }

  /**
   * Adds the requested vectors to hits that lack them. A document that no longer exists gets none: it was written
   * during the search, so the search does not return this version of it (`write-watch.ts`).
   */
  async #withVectors(hits: readonly Hit[]): Promise<Hit[]> {
    const {vectors} = this.search.projection
    const without = hits.filter(({document}) => vectors.length > 0 && Object.keys(document.vectors).length === 0)
    if (without.length === 0) return [...hits]
    const docids = without.map(({document}) => document.docid).sort((a, b) => a - b)
    const read = await this.partition.reads.byDocid(docids, {fields: [], vectors})
    const byDocid = new Map(read.map(({docid, vectors}) => [docid, vectors]))
    return hits.map(({document, score}) => {
      const own = byDocid.get(document.docid) ?? document.vectors
      return {document: {...document, vectors: own}, score}
    })
  }
}

/** To read no column saves a sixth of a search. Null if the id of a document is not in its key. */
function hitsOfKeys(rows: readonly ZVecDoc[]): readonly Hit[] | null {
  const hits: Hit[] = []
  for (const row of rows) {
    const id = idOfKey(row.id)
    if (id === null) return null
    hits.push({document: {id, docid: -1, fields: {}, vectors: {}}, score: row.score})
  }
  return hits
}

/**
 * Whether zvec's IVF index refused to score a small set of rows, which zvec asks it to do if an index lets few rows
 * pass the filter.
 */
function cannotScore(thrown: unknown): boolean {
  return thrown instanceof Error && thrown.message.includes('Failed to search vector')
}
