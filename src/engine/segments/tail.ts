/**
 * The newest documents, in memory and in the order of writing. A tail is searched without an index, so it is kept short:
 * when it is full, it is sealed and flushed to a segment, and a new one begins.
 */

import type {FieldValue, Filter, StoredDocument} from '../../entity/document.js'
import {FieldType} from '../../entity/field.js'
import {firstReached} from '../../entity/first-at-least.js'
import {assert} from '../../errors/assert.js'
import type {RowSet} from '../bitmap.js'
import {type ColumnSpec, defaultValueOf, type TextColumnSpec} from '../columns/column-spec.js'
import {copyShared} from '../files/copy-shared.js'
import {widened} from '../filter/bound.js'
import {filteredValue} from '../filter/json-terms.js'
import type {TaskPause} from '../runtime/runtime.js'
import {TailTexts} from '../text/tail-texts.js'
import {encodeVector, type StoredVectors, storedVectorBytes} from '../vectors/stored-vectors.js'
import type {VectorField} from '../vectors/vector-field.js'
import {Deletes, type DocidOrder, Part} from './part.js'
import {type EngineSchema, textIndexKey} from './schema.js'
import {matchingTailRows} from './tail-filter.js'
import {returnTailMemory, takeTailMemory} from './tail-memory.js'

/** A search compares every vector of a tail, and a flush hands its values to another thread. These limit both. */
const tailRowsMax = 8_192
const tailBytesMax = 16 * 1024 * 1024
/** A tail that is being searched is flushed sooner. That costs more merges, but a search takes 3 ms for a tail of the full size. */
const searchedBytesMax = 2 * 1024 * 1024
const valueBytes = 8

/** The rows of a tail as plain data. */
export interface TailRows {
  readonly ids: readonly string[]
  readonly docids: readonly number[]
  readonly values: ReadonlyMap<string, readonly FieldValue[]>
  readonly vectors: ReadonlyMap<string, Uint8Array>
}

export class Tail extends Part {
  readonly isIndexed = false
  /** Whether the rows are in docid order. */
  #isOrdered = true
  bytes = 0
  /** Whether a search has compared its vectors. */
  isSearched = false
  readonly #ids: string[] = []
  readonly #docids: number[] = []
  #values = new Map<string, FieldValue[]>()
  /** The terms of JSON fields, as far as filters have needed them. */
  readonly #terms = new WeakMap<readonly FieldValue[], FieldValue[]>()
  /** Views of shared memory, so that other threads search them without a copy. A larger one replaces a full one. */
  #vectors = new Map<string, Uint8Array>()
  readonly #rowById = new Map<string, number>()
  readonly #texts = new Map<string, TailTexts>()
  #order = new Uint32Array()
  #schema: EngineSchema
  #onFree = () => {}

  constructor(schema: EngineSchema) {
    super(new Deletes())
    this.#schema = schema
    this.useSchema(schema)
  }

  get count(): number {
    return this.#ids.length
  }

  get isFull(): boolean {
    return this.count >= tailRowsMax || this.bytes >= (this.isSearched ? searchedBytesMax : tailBytesMax)
  }

