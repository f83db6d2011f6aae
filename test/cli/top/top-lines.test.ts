/** The lines of `top` for screens of different sizes. */

import {stripVTControlCharacters} from 'node:util'
import stringWidth from 'string-width'
import {describe, expect, test} from 'vitest'
import {healthOf} from '../../../src/admin/diagnosis/health/health.js'
import {type TopScene, topLines} from '../../../src/cli/top/top-lines.js'
import {firstState, type TopPane, topPanes} from '../../../src/cli/top/top-state.js'
import {paneRows} from '../../../src/cli/top/top-views.js'
import {englishWords} from '../../../src/cli/words.js'
import {nodeId} from '../../../src/entity/ids.js'
import {ClusterFixture, keys} from '../../admin/cluster-fixture.js'
import {chineseWords} from '../../harness/chinese-words.js'

const fixture = new ClusterFixture()
fixture.edit(keys.server(nodeId(2)), {host_zone: '机房二\u001B[2J'})
const snapshot = fixture.snapshot()

function scene(pane: TopPane, over: Partial<TopScene> = {}): TopScene {
  return {
    state: firstState(pane, null),
    summary: {cluster: 'vearch', place: 'etcd e1:2379, revision 90', health: healthOf(snapshot), reason: null},
    ageSeconds: 1,
    fault: null,
    ...paneRows(pane, snapshot),
    details: [],
    size: {rows: 24, columns: 120},
    say: englishWords.say,
    colors: false,
    widthOf: stringWidth,
    ...over,
  }
}

/** Without the marks of the selected row, unless the scene has colors. */
function shown(pane: TopPane, over: Partial<TopScene> = {}): readonly string[] {
  const {lines} = topLines(scene(pane, over))
  return over.colors === true ? lines : lines.map(stripVTControlCharacters)
}

test('the nodes pane shows the health of the cluster and its servers', () => {
  expect(`\n${shown('nodes').join('\n')}\n`).toMatchInlineSnapshot(`
    "
    vearch OK  writable 2/2  readable 2/2  ps 4/4
    1 s old  etcd e1:2379, revision 90
    [nodes] partitions  routers  masters   1-4 of 4  ? keys
    ID  STATE  PARTS  LEADERS  DOCS  MEM%  DISK%  LAG  RATE  P50  P99  ERRORS  ADDRESS        LEASE-TTL  ZONE
     1  up         2        1   100    40     40    0     –    –    –       –  10.0.0.1:8081          5  –
     2  up         2        1   100    40     40    0     –    –    –       –  10.0.0.2:8081          5  机房二\\u001b[2J
     3  up         2        0   100    40     40    0     –    –    –       –  10.0.0.3:8081          5  –
     4  up         0        0     0    40     40    –     –    –    –       –  10.0.0.4:8081          5  –
    "
  `)
})

test('the partitions pane shows the partitions and marks the sorted column', () => {
  const state = firstState('partitions', {column: 'docs', isDescending: true})
  expect(`\n${shown('partitions', {state}).join('\n')}\n`).toMatchInlineSnapshot(`
    "
    vearch OK  writable 2/2  readable 2/2  ps 4/4
    1 s old  etcd e1:2379, revision 90
     nodes [partitions] routers  masters   1-2 of 2  docs↓  ? keys
    ID  STATE  LEADER  DOCS↓  LAG  BYTES  INDEX  DB   SPACE  RATE  P50  P99  ERRORS  REPLICAS  UNREACHABLE  TERM  COMMIT
     1  ok          1     50    0   4096  READY  web  img       –    –    –       –  1,2,3     –               3     100
     2  ok          2     50    0   4096  READY  web  img       –    –    –       –  1,2,3     –               3     100
    "
  `)
})

test('a screen of 40 columns shows only the most important columns, without shortened values', () => {
  expect(`\n${shown('nodes', {size: {rows: 8, columns: 40}}).join('\n')}\n`).toMatchInlineSnapshot(`
    "
    vearch OK  writable 2/2  readable 2/2  …
    1 s old  etcd e1:2379, revision 90
    [nodes]  1-4 of 4  ? keys
    ID  STATE  PARTS  LEADERS  DOCS  MEM%
     1  up         2        1   100    40
     2  up         2        1   100    40
     3  up         2        0   100    40
     4  up         0        0     0    40
    "
  `)
})

test('the screen is available in Chinese, with its keys', () => {
  const state = {...firstState('nodes', null), showsKeys: true, isPaused: true}
  expect(`\n${shown('nodes', {state, say: chineseWords.say}).join('\n')}\n`).toMatchInlineSnapshot(`
    "
    vearch OK  可写 2/2  可读 2/2  ps 4/4
    已暂停  1 秒前  etcd e1:2379, revision 90
    [节点] 分区  router  master   第 1-4 行，共 4 行  ? 按键
    ID  STATE  PARTS  LEADERS  DOCS  MEM%  DISK%  LAG  RATE  P50  P99  ERRORS  ADDRESS        LEASE-TTL  ZONE
     1  up         2        1   100    40     40    0     –    –    –       –  10.0.0.1:8081          5  –
     2  up         2        1   100    40     40    0     –    –    –       –  10.0.0.2:8081          5  机房二\\u001b[2J
     3  up         2        0   100    40     40    0     –    –    –       –  10.0.0.3:8081          5  –
     4  up         0        0     0    40     40    –     –    –    –       –  10.0.0.4:8081          5  –
    n p o m Tab 节点、分区、router、master  ← → 换一列排序  r 反向排序  ↑ ↓ k j 滚动一行  Enter 显示所标行的详情
    PgUp PgDn 滚动一页  Home End 转到第一行或最后一行  Space 暂停或继续  ? 显示或隐藏此帮助  q Ctrl-C 退出
    "
  `)
})

