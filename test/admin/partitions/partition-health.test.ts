/** The state of partition 1, whether it can be read and written, and its lines in the output. */
import {expect, test} from 'vitest'
import {spaceToExplain} from '../../../src/admin/diagnosis/why/why-space.js'
import {messageText} from '../../../src/admin/messages/message.js'
import type {ClusterSnapshot} from '../../../src/admin/snapshot/cluster-snapshot.js'
import {partitionHealth} from '../../../src/admin/snapshot/states/partition-health.js'
import {diskLines} from '../../../src/admin/topics/partitions/disk-usage.js'
import {chosenPartitions} from '../../../src/admin/topics/partitions/list-sources.js'
import {locate} from '../../../src/admin/topics/partitions/location.js'
import type {PartitionFilter} from '../../../src/admin/topics/partitions/partition-row.js'
import {replicaLines} from '../../../src/admin/topics/partitions/replica-line.js'
import {verificationListing, verificationOf} from '../../../src/admin/topics/partitions/verification.js'
import {dbId, nodeId, partitionId, spaceId} from '../../../src/entity/ids.js'
import {type ClusterFixture, fixture, fromDisk, infoOf, keys} from '../cluster-fixture.js'

type Change = (cluster: ClusterFixture) => void

const observedIn = (snapshot: ClusterSnapshot, id = 1) => {
  const observed = snapshot.partitions.get(partitionId(id))
  if (observed === undefined) throw new Error(`no partition ${id}`)
  return observed
}

const deadLeader: Change = (cluster) => {
  cluster.fail(1)
  cluster.fail(3)
  cluster.raft(2, 1, {Leader: 0, State: 'StateCandidate', Term: 9})
}

