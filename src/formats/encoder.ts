import {FieldType} from '../entity/field.js'
import {stringifyJson} from '../entity/json.js'

/** As a schema names them. */
export const columnTypes = {
  [FieldType.string]: 'string',
  [FieldType.int]: 'integer',
  [FieldType.long]: 'long',
  [FieldType.float]: 'float',
  [FieldType.double]: 'double',
  [FieldType.date]: 'date',
  [FieldType.stringArray]: 'string_array',
  [FieldType.vector]: 'vector',
  [FieldType.bool]: 'bool',
  [FieldType.json]: 'json',
} as const

export interface EncodedColumn {
  readonly name: string
  readonly type: (typeof columnTypes)[FieldType]
}

/** The key of the note in a Parquet file that has the type of each column. */
export const typesNote = 'vearchctl.types'
/** Earlier versions write and read only this one, which lists the columns of the type `json`. */
export const jsonColumnsNote = 'vearchctl.json_columns'

/** The value for a cell of a table, where JSON is its text. */
export function tableValue(document: EncodedDocument, {name, type}: EncodedColumn): unknown {
  const value = document[name] ?? null
  return type === 'json' && value !== null ? stringifyJson(value) : value
}

export type EncodedDocument = Readonly<Record<string, unknown>>

/** Turns documents into the bytes that follow in the file. A file can be continued from `state` after any of its parts. */
export interface FileEncoder {
  begin(): Promise<Uint8Array>
  add(documents: readonly EncodedDocument[]): Promise<Uint8Array>
  end(): Promise<Uint8Array>
  /** What a new encoder needs to continue; null if nothing. Valid between two calls. */
  readonly state: Buffer | null
}
