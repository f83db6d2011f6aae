/**
 * Data files that people import and export: CSV, TSV, JSON, JSON Lines, Parquet, workbooks, NumPy's `.npy` and `.npz`, and the `.fvecs` and `.ivecs` of
 * vector benchmarks.
 *
 * Every format is read as rows of cells, in pieces, so that memory does not grow with the file. A cell is what the file has: a
 * text in CSV, a value in JSON and Parquet, a typed array in a matrix. What the cells mean in a space is decided in
 * `admin/topics/documents`.
 *
 * Reading order: this file, `open-rows.ts` (which format a file has), `file-bytes.ts` and `file-text.ts` (gzip, encodings),
 * `csv-dialect.ts` and `csv-rows.ts`, then the other formats.
 */
import type {Text} from '../entity/sentence.js'

export const fileFormats = ['csv', 'tsv', 'json', 'jsonl', 'parquet', 'xlsx', 'npy', 'npz', 'fvecs', 'ivecs'] as const
export type FileFormat = (typeof fileFormats)[number]

export interface Row {
  /** The line where the row begins; in a format without lines, the number of the row. Counted from 1. */
  readonly place: number
  /** In the order of the columns; undefined where the row has nothing. */
  readonly cells: readonly unknown[]
  /** Why the row cannot be read. */
  readonly fault?: Text
}

export interface RowSource {
  readonly format: FileFormat
  /** Whether `place` is a line. */
  readonly hasLines: boolean
  /** Whether semicolons are between the cells, as where the comma is the decimal sign. */
  readonly usesSemicolons?: boolean
  /** Whether text above the header was taken for a title, and left out. */
  readonly hasTitle?: boolean
  /** JSON has no header: there, names are added while rows are read. */
  readonly columns: readonly string[]
  /** By column, the type of the field that it was exported from, if the file says so. */
  readonly types?: ReadonlyMap<string, string>
  /** The columns of a table that have values, as all of JSON do: a text in them is a text, whatever it looks like. */
  readonly valueColumns?: readonly string[]
  /** By column, its type in pandas, if the file has only integers for that type. */
  readonly lostTypes?: ReadonlyMap<string, string>
  /** Pieces of rows, each small enough to be held in memory. To be read once. */
  readonly pieces: AsyncIterable<readonly Row[]>
  /** Closes the file. Idempotent. */
  close(): Promise<void>
  /** The size of the file, and how much of it was read; the size is null for standard input. */
  readonly bytes: {readonly total: number | null; read: number}
}

/** How a file is to be read, where it does not say so itself. */
export interface ReadingOptions {
  readonly format: FileFormat | null
  /** A label that `TextDecoder` knows. */
  readonly encoding: string | null
  readonly delimiter: string | null
  /** Names of the columns, for a table without a header. */
  readonly names: readonly string[] | null
  /** The sheet of a workbook, or the array of an `.npz` file. */
  readonly sheet?: string | undefined
  /** Whether an apostrophe before a formula in CSV is the guard of `formula-guard.ts`, and no part of the text. */
  readonly hasFormulaGuard: boolean
}

export const plainReading: ReadingOptions = {
  format: null,
  encoding: null,
  delimiter: null,
  names: null,
  hasFormulaGuard: true,
}
