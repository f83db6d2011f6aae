/** Every repair must remove the finding of its check. The test simulates the repair and runs the check again. */
import {expect, test} from 'vitest'
import {catalogue, checkOf, findingsOf} from '../../../src/admin/diagnosis/diagnose.js'
import {unmet} from '../../../src/admin/plan/progress.js'
import {isRepairable, planRepair, planRepairs} from '../../../src/admin/plan/repair.js'
import {simulatePlan} from '../../../src/admin/plan/simulation.js'
import {dbId, nodeId, partitionId, spaceId} from '../../../src/entity/ids.js'
import type {Space} from '../../../src/entity/space.js'
import {type ClusterFixture, fixture, infoOf, keys} from '../cluster-fixture.js'

type Change = (cluster: ClusterFixture) => void

const spaceKey = keys.space(dbId(1), spaceId(1))
const partitionKey = keys.partition(partitionId(1))

const rows: readonly (readonly [string, string, Change, keysWritten: readonly string[]])[] = [
  [
    'a recorded leader that is not the raft leader',
    'VC102',
    (cluster) => cluster.editPartition(1, {leader_name: 3}),
    [partitionKey],
  ],
  ['a replica down', 'VC103', (cluster) => cluster.fail(3), []],
  ['a replica that differs from the others', 'VC120', (cluster) => cluster.changeInfo(3, 1, {doc_num: 49}), []],
  [
    'a missing replica',
    'VC103',
    (cluster) => {
      cluster.editSpace({replica_num: 4})
    },
    [],
  ],
  [
    'records that are older than the raft members',
    'VC104',
    (cluster) => {
      for (const node of [1, 2, 4]) cluster.putInfo(node, infoOf(1, node, {leader: 1, members: [1, 2, 4]}))
      cluster.infos.get(3)?.delete(1)
    },
    [partitionKey, spaceKey],
  ],
  [
    'a record with older fields than a server has',
    'VC195',
    (cluster) => {
      const field_changes = {version: 1, added: {}, dropped_vectors: {}}
      cluster.otherSpaces.set(1, [
        {space: {...(cluster.records.get(spaceKey) as Space), field_changes}, partitionIds: []},
      ])
    },
    [spaceKey],
  ],
  ['a missing partition record', 'VC105', (cluster) => cluster.records.delete(partitionKey), [partitionKey]],
  [
    'a partition record without a space',
    'VC106',
    (cluster) =>
      cluster.records.set(keys.partition(partitionId(7)), {
        id: 7,
        space_id: 8,
        db_id: 1,
        replicas: [1],
        partition_slot: 0,
      }),
    [keys.partition(partitionId(7))],
  ],
  ['a missing database record', 'VC107', (cluster) => cluster.records.delete(keys.db(dbId(1))), [keys.db(dbId(1))]],
  [
    'a database with two names',
    'VC108',
    (cluster) => cluster.records.set(keys.dbName(dbId(1)), 'net'),
    [keys.dbName(dbId(1))],
  ],
  [
    'a database name without a database',
    'VC108',
    (cluster) => cluster.records.set(keys.dbId('old'), '8'),
    [keys.dbId('old')],
  ],
  ['a failure record of a server without replicas', 'VC111', (cluster) => cluster.fail(4), []],
  [
    'a sequence that is lower than an existing id',
    'VC114',
    (cluster) => cluster.records.set(keys.sequence('partition'), '1'),
    [keys.sequence('partition')],
  ],
  [
    'a lock without a lease',
    'VC115',
    (cluster) => cluster.records.set(`${keys.lock('x')}/0`, ''),
    [`${keys.lock('x')}/0`],
  ],
  [
    'an alias of a space that does not exist',
    'VC116',
    (cluster) => cluster.edit(keys.alias('pictures'), {space_name: 'gone'}),
    [keys.alias('pictures')],
  ],
  ['a replica whose files are damaged', 'VC137', (cluster) => damage(cluster, 3), []],
  [
    'the only replica, whose files were deleted',
    'VC137',
    (cluster) => {
      cluster.keepOnly(1, 1)
      cluster.deleteOpenFiles(1, 1)
    },
    [],
  ],
]

