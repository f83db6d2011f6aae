import {expect, test} from 'vitest'
import {survivor} from '../../../src/admin/topics/partitions/restore-partition.js'
import {nodeId, partitionId} from '../../../src/entity/ids.js'
import {type ClusterFixture, fixture} from '../cluster-fixture.js'

type Change = (cluster: ClusterFixture) => void

const anywhere = {node: null, isEmpty: false}

function chosen(choice: Parameters<typeof survivor>[2], ...changes: Change[]) {
  const snapshot = fixture(...changes)
  const observed = snapshot.partitions.get(partitionId(1))
  if (observed === undefined) throw new Error('there is partition 1')
  return survivor(snapshot, observed, choice)?.node ?? null
}

const lostMajority: Change = (cluster) => {
  for (const node of [1, 3]) cluster.fail(node)
  cluster.raft(2, 1, {Leader: 0, State: 'StateCandidate'})
}

test('a replica leads alone only if the majority is lost and it is sound', () => {
  expect(chosen(anywhere, lostMajority)).toBe(2)
  const refused = /partition 1 is not lost: node \d has 50 documents/
  expect(() => chosen(anywhere)).toThrow(refused)
  expect(() => chosen({...anywhere, isEmpty: true}, lostMajority)).toThrow(refused)
  expect(() => chosen({...anywhere, node: nodeId(3)}, lostMajority)).toThrow(refused)
  // It can be read until it is closed.
  const deleted: Change = (cluster) => cluster.changeInfo(2, 1, {error: 'its files were deleted'})
  expect(() => chosen(anywhere, lostMajority, deleted)).toThrow(refused)
  const empty: Change = (cluster) => cluster.changeInfo(2, 1, {doc_num: 0})
  expect(chosen(anywhere, lostMajority, empty)).toBeNull()
})

test('replicas with a damaged log count for no majority', () => {
  const damaged: Change = (cluster) => {
    const error = 'data_corrupt:the damaged log of this server has lost log entry 3 of partition 1'
    for (const node of [1, 2, 3]) cluster.raft(node, 1, {Leader: 0, State: 'StateCandidate'})
    for (const node of [1, 3]) cluster.changeInfo(node, 1, {error, doc_num: 0})
  }
  expect(chosen(anywhere, damaged)).toBe(2)
})

test('a partition is not lost while a restart would open its replica', () => {
  const closed: Change = (cluster) => {
    cluster.keepOnly(3, 1)
    cluster.leaveClosed(3, 1)
  }
  expect(() => chosen(anywhere, closed)).toThrow('partition 1 is not lost: node 3 has a replica that a restart opens')
})

test('a replica whose only documents are in its log leads alone, and is not given up for an empty one', () => {
  const inLog: Change = (cluster) => {
    cluster.changeInfo(2, 1, {doc_num: 0})
    cluster.raft(2, 1, {Index: 3, Commit: 2, Applied: 2})
  }
  expect(chosen(anywhere, lostMajority, inLog)).toBe(2)
  expect(() => chosen({...anywhere, isEmpty: true}, lostMajority, inLog)).toThrow(
    'node 2 has 0 documents and further writes in its log',
  )
})

test('a restore that was interrupted after it had changed the record can be repeated', () => {
  const recorded: Change = (cluster) => {
    cluster.editSpace({partitions: [{id: 1, name: '', space_id: 1, db_id: 1, partition_slot: 0, replicas: [2]}]})
    cluster.changeInfo(2, 1, {replica_num: 3})
  }
  expect(chosen(anywhere, lostMajority, recorded)).toBe(2)
})
