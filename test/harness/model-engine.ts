/**
 * A simple engine, whose answers are correct because it looks at every document. The contract suite of the engines
 * compares the real one with it. It keeps its documents in memory, and writes a checkpoint to one file.
 */

import {join} from 'node:path'
import {
  type CountQuery,
  type Counts,
  type EngineStatus,
  type FilterQuery,
  type Hit,
  type OpenReplicaEngine,
  type Page,
  type PageQuery,
  type Projection,
  type ReplicaEngine,
  type SortedDocument,
  type SortedQuery,
  type TextFindings,
  type TextSearch,
  type VectorSearch,
  writeBatchMax,
} from '../../src/engine/engine.js'
import {compareScalars, type Scalar, scalarsOf} from '../../src/engine/filter/json-terms.js'
import {compareScores, metricOf} from '../../src/engine/metric.js'
import {indexStates} from '../../src/engine/segments/engine-status.js'
import {manifestName} from '../../src/engine/segments/manifest.js'
import {byFrequency, comparePositions, sortValue} from '../../src/engine/sort-keys.js'
import {type TextMatch, textScorer} from '../../src/engine/text/text-score.js'
import {textWords} from '../../src/engine/text/text-words.js'
import type {Condition, FieldValue, Filter, StoredDocument} from '../../src/entity/document.js'
import {stringifyJson} from '../../src/entity/json.js'
import type {Space} from '../../src/entity/space.js'
import {type Disk, systemDisk} from '../../src/env/disk.js'
import {type FileSummary, fileSummaries} from '../../src/env/files/file-summary.js'
import {assert} from '../../src/errors/assert.js'
import {CodedError} from '../../src/errors/coded-error.js'
import {decodeStored, encodeStored} from '../../src/rpc/document-codec.js'
import {scoreOf} from './score-of.js'

export class ModelEngine implements ReplicaEngine {
  /** In docid order, because docids only increase and a replaced document keeps its position. */
  readonly #documents = new Map<string, StoredDocument>()
  failure: Error | null = null
  #indexed = 0
  #isBuilding = false
  #closed = false
  /** The number of documents that were read with their vectors, which is slow in a real engine. */
  vectorReads = 0
  /** The sizes of the written batches. */
  readonly batches: number[] = []

  private constructor(
    private readonly disk: Disk,
    private space: Space,
  ) {}

  static open(directory: string, space: Space): Promise<ModelEngine> {
    return ModelEngine.openOn(systemDisk, directory, space)
  }

  /** The same as `open`, on a given disk. */
  static async openOn(disk: Disk, ...[directory, space]: Parameters<OpenReplicaEngine>): Promise<ModelEngine> {
    const engine = new ModelEngine(disk, space)
    await disk.makeDirectory(directory)
    const image = await disk.readFile(join(directory, manifestName))
    if (image !== null) {
      try {
        for (const document of decodeStored(image)) engine.#documents.set(document.id, document)
      } catch (thrown) {
        throw new CodedError('DATA_CORRUPT', `${directory}: ${(thrown as Error).message}`)
      }
    }
    engine.#indexed = engine.#documents.size
    return engine
  }

  async prepareWrite(): Promise<void> {}

  upsert(documents: readonly StoredDocument[]): void {
    this.#assertOpen()
    assert(documents.length <= writeBatchMax, 'a batch is bounded')
    assert(new Set(documents.map(({id}) => id)).size === documents.length, 'one version of each id in a batch')
    this.batches.push(documents.length)
    for (const document of documents) this.#documents.set(document.id, copy(document))
    this.#indexed = Math.min(this.#indexed, this.#documents.size)
  }