  get rows(): TailRows {
    return {ids: this.#ids, docids: this.#docids, values: this.#values, vectors: this.#vectors}
  }

  /** A field that is new has its default in all rows. A flush may still read the former maps, so they are replaced. */
  useSchema(schema: EngineSchema): void {
    const {columns, vectors} = this.#schema
    const valuesOf = (column: ColumnSpec) => {
      const before = columns.find(({field, since}) => field === column.field && since === column.since)
      const values = (before && this.#values.get(column.field)) ?? this.#ids.map(() => defaultValueOf(column))
      return before?.type === column.type ? values : values.map((value) => widened(value, column.type))
    }
    const isKept = (name: string) =>
      schema.vectors.some(
        (field) => field.name === name && vectors.some((old) => old.name === name && old.since === field.since),
      )
    this.#values = new Map(schema.columns.map((column) => [column.field, valuesOf(column)]))
    this.#vectors = new Map([...this.#vectors].filter(([name]) => isKept(name)))
    this.#schema = schema
  }

  append({id, docid, fields, vectors}: StoredDocument): void {
    const row = this.count
    for (const field of this.#schema.vectors) {
      this.#putVector(field, row, Object.hasOwn(vectors, field.name) ? vectors[field.name] : undefined)
    }
    for (const column of this.#schema.columns) {
      const given = Object.hasOwn(fields, column.field) ? (fields[column.field] ?? null) : defaultValueOf(column)
      const value = column.type !== FieldType.vector ? given : Object.hasOwn(vectors, column.field) ? 1 : null
      this.#values.get(column.field)?.push(value)
      this.bytes += bytesOfValue(value)
    }
    this.#isOrdered &&= docid > (this.#docids[row - 1] ?? -1)
    this.#ids.push(id)
    this.#docids.push(docid)
    this.#rowById.set(id, row)
    this.bytes += bytesOfValue(id) + valueBytes
  }

  docid(row: number): number {
    return this.#docids[row] ?? -1
  }

  id(row: number): string {
    return this.#ids[row] ?? ''
  }

  value(field: string, row: number): FieldValue {
    return this.#values.get(field)?.[row] ?? null
  }

  rowOf(id: string): number {
    return this.#rowById.get(id) ?? -1
  }

  matching(filter: Filter, count: number, pause: TaskPause): Promise<RowSet> {
    const {columns} = this.#schema
    const values = this.#values
    const readerOf = ({field, type}: ColumnSpec) => {
      const stored = values.get(field) ?? []
      if (type !== FieldType.json) return (row: number) => stored[row] ?? null
      const terms = this.#terms.getOrInsert(stored, [])
      return (row: number) => (terms[row] ??= filteredValue(stored[row] ?? null, type))
    }
    return matchingTailRows(filter, {columns, readerOf, count}, pause)
  }

  orderFrom(docid: number, count: number): DocidOrder {
    const rows = this.#isOrdered ? null : this.#sortedRows(count)
    return {rows, at: firstReached(count, (at) => this.docid(rows?.[at] ?? at) >= docid)}
  }

  vectors({name}: VectorField, count: number): StoredVectors {
    return tailVectors(this.#vectors.get(name), count)
  }

  vectorIndex(): null {
    return null
  }

  indexedColumn(): null {
    return null
  }

  textIndex(column: TextColumnSpec): TailTexts {
    const [{field, analyser}, key] = [column, textIndexKey(column)]
    const textOf = (row: number) => {
      const text = this.value(field, row)
      return typeof text === 'string' ? text : null
    }
    return this.#texts.getOrInsertComputed(key, () => new TailTexts(textOf, analyser))
  }

  /** Keeps the segment to which this tail was flushed for as long as somebody holds the tail. */
  hold(segment: Part): void {
    segment.retain()
    this.#onFree = () => segment.release()
  }

  protected free(): void {
    for (const memory of this.#vectors.values()) returnTailMemory(memory)
    this.#onFree()
  }

  #sortedRows(count: number): Uint32Array {
    if (this.#order.length !== count) {
      const rows = Array.from({length: count}, (_, row) => row)
      this.#order = Uint32Array.from(rows.sort((a, b) => this.docid(a) - this.docid(b)))
    }
    return this.#order
  }

  #putVector(field: VectorField, row: number, vector: Float32Array | undefined): void {
    assert(
      vector === undefined ? field.isNullable === true : vector.length === field.length,
      `a stored document has a vector of ${field.length} elements`,
    )
    const bytes = storedVectorBytes(field)
    let memory = this.#vectors.get(field.name) ?? new Uint8Array()
    if (memory.length < (row + 1) * bytes) {
      const larger = takeTailMemory(roomAfter(row, bytes) * bytes)
      // Rows from before the field was added have no vector.
      larger.fill(0, memory.length, row * bytes).set(memory)
      memory = larger
      this.#vectors.set(field.name, memory)
    }
    if (vector === undefined) memory.fill(0, row * bytes, (row + 1) * bytes)
    else copyShared(encodeVector(field, vector), memory, row * bytes)
    this.bytes += bytes
  }
}

export function tailVectors(memory: Uint8Array | undefined, rows: number): StoredVectors {
  return memory === undefined ? {rows, isAbsent: true} : {rows, memory}
}

/** glibc maps a block of this size anew, so its pages cost nothing until they are used. A smaller one it may clear at once, for 30 ms. */
const mappedBytesMin = 32 * 1024 * 1024

/** The next capacity in rows. Past a 32nd of its limit, a tail gets room for all of its rows, and for the last batch, which overshoots. */
function roomAfter(rows: number, rowBytes: number): number {
  const fullRows = Math.min(tailRowsMax, Math.ceil(tailBytesMax / rowBytes))
  if (rows < fullRows / 32) return Math.max(16, 4 * rows)
  const room = Math.ceil(1.25 * Math.max(rows, fullRows))
  return room * rowBytes < mappedBytesMin / 8 ? room : Math.max(room, Math.ceil(mappedBytesMin / rowBytes))
}

function bytesOfValue(value: FieldValue): number {
  if (typeof value === 'string') return valueBytes + value.length
  if (typeof value !== 'object' || value === null) return valueBytes
  return value.reduce((sum, element) => sum + valueBytes + element.length, valueBytes)
}