test.each<[string, Change, string, string | null, writable: boolean | null, readable: boolean | null]>([
  ['healthy', () => {}, 'ok', null, true, true],
  ['a follower down', (cluster) => cluster.fail(3), 'degraded', 'node 3 is down', true, true],
  ['a follower frozen', (cluster) => cluster.noAnswer(3, 'late'), 'degraded', 'node 3 is not responding', true, true],
  ['the leader frozen', (cluster) => cluster.noAnswer(1, 'late'), 'degraded', 'node 1 is not responding', null, true],
  ['no majority', deadLeader, 'leaderless', 'too few replicas are up: nodes 1, 3 are down', false, true],
  [
    'all down',
    (cluster) => {
      for (const node of [1, 2, 3]) cluster.fail(node)
    },
    'lost',
    'all replicas are down: nodes 1, 2, 3',
    false,
    false,
  ],
  [
    'another leader than recorded',
    (cluster) => cluster.editPartition(1, {leader_name: 2}),
    'mismatch',
    'the recorded leader is node 2, but node 1 leads',
    true,
    true,
  ],
  [
    'records that differ',
    (cluster) => cluster.editPartition(1, {replicas: [1, 2]}),
    'mismatch',
    'replicas differ: space record 1, 2, 3, partition record 1, 2, raft 1, 2, 3',
    true,
    true,
  ],
  [
    'data that is gone',
    (cluster) => cluster.infos.get(3)?.delete(1),
    'mismatch',
    'node 3 should have a replica but does not',
    true,
    true,
  ],
  [
    'no record of its own',
    (cluster) => cluster.records.delete(keys.partition(partitionId(1))),
    'mismatch',
    'its partition record is missing',
    false,
    true,
  ],
  [
    'a record that cannot be read, and a leader',
    (cluster) => cluster.records.set(keys.partition(partitionId(1)), '{'),
    'mismatch',
    'its metadata record cannot be read',
    null,
    true,
  ],
  [
    'no space',
    (cluster) => cluster.records.delete(keys.space(dbId(1), spaceId(1))),
    'orphan',
    'no space lists it',
    false,
    false,
  ],
  [
    'a space that cannot be read',
    (cluster) => cluster.records.set(keys.space(dbId(1), spaceId(1)), '['),
    'unknown',
    'the metadata record of its space cannot be read',
    null,
    null,
  ],
  [
    'no room',
    (cluster) => cluster.editPartition(1, {resourceExhausted: true}),
    'degraded',
    'it refuses writes: its leader, node 1, is out of disk space or memory, or has reached its resource_limit_rate',
    false,
    true,
  ],
  [
    'a mark',
    (cluster) => {
      cluster.editPartition(1, {resourceExhausted: true})
      cluster.changeInfo(1, 1, {marked: true})
    },
    'degraded',
    'it refuses writes: an operator has marked it as exhausted',
    false,
    true,
  ],
  [
    'behind',
    (cluster) => cluster.editPartition(1, {status: {1: 1, 2: 1, 3: 2}}),
    'degraded',
    'node 3 is not ready',
    true,
    true,
  ],
  [
    'a replica that does not open',
    (cluster) => cluster.changeInfo(3, 1, {error: 'corrupt'}),
    'degraded',
    'node 3 cannot serve it: corrupt',
    true,
    true,
  ],
  ['metadata only', (cluster) => cluster.metadataOnly(), 'ok', null, null, null],
  [
    'no leader since a moment ago',
    (cluster) => {
      for (const node of [1, 2, 3]) {
        cluster.raft(node, 1, {Leader: 0, State: 'StateFollower', Replicas: {}})
        cluster.changeInfo(node, 1, {leaderless_ms: 4_000})
      }
    },
    'leaderless',
    'it is electing a leader',
    null,
    true,
  ],
  [
    'no leader for long',
    (cluster) => {
      for (const node of [1, 2, 3]) {
        cluster.raft(node, 1, {Leader: 0, State: 'StateFollower', Replicas: {}})
        cluster.changeInfo(node, 1, {leaderless_ms: 40_000})
      }
    },
    'leaderless',
    'no leader is known',
    false,
    true,
  ],
  [
    'metadata only, and replicas in its record that do not exist',
    (cluster) => {
      cluster.editPartition(1, {replicas: [9]})
      cluster.metadataOnly()
    },
    'mismatch',
    'its leader, node 1, is not in its replica list 9',
    false,
    null,
  ],
  [
    'metadata only, and two of three down',
    (cluster) => {
      cluster.fail(1)
      cluster.fail(3)
      cluster.metadataOnly()
    },
    'leaderless',
    'too few replicas are up: nodes 1, 3 are down',
    false,
    null,
  ],
])('the health of a partition: %s', (_, change, state, reason, writable, readable) => {
  const snapshot = fixture(change)
  const health = partitionHealth(observedIn(snapshot), snapshot)
  const text = health.reason === null ? null : messageText(health.reason)
  expect([health.state, text, health.writable, health.readable]).toEqual([state, reason, writable, readable])
})

test.each<[string, PartitionFilter, number[]]>([
  ['all', {}, [1, 2]],
  ['by node', {nodeId: nodeId(4)}, []],
  ['that a node leads', {nodeId: nodeId(1), role: 'leader'}, [1]],
  ['that a node follows', {nodeId: nodeId(1), role: 'follower'}, [2]],
  ['of a space by its short name', {space: 'img'}, [1, 2]],
  ['of another space', {space: 'web/gone'}, []],
  ['unhealthy ones', {unhealthy: true}, [2]],
  ['by state', {state: 'ok'}, [1]],
])('partitions can be filtered: %s', (_, filter, ids) => {
  const snapshot = fixture((cluster) => cluster.editPartition(2, {status: {3: 2}}))
  expect(chosenPartitions(snapshot, filter).map(({id}) => id)).toEqual(ids)
})

