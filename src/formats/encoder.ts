import {stringifyJson} from '../entity/json.js'

export interface EncodedColumn {
  readonly name: string
  readonly type: 'text' | 'texts' | 'integer' | 'long' | 'float' | 'double' | 'date' | 'vector' | 'bool' | 'json'
}

/** The key of the note in a Parquet file that lists the columns of the type `json`. */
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
