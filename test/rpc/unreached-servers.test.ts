import {expect, test} from 'vitest'
import {nodeId} from '../../src/entity/ids.js'
import type {LiveView} from '../../src/meta/live-view.js'
import {ReplicaChoice} from '../../src/router/replica-choice.js'
import {timedOut} from '../../src/rpc/link.js'
import {unreachedServers} from '../../src/rpc/unreached-servers.js'
import {testEnv} from '../ps/fixtures.js'

test.each([
  ['was sent', 'unknown', true],
  ['found no connection', 'rejected', false],
] as const)('a ping that %s and timed out counts once a request has failed too', async (_, outcome, late) => {
  const node = nodeId(1)
  const view = {servers: new Map([[node, {name: node, ip: '127.0.0.1', rpc_port: 1}]])} as LiveView
  const rpc = {call: () => Promise.reject(timedOut('ping', 500, outcome))}
  const replicas = new ReplicaChoice(view, testEnv.clock, {raftConsistent: false, hostZone: ''})
  expect(await unreachedServers(view, rpc, replicas)).toEqual([])
  replicas.markFaulty(node)
  expect(await unreachedServers(view, rpc, replicas)).toMatchObject([{node_id: node, late}])
})
