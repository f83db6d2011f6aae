/** Commands that show the same fact must show the same value. */
import {expect, test} from 'vitest'
import {diagnose} from '../../src/admin/diagnosis/diagnose.js'
import {healthOf} from '../../src/admin/diagnosis/health/health.js'
import {whyNode} from '../../src/admin/diagnosis/why/why-node.js'
import {whyPartition} from '../../src/admin/diagnosis/why/why-partition.js'
import {messageText} from '../../src/admin/messages/message.js'
import {nodeListing} from '../../src/admin/topics/nodes/list-nodes.js'
import {nodeCard} from '../../src/admin/topics/nodes/node-card.js'
import {partitionListing} from '../../src/admin/topics/partitions/list-partitions.js'
import {partitionLines} from '../../src/admin/topics/partitions/partition-line.js'
import {dbId, nodeId, partitionId, spaceId} from '../../src/entity/ids.js'
import {ClusterFixture, keys} from './cluster-fixture.js'

type Fault = (cluster: ClusterFixture) => unknown

function snapshotWith(...faults: readonly Fault[]) {
  const cluster = new ClusterFixture()
  for (const fault of faults) fault(cluster)
  return cluster.snapshot()
}

const killed =
  (node: number): Fault =>
  (cluster) => [cluster.fail(node), cluster.noAnswer(node, 'unreachable', 'connect ECONNREFUSED')]
const single: Fault = (cluster) => cluster.keepOnly(1, 1)
const unopened: Fault = (cluster) => {
  const {raft_status: _, ...info} = cluster.infos.get(1)?.get(1) ?? expect.fail()
  cluster.putInfo(1, {...info, error: 'data_corrupt: the log is damaged', status: 1})
}

test.each<[string, readonly Fault[], string, number | null]>([
  ['no fault', [], 'ok', 1],
  ['a follower is killed', [killed(3)], 'degraded', 1],
  ['the leader and a follower are killed', [killed(1), killed(2)], 'leaderless', null],
  ['the only server is killed', [single, killed(1)], 'lost', null],
  ['the only server is frozen', [single, (cluster) => cluster.stick(1)], 'unknown', 1],
  ['the only replica cannot be opened', [single, unopened], 'leaderless', null],
  ['the space record is deleted', [({records}) => records.delete(keys.space(dbId(1), spaceId(1)))], 'orphan', 1],
  ['etcd does not answer', [(cluster) => cluster.silenceStore()], 'ok', 1],
])('%s', (_, faults, state, leader) => {
  const snapshot = snapshotWith(...faults)
  const {rows} = partitionListing(snapshot)
  expect(rows[0]).toMatchObject({state, leader})
  expect(partitionLines(snapshot)[0]).toMatchObject({state, leader})
  for (const [counted, count] of Object.entries(healthOf(snapshot).partitions))
    expect(rows.filter((row) => row.state === counted)).toHaveLength(count)
  for (const {id, leaders} of nodeListing(snapshot, {role: 'ps'}).rows) {
    const node = nodeId(Number(id))
    expect(leaders).toBe(rows.filter((row) => row.leader === node).length)
    expect(nodeCard(snapshot, node).node.leaders).toBe(leaders)
    expect(
      whyNode(snapshot, node)
        .because.map(({message}) => messageText(message))
        .join(),
    ).toContain(`leads ${leaders}`)
  }
})

test('the files of a replica are deleted: every command names it, and leads to the same repair', () => {
  const snapshot = snapshotWith((cluster) => cluster.deleteOpenFiles(3, 1))
  const repair = 'vearchctl repair VC137 1'
  expect(diagnose(snapshot, {codes: ['VC137']}).findings[0]?.next).toBe(repair)
  expect(whyPartition(snapshot, partitionId(1)).next).toBe(repair)
  expect(whyNode(snapshot, nodeId(3)).because.map(({next}) => next)).toContain('vearchctl why partition 1')
  expect(nodeCard(snapshot, nodeId(3)).replicas.map(({verdict}) => verdict)).toEqual(['damaged', 'ok'])
})

test('an alias is not called dangling while the record of its space is damaged', () => {
  const snapshot = snapshotWith(({records}) => records.set(keys.space(dbId(1), spaceId(1)), '{'))
  expect(diagnose(snapshot, {codes: ['VC116']}).findings).toEqual([])
})
