import {expect, test} from 'vitest'
import {type PartitionFacts, partitionRow, type ReplicaMembership} from '../../../src/admin/partitions/partition-row.js'
import {dbId, nodeId, partitionId, spaceId} from '../../../src/entity/ids.js'
import type {Partition} from '../../../src/entity/partition.js'

const nodes = (...ids: number[]) => ids.map(nodeId)

const record: Partition = {
  id: partitionId(7),
  name: '',
  space_id: spaceId(2),
  db_id: dbId(1),
  partition_slot: 0,
  leader_name: nodeId(1),
  replicas: nodes(1, 2, 3),
  resourceExhausted: false,
}

const healthyMembership: ReplicaMembership = {
  db: 'd',
  space: 's',
  dbId: dbId(1),
  spaceId: spaceId(2),
  replicas: nodes(3, 2, 1),
  slots: [0, 9],
  isServing: true,
}

const healthy: PartitionFacts = {
  id: partitionId(7),
  own: {record, modRevision: 5},
  membership: healthyMembership,
  hasBrokenSpace: false,
  alive: new Set(nodes(1, 2, 3)),
}

const own = (change: Partial<Partition>) => ({own: {record: {...record, ...change}, modRevision: 5}})

test.each<[string, Partial<PartitionFacts>, string, string | null]>([
  ['all alive, in whatever order', {}, 'ok', null],
  ['one replica down', {alive: new Set(nodes(1, 2))}, 'degraded', 'node 3 is down'],
  ['one replica behind', own({status: {1: 1, 2: 2, 3: 1}}), 'degraded', 'node 2 is not ready'],
  ['the leader down', {alive: new Set(nodes(2, 3))}, 'leaderless', 'its leader, node 1, is down'],
  ['no leader yet', own({leader_name: nodeId(0)}), 'leaderless', 'no leader is known'],
  ['no record of its own', {own: null}, 'mismatch', 'its partition record is missing'],
  ['everybody down', {alive: new Set()}, 'lost', 'all replicas are down: nodes 1, 2, 3'],
  [
    'it has no replicas',
    {...own({replicas: []}), membership: {...healthyMembership, replicas: []}},
    'lost',
    'it has no replicas',
  ],
  [
    'a leader from elsewhere',
    {...own({leader_name: nodeId(9)}), alive: new Set(nodes(1, 2, 3, 9))},
    'mismatch',
    'its leader, node 9, is not in its replica list 1, 2, 3',
  ],
  [
    'records that differ',
    own({replicas: nodes(1, 2)}),
    'mismatch',
    'replicas differ: space record 3, 2, 1, partition record 1, 2',
  ],
  ['no space', {membership: null}, 'orphan', 'no space lists it'],
  ['a broken record', {own: {record: null, modRevision: 5}}, 'unknown', 'its metadata record cannot be read'],
  [
    'a broken space',
    {membership: null, hasBrokenSpace: true},
    'unknown',
    'the metadata record of its space cannot be read',
  ],
])('the state of a partition row: %s', (_, change, state, reason) => {
  const row = partitionRow({...healthy, ...change})
  expect([row.state, row.reason]).toEqual([state, reason])
})

test.each<[bigint | undefined, string | null]>([
  [undefined, null],
  [1_633_653_906_105_116_793n, '2021-10-08T00:45:06.105Z'],
  [9_223_372_036_854_775_807n, '2262-04-11T23:47:16.854Z'],
  [10n ** 30n, null],
])(
  'the update time %s is converted to ISO 8601, or to null if it is missing or out of range',
  (update_time, expected) => {
    expect(partitionRow({...healthy, ...own(update_time === undefined ? {} : {update_time})}).updatedAt).toBe(expected)
  },
)
