/**
 * One generation of an engine's data: an open zvec collection with what reads need, which is its columns and how each
 * vector field is searched.
 *
 * The indexes of vector fields are part of the structure that a collection is created with. zvec can replace one only
 * while it blocks the JavaScript thread (5 s for 20,000 documents), so the engine writes a new collection instead
 * (`successor.ts`) and closes this one when its last search has ended.
 */

import {existsSync} from 'node:fs'
import {isDeepStrictEqual} from 'node:util'
import {type ZVecCollection, ZVecCreateAndOpen, ZVecOpen} from '@zvec/zvec'
import type {StoredDocument} from '../entity/document.js'
import type {Space} from '../entity/space.js'
import {CodedError} from '../errors/coded-error.js'
import {type Columns, columnsOf, docidColumn, type VectorColumn} from './columns.js'
import {emptyDirectory} from './directory-image.js'
import {indexPlanOf} from './index-plan.js'
import type {Params} from './index-types/index-type.js'
import {vectorIndexType} from './index-types/registry.js'
import {indexMetric} from './metric.js'
import {ReadGate} from './read-gate.js'
import {hasVectorIndexOn, indexedScalars, vectorIndexOf} from './space-indexes.js'
import {ZvecReads} from './zvec-reads.js'
import {RowReader, rowOf} from './zvec-rows.js'
import {hasTextsOf, presentIndex, scalarIndexParams, zvecSchema} from './zvec-schema.js'
import type {SearchPlan} from './zvec-search-plan.js'

interface FieldPlan extends SearchPlan {
  /** How the collection's structure compares with what the space wants. A field without an index may have any. */
  readonly fit: 'wanted' | 'uncompressed' | 'outdated'
  readonly note: string | undefined
}

export class ZvecGeneration {
  readonly reads: ZvecReads
  readonly ids = {areInColumn: false}
  /** Counts whole operations, each of which may read several times. */
  readonly #uses = new ReadGate()
  readonly #rowReads = new ReadGate()
  /** The columns with a scalar index. */
  readonly #indexed = new Set([docidColumn])
  #plans: ReadonlyMap<string, FieldPlan> = new Map()
  #isOutdated = false

  /** Errors: DATA_CORRUPT if the existing files do not open. */
  static open(directory: string, space: Space, ceiling: () => number): ZvecGeneration {
    if (!existsSync(directory)) {
      const columns = columnsOf(space)
      return new ZvecGeneration(ZVecCreateAndOpen(directory, zvecSchema(space, columns)), columns, space, ceiling)
    }
    const zvec = opened(directory)
    const present = new Set(zvec.schema.fields().map(({name}) => name))
    const columns = columnsOf(space, ({name}) => present.has(name))
    return new ZvecGeneration(zvec, columns, space, ceiling)
  }