function damage(cluster: ClusterFixture, node: number): void {
  cluster.changeInfo(node, 1, {error: 'data_corrupt: /data/1 contains no usable state', color: 'red'})
}

test.each(rows)('the repair of %s removes the finding %s', (_, code, change, written) => {
  const snapshot = fixture(change)
  expect(findingsOf(checkOf(code), snapshot).length).toBeGreaterThan(0)
  const plan = planRepair(snapshot, code, null)
  expect(plan.blocked).toEqual([])
  const after = simulatePlan(snapshot, plan.steps)
  expect(findingsOf(checkOf(code), after)).toEqual([])
  expect(unmet(plan, after)).toEqual([])
  expect(unmet(plan, snapshot).length).toBeGreaterThan(0)
  expect(plan.steps.flatMap((step) => (step.do === 'writeRecord' ? [step.key] : []))).toEqual(written)
})

test('two repairs of the same record do not undo each other', () => {
  const snapshot = fixture((cluster) => {
    for (const [id, leader] of [
      [1, 1],
      [2, 2],
    ] as const) {
      for (const node of [1, 2, 4]) cluster.putInfo(node, infoOf(id, node, {leader, members: [1, 2, 4]}))
      cluster.infos.get(3)?.delete(id)
    }
  })
  const plan = planRepair(snapshot, 'VC104', null)
  expect(plan.steps.filter((step) => step.do === 'writeRecord' && step.key === spaceKey)).toHaveLength(1)
  expect(findingsOf(checkOf('VC104'), simulatePlan(snapshot, plan.steps))).toEqual([])
})

test('every repairable check has a test in this file', () => {
  const repairable = catalogue.map(({code}) => code).filter(isRepairable)
  expect(new Set(rows.map(([, code]) => code))).toEqual(new Set(repairable))
})

test('a repaired record keeps its unknown fields and its exact integers', () => {
  const snapshot = fixture((cluster) =>
    cluster.editPartition(1, {leader_name: 3, of_a_later_release: {a: 1}, update_time: 1_785_585_540_000_000_001n}),
  )
  const [step] = planRepair(snapshot, 'VC102', '1').steps
  const after = step?.do === 'writeRecord' ? (step.after ?? '') : ''
  expect(after).toContain('"of_a_later_release":{"a":1}')
  expect(after).toContain('"update_time":1785585540000000001')
  expect(after).toContain('"leader_name":1')
})

test.each<[string, Change, string, string | null, RegExp]>([
  [
    'a check without an automatic repair',
    (cluster) => cluster.clocks.set(3, -3_600_000),
    'VC127',
    null,
    /cannot be repaired automatically/,
  ],
  [
    'three replicas that all differ',
    (cluster) => {
      for (const node of [2, 3]) cluster.changeInfo(node, 1, {doc_num: node})
    },
    'VC120',
    null,
    /no majority of its replicas agrees/,
  ],
  ['nothing to repair', () => {}, 'VC102', null, /has no finding/],
  ['another subject', (cluster) => cluster.editPartition(1, {leader_name: 3}), 'VC102', '2', /has no finding for 2/],
  [
    'no leader that answers',
    (cluster) => {
      cluster.records.delete(partitionKey)
      for (const node of [1, 2, 3]) cluster.noAnswer(node, 'late')
    },
    'VC105',
    null,
    /no leader responded/,
  ],
  [
    'a leftover record of a partition with documents',
    (cluster) => cluster.records.delete(spaceKey),
    'VC106',
    null,
    /has 50 documents/,
  ],
  [
    'the last intact replica',
    (cluster) => {
      for (const node of [1, 2]) cluster.fail(node)
      damage(cluster, 3)
    },
    'VC137',
    null,
    /no other replica is intact, so this may be the last copy/,
  ],
  [
    'the only replica, which is damaged',
    (cluster) => {
      cluster.keepOnly(3, 1)
      damage(cluster, 3)
    },
    'VC137',
    null,
    /no other replica is intact/,
  ],
  [
    'two damaged replicas of three, which leave no leader',
    (cluster) => {
      for (const node of [1, 2, 3]) cluster.putInfo(node, infoOf(1, node, {leader: 0, members: []}))
      for (const node of [2, 3]) damage(cluster, node)
    },
    'VC137',
    null,
    /too few intact replicas to elect a leader/,
  ],
  ['an unknown check code', () => {}, 'VC7', null, /check VC7 does not exist/],
])('a repair is refused for %s', (_, change, code, subject, reason) => {
  expect(() => planRepair(fixture(change), code, subject)).toThrow(reason)
})

