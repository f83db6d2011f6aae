/**
 * Reads Parquet with hyparquet, one row group at a time: that is the smallest part of such a file that can be unpacked, unless it has
 * an index of its pages.
 */
import {
  type AsyncBuffer,
  type Compressors,
  type FileMetaData,
  parquetMetadataAsync,
  parquetRead,
  parquetSchema,
} from 'hyparquet'
import {compressors as unpackers} from 'hyparquet-compressors'
import {renderDate} from '../entity/date.js'
import {isObject, jsonOrNull, parseJson} from '../entity/json.js'
import {sentence} from '../entity/sentence.js'
import type {DiskFile} from '../env/disk.js'
import {CodedError, misuse} from '../errors/coded-error.js'
import {columnTypes, jsonColumnsNote, typesNote} from './encoder.js'
import type {FileBytes} from './file-bytes.js'
import {damagedColumn} from './parquet-checksums.js'
import {parquetValues} from './parquet-values.js'
import type {Row, RowSource} from './row-source.js'
import {distinct, indexName} from './table-header.js'

/** Rows that are unpacked at a time if the file has an index of its pages. */
const rowsAtOnce = 10_000
/** A larger row group would not fit the memory of the process. */
const groupBytesMax = 1024 ** 3

const unnamedIndex = '__index_level_0__'

type ParquetRows = Pick<RowSource, 'columns' | 'types' | 'valueColumns' | 'lostTypes' | 'pieces'>

/** `whole` has the unpacked bytes of `file`, whose `bytes.read` follows the rows. Errors: USAGE. */
export async function parquetRows(whole: DiskFile, file: FileBytes): Promise<ParquetRows> {
  const {path} = file
  const buffer = bufferOf(whole, await whole.size())
  if (new TextDecoder().decode(await buffer.slice(Math.max(0, buffer.byteLength - 4))) === 'PARE') throw encrypted(path)
  const metadata = await parquetMetadataAsync(buffer, {geoparquet: false}).catch(damaged(path))
  if (metadata.row_groups[0]?.columns.some((column) => column.crypto_metadata)) throw encrypted(path)
  const elements = parquetSchema(metadata).children.map(({element}) => element)
  const columns = elements.map(({name}) => name)
  // The library would read the first of them for both.
  const twice = columns.find((name, at) => columns.indexOf(name) < at)
  if (twice !== undefined) throw misuse(sentence`${path} has two columns ${twice}; write it again with distinct names`)
  const valueColumns = elements
    .filter((element) => element.converted_type === 'JSON' || element.logical_type?.type === 'VARIANT')
    .map(({name}) => name)
  const pandas = noteOf(metadata, 'pandas')
  const range = rangeIndexOf(pandas, metadata.num_rows)
  const index = range === null || columns.includes(range.name) ? null : range
  const rest = pieces(file, buffer, metadata, index)
  const first = (await rest.next()).value ?? []
  const labelsAt = (at: number) => first.map(({cells}) => cells[at])
  const names = (index === null ? columns : [...columns, index.name]).map((name, at) =>
    name === unnamedIndex ? indexName(columns, labelsAt(at)) : name,
  )
  const all = async function* () {
    yield first.splice(0)
    yield* rest
  }
  return {
    columns: distinct(names),
    types: typesIn(metadata),
    valueColumns,
    lostTypes: lostTypesIn(pandas),
    pieces: all(),
  }
}

