/**
 * The stages that can follow a bar. A stage takes a result and returns one, so stages can be combined in any order. The last two
 * write the result elsewhere instead of to the screen.
 */

import {spawn} from 'node:child_process'
import {once} from 'node:events'
import {nearestName} from '../../config/nearest.js'
import {sentence} from '../../entity/sentence.js'
import {writePrivately} from '../../env/files/private-file.js'
import {childEnvironment} from '../../env/process/child-environment.js'
import {CodedError, misuse} from '../../errors/coded-error.js'
import {jsonText, notify} from '../output/output.js'
import {resultText} from '../output/present.js'
import {cellText} from '../output/render.js'
import {columnNamed, filterRows, sortRows} from '../output/row-fields.js'
import type {Result} from '../output/view.js'
import type {ShownResult} from './repl-host.js'
import {resultOf} from './rows-view.js'
import type {Variables} from './variables.js'

interface Stage {
  readonly usage: string
  readonly does: string
  run(shown: ShownResult, text: string, variables: Variables): ShownResult | Promise<ShownResult | null>
}

const formats = ['json', 'jsonl', 'yaml', 'csv', 'tsv', 'wide'] as const

export const stages: Readonly<Record<string, Stage>> = {
  where: {
    usage: 'where EXPR',
    does: 'keep matching rows, for example: state != "ok" && 3 in replicas',
    run: (shown, text) => withRows(shown, filterRows(shown.result.rows, shown.result.view, text)),
  },
  grep: {
    usage: 'grep TEXT',
    does: 'keep the rows that contain a text; -i ignores capitals, -v keeps the others, -E takes a regular expression',
    run: grep,
  },
  select: {
    usage: 'select A,B',
    does: 'keep only these columns or fields',
    run: (shown, text) => {
      const {rows, view} = shown.result
      const names = text.split(/[\s,]+/).filter((name) => name !== '')
      const columns = names.map((name) => columnNamed(name, rows, view))
      const pick = (row: unknown) => Object.fromEntries(columns.map(([name, {get}]) => [name, get(row) ?? null]))
      const fields = columns.map(([name]) => name)
      return withNewColumns(shown, fields, rows.map(pick))
    },
  },
  sort: {
    usage: 'sort COLUMN [desc]',
    does: 'sort the rows',
    run: (shown, text) =>
      withRows(shown, sortRows(shown.result.rows, shown.result.view, text.trim().replace(/\s+/, ':'))),
  },
  limit: {
    usage: 'limit N',
    does: 'keep the first N rows',
    run: (shown, text) => {
      if (!/^\d+$/.test(text)) throw misuse(`limit ${text} is not a number`)
      return withRows(shown, shown.result.rows.slice(0, Number(text)))
    },
  },
  count: {
    usage: 'count',
    does: 'count the rows',
    run: (shown) => withNewColumns(shown, ['count'], [{count: shown.result.rows.length}]),
  },
  group: {
    usage: 'group by COLUMN',
    does: 'count the rows for each value',
    run: (shown, text) => {
      const {rows, view} = shown.result
      const [name, {get}] = columnNamed(text.replace(/^by\s+/, ''), rows, view)
      const values = rows.map((row) => get(row) ?? null)
      const count = name === 'count' ? 'rows' : 'count'
      const groups = [...Map.groupBy(values, jsonText).values()].map((same) => ({
        [name]: same[0],
        [count]: same.length,
      }))
      return withNewColumns(shown, [name, count], groups)
    },
  },
  diff: {
    usage: 'diff $1',
    does: 'show the differences from an earlier result',
    run: (shown, text, variables) => {
      const rows = differences(variables.value(text, shown.options).result, shown.result)
      const {result, options} = withNewColumns(shown, ['name', 'change', 'before', 'after'], rows)
      return {options, result: {...result, exit: rows.length === 0 ? 'ok' : 'different'}}
    },
  },
  id: {usage: 'id', does: 'print only ids or names', run: (shown) => withFormat(shown, 'name')},
  ...Object.fromEntries(
    formats.map((format): [string, Stage] => [
      format,
      {usage: format, does: `print as ${format}`, run: (shown) => withFormat(shown, format)},
    ]),
  ),
  '>': {
    usage: '> FILE',
    does: 'write to a file that only you can read; its extension sets the format: .json .jsonl .yaml .csv .tsv',
    run: async (shown, path) => {
      if (path === '') throw misuse('> needs a file name')
      const format = formats.find((each) => path.endsWith(`.${each}`)) ?? shown.options.format
      const options = {...shown.options, format, truncate: false, color: 'never'} as const
      await writePrivately(path, await resultText(shown.result, options))
      notify(`${shown.result.rows.length} → ${path}`)
      return null
    },
  },
  '!': {
    usage: '!PROGRAM',
    does: 'pipe to a program as a JSON list, for example !jq .',
    run: async (shown, command) => {
      await pipeToProgram(command, `${jsonText(shown.result.rows)}\n`)
      return null
    },
  },
}

