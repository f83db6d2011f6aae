/**
 * The documents of a segment, apart from their vectors, and the filters on them.
 *
 * Ids and docids are in memory (`segment-ids.ts`). Values stay in the file and are read by verified blocks (`column.ts`).
 * A filter becomes a bitmap (`matching-rows.ts`), from the index of each column: `number-index.ts` for numbers and
 * `string-index.ts` for texts. `column-format.ts` has the layout, and `write-columns.ts` writes it.
 *
 * Whatever bytes the file has, every method returns values of the right type or throws DATA_CORRUPT, in time and memory
 * that the size of the file bounds.
 */
import type {FieldValue, Filter} from '../../entity/document.js'
import {type FieldType, widerTypes} from '../../entity/field.js'
import type {RowSet} from '../bitmap.js'
import type {BlockFile} from '../files/block-file.js'
import {damagedFile} from '../files/block-format.js'
import type {Awaitable, TaskPause} from '../runtime/runtime.js'
import {runSteps} from '../runtime/steps.js'
import {AbsentColumn, type SegmentColumn, storedColumn} from './column.js'
import {type ColumnNote, columnEncodingOf, columnPrefix, columnsNote} from './column-format.js'
import type {ColumnSpec, DocumentRows} from './column-spec.js'
import {FilterCache} from './filter-cache.js'
import {columnOf, matchingRows} from './matching-rows.js'
import {SegmentIds} from './segment-ids.js'

export class SegmentColumns implements DocumentRows {
  readonly count: number
  #specs: ReadonlyMap<string, ColumnSpec> = new Map()
  #columns: ReadonlyMap<string, SegmentColumn> = new Map()
  #cache = new FilterCache()

  private constructor(
    private readonly file: BlockFile,
    readonly ids: SegmentIds,
  ) {
    this.count = ids.count
  }

  /** Works on any thread. The caller keeps the file open, and closes it. */
  static async open(file: BlockFile, specs: readonly ColumnSpec[]): Promise<SegmentColumns> {
    const columns = new SegmentColumns(file, await SegmentIds.open(file))
    columns.useSpecs(specs)
    return columns
  }

  /**
   * Takes the fields of a changed space. A field that the file lacks reads as never set, also if it has a dropped one of that name.
   * Fields that are unchanged keep their indexes in memory.
   */
  useSpecs(specs: readonly ColumnSpec[]): void {
    const stored = storedNotes(this.file)
    const columnFor = (spec: ColumnSpec) =>
      isSameSpec(spec, this.#specs.get(spec.field)) ? columnOf(this.#columns, spec.field) : this.#open(spec, stored)
    this.#columns = new Map(specs.map((spec) => [spec.field, columnFor(spec)]))
    this.#specs = new Map(specs.map((spec) => [spec.field, spec]))
    this.#cache = new FilterCache()
  }

  docid(row: number): number {
    return this.ids.docid(row)
  }

  id(row: number): string {
    return this.ids.id(row)
  }

  value(field: string, row: number): FieldValue {
    return columnOf(this.#columns, field).value(row)
  }

  /** Null if the field has no index for filters. */
  indexedColumn(field: string): SegmentColumn | null {
    return this.#specs.get(field)?.isIndexed ? columnOf(this.#columns, field) : null
  }

  /**
   * Returns the rows that match, deleted ones included. For a filter that equals a recent one, it returns the same object
   * at once. Otherwise it returns a promise only if `pause` does.
   */
  matching(filter: Filter, pause: TaskPause): Awaitable<RowSet> {
    const cache = this.#cache
    const known = cache.get(filter)
    if (known !== undefined) return known
    const rows = runSteps(matchingRows(filter, this.#columns, this.count), pause)
    return rows instanceof Promise ? rows.then((found) => cache.keep(filter, found)) : cache.keep(filter, rows)
  }

  #open(spec: ColumnSpec, stored: StoredNotes): SegmentColumn {
    const {file, count} = this
    const note = stored.get(spec.field)
    const type = note?.type as FieldType
    const isOfType = type === spec.type || widerTypes.get(type)?.includes(spec.type)
    if (note === undefined || !isOfType || (note.since ?? 0) !== (spec.since ?? 0)) return new AbsentColumn(spec, count)
    const encoding = columnEncodingOf(type)
    if (note.encoding !== encoding) throw damagedFile(file.path, `field ${spec.field} has an unknown encoding`)
    return storedColumn({file, prefix: note.prefix, count}, spec.type, encoding)
  }
}

type StoredNotes = ReadonlyMap<string | undefined, Partial<ColumnNote> & {readonly prefix: string}>

function storedNotes(file: BlockFile): StoredNotes {
  const notes = file.note<readonly (ColumnNote | null)[]>(columnsNote)
  if (!Array.isArray(notes)) throw damagedFile(file.path, 'it has no list of columns')
  return new Map(notes.map((note, position) => [note?.field, {...note, prefix: columnPrefix(position)}]))
}

function isSameSpec(a: ColumnSpec, b: ColumnSpec | undefined): boolean {
  return a.type === b?.type && a.isNullable === b.isNullable && a.isIndexed === b.isIndexed && a.since === b.since
}
