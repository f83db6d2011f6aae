/** Shows a result: the selected rows in their order and format on stdout, and remarks about them on stderr. */

import {sentence, type Text} from '../../entity/sentence.js'
import type {OutputFormat} from '../flags/global-flags.js'
import type {Words} from '../words.js'
import {successEnvelope} from './envelope.js'
import {hasColors, jsonText, notify, notifyWarning, terminalWidth, write} from './output.js'
import {type RenderOptions, render} from './render.js'
import {filterRows, sortRows} from './row-fields.js'
import type {Result} from './view.js'

export interface PresentOptions extends Pick<RenderOptions, 'columns' | 'headers' | 'guardsFormulas'> {
  readonly format: OutputFormat
  readonly path: string
  readonly filter: string | null
  readonly sort: string | null
  readonly limit: number | null
  readonly truncate: boolean
  readonly color: 'auto' | 'always' | 'never'
  /** Whether the source of the rows is named below them. */
  readonly hasSource: boolean
  readonly words: Words
}

/** Options without any output flags. */
export function plainOptions(words: Words): PresentOptions {
  return {
    format: 'table',
    path: '',
    columns: null,
    filter: null,
    sort: null,
    limit: null,
    headers: true,
    truncate: true,
    color: 'auto',
    hasSource: false,
    words,
  }
}

export async function present<Row>(result: Result<Row>, options: PresentOptions): Promise<void> {
  const isText = textOf(result, options) !== undefined
  if (isText) warnOfUnused(['filter', 'sort', 'limit'], options)
  const {rows, hidden} = isText ? {rows: result.rows, hidden: 0} : chosenRows(result, options)
  const {warnings, leadingWarnings = 0} = result
  warn(warnings.slice(0, leadingWarnings), options)
  await write(await resultText({...result, rows}, options))
  warn(warnings.slice(leadingWarnings), options)
  comment(result, {rows: rows.length, hidden}, options)
}

/** Everything that is written to stdout. */
export async function resultText<Row>(result: Result<Row>, options: PresentOptions): Promise<string> {
  const {format} = options
  const {rows, view} = result
  if (format === 'json') return `${jsonText(successEnvelope(result), 2)}\n`
  if (format === 'yaml') return (await import('./yaml-text.js')).yamlText(successEnvelope(result))
  const text = textOf(result, options)
  if (text !== undefined) return text
  const colors = hasColors(process.stdout, options.color)
  const width = options.truncate ? terminalWidth() : null
  return render(rows, view, {...options, format, colors, width, isTerminal: process.stdout.isTTY === true})
}

/** The text that is shown in place of the rows, if any. */
function textOf({text}: Pick<Result<unknown>, 'text'>, {format, columns}: PresentOptions): string | undefined {
  return (format === 'table' || format === 'wide') && columns === null ? text : undefined
}

export function warnOfUnused(flags: readonly ('filter' | 'sort' | 'limit')[], options: PresentOptions): void {
  for (const flag of flags)
    if (options[flag] !== null) notifyWarning(options.words, sentence`--${flag} has no effect on this output`)
}

/** Applies `--filter`, `--sort` and `--limit`. */
export function chosenRows<Row>(
  {rows, view}: Result<Row>,
  {filter, sort, limit}: PresentOptions,
): {rows: readonly Row[]; hidden: number} {
  const filtered = filter === null ? rows : filterRows(rows, view, filter)
  const sorted = sort === null ? filtered : sortRows(filtered, view, sort)
  const limited = limit === null ? sorted : sorted.slice(0, limit)
  return {rows: limited, hidden: sorted.length - limited.length}
}

/** JSON and YAML output already contains the warnings. */
function warn(warnings: readonly Text[], {format, words}: PresentOptions): void {
  if (format === 'json' || format === 'yaml') return
  for (const warning of warnings) notifyWarning(words, warning)
}

function comment<Row>(
  {source, footnote, exit = 'ok'}: Result<Row>,
  {rows, hidden}: {rows: number; hidden: number},
  {format, hasSource, words: {say, translate}}: PresentOptions,
): void {
  if (format !== 'table' && format !== 'wide') return
  // An incomplete answer without rows does not mean that there are none.
  if (rows === 0 && exit !== 'partial' && exit !== 'unreachable') notify(say`none`)
  if (hidden > 0) notify(say`${hidden} more rows hidden by --limit`)
  if (footnote !== undefined) notify(translate(footnote))
  if (hasSource && source !== null) notify(`${say`source`}: ${source}`)
}
