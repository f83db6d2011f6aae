/**
 * Which column of a file becomes which field: by its name, or as `--map` says. Columns that are numbered, such as `v0` to `v767`, are
 * together one vector, and `metadata.page` is a part of the objects in a column. Pure.
 */

import {FieldType} from '../../../entity/field.js'
import {isObject, ownField} from '../../../entity/json.js'
import {sentence} from '../../../entity/sentence.js'
import {shellWord} from '../../../entity/shell-word.js'
import {type CodedError, misuse} from '../../../errors/coded-error.js'
import type {Row, RowSource} from '../../../formats/row-source.js'
import type {DocumentField, DocumentSchema} from './document-schema.js'
import type {ImportOptions} from './import-options.js'
import {writtenStructure} from './written-list.js'

export type ColumnUse =
  | {readonly type: 'id'}
  | {readonly type: 'field'; readonly field: DocumentField}
  | {readonly type: 'element'; readonly field: DocumentField; readonly index: number}
  | {readonly type: 'skip'}

/** Null for a column that is no field and was not skipped. */
export type ColumnMatch = (column: string) => ColumnUse | null

const shownMax = 12

/**
 * `vectorField` gets its vectors from another file. Errors: USAGE if `map` names a field or a column that does not exist, or if a
 * column is no field.
 */
export function matchColumns(
  schema: DocumentSchema,
  columns: readonly string[],
  {map, skip}: ImportOptions,
  vectorField: DocumentField | null,
): ColumnMatch {
  const fields = new Map(schema.fields.map((field) => [field.name, field]))
  const uses = new Map<string, ColumnUse>()
  const taken = new Set(vectorField === null ? [] : [vectorField.name])
  const kept = columns.filter((column) => !skip.includes(column))
  for (const [name, column] of map) {
    const use = useOf(name, fields)
    if (use === null) {
      throw misuse(
        sentence`--map: ${`${schema.db}/${schema.space}`} has no field ${name}`,
        sentence`its fields are ${['_id', ...schema.fields.map((field) => field.name)].join(', ')}`,
      )
    }
    if (columns.length > 0 && !columns.includes(column) && numbered(kept, column) === null) {
      throw misuse(
        sentence`--map: there is no column ${column}`,
        sentence`the columns are ${columns.slice(0, shownMax).join(', ')}`,
      )
    }
    taken.add(use.type === 'id' ? '_id' : name)
    assign(uses, column, use, kept)
  }
  if (new Set([...uses.values()].map((use) => ('field' in use ? use.field : use.type))).size < map.size)
    throw misuse(sentence`--map gives a column two fields, or the ids two columns`)
  const matchByName = (offered: readonly string[]) => {
    const names = fieldNames(offered)
    const wanted = offered.filter((column) => !skip.includes(column))
    for (const name of ['_id', ...fields.keys()].filter((name) => !taken.has(name))) {
      const use = useOf(name, fields)
      const free = wanted.filter((column) => !uses.has(column))
      const proposed = offered[names.indexOf(name)] ?? ''
      const column = proposed !== '' && free.includes(proposed) ? proposed : columnFor(name, free, fields)
      if (use === null || column === null) continue
      assign(uses, column, use, wanted)
      taken.add(name)
    }
  }
  matchByName(columns)
  const isSkipped = (column: string) => column === '' || skip.includes(column) || skip.includes('*')
  const match: ColumnMatch = (column) => {
    // JSON gets further columns while it is read.
    if (!uses.has(column) && !columns.includes(column)) matchByName([column])
    return uses.get(column) ?? (isSkipped(column) ? {type: 'skip'} : null)
  }
  const unknown = columns.filter((column) => match(column) === null)
  if (unknown.length > 0) throw unknownColumns(schema, unknown, [...uses.values()])
  return match
}

/** `column` may stand for numbered columns, each of which is then one element of the vector. */
function assign(uses: Map<string, ColumnUse>, column: string, use: ColumnUse, columns: readonly string[]): void {
  const elements = column !== '' && columns.includes(column) ? null : numbered(columns, column)
  if (elements === null || use.type !== 'field') {
    uses.set(column, use)
    return
  }
  if (use.field.type !== FieldType.vector || use.field.dimension !== elements.length) {
    throw misuse(
      sentence`there are ${elements.length} columns ${`${elements[0]} … ${elements.at(-1)}`}, and ${use.field.name} has ${use.field.dimension} dimensions`,
    )
  }
  for (const [index, name] of elements.entries()) uses.set(name, {type: 'element', field: use.field, index})
}

function unknownColumns({db, space, fields}: DocumentSchema, unknown: string[], uses: ColumnUse[]): CodedError {
  const used = new Set(uses.flatMap((use) => ('field' in use ? [use.field.name] : [])))
  const missing = uses.some(({type}) => type === 'id') ? fields.find(({name}) => !used.has(name))?.name : 'id'
  const [first = ''] = unknown
  const names = unknown.length > shownMax ? `${unknown.slice(0, shownMax).join(', ')} …` : unknown.join(', ')
  const skip = sentence`to leave them out: --skip ${unknown.length > shownMax ? "'*'" : unknown.map(shellWord).join(',')}`
  return misuse(
    sentence`columns that are no fields of ${`${db}/${space}`}: ${names}`,
    missing === undefined ? skip : sentence`to name their fields: --map ${`${missing}=${shellWord(first)}`}; ${skip}`,
  )
}

