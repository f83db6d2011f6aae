/** Writes Parquet with hyparquet-writer, one row group for each part. */
import {Buffer} from 'node:buffer'
import {deserialize, serialize} from 'node:v8'
import {ByteWriter, ParquetWriter, type SchemaElement} from 'hyparquet-writer'
import {parseDate} from '../entity/date.js'
import {type EncodedColumn, type FileEncoder, jsonColumnsNote, tableValue, typesNote} from './encoder.js'
import {addChecksums} from './parquet-checksums.js'

type Written = Pick<ParquetWriter, 'row_groups' | 'num_rows' | 'pendingIndexes'> & {readonly offset: number}

export class ParquetEncoder implements FileEncoder {
  readonly #bytes = new ByteWriter()
  readonly #writer: ParquetWriter

  constructor(
    private readonly columns: readonly EncodedColumn[],
    state: Buffer | null,
  ) {
    const schema = [{name: 'root', num_children: columns.length}, ...columns.flatMap(elementsOf)]
    const jsonColumns = columns.filter(({type}) => type === 'json').map(({name}) => name)
    const kvMetadata = [
      {key: jsonColumnsNote, value: JSON.stringify(jsonColumns)},
      {key: typesNote, value: JSON.stringify(Object.fromEntries(columns.map(({name, type}) => [name, type])))},
    ]
    // writes the first bytes of the file
    this.#writer = new ParquetWriter({writer: this.#bytes, schema, kvMetadata, createdBy: 'vearchctl'})
    if (state === null) return
    const {offset, ...written} = deserialize(state) as Written
    Object.assign(this.#writer, written)
    this.#bytes.index = 0
    this.#bytes.offset = offset
  }

  get state(): Buffer {
    const {row_groups, num_rows, pendingIndexes} = this.#writer
    return serialize({row_groups, num_rows, pendingIndexes, offset: this.#bytes.offset} satisfies Written)
  }

  async begin(): Promise<Uint8Array> {
    return this.#taken()
  }

  async add(documents: readonly Readonly<Record<string, unknown>>[]): Promise<Uint8Array> {
    if (documents.length === 0) return Buffer.alloc(0)
    const columnData = this.columns.map((column) => ({
      name: column.name,
      data: documents.map((document) => storedValue(tableValue(document, column), column.type)),
    }))
    await this.#writer.write({columnData, rowGroupSize: documents.length})
    addChecksums(this.#bytes, this.#writer)
    return this.#taken()
  }

  async end(): Promise<Uint8Array> {
    await this.#writer.finish()
    return this.#taken()
  }

  #taken(): Uint8Array {
    const bytes = Buffer.from(this.#bytes.getBytes())
    this.#bytes.index = 0
    return bytes
  }
}

/** For a list, the type of its elements. */
const storedTypes: Readonly<Record<EncodedColumn['type'], Partial<SchemaElement>>> = {
  bool: {type: 'BOOLEAN'},
  string: {type: 'BYTE_ARRAY', converted_type: 'UTF8'},
  json: {type: 'BYTE_ARRAY', converted_type: 'UTF8'},
  string_array: {type: 'BYTE_ARRAY', converted_type: 'UTF8'},
  vector: {type: 'FLOAT'},
  integer: {type: 'INT32'},
  long: {type: 'INT64'},
  date: {type: 'INT64', logical_type: {type: 'TIMESTAMP', isAdjustedToUTC: true, unit: 'NANOS'}},
  float: {type: 'FLOAT'},
  double: {type: 'DOUBLE'},
}

function elementsOf({name, type}: EncodedColumn): SchemaElement[] {
  if (type !== 'string_array' && type !== 'vector') return [{name, repetition_type: 'OPTIONAL', ...storedTypes[type]}]
  return [
    {name, repetition_type: 'OPTIONAL', converted_type: 'LIST', num_children: 1},
    {name: 'list', repetition_type: 'REPEATED', num_children: 1},
    {name: 'element', repetition_type: 'REQUIRED', ...storedTypes[type]},
  ]
}

function storedValue(value: unknown, type: EncodedColumn['type']): unknown {
  if (value === undefined || value === null) return null
  if (type === 'long') return BigInt(value as number | bigint)
  if (type === 'date') return parseDate(String(value))
  // A large number without a fraction is read from JSON as a bigint.
  if (type === 'vector' && Array.isArray(value)) return value.map(Number)
  return type === 'float' || type === 'double' ? Number(value) : value
}
