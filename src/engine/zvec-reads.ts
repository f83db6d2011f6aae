/**
 * Reads by filter and by docid, in windows of docids that bound each read.
 *
 * zvec returns matches in the order in which it stores them, and at most `rowsMax` of them. If the order or
 * completeness matters, a read therefore goes through windows of at most that many docids: each window is complete, and
 * they follow each other in docid order.
 */
import {setTimeout as pause} from 'node:timers/promises'
import type {ZVecCollection, ZVecDoc, ZVecQuery} from '@zvec/zvec'
import type {StoredDocument} from '../entity/document.js'
import {type Columns, docidColumn, longIdColumn, noText} from './columns.js'
import type {Projection} from './engine.js'
import {both, type EngineFilter, everything, filteredColumns, filterText} from './filter/engine-filter.js'
import {InlineBudget, inlineAllowanceMs} from './inline-budget.js'
import type {ReadGate} from './read-gate.js'
import type {Caller, EngineReader} from './read-turns.js'
import {areWhole, docidOf, RowReader} from './zvec-rows.js'
import {cores, givingWay, readTurns} from './zvec-threads.js'

/** zvec refuses to return more rows. */
export const rowsMax = 100_000
/** Limit on the docids that one query asks for. */
const pageMax = 1_000
/** Limit for rows with vectors: each holds the JavaScript thread for 60 µs (128 dimensions). */
const vectorRowsMax = 200
/** Limit on the docids of a window, because a read may return two rows for a document (`ZvecReads.all`). */
const windowMax = rowsMax / 2
/** A narrower first window would cost the same. */
const windowMin = 512
/**
 * With fewer matches than this, one query finds all of them; with more, reading by windows finds the first ones sooner.
 */
const fewMatches = 2_048
/** Matches are rare if there is only one in this many documents. */
const rareShare = 32

/**
 * Limit on the attempts of a read that writes or an index build interrupt. Each pause is a millisecond longer than the
 * one before, half a second in total.
 */
const attemptsMax = 30

/** zvec has made the objects of its rows on this thread before anybody could measure that; it takes about this long for each. */
const [rowMs, vectorRowMs] = [0.004, 0.03]
/** A scan of this many documents with 128 dimensions takes 20 ms. */
const inlineScanMax = 200_000

/** The columns that zvec returns for each row. */
export type RowColumns = Required<Pick<ZVecQuery, 'outputFields' | 'includeVector'>>

type RowQuery = Omit<ZVecQuery, 'filter'> & {readonly filter?: EngineFilter}

/** What changes about a collection while it is open. */
export interface ColumnState {
  /** Greater than every docid. */
  ceiling(): number
  isIndexed(column: string): boolean
}

export interface DocidWindow {
  readonly from: number
  /** Exclusive. */
  readonly to: number
}

/**
 * A condition that is always true and makes zvec filter by rows everywhere. If a filter matches almost all rows of one
 * segment, zvec ignores its index there and filters by rows. If it uses the index in another segment, it may fail to
 * combine the two results. A condition on a column that never has an index prevents this. (A query without a vector
 * avoids the problem by another means: see `filteredColumns`.)
 */
const onRows = {column: longIdColumn, text: `${longIdColumn} != '${noText}'`}

function isMixedPlan(thrown: unknown): boolean {
  return thrown instanceof Error && /mismatching schema size|must be identically typed/.test(thrown.message)
}

/**
 * Whether a read failed because an index build replaced a segment during the read (seen once in 170,000 reads, 16 at a
 * time), or because documents were written again before zvec had fetched their vectors. When the same 100 documents
 * were written continuously, one in three reads of their vectors failed like this, up to 18 times in a row.
 */
function isOvertaken(thrown: unknown): boolean {
  return thrown instanceof Error && /fetch table failed|Can't find block/.test(thrown.message)
}

export class ZvecReads {
  constructor(
    private readonly collection: ZVecCollection,
    private readonly columns: Columns,
    private readonly gate: ReadGate,
    private readonly state: ColumnState,
    /** The request that reads; null if every read is a request of its own. */
    private readonly reader: EngineReader | null = null,
    private readonly inline = new InlineBudget(),
  ) {}

  /** The same reads, which take turns with those of other requests, and end when the caller has gone. */
  of(caller: Caller | null = null): ZvecReads {
    return new ZvecReads(this.collection, this.columns, this.gate, this.state, {caller, turns: 0}, this.inline)
  }

