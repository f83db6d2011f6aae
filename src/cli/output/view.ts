/** How the rows of a command are shown. Commands return rows as data; a view defines the columns. */

import type {Listing} from '../../admin/session/listing.js'
import type {Text} from '../../entity/sentence.js'

export type Tone = 'good' | 'uncertain' | 'bad'

/**
 * What happens to a column on a terminal that is too narrow for the table. `below`: the value stands whole on a line of its own
 * under its row, without the name of the column, so it must explain itself. `hide`: the column is left out. `cut`: the value is
 * shortened, which is only for content of any length that nobody decides by. Without any of these, values that are too long stand
 * under their row after the name of the column.
 */
export type Narrow = 'below' | 'hide' | 'cut'

export interface Column<Row> {
  get(row: Row): unknown
  /** Hidden in the plain table; shown with `-o wide` or `--columns`. */
  readonly wide?: boolean
  readonly narrow?: Narrow
  /** A color. It never carries information that is not in the text. */
  tone?(row: Row): Tone | null
}

export interface View<Row> {
  readonly columns: Readonly<Record<string, Column<Row>>>
  /** Name of the row, printed by `-q`. */
  name(row: Row): string
}

/** The return value of a command's `run`: the rows and their view. The base class or the REPL shows them. */
export interface Result<Row> extends Listing<Row> {
  readonly view: View<Row>
  /** Text that replaces the plain table. */
  readonly text?: string
  /** Stands below a table, for people. It is no warning: scripts and the exit code do not see it. */
  readonly footnote?: Text
  /** The first warnings, this many, concern all rows, and are shown before them. */
  readonly leadingWarnings?: number
  /** The rows have already been shown. */
  readonly isShown?: boolean
  /** Work that continues after the rows are shown, such as a role that serves until a signal ends it. */
  afterwards?(): Promise<void>
}

export function shown<Row>(listing: Listing<Row>, view: View<Row>): Result<Row> {
  return {...listing, view}
}

/** Like `shown`, for rows about which there is nothing to warn. */
export function shownRows<Row>(rows: readonly Row[], view: View<Row>, source: string | null = null): Result<Row> {
  return {rows, source, warnings: [], view}
}

/** `name` is the field that names a row, or a function of the row. */
export function viewOf<Row>(
  name: NoInfer<(keyof Row & string) | ((row: Row) => string)>,
  columns: View<Row>['columns'],
): View<Row> {
  return {name: typeof name === 'function' ? name : (row) => String(row[name]), columns}
}

/** Columns that show the fields of the same names as they are. */
export function fieldColumns<Row>(...names: NoInfer<keyof Row & string>[]): View<Row>['columns'] {
  return Object.fromEntries(names.map((name) => [name, {get: (row: Row) => row[name]}]))
}

/** Like `fieldColumns`, but hidden in the plain table. */
export function wideColumns<Row>(...names: NoInfer<keyof Row & string>[]): View<Row>['columns'] {
  return Object.fromEntries(names.map((name) => [name, {get: (row: Row) => row[name], wide: true}]))
}

type Tones<Value> = Readonly<Record<Value & string, Tone | null>>

/** Shows a field in the color that `tones` has for its value. `tones` must list all values, unless `otherwise` is given. */
export function tonedColumn<Row, Field extends keyof Row>(field: Field, tones: NoInfer<Tones<Row[Field]>>): Column<Row>
export function tonedColumn<Row, Field extends keyof Row>(
  field: Field,
  tones: NoInfer<Partial<Tones<Row[Field]>>>,
  otherwise: Tone | null,
): Column<Row>
export function tonedColumn<Row>(field: keyof Row, tones: object, otherwise: Tone | null = null): Column<Row> {
  const byValue = new Map<unknown, Tone | null>(Object.entries(tones))
  const toneOf = (value: unknown) => (byValue.has(value) ? (byValue.get(value) ?? null) : otherwise)
  return {get: (row) => row[field], tone: (row) => toneOf(row[field])}
}

/** The same view, with these columns also in the plain table. */
export function withColumns<Row>(view: View<Row>, names: readonly string[]): View<Row> {
  const columns = Object.entries(view.columns).map(
    ([name, column]) => [name, names.includes(name) ? {...column, wide: false} : column] as const,
  )
  return {...view, columns: Object.fromEntries(columns)}
}
