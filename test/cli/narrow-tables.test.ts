/** Tables at the usual width of a terminal, 80 columns. */
import {expect, test} from 'vitest'
import type {QuarantineLine} from '../../src/admin/snapshot/quarantined-copies.js'
import type {NodeRow} from '../../src/admin/topics/nodes/list-nodes.js'
import {type RenderOptions, render} from '../../src/cli/output/render.js'
import {withColumns} from '../../src/cli/output/view.js'
import {nodeView} from '../../src/cli/views/node-view.js'
import {quarantineView} from '../../src/cli/views/quarantine-view.js'
import {nodeId, partitionId} from '../../src/entity/ids.js'

const terminal: RenderOptions = {format: 'table', columns: null, headers: true, colors: false, width: 80}

test('the reason and the path of data in quarantine are whole', async () => {
  const line: QuarantineLine = {
    node: nodeId(2),
    partition: partitionId(1),
    bytes: 10_728_254,
    documents: 3,
    logWrites: 0,
    position: null,
    since: '2026-12-04T10:00:00.000Z',
    reason: 'replica change 1 (move_replica) removed the partition from node 2',
    path: '/export/vearch/datas/aside/2-1',
  }
  const table = await render([line], quarantineView, terminal)
  expect(table).toBe(`NODE   ID   BYTES      DOCS   SINCE                      LOG-WRITES
2      1    10728254   3      2026-12-04T10:00:00.000Z   0
    ${line.reason}
    ${line.path}
`)
})

test('the time at which a server failed is shown rather than zones that no server has', async () => {
  const row = {role: 'ps', zone: null, version: '0.2.0', partitions: 1, leaders: 0, cordoned: false}
  const nodes = [
    {...row, id: '1', address: '127.0.0.1:8081', state: 'up', failedAt: null},
    {...row, id: '2', address: '127.0.0.1:8091', state: 'failed', failedAt: '2026-12-04T10:00:00.000Z'},
  ] as NodeRow[]
  expect(await render(nodes, withColumns(nodeView, ['failed-at']), terminal)).toBe(
    `ID   ROLE   ADDRESS          STATE    PARTS   LEADERS   FAILED-AT
1    ps     127.0.0.1:8081   up       1       0         –
2    ps     127.0.0.1:8091   failed   1       0         2026-12-04T10:00:00.000Z
`,
  )
})
