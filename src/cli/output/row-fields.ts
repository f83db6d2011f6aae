/**
 * Finds columns and fields by name: a column of the view, or a path into the row (`value.leader_name`, `replicas[0]`).
 * `--columns`, `--sort`, `--filter` and the REPL use the same names.
 */

import {didYouMean} from '../../config/nearest.js'
import {ownField} from '../../entity/json.js'
import {sentence} from '../../entity/sentence.js'
import {type CodedError, misuse} from '../../errors/coded-error.js'
import {
  type Expression,
  evaluate,
  isNumeric,
  isTrue,
  ownValue,
  parseExpression,
  quotedComparison,
  rootNames,
} from '../flags/expression.js'
import type {Column, View} from './view.js'

export type NamedColumn<Row> = readonly [name: string, column: Column<Row>]

/** Errors: USAGE for a name that is neither a column nor a field of any row. */
export function columnNamed<Row>(name: string, rows: readonly Row[], {columns}: View<Row>): NamedColumn<Row> {
  const column = ownField(columns, name.toLowerCase())
  if (column !== undefined) return [name.toLowerCase(), column]
  const path = parseExpression(name)
  const [root] = rootNames(path)
  if (path.type !== 'path' || root === undefined) throw noColumn(name, Object.keys(columns))
  requireNames(path, rows, {columns})
  return [name, {get: (row) => evaluate(path, (field) => ownValue(row, field))}]
}

/** The rows for which the expression `text` is true. Errors: USAGE. */
export function filterRows<Row>(rows: readonly Row[], view: View<Row>, text: string): Row[] {
  const expression = parseExpression(text)
  requireNames(expression, rows, view)
  return rows.filter((row) => isTrue(evaluate(expression, (name) => fieldOf(row, name, view))))
}

/**
 * Sorts by `NAME` or `NAME:desc`. Numbers are compared by value, everything else as text; rows without a value come last. Errors:
 * USAGE.
 */
export function sortRows<Row>(rows: readonly Row[], view: View<Row>, order: string): Row[] {
  const [name = '', direction = 'asc'] = order.split(':')
  if (direction !== 'asc' && direction !== 'desc') {
    throw misuse(`--sort ${order}: the direction must be asc or desc`, sentence`example: ${name}:desc`)
  }
  const [, column] = columnNamed(name, rows, view)
  const sign = direction === 'desc' ? -1 : 1
  const texts = new Intl.Collator('en', {numeric: true})
  return rows
    .map((row) => ({row, by: column.get(row) ?? null}))
    .sort((a, b) => {
      if (a.by === null || b.by === null) return Number(a.by === null) - Number(b.by === null)
      return sign * compare(a.by, b.by, texts)
    })
    .map(({row}) => row)
}

function compare(a: unknown, b: unknown, texts: Intl.Collator): number {
  if (isNumeric(a) && isNumeric(b)) return a < b ? -1 : Number(a > b)
  return texts.compare(String(a), String(b))
}

/** Prefers the field of the row to the column, because a column may contain formatted text. */
function fieldOf<Row>(row: Row, name: string, {columns}: View<Row>): unknown {
  const own = ownValue(row, name)
  return own === undefined ? ownField(columns, name.toLowerCase())?.get(row) : own
}

function requireNames<Row>(expression: Expression, rows: readonly Row[], {columns}: Pick<View<Row>, 'columns'>): void {
  if (rows.length === 0) return
  for (const name of rootNames(expression)) {
    if (Object.hasOwn(columns, name.toLowerCase())) continue
    if (rows.some((row) => ownValue(row, name) !== undefined)) continue
    const quoted = quotedComparison(expression, name)
    if (quoted !== null) throw misuse(sentence`column ${name} does not exist`, sentence`a text needs quotes: ${quoted}`)
    throw noColumn(name, [...new Set([...Object.keys(columns), ...Object.keys(Object(rows[0]))])])
  }
}

function noColumn(name: string, names: readonly string[]): CodedError {
  return misuse(
    sentence`column ${name} does not exist`,
    didYouMean(name, names) ?? sentence`available: ${names.join(', ')}`,
  )
}
