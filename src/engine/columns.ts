/**
 * Maps the fields of a space to columns of the engine, with names and encodings that no client input can break.
 *
 * Names are digests of the field names, because zvec allows only 32 letters, digits and a few other characters, and
 * crashes on some names. They do not depend on the indexes of the space. Encodings are one to one and keep the order
 * that filters need:
 * - integer: unchanged;
 * - long, date, float, double: `sortable.ts`;
 * - string and string array: `safe-text.ts`. An array is never empty, because zvec's index omits rows without elements.
 * Every scalar field has a column, indexed or not, because documents are read from the columns and an index can be
 * added later. A field with a full-text index has a second column, with its words.
 */
import {createHash} from 'node:crypto'
import type {FieldValue} from '../entity/document.js'
import {FieldType} from '../entity/field.js'
import type {Space} from '../entity/space.js'
import {assert} from '../errors/assert.js'
import {decodeText, encodeText} from './safe-text.js'
import {decodeDouble, decodeFloat, decodeLong, encodeDouble, encodeFloat, encodeLong} from './sortable.js'
import {textFieldsOf, vectorFieldsOf} from './space-indexes.js'

export const docidColumn = 'docid'
/** The id of a document whose key is a digest; empty for all others. */
export const longIdColumn = 'long_id'

export type StoredType = 'INT32' | 'STRING' | 'STRING_ARRAY'
export type StoredValue = number | string | string[]

interface Encoding {
  readonly stored: StoredType
  encode(value: FieldValue): StoredValue
  decode(value: unknown): FieldValue
}

export interface ScalarColumn extends Encoding {
  readonly name: string
  readonly field: string
  readonly type: FieldType
  readonly isNullable: boolean
}

export interface VectorColumn {
  readonly name: string
  readonly field: string
  readonly dimension: number
}

/** The words of a text field, with spaces between them. */
export interface TextColumn {
  readonly name: string
  readonly field: string
}

export interface Columns {
  readonly texts: readonly TextColumn[]
  readonly scalars: readonly ScalarColumn[]
  readonly scalarByField: ReadonlyMap<string, ScalarColumn>
  readonly vectors: readonly VectorColumn[]
  readonly vectorByField: ReadonlyMap<string, VectorColumn>
}

/** Length of the digest in a column's name, which makes collisions within a space practically impossible. */
const nameDigits = 24

function columnName(prefix: 's' | 't' | 'v', field: string): string {
  return `${prefix}_${createHash('sha256').update(field).digest('hex').slice(0, nameDigits)}`
}

function asNumber(value: unknown): number {
  assert(typeof value === 'number', `the value of a column is a number, not ${typeof value}`)
  return value
}

function asText(value: unknown): string {
  assert(typeof value === 'string', `the value of a column is a string, not ${typeof value}`)
  return value
}

const integer: Encoding = {stored: 'INT32', encode: asNumber, decode: asNumber}

const long: Encoding = {
  stored: 'STRING',
  encode(value) {
    assert(typeof value === 'bigint', 'a long is a bigint')
    return encodeLong(value)
  },
  decode: (value) => decodeLong(asText(value)),
}

const float: Encoding = {
  stored: 'STRING',
  encode: (value) => encodeFloat(asNumber(value)),
  decode: (value) => decodeFloat(asText(value)),
}

const double: Encoding = {
  stored: 'STRING',
  encode: (value) => encodeDouble(asNumber(value)),
  decode: (value) => decodeDouble(asText(value)),
}

const text: Encoding = {
  stored: 'STRING',
  encode: (value) => encodeText(asText(value)),
  decode: (value) => decodeText(asText(value)),
}

/** A value that no text is encoded to. */
export const noText = '%'

const texts: Encoding = {
  stored: 'STRING_ARRAY',
  encode(value) {
    assert(Array.isArray(value), `the value of a column is a list of strings, not ${typeof value}`)
    return value.length === 0 ? [noText] : value.map((element) => encodeText(asText(element)))
  },
  decode(value) {
    assert(Array.isArray(value), `the value of a column is a list of strings, not ${typeof value}`)
    return value[0] === noText ? [] : value.map((element) => decodeText(asText(element)))
  },
}

/**
 * What a nullable field stores for null, alone or as the only element. No other value is encoded to it, and it sorts
 * before all numbers.
 */
export const nullText = '%-'

/** The engine's own null is not used, because its filters treat it differently with and without an index. */
function nullable(encoding: Encoding): Encoding {
  const {stored, encode, decode} = encoding === integer ? integerText : encoding
  const none = stored === 'STRING_ARRAY' ? [nullText] : nullText
  return {
    stored,
    encode: (value) => (value === null ? none : encode(value)),
    decode: (value) => ((Array.isArray(value) ? value[0] : value) === nullText ? null : decode(value)),
  }
}

const integerText: Encoding = {
  stored: 'STRING',
  encode: (value) => encodeLong(BigInt(asNumber(value))),
  decode: (value) => Number(decodeLong(asText(value))),
}

const encodings: ReadonlyMap<FieldType, Encoding> = new Map([
  [FieldType.int, integer],
  [FieldType.float, float],
  [FieldType.double, double],
  [FieldType.long, long],
  [FieldType.date, long],
  [FieldType.string, text],
  [FieldType.stringArray, texts],
])

/** `hasText` says which fields have a column for their words; these are the ones with a full-text index. */
export function columnsOf(
  space: Pick<Space, 'fields' | 'indexes' | 'space_properties'>,
  hasText = (column: TextColumn) => textFieldsOf(space).has(column.field),
): Columns {
  const scalars = Object.entries(space.space_properties).flatMap(([field, property]) => {
    const {field_type: type, nullable: isNullable = false} = property
    const encoding = encodings.get(type)
    if (encoding === undefined) return []
    return [{...(isNullable ? nullable(encoding) : encoding), name: columnName('s', field), field, type, isNullable}]
  })
  const vectors = vectorFieldsOf(space).map(({name, dimension}) => ({
    name: columnName('v', name),
    field: name,
    dimension,
  }))
  const texts = scalars
    .filter(({type}) => type === FieldType.string)
    .map(({field}) => ({name: columnName('t', field), field}))
    .filter(hasText)
  return {
    texts,
    scalars,
    scalarByField: new Map(scalars.map((column) => [column.field, column])),
    vectors,
    vectorByField: new Map(vectors.map((column) => [column.field, column])),
  }
}
