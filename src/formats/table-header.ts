/** Which row of a table has the names of its columns, what columns without a name are, and whether its last row is a sum. */
import {sentence} from '../entity/sentence.js'
import {misuse} from '../errors/coded-error.js'
import type {Row} from './row-source.js'

export interface TableHeader {
  /** Rows up to and including the header. */
  readonly rowsAbove: number
  /** Whether any row above the header has text. */
  readonly hasTitle: boolean
  /** Empty for a column that is left out. */
  readonly columns: readonly string[]
}

const number = /^[-+]?\d+(?:[.,]\d+)?(?:e[-+]?\d+)?$/i
const total = /^(?:(?:grand )?totals?|sum|summe|gesamt|合计|总计|合計):?$/i
/** No column is named by a vector, a time or a long fraction. */
const value = /^(?:[[({]\s*[-\d.]+[\s,;].*|\d{4}-\d\d-\d\d[T ]\d\d:(?!00:00).*|-?\d+\.\d{3,}(?:e[-+]\d+)?)$/s

/** `rows` are the first of a table with `width` columns, which may have a title. Errors: USAGE. */
export function tableHeader(
  rows: readonly (readonly string[])[],
  width: number,
  {path, names}: {readonly path: string; readonly names: readonly string[] | null},
): TableHeader {
  if (width === 0) throw misuse(sentence`${path} has no rows`)
  if (names !== null) {
    if (names.length === width) return {rowsAbove: 0, hasTitle: false, columns: names}
    throw misuse(sentence`--names has ${names.length} names, and ${path} has ${width} columns`)
  }
  const used = Array.from({length: width}, (_, at) => at).filter((at) => rows.some((row) => row[at]?.trim()))
  // pandas gives its index no name.
  const isHeader = (row: readonly string[]) =>
    filled(row) * 2 > used.length || (used.length === 2 && filled(row) === 1 && Boolean(row[used[1] ?? 0]?.trim()))
  const wide = rows.findIndex((row) => row.length > (used.at(-1) ?? 0) && isHeader(row))
  const at = wide === 1 && isShortHeader(rows) ? 0 : Math.max(0, wide)
  const hasTitle = rows.slice(0, at).some((row) => filled(row) > 0)
  const header = (rows[at] ?? []).map((cell) => cell.trim())
  // Data rows that end with a delimiter have more cells than the header.
  if (header.length > (used.at(-1) ?? 0)) while (header.length < width) header.push('')
  if (header.length > 1 && header.every((cell) => number.test(cell)) && header.some((cell) => /\D/.test(cell))) {
    return {rowsAbove: at, hasTitle, columns: header.map((_, column) => String(column))}
  }
  const found = header.find((cell) => value.test(cell))
  if (found !== undefined) {
    throw misuse(
      sentence`${path} has no header: its first row has the value ${found.slice(0, 40)}`,
      sentence`name its ${width} columns, for example: --names id,title,vector`,
    )
  }
  const below = rows.slice(at + 1).filter((row) => filled(row) > 0)
  const columns = header.map((name, column) => {
    if (name !== '' && name !== 'Unnamed: 0') return name
    const cells = below.map((row) => row[column]?.trim() ?? '')
    if (cells.every((cell) => cell === '')) return ''
    return column <= (used[0] ?? 0) || name !== '' ? indexName(header, cells) : `column ${column + 1}`
  })
  return {rowsAbove: at + 1, hasTitle, columns: distinct(columns)}
}

/** Whether the first row is no title, but the header of rows that have too many cells, as after commas without quotes. */
function isShortHeader([first = [], second = []]: readonly (readonly string[])[]): boolean {
  const areNames = first.length > 1 && first.every((cell) => /^[\p{L}_]/u.test(cell))
  // Years may be the names of columns.
  return areNames && second.some((cell) => /^(?:\s+\S|(?!19\d\d|20\d\d)[\d[+-])/.test(cell))
}

/**
 * The name for an index of pandas or R that has none. Row numbers are left out: as ids, those of the next file would replace the
 * documents of this one. `labels` are the first of the index.
 */
export function indexName(columns: readonly string[], labels: readonly unknown[]): '' | 'id' | 'index' {
  const hasIds = columns.some((column) => /^_?id$/i.test(column))
  if (!labels.every((label) => /^\d+$/.test(String(label)))) {
    return hasIds || new Set(labels).size < labels.length ? 'index' : 'id'
  }
  const first = Number(labels[0] ?? 0)
  return hasIds || (first <= 1 && labels.every((label, at) => Number(label) === first + at)) ? '' : 'index'
}

/** The last row is refused if it has a word such as Total, some numbers, and nothing in the other columns. */
export async function* withoutTotal(
  pieces: AsyncIterable<readonly Row[]>,
  width: number,
): AsyncGenerator<readonly Row[]> {
  let held: readonly Row[] = []
  for await (const piece of pieces) {
    const last = piece.at(-1)
    if (last === undefined) continue
    const [word = '', ...others] = last.cells.map((cell) => String(cell ?? '').trim()).filter((cell) => cell !== '')
    const isTotal =
      total.test(word) && others.length > 0 && others.length < width - 1 && !others.some((cell) => /\p{L}/u.test(cell))
    const before = held
    held = isTotal ? [last] : []
    yield [...before, ...(isTotal ? piece.slice(0, -1) : piece)]
  }
  yield held.map((row) => ({...row, fault: sentence`it is the sum of the rows above it`}))
}

export function filled(row: readonly string[]): number {
  return row.filter((cell) => cell.trim() !== '').length
}

/** A second column of the same name gets a number, so that each can be named. */
export function distinct(names: readonly string[]): string[] {
  const [seen, taken] = [new Map<string, number>(), new Set(names)]
  return names.map((name) => {
    let times = (seen.get(name) ?? 0) + 1
    while (times > 1 && taken.has(`${name} (${times})`)) times++
    seen.set(name, times)
    return times === 1 || name === '' ? name : `${name} (${times})`
  })
}
