import {expect, test} from 'vitest'
import {subjectText} from '../../../src/admin/diagnosis/finding.js'
import {nextAutomaticActions} from '../../../src/admin/plan/blast-radius.js'
import {planDrain, planRecover} from '../../../src/admin/plan/node-plans.js'
import {rehearse} from '../../../src/admin/plan/rehearsal.js'
import {planRemoveReplica} from '../../../src/admin/plan/replica-plans.js'
import {simulatePlan} from '../../../src/admin/plan/simulation.js'
import {dbId, nodeId, partitionId, spaceId} from '../../../src/entity/ids.js'
import {type ClusterFixture, fixture, fromDisk, keys} from '../cluster-fixture.js'

type Change = (cluster: ClusterFixture) => void

test('the rehearsal of a recovery shows the better health and the bytes that are copied', () => {
  const snapshot = fixture((cluster) => cluster.fail(3))
  const rehearsal = rehearse(snapshot, planRecover(snapshot, nodeId(3)))
  expect([rehearsal.before.word, rehearsal.after.word]).toEqual(['DEGRADED', 'OK'])
  expect(rehearsal.cured.map(({code, subject}) => `${code} ${subjectText(subject)}`)).toEqual([
    'VC103 partition 1',
    'VC103 partition 2',
  ])
  expect(rehearsal.caused).toEqual([])
  expect(rehearsal.bytes).toBe(2 * 4_096)
  expect(rehearsal.nodes).toContainEqual({node: 4, before: 0, after: 2})
  expect(rehearsal.partitions).toEqual([1, 2])
})

test('the rehearsal of a harmful plan lists the findings that it causes', () => {
  const snapshot = fixture()
  const rehearsal = rehearse(snapshot, planRemoveReplica(snapshot, partitionId(1), nodeId(3)))
  expect(rehearsal.caused.map(({code, subject}) => `${code} ${subjectText(subject)}`)).toEqual(['VC103 partition 1'])
  expect(rehearsal.thin).toEqual([])
})

test('a rehearsal lists the partitions that have already lost a replica, with the steps that affect them', () => {
  const snapshot = fixture((cluster) => cluster.fail(3))
  const rehearsal = rehearse(snapshot, planDrain(snapshot, nodeId(2)))
  expect(rehearsal.thin).toEqual([
    {step: 0, partition: 1, live: 2, of: 3},
    {step: 1, partition: 2, live: 2, of: 3},
  ])
})

test('a simulation does not change its snapshot', () => {
  const snapshot = fixture()
  const before = JSON.stringify([...snapshot.metadata.spaces], (_, value) =>
    typeof value === 'bigint' ? String(value) : value,
  )
  const after = simulatePlan(snapshot, planDrain(snapshot, nodeId(1)).steps)
  expect(
    JSON.stringify([...snapshot.metadata.spaces], (_, value) => (typeof value === 'bigint' ? String(value) : value)),
  ).toBe(before)
  expect(after.metadata.spaces.get(spaceId(1))?.value.partitions.map(({replicas}) => replicas)).toEqual([
    [4, 2, 3],
    [4, 2, 3],
  ])
  expect(after.partitions.get(partitionId(1))?.raft).toMatchObject({leader: 4, members: [2, 3, 4]})
})

const strayDirectories: Change = (cluster) => {
  const stray = {id: 77, path: '/d/data/77', dataBytes: 5, raftBytes: 0}
  const doomed = {id: 1, path: '/d/data/1', dataBytes: 5, raftBytes: 0}
  cluster.disks = [fromDisk('/d', {identity: {node: nodeId(4), cluster: 'vearch'}, partitions: [doomed, stray]})]
}

test.each<[string, Change, string[]]>([
  ['none in a healthy cluster', () => {}, []],
  [
    'a restarted server deletes one directory, and clean_task another',
    strayDirectories,
    ['server start: wipe 1 at 4', 'clean_task: delete data 77 at 4 (last copy)'],
  ],
  [
    'clean_task deletes a space without a database, and partition records without a space',
    (cluster) => {
      cluster.records.delete(keys.db(dbId(1)))
      cluster.addPartition({id: 7, space_id: 9, db_id: 1} as {id: number}, 1)
      cluster.editPartition(7, {replicas: [1, 2, 3]})
    },
    ['clean_task: delete record 7', 'clean_task: delete space 1'],
  ],
])('the next automatic actions of Vearch: %s', (_, change, expected) => {
  const actions = nextAutomaticActions(fixture(change))
  const texts = actions.map((action) => {
    const of = 'partition' in action ? action.partition : action.space
    const at = 'node' in action ? ` at ${action.node}` : ''
    return `${action.job}: ${action.does} ${of}${at}${'loses' in action && action.loses.isLastCopy ? ' (last copy)' : ''}`
  })
  expect(texts).toEqual(expected)
})
