/** Parsers for scalar fields: each turns a JSON value into the value of its field (`docs/schema.md`). */
import {Buffer} from 'node:buffer'
import type {FieldValue} from '../entity/document.js'
import {FieldType, type SpaceProperty} from '../entity/field.js'
import {dateRange, readDate, readDouble, readFloat, readInt, readLong} from '../entity/field-number.js'
import {fieldTypeNames} from '../entity/field-rules.js'
import {stringifyJson} from '../entity/json.js'
import {indexedStringBytesMax, limits} from '../entity/limits.js'
import {type CodedError, paramError} from '../errors/coded-error.js'

/** Throws PARAM_ERROR. */
export type ScalarParser = (value: unknown) => FieldValue

const {max: stringBytesMax} = limits.string
/** Separates the elements of a string array that a client sends as one string. */
const elementSeparator = '\u0001'

const integerText = /^[+-]?\d+(?:\.0*)?$/
const decimalText = /^[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][+-]?\d+)?$/

interface NumberType {
  /** The name of the type in error messages. */
  readonly label: string
  readonly text: RegExp
  readonly fromText: (text: string) => number | bigint
  readonly read: (value: unknown) => number | bigint
}

const wholeNumber = (text: string) => BigInt(text.replace(/^\+|\..*$/g, ''))

const numberTypes = new Map<FieldType, NumberType>([
  [FieldType.int, {label: 'integer', text: integerText, fromText: wholeNumber, read: readInt}],
  [FieldType.long, {label: 'long', text: integerText, fromText: wholeNumber, read: readLong}],
  [FieldType.float, {label: 'float32', text: decimalText, fromText: Number, read: readFloat}],
  [FieldType.double, {label: 'float64', text: decimalText, fromText: Number, read: readDouble}],
])

export function scalarParser(field: string, property: SpaceProperty): ScalarParser {
  const typeName = fieldTypeNames[property.field_type] ?? ''
  if (property.field_type === FieldType.json) return (value) => jsonText(field, value)
  const parse = typedParser(field, property)
  return (value) => {
    switch (typeof value) {
      case 'string':
      case 'number':
      case 'bigint':
        return parse(value)
      case 'boolean':
        if (property.field_type === FieldType.bool) return Number(value)
        throw paramError(`field:[${field}] value mismatch, type:[${typeName}]`)
      default:
        if (value === null && property.nullable === true) return null
        if (value === null || value === undefined) throw paramError(`field name [${field}] type is null`)
        if (!Array.isArray(value)) throw paramError(`field:[${field}] type:[${typeName}] can't use as object`)
        if (property.field_type !== FieldType.stringArray)
          throw paramError(`field:[${field}] type:[${typeName}] can't use as array`)
        return parse(value)
    }
  }
}

function typedParser(field: string, property: SpaceProperty): ScalarParser {
  const hasFilterIndex = property.index !== undefined && property.index.type !== 'FTS'
  const bytesMax = hasFilterIndex ? indexedStringBytesMax : stringBytesMax
  switch (property.field_type) {
    case FieldType.string:
      return (value) => boundedString(field, value, bytesMax, 'STRING')
    case FieldType.stringArray:
      return (value) => stringArray(field, value, bytesMax)
    case FieldType.date:
      return (value) => date(field, value)
    case FieldType.bool:
      return (value) => {
        throw mismatch(field, value, 'BOOL')
      }
    default: {
      const type = numberTypes.get(property.field_type)
      if (type === undefined) throw paramError(`field:[${field}] type:[${property.type}] can't be written`)
      return (value) => (typeof value === 'string' ? numberFromText(type, value) : number(field, type, property, value))
    }
  }
}

function boundedString(field: string, value: unknown, bytesMax: number, typeName: string): string {
  if (typeof value !== 'string') throw mismatch(field, value, typeName)
  // A UTF-16 unit takes at most three bytes, so most texts need not be measured.
  if (value.length * 3 <= bytesMax || Buffer.byteLength(value) <= bytesMax) return value
  if (bytesMax === stringBytesMax) throw paramError(`string field ${field} length should less than ${bytesMax}`)
  throw paramError(
    `string field ${field} indexed, length should less than ${bytesMax}; an index that stands in the space's indexes has no such limit`,
  )
}

function jsonText(field: string, value: unknown): string | null {
  if (value === null) return null
  const text = stringifyJson(value)
  if (Buffer.byteLength(text) > limits.json.max)
    throw paramError(`field:[${field}] has more than ${limits.json.max} bytes of JSON`)
  // A number such as 1e999 would be written as null.
  if (text.includes('null') && hasInfinity(value))
    throw paramError(`field:[${field}] has a number beyond 64-bit floats`)
  return text
}

function hasInfinity(value: unknown): boolean {
  if (typeof value === 'number') return !Number.isFinite(value)
  return typeof value === 'object' && value !== null && Object.values(value).some(hasInfinity)
}

function stringArray(field: string, value: unknown, bytesMax: number): readonly string[] {
  const elements = typeof value === 'string' ? value.split(elementSeparator, limits.elements.max + 1) : value
  if (!Array.isArray(elements)) throw mismatch(field, value, 'STRINGARRAY')
  requireFewElements(elements.length)
  return elements.map((element) => boundedString(field, element, bytesMax, 'STRINGARRAY'))
}

/** Throws PARAM_ERROR if the string arrays of one document cannot have so many strings. */
export function requireFewElements(count: number): void {
  if (count <= limits.elements.max) return
  throw paramError(
    `the arrays of a document have at most ${limits.elements.max} strings together, so spread them over several documents`,
  )
}

function date(field: string, value: unknown): bigint {
  try {
    return readDate(value)
  } catch (thrown) {
    if (typeof value === 'string') throw paramError(`parse date ${value} failed, err ${reason(thrown)}`)
    throw paramError(`${mismatch(field, value, 'DATE').detail}; a field holds ${dateRange}`)
  }
}

function number(field: string, type: NumberType, property: SpaceProperty, value: unknown): number | bigint {
  try {
    return type.read(value)
  } catch (thrown) {
    throw paramError(`${mismatch(field, value, fieldTypeNames[property.field_type] ?? '').detail}, ${reason(thrown)}`)
  }
}

function numberFromText(type: NumberType, text: string): number | bigint {
  // Converting millions of digits would hold the thread for seconds.
  if (text.length > stringBytesMax) throw paramError(`a string of ${text.length} characters is no ${type.label}`)
  try {
    if (!type.text.test(text)) throw new RangeError(`unable to cast ${JSON.stringify(text)} of type string to number`)
    return type.read(type.fromText(text))
  } catch (thrown) {
    throw paramError(`parse string ${text} to ${type.label} failed, err ${reason(thrown)}`)
  }
}

function mismatch(field: string, value: unknown, typeName: string): CodedError {
  return paramError(`field[${field}] value mismatch, value:[${stringifyJson(value)}] type:[${typeName}]`)
}

function reason(thrown: unknown): string {
  if (thrown instanceof RangeError) return thrown.message
  throw thrown
}
