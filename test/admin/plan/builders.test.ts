/** The steps of each kind of plan, and the requests that are refused. */
import {describe, expect, test} from 'vitest'
import type {RebalanceMeasure} from '../../../src/admin/diagnosis/placement/balance.js'
import {messageText} from '../../../src/admin/messages/message.js'
import {
  planDecommission,
  planDrain,
  planRecover,
  planReplace,
  planTransferFrom,
} from '../../../src/admin/plan/node-plans.js'
import {type Plan, planStepMessage} from '../../../src/admin/plan/plan.js'
import {planRebalance} from '../../../src/admin/plan/rebalance.js'
import {planAddReplica, planMove, planRemoveReplica, planTransfer} from '../../../src/admin/plan/replica-plans.js'
import type {ClusterSnapshot} from '../../../src/admin/snapshot/cluster-snapshot.js'
import {dbId, nodeId, partitionId, spaceId} from '../../../src/entity/ids.js'
import {CodedError} from '../../../src/errors/coded-error.js'
import {type ClusterFixture, fixture, keys, statsOf} from '../cluster-fixture.js'

type Change = (cluster: ClusterFixture) => void
type Build = (snapshot: ClusterSnapshot) => Plan

const one = partitionId(1)
const n = nodeId

const stepsOf = ({steps}: Plan) => steps.map((step) => messageText(planStepMessage(step)))
const move = (from: number, to: number | null, options = {}): Build => {
  return (snapshot) => planMove(snapshot, one, {from: n(from), to: to === null ? null : n(to)}, options)
}

test.each<[string, Change, Build, string[]]>([
  ['a move', () => {}, move(3, 4), ['move the replica of partition 1 from node 3 to node 4']],
  ['a move to any suitable node', () => {}, move(3, null), ['move the replica of partition 1 from node 3 to node 4']],
  [
    'a new replica',
    () => {},
    (snapshot) => planAddReplica(snapshot, one, null),
    ['add a replica of partition 1 on node 4'],
  ],
  [
    'the removal of a follower',
    () => {},
    (snapshot) => planRemoveReplica(snapshot, one, n(3)),
    ['remove the replica of partition 1 from node 3'],
  ],
  [
    'the removal of the leader',
    () => {},
    (snapshot) => planRemoveReplica(snapshot, one, n(1)),
    ['transfer the leader of partition 1 to node 2', 'remove the replica of partition 1 from node 1'],
  ],
  [
    'a transfer of the leadership',
    () => {},
    (snapshot) => planTransfer(snapshot, one, null),
    ['transfer the leader of partition 1 to node 3'],
  ],
  [
    'a transfer of the leadership beside a cordoned server',
    (cluster) => cluster.records.set(keys.cordon(n(3)), {reason: 'its disk', sinceMs: 1}),
    (snapshot) => planTransfer(snapshot, one, null),
    ['transfer the leader of partition 1 to node 2'],
  ],
  [
    'a transfer of all leaderships of a node',
    () => {},
    (snapshot) => planTransferFrom(snapshot, n(1), {to: n(2), max: null}),
    ['transfer the leader of partition 1 to node 2'],
  ],
  [
    'a drain',
    () => {},
    (snapshot) => planDrain(snapshot, n(1)),
    ['move the replica of partition 1 from node 1 to node 4', 'move the replica of partition 2 from node 1 to node 4'],
  ],
  [
    'a drain that cordons the server first',
    () => {},
    (snapshot) => planDrain(snapshot, n(1), {cordonedAtMs: 1}),
    [
      'cordon node 1, so that it gets no new replicas',
      'move the replica of partition 1 from node 1 to node 4',
      'move the replica of partition 2 from node 1 to node 4',
    ],
  ],
  [
    'a drain of leaderships only',
    () => {},
    (snapshot) => planDrain(snapshot, n(1), {leadersOnly: true}),
    ['transfer the leader of partition 1 to node 3'],
  ],
  [
    'a recovery',
    (cluster) => cluster.fail(3),
    (snapshot) => planRecover(snapshot, n(3)),
    [
      'move the replica of partition 1 from node 3 to node 4',
      'move the replica of partition 2 from node 3 to node 4',
      'delete the failure record of node 3',
    ],
  ],
  [
    'a replacement at the same address',
    (cluster) => {
      cluster.fail(3)
      cluster.addServer(5, {ip: '10.0.0.3'})
    },
    (snapshot) => planReplace(snapshot, n(3), n(5)),
    [
      'move the replica of partition 1 from node 3 to node 5',
      'move the replica of partition 2 from node 3 to node 5',
      'delete the failure record of node 3',
    ],
  ],
])('the steps of a plan for %s', (_, change, build, steps) => {
  const plan = build(fixture(change))
  expect(stepsOf(plan)).toEqual(steps)
  expect(plan.blocked).toEqual([])
})

