/** What the user has selected on the screen, and how each key changes it. Pure. */

export const topPanes = ['nodes', 'partitions', 'routers', 'masters'] as const
export type TopPane = (typeof topPanes)[number]

/** Null: sorted by id. */
export type RowOrder = {readonly column: string; readonly isDescending: boolean} | null

/** A row whose details are shown. It is known by its name, because its place changes. */
export interface OpenedRow {
  readonly pane: TopPane
  readonly name: string
}

export interface TopState {
  readonly pane: TopPane
  readonly orders: Readonly<Record<TopPane, RowOrder>>
  /** Index of the row at the top of the screen. */
  readonly first: number
  /** Index of the row that Enter opens. */
  readonly selected: number
  /** Null: the table is shown. */
  readonly opened: OpenedRow | null
  /** The data is not refreshed. */
  readonly isPaused: boolean
  readonly showsKeys: boolean
  readonly hasLeft: boolean
}

/** Size of the pane. */
export interface TopExtent {
  readonly rows: number
  /** Number of rows that fit on the screen. */
  readonly page: number
  /** Columns that can be sorted by. */
  readonly columns: readonly string[]
  /** The name of the row at an index. */
  nameAt(index: number): string | null
}

export interface PressedKey {
  /** Names such as `up`, `pagedown` or `q`. */
  readonly name: string
  readonly isCtrl: boolean
}

export function firstState(pane: TopPane, order: RowOrder): TopState {
  const orders = {nodes: null, partitions: null, routers: null, masters: null, [pane]: order}
  return {pane, orders, first: 0, selected: 0, opened: null, isPaused: false, showsKeys: false, hasLeft: false}
}

const paneKeys: Readonly<Record<string, TopPane>> = {n: 'nodes', p: 'partitions', o: 'routers', m: 'masters'}

/** Returns the same state for a key without a function. */
export function pressed(state: TopState, {name, isCtrl}: PressedKey, extent: TopExtent): TopState {
  if (isCtrl) return name === 'c' ? {...state, hasLeft: true} : state
  const pane = paneKeys[name]
  if (pane !== undefined) return onPane(state, pane)
  switch (name) {
    case 'q':
      return {...state, hasLeft: true}
    case '?':
    case 'h':
      return {...state, showsKeys: !state.showsKeys}
    case 'space':
      return {...state, isPaused: !state.isPaused}
    case 'tab':
      return onPane(state, topPanes[(topPanes.indexOf(state.pane) + 1) % topPanes.length] ?? 'nodes')
    case 'escape':
      return state.opened === null ? {...state, showsKeys: false} : {...state, opened: null}
    case 'return':
    case 'enter':
      return state.opened === null ? opened(state, extent) : {...state, opened: null}
    default: {
      const moved = movedBy(state, name, extent)
      // the details are those of the selected row
      return moved.opened === null || moved === state ? moved : opened(moved, extent)
    }
  }
}

function movedBy(state: TopState, name: string, extent: TopExtent): TopState {
  const {rows, page, columns} = extent
  if (name === 'right' || name === 'left') return ordered(state, neighbour(state, columns, name === 'right' ? 1 : -1))
  if (name === 'r') return ordered(state, reversed(state, columns))
  const distance = {up: -1, k: -1, down: 1, j: 1, pageup: -page, pagedown: page, home: -rows, end: rows}[name]
  return distance === undefined ? state : scrolled(state, distance, extent)
}

/**
 * Moves the rows under the selection. Where they cannot move further, the selection moves over them, so every row can be reached
 * also if all of them fit on the screen.
 */
function scrolled(state: TopState, by: number, {rows, page}: TopExtent): TopState {
  const last = Math.max(0, rows - page)
  const first = clamp(Math.min(state.first, last) + by, 0, last)
  const selected = clamp(Math.min(state.selected, rows - 1) + by, first, Math.min(rows, first + page) - 1)
  return {...state, first, selected: Math.max(0, selected)}
}

/** The row that is selected: the nearest one on the screen, because rows disappear and a terminal changes its size. */
export function selectedRow(
  {first, selected}: Pick<TopState, 'first' | 'selected'>,
  {rows, page}: Pick<TopExtent, 'rows' | 'page'>,
): number {
  const top = Math.max(0, Math.min(first, rows - page))
  return clamp(selected, top, Math.max(top, Math.min(rows, top + page) - 1))
}

function opened(state: TopState, extent: TopExtent): TopState {
  const name = extent.nameAt(selectedRow(state, extent))
  return {...state, opened: name === null ? null : {pane: state.pane, name}}
}

function clamp(value: number, least: number, most: number): number {
  return Math.max(least, Math.min(most, value))
}

function onPane(state: TopState, pane: TopPane): TopState {
  return state.pane === pane ? {...state, opened: null} : {...state, pane, first: 0, selected: 0, opened: null}
}

/** A new order starts at the first row again. */
function ordered(state: TopState, order: RowOrder): TopState {
  return {...state, first: 0, selected: 0, opened: null, orders: {...state.orders, [state.pane]: order}}
}

/** Numbers are sorted from the largest down by default. */
function neighbour({pane, orders}: TopState, columns: readonly string[], step: 1 | -1): RowOrder {
  const order = orders[pane]
  const at = order === null ? 0 : Math.max(0, columns.indexOf(order.column))
  const column = columns[(at + step + columns.length) % columns.length]
  return column === undefined ? order : {column, isDescending: order?.isDescending ?? true}
}

function reversed({pane, orders}: TopState, [first]: readonly string[]): RowOrder {
  const order = orders[pane]
  if (order !== null) return {...order, isDescending: !order.isDescending}
  return first === undefined ? null : {column: first, isDescending: true}
}
