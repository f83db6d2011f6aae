/** The documents of one instant, and the reads that take time. It holds its parts open until it is released. */
import {both, type Filter, type StoredDocument} from '../../entity/document.js'
import {assert} from '../../errors/assert.js'
import {paramError} from '../../errors/coded-error.js'
import type {RowSet} from '../bitmap.js'
import type {
  CountQuery,
  Counts,
  Facet,
  FilterQuery,
  Hit,
  Page,
  PageQuery,
  Projection,
  SortedDocument,
  SortedQuery,
  TextFindings,
  TextSearch,
  VectorSearch,
} from '../engine.js'
import {compareScores, searchedMetric} from '../metric.js'
import type {EngineRuntime, TaskPause} from '../runtime/runtime.js'
import {sortedOrder} from '../runtime/sorted-order.js'
import {runSteps} from '../runtime/steps.js'
import {findTexts} from '../text/find-texts.js'
import {type FoundRow, nearestRows, type VectorPart} from '../vectors/nearest.js'
import type {VectorField} from '../vectors/vector-field.js'
import {DocidWalk} from './docid-walk.js'
import {documentReader} from './document-reader.js'
import {facetOf} from './facets.js'
import type {Part, PartView, PlacedRow} from './part.js'
import type {EngineSchema} from './schema.js'
import {sortedRows} from './sorted-rows.js'
import {notBuiltYet, passingRows, requireColumn, textPartOf} from './view-filter.js'

const documentsBetweenPauses = 64
const skippedBetweenPauses = 8_192
const sortedAtOnceMax = 2_000

export class EngineSnapshot {
  constructor(
    private readonly runtime: EngineRuntime,
    private readonly schema: EngineSchema,
    readonly views: readonly PartView[],
  ) {}