/** Parquet has no types for periods and durations, so pandas stores them as integers, and names their types in its note. */
function lostTypesIn(note: unknown): Map<string, string> {
  const columns = isObject(note) && Array.isArray(note.columns) ? note.columns.filter(isObject) : []
  const lost = columns.filter(({numpy_type: type}) => /^(?:period|timedelta64|duration)\[/.test(String(type)))
  return new Map(lost.map(({field_name: name, numpy_type: type}) => [String(name), String(type)]))
}

/** Leaves out a type that this version does not know, so that the values of its column decide. */
function typesIn(metadata: FileMetaData): Map<string, string> {
  const [types, json] = [noteOf(metadata, typesNote), noteOf(metadata, jsonColumnsNote)]
  const isKnown = (entry: [string, unknown]): entry is [string, string] =>
    Object.values<unknown>(columnTypes).includes(entry[1])
  if (isObject(types)) return new Map(Object.entries(types).filter(isKnown))
  return new Map(Array.isArray(json) ? json.map((name) => [name, 'json']) : [])
}

/** Null if the file has no such note, or if it is not JSON. */
function noteOf({key_value_metadata: notes}: FileMetaData, name: string): unknown {
  return jsonOrNull(notes?.find(({key}) => key === name)?.value ?? null)
}

/** `index` becomes the last column. */
async function* pieces({path, bytes}: FileBytes, buffer: AsyncBuffer, stored: FileMetaData, index: RangeIndex | null) {
  const {metadata, cellsOf} = parquetValues(stored)
  const columns = parquetSchema(metadata).children.map(({element}) => element.name)
  const rowsOfFile = Number(metadata.num_rows)
  let groupStart = 0
  for (const group of metadata.row_groups) {
    const groupEnd = groupStart + Number(group.num_rows)
    const hasPageIndex = group.columns.every((column) => column.offset_index_offset !== undefined)
    if (!hasPageIndex && group.total_byte_size > groupBytesMax) throw tooLarge(path, group.total_byte_size)
    const column = await damagedColumn(buffer, group).catch(damaged(path))
    if (column !== null) {
      throw misuse(
        sentence`${path} is damaged: a checksum of column ${column} is wrong in rows ${groupStart + 1} to ${groupEnd}`,
        sentence`copy or write the file again`,
      )
    }
    const step = hasPageIndex ? rowsAtOnce : groupEnd - groupStart
    for (let rowStart = groupStart; rowStart < groupEnd; rowStart += step) {
      const rowEnd = Math.min(rowStart + step, groupEnd)
      let found: readonly (readonly unknown[])[] = []
      const read = {file: buffer, metadata, compressors, parsers, rowStart, rowEnd, useOffsetIndex: hasPageIndex}
      await parquetRead({...read, columns, onComplete: (rows) => (found = rows)}).catch(damaged(path))
      bytes.read = Math.round(((bytes.total ?? 0) * rowEnd) / rowsOfFile)
      yield found.map((read, at): Row => {
        const row = cellsOf(read)
        if (index !== null) row.cells.push(index.valueAt(rowStart + at))
        return {place: rowStart + at + 1, ...row}
      })
    }
    groupStart = groupEnd
  }
}

/** A page that has only nulls may have no bytes at all, which is not what a codec makes of nothing. */
const compressors: Compressors = Object.fromEntries(
  Object.entries(unpackers).map(([codec, unpack]) => [
    codec,
    (input: Uint8Array, length: number) => (length === 0 ? new Uint8Array() : unpack(input, length)),
  ]),
)

/** Dates become text with all their digits. The library's own would be rounded to milliseconds. */
const parsers = {
  jsonFromBytes: (bytes: Uint8Array | undefined) => bytes && parseJson(new TextDecoder().decode(bytes)),
  timestampFromMilliseconds: dateReader(1_000_000n),
  timestampFromMicroseconds: dateReader(1_000n),
  timestampFromNanoseconds: dateReader(1n),
  dateFromDays: dateReader(86_400_000_000_000n, 2n ** 31n - 1n),
}

/** DuckDB and PostgreSQL keep the largest number of the type for a date without end. */
function dateReader(nanosPerUnit: bigint, endless = 2n ** 63n - 1n) {
  return (stored: bigint | number) => {
    const units = BigInt(stored)
    return units === endless ? 'infinity' : units === -endless ? '-infinity' : renderDate(units * nanosPerUnit)
  }
}

function bufferOf(file: DiskFile, byteLength: number): AsyncBuffer {
  return {
    byteLength,
    async slice(start, end = byteLength) {
      const from = start < 0 ? byteLength + start : start
      const bytes = new Uint8Array(Math.min(end, byteLength) - from)
      await file.read(bytes, from)
      return bytes.buffer
    },
  }
}

function tooLarge(path: string, bytes: bigint): CodedError {
  const detail = sentence`${path} has a row group of ${bytes >> 20n} MiB, which has to be read as a whole`
  const hint = sentence`write it with smaller ones, for example in pandas: to_parquet(…, row_group_size=10000)`
  return misuse(detail, hint)
}

function encrypted(path: string): CodedError {
  return misuse(sentence`${path} is encrypted`, sentence`write it again without encryption`)
}

/** For `catch`: throws an error of the library as USAGE. */
function damaged(path: string): (cause: unknown) => never {
  return (cause) => {
    if (cause instanceof CodedError) throw cause
    throw misuse(
      sentence`${path} cannot be read as Parquet: ${(cause as Error).message}`,
      sentence`copy or write the file again`,
      cause,
    )
  }
}

/** pandas stores an index of evenly spaced integers, such as the ids 101, 102, 103, as a note in a Parquet file, not as a column. */
interface RangeIndex {
  readonly name: string
  /** `row` counts from 0. */
  valueAt(row: number): bigint
}

/** Null unless the file has such an index, other than the row numbers. pandas, too, ignores a note that does not fit the number of rows. */
function rangeIndexOf(note: unknown, rows: bigint): RangeIndex | null {
  try {
    const index: unknown = isObject(note) && Array.isArray(note.index_columns) ? note.index_columns[0] : null
    if (!isObject(index) || index.kind !== 'range') return null
    const [start = 0n, stop = 0n, step = 1n] = [index.start, index.stop, index.step].map((each) => BigInt(String(each)))
    const length = (stop - start + step - (step > 0n ? 1n : -1n)) / step
    const name = typeof index.name === 'string' ? index.name : unnamedIndex
    const isPlain = name === unnamedIndex && start === 0n && step === 1n
    return length === rows && !isPlain ? {name, valueAt: (row) => start + BigInt(row) * step} : null
  } catch {
    // It is the note of another program.
    return null
  }
}
