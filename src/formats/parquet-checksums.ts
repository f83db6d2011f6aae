/**
 * The CRC-32 that the header of a Parquet page may have of the page's stored bytes. The libraries neither verify nor write it.
 *
 *     column chunk:  | header | dictionary page | header | data page | header | data page | …
 */
import {crc32} from 'node:zlib'
import type {AsyncBuffer, ColumnMetaData, RowGroup} from 'hyparquet'
import {parquetHeader} from 'hyparquet/src/column.js'
import type {ByteWriter, ParquetWriter} from 'hyparquet-writer'
import {writePageHeader} from 'hyparquet-writer/src/datapage.js'

/** A header does not tell its length. Only one with long texts in its statistics needs the second. */
const headerBytes = {usual: 4 * 1024, max: 16 * 1024 * 1024}

/** Returns the name of the first column with a page that does not match its checksum; null if there is none. */
export async function damagedColumn(file: AsyncBuffer, {columns}: RowGroup): Promise<string | null> {
  for (const {meta_data: chunk} of columns) {
    if (chunk !== undefined && !(await isIntact(file, chunk))) return chunk.path_in_schema[0] ?? ''
  }
  return null
}

async function isIntact(file: AsyncBuffer, chunk: ColumnMetaData): Promise<boolean> {
  const end = startOf(chunk) + Number(chunk.total_compressed_size)
  const headerAt = async (at: number, bytes: number) =>
    headerIn(new Uint8Array(await file.slice(at, Math.min(at + bytes, end))))
  for (let at = startOf(chunk); at < end;) {
    const {header, length} = await headerAt(at, headerBytes.usual).catch(() => headerAt(at, headerBytes.max))
    // A writer gives all data pages of a column a checksum, or none.
    if (header.crc === undefined && header.type !== 'DICTIONARY_PAGE') return true
    const from = at + length
    at = from + header.compressed_page_size
    if (!(at >= from && at <= end)) return false
    if (header.crc !== undefined && checksumOf(new Uint8Array(await file.slice(from, at))) !== header.crc) return false
  }
  return true
}

/**
 * Writes the last row group again with checksums. It must be all that `output` holds. The headers grow, so the positions that the
 * writer keeps for the footer are corrected.
 */
export function addChecksums(output: ByteWriter, {row_groups, pendingIndexes}: ParquetWriter): void {
  const group = row_groups.at(-1)
  if (group === undefined) return
  const written = output.getBytes().slice()
  const groupStart = output.offset - written.length
  output.index = 0
  output.offset = groupStart
  for (const {chunk: column, offsetIndex} of pendingIndexes.slice(-group.columns.length)) {
    const chunk = column.meta_data
    if (chunk === undefined) continue
    const start = BigInt(output.offset)
    const from = startOf(chunk) - groupStart
    const pages = copyPages(written.subarray(from, from + Number(chunk.total_compressed_size)), output)
    const growth = BigInt(output.offset) - start - chunk.total_compressed_size
    column.file_offset = start
    if (chunk.dictionary_page_offset !== undefined) chunk.dictionary_page_offset = start
    chunk.data_page_offset = pages[0]?.offset ?? start
    chunk.total_compressed_size += growth
    chunk.total_uncompressed_size += growth
    group.total_byte_size += growth
    for (const [at, location] of offsetIndex?.page_locations.entries() ?? []) Object.assign(location, pages[at])
  }
  group.total_compressed_size = BigInt(output.offset - groupStart)
}

/** Returns where the data pages are now. */
function copyPages(chunk: Uint8Array, output: ByteWriter): {offset: bigint; compressed_page_size: number}[] {
  const locations = []
  for (let at = 0; at < chunk.length;) {
    const {header, length} = headerIn(chunk.subarray(at))
    const page = chunk.subarray(at + length, at + length + header.compressed_page_size)
    const {offset} = output
    // The writer knows fewer encodings than the reader, but this header is its own.
    writePageHeader(output, {...header, crc: checksumOf(page)} as Parameters<typeof writePageHeader>[1])
    output.appendBytes(page)
    if (header.type !== 'DICTIONARY_PAGE')
      locations.push({offset: BigInt(offset), compressed_page_size: output.offset - offset})
    at += length + page.length
  }
  return locations
}

/** Throws unless the bytes have the whole header. */
function headerIn(bytes: Uint8Array) {
  const reader = {view: new DataView(bytes.buffer, bytes.byteOffset, bytes.length), offset: 0}
  const header = parquetHeader(reader)
  return {header, length: reader.offset}
}

function startOf({dictionary_page_offset, data_page_offset}: ColumnMetaData): number {
  return Number(dictionary_page_offset || data_page_offset)
}

/** The header has it as a signed integer. */
function checksumOf(page: Uint8Array): number {
  return crc32(page) | 0
}
