import {expect, test} from 'vitest'
import {routerReportIn} from '../../../src/admin/snapshot/reports.js'

test('only entries with a node id count as servers that a router does not reach', () => {
  const refused = {node_id: 2, error: 'connection refused', late: false}
  const {unreached} = routerReportIn({unreached: [null, 7, {error: 'no id'}, refused, {node_id: 3}]})
  expect(unreached).toEqual([refused, {node_id: 3, error: '', late: false}])
})
