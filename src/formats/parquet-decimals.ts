/** Reads DECIMAL columns of Parquet with all their digits. The library would multiply them as doubles. */
import {Buffer} from 'node:buffer'
import {type FileMetaData, parquetSchema, type SchemaElement, type SchemaTree} from 'hyparquet'
import {Decimal} from './decimal.js'

export interface DecimalColumns {
  /** With it, the library returns the stored integers or bytes of decimals. */
  readonly metadata: FileMetaData
  /** The scale of each column that holds decimals, also in lists; null for the others. */
  readonly scales: readonly (number | null)[]
}

export function decimalColumns(metadata: FileMetaData): DecimalColumns {
  const decimals = parquetSchema(metadata).children.map(decimalIn)
  const schema = metadata.schema.map((element) => (decimals.includes(element) ? asStored(element) : element))
  return {metadata: {...metadata, schema}, scales: decimals.map((element) => element && scaleOf(element))}
}

/** `cell` is what the library read from such a column. */
export function withDecimals(cell: unknown, scale: number): unknown {
  if (typeof cell === 'number' || typeof cell === 'bigint') return Decimal.scaled(BigInt(cell), scale)
  if (cell instanceof Uint8Array) {
    // two's complement, with the highest byte first
    return Decimal.scaled(BigInt.asIntN(cell.length * 8, BigInt(`0x0${Buffer.from(cell).toString('hex')}`)), scale)
  }
  return Array.isArray(cell) ? cell.map((item) => withDecimals(item, scale)) : cell
}

/** A group of several columns is an object, which no field takes. */
function decimalIn({element, children}: SchemaTree): SchemaElement | null {
  const [child] = children
  if (child !== undefined) return children.length === 1 ? decimalIn(child) : null
  return element.converted_type === 'DECIMAL' || element.logical_type?.type === 'DECIMAL' ? element : null
}

function scaleOf({logical_type, scale = 0}: SchemaElement): number {
  return logical_type?.type === 'DECIMAL' ? logical_type.scale : scale
}

/** The library takes a plain BYTE_ARRAY for text. It decodes pages by the type in the row group, which stays. */
function asStored({converted_type: _, logical_type: __, ...element}: SchemaElement): SchemaElement {
  return element.type === 'BYTE_ARRAY' ? {...element, type: 'FIXED_LEN_BYTE_ARRAY'} : element
}
