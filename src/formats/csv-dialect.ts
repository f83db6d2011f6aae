/**
 * How a file of separated values is written: its separator and line ends, and which line is the header. Spreadsheets write
 * semicolons where the comma is the decimal sign, and people put a title above the header. Pure.
 */

import papa from 'papaparse'
import {tally} from '../entity/maps.js'
import {unguarded} from './formula-guard.js'
import type {ReadingOptions} from './row-source.js'
import {filled, type TableHeader, tableHeader} from './table-header.js'

export interface CsvDialect extends TableHeader {
  readonly delimiter: string
  /** CR LF is read as LF. */
  readonly newline: '\n' | '\r'
  /** Whether spaces behind a separator are not part of the cell. */
  readonly isPadded: boolean
  readonly hasFormulaGuard: boolean
}

export type DialectWishes = Pick<ReadingOptions, 'delimiter' | 'names' | 'hasFormulaGuard'> & {readonly path: string}

/** In this order of preference. */
const delimiters = [',', ';', '\t', '|'] as const
/** For a file with one column. */
const noDelimiter = '\u001f'
const rowsMax = 200
const paddingSampleMax = 64 * 1024

/** `sample` is the beginning of the file. Errors: USAGE if it has no rows. */
export function csvDialect(beginning: string, wishes: DialectWishes): CsvDialect {
  const {delimiter: wanted, hasFormulaGuard} = wishes
  const newline = newlineOf(beginning)
  const sample = beginning.replaceAll('\r\n', newline)
  // Excel writes and reads this line.
  const [, declared] = /^"?sep=(.)"?\n/.exec(sample) ?? []
  const delimiter = wanted ?? declared ?? withSpace(bestDelimiter(sample, newline), sample, newline)
  const isPadded = hasPadding(sample, delimiter, newline)
  const layout = {delimiter, newline, isPadded, hasFormulaGuard}
  const rows = rowsOf(isPadded ? withoutPadding(sample, delimiter) : sample, delimiter, newline)
  const skipped = declared === undefined ? 0 : 1
  const table = rows.slice(skipped).map((row) => (hasFormulaGuard ? row.map(unguarded) : row))
  const header = tableHeader(table, usualWidth(table), wishes)
  return {...layout, ...header, rowsAbove: skipped + header.rowsAbove}
}

/** Line ends within quotes belong to their cells, and tell nothing about the file. */
function newlineOf(text: string): CsvDialect['newline'] {
  const bare = text.replace(/"[^"]*"/g, '""')
  const sample = /[\r\n]/.test(bare) ? bare : text
  return sample.includes('\r') && !sample.includes('\n') ? '\r' : '\n'
}

/** The one with which most rows have the same number of cells. */
function bestDelimiter(sample: string, newline: CsvDialect['newline']): string {
  // as numpy.savetxt writes a matrix
  if (/^-?\d\.\d+(?:e[-+]\d+)?(?: -?\d\.\d+(?:e[-+]\d+)?)+\n/.test(sample)) return ' '
  // Below a single name, signs with a space behind them are parts of texts, unless nearly every row has them.
  const hasOneName = /^"?[\p{L}\p{N}_]+"?[\r\n][^\r\n]/u.test(sample)
  let best = {delimiter: ',' as string, share: 0}
  for (const delimiter of delimiters) {
    const rows = rowsOf(sample, delimiter, newline).filter((row) => filled(row) > 0)
    const width = usualWidth(rows)
    if (width < 2) continue
    const fitting = rows.filter(({length}) => length === width)
    const share = fitting.length / rows.length
    const isProse =
      hasOneName && fitting[0]?.[1]?.startsWith(' ') && fitting.length < Math.max(2, (rows.length - 1) * 0.9)
    if (share > best.share && !isProse) best = {delimiter, share}
  }
  return best.share > 0 || !hasOneName ? best.delimiter : noDelimiter
}

/** Where a space follows every separator, the same sign without a space is part of a cell, as in `lamp, 30,5`. */
function withSpace(delimiter: string, sample: string, newline: CsvDialect['newline']): string {
  if (sample.includes(`${delimiter}"`)) return delimiter
  const wide = rowsOf(sample, `${delimiter} `, newline).filter((row) => filled(row) > 0)
  const width = usualWidth(wide)
  return width > 1 && wide.every(({length}) => length === width) ? `${delimiter} ` : delimiter
}

/**
 * A file that was typed has spaces behind some separators only. It is recognised by a header in which all separators
 * have one, or by a space before an opening quote.
 */
function hasPadding(sample: string, delimiter: string, newline: CsvDialect['newline']): boolean {
  const rows = rowsOf(sample, delimiter, newline)
  const width = usualWidth(rows)
  const [, ...names] = rows.find((row) => filled(row) * 2 > width) ?? []
  if (names.length > 0 && names.every((name) => name.startsWith(' '))) return true
  const starts = sample.slice(0, paddingSampleMax).matchAll(cellStarts(delimiter))
  return [...starts].some(([, , spaces, quoted]) => spaces !== '' && quoted !== undefined)
}

/** `text` begins with a row. Spaces inside quotes stay. */
export function withoutPadding(text: string, delimiter: string): string {
  return text.replace(cellStarts(delimiter), '$1$3')
}

/** `text` begins with a row. The lines of one file may end in both ways; a CR LF inside quotes stays. */
export function withLineFeeds(text: string, delimiter: string): string {
  if (!text.includes('\r\n')) return text
  const quotedCell = `((?:${RegExp.escape(delimiter)}|^|(?<=\\n))"[^"]*(?:""[^"]*)*"?)`
  return text.replace(new RegExp(`${quotedCell}|\\r(?=\\n)`, 'g'), '$1')
}

/** Stands for a cell `""`, which the library does not tell from an empty one. No decoded text has half a character. */
export const emptyText = '\ud800'

/** `text` begins with a row. Quotes at its very end stay, because the cell may go on. */
export function withEmptyTexts(text: string, delimiter: string): string {
  if (!text.includes('""')) return text
  const cellEnds = [delimiter[0], '\r', '\n']
  return text.replace(cellStarts(delimiter), (whole: string, before: string, _spaces, _quoted, at: number) =>
    whole === `${before}""` && cellEnds.includes(text[at + whole.length]) ? before + emptyText : whole,
  )
}

/** Matches what stands before a cell, the spaces behind that, and the cell itself if it is in quotes. */
function cellStarts(delimiter: string): RegExp {
  return new RegExp(`(${RegExp.escape(delimiter)}|[\\r\\n]|^)( *)("[^"]*(?:""[^"]*)*"?)?`, 'g')
}

function rowsOf(sample: string, delimiter: string, newline: CsvDialect['newline']): string[][] {
  const {data} = papa.parse<string[]>(sample, {delimiter, newline, preview: rowsMax})
  // The end of the sample may cut a row.
  return data.length > 1 && data.length < rowsMax && !sample.endsWith(newline) ? data.slice(0, -1) : data
}

/** The most frequent number of cells; 0 if there are no cells. */
function usualWidth(rows: readonly (readonly string[])[]): number {
  const counts = tally(rows.filter((row) => filled(row) > 0).map(({length}) => length))
  return [...counts].toSorted(([a, times], [b, often]) => often - times || b - a)[0]?.[0] ?? 0
}
