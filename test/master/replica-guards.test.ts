import {describe, expect, it} from 'vitest'
import {dbId, type NodeId, nodeId, partitionId, spaceId} from '../../src/entity/ids.js'
import type {ReplicaChange} from '../../src/entity/replica-change.js'
import type {Server} from '../../src/entity/server.js'
import type {Holding} from '../../src/master/replicas/observe-group.js'
import {changeFault, type ObservedReplicas, type WantedChange} from '../../src/master/replicas/replica-guards.js'
import {isRecorded, withReplicas} from '../../src/master/replicas/space-replicas.js'
import {placeOne} from '../../src/master/spaces/placement.js'
import {testSpace} from '../ps/fixtures.js'

const n = nodeId
const ids = (...nodes: number[]) => nodes.map(nodeId)

function server(node: number, fields: Partial<Server> = {}): [NodeId, Server] {
  const ports = {rpc_port: 1, raft_heartbeat_port: 2, raft_replicate_port: 3}
  const plain = {name: n(node), resource_name: 'default', ...ports, ip: `10.0.0.${node}`, private: false, version: null}
  return [n(node), {...plain, ...fields}]
}

const running: ReplicaChange = {
  id: 1,
  partition_id: partitionId(1),
  space_id: spaceId(1),
  db_id: dbId(1),
  add: n(4),
  reason: 'move_replica',
  state: 'running',
  step: 'catch_up',
  waits_for: '',
  since: 0,
  began: 0,
}

const usual: ObservedReplicas = {
  voters: ids(1, 2, 3),
  servers: new Map([1, 2, 3, 4].map((node) => server(node))),
  holdings: new Map<NodeId, Holding>([1, 2, 3].map((node) => [n(node), 'sound'])),
  known: null,
  labelOf: () => '',
  pool: {resourceName: 'default', dbServers: [], cordoned: new Set()},
}
const cordoned = (...nodes: number[]): Partial<ObservedReplicas> => ({
  pool: {...usual.pool, cordoned: new Set(ids(...nodes))},
})
const unreachable = (...nodes: number[]): Partial<ObservedReplicas> => ({
  holdings: new Map<NodeId, Holding>(
    [1, 2, 3].filter((node) => !nodes.includes(node)).map((node) => [n(node), 'sound']),
  ),
})

describe('whether a change is refused:', () => {
  const rows: readonly [string, Omit<WantedChange, 'partition'>, Partial<ObservedReplicas>, string | null, RegExp?][] =
    [
      ['not when all is well', {add: n(4), remove: n(3)}, {}, null],
      ['while another one is in progress', {add: n(4)}, {known: running}, 'GUARD_FAILED', /replica_changes\/1/],
      ['not when the last one has ended', {add: n(4)}, {known: {...running, state: 'done'}}, null],
      ['without a leader', {add: n(4)}, {voters: null}, 'PARTITION_NO_LEADER'],
      ['if the new node is already a member', {add: n(3)}, {}, 'PARAM_ERROR', /already has a replica on node:\[3\]/],
      ['if the node to remove is not a member', {remove: n(4)}, {}, 'PARAM_ERROR', /no replica on node:\[4\]/],
      ['if the new node is not alive', {add: n(9)}, {}, 'PARTITION_SERVER_NOT_EXIST'],
      ['if it removes the last replica', {remove: n(1)}, {voters: ids(1)}, 'GUARD_FAILED', /last replica/],
      ['not if it moves the last replica', {remove: n(1), add: n(4)}, {voters: ids(1)}, null],
      [
        'if it would leave no majority that answers',
        {remove: n(1)},
        unreachable(2),
        'GUARD_FAILED',
        /nodes \[2\] do not respond/,
      ],
      ['not if it removes the node that does not answer', {remove: n(2)}, unreachable(2), null],
      ['not if the remaining members have a majority that answers', {remove: n(2), add: n(4)}, unreachable(2), null],
      ['if no other member answers', {add: n(4)}, unreachable(2, 3), 'GUARD_FAILED', /\[2,3\] do not respond/],
      [
        'if the new node is in another pool',
        {add: n(4)},
        {pool: {resourceName: 'gpu', dbServers: [], cordoned: new Set()}},
        'GUARD_FAILED',
        /does not accept replicas of this space/,
      ],
      [
        'if the new node is cordoned',
        {add: n(4)},
        cordoned(4),
        'GUARD_FAILED',
        /does not accept replicas of this space .*cordon/,
      ],
      ['not if the new node is cordoned, with force', {add: n(4), force: true}, cordoned(4), null],
      ['not if only remaining members are cordoned', {remove: n(2)}, cordoned(1, 3), null],
      [
        'if two replicas would share a rack',
        {add: n(4)},
        {labelOf: (node) => (node > 2 ? 'rack1' : '')},
        'GUARD_FAILED',
        /has the same host, rack or zone .*rack1/,
      ],
      ['not if two replicas would share a rack, with force', {add: n(4), force: true}, {labelOf: () => 'rack1'}, null],
      [
        'not if the replica in the shared rack is the one that is removed',
        {add: n(4), remove: n(3)},
        {labelOf: (node) => (node > 2 ? 'rack1' : '')},
        null,
      ],
      [
        'if it would leave no majority, even with force',
        {remove: n(1), force: true},
        unreachable(2),
        'GUARD_FAILED',
        /no.*majority|majority/,
      ],
    ]
  it.each(rows)('%s', (_, wanted, observed, errorName, detail) => {
    const fault = changeFault({partition: partitionId(1), ...wanted}, {...usual, ...observed})
    expect(fault?.errorName ?? null).toBe(errorName)
    if (detail !== undefined) expect(fault?.detail).toMatch(detail)
    if (fault !== null) expect(fault.outcome).toBe('rejected')
  })
})