function useOf(name: string, fields: ReadonlyMap<string, DocumentField>): ColumnUse | null {
  const field = fields.get(name)
  if (field !== undefined) return {type: 'field', field}
  return name === '_id' || name === 'id' ? {type: 'id'} : null
}

/** The same name, or the same but for case, spaces and punctuation. `id` is the id of a document unless a field has this name. */
function columnFor(name: string, columns: readonly string[], fields: ReadonlyMap<string, DocumentField>) {
  if (columns.includes(name)) return name
  const free = columns.filter((column) => !fields.has(column))
  const similar = name === '_id' ? idColumn(free) : free.find((column) => plain(column) === plain(name))
  if (similar !== undefined && (name !== '_id' || !fields.has('id'))) return similar
  const field = fields.get(name)
  if (field?.type !== FieldType.vector) return null
  if (numbered(columns, name) !== null) return name
  // pandas numbers the columns of a matrix without any name.
  return numbered(columns, '')?.length === field.dimension ? '' : null
}

/** A name of a field for each column. Those allow fewer characters than headers, and differ from each other. */
export function fieldNames(columns: readonly string[]): string[] {
  const valid = columns.map((column) => {
    const name = column.replace(/[^\p{L}\p{M}\p{N}_]+/gu, '_').replace(/^_+|_+$/g, '')
    return /^\p{L}/u.test(name) ? name : `f_${name}`
  })
  const taken = new Set(columns.filter((column, at) => column === valid[at]))
  return valid.map((name, at) => {
    if (name === columns[at] || columns[at] === '_id') return columns[at] ?? name
    let free = name
    for (let number = 2; taken.has(free); number++) free = `${name}_${number}`
    taken.add(free)
    return free
  })
}

/** Puts a column before those of the file for each path that `map` names. The columns of JSON grow while it is read. */
export function withPaths(source: Pick<RowSource, 'format' | 'columns' | 'valueColumns'>, map: ImportOptions['map']) {
  const {format, columns, valueColumns = []} = source
  const paths = [...new Set(map.values())].flatMap((name) => {
    const at = columns.includes(name) ? -1 : columns.findIndex((column) => name.startsWith(`${column}.`))
    return at < 0 ? [] : [{name, at, keys: name.slice((columns[at] ?? '').length + 1).split('.')}]
  })
  const hasValues = (column: string) =>
    format.startsWith('json') || valueColumns.includes(column) || paths.some(({name}) => name === column)
  const partOf = (cells: readonly unknown[], {at, keys}: (typeof paths)[number]) =>
    keys.reduce(
      (value, key) => (isObject(value) ? ownField(value, key) : Array.isArray(value) ? value[Number(key)] : undefined),
      typeof cells[at] === 'string' && !hasValues(columns[at] ?? '') ? writtenStructure(cells[at]) : cells[at],
    )
  return {
    /** Whether the cells of a column are values already. In another column, a text may be JSON itself. */
    hasValues,
    /** The paths at which none of the rows has a value. They are probably mistyped. */
    missingIn: (rows: readonly Row[]) =>
      paths.filter((path) => rows.every(({cells}) => partOf(cells, path) === undefined)).map(({name}) => name),
    columns: () => [...paths.map(({name}) => name), ...columns],
    cellsOf: (cells: readonly unknown[]) =>
      paths.length === 0 ? cells : [...paths.map((path) => partOf(cells, path)), ...cells],
  }
}

/** The column that has the ids, unless `--map` names one. */
export function idColumn(columns: readonly string[]): string | undefined {
  const named = columns.filter((column) => plain(column) === 'id')
  return [/^_id$/, /^id$/, /^_?id$/i, /./].flatMap((name) => named.filter((column) => name.test(column)))[0]
}

function plain(name: string): string {
  return name.toLowerCase().replace(/[^\p{L}\p{N}]/gu, '')
}

/** Columns such as `v0`, `v1` … or `v.1`, `v.2` … in their order, if `name` is `v` or `v*`; null if there are none. */
export function numbered(columns: readonly string[], name: string): readonly string[] | null {
  const stem = name.replace(/\*$/, '')
  const found = columns.flatMap((column) => {
    if (!column.startsWith(stem)) return []
    const [, number] = /^[._\-[ ]*(\d+)\]?$/.exec(column.slice(stem.length)) ?? []
    return number === undefined ? [] : [{column, number: Number(number)}]
  })
  const inOrder = found.toSorted((a, b) => a.number - b.number)
  const first = inOrder[0]?.number ?? -1
  const isConsecutive = inOrder.length > 1 && first <= 1 && inOrder.every(({number}, index) => number === first + index)
  return isConsecutive ? inOrder.map(({column}) => column) : null
}
