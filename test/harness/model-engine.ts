/**
 * A simple vector engine, whose answers are correct because it looks at every document.
 *
 * It keeps its documents in memory and writes its image to one file, so checkpoints, copies and reopening are real. The
 * contract suite of the engines compares it with zvec. The tests of partitions and the simulator use it.
 */

import {join} from 'node:path'
import {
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
} from '../../src/engine/engine.js'
import {indexPlanOf} from '../../src/engine/index-plan.js'
import {compareScores, metricOf} from '../../src/engine/metric.js'
import {indexesOf, type SpaceIndex} from '../../src/engine/space-indexes.js'
import {textMatch} from '../../src/engine/text/search-text.js'
import {textScorer} from '../../src/engine/text/text-score.js'
import {textWords} from '../../src/engine/text/text-words.js'
import type {Condition, FieldValue, Filter, StoredDocument} from '../../src/entity/document.js'
import {type IndexSpec, isScalarIndexType} from '../../src/entity/field.js'
import type {Space} from '../../src/entity/space.js'
import {type Disk, systemDisk} from '../../src/env/disk.js'
import {assert} from '../../src/errors/assert.js'
import {CodedError} from '../../src/errors/coded-error.js'
import {decodeStored, encodeStored} from '../../src/rpc/document-codec.js'

const imageFile = 'documents.bin'

export class ModelEngine implements VectorEngine {
  /** In docid order, because docids only increase and a replaced document keeps its position. */
  readonly #documents = new Map<string, StoredDocument>()
  #indexed = 0
  #isBuilding = false
  #closed = false
  /** The number of documents that were read with their vectors, which is slow in a real engine. */
  vectorReads = 0
  /** The sizes of the written batches. */
  readonly batches: number[] = []

  private constructor(
    private readonly disk: Disk,
    private readonly directory: string,
    private space: Space,
  ) {}

  static open(directory: string, space: Space): Promise<ModelEngine> {
    return ModelEngine.openOn(systemDisk, directory, space)
  }

  /** The same as `open`, on a given disk. */
  static async openOn(disk: Disk, ...[directory, space]: Parameters<OpenEngine>): Promise<ModelEngine> {
    const engine = new ModelEngine(disk, directory, space)
    await disk.makeDirectory(directory)
    const image = await disk.readFile(join(directory, imageFile))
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
    const metric = metricOf(this.space, field)
    const candidates = this.#ordered().filter((document) => matches(document, filter))
    return search.queries.map((query) => {
      const hits = candidates
        .map((document) => ({document, score: score(metric, query, document.vectors[field] ?? new Float32Array())}))
        .filter(({score}) => score >= minScore && score <= maxScore)
        .sort((a, b) => compareScores(metric, a.score, b.score))
      return hits.slice(0, topK).map((hit) => ({...hit, document: this.#project(hit.document, projection)}))
    })
  }

  async searchText({field, text, topK, filter, projection}: TextSearch): Promise<TextFindings> {
    this.#assertOpen()
    const words = [...new Set(textWords(text))]
    const all = this.#ordered().map((document) => ({
      document,
      ...textMatch(words, textWords(String(document.fields[field])).join(' ')),
    }))
    const statistics = {
      documents: all.length,
      averageLength: all.reduce((sum, {length}) => sum + length, 0) / Math.max(1, all.length),
      words,
      containing: words.map((_, at) => all.filter(({frequencies}) => (frequencies[at] ?? 0) > 0).length),
    }
    const scoreOf = textScorer([statistics])
    const hits = all
      .filter(({document, frequencies}) => matches(document, filter) && frequencies.some((count) => count > 0))
      .sort((a, b) => scoreOf(words, b) - scoreOf(words, a) || a.document.docid - b.document.docid)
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
      indexes: Object.fromEntries(indexesOf(this.space).map((index) => [index.name, this.#stateOf(index)])),
      bytesOnDisk: documents * 100,
      isOutdated: false,
      obsolete: 0,
    }
  }

  async buildIndex(): Promise<void> {
    this.#assertOpen()
    this.#isBuilding = true
    await Promise.resolve()
    this.#isBuilding = false
    this.#indexed = this.#documents.size
  }

  async changeIndexes(
    space: Space,
    _change: {readonly add: readonly IndexSpec[]; readonly remove: readonly string[]},
  ): Promise<void> {
    this.#assertOpen()
    this.space = space
  }

  async checkpoint(directory: string): Promise<void> {
    this.#assertOpen()
    if (await this.disk.exists(directory)) throw new CodedError('INTERNAL_ERROR', `${directory} exists`)
    await this.disk.makeDirectory(directory)
    await this.#writeImage(directory)
  }

  async close(): Promise<void> {
    if (this.#closed) return
    this.#closed = true
    await this.#writeImage(this.directory)
  }

  async #writeImage(directory: string): Promise<void> {
    const path = join(directory, imageFile)
    await this.disk.remove(path)
    const file = await this.disk.open(path, {create: true})
    await file.write(encodeStored(this.#ordered()), 0)
    await file.close()
  }

  #stateOf({type, fields}: SpaceIndex): EngineStatus['indexes'][string] {
    const state = this.#isBuilding ? 'BUILDING' : 'READY'
    if (isScalarIndexType(type)) return {state}
    const {note} = indexPlanOf(this.space, fields[0] ?? '')
    return note === undefined ? {state} : {state, note}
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
    assert(!this.#closed, 'a closed engine is not used')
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

function score(metric: 'L2' | 'InnerProduct', a: Float32Array, b: Float32Array): number {
  assert(a.length === b.length, 'vectors of one field have one dimension')
  let sum = 0
  for (let index = 0; index < a.length; index++) {
    const [left, right] = [a[index] ?? 0, b[index] ?? 0]
    sum += metric === 'L2' ? (left - right) ** 2 : left * right
  }
  return sum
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
    const values = (Array.isArray(value) ? value : [value]) as readonly string[]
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
  }
}

/** Compares a bigint and a number by value. */
function compare(left: number | bigint, right: number | bigint): number {
  return left < right ? -1 : left > right ? 1 : 0
}