test('a plan has its preconditions, its inverse steps and the expected result', () => {
  const plan = planMove(fixture(), one, {from: n(3), to: n(4)})
  const snapshot = fixture()
  expect(plan).toMatchObject({
    kind: 'Plan',
    action: 'partitions move 1 --from 3 --to 4',
    cluster: 'vearch',
    revision: 90,
    preconditions: [
      {key: keys.partition(one), modRevision: snapshot.metadata.partitions.get(one)?.modRevision, step: 0},
      {key: keys.space(dbId(1), spaceId(1)), step: 0},
    ],
    inverse: [{do: 'moveReplica', partition: 1, from: 4, to: 3}],
    verify: [{expect: 'replicas', partition: 1, replicas: [1, 2, 4]}],
  })
  expect(JSON.parse(JSON.stringify(plan))).toEqual(plan)
  expect(planMove(fixture(), one, {from: n(3), to: n(4)}).id).toBe(plan.id)
  expect(planMove(fixture(), one, {from: n(2), to: n(4)}).id).not.toBe(plan.id)
})

describe('a plan is refused for', () => {
  const littleRoom: Change = (cluster) => {
    cluster.stats.set(4, statsOf(4, 0.8))
    cluster.changeInfo(1, 1, {size: 150_000_000})
  }
  const noMajority: Change = (cluster) => {
    cluster.fail(3)
    cluster.editListed(1, {replicas: [1, 2, 3]})
  }
  test.each<[string, Change, Build, RegExp, string | null]>([
    ['a target node that is down', (cluster) => cluster.fail(4), move(3, 4), /node 4 is down/, null],
    ['a target node that has a replica already', () => {}, move(3, 2), /already has a replica on node 2/, null],
    ['a source node without a replica', () => {}, move(4, 5), /no replica on node 4/, null],
    [
      'a partition without a leader',
      (cluster) => {
        cluster.fail(1)
        cluster.fail(3)
        cluster.raft(2, 1, {Leader: 0, Replicas: {}})
      },
      move(3, 4),
      /has no leader/,
      null,
    ],
    [
      'a removal that leaves no majority',
      noMajority,
      (snapshot) => planRemoveReplica(snapshot, one, n(2)),
      /only 1 of the remaining replicas .* would be up/,
      '--force=quorum',
    ],
    [
      'a target in another resource pool',
      (cluster) => cluster.edit(keys.server(n(4)), {resource_name: 'gpu'}),
      move(3, 4),
      /cannot be used for its space/,
      '--force=placement',
    ],
    [
      'a target whose disk the replica would fill',
      littleRoom,
      move(3, 4),
      /the disk of node 4 would be over resource_limit_rate/,
      '--force=placement',
    ],
    [
      'a replica that would fill the disk of every target',
      littleRoom,
      move(3, null),
      /no server can take/,
      'disk space',
    ],
    [
      'a target in the same rack as another replica',
      (cluster) => {
        cluster.settings = {...cluster.settings, antiAffinity: 2}
        for (const node of [1, 4]) cluster.edit(keys.server(n(node)), {host_rack: 'r1'})
      },
      move(3, 4),
      /nodes 4 and 1 are both in r1/,
      '--force=anti-affinity',
    ],
    [
      'the removal of the last replica',
      (cluster) => {
        cluster.infos.get(1)?.delete(1)
        cluster.editListed(1, {replicas: [1]})
        cluster.editPartition(1, {replicas: [1]})
        for (const node of [2, 3]) cluster.infos.get(node)?.delete(1)
      },
      (snapshot) => planRemoveReplica(snapshot, one, n(1)),
      /its last replica is on node 1/,
      null,
    ],
    ['the recovery of a node that is alive', () => {}, (snapshot) => planRecover(snapshot, n(3)), /node 3 is up/, null],
    ['an unknown node', () => {}, (snapshot) => planDrain(snapshot, n(99)), /node 99 does not exist/, null],
    [
      'a transfer to a node without a replica',
      () => {},
      (snapshot) => planTransfer(snapshot, one, n(4)),
      /no replica on node 4/,
      null,
    ],
  ])('%s', (_, change, build, reason, force) => {
    const attempt = () => build(fixture(change))
    expect(attempt).toThrow(reason)
    if (force === null) return
    try {
      attempt()
    } catch (thrown) {
      expect(thrown instanceof CodedError && thrown.hint).toContain(force)
    }
  })

  test('a wrong target, unless this rule is forced by its name', () => {
    const snapshot = fixture((cluster) => cluster.edit(keys.server(n(4)), {resource_name: 'gpu'}))
    expect(() => move(3, 4, {force: ['quorum']})(snapshot)).toThrow(/cannot be used/)
    expect(move(3, 4, {force: ['placement']})(snapshot).steps).toEqual([
      {do: 'moveReplica', partition: 1, from: 3, to: 4, force: true},
    ])
  })
})

