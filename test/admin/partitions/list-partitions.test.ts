import {expect, test} from 'vitest'
import {listPartitions} from '../../../src/admin/topics/partitions/list-partitions.js'
import {partitionLines} from '../../../src/admin/topics/partitions/partition-line.js'
import {spaceId} from '../../../src/entity/ids.js'
import {ContentReading} from '../../../src/meta/reading.js'
import {ClusterFixture, keys} from '../cluster-fixture.js'

/** Both listings: from the records alone, and with the answers of the servers. */
async function listed(change: (cluster: ClusterFixture) => void) {
  const cluster = new ClusterFixture()
  change(cluster)
  const kvs = new Map(cluster.kvs().map((kv) => [kv.key, kv]))
  const {rows} = await listPartitions(new ContentReading(keys, 'etcd', {revision: 90, kvs}))
  return [rows, partitionLines(cluster.snapshot())]
}

test('partitions that a change is making are listed with their space, with and without an answer of the servers', async () => {
  for (const lines of await listed((cluster) => cluster.beginSplit([3, 4, 5]))) {
    const shown = lines.map(({id, db, space, slots, state}) => [id, `${db}/${space}`, slots?.[0] ?? null, state])
    expect(shown).toEqual([
      [1, 'web/img', 0, 'ok'],
      [2, 'web/img', 2_147_483_647, 'ok'],
      [3, 'web/img', null, 'ok'],
      [4, 'web/img', null, 'ok'],
      [5, 'web/img', null, 'ok'],
    ])
  }
})

test('a partition that was removed from its space is not listed while its replicas are being deleted', async () => {
  const replaced = (cluster: ClusterFixture) => {
    cluster.addPartition({id: 7, space_id: 1, db_id: 1} as {id: number}, 1)
    cluster.records.set(keys.removal(spaceId(1)), {space_id: 1, pending: [{partition: 7, nodes: [1, 2, 3]}]})
  }
  for (const lines of await listed(replaced)) expect(lines.map(({id}) => id)).toEqual([1, 2])
})
