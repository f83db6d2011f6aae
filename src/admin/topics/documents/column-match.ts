/**
 * Which column of a file becomes which field: by its name, or as `--map` says. Columns that are numbered, such as `v0` to `v767`, are
 * together one vector. Pure.
 */
import {FieldType} from '../../../entity/field.js'
import {sentence} from '../../../entity/sentence.js'
import {CodedError} from '../../../errors/coded-error.js'
import type {DocumentField, DocumentSchema} from './document-schema.js'

export type ColumnUse =
  | {readonly type: 'id'}
  | {readonly type: 'field'; readonly field: DocumentField}
  | {readonly type: 'element'; readonly field: DocumentField; readonly index: number}
  | {readonly type: 'skip'}

export interface MatchWishes {
  /** Column names by field names; `id` stands for `_id`. */
  readonly map: ReadonlyMap<string, string>
  readonly skip: readonly string[]
  /** A field whose vectors come from another file. */
  readonly vectorField: string | null
}

const unused: ColumnUse = {type: 'skip'}

export class ColumnMatch {
  readonly #byColumn = new Map<string, ColumnUse>()
  readonly #skipped: ReadonlySet<string>

  /** Errors: USAGE if a wish names a field or a column that does not exist. */
  constructor(
    private readonly schema: DocumentSchema,
    columns: readonly string[],
    {map, skip, vectorField}: MatchWishes,
  ) {
    this.#skipped = new Set(skip)
    const fields = new Map(schema.fields.map((field) => [field.name, field]))
    const taken = new Set(vectorField === null ? [] : [vectorField])
    for (const [name, column] of map) {
      const use = useOf(name, fields)
      if (use === null) throw this.#noField(name)
      if (columns.length > 0 && !columns.includes(column) && numbered(columns, column) === null) {
        throw new CodedError('USAGE', sentence`--map: there is no column ${column}`, {
          hint: sentence`the columns are ${columns.slice(0, shownMax).join(', ')}`,
        })
      }
      taken.add(use.type === 'id' ? '_id' : name)
      this.#use(column, use, columns)
    }
    for (const name of ['_id', ...fields.keys()]) {
      if (taken.has(name)) continue
      const use = useOf(name, fields)
      const free = columns.filter((column) => !this.#byColumn.has(column) && !this.#skipped.has(column))
      const column = columnFor(name, free, fields)
      if (use !== null && column !== null) this.#use(column, use, columns)
    }
  }

  /** Null for a column that is no field and was not skipped. */
  useOf(column: string): ColumnUse | null {
    const known = this.#byColumn.get(column)
    if (known !== undefined) return known
    if (column === '' || this.#skipped.has(column) || this.#skipped.has('*')) return unused
    return null
  }

  /** Errors: USAGE if columns are no fields. */
  check(columns: readonly string[]): void {
    const strange = columns.filter((column) => this.useOf(column) === null)
    if (strange.length === 0) return
    const {db, space, fields} = this.schema
    const used = new Set([...this.#byColumn.values()].flatMap((use) => ('field' in use ? [use.field.name] : [])))
    const free = fields.filter(({name}) => !used.has(name)).map(({name}) => name)
    const [first = ''] = strange
    const names = strange.length > shownMax ? `${strange.slice(0, shownMax).join(', ')} …` : strange.join(', ')
    const missing = this.hasId ? free[0] : 'id'
    const skip = sentence`to leave them out: --skip ${strange.length > shownMax ? "'*'" : strange.map(quoted).join(',')}`
    throw new CodedError('USAGE', sentence`columns that are no fields of ${`${db}/${space}`}: ${names}`, {
      hint:
        missing === undefined ? skip : sentence`to name their fields: --map ${`${missing}=${quoted(first)}`}; ${skip}`,
    })
  }

  get hasId(): boolean {
    return [...this.#byColumn.values()].some(({type}) => type === 'id')
  }

  #use(column: string, use: ColumnUse, columns: readonly string[]): void {
    const elements = columns.includes(column) ? null : numbered(columns, column)
    if (elements === null || use.type !== 'field') {
      this.#byColumn.set(column, use)
      return
    }
    if (use.field.type !== FieldType.vector || use.field.dimension !== elements.length) {
      throw new CodedError(
        'USAGE',
        sentence`there are ${elements.length} columns ${`${elements[0]} … ${elements.at(-1)}`}, and ${use.field.name} has ${use.field.dimension} dimensions`,
      )
    }
    for (const [index, name] of elements.entries()) {
      this.#byColumn.set(name, {type: 'element', field: use.field, index})
    }
  }

  #noField(name: string): CodedError {
    const {db, space, fields} = this.schema
    return new CodedError('USAGE', sentence`--map: ${`${db}/${space}`} has no field ${name}`, {
      hint: sentence`its fields are ${['_id', ...fields.map((field) => field.name)].join(', ')}`,
    })
  }
}

const shownMax = 12

function quoted(name: string): string {
  return /^[\w.-]+$/.test(name) ? name : `'${name}'`
}

function useOf(name: string, fields: ReadonlyMap<string, DocumentField>): ColumnUse | null {
  const field = fields.get(name)
  if (field !== undefined) return {type: 'field', field}
  return name === '_id' || name === 'id' ? {type: 'id'} : null
}

/** The same name, or the same but for case, spaces and signs. `id` is the id of a document unless a field has this name. */
function columnFor(
  name: string,
  columns: readonly string[],
  fields: ReadonlyMap<string, DocumentField>,
): string | null {
  if (columns.includes(name)) return name
  const similar = columns.find((column) => plain(column) === plain(name) && !fields.has(column))
  if (similar !== undefined && (name !== '_id' || !fields.has('id'))) return similar
  return fields.get(name)?.type === FieldType.vector && numbered(columns, name) !== null ? name : null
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
  const isWhole = inOrder.length > 1 && first <= 1 && inOrder.every(({number}, index) => number === first + index)
  return isWhole ? inOrder.map(({column}) => column) : null
}
