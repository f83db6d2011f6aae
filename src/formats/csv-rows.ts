/**
 * Reads CSV and its relatives. The library parses; this file feeds it in pieces, counts lines, bounds memory, and gives up only the
 * line that has a misplaced quote, where the library would take everything up to the next quote into one cell.
 */
import papa from 'papaparse'
import {sentence, type Text} from '../entity/sentence.js'
import {
  type CsvDialect,
  csvDialect,
  type DialectWishes,
  emptyText,
  withEmptyTexts,
  withLineFeeds,
  withoutPadding,
} from './csv-dialect.js'
import {lineFeedsIn} from './file-text.js'
import {unguarded} from './formula-guard.js'
import type {Row, RowSource} from './row-source.js'
import {withoutTotal} from './table-header.js'

/** No row is longer. Beyond that, a quote was opened and never closed. */
const rowCharactersMax = 8 * 1024 * 1024

interface Parsed {
  readonly data: readonly (readonly string[])[]
  /** `row` counts within `data`, and `index` is the position of the opening quote. */
  readonly errors: readonly {readonly row: number; readonly index: number}[]
  readonly meta: {readonly cursor: number}
}

type CsvRows = Pick<RowSource, 'usesSemicolons' | 'hasTitle' | 'columns' | 'pieces'>

/** Errors: USAGE if the beginning has no rows. */
export async function csvRows(text: AsyncGenerator<string>, wishes: DialectWishes): Promise<CsvRows> {
  const first = await text.next()
  const sample = first.done === true ? '' : first.value
  const dialect = csvDialect(sample, wishes)
  return {
    columns: dialect.columns,
    hasTitle: dialect.hasTitle,
    usesSemicolons: dialect.delimiter[0] === ';',
    pieces: withoutTotal(pieces(sample, text, dialect), dialect.columns.length),
  }
}

async function* pieces(
  sample: string,
  text: AsyncIterable<string>,
  dialect: CsvDialect,
): AsyncGenerator<readonly Row[]> {
  const reader = new PieceReader(dialect)
  const {delimiter, newline, isPadded} = dialect
  const prepared = (text: string) => {
    const rows = isPadded ? withoutPadding(text, delimiter) : text
    return withEmptyTexts(newline === '\n' ? withLineFeeds(rows, delimiter) : rows, delimiter)
  }
  let pending = prepared(sample)
  for await (const more of text) {
    // The parser takes a quote before half a CRLF for a misplaced one.
    yield reader.read(pending.endsWith('\r') ? pending.slice(0, -1) : pending, false)
    pending = pending.slice(reader.consumed)
    if (pending.length > rowCharactersMax) {
      yield reader.skipLine(pending)
      pending = pending.slice(reader.consumed)
    }
    pending = prepared(pending + more)
  }
  yield reader.read(prepared(pending + newline), true)
}

class PieceReader {
  /** Characters of the last piece that belong to whole rows. */
  consumed = 0
  /** The line of the next row. */
  #line = 1
  #rows = 0

  constructor(private readonly dialect: CsvDialect) {}

  read(text: string, isLast: boolean): Row[] {
    const rows: Row[] = []
    for (this.consumed = 0; ;) {
      const rest = text.slice(this.consumed)
      const {data, errors, meta} = this.#parse(rest, !isLast)
      const [error] = errors
      this.#add(rows, error === undefined ? data : data.slice(0, error.row))
      if (error === undefined) {
        this.consumed += meta.cursor
        return rows
      }
      this.consumed += this.#parse(rest.slice(0, error.index), true).meta.cursor
      if (!this.#refuseLine(rows, text, isLast)) return rows
    }
  }

  /** Gives up the first line of a text that has no whole row. */
  skipLine(text: string): Row[] {
    const rows: Row[] = []
    this.consumed = 0
    this.#refuseLine(rows, text, true)
    return rows
  }

  #parse(text: string, ignoresLastRow: boolean): Parsed {
    const {delimiter, newline} = this.dialect
    return new papa.Parser({delimiter, newline}).parse(text, 0, ignoresLastRow) as Parsed
  }

  /** Returns false if the end of the line is still to come. */
  #refuseLine(rows: Row[], text: string, isLast: boolean): boolean {
    const {newline, delimiter} = this.dialect
    const end = text.indexOf(newline, this.consumed)
    if (end < 0 && !isLast) return false
    const line = text.slice(this.consumed, end < 0 ? undefined : end)
    const fault = sentence`a quote is not closed, or stands inside a cell`
    rows.push({place: this.#line++, cells: line.replaceAll(emptyText, '""').split(delimiter), fault})
    this.#rows++
    this.consumed = end < 0 ? text.length : end + newline.length
    return true
  }

  #add(rows: Row[], data: Parsed['data']): void {
    for (const cells of data) {
      const place = this.#line
      this.#line += cells.reduce((lines, cell) => lines + lineFeedsIn(cell), 1)
      const isAbove = this.#rows++ < this.dialect.rowsAbove
      // In a file with one column, programs write a row without a value as `""`.
      const isGap = this.dialect.columns.length === 1 && cells[0] === emptyText
      if (!isAbove && (isGap || !isEmpty(cells))) rows.push(this.#row(place, cells))
    }
  }

  #row(place: number, cells: readonly string[]): Row {
    const {columns, hasFormulaGuard} = this.dialect
    const fault = rowFault(cells, columns)
    const values = cells.map((cell) =>
      cell === emptyText ? '' : (hasFormulaGuard ? unguarded(cell) : cell) || undefined,
    )
    return fault === null ? {place, cells: values} : {place, cells: values, fault}
  }
}

/** Empty cells that are missing or surplus at the end of a row are no fault: spreadsheets write both. */
function rowFault(cells: readonly string[], columns: readonly string[]): Text | null {
  const width = columns.length
  if (width > 1 && columns.every((name, at) => name === cells[at])) return sentence`it repeats the header`
  if (cells.length === 1 && width > 1) return sentence`it has only one cell`
  if (cells.length <= width || isEmpty(cells.slice(width))) return null
  return sentence`it has ${cells.length} cells, and the header has ${width}`
}

function isEmpty(cells: readonly string[]): boolean {
  return cells.every((cell) => cell === emptyText || cell.trim() === '')
}
