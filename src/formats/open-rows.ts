/** Opens a data file in the format that its name or its content tells. */

import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {sentence} from '../entity/sentence.js'
import type {Disk} from '../env/disk.js'
import type {Env} from '../env/env.js'
import type {Random} from '../env/random.js'
import {CodedError} from '../errors/coded-error.js'
import {csvRows} from './csv-rows.js'
import {type FileBytes, openBytes, openForReading} from './file-bytes.js'
import {textOfFile} from './file-text.js'
import {jsonLineRows, jsonListRows} from './json-rows.js'
import {npyColumns, npyHeader, npyRows, vecsRows} from './matrix-rows.js'
import {type FileFormat, fileFormats, type ReadingOptions, type RowSource} from './row-source.js'

type OutsideWorld = Pick<Env, 'disk' | 'random'>

/** `input` is standard input, if it replaces the file. Errors: NOT_FOUND, USAGE. */
export async function openRows(
  {disk, random}: OutsideWorld,
  path: string,
  options: ReadingOptions,
  input: AsyncIterable<Uint8Array> | null = null,
): Promise<RowSource> {
  const file = await openBytes(disk, path, input)
  try {
    return await rowsOf({disk, random}, file, options, input !== null)
  } catch (thrown) {
    await file.close()
    throw thrown
  }
}

async function rowsOf(
  {disk, random}: OutsideWorld,
  file: FileBytes,
  options: ReadingOptions,
  isInput: boolean,
): Promise<RowSource> {
  const {bytes, path, close} = file
  const format = options.format ?? formatNamed(path) ?? formatOf(file)
  const text = () => textOfFile(file, options.encoding)
  // A format that is not read from beginning to end needs a file that is unpacked.
  const fromFile = async <T>(open: (path: string) => Promise<T>): Promise<T> => {
    const rows = await (isInput || file.isPacked ? spooled({disk, random}, file, open) : open(path))
    await close()
    return rows
  }
  switch (format) {
    case 'csv':
    case 'tsv': {
      const delimiter = options.delimiter ?? (format === 'tsv' ? '\t' : null)
      return {format, bytes, close, hasLines: true, ...(await csvRows(text(), {...options, path, delimiter}))}
    }
    case 'json':
      return {format, bytes, close, hasLines: true, ...jsonListRows(text(), path)}
    case 'jsonl':
      return {format, bytes, close, hasLines: true, ...jsonLineRows(text(), path)}
    case 'npy': {
      const header = npyHeader(file)
      if (!header.isByColumns) return {format, bytes, close, hasLines: false, ...npyRows(file, header)}
      const whole = await fromFile((name) => openForReading(disk, name))
      return {format, bytes, hasLines: false, ...npyColumns(whole, file, header)}
    }
    case 'fvecs':
    case 'ivecs':
      return {format, bytes, close, hasLines: false, ...vecsRows(file, format)}
    case 'parquet': {
      const {parquetRows} = await import('./parquet-rows.js')
      const rows = await fromFile((name) => parquetRows(disk, name, bytes))
      return {format, bytes, hasLines: false, ...rows}
    }
  }
}

/** The format that a name ends with, also before `.gz`. */
export function formatNamed(path: string): FileFormat | null {
  const [, ending = ''] = /\.(\w+?)(?:\.gz)?$/i.exec(path) ?? []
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
    throw new CodedError('USAGE', sentence`the format of ${path} is not known`, {
      hint: sentence`name it with --format: ${fileFormats.join(', ')}`,
    })
  }
  return 'csv'
}

function isLineOfJson(head: Buffer): boolean {
  try {
    JSON.parse(head.toString('utf8').trimStart().split('\n')[0] ?? '')
    return true
  } catch {
    return false
  }
}

/** Whether it is text in UTF-16, half of which is zeros. */
function isWide(head: Buffer): boolean {
  return head.length > 1 && (head[0] === 0) !== (head[1] === 0)
}

/** Writes the bytes to a temporary file, for a format that is not read from beginning to end. It is gone when `open` has opened it. */
async function spooled<T>(
  {disk, random}: {readonly disk: Disk; readonly random: Random},
  {chunks}: FileBytes,
  open: (path: string) => Promise<T>,
): Promise<T> {
  const path = join(tmpdir(), `vearchctl-${random.below(2 ** 47).toString(36)}.tmp`)
  const file = await disk.open(path, {create: true})
  try {
    let position = 0
    for await (const chunk of chunks) {
      await file.write(chunk, position)
      position += chunk.length
    }
    return await open(path)
  } finally {
    await file.close()
    await disk.remove(path)
  }
}