describe('an additional replica is placed', () => {
  const servers = [1, 2, 3, 4, 5].map((node) => server(node)[1])
  const request = {
    resourceName: 'default',
    dbServers: [],
    cordoned: new Set<NodeId>(),
    holders: ids(1, 2),
    labelOf: () => '',
  }
  const load = new Map([
    [n(3), 4],
    [n(4), 1],
    [n(5), 1],
  ])
  it('on the server with the fewest replicas', () => {
    expect(placeOne(servers, load, request)).toBe(4)
  })
  it('on no rack that already has one', () => {
    expect(placeOne(servers, load, {...request, labelOf: (node) => (node === 1 || node === 4 ? 'a' : '')})).toBe(5)
  })
  it('on the rack of the replica that it replaces', () => {
    const labelOf = (node: NodeId) => (node === 1 || node === 4 ? 'a' : '')
    expect(placeOne(servers, load, {...request, leaves: n(1), labelOf})).toBe(4)
  })
  it('on no cordoned server', () => {
    expect(placeOne(servers, load, {...request, cordoned: new Set(ids(4))})).toBe(5)
  })
  it('nowhere if every server has one', () => {
    expect(placeOne(servers, load, {...request, holders: ids(1, 2, 3, 4, 5)})).toBeNull()
  })
})

describe('the record of a space after a change of members', () => {
  const [partition] = testSpace().partitions
  if (partition === undefined) throw new Error('no partition')
  const space = {
    ...testSpace(),
    replica_num: 2,
    partitions: [
      {...partition, replicas: ids(2, 1)},
      {...partition, id: partitionId(2), replicas: ids(1, 2, 3)},
    ],
  }
  it('keeps the order of the remaining members', () => {
    const after = withReplicas(space, running, ids(1, 2, 4))
    expect(after.partitions.map(({replicas}) => replicas)).toEqual([ids(2, 1, 4), ids(1, 2, 3)])
    expect(after.replica_num).toBe(2)
  })
  it('has the number of replicas that all partitions have reached', () => {
    const change = {...running, replica_num: 3}
    expect(withReplicas(space, change, ids(1, 2, 4)).replica_num).toBe(3)
    expect(withReplicas(space, change, ids(1, 2)).replica_num).toBe(2)
    expect(isRecorded(space, change, ids(1, 2))).toBe(true)
    expect(isRecorded(space, change, ids(1, 2, 4))).toBe(false)
  })
})
