/**
 * Proposes a space for the rows of a file: a type for each column (`column-type.ts`), indexes for filters and for prose, and the
 * dimension and metric of the vectors. Pure.
 */

import type {IndexSpec} from '../../../entity/field.js'
import {tally} from '../../../entity/maps.js'
import {sentence, type Text} from '../../../entity/sentence.js'
import {shellWord} from '../../../entity/shell-word.js'
import {misuse} from '../../../errors/coded-error.js'
import type {FileFormat, Row} from '../../../formats/row-source.js'
import {elementIn, isNumberCell, standsForNothing} from './cell-value.js'
import {fieldNames, idColumn, numbered, withPaths} from './column-match.js'
import {columnType, mayBeJson, provedSign, type SampledColumn, snakeCase} from './column-type.js'
import type {ImportOptions} from './import-options.js'
import {isShortened, withNumbers, writtenVector} from './written-list.js'

type ProposedIndex = Partial<IndexSpec> & Pick<IndexSpec, 'type'>

export interface ProposedField {
  readonly name: string
  readonly type: string
  readonly dimension?: number
  readonly nullable?: true
  readonly index?: ProposedIndex
}

export interface ProposedSpace {
  readonly name: string
  readonly partition_num: number
  readonly replica_num: number
  readonly fields: readonly ProposedField[]
  /** For filters on texts. Inside its field, such an index would limit their length. */
  readonly indexes?: readonly (ProposedIndex & {readonly field_name: string})[]
}

export interface ProposalInput extends Pick<ImportOptions, 'map' | 'skip' | 'decimal'> {
  /** Fields that are texts with a full-text index, whatever they have. */
  readonly searched?: readonly string[]
  readonly space: string
  readonly path: string
  readonly format?: FileFormat
  readonly columns: readonly string[]
  readonly types?: ReadonlyMap<string, string>
  readonly rows: readonly Row[]
  /** The first vectors of a file of their own, and the field that they are for. */
  readonly vectors: {readonly field: string; readonly sample: readonly ArrayLike<unknown>[]} | null
  readonly servers: number
  onNote?(note: Text): void
}

/** Longer texts are not what people filter by. */
const filteredCharactersMax = 200
const replicasMax = 3
/** Unless their name says so, fewer numbers than this are not a second vector, and fewer numbered columns are none at all. */
const unnamedDimensionMin = 32
const integerColumnsMin = 128
const vectorName = /vec|(?<![a-z])emb[sd]?(?![a-z])|embed|^(?:v|values|features)$/i
const namesVector = (name: string) => vectorName.test(snakeCase(name))
const elementName = /^(?:[defx]|dim|feat|feature|)$/i
/** Up to here, a 32-bit float holds every integer. */
const floatIntegerMax = 2 ** 24
const lengthTolerance = 0.01
/** In English prose, about a fifth of the words are among these. */
const english = {words: /^(?:the|of|and|to|is|that|for|with|it|you|are|this|on|how|can)$/i, shareMin: 0.08}

/** Errors: USAGE if the file has no good row, neither vectors nor texts, or if its vectors were shortened. */
export function proposeSpace(input: ProposalInput): ProposedSpace {
  const {space, path, vectors, servers} = input
  const [first] = input.rows
  if (first?.fault !== undefined && input.rows.every(({fault}) => fault !== undefined))
    throw misuse(sentence`no row of ${path} can be read; of the first: ${first.fault}`)
  const {columns, spread} = sampledColumns(input)
  const lists = columns.map((column) => vectorsIn(column, path, input.types?.get(column.column)))
  const others = [...spread, ...(vectors === null ? [] : [vectorField(vectors.field, vectors.sample)])]
  const longest = Math.max(0, ...lists.map((list) => list?.[0]?.length ?? 0), ...others.map((each) => each.dimension))
  const decimal = input.decimal ?? provedSign(columns)
  const indexes: (ProposedIndex & {field_name: string})[] = []
  const fields = columns.map((column, at): ProposedField => {
    const {name, cells, hasGaps} = column
    const declared = input.types?.get(column.column)
    const list = lists[at] ?? []
    const length = list[0]?.length ?? 0
    const isVector = declared === 'vector' || namesVector(name) || length >= Math.min(longest, unnamedDimensionMin)
    if (length > 0 && isVector) return {...vectorField(name, list), ...(hasGaps ? {nullable: true} : {})}
    const isSearched = input.searched?.includes(name) === true
    // Without values, a vector has no dimension.
    const type = isSearched ? 'string' : declared && declared !== 'vector' ? declared : columnType(column, decimal)
    if (type !== 'json' && mayBeJson(column))
      input.onNote?.(sentence`${name} may have JSON values, which ${type} changes; a field of the type json keeps them`)
    // A later gap would otherwise be stored as 0, or as a date in 1970.
    const field = {name, type, nullable: true} as const
    if (!field.type.startsWith('string'))
      return {...field, index: {type: field.type === 'bool' ? 'BITMAP' : 'INVERTED'}}
    const isList = field.type === 'string_array'
    const isLong = !isList && cells.some((cell) => String(cell).length > filteredCharactersMax)
    if (!isLong) indexes.push({name: `${name}_filter`, type: isList ? 'BITMAP' : 'INVERTED', field_name: name})
    return isLong || isSearched || (!isList && isProse(cells)) ? {...field, index: textIndex(cells)} : field
  })
  fields.push(...others)
  if (!fields.some(({type, index}) => type === 'vector' || index?.type === 'FTS')) {
    const at = fields.findIndex(({type}) => type === 'string')
    const field = fields[at]
    if (field === undefined) {
      throw misuse(
        sentence`${path} has no vectors and no texts, and a space needs one of them`,
        sentence`if the vectors are in a file of their own, add --vectors FILE; if in columns such as a1, a2, a3, add --map vector=a`,
      )
    }
    fields[at] = {...field, index: textIndex([])}
  }
  const partitions = Math.max(1, servers)
  return {name: space, partition_num: partitions, replica_num: Math.min(replicasMax, partitions), fields, indexes}
}