const withoutMajority: Change = (cluster) => {
  cluster.fail(3)
  cluster.editListed(1, {replicas: [1, 3]})
  cluster.editPartition(1, {replicas: [1, 3]})
  cluster.raft(1, 1, {Leader: 0, Replicas: {}})
  cluster.infos.get(2)?.delete(1)
}

test.each<[string, Change, Build, RegExp[], string[]]>([
  [
    'no suitable target',
    (cluster) => cluster.fail(4),
    (snapshot) => planDrain(snapshot, n(1)),
    [/partition 1: no server can take/, /partition 2: no server can take/],
    [],
  ],
  [
    'no suitable target, so the server is not cordoned either',
    (cluster) => cluster.fail(4),
    (snapshot) => planDrain(snapshot, n(1), {cordonedAtMs: 1}),
    [/partition 1: no server can take/, /partition 2: no server can take/],
    [],
  ],
  [
    'no majority, so the failed server is not forgotten either',
    withoutMajority,
    (snapshot) => planRecover(snapshot, n(3)),
    [/^partition 1: only 1 of its replicas \(nodes 1, 3\) is up/],
    ['move the replica of partition 2 from node 3 to node 4'],
  ],
  [
    'no leader',
    (cluster) => {
      cluster.fail(1)
      cluster.raft(2, 1, {Leader: 0, Replicas: {}})
      cluster.raft(3, 1, {Leader: 0, Replicas: {}})
    },
    (snapshot) => planDecommission(snapshot, n(1)),
    [/partition 1 has no leader/],
    ['move the replica of partition 2 from node 1 to node 4'],
  ],
  [
    'a replica is leaving the server',
    (cluster) => cluster.beginMove(1, {from: 3, to: 4}),
    (snapshot) => planDrain(snapshot, n(3)),
    [/^partition 1: its replicas are being changed/],
    ['move the replica of partition 2 from node 3 to node 4'],
  ],
  [
    'a replica is arriving at the server',
    (cluster) => cluster.beginMove(1, {from: 3, to: 4}),
    (snapshot) => planDecommission(snapshot, n(4)),
    [/^partition 1: its replicas are being changed/],
    [],
  ],
  [
    'a space is being restored',
    (cluster) => {
      cluster.editSpace({version: 1, enabled: false})
      for (const node of [1, 2, 3]) cluster.raft(node, 1, {Leader: 0, Replicas: {}})
      for (const node of [1, 2, 3]) cluster.dropReplica(node, 2)
      cluster.records.delete(keys.partition(partitionId(2)))
    },
    (snapshot) => planDrain(snapshot, n(3)),
    [/^partition 1: it is still being filled/, /^partition 2: it is still being filled/],
    [],
  ],
  [
    'a new partition does not serve yet',
    (cluster) => cluster.beginSplit([3]),
    (snapshot) => planDrain(snapshot, n(3)),
    [/^partition 3: it is still being filled/],
    [1, 2].map((id) => `move the replica of partition ${id} from node 3 to node 4`),
  ],
  [
    'the server leads a new partition that does not serve yet',
    (cluster) => cluster.beginSplit([3]),
    (snapshot) => planDrain(snapshot, n(1), {leadersOnly: true}),
    [/^partition 3: it is still being filled/],
    ['transfer the leader of partition 1 to node 3'],
  ],
])('a plan lists the partitions that cannot be moved, and moves the others: %s', (_, change, build, reasons, moves) => {
  const plan = build(fixture(change))
  const {blocked} = plan
  expect(blocked).toHaveLength(reasons.length)
  for (const [at, reason] of reasons.entries())
    expect(messageText(blocked[at] ?? {id: 'plan.blocked.noLeader', parameters: {}})).toMatch(reason)
  expect(stepsOf(plan)).toEqual(moves)
})

