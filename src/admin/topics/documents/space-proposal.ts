/**
 * Proposes a space for the rows of a file: a type for each column, an index where a filter may want one, and the dimension and metric of
 * the vectors. Pure, except that the number of servers is passed in.
 */

import {isObject} from '../../../entity/json.js'
import {sentence} from '../../../entity/sentence.js'
import {CodedError} from '../../../errors/coded-error.js'
import {Decimal} from '../../../formats/decimal.js'
import type {Row} from '../../../formats/row-source.js'
import {isNumberCell, standsForNothing, vectorReader} from './cell-value.js'
import {numbered} from './column-match.js'
import type {ImportOptions} from './import-options.js'
import {vectorArray} from './vector-writer.js'
import {writtenDate} from './written-date.js'
import {type DecimalSign, decimalSignIn, writtenNumber} from './written-number.js'

export interface ProposedField {
  readonly name: string
  readonly type: string
  readonly dimension?: number
  readonly nullable?: true
  readonly index?: {readonly type: string; readonly params?: Readonly<Record<string, unknown>>}
}

export interface ProposedSpace {
  readonly name: string
  readonly partition_num: number
  readonly replica_num: number
  readonly fields: readonly ProposedField[]
}

export interface ProposalInput extends Pick<ImportOptions, 'map' | 'skip' | 'decimal'> {
  readonly space: string
  readonly path: string
  readonly columns: readonly string[]
  readonly rows: readonly Row[]
  /** The first vectors of a file of their own, and the field that they are for. */
  readonly vectors: {readonly field: string; readonly sample: readonly ArrayLike<unknown>[]} | null
  readonly servers: number
}

/** Longer texts are not what people filter by, and an index takes no more than 1,024 bytes. */
const indexedCharactersMax = 200
const replicasMax = 3
/** Beside another vector, fewer numbered columns than this, such as the quarters q1 to q4, are fields of their own. */
const secondVectorColumnsMin = 32
/** Up to here, a 32-bit float holds every integer. */
const floatIntegerMax = 2 ** 24
const rightShareMin = 0.99
const lengthTolerance = 0.01

/** Errors: USAGE if the file has no vectors. */
export function proposeSpace(input: ProposalInput): ProposedSpace {
  const {space, path, columns, rows, map, skip, vectors, servers} = input
  const nameByColumn = new Map([...map].map(([field, column]) => [column, field]))
  const numberedVectors = vectorColumns(input)
  const elements = new Set(numberedVectors.flatMap(({parts}) => parts))
  const fields: ProposedField[] = []
  for (const {column, parts} of numberedVectors) {
    const sample = rows.map(({cells}) => parts.map((part) => Number(cells[columns.indexOf(part)])))
    fields.push(vectorField(nameByColumn.get(column) ?? nameByColumn.get(`${column}*`) ?? (column || 'vector'), sample))
  }
  const names = columns.map((column) => nameByColumn.get(column) ?? column)
  const idName = names.find((name) => /^_?id$/.test(name)) ?? names.find((name) => /^_?id$/i.test(name))
  const scalars = columns.flatMap((column, at) => {
    const name = nameByColumn.get(column) ?? column
    const isId = name === '_id' || name === 'id' || name === idName
    if (column === '' || isId || skip.includes(column) || elements.has(column)) return []
    const all = rows.filter(({fault}) => fault === undefined).map((row) => row.cells[at])
    return [{name: validName(name), all, cells: all.filter((cell) => !isAbsent(cell))}]
  })
  const decimal = input.decimal ?? provedSign(scalars.map(({cells}) => cells))
  for (const {name, all, cells} of scalars) fields.push(withNulls(fieldOf(name, cells, decimal), all))
  if (vectors !== null) fields.push(vectorField(vectors.field, vectors.sample))
  if (!fields.some(({type}) => type === 'vector')) {
    throw new CodedError('USAGE', sentence`${path} has no vectors, and a space needs them`, {
      hint: sentence`if they are in a file of their own, add --vectors FILE`,
    })
  }
  const partitions = Math.max(1, servers)
  return {name: space, partition_num: partitions, replica_num: Math.min(replicasMax, partitions), fields}
}