/** A line for each field. */
export function proposalLines({fields, indexes = []}: ProposedSpace): string[] {
  return fields.map(({name, type, dimension, nullable, index}) => {
    const all = [...indexes.filter(({field_name}) => field_name === name), ...(index === undefined ? [] : [index])]
    const described = all.flatMap((each) => [`index ${each.type}`, ...Object.values(each.params ?? {})])
    return ['', name, type, dimension, nullable && 'nullable', ...described]
      .filter((part) => part !== undefined)
      .join('  ')
  })
}

/** Vearch has no null values, truth values, JSON or full-text indexes, and wants a name for each index. Errors: USAGE. */
export function spaceForVearch({indexes = [], ...space}: ProposedSpace): ProposedSpace {
  if (!space.fields.some(({type}) => type === 'vector'))
    throw misuse(sentence`the file has no vectors, and a space of Vearch needs them`)
  const fields = space.fields.map(({nullable: _, index: own, ...field}) => {
    if (field.type === 'json') {
      throw misuse(
        sentence`${field.name} has nested values, for which Vearch has no type`,
        sentence`name its parts and leave out the rest: --map ${`FIELD=${field.name}.KEY`} --skip ${field.name}`,
      )
    }
    const index =
      own?.type === 'FTS' || own === undefined ? indexes.find((each) => each.field_name === field.name) : own
    const typed = field.type === 'bool' ? {...field, type: 'string'} : field
    if (index === undefined) return typed
    return {
      ...typed,
      index: {type: index.type, name: `${field.name}_index`, ...(index.params && {params: index.params})},
    }
  })
  return {...space, fields}
}

/** The columns that become fields, and the vectors that are spread over numbered columns. */
function sampledColumns({columns: own, rows: all, map, skip, format = 'csv', types}: ProposalInput) {
  const paths = withPaths({columns: own, format}, map)
  const columns = paths.columns()
  const rows = all.filter(({fault}) => fault === undefined).map(({cells}) => paths.cellsOf(cells))
  const mapped = new Map([...map].map(([field, column]) => [column.replace(/\*$/, ''), field]))
  const kept = columns.filter((column) => column !== '' && !skip.includes(column))
  const elements = new Set<string>()
  const stems = new Set(kept.flatMap((column) => /^(.*?)[._\-[ ]*\d+\]?$/.exec(column)?.[1] ?? []))
  const spread = [...stems].flatMap((stem) => {
    const parts = numbered(kept, stem) ?? []
    const positions = parts.map((part) => columns.indexOf(part))
    const sample = rows.map((cells) => positions.map((at) => elementIn(cells[at], ',') ?? Number.NaN))
    const whole = sample.filter((vector) => !vector.some(Number.isNaN))
    const isNamed =
      mapped.has(stem) || ((namesVector(stem) || elementName.test(stem)) && parts.length >= (stem.length === 1 ? 4 : 2))
    if (whole.length * 2 <= sample.length || parts.length < (isNamed ? 2 : unnamedDimensionMin)) return []
    if (!mapped.has(stem) && (types?.has(parts[0] ?? '') || !isMatrix(whole, isNamed ? 2 : integerColumnsMin)))
      return []
    for (const part of parts) elements.add(part)
    return [vectorField(mapped.get(stem) ?? (fieldNames([stem || 'vector'])[0] as string), whole)]
  })
  const names = fieldNames(columns)
  const given = kept.map((column) => mapped.get(column) ?? column)
  const idName = ['_id', 'id'].find((name) => map.has(name)) ?? idColumn(given)
  const sampled = columns.flatMap((column, at) => {
    const isId = mapped.has(column) ? /^_?id$/.test(mapped.get(column) ?? '') : column === idName
    if (isId || !kept.includes(column) || elements.has(column)) return []
    const cells = rows.map((row) => row[at]).filter((cell) => !isAbsent(cell))
    const hasGaps = cells.length < rows.length || cells.some(standsForNothing)
    const isWritten = !/^(?:json|parquet|npz)/.test(format)
    return [{name: mapped.get(column) ?? names[at] ?? column, column, cells, hasGaps, isWritten}]
  })
  return {columns: sampled, spread}
}