test.each<[string, Change, Record<number, string>]>([
  ['healthy', () => {}, {1: 'ok', 2: 'ok', 3: 'ok'}],
  ['one down', (cluster) => cluster.fail(3), {1: 'ok', 2: 'ok', 3: 'down'}],
  ['one frozen', (cluster) => cluster.noAnswer(3, 'late'), {1: 'ok', 2: 'ok', 3: 'unknown'}],
  ['one missing on its server', (cluster) => cluster.infos.get(3)?.delete(1), {1: 'ok', 2: 'ok', 3: 'missing'}],
  [
    'one that no record lists',
    (cluster) => cluster.putInfo(4, infoOf(1, 4, {leader: 1, members: []})),
    {1: 'ok', 2: 'ok', 3: 'ok', 4: 'doomed'},
  ],
  [
    'one that is being added',
    (cluster) => cluster.beginMove(1, {from: 3, to: 4}),
    {1: 'ok', 2: 'ok', 3: 'ok', 4: 'behind'},
  ],
])('the state of each replica: %s', (_, change, verdicts) => {
  const snapshot = fixture(change)
  const lines = replicaLines(observedIn(snapshot), snapshot)
  expect(Object.fromEntries(lines.map(({node, verdict}) => [node, verdict]))).toEqual(verdicts)
})

test.each<[string, Change, string]>([
  ['equal', () => {}, 'equal'],
  ['different', (cluster) => cluster.changeInfo(3, 1, {max_docid: 48}), 'different'],
  ['one is behind', (cluster) => cluster.raft(3, 1, {Applied: 90}), 'partly'],
  [
    'all at different entries',
    (cluster) => {
      cluster.raft(2, 1, {Applied: 91})
      cluster.raft(3, 1, {Applied: 90})
    },
    'notComparable',
  ],
])('the comparison of replicas: %s', (_, change, verdict) => {
  const row = verificationOf(observedIn(fixture(change)))
  expect(row.verdict).toBe(verdict)
  expect(verificationListing([row], '').warnings).toHaveLength(['equal', 'different'].includes(verdict) ? 0 : 1)
})

test('a verification that compared nothing says so', () => {
  const whole = verificationOf(observedIn(fixture(() => {})))
  const single = {...whole, replicas: whole.replicas.slice(0, 1)}
  for (const rows of [[], [single]])
    expect(String(verificationListing(rows, '').warnings)).toMatch(/^nothing was compared/)
  expect(verificationListing([single, whole], '').warnings).toEqual([])
})

test('the directories on a disk are compared with the records', () => {
  const snapshot = fixture((cluster) => {
    const stray = {id: 77, path: '/data/4/data/77', dataBytes: 10, raftBytes: 3}
    const doomed = {id: 1, path: '/data/4/data/1', dataBytes: 20, raftBytes: 4}
    cluster.disks = [fromDisk('/data/4', {identity: {node: nodeId(4), cluster: 'vearch'}, partitions: [doomed, stray]})]
  })
  expect(diskLines(snapshot, nodeId(4))).toEqual([
    {node: 4, partition: 1, path: '/data/4/data/1', dataBytes: 20, raftBytes: 4, verdict: 'doomed'},
    {node: 4, partition: 77, path: '/data/4/data/77', dataBytes: 10, raftBytes: 3, verdict: 'orphan'},
  ])
  expect(diskLines(snapshot, nodeId(1)).map(({verdict}) => verdict)).toEqual(['ok', 'ok'])
})

test('a document is located by its slot', () => {
  const snapshot = fixture()
  const {slot, partitions} = locate(snapshot, spaceToExplain(snapshot, 'web/img').value, 'doc-1')
  expect(partitions).toEqual([
    slot < 2_147_483_647
      ? {id: 1, range: '', leader: 1, replicas: [1, 2, 3]}
      : {id: 2, range: '', leader: 2, replicas: [1, 2, 3]},
  ])
})

test.each([
  [100, 'ok'],
  [5_000, 'degraded'],
])('a partition with a follower that has looked for its leader for %i ms is %s', (leaderless_ms, state) => {
  const snapshot = fixture((cluster) => {
    cluster.raft(3, 1, {Leader: 0, State: 'StatePreCandidate'})
    cluster.changeInfo(3, 1, {leaderless_ms})
  })
  expect(partitionHealth(observedIn(snapshot), snapshot).state).toBe(state)
})
