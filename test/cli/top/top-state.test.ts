/** The effect of each key in `top`. */
import {describe, expect, test} from 'vitest'
import {firstState, pressed, type TopExtent, type TopState} from '../../../src/cli/top/top-state.js'

const extent: TopExtent = {
  rows: 100,
  page: 10,
  columns: ['id', 'docs', 'lag'],
  nameAt: (index: number) => `row${index}`,
}
const start = firstState('nodes', null)

/** Presses keys by their names, which are separated by spaces. `^c` is Ctrl-C. */
function typed(keys: string, {from = start, of = extent} = {}): TopState {
  return keys
    .split(' ')
    .map((name) => ({name: name.replace('^', ''), isCtrl: name.startsWith('^')}))
    .reduce((state, key) => pressed(state, key, of), from)
}

describe('scrolling stops at the first and the last row', () => {
  test.each([
    ['down', 1],
    ['j j k', 1],
    ['up', 0],
    ['pagedown pagedown pageup', 10],
    ['end', 90],
    ['end down', 90],
    ['end home', 0],
    ['pageup', 0],
  ])('after %s: row %i', (keys, first) => {
    expect(typed(keys).first).toBe(first)
  })

  test('also after rows have disappeared', () => {
    const scrolled = typed('end')
    expect(typed('up', {from: scrolled, of: {...extent, rows: 20}}).first).toBe(9)
    expect(typed('down', {from: scrolled, of: {...extent, rows: 5}}).first).toBe(0)
  })
})

describe('the sort order', () => {
  const descending = (column: string) => ({column, isDescending: true})
  test.each([
    ['right', descending('docs')],
    ['right right', descending('lag')],
    ['left', descending('lag')],
    ['right right right', descending('id')],
    ['r', descending('id')],
    ['r r', {column: 'id', isDescending: false}],
    ['right r', {column: 'docs', isDescending: false}],
    ['right r right', {column: 'lag', isDescending: false}],
  ])('changes with the keys %s', (keys, order) => {
    expect(typed(keys).orders.nodes).toEqual(order)
  })

  test('is separate for each pane, and a new order shows the first rows', () => {
    const state = typed('end right p')
    expect(state).toMatchObject({pane: 'partitions', first: 0, orders: {nodes: descending('docs'), partitions: null}})
    expect(typed('n r p', {from: state}).orders).toEqual({
      nodes: {...descending('docs'), isDescending: false},
      partitions: null,
      routers: null,
      masters: null,
    })
  })

  test('is not set if there are no columns', () => {
    expect(typed('right r', {of: {...extent, columns: []}}).orders.nodes).toBeNull()
  })
})

describe('Enter opens the selected row', () => {
  const row = (name: string) => ({pane: 'nodes', name})
  test.each([
    ['return', row('row0')],
    ['down down return', row('row2')],
    ['end return', row('row99')],
    ['end up return', row('row98')],
    ['return down', row('row1')],
    ['return escape', null],
    ['return return', null],
    ['return p', null],
    ['return right', null],
    ['return ?', row('row0')],
  ])('after %s: %j', (keys, opened) => {
    expect(typed(keys).opened).toEqual(opened)
  })

  test('also if all rows fit on the screen', () => {
    const few = {...extent, rows: 3}
    expect(typed('down down down return', {of: few})).toMatchObject({first: 0, opened: row('row2')})
    expect(typed('end up up up return', {of: few})).toMatchObject({first: 0, opened: row('row0')})
    expect(typed('return', {of: {...few, rows: 0, nameAt: () => null}}).opened).toBeNull()
  })
})

test.each<[keys: string, Partial<TopState>]>([
  ['p', {pane: 'partitions'}],
  ['tab', {pane: 'partitions'}],
  ['tab tab', {pane: 'routers'}],
  ['tab tab tab', {pane: 'masters'}],
  ['tab tab tab tab', {pane: 'nodes'}],
  ['m', {pane: 'masters'}],
  ['o', {pane: 'routers'}],
  ['down n', {pane: 'nodes', first: 1}],
  ['down p', {pane: 'partitions', first: 0}],
  ['space', {isPaused: true}],
  ['space space', {isPaused: false}],
  ['?', {showsKeys: true}],
  ['? ?', {showsKeys: false}],
  ['? escape', {showsKeys: false}],
  ['q', {hasLeft: true}],
  ['^c', {hasLeft: true}],
])('the keys %s change the state', (keys, state) => {
  expect(typed(keys)).toMatchObject(state)
})

test.each(['x', '^q', '^p', 'c', 'f5'])('the key %s has no effect', (key) => {
  expect(typed(key)).toBe(start)
})
