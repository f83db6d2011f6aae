import {expect, test} from 'vitest'
import {reverted} from '../../../src/admin/topics/meta/consequences.js'
import {dbId, partitionId, spaceId} from '../../../src/entity/ids.js'
import {type ClusterFixture, fixture, keys} from '../cluster-fixture.js'

const now = fixture()

test('a restore names the spaces and moves that it takes back', () => {
  const then = fixture((cluster) => {
    cluster.records.delete(keys.space(dbId(1), spaceId(1)))
    cluster.editPartition(1, {replicas: [1, 2, 4]})
    cluster.editPartition(2, {replicas: [3, 2, 1]})
  })
  expect([...reverted(now, then)]).toEqual([
    'the file lacks the space img, so after the restore no request reaches its documents',
    'partition 1 is on nodes 1, 2, 3, but the file has it on 1, 2, 4',
  ])
  expect([...reverted(now, now)]).toEqual([])
})

test('after the records were lost, it names the partitions that servers have and the file lacks', () => {
  const lose = (cluster: ClusterFixture) => {
    cluster.records.delete(keys.space(dbId(1), spaceId(1)))
    for (const id of [1, 2]) cluster.records.delete(keys.partition(partitionId(id)))
  }
  const lacked = (id: number) => expect.stringContaining(`a server has partition ${id}, but the file lacks it`)
  expect([...reverted(fixture(lose), fixture(lose))]).toEqual([lacked(1), lacked(2)])
  expect([...reverted(fixture(lose), now)]).toEqual([])
})
