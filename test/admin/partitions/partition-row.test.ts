import {expect, test} from 'vitest'
import {partitionListing} from '../../../src/admin/topics/partitions/list-partitions.js'
import {dbId, nodeId, partitionId, spaceId} from '../../../src/entity/ids.js'
import {ClusterFixture, keys} from '../cluster-fixture.js'

type Change = (cluster: ClusterFixture) => unknown

/** Partition 1 according to the records alone. */
function rowAfter(...changes: readonly Change[]) {
  const cluster = new ClusterFixture()
  cluster.metadataOnly()
  for (const change of changes) change(cluster)
  return partitionListing(cluster.snapshot()).rows[0]
}

const own =
  (fields: Record<string, unknown>): Change =>
  (cluster) =>
    cluster.editPartition(1, fields)
const placed =
  (...replicas: number[]): Change =>
  (cluster) =>
    cluster.editListed(1, {replicas})
const down =
  (node: number): Change =>
  (cluster) =>
    cluster.fail(node)
const without =
  (key: string): Change =>
  (cluster) =>
    cluster.records.delete(key)
const broken =
  (key: string): Change =>
  (cluster) =>
    cluster.records.set(key, '{')
const [ownKey, spaceKey] = [keys.partition(partitionId(1)), keys.space(dbId(1), spaceId(1))]

test.each<[string, readonly Change[], string, string | null]>([
  ['all alive, in whatever order', [placed(3, 2, 1)], 'ok', null],
  ['a server with a lease whose record is broken', [broken(keys.server(nodeId(3)))], 'ok', null],
  ['one replica down', [down(3)], 'degraded', 'node 3 is down'],
  ['one replica behind', [own({status: {1: 1, 2: 2, 3: 1}})], 'degraded', 'node 2 is not ready'],
  ['the leader down', [down(1)], 'leaderless', 'its leader, node 1, is down'],
  ['no leader yet', [own({leader_name: 0})], 'leaderless', 'no leader is known'],
  ['no record of its own', [without(ownKey)], 'mismatch', 'its partition record is missing'],
  ['everybody down', [1, 2, 3].map(down), 'lost', 'all replicas are down: nodes 1, 2, 3'],
  ['it has no replicas', [own({replicas: []}), placed()], 'lost', 'it has no replicas'],
  [
    'a leader from elsewhere',
    [own({leader_name: 4})],
    'mismatch',
    'its leader, node 4, is not in its replica list 1, 2, 3',
  ],
  [
    'records that differ',
    [own({replicas: [1, 2]})],
    'mismatch',
    'replicas differ: space record 1, 2, 3, partition record 1, 2',
  ],
  ['no space', [without(spaceKey)], 'orphan', 'no space lists it'],
  ['a broken record', [broken(ownKey)], 'unknown', 'its metadata record cannot be read'],
  ['a broken space', [broken(spaceKey)], 'unknown', 'the metadata record of its space cannot be read'],
])('the state of a partition row: %s', (_, changes, state, reason) => {
  expect(rowAfter(...changes)).toMatchObject({state, reason})
})

test.each<[bigint | undefined, string | null]>([
  [undefined, null],
  [1_633_653_906_105_116_793n, '2021-10-08T00:45:06.105Z'],
  [9_223_372_036_854_775_807n, '2262-04-11T23:47:16.854Z'],
  [10n ** 30n, null],
])(
  'the update time %s is converted to ISO 8601, or to null if it is missing or out of range',
  (update_time, expected) => {
    expect(rowAfter(own({update_time}))?.updatedAt).toBe(expected)
  },
)
