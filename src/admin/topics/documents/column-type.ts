/** The type of field that keeps every cell of a column as it is, and is likely to take those of the next file. Pure. */
import {isObject, jsonOrNull} from '../../../entity/json.js'
import {Decimal} from '../../../formats/decimal.js'
import {isNumberCell, standsForNothing} from './cell-value.js'
import {writtenDate} from './written-date.js'
import {writtenList, writtenStructure} from './written-list.js'
import {currencyIn, type DecimalSign, decimalSignIn, writtenNumber} from './written-number.js'

export interface SampledColumn {
  readonly name: string
  /** Without the empty ones. */
  readonly cells: readonly unknown[]
  /** Whether a text may stand for a number or a list, as in CSV. */
  readonly isWritten: boolean
}

const rightShareMin = 0.99
/** A double has no more significant digits than this. */
const doubleDigitsMax = 17

const wordIn = (words: string) => new RegExp(`(?:^|_)(?:${words})s?$`)
/** Digits that are names, whatever the sample looks like. */
const codeName = wordIn('version|release|phone|tel|fax|mobile|zip|zipcode|postcode|sku|isbn|ean|版本|电话|手机|邮编')
/** Other whole numbers, such as the prices 30 and 80, may be followed by 9.99. */
const countName = wordIn('id|count|number|no|index|rank|page|line|chunk|year|month|day|stock|view|vote|token|数量|库存')

export const snakeCase = (name: string) => name.replace(/(?<=\p{Ll})(?=\p{Lu})/gu, '_').toLowerCase()

export function columnType({name, cells: all, isWritten}: SampledColumn, decimal: DecimalSign | null): string {
  const cells = all.filter((cell) => !standsForNothing(cell))
  if (cells.length === 0) return 'string'
  const structure = structureType(isWritten ? cells : all, isWritten)
  if (structure !== null) return structure
  const isText = (cell: unknown) => typeof cell === 'string'
  if (cells.every((cell) => (isWritten || !isText(cell)) && /^\s*(?:true|false)\s*$/i.test(String(cell)))) return 'bool'
  const words = snakeCase(name)
  const areCodes =
    cells.some(isCode) || (cells.some(isText) && (codeName.test(words) || (!isWritten && cells.every(isText))))
  if (!areCodes && mostly(cells, isNumber)) return numberType(cells.filter(isNumber), decimal, countName.test(words))
  return mostly(cells, isDate) ? 'date' : 'string'
}

/** Whether it has values of several types, or is JSON with texts in quotes, as an exported `json` field of scalars is. */
export function mayBeJson({cells, isWritten}: SampledColumn): boolean {
  const values = cells
    .filter((cell) => !standsForNothing(cell))
    .map((cell) => (isWritten ? jsonOrNull(String(cell)) : cell))
  const kinds = new Set(values.map((value) => (isNumberCell(value) ? 'number' : typeof value)))
  return !values.includes(null) && (kinds.size > 1 || (isWritten && kinds.has('string')))
}

/** The decimal sign that any column of numbers proves. */
export function provedSign(columns: readonly SampledColumn[]): DecimalSign | null {
  const numbers = columns.filter((column) => ['long', 'double'].includes(columnType(column, null)))
  const texts = numbers.flatMap(({cells}) => cells.filter((cell) => typeof cell === 'string'))
  const proofs = new Set(texts.map((text) => decimalSignIn(text, false)))
  return proofs.has('.') ? '.' : proofs.has(',') ? ',' : null
}

