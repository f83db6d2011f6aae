/**
 * An open segment: a file with documents in docid order, and an index file for each vector field and each text field.
 * It never changes. A segment that gets other indexes is a new object, which shares files and delete marks with the old one.
 */

import type {FieldValue, Filter} from '../../entity/document.js'
import type {FileSummary} from '../../env/files/file-summary.js'
import type {RowSet} from '../bitmap.js'
import type {SegmentColumn} from '../columns/column.js'
import type {TextColumnSpec} from '../columns/column-spec.js'
import {SegmentColumns} from '../columns/segment-columns.js'
import type {BlockFile} from '../files/block-file.js'
import {damagedFile} from '../files/block-format.js'
import type {Awaitable, TaskPause} from '../runtime/runtime.js'
import {TextIndex} from '../text/text-index.js'
import type {StoredVectors} from '../vectors/stored-vectors.js'
import type {VectorField} from '../vectors/vector-field.js'
import {VectorIndex} from '../vectors/vector-index.js'
import type {EngineFolder, HeldFile} from './engine-folder.js'
import {filesOfSegment, type IndexRecord, type SegmentRecord} from './manifest.js'
import {type Deletes, type DocidOrder, Part} from './part.js'
import {type EngineSchema, textIndexKey, vectorIndexKey} from './schema.js'
import {segmentVectors} from './write-segment.js'

export interface SegmentIndex {
  readonly record: IndexRecord
  readonly held: HeldFile<VectorIndex | TextIndex> | null
}

export class OpenSegment extends Part {
  readonly count: number
  readonly bytes: number
  readonly record: SegmentRecord
  readonly #columns: SegmentColumns
  /** What searches need of each field, so that they do not look it up again. */
  readonly #byField = new WeakMap<VectorField, {vectors: StoredVectors; index: VectorIndex | null}>()
  readonly #byText = new WeakMap<TextColumnSpec, TextIndex | null>()

  /** Takes over one reference to each of the files. */
  constructor(
    readonly documents: HeldFile<SegmentColumns>,
    readonly indexes: readonly SegmentIndex[],
    deletes: Deletes,
    readonly isIndexed: boolean,
  ) {
    super(deletes)
    this.#columns = documents.reader
    this.count = documents.reader.count
    this.record = {
      rows: this.count,
      isIndexed,
      file: documents.file.summary,
      indexes: indexes.map(({record}) => record),
    }
    this.bytes = filesOfSegment(this.record).reduce((sum, {bytes}) => sum + bytes, 0)
  }

  /** Errors: DATA_CORRUPT, DATA_TOO_NEW, PARTITION_RESOURCE_EXHAUSTED. */
  static async open(folder: EngineFolder, record: SegmentRecord, deletes: Deletes, schema: EngineSchema) {
    const documents = await openDocuments(folder, record.file, schema)
    const indexes: SegmentIndex[] = []
    try {
      if (documents.reader.count !== record.rows)
        throw damagedFile(documents.file.path, 'it has other rows than the manifest says')
      for (const index of record.indexes) indexes.push(await openIndex(folder, index))
    } catch (thrown) {
      releaseFiles(documents, indexes)
      throw thrown
    }
    return new OpenSegment(documents, indexes, deletes, record.isIndexed)
  }

  useSchema({columns}: EngineSchema): void {
    this.#columns.useSpecs(columns)
  }

  indexFor(key: string): SegmentIndex | undefined {
    return this.indexes.find(({record}) => record.key === key)
  }

  /** Whether it has these indexes and no others. */
  hasExactly(keys: readonly string[]): boolean {
    return this.indexes.length === keys.length && keys.every((key) => this.indexFor(key) !== undefined)
  }

  docid(row: number): number {
    return this.#columns.docid(row)
  }

  id(row: number): string {
    return this.#columns.id(row)
  }

  value(field: string, row: number): FieldValue {
    return this.#columns.value(field, row)
  }

  rowOf(id: string): number {
    return this.#columns.ids.rowOf(id)
  }

  matching(filter: Filter, _count: number, pause: TaskPause): Awaitable<RowSet> {
    return this.#columns.matching(filter, pause)
  }

  orderFrom(docid: number): DocidOrder {
    return {rows: null, at: this.#columns.ids.firstRowFrom(docid)}
  }

  vectors(field: VectorField): StoredVectors {
    return this.#ofField(field).vectors
  }

  vectorIndex(field: VectorField): VectorIndex | null {
    return this.#ofField(field).index
  }

  indexedColumn(field: string): SegmentColumn | null {
    return this.#columns.indexedColumn(field)
  }

  textIndex(column: TextColumnSpec): TextIndex | null {
    return this.#byText.getOrInsertComputed(column, () => {
      const reader = this.indexFor(textIndexKey(column))?.held?.reader
      return reader instanceof TextIndex ? reader : null
    })
  }

  protected free(): void {
    releaseFiles(this.documents, this.indexes)
  }

  #ofField(field: VectorField) {
    return this.#byField.getOrInsertComputed(field, () => {
      const reader = this.indexFor(vectorIndexKey(field))?.held?.reader
      const vectors = segmentVectors(this.documents.file, field, this.count)
      return {vectors, index: reader instanceof VectorIndex ? reader : null}
    })
  }
}

export function openDocuments(folder: EngineFolder, summary: FileSummary, {columns}: EngineSchema) {
  return folder.open(summary, (file) => SegmentColumns.open(file, columns))
}

export async function openIndex(folder: EngineFolder, record: IndexRecord): Promise<SegmentIndex> {
  const {file} = record
  if (file === null) return {record, held: null}
  const kind = file.path.endsWith('.text') ? TextIndex : VectorIndex
  const open = (opened: BlockFile): Promise<TextIndex | VectorIndex> => kind.open(folder.runtime, opened)
  const held = await folder.open(file, open, (index) => index.release())
  return {record, held}
}

export function releaseFiles(documents: HeldFile<SegmentColumns>, indexes: readonly SegmentIndex[]): void {
  for (const {held} of indexes) held?.release()
  documents.release()
}