test('the help about the keys leaves the table on the screen', () => {
  const state = {...firstState('nodes', null), showsKeys: true}
  for (const rows of [24, 12]) {
    const text = shown('nodes', {state, size: {rows, columns: 80}}).join('\n')
    expect(text).toMatch(/^ID {2}STATE.*^ 1 {2}up.*^ 3 {2}up.*Tab nodes/ms)
  }
})

test('the selected row is marked, also without colors', () => {
  const state = {...firstState('nodes', null), selected: 2}
  const marked = (over: Partial<TopScene>) =>
    topLines(scene('nodes', {state, ...over}))
      .lines.slice(3)
      .filter((line) => line.startsWith('\u001B[7m'))
  for (const colors of [false, true]) {
    expect(marked({colors}).map((line) => stripVTControlCharacters(line).slice(0, 8))).toEqual([' 3  up  '])
  }
  expect(marked({rows: []})).toEqual([])
})

test('the details of an opened row are in place of the table, below the state of the cluster', () => {
  const state = {...firstState('partitions', null), opened: {pane: 'partitions' as const, name: '7'}}
  const lines = shown('partitions', {state, details: ['NODE   ROLE', '1      leader'], size: {rows: 6, columns: 80}})
  expect(lines.slice(0, 1)).toEqual([expect.stringContaining('vearch OK')])
  expect(lines.slice(3)).toEqual(['partition 7; Esc goes back', 'NODE   ROLE', '1      leader'])
})

describe('if the cluster does not answer,', () => {
  const fault = 'no response from etcd e1:2379 within 10000 ms'

  test('the last snapshot is shown with its age', () => {
    const lines = shown('nodes', {fault, ageSeconds: 17, colors: true})
    expect(lines[1]).toBe(`\u001B[31m17 s old\u001B[39m  \u001B[31munreachable: ${fault}\u001B[39m`)
    // The health word is not coloured, because it may no longer be true.
    expect(lines[0]).toContain('vearch OK  writable 2/2')
    expect(shown('nodes', {colors: true})[0]).toContain('vearch \u001B[32mOK\u001B[39m')
  })

  test('and has never answered, the error is shown without rows', () => {
    expect(shown('nodes', {fault, summary: null, rows: []})).toEqual([
      'connecting',
      `unreachable: ${fault}`,
      '[nodes] partitions  routers  masters   0-0 of 0  ? keys',
      expect.stringMatching(/^ID {2}STATE/),
    ])
  })
})

test('the reason for bad health is shown above the rows, but not on a screen with few lines', () => {
  const base = scene('nodes')
  const reasons = [{id: 'health.unheard', parameters: {}} as const, {id: 'health.unheard', parameters: {}} as const]
  const summary = {...base.summary, health: {...healthOf(snapshot), reasons}, reason: 'node 4 is not responding'}
  const lines = shown('nodes', {summary: summary as never})
  expect(lines[3]).toBe('node 4 is not responding  and 1 more')
  expect(shown('nodes', {summary: summary as never, size: {rows: 5, columns: 80}}).join()).not.toContain('silent')
})

describe('a scrolled list', () => {
  const rows = Array.from({length: 30}, (_, at) => ({...(paneRows('nodes', snapshot).rows[0] as object), id: at + 1}))
  const at = (first: number, size = {rows: 10, columns: 80}) =>
    topLines(scene('nodes', {rows, size, state: {...firstState('nodes', null), first}}))
  test.each([
    [0, '1-6 of 30', ['1', '2', '3', '4', '5', '6']],
    [5, '6-11 of 30', ['6', '7', '8', '9', '10', '11']],
    [99, '25-30 of 30', ['25', '26', '27', '28', '29', '30']],
  ])('shows its range and its rows from row %i on', (first, range, ids) => {
    const {lines, page} = at(first)
    expect(page).toBe(6)
    expect(lines[2]).toContain(range)
    expect(lines.slice(4).map((line) => stripVTControlCharacters(line).trim().split(' ')[0])).toEqual(ids)
  })
})

test('the lines always fit the width and the height of the screen', () => {
  const reasoned = {...scene('nodes').summary, reason: '节点 4 没有应答，节点 5 没有应答'} as TopScene['summary']
  for (const pane of topPanes) {
    for (let columns = 1; columns <= 130; columns += 7) {
      for (const rows of [1, 2, 3, 4, 5, 6, 12]) {
        for (const showsKeys of [false, true]) {
          const state = {...firstState(pane, {column: 'docs', isDescending: false}), showsKeys}
          const over = {size: {rows, columns}, state, say: chineseWords.say, summary: reasoned, colors: true}
          const lines = shown(pane, over)
          const widths = lines.map((line) => stringWidth(stripVTControlCharacters(line)))
          expect({columns, rows, widest: Math.max(...widths) <= columns, fits: lines.length <= rows}).toEqual({
            columns,
            rows,
            widest: true,
            fits: true,
          })
        }
      }
    }
  }
})

test('control characters in texts from the cluster are escaped', () => {
  const lines = shown('nodes', {size: {rows: 24, columns: 300}})
  expect(lines.join()).toContain('机房二\\u001b[2J')
  expect(shown('nodes', {fault: 'two\nlines\u001B[2J'})[1]).toContain('two\\nlines\\u001b[2J')
})