/** Null unless the column has lists or objects. */
function structureType(cells: readonly unknown[], isWritten: boolean): 'string_array' | 'json' | null {
  const isNested = (cell: unknown) => Array.isArray(cell) || (isObject(cell) && !isNumberCell(cell))
  const areTexts = (list: unknown) =>
    Array.isArray(list) && list.every((item) => typeof item === 'string' || item instanceof Decimal)
  if (cells.some(isNested)) return cells.every(areTexts) ? 'string_array' : 'json'
  // Brackets around single words, as in [deleted], prove no list.
  if (!isWritten || !cells.some((cell) => /[,'"]|^\W+$/.test(String(cell)))) return null
  // `{}` may be an object, or the empty list of PostgreSQL.
  const texts = cells.map(String).filter((text) => text !== '{}')
  if (texts.length === 0) return 'json'
  // Beside objects and lists, a column of JSON may have numbers, truth values and quoted texts.
  const values = texts.map((text) => writtenStructure(text) ?? jsonOrNull(text))
  const hasNested = texts.length < cells.length || values.some(isNested)
  if (hasNested && !values.includes(null) && !values.every(areTexts)) return 'json'
  return texts.map(writtenList).every(areTexts) ? 'string_array' : null
}

/** Numbers that no type of numbers would keep as they are become texts. */
function numberType(cells: readonly unknown[], decimal: DecimalSign | null, isCount: boolean): string {
  const currencies = new Set(cells.flatMap((cell) => currencyIn(String(cell)) ?? []))
  if (currencies.size > 1 || hasVersions(cells)) return 'string'
  const numbers = cells.map((cell) => exactNumber(cell, decimal))
  const wholes = numbers.map((number) => (/^-?\d+$/.test(number?.text ?? '') ? (number?.whole ?? null) : null))
  if (wholes.every((whole) => whole !== null)) {
    const fitIn = (bits: number) => wholes.every((whole) => BigInt.asIntN(bits, whole) === whole)
    if (fitIn(64)) return isCount || !fitIn(32) || cells.some((cell) => typeof cell === 'bigint') ? 'long' : 'double'
    if (cells.every((cell) => typeof cell !== 'number' || Number.isSafeInteger(cell))) return 'string'
  }
  const isKept = (cell: unknown, at: number) => {
    const number = numbers[at] ?? null
    if (typeof cell === 'number' || number === null || number.fitsDouble) return true
    const digits = number.text.replace(/e.*|\D/gi, '').replace(/^0+/, '').length
    return typeof cell === 'string' && wholes[at] === null && digits <= doubleDigitsMax
  }
  return cells.every(isKept) ? 'double' : 'string'
}

/** Null for `1,234` while the decimal sign is not known. */
function exactNumber(cell: unknown, decimal: DecimalSign | null): Decimal | null {
  if (typeof cell !== 'string') return new Decimal(String(cell))
  const sign = decimal ?? decimalSignIn(cell, false)
  const text = sign === 'either' ? null : writtenNumber(cell, sign === ',' ? ',' : '.')
  return text === null ? null : new Decimal(text)
}

/** Whoever writes both 1.1 and 1.10 means two things. */
function hasVersions(cells: readonly unknown[]): boolean {
  const texts = new Set(cells.filter((cell) => typeof cell === 'string' && /^\d+\.[1-9]\d*$/.test(cell)))
  return [...texts].some((text) => texts.has(`${text}0`))
}

function mostly(cells: readonly unknown[], is: (cell: unknown) => boolean): boolean {
  return cells.filter(is).length >= cells.length * rightShareMin
}

/** A postal code with leading zeros, a telephone number, an article such as 12E3, an address such as 192.168.100.200. */
export function isCode(cell: unknown): boolean {
  return typeof cell === 'string' && /^\s*(?:[-+]?0\d|\+\d[\d ]{5,}$|\d+[eE]\d+$|(?:[12]\d\d\.){3}[12]\d\d$)/.test(cell)
}

function isDate(cell: unknown): boolean {
  if (typeof cell !== 'string' || !/\d\D/.test(cell.trim())) return false
  const date = writtenDate(cell, 'dmy') ?? writtenDate(cell, 'mdy')
  // what a field of dates holds
  return date !== null && date >= '1678' && date < '2262'
}

function isNumber(cell: unknown): boolean {
  if (typeof cell === 'string') return (writtenNumber(cell, '.') ?? writtenNumber(cell, ',')) !== null
  return isNumberCell(cell)
}
