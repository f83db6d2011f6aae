/** Content of the screen: lines that never exceed its width and height. Pure. */
import type {Health} from '../../admin/diagnosis/health/health.js'
import {cellText, inert} from '../output/render.js'
import {type Cell, dim, nothing, painted} from '../output/table.js'
import {fitted, type WidthOf} from '../output/text-width.js'
import type {Tone, View} from '../output/view.js'
import {healthTones, shareText} from '../views/health-view.js'
import type {Say} from '../words.js'
import {type RowOrder, selectedRow, type TopState, topPanes} from './top-state.js'

/** The last known state of the cluster. */
export interface TopSummary {
  readonly cluster: string
  readonly place: string
  readonly health: Health
  /** The first reason why the cluster is not healthy. */
  readonly reason: string | null
}

export interface TopScene {
  readonly state: TopState
  /** Null before the first response. */
  readonly summary: TopSummary | null
  /** Age of the data shown. */
  readonly ageSeconds: number
  /** Why the last refresh failed. */
  readonly fault: string | null
  /** All rows of the pane, sorted. */
  readonly rows: readonly unknown[]
  readonly view: View<unknown>
  /** About the opened row; empty until they are there. */
  readonly details: readonly string[]
  readonly size: {readonly rows: number; readonly columns: number}
  readonly say: Say
  readonly colors: boolean
  readonly widthOf: WidthOf
}

type Paint = Tone | 'dim' | 'reverse'
type Span = readonly [text: string, paint?: Paint | null]

const gap = '  '
/** On a low screen, the help about the keys leaves this many rows, but has at least one line. */
const rowsBesideHelpMin = 3

interface Range {
  readonly first: number
  readonly page: number
}

/** `page` is the number of rows that fit. */
export function topLines(scene: TopScene): {readonly lines: readonly string[]; readonly page: number} {
  const {state, summary, size, rows} = scene
  const wanted = summary === null || summary.reason === null ? 3 : 4
  // the column names and at least one row have precedence
  const headCount = Math.max(0, Math.min(wanted, size.rows - 2))
  const keys = state.showsKeys
    ? keyLines(scene).slice(0, Math.max(1, size.rows - headCount - 1 - rowsBesideHelpMin))
    : []
  const page = Math.max(1, size.rows - headCount - 1 - keys.length)
  const range = {first: Math.max(0, Math.min(state.first, rows.length - page)), page}
  const head = headOf(scene, range).slice(0, headCount)
  const body = state.opened === null ? rowLines(scene, range) : detailLines(scene).slice(0, page + 1)
  const all = [...head, ...body, ...keys].slice(0, size.rows)
  const chosen =
    state.opened === null && rows.length > 0
      ? head.length + 1 + selectedRow(state, {rows: rows.length, page}) - range.first
      : null
  return {lines: all.map((line, at) => (at === chosen ? reversed(lineText(line, scene)) : lineText(line, scene))), page}
}

/** Also without colors: nothing else shows which row Enter opens. */
function reversed(text: string): string {
  return `\u001B[7m${text}\u001B[27m`
}

function detailLines({state, details, say}: TopScene): Span[][] {
  const {pane, name} = state.opened ?? {pane: state.pane, name: ''}
  const title = pane === 'partitions' ? say`partition ${name}; Esc goes back` : say`node ${name}; Esc goes back`
  return [[[title, 'dim']], ...details.map((line): Span[] => [[line]])]
}

/** The most important lines come first; the others are dropped on a low screen. */
function headOf(scene: TopScene, range: Range): Span[][] {
  const {summary, say} = scene
  return [
    summary === null ? [[say`connecting`, 'dim']] : healthLine(summary, scene),
    ageLine(scene),
    paneLine(scene, range),
    ...(summary === null || summary.reason === null ? [] : [reasonLine(summary.health, summary.reason, say)]),
  ]
}

function healthLine({cluster, health}: TopSummary, {say, fault}: TopScene): Span[] {
  const {word, writable, readable, nodes} = health
  const known = Object.values(nodes).reduce((sum, count) => sum + count, 0)
  return [
    [`${cluster} `],
    // outdated health has no color
    [word, fault === null ? healthTones[word] : null],
    [`${gap}${say`writable`} ${shareText(writable)}${gap}${say`readable`} ${shareText(readable)}`],
    [`${gap}ps ${nodes.up + nodes.leased}/${known}`],
  ]
}

function ageLine({summary, state, ageSeconds, fault, say}: TopScene): Span[] {
  const age: Span[] = summary === null ? [] : [[say`${ageSeconds} s old`, fault === null ? 'dim' : 'bad']]
  const paused: Span[] = state.isPaused ? [[say`PAUSED`, 'uncertain']] : []
  const about: Span[] =
    fault !== null ? [[say`unreachable: ${fault}`, 'bad']] : summary === null ? [] : [[summary.place, 'dim']]
  return [...paused, ...age, ...about].flatMap((span, at) => (at === 0 ? [span] : [[gap] as const, span]))
}