describe('rebalance', () => {
  test('gives a server whose disk is full neither leaders nor replicas', () => {
    const isFull: Change = (cluster) => cluster.stats.set(3, statsOf(3, 0.95)).set(4, statsOf(4, 0.95))
    // Node 1 leads both partitions, and nodes 2 and 3 could take one.
    const snapshot = fixture(isFull, (cluster) => {
      cluster.editPartition(2, {leader_name: 1})
      for (const node of [1, 2, 3])
        cluster.raft(node, 2, {Leader: 1, State: node === 1 ? 'StateLeader' : 'StateFollower'})
    })
    expect(stepsOf(planTransferFrom(snapshot, n(1), {to: null, max: null}))).toEqual([
      'transfer the leader of partition 1 to node 2',
      'transfer the leader of partition 2 to node 2',
    ])
    expect(stepsOf(planRebalance(snapshot, {by: 'leaders'}).plan)).toEqual([
      'transfer the leader of partition 1 to node 2',
    ])
    expect(() => move(3, null)(snapshot)).toThrow('no server can take a replica of partition 1')
  })

  const unbalanced: Change = (cluster) => {
    cluster.addSpace(2, 'more', [3, 4, 5, 6])
    for (const id of [1, 2, 3, 4, 5, 6]) {
      for (const node of [1, 2, 3]) cluster.changeInfo(node, id, {doc_num: id * 100, size: id * 1_000})
    }
  }

  test.each<[RebalanceMeasure]>([['count'], ['docs'], ['bytes']])(
    'by %s moves partitions only to the empty server, and only up to its share',
    (by) => {
      const {plan, pools} = planRebalance(fixture(unbalanced), {by, threshold: 0.05})
      const [pool] = pools
      expect(plan.steps.length).toBeGreaterThan(0)
      expect(pool?.after).toBeLessThan(pool?.before ?? 0)
      const before = pool?.loads.reduce((sum, load) => sum + load.before, 0)
      expect(pool?.loads.reduce((sum, load) => sum + load.after, 0)).toBe(before)
      for (const step of plan.steps) expect(step).toMatchObject({do: 'moveReplica', to: 4})
      const moved = plan.steps.map((step) => ('partition' in step ? step.partition : 0))
      expect(moved.length).toBe(new Set(moved).size)
    },
  )

  test('by leaders transfers only leaderships', () => {
    const snapshot = fixture((cluster) => {
      cluster.addSpace(2, 'more', [3, 4, 5, 6])
      for (const id of [1, 2, 3, 4, 5, 6]) {
        cluster.editPartition(id, {leader_name: 1})
        for (const node of [1, 2, 3]) cluster.raft(node, id, {Leader: 1})
      }
    })
    const {plan, pools} = planRebalance(snapshot, {by: 'leaders'})
    expect(plan.steps.every((step) => step.do === 'transferLeader')).toBe(true)
    // Node 4 has no replica and cannot lead, so the best result is two leaderships for each other node.
    expect(pools[0]?.loads.map(({after}) => after)).toEqual([2, 2, 2, 0])
  })

  test('respects the maximum number of moves, the space and the threshold', () => {
    const snapshot = fixture(unbalanced)
    expect(planRebalance(snapshot, {by: 'count', maxMoves: 1}).plan.steps).toHaveLength(1)
    const ofSpace = planRebalance(snapshot, {by: 'count', space: 'web/img'}).plan.steps
    expect(ofSpace.every((step) => 'partition' in step && step.partition <= 2)).toBe(true)
    expect(planRebalance(snapshot, {by: 'count', threshold: 5}).plan.steps).toEqual([])
    expect(() => planRebalance(snapshot, {by: 'count', maxMoves: 0})).toThrow(/moves/)
  })
})

test('the action of a plan has the flags that make the same plan again', () => {
  const snapshot = fixture(() => {})
  const {plan} = planRebalance(snapshot, {by: 'count', space: 'web/img', maxMoves: 3, threshold: 0.07})
  expect(plan.action).toBe('partitions rebalance --by count --space web/img --max-moves 3 --threshold 7')
  expect(planDecommission(snapshot, n(3), {to: n(4)}).action).toBe('node decommission 3 --to 4')
})
