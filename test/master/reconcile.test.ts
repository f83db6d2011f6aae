import {expect, test} from 'vitest'
import {dbId, nodeId, partitionId, spaceId} from '../../src/entity/ids.js'
import type {Removal} from '../../src/entity/removal.js'
import type {FailServer, Server} from '../../src/entity/server.js'
import type {Space} from '../../src/entity/space.js'
import {type Action, decide, type ObservedState} from '../../src/master/servers/reconcile.js'

const nothing: ObservedState = {
  spaces: [],
  servers: new Map(),
  failServers: new Map(),
  lastSeen: new Map(),
  isSettled: true,
  removals: [],
  claims: [],
}
const server = (node: number): Server => ({
  name: nodeId(node),
  resource_name: 'default',
  rpc_port: 1,
  raft_heartbeat_port: 2,
  raft_replicate_port: 3,
  ip: `10.0.0.${node}`,
  private: false,
  version: null,
})
const alive = (...nodes: number[]) => new Map(nodes.map((node) => [nodeId(node), server(node)]))
const failed = (...nodes: number[]) =>
  new Map(
    nodes.map((node): [Server['name'], FailServer] => [
      nodeId(node),
      {nodeID: nodeId(node), time_stamp: 1, server: server(node)},
    ]),
  )
const space = (id: number, version: number, ...nodes: number[]): Space => ({
  id: spaceId(id),
  name: `s${id}`,
  resource_name: 'default',
  version,
  db_id: dbId(1),
  enabled: version > 1,
  partitions: nodes.map((node, position) => ({
    id: partitionId(id * 10 + position),
    name: '',
    space_id: spaceId(id),
    db_id: dbId(1),
    partition_slot: 0,
    replicas: [nodeId(node)],
    resourceExhausted: false,
  })),
  partition_num: nodes.length,
  replica_num: 1,
  fields: [],
  space_properties: {},
})
const removal = (id: number, ...nodes: number[]): Removal => ({
  space_id: spaceId(id),
  db_id: dbId(1),
  name: 's',
  time_stamp: 1,
  pending: nodes.map((node) => ({partition: partitionId(node), nodes: [nodeId(node)]})),
})
const claim = (id: number, isAlive: boolean) => ({key: `claim${id}`, space: spaceId(id), alive: isAlive})
const actionText = (action: Action) => {
  switch (action.type) {
    case 'markFailed':
      return `${action.node} failed with ${action.server.p_ids} at ${action.server.ip || 'nowhere'}`
    case 'clearFailed':
      return `${action.node} is back`
    case 'removeUnfinished':
      return `remove ${action.space.name}`
    case 'removeClaimed':
      return `remove what ${action.claimKey} is about`
    case 'workOff':
      return `go on with removal ${action.space}`
  }
}

test.each<[string, Partial<ObservedState>, string[]]>([
  ['an empty cluster needs no action', {}, []],
  ['a healthy cluster needs no action', {spaces: [space(1, 2, 1, 2)], servers: alive(1, 2)}, []],
  [
    'a server that has replicas and is not alive is recorded as failed',
    {spaces: [space(1, 2, 1, 2)], servers: alive(1), lastSeen: alive(1, 2)},
    ['2 failed with 11 at 10.0.0.2'],
  ],
  [
    'it is recorded as failed even if it was never seen alive',
    {spaces: [space(1, 2, 1, 1)]},
    ['1 failed with 10,11 at nowhere'],
  ],
  ['it is not recorded as failed before it had time to start', {spaces: [space(1, 2, 1)], isSettled: false}, []],
  ['a server without replicas is not recorded as failed', {lastSeen: alive(1)}, []],
  ['a failure is recorded only once', {spaces: [space(1, 2, 1)], failServers: failed(1)}, []],
  [
    'the failure of a server that is alive again is deleted',
    {spaces: [space(1, 2, 1)], servers: alive(1), failServers: failed(1)},
    ['1 is back'],
  ],
  [
    'the failure is deleted even if the server has no replicas any more',
    {servers: alive(1), failServers: failed(1)},
    ['1 is back'],
  ],
  [
    'a space whose creation is in progress is not changed',
    {spaces: [space(1, 1, 1)], servers: alive(1), claims: [claim(1, true)]},
    [],
  ],
  ['an enabled space of version 1 stays', {spaces: [{...space(1, 1, 1), enabled: true}], servers: alive(1)}, []],
  ['an unfinished space without a claim is removed', {spaces: [space(1, 1, 1)], servers: alive(1)}, ['remove s1']],
  [
    'an unfinished space whose creator has given up is removed',
    {spaces: [space(1, 1, 1)], servers: alive(1), claims: [claim(1, false)]},
    ['remove what claim1 is about'],
  ],
  ['a finished space is never removed', {spaces: [space(1, 2, 1), space(2, 9, 1)], servers: alive(1)}, []],
  ['a removal waits for its node', {removals: [removal(1, 5)], failServers: failed(5)}, []],
  [
    'a node that a removal waits for is recorded as failed, so that an operator can give it up',
    {removals: [removal(1, 5)]},
    ['5 failed with 5 at nowhere'],
  ],
  [
    'a removal continues when its node is back',
    {removals: [removal(1, 5)], servers: alive(5)},
    ['go on with removal 1'],
  ],
  [
    'a removal continues when one of its nodes is back',
    {removals: [removal(1, 5, 6)], servers: alive(6), failServers: failed(5)},
    ['go on with removal 1'],
  ],
  ['a removal that waits for no node is finished', {removals: [removal(1)]}, ['go on with removal 1']],
])('%s', (_, observed, expected) => expect(decide({...nothing, ...observed}).map(actionText)).toEqual(expected))