  delete(ids: readonly string[]): number {
    this.#assertOpen()
    const count = ids.filter((id) => this.#documents.delete(id)).length
    this.#indexed = Math.min(this.#indexed, this.#documents.size)
    return count
  }

  docids(ids: readonly string[]): ReadonlyMap<string, number> {
    this.#assertOpen()
    return new Map(ids.flatMap((id) => this.#found(id).map(({docid}): [string, number] => [id, docid])))
  }

  fetch(ids: readonly string[], projection: Projection): ReadonlyMap<string, StoredDocument> {
    this.#assertOpen()
    return new Map(ids.flatMap((id) => this.#found(id).map((document) => [id, this.#project(document, projection)])))
  }

  async query({filter, offset, limit, projection}: FilterQuery): Promise<StoredDocument[]> {
    this.#assertOpen()
    const found = this.#ordered().filter((document) => matches(document, filter))
    return found.slice(offset, offset + limit).map((document) => this.#project(document, projection))
  }

  async sorted({filter, keys, after, limit, projection}: SortedQuery): Promise<SortedDocument[]> {
    const found = await this.query({
      filter,
      offset: 0,
      limit: Infinity,
      projection: {fields: 'all', vectors: projection.vectors},
    })
    return found
      .map((document) => {
        const values = keys.map((key) => sortValue({...document.fields, _id: document.id}[key.field] ?? null, key))
        return {document: this.#project(document, projection), id: document.id, values}
      })
      .filter((one) => after === null || comparePositions(one, after, keys) >= (after.isIncluded ? 0 : 1))
      .sort((a, b) => comparePositions(a, b, keys))
      .slice(0, limit)
  }

  async count({filter, facets}: CountQuery): Promise<Counts> {
    const found = await this.query({filter, offset: 0, limit: Infinity, projection: {fields: 'all', vectors: []}})
    const counted = facets.map(({field, path, limit, among}) => {
      const all = found.flatMap(({fields}) => scalarsOf(fields[field] ?? null, path)).sort(compareScalars)
      const counts = new Map<Scalar, number>()
      for (const value of all)
        if (among?.includes(stringifyJson(value)) !== false) counts.set(value, (counts.get(value) ?? 0) + 1)
      const values = limit === 0 ? [] : [...counts].sort(byFrequency)
      return {
        values: values.slice(0, limit),
        nextCount: values[limit]?.[1] ?? 0,
        min: all[0] ?? null,
        max: all.at(-1) ?? null,
      }
    })
    return {documents: found.length, facets: counted}
  }

  async page({filter, from, to, limit, projection}: PageQuery): Promise<Page> {
    this.#assertOpen()
    const inRange = this.#ordered().filter(({docid}) => docid >= from && docid < to)
    const found = inRange.filter((document) => matches(document, filter))
    const documents = found.slice(0, limit).map((document) => this.#project(document, projection))
    return {documents, next: found.length > limit ? (documents.at(-1)?.docid ?? 0) + 1 : null}
  }

  async search(search: VectorSearch): Promise<Hit[][]> {
    this.#assertOpen()
    const {field, filter, topK, projection, minScore = -Infinity, maxScore = Infinity} = search
    const metric = metricOf(this.space, field, search.params)
    const candidates = this.#ordered().filter((document) => matches(document, filter))
    return search.queries.map((query) => {
      const hits = candidates
        .map((document) => ({document, score: scoreOf(metric, query, document.vectors[field] ?? new Float32Array())}))
        .filter(({score}) => score >= minScore && score <= maxScore)
        .sort((a, b) => compareScores(metric, a.score, b.score) || (a.document.id < b.document.id ? -1 : 1))
      return hits.slice(0, topK).map((hit) => ({...hit, document: this.#project(hit.document, projection)}))
    })
  }

  async searchText({field, text, topK, filter, projection, statistics: given}: TextSearch): Promise<TextFindings> {
    this.#assertOpen()
    const words = [...new Set(textWords(text))]
    const all = this.#ordered().map((document) => ({
      document,
      ...textMatch(words, textWords(String(document.fields[field] ?? '')).join(' ')),
    }))
    const statistics = {
      documents: all.length,
      averageLength: all.reduce((sum, {length}) => sum + length, 0) / Math.max(1, all.length),
      words,
      containing: words.map((_, at) => all.filter(({frequencies}) => (frequencies[at] ?? 0) > 0).length),
    }
    const textScore = textScorer([given ?? statistics])
    const hits = all
      .filter(({document, frequencies}) => matches(document, filter) && frequencies.some((count) => count > 0))
      .sort((a, b) => textScore(words, b) - textScore(words, a) || (a.document.id < b.document.id ? -1 : 1))
    return {
      statistics,
      hits: hits.slice(0, topK).map((hit) => ({...hit, document: this.#project(hit.document, projection)})),
    }
  }

  async scan(from: number, to: number, limit: number, projection: Projection): Promise<StoredDocument[]> {
    this.#assertOpen()
    const found = this.#ordered().filter(({docid}) => docid >= from && docid < to)
    return found.slice(0, limit).map((document) => this.#project(document, projection))
  }

  status(): EngineStatus {
    const documents = this.#documents.size
    const isWhole = this.#indexed === documents && documents > 0
    return {
      documents,
      indexed: this.#indexed,
      indexStatus: this.#isBuilding ? 1 : isWhole ? 2 : 0,
      indexes: indexStates(this.space, this.#isBuilding, null),
      bytesOnDisk: documents * 100,
      isOutdated: false,
    }
  }

  buildBytes(): number | null {
    return this.#indexed < this.#documents.size ? this.status().bytesOnDisk : null
  }

  async buildIndex(): Promise<void> {
    this.#assertOpen()
    this.#isBuilding = true
    await Promise.resolve()
    this.#isBuilding = false
    this.#indexed = this.#documents.size
  }

  changeIndexes(space: Space): void {
    this.#assertOpen()
    this.space = space
  }

  async checkpoint(directory: string): Promise<readonly FileSummary[]> {
    this.#assertOpen()
    const image = encodeStored(this.#ordered())
    if (await this.disk.exists(directory)) throw new CodedError('INTERNAL_ERROR', `${directory} exists`)
    await this.disk.makeDirectory(directory)
    const file = await this.disk.open(join(directory, manifestName), {create: true})
    await file.write(image, 0)
    await file.close()
    return fileSummaries(this.disk, directory)
  }

  async close(): Promise<void> {
    this.#closed = true
  }

  #found(id: string): StoredDocument[] {
    const document = this.#documents.get(id)
    return document === undefined ? [] : [document]
  }

  #ordered(): StoredDocument[] {
    return [...this.#documents.values()].sort((a, b) => a.docid - b.docid)
  }

  #project({id, docid, fields, vectors}: StoredDocument, projection: Projection): StoredDocument {
    if (projection.vectors.length > 0) this.vectorReads++
    const wanted = projection.fields === 'all' ? Object.keys(fields) : projection.fields
    return {id, docid, fields: pick(fields, wanted), vectors: pick(vectors, projection.vectors)}
  }

  #assertOpen(): void {
    assert(!this.#closed, 'the engine is not closed')
  }
}

/** Vectors from the log are views of a batch. Copying them allows the batch to be freed. */
function copy(document: StoredDocument): StoredDocument {
  const vectors = Object.entries(document.vectors).map(([name, vector]) => [name, vector.slice()])
  return {...document, vectors: Object.fromEntries(vectors)}
}

function pick<T>(record: Readonly<Record<string, T>>, names: readonly string[]): Record<string, T> {
  return Object.fromEntries(Object.entries(record).filter(([name]) => names.includes(name)))
}

function matches({fields}: Pick<StoredDocument, 'fields'>, filter: Filter | null): boolean {
  if (filter === null) return true
  const holds = (part: Condition | Filter) =>
    'conditions' in part ? matches({fields}, part) : conditionHolds(fields[part.field], part)
  return filter.operator === 'AND' ? filter.conditions.every(holds) : filter.conditions.some(holds)
}

function conditionHolds(value: FieldValue | undefined, condition: Condition): boolean {
  if (condition.operator === 'IS NULL') return value === null
  if (value === null) return false
  if (condition.operator === 'IS NOT NULL') return true
  if (condition.operator === 'IN' || condition.operator === 'NOT IN') {
    const values = (Array.isArray(value) ? value : [value]) as readonly (string | number | bigint)[]
    return values.some((item) => condition.value.includes(item)) === (condition.operator === 'IN')
  }
  const order = compare(value as number | bigint, condition.value as number | bigint)
  switch (condition.operator) {
    case '<':
      return order < 0
    case '<=':
      return order <= 0
    case '>':
      return order > 0
    case '>=':
      return order >= 0
    case '=':
      return order === 0
    case '!=':
      return order !== 0
    default:
      throw new Error(`the model has no ${condition.operator}: test/questions has the reference for it`)
  }
}

/** Compares a bigint and a number by value. */
function compare(left: number | bigint, right: number | bigint): number {
  return left < right ? -1 : left > right ? 1 : 0
}

/** Returns how a text matches, without an index. `text` has single spaces between its words. */
export function textMatch(words: readonly string[], text: string): TextMatch {
  const found = text.split(' ')
  return {frequencies: words.map((word) => found.filter((one) => one === word).length), length: text.length}
}