/** The vectors of the usual length; null if the column has something else. Errors: USAGE. */
function vectorsIn({name, column, cells: all}: SampledColumn & {column: string}, path: string, declared?: string) {
  if (declared !== undefined && declared !== 'vector') return null
  const cells = all.filter((cell) => !standsForNothing(cell))
  const shortened = cells.filter((cell) => typeof cell === 'string' && isShortened(cell))
  if (shortened.length * 2 > cells.length) {
    const detail = sentence`NumPy shortened the vectors in column ${column} of ${path} with "...": most of their numbers are not in the file`
    const hint = sentence`write the file again with to_parquet(), or with lists in place of arrays; to import the rest: --skip ${shellWord(column)}`
    throw misuse(detail, hint)
  }
  const isNamed = namesVector(name)
  const lists = cells.map((cell) => numbersIn(cell, isNamed)).filter((list) => list !== null)
  const dimension = usualLength(lists)
  const usual = lists.filter(({length}) => length === dimension)
  if (lists.length * 2 <= cells.length || dimension < 2) return null
  const isRagged = usual.length < lists.length && lists.every((list) => list.every(Number.isInteger))
  // A name such as vec_ids says nothing, so its values decide.
  const isVector = declared === 'vector' || (isNamed && !/ids$/i.test(name))
  return isVector || (!isRagged && isMatrix(usual, 2)) ? usual : null
}

/** Integers may be ids, which 32-bit floats would round, or the answers of a survey. */
function isMatrix(rows: readonly (readonly number[])[], integersMin: number): boolean {
  if (rows.some((row) => !row.every(Number.isInteger))) return true
  return rows.every((row) => row.length >= integersMin && row.every((number) => Math.abs(number) <= floatIntegerMax))
}

/** Numbers without brackets are a vector only where the name of the column says so. */
function numbersIn(cell: unknown, isNamed: boolean): readonly number[] | null {
  if (ArrayBuffer.isView(cell)) return Array.from(cell as unknown as ArrayLike<number>, Number)
  const isList =
    typeof cell === 'string' && (/^\s*(?:\w*[[(]|\{)/.test(cell) || (isNamed && /[\s,;].*[\s,;]/.test(cell)))
  const list = isList ? writtenVector(cell) : isNamed && Array.isArray(cell) ? withNumbers(cell) : cell
  return Array.isArray(list) && list.length > 0 && list.every(isNumberCell) ? list.map(Number) : null
}

function usualLength(vectors: readonly ArrayLike<unknown>[]): number {
  const lengths = tally(vectors.map(({length}) => length))
  return [...lengths].toSorted(([, a], [, b]) => b - a)[0]?.[0] ?? 0
}

function vectorField(name: string, vectors: readonly ArrayLike<unknown>[]) {
  const areUnits = vectors.every((vector) => {
    let squares = 0
    for (let index = 0; index < vector.length; index++) squares += Number(vector[index]) ** 2
    return Math.abs(squares - 1) < lengthTolerance
  })
  const metric_type = areUnits ? 'InnerProduct' : 'L2'
  return {name, type: 'vector', dimension: usualLength(vectors), index: {type: 'HNSW', params: {metric_type}}}
}

/** A good part of the cells have several words. Chinese, Japanese and Thai have no spaces between them. */
function isProse(cells: readonly unknown[]): boolean {
  const words = /\p{L}\S*\s+\S*\p{L}|[\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}\p{sc=Thai}]{4}/u
  return cells.filter((cell) => words.test(String(cell))).length * 4 > cells.length
}

function textIndex(cells: readonly unknown[]): ProposedIndex {
  return {type: 'FTS', params: {analyzer: analyserFor(cells.map(String))}}
}

export function analyserFor(texts: readonly string[]): 'english' | 'standard' {
  const words = texts.flatMap((text) => text.slice(0, 1_000).match(/\p{L}+/gu) ?? [])
  return words.filter((word) => english.words.test(word)).length > words.length * english.shareMin
    ? 'english'
    : 'standard'
}

function isAbsent(cell: unknown): boolean {
  return cell === undefined || cell === null || Number.isNaN(cell) || (typeof cell === 'string' && cell.trim() === '')
}