  async query({filter, offset, limit, projection, caller}: FilterQuery): Promise<StoredDocument[]> {
    const pause = this.runtime.pauseFor(caller)
    const walk = new DocidWalk(this.views, await this.#accepted(filter, pause), 0)
    for (let skipped = 1; skipped <= offset && walk.take() !== null; skipped++) {
      if (skipped % skippedBetweenPauses === 0) await pause()
    }
    return this.#documents(takeRows(walk, limit, Infinity), projection, pause)
  }

  async sorted(query: SortedQuery): Promise<readonly SortedDocument[]> {
    const pause = this.runtime.pauseFor(query.caller)
    for (const {field} of query.keys) requireColumn(this.schema, field)
    const rows = await runSteps(sortedRows(this.views, await this.#accepted(query.filter, pause), query), pause)
    const documents = await this.#documents(rows, query.projection, pause)
    return documents.map((document, at) => ({document, id: document.id, values: rows[at]?.values ?? []}))
  }

  async count({filter, facets: queries, caller}: CountQuery): Promise<Counts> {
    const pause = this.runtime.pauseFor(caller)
    const accepted = await this.#accepted(filter, pause)
    const facets: Facet[] = []
    for (const query of queries) {
      requireColumn(this.schema, query.field)
      facets.push(await runSteps(facetOf(this.views, accepted, query), pause))
    }
    return {documents: this.views.reduce((sum, {count}, at) => sum + (accepted[at]?.count ?? count), 0), facets}
  }

  async page({filter, from, to, limit, projection, caller}: PageQuery): Promise<Page> {
    const pause = this.runtime.pauseFor(caller)
    const walk = new DocidWalk(this.views, await this.#accepted(filter, pause), from)
    const documents = await this.#documents(takeRows(walk, limit, to), projection, pause)
    return {documents, next: walk.docid < to ? (documents.at(-1)?.docid ?? from - 1) + 1 : null}
  }

  async search(search: VectorSearch): Promise<(readonly Hit[])[]> {
    const own = this.schema.vectors.find(({name}) => name === search.field)
    if (own === undefined) throw paramError(`field:[${search.field}] not found in space fields`)
    // Codes are made for one metric, so a search by the other one compares the full vectors.
    const metric = search.metric ?? searchedMetric(own.metric, search.params)
    const field = metric === own.metric ? own : {...own, metric}
    if (search.topK === 0 || this.views.length === 0) return search.queries.map(() => [])
    const pause = this.runtime.pauseFor(search.caller)
    const filter = own.isNullable ? both(search.filter, {field: own.name, operator: 'IS NOT NULL'}) : search.filter
    const accepted = filter === null ? null : await passingRows(this.views, filter, this.schema, pause)
    const parts: VectorPart[] = []
    for (const {part, count, live} of this.views) {
      const index = field === own ? part.vectorIndex(own) : null
      parts.push({vectors: part.vectors(own, count), index, accepted: accepted?.[parts.length] ?? live})
    }
    const read = documentReader(this.runtime.here.disk, this.schema, search.projection)
    const hits: Hit[][] = []
    for (const found of await nearestRows(this.runtime, field, parts, search)) {
      const best: Hit[] = []
      for (const {part, row, score} of hasTies(found) ? await this.#tiesById(found, field.metric, pause) : found) {
        if (best.push({document: read(this.#part(part), row), score}) === search.topK) break
        if (best.length % documentsBetweenPauses === 0) await pause()
      }
      if (hits.push(best) < search.queries.length) await pause()
    }
    return hits
  }

  async #tiesById(found: readonly FoundRow[], metric: VectorField['metric'], pause: TaskPause): Promise<FoundRow[]> {
    const ids: string[] = new Array(found.length)
    const rowAt = (at: number) => found[at] as FoundRow
    // Only hits with equal scores are compared by their ids.
    const idAt = (at: number) => (ids[at] ??= this.#part(rowAt(at).part).id(rowAt(at).row))
    const order = (a: number, b: number) =>
      compareScores(metric, rowAt(a).score, rowAt(b).score) || (idAt(a) < idAt(b) ? -1 : 1)
    if (found.length <= sortedAtOnceMax) return Array.from(found.keys()).sort(order).map(rowAt)
    return Array.from(await sortedOrder(found.length, (a, b) => order(a, b) < 0, pause), rowAt)
  }

  /** Errors: PARAM_ERROR; SEARCH_ENGINE_ERR if the index is not built yet. */
  async searchText(search: TextSearch): Promise<TextFindings> {
    const {field, filter, projection, caller} = search
    const pause = this.runtime.pauseFor(caller)
    const column = this.schema.texts.find((column) => column.field === field)
    if (column === undefined) throw notBuiltYet(field)
    const accepted = await this.#accepted(search.topK === 0 ? null : filter, pause)
    const parts = this.views.map((view, at) => textPartOf(view, this.schema, field, accepted[at]))
    const {hits, statistics} = await findTexts(parts, search, pause, this.runtime, column.analyser)
    const rows = hits.map(({part, row}) => ({part: this.#part(part), row}))
    const documents = await this.#documents(rows, projection, pause)
    return {
      statistics,
      hits: documents.map((document, at) => ({
        document,
        frequencies: hits[at]?.frequencies ?? [],
        length: hits[at]?.length ?? 0,
      })),
    }
  }

  release(): void {
    for (const {part} of this.views) part.release()
  }

  #part(at: number): Part {
    const view = this.views[at]
    assert(view !== undefined, 'a hit is in one of the parts')
    return view.part
  }

  async #accepted(filter: Filter | null, pause: TaskPause): Promise<(RowSet | null)[]> {
    return filter === null ? this.views.map(({live}) => live) : passingRows(this.views, filter, this.schema, pause)
  }

  async #documents(rows: Iterable<PlacedRow>, projection: Projection, pause: TaskPause): Promise<StoredDocument[]> {
    const read = documentReader(this.runtime.here.disk, this.schema, projection)
    const documents: StoredDocument[] = []
    for (const {part, row} of rows) if (documents.push(read(part, row)) % documentsBetweenPauses === 0) await pause()
    return documents
  }
}

function hasTies(found: readonly FoundRow[]): boolean {
  for (let at = 1; at < found.length; at++) if (found[at]?.score === found[at - 1]?.score) return true
  return false
}

function* takeRows(walk: DocidWalk, limit: number, to: number): Generator<PlacedRow> {
  for (let count = 0; count < limit && walk.docid < to; count++) {
    const taken = walk.take()
    if (taken !== null) yield taken
  }
}