/** Columns that are numbered from 0 or 1 are one vector. */
function vectorColumns({columns, rows, map, vectors}: ProposalInput): {column: string; parts: readonly string[]}[] {
  const stems = new Set(columns.flatMap((column) => /^(.*?)[._\-[ ]*\d+\]?$/.exec(column)?.[1] ?? []))
  const first = rows.find(({fault}) => fault === undefined)?.cells ?? []
  const hasVector = vectors !== null || first.some((cell) => (numbersIn(cell)?.length ?? 0) > 1)
  const mapped = new Set([...map.values()].map((column) => column.replace(/\*$/, '')))
  return [...stems].flatMap((column) => {
    const parts = numbered(columns, column)
    // two or three columns such as address1 and address2 are no vector
    const partsMin = hasVector && !mapped.has(column) ? secondVectorColumnsMin : 4
    return parts === null || parts.length < partsMin ? [] : [{column, parts}]
  })
}

/** The decimal sign that any column of numbers proves. */
function provedSign(columns: readonly (readonly unknown[])[]): DecimalSign | null {
  const numbers = columns.filter((cells) => mostly(cells, isNumber)).flat()
  const proofs = new Set(numbers.map((cell) => (typeof cell === 'string' ? decimalSignIn(cell, false) : null)))
  return proofs.has('.') ? '.' : proofs.has(',') ? ',' : null
}

function fieldOf(name: string, cells: readonly unknown[], decimal: DecimalSign | null): ProposedField {
  const vectors = cells.map(numbersIn)
  if (cells.length > 0 && vectors.every((vector) => vector !== null && vector.length > 1)) {
    return vectorField(name, vectors as readonly (readonly number[])[])
  }
  if (cells.length > 0 && cells.every(isListOfTexts)) return {name, type: 'string_array', index: {type: 'BITMAP'}}
  const type = scalarType(cells, decimal)
  const isLong = type === 'string' && cells.some((cell) => String(cell).length > indexedCharactersMax)
  return isLong ? {name, type} : {name, type, index: {type: 'INVERTED'}}
}

/** Otherwise a missing number would be 0, and a missing date 1970. */
function withNulls(field: ProposedField, cells: readonly unknown[]): ProposedField {
  if (field.type === 'vector') return field
  const isValue = (cell: unknown) => !isAbsent(cell) && !Number.isNaN(cell) && (isNumber(cell) || isDate(cell))
  const hasGaps = field.type.startsWith('string') ? cells.includes(null) : !cells.every(isValue)
  return hasGaps ? {...field, nullable: true} : field
}

function vectorField(name: string, vectors: readonly ArrayLike<unknown>[]): ProposedField {
  const lengths = new Map<number, number>()
  for (const {length} of vectors) lengths.set(length, (lengths.get(length) ?? 0) + 1)
  const [[dimension] = [0]] = [...lengths].toSorted(([, a], [, b]) => b - a)
  const areUnits = vectors.every((vector) => {
    let squares = 0
    for (let index = 0; index < vector.length; index++) squares += Number(vector[index]) ** 2
    return Math.abs(squares - 1) < lengthTolerance
  })
  const metric_type = areUnits ? 'InnerProduct' : 'L2'
  return {name, type: 'vector', dimension, index: {type: 'HNSW', params: {metric_type}}}
}

/** The most exact type that the cells have, but for a few that are wrong. */
function scalarType(all: readonly unknown[], decimal: DecimalSign | null): string {
  const cells = all.filter((cell) => !standsForNothing(cell))
  if (cells.length === 0 || cells.some(isCode)) return 'string'
  if (mostly(cells, isNumber)) return numberType(cells.filter(isNumber), decimal)
  return mostly(cells, isDate) ? 'date' : 'string'
}

