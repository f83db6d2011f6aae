/**
 * Renders rows in the requested format. `row-fields` finds columns by name; `table`, `yaml-text` and `json-path` format
 * the text. Pure, except that it loads libraries when they are needed.
 */

import {guarded} from '../../formats/formula-guard.js'
import type {OutputFormat} from '../flags/global-flags.js'
import {jsonText} from './output.js'
import {columnNamed, type NamedColumn} from './row-fields.js'
import type {TableOptions} from './table.js'
import type {View} from './view.js'

export interface RenderOptions extends TableOptions {
  readonly format: Exclude<OutputFormat, 'json' | 'yaml'>
  /** Path of the format `jsonpath`. */
  readonly path?: string
  readonly columns: readonly string[] | null
  /** Whether the output is a terminal, which would execute control characters. */
  readonly isTerminal?: boolean
  /** Whether CSV and TSV keep texts from being formulas in a spreadsheet; true by default. */
  readonly guardsFormulas?: boolean
}

export async function render<Row>(rows: readonly Row[], view: View<Row>, options: RenderOptions): Promise<string> {
  const shown = options.isTerminal === true ? inertLines : (text: string) => text
  switch (options.format) {
    case 'name':
      return lines(rows.map((row) => shown(view.name(row))))
    case 'jsonl':
      return lines(rows.map((row) => jsonText(row)))
    case 'jsonpath': {
      const {selectPath} = await import('./json-path.js')
      return lines(
        selectPath(rows, options.path ?? '').map((found) => shown(typeof found === 'string' ? found : jsonText(found))),
      )
    }
    case 'csv':
    case 'tsv':
      return delimited(rows, view, options)
    default: {
      const {tableLines, nothing} = await import('./table.js')
      const columns = chosenColumns(rows, view, options)
      const cells = rows.map((row) =>
        columns.map(([, column]) => ({text: cellText(column.get(row), nothing), tone: column.tone?.(row) ?? null})),
      )
      const heads = columns.map(([name, {narrow}]) => ({name: name.toUpperCase(), narrow}))
      return lines(await tableLines(heads, cells, options))
    }
  }
}

function chosenColumns<Row>(rows: readonly Row[], view: View<Row>, options: RenderOptions): NamedColumn<Row>[] {
  const {columns, format} = options
  if (columns !== null) return columns.map((name) => columnNamed(name, rows, view))
  return Object.entries(view.columns).filter(([, {wide}]) => wide !== true || format !== 'table')
}

function delimited<Row>(rows: readonly Row[], view: View<Row>, options: RenderOptions): string {
  const line = (texts: readonly string[]) => delimitedLine(texts, options)
  const columns = chosenColumns(rows, view, options)
  const cell = (value: unknown) => {
    const text = cellText(value, '')
    return options.guardsFormulas === false || isNumeric(value) ? text : guarded(text)
  }
  const header = options.headers ? [line(columns.map(([name]) => cell(name.toUpperCase())))] : []
  return lines([...header, ...rows.map((row) => line(columns.map(([, column]) => cell(column.get(row)))))])
}

function isNumeric(value: unknown): boolean {
  return Array.isArray(value) ? value.every(isNumeric) : typeof value === 'number' || typeof value === 'bigint'
}

export function cellText(value: unknown, nothing: string): string {
  if (value === null || value === undefined || value === '') return nothing
  if (Array.isArray(value)) return value.length === 0 ? nothing : value.map((item) => cellText(item, nothing)).join(',')
  return inert(typeof value === 'object' ? jsonText(value) : String(value))
}

/** Everything but printable characters. The equivalent `\p{Cc}` is slower to compile than rendering a thousand rows. */
const controlCharacters = /[^ -~\u00A0-\uFFFF]/g

/** Escapes control characters: a value from the cluster must not move the cursor or change the screen. */
export function inert(text: string): string {
  return text.replace(controlCharacters, (character) => jsonText(character).slice(1, -1))
}

/** Keeps the line breaks of a text with several lines. */
export function inertLines(text: string): string {
  return text.split('\n').map(inert).join('\n')
}

function delimitedLine(texts: readonly string[], {format}: RenderOptions): string {
  if (format === 'tsv') return texts.map((text) => text.replaceAll('\t', ' ')).join('\t')
  return texts.map((text) => (/[",\n\r]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text)).join(',')
}

function lines(all: readonly string[]): string {
  return all.length === 0 ? '' : `${all.join('\n')}\n`
}
