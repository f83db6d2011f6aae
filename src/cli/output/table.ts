/**
 * Renders rows as columns that line up. If the terminal is too narrow, columns without a value are hidden first, and then long values
 * are printed whole below their row, where the terminal wraps them. Only columns that allow it are shortened, with a mark; if that is
 * not enough, each row becomes a small list.
 */
import {fitted, textWidths, type WidthOf} from './text-width.js'
import type {Narrow, Tone} from './view.js'

export interface Cell {
  readonly text: string
  readonly tone: Tone | null
}

export interface TableOptions {
  readonly headers: boolean
  readonly colors: boolean
  /** Width of the terminal; null: unlimited. */
  readonly width: number | null
}

/** Above this number of rows, cli-table3 takes longer than the command itself, because its time grows faster than the rows. */
const tableRowsMax = 200
const gap = '   '
const indent = '    '
/** Padding limit for a long table: a single cell of a hundred thousand characters must not make every line that long. */
const padMax = 240
/** A column is not made narrower than this, nor narrower than its header. */
const columnWidthMin = 8

const escapes: Readonly<Record<Tone, number>> = {good: 32, uncertain: 33, bad: 31}

export interface TableColumn {
  readonly name: string
  readonly narrow: Narrow | undefined
}

/** The text of a cell without a value. */
export const nothing = '–'

/** The lines of the table, without line breaks. */
export async function tableLines(
  columns: readonly TableColumn[],
  rows: readonly (readonly Cell[])[],
  options: TableOptions,
): Promise<readonly string[]> {
  const widthOf = await textWidths(textsOf(columns, rows))
  const natural = columnWidths(options.headers ? columns.map(({name}) => name) : columns.map(() => ''), rows, widthOf)
  const {rooms, hidden} = placed(columns, rows, natural, options, widthOf)
  const pick = <T>(items: readonly T[]) => items.filter((_, at) => rooms[at] !== 0)
  const isBelow = ({text}: Cell, at: number) => text !== nothing && widthOf(text) > (rooms[at] ?? 0) && !hidden.has(at)
  const inRow = (cells: readonly Cell[]) => cells.map((cell, at) => (isBelow(cell, at) ? {...cell, text: '…'} : cell))
  const shownRows = rows.map((cells) => pick(inRow(cells)))
  const lines = await alignedLines(pick(columns), shownRows, pick(rooms), options, widthOf)
  if (lines === null) return recordLines(columns, rows, options, widthOf)
  const headLines = lines.length - rows.length
  const lineBelow = ({text, tone}: Cell, at: number) => {
    const {name = '', narrow} = columns[at] ?? {}
    const label = narrow === 'below' ? '' : `${options.colors ? dim(name) : name}  `
    return `${indent}${label}${options.colors ? painted(text, tone) : text}`
  }
  return [
    ...lines.slice(0, headLines),
    ...rows.flatMap((cells, row) => [
      lines[headLines + row] ?? '',
      ...cells.flatMap((cell, at) => (isBelow(cell, at) ? [lineBelow(cell, at)] : [])),
    ]),
  ]
}

/**
 * Returns the width that each column gets, which is 0 if it is not in the table. Values that are longer stand below their row, except
 * those of hidden columns.
 */
function placed(
  columns: readonly TableColumn[],
  rows: readonly (readonly Cell[])[],
  natural: readonly number[],
  {headers, width}: TableOptions,
  widthOf: WidthOf,
): {rooms: readonly number[]; hidden: ReadonlySet<number>} {
  const rooms = [...natural]
  const excess = () =>
    sumOf(rooms.map((room) => (room === 0 ? 0 : room + gap.length))) - gap.length - (width ?? Infinity)
  const fromLast = columns
    .map((_, at) => at)
    .slice(1)
    .toReversed()
  const those = (narrow: Narrow | undefined) => fromLast.filter((at) => columns[at]?.narrow === narrow)
  const valuesOf = (at: number) => rows.flatMap((cells) => (cells[at]?.text === nothing ? [] : (cells[at]?.text ?? [])))
  // without a header, only its position tells what a value means
  const empty = headers && excess() > 0 ? fromLast.filter((at) => valuesOf(at).length === 0) : []
  const widestFirst = those(undefined).toSorted((a, b) => (natural[b] ?? 0) - (natural[a] ?? 0))
  const hidden = new Set([...empty, ...those('hide')])
  for (const at of new Set([...hidden, ...those('below'), ...widestFirst])) {
    const over = excess()
    if (over <= 0) break
    rooms[at] = 0
    if (hidden.has(at) || columns[at]?.narrow === 'below') continue
    // short values keep their place if only some are long
    const least = headers ? widthOf(columns[at]?.name ?? '') : 0
    const most = (natural[at] ?? 0) - over
    const fitting = valuesOf(at)
      .map(widthOf)
      .filter((each) => each <= most)
    if (fitting.length > 0 && least <= most) rooms[at] = Math.max(least, ...fitting)
  }
  return {rooms, hidden}
}