/** A narrower screen names only the pane that it shows. */
const allTabsColumnsMin = 60

function paneLine({state, rows, say, size}: TopScene, {first, page}: Range): Span[] {
  const order = state.orders[state.pane]
  const names = {nodes: say`nodes`, partitions: say`partitions`, routers: say`routers`, masters: say`masters`}
  const tabs = (size.columns < allTabsColumnsMin ? [state.pane] : topPanes).map(
    (pane): Span => (pane === state.pane ? [`[${names[pane]}]`, 'reverse'] : [` ${names[pane]} `]),
  )
  const range = say`${Math.min(first + 1, rows.length)}-${Math.min(first + page, rows.length)} of ${rows.length}`
  return [
    ...tabs,
    [`${gap}${range}`, 'dim'],
    [order === null ? '' : `${gap}${order.column}${arrow(order)}`, 'dim'],
    [`${gap}${say`? keys`}`, 'dim'],
  ]
}

function reasonLine({reasons}: Health, reason: string, say: Say): Span[] {
  return [
    [reason, 'uncertain'],
    [reasons.length > 1 ? `${gap}${say`and ${reasons.length - 1} more`}` : '', 'dim'],
  ]
}

/** As many keys on a line as fit, because the rows need the height. */
function keyLines({say, size, widthOf}: TopScene): Span[][] {
  const keys = [
    ['n p o m Tab', say`nodes, partitions, routers, masters`],
    ['← →', say`sort by another column`],
    ['r', say`reverse the order`],
    ['↑ ↓ k j', say`scroll by one row`],
    ['Enter', say`show the details of the marked row`],
    ['PgUp PgDn', say`scroll by one page`],
    ['Home End', say`go to the first or last row`],
    ['Space', say`pause or continue`],
    ['?', say`show or hide this help`],
    ['q Ctrl-C', say`quit`],
  ] as const
  const lines: Span[][] = []
  let used = size.columns
  for (const [key, does] of keys) {
    const width = widthOf(`${key} ${does}`)
    if (used + gap.length + width > size.columns) {
      lines.push([[key], [` ${does}`, 'dim']])
      used = width
    } else {
      lines.at(-1)?.push([`${gap}${key}`], [` ${does}`, 'dim'])
      used += gap.length + width
    }
  }
  return lines
}

/** The rows below the column names, with as many columns as fit. */
function rowLines({state, rows, view, size, widthOf}: TopScene, {first, page}: Range): Span[][] {
  const order = state.orders[state.pane]
  const shown = rows.slice(first, first + page)
  const columns: {name: string; cells: Cell[]; isNumeric: boolean; width: number}[] = []
  let used = -gap.length
  for (const [title, column] of Object.entries(view.columns)) {
    const values = shown.map((row) => column.get(row))
    const cells = shown.map(
      (row, at): Cell => ({text: cellText(values[at], nothing), tone: column.tone?.(row) ?? null}),
    )
    const name = `${title.toUpperCase()}${order?.column === title ? arrow(order) : ''}`
    const width = Math.max(widthOf(name), ...cells.map(({text}) => widthOf(text)))
    used += gap.length + width
    if (used > size.columns && columns.length > 0) break
    columns.push({name, cells, isNumeric: values.every((value) => value == null || typeof value === 'number'), width})
  }
  const line = (cellOf: (column: (typeof columns)[number]) => Span): Span[] =>
    columns.flatMap((column, at) => {
      const [text, paint = null] = cellOf(column)
      const space = ' '.repeat(Math.max(0, column.width - widthOf(text)))
      const before = `${at === 0 ? '' : gap}${column.isNumeric ? space : ''}`
      return [[before], [text, paint], [column.isNumeric ? '' : space]]
    })
  const names = line(({name}) => [name, 'dim'])
  return [names, ...shown.map((_, at) => line(({cells}) => [cells[at]?.text ?? '', cells[at]?.tone ?? null]))]
}

function arrow({isDescending}: NonNullable<RowOrder>): string {
  return isDescending ? '↓' : '↑'
}

/** Cuts off what does not fit. */
function lineText(spans: readonly Span[], {size, colors, widthOf}: TopScene): string {
  let left = size.columns
  let line = ''
  for (const [text, paint = null] of spans) {
    if (left <= 0) break
    const shown = fitted(inert(text), left, widthOf)
    left -= widthOf(shown)
    line += colors ? inPaint(shown, paint) : shown
  }
  return line.trimEnd()
}

function inPaint(text: string, paint: Paint | null): string {
  if (text === '' || paint === null) return text
  if (paint === 'dim') return dim(text)
  return paint === 'reverse' ? reversed(text) : painted(text, paint)
}
