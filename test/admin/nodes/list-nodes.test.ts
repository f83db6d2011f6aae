import {expect, test} from 'vitest'
import {type NodeRow, stateByPort} from '../../../src/admin/nodes/list-nodes.js'
import type {PortState} from '../../../src/env/net/port-state.js'

test.each<[string, Pick<NodeRow, 'role' | 'state'>, PortState, NodeRow['state']]>([
  ['a killed router whose lease is still valid', {role: 'router', state: 'up'}, 'closed', 'failed'],
  ['a killed router whose lease has ended', {role: 'router', state: 'known'}, 'closed', 'failed'],
  ['a killed master', {role: 'master', state: 'known'}, 'closed', 'failed'],
  ['a master that runs', {role: 'master', state: 'known'}, 'open', 'up'],
  ['a frozen server whose lease has ended', {role: 'ps', state: 'failed'}, 'open', 'frozen'],
  ['a server that was stopped and holds nothing', {role: 'ps', state: 'known'}, 'closed', 'known'],
  ['a server that this machine cannot reach', {role: 'ps', state: 'up'}, 'silent', 'up'],
])('%s', (_, row, port, state) => {
  expect(stateByPort(row, port)).toBe(state)
})