/** Returns null if nothing is left to show. Errors: USAGE. */
export async function runStage(text: string, shown: ShownResult, variables: Variables): Promise<ShownResult | null> {
  const [, name = '', rest = ''] = /^([!>]|\S+)\s*(.*)$/s.exec(text) ?? []
  const stage = Object.hasOwn(stages, name) ? stages[name] : undefined
  if (stage !== undefined) return stage.run(shown, unquoted(rest), variables)
  const nearest = nearestName(name, Object.keys(stages))
  throw misuse(
    sentence`| ${name} does not exist`,
    nearest === null
      ? sentence`available: | ${Object.keys(stages).join(' | ')}; to pipe to the program ${name}: | !${name}`
      : `did you mean | ${nearest}?`,
  )
}

/** Searches the lines of a result that is a text, such as a template, and otherwise the values of all columns. */
function grep(shown: ShownResult, written: string): ShownResult {
  const [, switches = '', pattern = ''] = /^((?:-\w+\s+)*)(.*)$/s.exec(written) ?? []
  const [, unknown] = /-\w*?([^ivEFn\s-])/.exec(switches) ?? []
  if (unknown !== undefined) {
    throw misuse(sentence`| grep has no -${unknown}`, sentence`to pipe to the program grep: | !grep`)
  }
  if (pattern === '') throw misuse(sentence`| grep needs a text`)
  const isFound = matcher(switches === '' ? pattern : unquoted(pattern), switches)
  const {rows, view, text} = shown.result
  if (text !== undefined && /^(?:table|wide)$/.test(shown.options.format)) {
    const lines = text.split('\n').filter((line) => line !== '' && isFound(line))
    const lineRows = lines.map((line) => ({line}))
    const kept = withNewColumns(shown, ['line'], lineRows)
    return {...kept, result: {...kept.result, text: lines.map((line) => `${line}\n`).join('')}}
  }
  const {format, columns: chosen} = shown.options
  const isVisible = ({wide}: {readonly wide?: boolean}) => wide !== true || format !== 'table' || chosen !== null
  const columns = Object.values(view.columns).filter(isVisible)
  const cellsOf = (row: unknown) => columns.map(({get}) => cellText(get(row), ''))
  // A pattern may describe one value, or a part of the line with the spaces around it.
  const textOf = (cells: readonly string[]) => `${cells.join('\n')}\n ${cells.join('   ')} `
  const found = rows.filter((row) => isFound(textOf(cellsOf(row))))
  return withRows(shown, found)
}

/** Errors: USAGE for an invalid regular expression. */
function matcher(pattern: string, switches: string): (text: string) => boolean {
  const wants = !switches.includes('v')
  const source = switches.includes('E') ? pattern : RegExp.escape(pattern)
  try {
    const expression = new RegExp(source, switches.includes('i') ? 'imu' : 'mu')
    return (text) => expression.test(text) === wants
  } catch (cause) {
    throw new CodedError('USAGE', `| grep: ${(cause as Error).message}`, {cause})
  }
}

/** Drops the text of the result, which shows the former rows. */
function withRows(shown: ShownResult, rows: readonly unknown[]): ShownResult {
  const {text: _, ...result} = shown.result
  return {...shown, result: {...result, rows}}
}

/** `fields` are the fields of the rows, needed if there are no rows. */
function withNewColumns(shown: ShownResult, fields: readonly string[], rows: readonly unknown[]): ShownResult {
  const {source, warnings} = shown.result
  return {...shown, result: resultOf(rows, {source, warnings, fields})}
}

function withFormat(shown: ShownResult, format: ShownResult['options']['format']): ShownResult {
  return {...shown, options: {...shown.options, format}}
}

function differences(before: Result<unknown>, after: Result<unknown>): unknown[] {
  const rowsBefore = new Map(before.rows.map((row) => [before.view.name(row), row]))
  const rowsAfter = new Map(after.rows.map((row) => [after.view.name(row), row]))
  return [...new Set([...rowsBefore.keys(), ...rowsAfter.keys()])].flatMap((name) => {
    const [old, now] = [rowsBefore.get(name), rowsAfter.get(name)]
    if (old === undefined) return [{name, change: 'came', before: null, after: now}]
    if (now === undefined) return [{name, change: 'went', before: old, after: null}]
    return Object.keys({...Object(old), ...Object(now)})
      .map((field) => ({name, change: field, before: Object(old)[field], after: Object(now)[field]}))
      .filter((row) => jsonText(row.before) !== jsonText(row.after))
  })
}

/** Removes the quotes around a whole text: `> "my file"`. Quotes within an expression stay. */
function unquoted(text: string): string {
  return /^(?:"[^"\\]*"|'[^'\\]*')$/.test(text) ? text.slice(1, -1) : text.trim()
}

/** Runs a shell command with `input` as its stdin. Errors: USAGE if the command fails. */
async function pipeToProgram(command: string, input: string): Promise<void> {
  const child = spawn('sh', ['-c', command], {stdio: ['pipe', 'inherit', 'inherit'], env: childEnvironment()})
  // the program may close its stdin before it has read everything
  child.stdin.on('error', () => {})
  child.stdin.end(input)
  const [code] = await once(child, 'close')
  if (code !== 0) throw misuse(`${command} exited with code ${code}`)
}