function sumOf(numbers: readonly number[]): number {
  return numbers.reduce((sum, each) => sum + each, 0)
}

/** Returns one line for the header and for each row, or null if shortened columns would not fit either. */
async function alignedLines(
  columns: readonly TableColumn[],
  rows: readonly (readonly Cell[])[],
  natural: readonly number[],
  {headers, colors, width}: TableOptions,
  widthOf: WidthOf,
): Promise<readonly string[] | null> {
  const widths = width === null ? natural : narrowed(natural, columns, width)
  if (widths === null) return null
  const isCut = widths.some((each, at) => each < (natural[at] ?? 0))
  const cut = (text: string, at: number) => (isCut ? fitted(text, widths[at] ?? 0, widthOf) : text)
  const head = headers ? [columns.map(({name}) => ({text: colors ? dim(name) : name, width: widthOf(name)}))] : []
  const body = rows.map((cells) =>
    cells.map(({text, tone}, at) => {
      const shown = cut(text, at)
      return {text: colors ? painted(shown, tone) : shown, width: widthOf(shown)}
    }),
  )
  const all = [...head, ...body]
  return rows.length <= tableRowsMax
    ? smallTable(all.map((cells) => cells.map(({text}) => text)))
    : largeTable(all, widths)
}

function* textsOf(columns: readonly TableColumn[], rows: readonly (readonly Cell[])[]): Generator<string> {
  for (const {name} of columns) yield name
  for (const cells of rows) for (const {text} of cells) yield text
}

function columnWidths(names: readonly string[], rows: readonly (readonly Cell[])[], widthOf: WidthOf): number[] {
  return names.map((name, at) =>
    rows.reduce((widest, cells) => Math.max(widest, widthOf(cells[at]?.text ?? '')), widthOf(name)),
  )
}

/** Takes width from the widest column that may be shortened until all columns fit; null if that is not enough. */
function narrowed(natural: readonly number[], columns: readonly TableColumn[], total: number): number[] | null {
  const widths = [...natural]
  if (columns.every(({narrow}) => narrow !== 'cut')) return widths
  const least = columns.map(({name, narrow}, at) =>
    narrow === 'cut' ? Math.max(columnWidthMin, name.length) : (natural[at] ?? 0),
  )
  let over = sumOf(widths) + gap.length * (widths.length - 1) - total
  for (; over > 0; over--) {
    const slack = widths.map((width, at) => (width > (least[at] ?? 0) ? width : 0))
    const widest = Math.max(...slack)
    if (widest <= 0) return null
    const at = slack.indexOf(widest)
    widths[at] = widest - 1
  }
  return widths
}

export function painted(text: string, tone: Tone | null): string {
  return tone === null ? text : `\u001B[${escapes[tone]}m${text}\u001B[39m`
}

export function dim(text: string): string {
  return `\u001B[2m${text}\u001B[22m`
}

async function smallTable(content: readonly string[][]): Promise<readonly string[]> {
  if (content.length === 0) return []
  const {default: Table} = await import('cli-table3')
  const edges = ['top', 'top-mid', 'top-left', 'top-right', 'bottom', 'bottom-mid', 'bottom-left', 'bottom-right']
  const rules = ['left', 'left-mid', 'mid', 'mid-mid', 'right', 'right-mid']
  const chars = Object.fromEntries([...edges, ...rules].map((name) => [name, '']))
  const style = {'padding-left': 0, 'padding-right': 0, head: [], border: []}
  const table = new Table({chars: {...chars, middle: gap}, style})
  table.push(...content.map((texts) => [...texts]))
  return table
    .toString()
    .split('\n')
    .map((line) => line.trimEnd())
}

/** The same output as `smallTable`, in time that grows linearly with the rows. */
function largeTable(
  content: readonly (readonly {text: string; width: number}[])[],
  widths: readonly number[],
): readonly string[] {
  const pad = ({text, width}: {text: string; width: number}, at: number) =>
    text + ' '.repeat(Math.max(0, Math.min(widths[at] ?? 0, padMax) - width))
  return content.map((cells) => cells.map(pad).join(gap).trimEnd())
}

/** One list of `NAME  value` for each row, with an empty line between rows. */
function recordLines(
  columns: readonly TableColumn[],
  rows: readonly (readonly Cell[])[],
  {width, colors}: TableOptions,
  widthOf: WidthOf,
): string[] {
  const nameWidth = Math.max(0, ...columns.map(({name}) => widthOf(name)))
  const room = Math.max(1, (width ?? 0) - nameWidth - 2)
  const record = (cells: readonly Cell[]) =>
    cells.map(({text, tone}, at) => {
      const {name = '', narrow} = columns[at] ?? {}
      const value = narrow === 'cut' ? fitted(text, room, widthOf) : text
      const label = `${name}${' '.repeat(nameWidth - widthOf(name))}  `
      return `${colors ? dim(label) : label}${colors ? painted(value, tone) : value}`.trimEnd()
    })
  return rows.flatMap((cells, at) => (at === 0 ? record(cells) : ['', ...record(cells)]))
}