  rows(query: RowQuery): Promise<ZVecDoc[]> {
    const read = () => this.gate.run(() => this.#query(query))
    const share = this.reader?.caller?.share
    if (this.reader === null || !share?.hasSmallRequests) return read()
    return givingWay.run(this.reader, async () => {
      const rows = await read()
      share.charge(rows.length * (query.includeVector ? vectorRowMs : rowMs))
      // The caller processes the rows in a step of its own, so that small requests are answered first.
      await share.step()
      return rows
    })
  }

  /** Runs within the gate, so no index is added or dropped between writing the filter and using it. */
  async #query(query: RowQuery, attempts = 1): Promise<ZVecDoc[]> {
    const {filter = everything, ...unfiltered} = query
    const asked = filter.length === 0 ? unfiltered : {filter: filterText(filter, this.state.isIndexed), ...unfiltered}
    try {
      const rows = await readTurns.run(this.reader ?? {caller: null, turns: 0}, () => this.#ask(asked))
      if (areWhole(rows, query.outputFields ?? []) || attempts >= attemptsMax) return rows
    } catch (thrown) {
      if (isOvertaken(thrown) && attempts < attemptsMax) {
        await pause(attempts)
        return this.#query(query, attempts + 1)
      }
      if (filter.length === 0 || filter.includes(onRows) || !isMixedPlan(thrown)) throw thrown
      return this.#query({...query, filter: [...filter, onRows]}, attempts)
    }
    return this.#query(query, attempts + 1)
  }

  async #ask(query: ZVecQuery): Promise<ZVecDoc[]> {
    if (!this.#mayBeShort(query)) return this.collection.query(query)
    // Calls that arrived together with this one begin their reads first, so that they are counted.
    await null
    const allowanceMs = inlineAllowanceMs(readTurns.running, cores)
    const isInline = this.inline.allowsInline
    const begunMs = performance.now()
    const rows = isInline ? this.collection.querySync(query) : await this.collection.query(query)
    this.inline.note(performance.now() - begunMs, allowanceMs, isInline)
    return rows
  }

  /** Only the first search of a small request qualifies, and only if it cannot be a scan of many documents. */
  #mayBeShort({vector, filter, params}: ZVecQuery): boolean {
    if (vector === undefined || this.reader?.turns !== 1 || this.reader.caller?.share !== undefined) return false
    const mayScan = filter !== undefined || (params as {isLinear?: boolean} | undefined)?.isLinear === true
    return !mayScan || this.state.ceiling() <= inlineScanMax
  }

  /**
   * Returns all rows of a query that matches at most `documents` documents. zvec may find both the old and the new row
   * of a document that is written meanwhile. Room for exactly one row each would then leave out another document.
   */
  async all(query: Omit<RowQuery, 'topk'>, documents: number): Promise<ZVecDoc[]> {
    for (let topk = 2 * documents; ; topk *= 2) {
      const rows = await this.rows({...query, topk: Math.min(topk, rowsMax)})
      if (rows.length < topk || topk >= rowsMax) return rows
    }
  }

