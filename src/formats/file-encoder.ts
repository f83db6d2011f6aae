/** Writes documents in the formats that `open-rows.ts` reads, so that reading gives the same values again. */
import {Buffer} from 'node:buffer'
import {stringifyJson} from '../entity/json.js'
import {sentence} from '../entity/sentence.js'
import {misuse} from '../errors/coded-error.js'
import {compressionOf} from './compression.js'
import {type EncodedColumn, type EncodedDocument, type FileEncoder, tableValue} from './encoder.js'
import {guarded} from './formula-guard.js'
import {formatNamed} from './open-rows.js'
import type {FileFormat} from './row-source.js'

export interface EncodedFile {
  readonly path: string
  /** Null if the name tells. */
  readonly format: FileFormat | null
  /** Whether CSV and TSV keep texts from being formulas in a spreadsheet. */
  readonly guardsFormulas: boolean
}

const formatOf = ({path, format}: EncodedFile) => format ?? formatNamed(path) ?? 'jsonl'

export function hasFormulaGuard(file: EncodedFile): boolean {
  return file.guardsFormulas && ['csv', 'tsv'].includes(formatOf(file))
}

/** `state` is that of an interrupted export. Errors: USAGE. */
export async function fileEncoder(
  file: EncodedFile,
  columns: readonly EncodedColumn[],
  state: Buffer | null,
): Promise<FileEncoder> {
  const inner = await encoderOf(file, columns, state)
  const {pack} = compressionOf(file.path)
  const packIfAny = (bytes: Uint8Array) => (bytes.length === 0 ? bytes : pack(bytes))
  return {
    get state() {
      return inner.state
    },
    // A file without any bytes would be neither gzip nor zstd.
    begin: () => inner.begin().then(pack),
    add: (documents) => inner.add(documents).then(packIfAny),
    end: () => inner.end().then(packIfAny),
  }
}

async function encoderOf(
  file: EncodedFile,
  columns: readonly EncodedColumn[],
  state: Buffer | null,
): Promise<FileEncoder> {
  const format = formatOf(file)
  const types = new Map(columns.map(({name, type}) => [name, type]))
  const objectOf = (document: EncodedDocument) =>
    `{${Object.entries(document).map(([name, value]) => `${JSON.stringify(name)}:${jsonOf(value, types.get(name))}`)}}`
  switch (format) {
    case 'jsonl':
      return textEncoder('', (document) => `${objectOf(document)}\n`)
    case 'json': {
      let before = state === null ? '' : ',\n'
      const document = (each: EncodedDocument) => {
        const text = `${before}${objectOf(each)}`
        before = ',\n'
        return text
      }
      return {
        ...textEncoder('[\n', document, '\n]\n'),
        // A continued list begins with a comma only if it has elements.
        get state() {
          return before === '' ? null : Buffer.from([1])
        },
      }
    }
    case 'csv':
    case 'tsv': {
      const sign = format === 'csv' ? ',' : '\t'
      const cell = (value: unknown, at: number) => {
        if (value === null) return ''
        if (typeof value !== 'string') return cellOf(jsonOf(value, columns[at]?.type), sign)
        return cellOf(file.guardsFormulas ? guarded(value) : value, sign)
      }
      const line = (values: readonly unknown[]) => `${values.map(cell).join(sign)}\n`
      const document = (each: EncodedDocument) => line(columns.map((column) => tableValue(each, column)))
      return textEncoder(line(columns.map(({name}) => name)), document)
    }
    case 'parquet': {
      const {ParquetEncoder} = await import('./parquet-encoder.js')
      return new ParquetEncoder(columns, state)
    }
    case 'xlsx':
    case 'npz':
      throw misuse(sentence`${format} can be imported, but not exported`, sentence`write .csv or .parquet`)
    default:
      throw misuse(
        sentence`${format} has only vectors, without the ids and fields of the documents`,
        sentence`write them beside the other fields: --to FILE.csv --vectors FILE.${format}`,
      )
  }
}

function textEncoder(begin: string, textOf: (document: EncodedDocument) => string, end = ''): FileEncoder {
  return {
    state: null,
    begin: async () => Buffer.from(begin),
    add: async (documents) => Buffer.from(documents.map(textOf).join('')),
    end: async () => Buffer.from(end),
  }
}

/**
 * Other programs take the type of a column from its first values. Where those look like integers, DuckDB rounds the later ones, and
 * pyarrow refuses digits beyond 64 bits.
 */
function jsonOf(value: unknown, type: EncodedColumn['type'] | undefined): string {
  const isHuge = (number: unknown) => typeof number === 'bigint' || Math.abs(Number(number)) > Number.MAX_SAFE_INTEGER
  const text = (number: unknown) => (isHuge(number) ? Number(number).toExponential() : String(number))
  if (value !== null && (type === 'float' || type === 'double')) return text(value).replace(/^-?\d+$/, '$&.0')
  return type === 'vector' && Array.isArray(value) && value.some(isHuge) ? `[${value.map(text)}]` : stringifyJson(value)
}

/** As in PostgreSQL, an empty text has quotes, and null is an empty cell. */
function cellOf(cell: string, sign: string): string {
  const isPlain = !cell.includes(sign) && !/["\n\r]|^\s|\s$|^$/.test(cell)
  return isPlain ? cell : `"${cell.replaceAll('"', '""')}"`
}
