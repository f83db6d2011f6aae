/** Opens a data file in the format that its name or its content tells. */

import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {jsonOrNull} from '../entity/json.js'
import {sentence} from '../entity/sentence.js'
import type {DiskFile} from '../env/disk.js'
import type {Env} from '../env/env.js'
import {misuse} from '../errors/coded-error.js'
import {csvRows} from './csv-rows.js'
import {closer, type FileBytes, openBytes, openForReading} from './file-bytes.js'
import {textOfFile} from './file-text.js'
import {jsonRows} from './json-rows.js'
import {matrixHeader, matrixRows, npyCells, npyColumns, vecsVectors} from './matrix-rows.js'
import {type FileFormat, fileFormats, type ReadingOptions, type RowSource} from './row-source.js'

type OutsideWorld = Pick<Env, 'disk' | 'random'>

/** `input` is standard input, if it replaces the file. Errors: NOT_FOUND, USAGE. */
export async function openRows(
  env: OutsideWorld,
  path: string,
  options: ReadingOptions,
  input: AsyncIterable<Uint8Array> | null = null,
): Promise<RowSource> {
  const file = await openBytes(env.disk, path, input)
  try {
    return await rowsOf(env, file, options, input !== null)
  } catch (thrown) {
    await file.close()
    throw thrown
  }
}

async function rowsOf(
  env: OutsideWorld,
  file: FileBytes,
  options: ReadingOptions,
  isInput: boolean,
): Promise<RowSource> {
  const {bytes, path, close} = file
  // Programs and people give a workbook the name of a CSV file, and the other way round.
  const named = options.format ?? formatNamed(path)
  const isZip = file.head.toString('latin1', 0, 4) === 'PK\x03\x04'
  const format = isZip ? 'xlsx' : named === null || named === 'xlsx' ? formatOf(file) : named
  if (options.sheet !== undefined && !isZip)
    throw misuse(sentence`--sheet is for .xlsx and .npz, and ${path} is neither`)
  const start = file.head.toString('latin1', 0, 4_096).replaceAll('\0', '')
  const text = () => textOfFile(file, options.encoding)
  // A format that is not read from beginning to end needs a file that is unpacked.
  const fromWholeFile = async <Rows>(read: (whole: DiskFile) => Rows | Promise<Rows>) => {
    const whole = await (isInput || file.isPacked ? spooled(env, file) : openForReading(env.disk, path))
    await close()
    try {
      return {bytes, close: closer(whole), hasLines: false, ...(await read(whole))}
    } catch (thrown) {
      await whole.close()
      throw thrown
    }
  }
  switch (format) {
    case 'csv':
    case 'tsv': {
      const delimiter =
        options.delimiter ?? (format === 'tsv' && (file.head.includes('\t') || !/^.*[,;]/.test(start)) ? '\t' : null)
      return {format, bytes, close, hasLines: true, ...(await csvRows(text(), {...options, path, delimiter}))}
    }
    case 'json':
    case 'jsonl': {
      // The name is also given to a list of objects, and to lines that end with CR alone.
      const areLines = format === 'jsonl' && !/^[^[{]{0,3}\[\s*\{|^[^\n]*\}\r\{/.test(start)
      const rows = jsonRows(text(), areLines ? 'lines' : 'list', path, options.names)
      return Object.assign(rows, {format, bytes, close})
    }
    case 'npy': {
      const header = matrixHeader(file)
      if (!header.isByColumns) return {format, bytes, close, hasLines: false, ...matrixRows(npyCells(file, header))}
      const onRead = (share: number) => (bytes.read = Math.round((bytes.total ?? 0) * share))
      return fromWholeFile((whole) => ({format, ...matrixRows(npyColumns(whole, path, header, onRead))}))
    }
    case 'fvecs':
    case 'ivecs':
      return {format, bytes, close, hasLines: false, ...matrixRows(vecsVectors(file, format))}
    case 'xlsx':
    case 'npz':
      return fromWholeFile((whole) => archiveRows(whole, file, options))
    case 'parquet': {
      const {parquetRows} = await import('./parquet-rows.js')
      return {format, ...(await fromWholeFile((whole) => parquetRows(whole, file)))}
    }
  }
}

async function archiveRows(whole: DiskFile, file: FileBytes, options: ReadingOptions) {
  const entries = await (await import('./zip-entries.js')).zipEntries(whole, file.path)
  if (entries.has('xl/workbook.xml')) {
    return {format: 'xlsx', ...(await (await import('./xlsx-rows.js')).xlsxRows(entries, file, options))} as const
  }
  if ([...entries.keys()].every((name) => name.endsWith('.npy'))) {
    return {format: 'npz', ...(await (await import('./npz-rows.js')).npzRows(entries, file, options))} as const
  }
  throw misuse(
    sentence`${file.path} is a ZIP archive, but neither .xlsx nor .npz`,
    sentence`save it as .xlsx or CSV, or unpack it first`,
  )
}

/** The format that a name ends with, also before `.gz` or `.zst`. */
export function formatNamed(path: string): FileFormat | null {
  const [, ending = ''] = /\.(\w+?)(?:\.gz|\.zst)?$/i.exec(path) ?? []
  const name = ending.toLowerCase()
  if (name === 'ndjson') return 'jsonl'
  if (name === 'tab') return 'tsv'
  return fileFormats.find((format) => format === name) ?? null
}

function formatOf({head, path}: FileBytes): FileFormat {
  const start = head.toString('latin1', 0, 6)
  if (start.startsWith('PAR1')) return 'parquet'
  if (start === '\x93NUMPY') return 'npy'
  const first = /[^\s\0\xef\xbb\xbf\xff\xfe]/.exec(head.toString('latin1', 0, 4_096))?.[0]
  if (first === '[') return 'json'
  if (first === '{') return isLineOfJson(head) ? 'jsonl' : 'json'
  if (head.subarray(0, 4_096).includes(0) && !isWide(head)) {
    throw misuse(
      sentence`the format of ${path} is not known`,
      sentence`name it with --format: ${fileFormats.join(', ')}`,
    )
  }
  return 'csv'
}

/** A single line may be a whole table. */
function isLineOfJson(head: Buffer): boolean {
  const [first = '', second] = head.toString('utf8').trim().split('\n', 2)
  return second !== undefined && jsonOrNull(first) !== null
}

/** Whether it is text in UTF-16, half of which is zeros. */
function isWide(head: Buffer): boolean {
  return head.length > 1 && (head[0] === 0) !== (head[1] === 0)
}

/** Writes the bytes to a temporary file, for a format that is not read from beginning to end. Its name is removed once it is open. */
async function spooled({disk, random}: OutsideWorld, {chunks}: FileBytes): Promise<DiskFile> {
  const path = join(tmpdir(), `vearchctl-${random.below(2 ** 47).toString(36)}.tmp`)
  const file = await disk.open(path, {create: true})
  try {
    let position = 0
    for await (const chunk of chunks) {
      await file.write(chunk, position)
      position += chunk.length
    }
    return await openForReading(disk, path)
  } finally {
    await file.close()
    await disk.remove(path)
  }
}