test('a damaged replica is removed and added again on the same node, after its leadership is transferred', () => {
  const plan = planRepair(
    fixture((cluster) => damage(cluster, 1)),
    'VC137',
    '1',
  )
  expect(plan.steps.map((step) => step.do)).toEqual(['transferLeader', 'removeReplica', 'addReplica'])
  expect(plan.steps.slice(1)).toMatchObject([{node: 1}, {node: 1}])
})

test.each([1, 3])('a replica that cannot be added again is not removed (node %i)', (node) => {
  const snapshot = fixture((cluster) => {
    damage(cluster, node)
    cluster.records.set(keys.cordon(nodeId(node)), {reason: 'its disk', sinceMs: 1})
  })
  const {steps, blocked} = planRepairs(snapshot, findingsOf(checkOf('VC137'), snapshot), {action: 'repair'})
  expect([steps, blocked.length]).toEqual([[], 1])
})

test('two damaged replicas of one partition are rebuilt once each', () => {
  const snapshot = fixture((cluster) => {
    for (const node of [2, 3]) damage(cluster, node)
  })
  expect(planRepair(snapshot, 'VC137', null).steps).toMatchObject([{node: 2}, {node: 2}, {node: 3}, {node: 3}])
})

test('the removal of a lock cannot be undone', () => {
  const plan = planRepair(
    fixture((cluster) => cluster.records.set(`${keys.lock('x')}/0`, '')),
    'VC115',
    null,
  )
  expect(plan.inverse).toEqual([null])
})

test('the repair of a record can be undone', () => {
  const plan = planRepair(
    fixture((cluster) => cluster.editPartition(1, {leader_name: 3})),
    'VC102',
    'partition 1',
  )
  const [step] = plan.steps
  expect(plan.inverse).toEqual([step?.do === 'writeRecord' ? {...step, before: step.after, after: step.before} : null])
})

test('the failure record of a node is removed by its node id', () => {
  const plan = planRepair(
    fixture((cluster) => cluster.fail(4)),
    'VC111',
    'node 4',
  )
  expect(plan.steps).toEqual([{do: 'forgetNode', node: nodeId(4)}])
})

test('two dead replicas of a partition go to different servers, although one of them is much emptier', () => {
  const snapshot = fixture((cluster) => {
    for (const node of [5, 6, 7]) cluster.addServer(node)
    const members = [1, 2, 3, 4, 5]
    cluster.editSpace({replica_num: 5})
    cluster.editListed(1, {replicas: members})
    cluster.editPartition(1, {replicas: members})
    for (const node of members) cluster.putInfo(node, infoOf(1, node, {leader: 1, members}))
    cluster.editListed(2, {replicas: [1, 2, 7]})
    for (const node of [4, 5]) cluster.fail(node)
  })
  const {steps, blocked} = planRepair(snapshot, 'VC103', 'partition 1')
  expect([blocked, steps]).toMatchObject([[], [{to: 6}, {to: 7}]])
})
