import {describe, expect, test} from 'vitest'
import type {QuarantineLine} from '../../../src/admin/snapshot/quarantined-copies.js'
import {clearingObjections, clearingPlan} from '../../../src/admin/topics/partitions/quarantine.js'
import {nodeId, partitionId} from '../../../src/entity/ids.js'
import {type ClusterFixture, fixture} from '../cluster-fixture.js'

test('the plan to clear the quarantine says what is deleted, how large and old it is, and why it is there', () => {
  const since = '2026-12-04T10:00:00.000Z'
  const lines = [
    {
      node: nodeId(2),
      partition: partitionId(1),
      bytes: 10_728_254,
      documents: 3,
      logWrites: 0,
      position: null,
      since,
      reason: 'replica change 1 (move_replica) removed the partition from node 2',
      path: '/data/aside/1-1',
    },
    {
      node: nodeId(2),
      partition: null,
      bytes: 512,
      documents: null,
      logWrites: 0,
      position: null,
      since: '2026-12-09T09:30:00.000Z',
      reason: 'segments of a damaged log, which a new one has replaced',
      path: '/data/raft/damaged-1',
    },
  ]
  const plan = clearingPlan(lines, Date.parse('2026-12-09T10:00:00Z'))
  expect(plan.steps.map(({step}) => step)).toEqual([
    'delete 10.7 MB of partition 1 on node 2, in quarantine for 5 days (replica change 1 (move_replica) removed the partition from node 2): /data/aside/1-1',
    'delete 512 bytes of the log of node 2, in quarantine for 30 minutes (segments of a damaged log, which a new one has replaced): /data/raft/damaged-1',
  ])
})

describe('to clear the quarantine is refused', () => {
  const copy = (day: number, documents: number): QuarantineLine => ({
    node: nodeId(4),
    partition: partitionId(1),
    bytes: 10_000,
    documents,
    logWrites: 0,
    position: null,
    since: `2026-07-0${day}T10:00:00.000Z`,
    reason: 'moved',
    path: `/data/aside/1-${day}`,
  })
  const [old, newest, empty] = [copy(1, 40), copy(2, 50), copy(3, 0)]
  const all = [old, newest, empty]
  const lost = (cluster: ClusterFixture) => {
    for (const node of [1, 2, 3]) cluster.fail(node)
  }
  const emptied = (cluster: ClusterFixture) => {
    for (const node of [1, 2, 3]) cluster.changeInfo(node, 1, {doc_num: 0})
  }

  test.each<[string, (cluster: ClusterFixture) => void, readonly QuarantineLine[], boolean]>([
    ['for the newest copy with documents of a lost partition', lost, [newest], true],
    ['for all copies of a partition that has lost its documents', emptied, all, true],
    ['not for an older copy', lost, [old, empty], false],
    ['not while a replica has the documents', () => {}, all, false],
  ])('%s', (_, change, chosen, isRefused) => {
    const objections = clearingObjections(chosen, all, fixture(change))
    expect(objections.map(({guard}) => guard)).toEqual(isRefused ? ['last-copy'] : [])
  })
})
