/**
 * The values of Parquet that the library would round, or leave as numbers and bytes without their meaning: decimals, texts, times of
 * day, intervals and binary data, at any depth.
 */
import {Buffer, isUtf8} from 'node:buffer'
import {type FileMetaData, parquetSchema, type SchemaElement, type SchemaTree} from 'hyparquet'
import {isListLike, isMapLike} from 'hyparquet/src/schema.js'
import {renderDate} from '../entity/date.js'
import {isObject} from '../entity/json.js'
import {sentence, type Text} from '../entity/sentence.js'
import {Decimal} from './decimal.js'
import {textOfBytes} from './file-text.js'

type Conversion = (value: unknown) => unknown

const julianDayOf1970 = 2_440_588n
const nanosPerDay = 86_400_000_000_000n
const unitsPerSecond = {MILLIS: 1_000, MICROS: 1_000_000, NANOS: 1_000_000_000}

export function parquetValues(metadata: FileMetaData) {
  const stored = new Set<SchemaElement>()
  let fault: Text | null = null
  const text = (value: unknown) => {
    const bytes = bufferOf(value)
    const decoded = bytes.toString()
    if (decoded.includes('\ufffd') && !isUtf8(bytes)) fault = sentence`it has a text that is not UTF-8`
    return decoded
  }
  // A Julian day and the nanoseconds of that day. Spark lets very late timestamps overflow into negative numbers.
  const int96 = (value: unknown) => {
    const [day, nanos] = [(value as bigint) >> 64n, BigInt.asIntN(64, value as bigint)]
    const date = renderDate((day - julianDayOf1970) * nanosPerDay + nanos)
    if (nanos < 0n || date.startsWith('-'))
      fault = sentence`it has an INT96 timestamp that overflowed or is before the year 0`
    return date
  }

  /** Null if nothing in the tree needs one. */
  const conversionOf = (tree: SchemaTree): Conversion | null => {
    const {element, children} = tree
    const [group] = children
    if (group === undefined) {
      const isText = element.converted_type === 'UTF8' || element.logical_type?.type === 'STRING'
      const leaf = isText ? text : element.type === 'INT96' ? int96 : leafConversion(element, tree.path.length > 1)
      if (leaf !== null) stored.add(element)
      return leaf && inLists(leaf)
    }
    if (element.logical_type?.type === 'VARIANT') return null
    if (isListLike(tree)) return conversionOf(group.children.length === 1 ? (group.children[0] ?? group) : group)
    const isMap = isMapLike(tree)
    const members = (isMap ? group.children.slice(1) : children).map(
      (child) => [child.element.name, memberConversion(child)] as const,
    )
    if (members.every(([, convert]) => convert === null)) return null
    const byName = new Map(members)
    const member = ([name, value]: [string, unknown]) => [
      name,
      (isMap ? members[0]?.[1] : byName.get(name))?.(value) ?? value ?? null,
    ]
    return inLists((value) => (isObject(value) ? Object.fromEntries(Object.entries(value).map(member)) : value))
  }

  /** A repeated member without elements is an empty list, which the library reads as nothing. */
  const memberConversion = (tree: SchemaTree): Conversion | null => {
    const convert = conversionOf(tree)
    return tree.element.repetition_type === 'REPEATED' ? (value) => convert?.(value) ?? value ?? [] : convert
  }

  const conversions = parquetSchema(metadata).children.map(memberConversion)
  return {
    /** With it, the library returns such values as they are stored. */
    metadata: {
      ...metadata,
      schema: metadata.schema.map((element) => (stored.has(element) ? asStored(element) : element)),
    },
    /** Converts the cells that the library read. `fault` if one of them cannot be read. */
    cellsOf(read: readonly unknown[]): {readonly cells: unknown[]; readonly fault?: Text} {
      fault = null
      // The library reads a list that is null as undefined.
      const cells = read.map((cell, at) => conversions[at]?.(cell) ?? cell ?? null)
      return fault === null ? {cells} : {cells, fault}
    },
  }
}

function inLists(convert: Conversion): Conversion {
  const all: Conversion = (value) =>
    Array.isArray(value) ? value.map(all) : value === null || value === undefined ? null : convert(value)
  return all
}

/** Bytes of a fixed length in a column of their own stay bytes, as a binary vector is. */
function leafConversion(
  {type, converted_type: old, logical_type: logical, scale = 0}: SchemaElement,
  isNested: boolean,
): Conversion | null {
  if (logical?.type === 'DECIMAL' || old === 'DECIMAL') {
    return (value) => Decimal.scaled(integerOf(value), logical?.type === 'DECIMAL' ? logical.scale : scale)
  }
  if (logical?.type === 'TIME' || old === 'TIME_MILLIS' || old === 'TIME_MICROS') {
    const unit = logical?.type === 'TIME' ? logical.unit : old === 'TIME_MILLIS' ? 'MILLIS' : 'MICROS'
    return (value) => timeOfDay(Number(value), unitsPerSecond[unit])
  }
  if (old === 'INTERVAL') {
    return (value) => {
      const [months, days, ms = 0] = [0, 4, 8].map((at) => bufferOf(value).readUInt32LE(at))
      return `P${months}M${days}DT${ms / 1_000}S`
    }
  }
  const isBinary = type === 'BYTE_ARRAY' || (isNested && type === 'FIXED_LEN_BYTE_ARRAY')
  if (!isBinary || (old !== undefined && old !== 'BSON') || (logical !== undefined && logical.type !== 'BSON'))
    return null
  // Older programs do not mark their texts.
  return (value) => textOfBytes(bufferOf(value))
}

/** Bytes are a two's complement, with the highest byte first. */
function integerOf(value: unknown): bigint {
  if (!(value instanceof Uint8Array)) return BigInt(value as number | bigint)
  return BigInt.asIntN(value.length * 8, BigInt(`0x0${bufferOf(value).toString('hex')}`))
}

function timeOfDay(units: number, perSecond: number): string {
  const fraction = String(perSecond + (units % perSecond))
    .slice(1)
    .replace(/0+$/, '')
  return new Date(Math.floor(units / perSecond) * 1_000).toISOString().slice(11, 19) + (fraction && `.${fraction}`)
}

function bufferOf(value: unknown): Buffer {
  const {buffer, byteOffset, length} = value as Uint8Array
  return Buffer.from(buffer, byteOffset, length)
}

/** The library takes a plain BYTE_ARRAY for text, and INT96 for a date. It decodes pages by the type in the row group, which stays. */
function asStored({converted_type: _, logical_type: __, ...element}: SchemaElement): SchemaElement {
  return element.type === 'BYTE_ARRAY' || element.type === 'INT96'
    ? {...element, type: 'FIXED_LEN_BYTE_ARRAY'}
    : element
}