  /** Returns the docids of the matches from number `offset` to `offset + limit`, in docid order. */
  async matching(alternatives: readonly EngineFilter[], offset: number, limit: number): Promise<number[]> {
    if (limit <= 0) return []
    const end = Math.min(offset + limit, this.state.ceiling())
    return (await this.#first(alternatives, {from: 0, to: this.state.ceiling()}, end)).slice(offset, end)
  }

  /** Returns the first `limit` matches of the range, and the docid before which it has no others. */
  async page(
    alternatives: readonly EngineFilter[],
    range: DocidWindow,
    limit: number,
    projection: Projection,
  ): Promise<{readonly documents: readonly StoredDocument[]; readonly end: number}> {
    const isEverything = alternatives.some(({length}) => length === 0)
    const documents = isEverything ? await this.range(range, limit, projection) : null
    const docids = documents?.map(({docid}) => docid) ?? (await this.#first(alternatives, this.#bounded(range), limit))
    const last = docids.length < limit ? undefined : docids.at(-1)
    return {
      documents: documents ?? (await this.byDocid(docids, projection)),
      end: last === undefined ? range.to : last + 1,
    }
  }

  /** Returns the first `count` docids of the range that match, in order. */
  async #first(alternatives: readonly EngineFilter[], range: DocidWindow, count: number): Promise<number[]> {
    if (alternatives.length === 0 || count <= 0) return []
    const found: number[] = []
    let isRare = false
    for (const window of windows(range, Math.max(count, windowMin))) {
      // If there are only a few matches, one query finds all of them.
      if (!isRare && found.length * rareShare < window.from - range.from) {
        isRare = true
        const all = await this.#ifFew(alternatives, range)
        if (all !== null) return all.slice(0, count)
      }
      found.push(...(await this.#within(alternatives, window)))
      if (found.length >= count) break
    }
    return found.slice(0, count)
  }

  /** Returns the documents that still exist, in docid order; `docids` must be sorted. */
  async byDocid(docids: readonly number[], projection: Projection): Promise<StoredDocument[]> {
    const reader = new RowReader(this.columns, projection)
    const documents: StoredDocument[] = []
    for await (const rows of this.pages(docids, reader)) documents.push(...inDocidOrder(rows, reader))
    return documents
  }

  /**
   * Yields the rows of these docids in pages, so that other work can run between them. The rows of a page have no
   * order.
   */
  async *pages(docids: readonly number[], {outputFields, includeVector}: RowColumns): AsyncGenerator<ZVecDoc[]> {
    const width = includeVector ? vectorRowsMax : pageMax
    for (let at = 0; at < docids.length; at += width) {
      const some = docids.slice(at, at + width)
      const filter = docidFilter(`IN (${some.join(',')})`)
      yield await this.all({filter, outputFields, includeVector}, some.length)
    }
  }

  /** Returns at most `limit` documents with a docid in the range, in docid order. */
  async range(range: DocidWindow, limit: number, projection: Projection): Promise<StoredDocument[]> {
    if (limit <= 0) return []
    const reader = new RowReader(this.columns, projection)
    const documents: StoredDocument[] = []
    for (const window of windows(this.#bounded(range), limit)) {
      const {outputFields, includeVector} = reader
      const filter = windowExpression(window)
      const rows = await this.all({filter, outputFields, includeVector}, width(window))
      documents.push(...inDocidOrder(rows, reader))
      if (documents.length >= limit) break
    }
    return documents.slice(0, limit)
  }

  #bounded({from, to}: DocidWindow): DocidWindow {
    return {from: Math.max(0, from), to: Math.min(to, this.state.ceiling())}
  }

  /** Returns all matching docids of the range in order, or null if there are more than a few. */
  async #ifFew(alternatives: readonly EngineFilter[], range: DocidWindow): Promise<number[] | null> {
    const found = new Set<number>()
    for (const alternative of alternatives) {
      const expression = range.from === 0 ? alternative : both(alternative, windowExpression(range))
      const rows = await this.rows({...docidsOf(expression), topk: fewMatches})
      if (rows.length === fewMatches) return null
      for (const row of rows) found.add(docidOf(row))
    }
    return sorted(found)
  }

  async #within(alternatives: readonly EngineFilter[], window: DocidWindow): Promise<number[]> {
    const found = new Set<number>()
    for (const alternative of alternatives) {
      const rows = await this.all(docidsOf(both(alternative, windowExpression(window))), width(window))
      for (const row of rows) found.add(docidOf(row))
    }
    return sorted(found)
  }
}

/** A query for the docids of the matches. */
function docidsOf(filter: EngineFilter): Pick<RowQuery, 'filter' | 'outputFields'> {
  return {filter, outputFields: [...new Set([docidColumn, ...filteredColumns(filter)])]}
}

/** Each comparison is an operator with its value, such as `>= 5`. */
export function docidFilter(...comparisons: readonly string[]): EngineFilter {
  return comparisons.map((comparison) => ({column: docidColumn, text: `${docidColumn} ${comparison}`}))
}

export function windowExpression({from, to}: DocidWindow): EngineFilter {
  return docidFilter(`>= ${from}`, `< ${to}`)
}

/** Yields windows that cover the range in order; each is twice as wide as the previous one, up to zvec's limit. */
export function* windows(range: DocidWindow, first: number): Generator<DocidWindow> {
  let next = Math.min(Math.max(first, 1), windowMax)
  for (let from = range.from; from < range.to; ) {
    const to = Math.min(from + next, range.to)
    yield {from, to}
    from = to
    next = Math.min(next * 2, windowMax)
  }
}

function width({from, to}: DocidWindow): number {
  return to - from
}

function inDocidOrder(rows: readonly ZVecDoc[], reader: RowReader): StoredDocument[] {
  return rows.map((row) => reader.read(row)).sort((a, b) => a.docid - b.docid)
}

function sorted(docids: ReadonlySet<number>): number[] {
  return [...docids].sort((a, b) => a - b)
}