/** Numbers that no type of numbers would keep as they are become texts. */
function numberType(cells: readonly unknown[], decimal: DecimalSign | null): string {
  const wholes = cells.map((cell) => wholeIn(cell, decimal))
  if (wholes.every((whole) => whole !== null && BigInt.asIntN(64, whole) === whole)) return 'long'
  const isKept = (cell: unknown, at: number) => {
    if (typeof cell === 'number') return true
    const whole = wholes[at] ?? null
    if (cell instanceof Decimal) return cell.fitsDouble
    return whole === null || new Decimal(String(whole)).fitsDouble
  }
  const areIds =
    !wholes.includes(null) && !cells.some((cell) => typeof cell === 'number' && !Number.isSafeInteger(cell))
  return areIds || !cells.every(isKept) || hasVersions(cells) ? 'string' : 'double'
}

/** Whoever writes both 1.1 and 1.10 means two things. */
function hasVersions(cells: readonly unknown[]): boolean {
  const texts = new Set(cells.filter((cell) => typeof cell === 'string' && /^\d+\.[1-9]\d*$/.test(cell)))
  return [...texts].some((text) => texts.has(`${text}0`))
}

function mostly(cells: readonly unknown[], is: (cell: unknown) => boolean): boolean {
  return cells.filter(is).length >= cells.length * rightShareMin
}

/** A postal code with leading zeros, unless they are those of 01.02.2024; a telephone number; an article such as 12E3. */
function isCode(cell: unknown): boolean {
  return typeof cell === 'string' && /^\s*(?:[-+]?0\d|\+\d[\d ]{7,}$|\d+[eE]\d+$)/.test(cell) && !isDate(cell)
}

function isDate(cell: unknown): boolean {
  return (
    typeof cell === 'string' &&
    /\D/.test(cell.trim()) &&
    (writtenDate(cell, 'dmy') ?? writtenDate(cell, 'mdy')) !== null
  )
}

function isNumber(cell: unknown): boolean {
  if (typeof cell === 'string') return (writtenNumber(cell, '.') ?? writtenNumber(cell, ',')) !== null
  return isNumberCell(cell)
}

/** `1,234` may be little more than one, so it is no whole number unless the decimal sign is known. */
function wholeIn(cell: unknown, decimal: DecimalSign | null): bigint | null {
  const sign = typeof cell === 'string' ? (decimal ?? decimalSignIn(cell, false)) : null
  const text = typeof cell === 'string' ? (writtenNumber(cell, sign === ',' ? ',' : '.') ?? '') : String(cell)
  return sign !== 'either' && /^-?\d+$/.test(text) ? BigInt(text) : null
}

function numbersIn(cell: unknown): readonly number[] | null {
  if (ArrayBuffer.isView(cell)) return Array.from(cell as unknown as ArrayLike<number>)
  if (Array.isArray(cell) && cell.length > 0 && cell.every((item) => item instanceof Decimal)) {
    const numbers = cell.map(Number)
    return numbers.every((number) => Math.abs(number) <= floatIntegerMax) ? numbers : null
  }
  const list = typeof cell === 'string' && /^\s*\[/.test(cell) ? vectorOf(cell) : cell
  return Array.isArray(list) && list.length > 0 && list.every((item) => typeof item === 'number') ? list : null
}

/** A vector in any form that the import reads. */
function vectorOf(text: string): readonly number[] | null {
  const numbers = text
    .replaceAll(/[[\]]/g, ' ')
    .trim()
    .split(/[\s,]+/)
    .map(Number)
  try {
    vectorReader(numbers.length, vectorArray)(text)
    return numbers
  } catch {
    return null
  }
}

function isListOfTexts(cell: unknown): boolean {
  if (typeof cell === 'string') return /^\s*\[\s*(?:["'][\s\S]*["'])?\s*\]\s*$/.test(cell)
  return (
    Array.isArray(cell) && !cell.some((item) => typeof item === 'number' || (isObject(item) && !isNumberCell(item)))
  )
}

function isAbsent(cell: unknown): boolean {
  return cell === undefined || cell === null || (typeof cell === 'string' && cell.trim() === '')
}

/** Field names allow fewer characters than headers. The import finds the column again, because it ignores punctuation and spaces. */
function validName(name: string): string {
  const plain = name
    .trim()
    .replace(/[^\p{L}\p{N}_]+/gu, '_')
    .replace(/^_+|_+$/g, '')
  return /^[\p{L}]/u.test(plain) ? plain : `f_${plain}`
}