  private constructor(
    readonly zvec: ZVecCollection,
    readonly columns: Columns,
    space: Space,
    /** Greater than every docid. */
    ceiling: () => number,
  ) {
    this.reads = new ZvecReads(zvec, columns, this.#rowReads, {
      ceiling,
      isIndexed: (column) => this.#indexed.has(column),
    })
    this.matchIndexes(space)
  }

  /** The collection remains open until `operation` has ended, even if another one has replaced it. */
  use<T>(operation: () => Promise<T>): Promise<T> {
    return this.#uses.run(operation)
  }

  planOf(field: string): FieldPlan | undefined {
    return this.#plans.get(field)
  }

  /** Whether the vector and full-text indexes of the space need another structure than this collection has. */
  get isOutdated(): boolean {
    return this.#isOutdated
  }

  /** Creates and drops scalar indexes until they match the space, and searches vectors as the space wants it. */
  matchIndexes(space: Space): void {
    const wanted = indexedScalars(space)
    const present = new Set(this.zvec.schema.fields().flatMap(({name, indexParams}) => (indexParams ? name : [])))
    for (const {name: fieldName, field} of this.columns.scalars) {
      if (wanted.has(field) && !present.has(fieldName)) {
        this.zvec.createIndexSync({fieldName, indexParams: scalarIndexParams})
      }
      if (!wanted.has(field) && present.has(fieldName)) this.zvec.dropIndexSync(fieldName)
      if (wanted.has(field)) this.#indexed.add(fieldName)
      else this.#indexed.delete(fieldName)
    }
    this.#plans = new Map(this.columns.vectors.map((column) => [column.field, this.#planFor(space, column)]))
    this.#isOutdated = !hasTextsOf(space, this.columns) || [...this.#plans.values()].some(({fit}) => fit === 'outdated')
  }

  /** Makes the collection outdated if the index of this field could be compressed, and is not. */
  requireCompression(field: string): void {
    this.#isOutdated ||= this.#plans.get(field)?.fit === 'uncompressed'
  }

  /** Runs `task`, which needs the whole collection, while nobody reads it. */
  alone<T>(task: () => T): Promise<T> {
    return this.#rowReads.alone(task)
  }

  /** Seals the segment that is being written, which waits for running reads (`alone`); opening an iterator does that. */
  seal(): void {
    this.zvec.iterDocsSync({outputFields: [], includeVector: false}).closeSync()
  }

  /**
   * Ensures that the documents to be indexed are in at least two segments after the next seal: it seals, and writes one
   * document again. Returns that document; null if there is none.
   *
   * zvec 0.7.0 assigns vectors to the wrong documents when it indexes a single segment from which documents were
   * deleted or updated: with 250 documents, one update and `optimize` left 245 with the vector of a neighbour. With two
   * segments, 150 random histories of writes, deletes, builds and reopenings were all correct. An extra row that is not
   * a document would work too, but a vector unlike the data becomes a hub of the graph: recall fell from 0.998 to 0.22.
   */
  split(): StoredDocument | null {
    const reader = new RowReader(this.columns, {fields: 'all', vectors: [...this.columns.vectorByField.keys()]})
    const {outputFields, includeVector} = reader
    // this seals the segment too; a query here could wait for a running one and block the whole process
    const rows = this.zvec.iterDocsSync({outputFields, includeVector})
    const {value: row} = rows.next()
    rows.closeSync()
    if (row === undefined) return null
    const document = reader.read(row)
    this.zvec.upsertSync([rowOf(document, this.columns)])
    return document
  }

  /** Refuses new reads, waits for the running ones, and closes the collection. */
  async close(): Promise<void> {
    await this.#rowReads.close()
    this.zvec.closeSync()
  }

  /**
   * Waits for running operations, of which there must be no new ones, closes the collection, and removes its files. The
   * directory stays, because its absence is a fault.
   */
  async retire(): Promise<void> {
    const {path} = this.zvec
    await this.#uses.close()
    await this.close()
    await emptyDirectory(path)
  }

  #planFor(space: Space, {name: column, field, dimension}: VectorColumn): FieldPlan {
    const index = vectorIndexOf(space, field)
    const type = vectorIndexType(index.type)
    const metric = indexMetric(index)
    const wanted = indexPlanOf(space, field)
    const {structure, metric: ranked} = presentIndex(this.zvec.schema, column)
    const has = (other: unknown) => ranked === metric && isDeepStrictEqual(structure, other)
    const plan = {column, dimension, metric, structure, effort: (request: Params) => type.effort(request, index.params)}
    if (has(wanted.uncompressed))
      return {
        ...plan,
        by: 'index',
        fit: 'uncompressed',
        note: `uses ${structure.kind} with full vectors; a rebuild compresses them`,
      }
    const by = ranked !== metric ? 'scores' : structure.kind !== wanted.structure.kind ? 'scan' : 'index'
    const fit = has(wanted.structure) || !hasVectorIndexOn(space, field) ? 'wanted' : 'outdated'
    return {...plan, by, fit, note: wanted.note}
  }
}

function opened(directory: string): ZVecCollection {
  try {
    return ZVecOpen(directory)
  } catch (thrown) {
    const reason = thrown instanceof Error ? thrown.message : String(thrown)
    throw new CodedError('DATA_CORRUPT', `the engine data in ${directory} cannot be opened: ${reason}`, {cause: thrown})
  }
}
