/**
 * The sections of a segment's file that hold its documents, apart from the vectors.
 *
 *     docid              │ docid │ …                ascending whole numbers
 *     id.keys …          a dictionary, whose entries are numbered like the rows (`dictionary.ts`)
 *     id.values, .ends   as a column of strings, the ids that the dictionary abridges; only if there are any
 *
 *     columnK.values     │ value │ …                by row; null takes a zero among numbers, and no byte among texts
 *     columnK.ends       │ end of the value │ …     ascending whole numbers; only for `text` and `texts`
 *     columnK.nulls      a bitmap; only if there is a null
 *     columnK.order      the index of a column of numbers (`number-index.ts`)
 *     columnK.postings … the index of a column of texts (`string-index.ts`)
 *
 *     text               UTF-8 (`text-bytes.ts`)
 *     texts              │ u32 bytes │ text │ u32 bytes │ text │ …
 *     whole numbers      u32 each if the last one fits, or else f64; the size of the section tells which
 *
 * The note `columns` lists the columns, and K is a position in that list.
 */
import {FieldType} from '../../entity/field.js'
import {assert} from '../../errors/assert.js'
import type {BlockFile, FileSection} from '../files/block-file.js'
import {damagedFile} from '../files/block-format.js'

export type NumberEncoding = 'int32' | 'int64' | 'float32' | 'float64'
export type TextEncoding = 'text' | 'texts'
export type ColumnEncoding = NumberEncoding | TextEncoding

export interface ColumnNote {
  readonly field: string
  readonly type: FieldType
  readonly encoding: ColumnEncoding
  /** As in `ColumnSpec`. */
  readonly since?: number
}

export interface ColumnPlace {
  readonly file: BlockFile
  readonly prefix: string
  readonly count: number
}

export const columnsNote = 'columns'
/** For sections of which a hit needs a few bytes. */
export const valueBlockBytes = 1024

const encodings = new Map<FieldType, ColumnEncoding>([
  [FieldType.int, 'int32'],
  [FieldType.long, 'int64'],
  [FieldType.date, 'int64'],
  [FieldType.float, 'float32'],
  [FieldType.double, 'float64'],
  [FieldType.string, 'text'],
  [FieldType.stringArray, 'texts'],
  [FieldType.bool, 'int32'],
  [FieldType.json, 'text'],
  [FieldType.vector, 'int32'],
])

export function columnEncodingOf(type: FieldType): ColumnEncoding {
  const encoding = encodings.get(type)
  assert(encoding !== undefined, `fields of type ${type} have columns`)
  return encoding
}

export function isTextEncoding(encoding: ColumnEncoding): encoding is TextEncoding {
  return encoding === 'text' || encoding === 'texts'
}

/** Returns what the names of a column's sections begin with. */
export function columnPrefix(position: number): string {
  return `column${position}`
}

/** Returns ascending whole numbers as they are stored. */
export function narrowestArray(ascending: Float64Array): Uint32Array | Float64Array {
  return (ascending.at(-1) ?? 0) < 2 ** 32 ? new Uint32Array(ascending) : ascending
}

/** Returns a section that consists of `count` items of one of these sizes. Errors: DATA_CORRUPT. */
export function sectionOfItems(file: BlockFile, name: string, count: number, ...itemBytes: number[]): FileSection {
  const section = file.section(name)
  if (!itemBytes.includes(section.bytes / count)) throw damagedFile(file.path, `section ${name} has the wrong size`)
  return section
}

/** Views the content of a section. Errors: DATA_CORRUPT. */
export function wordsOfSection(file: BlockFile, content: ArrayBuffer): Uint32Array {
  if (content.byteLength % 4 > 0) throw damagedFile(file.path, 'a section ends within a number')
  return new Uint32Array(content)
}
