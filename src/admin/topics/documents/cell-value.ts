/**
 * Turns a cell of a file into the JSON of a field's value. A text is read as people write it; a value that already has a type is
 * checked and kept.
 */
import {Buffer} from 'node:buffer'
import {FieldType} from '../../../entity/field.js'
import {readDate, readDouble, readFloat, readInt, readLong} from '../../../entity/field-number.js'
import {isObject, jsonOrNull, stringifyJson} from '../../../entity/json.js'
import {indexedStringBytesMax, limits} from '../../../entity/limits.js'
import {sentence, type Text} from '../../../entity/sentence.js'
import {Decimal} from '../../../formats/decimal.js'
import type {Conventions} from './conventions.js'
import {CellFault, type DocumentField} from './document-schema.js'
import {type VectorWriter, vectorArray} from './vector-writer.js'
import {writtenDate} from './written-date.js'
import {isShortened, withNumbers, writtenList, writtenStructure, writtenVector} from './written-list.js'
import {type DecimalSign, decimalSignIn, writtenNumber} from './written-number.js'

const {max: stringBytesMax} = limits.string
/** What programs write where a number or a date is missing. */
const nothing = /^(?:null|none|nil|na|n\/a|#n\/a|nan|nat|-+|\\n|\?)$/i

export function standsForNothing(cell: unknown): boolean {
  return typeof cell === 'string' && nothing.test(cell.trim())
}

/** A number that its field would take if it had a wider type. */
export class NarrowField extends CellFault {
  constructor(
    reason: Text,
    readonly wider: 'long' | 'double',
  ) {
    super(reason)
  }
}

export type CellReader = (cell: unknown) => string | null

/** The reader returns JSON, or null if the cell sets nothing. It throws a CellFault. In a table, a text may be JSON itself. */
export function cellReader(
  field: DocumentField,
  conventions: Conventions,
  writeVector: VectorWriter = vectorArray,
  isTable = true,
): CellReader {
  if (field.type === FieldType.json) return (cell) => jsonIn(cell, isTable)
  const readVector: CellReader = (cell) => writeVector(numbersIn(cell), field.dimension)
  const read = field.type === FieldType.vector ? readVector : typedReader(field, conventions, isTable)
  return (cell) => {
    const isGap = field.type === FieldType.vector && (Number.isNaN(cell) || standsForNothing(cell))
    if (cell === null || isGap) return field.isNullable === true ? 'null' : null
    return cell === undefined || (cell === '' && field.type !== FieldType.string) ? null : read(cell)
  }
}

function typedReader(field: DocumentField, conventions: Conventions, isTable: boolean): CellReader {
  const bytesMax = field.hasOwnIndex ? indexedStringBytesMax : stringBytesMax
  switch (field.type) {
    case FieldType.string:
      return (cell) => JSON.stringify(bounded(textOfCell(cell), bytesMax))
    case FieldType.stringArray:
      return (cell) => JSON.stringify(textsOf(cell).map((text) => bounded(text, bytesMax)))
    case FieldType.bool:
      return truthIn
    case FieldType.date:
      return (cell) => dateIn(cell, conventions, isTable)
    default:
      return (cell) => numberIn(cell, field.type, conventions)
  }
}

function jsonIn(cell: unknown, isTable: boolean): string | null {
  if (cell === undefined || (isTable && cell === '')) return null
  if (cell instanceof Decimal) return cell.text
  if (ArrayBuffer.isView(cell)) return jsonIn(Array.from(cell as Float64Array), isTable)
  const isWritten = isTable && typeof cell === 'string'
  const isJson = isWritten && (cell.trim() === 'null' || jsonOrNull(cell) !== null)
  const text = isJson ? cell : stringifyJson(isWritten ? (writtenStructure(cell) ?? cell) : cell)
  return bounded(text, limits.json.max)
}

function truthIn(cell: unknown): string | null {
  if (standsForNothing(cell)) return null
  const text = textOfCell(cell).trim()
  if (/^(?:true|t|yes|1)$/i.test(text)) return 'true'
  if (/^(?:false|f|no|0)$/i.test(text)) return 'false'
  throw new CellFault(sentence`it is neither true nor false`)
}

/** Throws a CellFault. */
export function idOfCell(cell: unknown): string {
  if (cell === undefined || cell === null || cell === '') throw new CellFault(sentence`it is empty`)
  if (typeof cell === 'number' && !(Math.abs(cell) <= Number.MAX_SAFE_INTEGER))
    throw new CellFault(sentence`it is a floating-point number that cannot hold all digits of an id`)
  return textOfCell(cell)
}

export function textOfCell(cell: unknown): string {
  if (typeof cell === 'string') {
    if (!/\p{Surrogate}/u.test(cell)) return cell
    throw new CellFault(sentence`it has half a character, which no encoding can store`)
  }
  if (isNumberCell(cell) || typeof cell === 'boolean') return String(cell)
  throw new CellFault(sentence`it is ${kindOf(cell)}, not a text`)
}

export function isNumberCell(cell: unknown): cell is number | bigint | Decimal {
  return typeof cell === 'number' || typeof cell === 'bigint' || cell instanceof Decimal
}

function bounded(text: string, bytesMax: number): string {
  if (text.length * 3 <= bytesMax || Buffer.byteLength(text) <= bytesMax) return text
  throw new CellFault(sentence`it has ${Buffer.byteLength(text)} bytes, and the field takes ${bytesMax}`)
}

/** A list as programs print it, or words with a separator. */
function textsOf(cell: unknown): string[] {
  if (Array.isArray(cell)) return cell.map(textOfCell)
  const text = textOfCell(cell)
  const list = writtenList(text)
  if (list !== null) return list.map(textOfCell)
  if (/^\s*\[[\s\S]*\]\s*$/.test(text)) throw new CellFault(sentence`it begins like a list in JSON, but is none`)
  const separator = ['\u0001', '|', ';', ','].find((each) => text.includes(each))
  return separator === undefined ? [text] : text.split(separator).map((part) => part.trim())
}

function dateIn(written: unknown, {dates}: Conventions, isTable: boolean): string | null {
  if (standsForNothing(written)) return null
  const cell = written instanceof Decimal ? written.whole : written
  const isWhole = typeof cell === 'bigint' || (typeof cell === 'number' && Number.isInteger(cell))
  // A small number is what the server reads, too: seconds since 1970. In a spreadsheet, it may be a year or a count of days.
  const mayBeDays = isTable && typeof cell === 'number' && cell > 0 && cell < 100_000
  // 20240401 is that day, as in CSV, and not a second in August 1970.
  const isDay = isWhole && String(cell).length === 8 && writtenDate(String(cell), null) !== null
  if (isWhole && Math.abs(Number(cell)) < 1e9 && !mayBeDays && !isDay) return String(cell)
  const text = isWhole ? String(cell) : typeof cell === 'string' ? cell : null
  const date = text === null ? null : writtenDate(text, dates)
  if (date === null) throw new CellFault(sentence`it is not a date, such as 2024-04-01 or 2024-04-01T08:00:00Z`)
  // Vearch does not check the range: a date outside it overflows.
  return checked(date, FieldType.date, () => {
    readDate(date)
    return JSON.stringify(date)
  })
}

function numberIn(cell: unknown, type: FieldType, {decimal, undecided = []}: Conventions): string | null {
  if (typeof cell === 'string') {
    if (cell.trim() === '' || standsForNothing(cell)) return null
    const isInteger = type === FieldType.int || type === FieldType.long
    if (undecided.length > 0 && /[.,]/.test(cell) && undecided.includes(decimalSignIn(cell, isInteger)))
      throw new CellFault(sentence`it can be read in two ways; name the decimal sign: --decimal . or --decimal ,`)
    const text = writtenNumber(cell, decimal)
    if (text === null) throw new CellFault(sentence`it is not a number`)
    return checked(text, type, () => numberText(text, type, /^-?\d+$/.test(text)))
  }
  if (!isNumberCell(cell)) throw new CellFault(sentence`it is ${kindOf(cell)}, not a number`)
  // how Parquet and NumPy write that there is none
  if (Number.isNaN(cell)) return null
  if (typeof cell !== 'number') return checked(String(cell), type, () => numberText(String(cell), type, true))
  // A large double is printed with zeros in the place of its last digits.
  return checked(String(cell), type, () =>
    type === FieldType.long ? String(readLong(cell)) : numberText(String(cell), type, false),
  )
}

/**
 * `isExact` if every digit is meant, as in an integer or a DECIMAL, and not only the nearest floating-point number. Throws a
 * RangeError or a CellFault if the number does not fit its type.
 */
function numberText(text: string, type: FieldType, isExact: boolean): string {
  if (type === FieldType.float) readFloat(Number(text))
  else if (type === FieldType.double) {
    readDouble(Number(text))
    if (isExact && !new Decimal(text).fitsDouble) throw new CellFault(sentence`it has more digits than a double holds`)
  } else {
    const whole = /^-?\d+$/.test(text) ? BigInt(text) : (new Decimal(text).whole ?? Number.NaN)
    return String(type === FieldType.int ? readInt(whole) : readLong(whole))
  }
  return text
}

function checked(text: string, type: FieldType, read: () => string): string {
  try {
    return read()
  } catch (thrown) {
    if (!(thrown instanceof RangeError)) throw thrown
    const isInteger = (type === FieldType.int || type === FieldType.long) && Number.isFinite(Number(text))
    if (!isInteger) throw new CellFault(thrown.message)
    const {whole, fitsDouble} = new Decimal(text)
    if (whole === null && fitsDouble) throw new NarrowField(thrown.message, 'double')
    if (whole !== null && BigInt.asIntN(64, whole) === whole) throw new NarrowField(thrown.message, 'long')
    throw new CellFault(thrown.message)
  }
}

/** A vector as JSON, as NumPy, pandas or PostgreSQL print it, or as an array of numbers. */
function numbersIn(cell: unknown): ArrayLike<unknown> {
  if (typeof cell === 'string') {
    if (isShortened(cell)) throw new CellFault(sentence`it was shortened with "..." when it was written`)
    return writtenVector(cell)
  }
  if (Array.isArray(cell)) return withNumbers(cell)
  if (ArrayBuffer.isView(cell)) return cell as unknown as ArrayLike<unknown>
  throw new CellFault(sentence`it is ${kindOf(cell)}, not a vector`)
}

/** One number of a vector that is spread over columns; null if the cell is empty. */
export function elementIn(cell: unknown, decimal: DecimalSign): number | null {
  if (isNumberCell(cell)) return Number(cell)
  if (typeof cell !== 'string' || cell.trim() === '') return null
  return Number(decimal === ',' ? cell.replace(',', '.') : cell)
}

function kindOf(value: unknown): Text {
  if (Array.isArray(value)) return sentence`a list`
  if (isObject(value) && !isNumberCell(value)) return sentence`an object`
  return `${value}`
}
