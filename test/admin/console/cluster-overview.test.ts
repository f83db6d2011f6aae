import {expect, test} from 'vitest'
import {confinedSteps} from '../../../src/admin/topics/console/cluster-overview.js'
import {chinese} from '../../../src/chinese/catalogue.js'
import {Scope} from '../../../src/entity/account.js'
import {partitionId} from '../../../src/entity/ids.js'
import {type ClusterFixture, fixture, keys} from '../cluster-fixture.js'
import {clusterOverview} from './whole-overview.js'

const overviewOf = (...changes: readonly ((cluster: ClusterFixture) => void)[]) =>
  clusterOverview(fixture(...changes), {})

test('a healthy cluster has a leader in each partition and no findings', () => {
  const overview = overviewOf()
  expect(overview).toMatchObject({
    cluster: 'vearch',
    health: {word: 'OK', reasons: []},
    spaces: ['web/img'],
    findings: [],
    changes: [],
  })
  expect(overview.nodes.map(({id, state, disk}) => [id, state, disk])).toEqual([
    [1, 'up', 0.4],
    [2, 'up', 0.4],
    [3, 'up', 0.4],
    [4, 'up', 0.4],
  ])
  expect(overview.partitions[0]).toEqual({
    ...{id: 1, space: 0, docs: 50, commit: 100},
    replicas: [
      [1, 'leader'],
      [2, 'follower'],
      [3, 'follower'],
    ],
  })
})

test('a dead server marks its replicas, and its findings come with a command', () => {
  const overview = overviewOf((cluster) => cluster.fail(2))
  expect(overview.nodes.find(({id}) => id === 2)).toMatchObject({state: 'failed', address: '10.0.0.2:8081'})
  expect(overview.partitions[0]).toMatchObject({
    state: 'degraded',
    replicas: [
      [1, 'leader'],
      [2, 'fault'],
      [3, 'follower'],
    ],
  })
  const found = overview.findings.find(({code}) => code === 'VC103')
  expect(found).toMatchObject({severity: 'warning', count: 2, title: 'fewer replicas up than required'})
  expect(found?.examples[0]?.next).toMatch(/^vearchctl /)
})

test('a thousand findings of one kind are one line with examples', () => {
  const overview = overviewOf((cluster) => {
    cluster.addSpace(
      2,
      'large',
      Array.from({length: 1_000}, (_, at) => at + 10),
    )
    cluster.fail(3)
  })
  expect(overview.findings.find(({code}) => code === 'VC103')).toMatchObject({count: 1_002})
  expect(overview.findings.find(({code}) => code === 'VC103')?.examples).toHaveLength(3)
})

test('a replica that lags has its lag, and one that lags too much a mark', () => {
  const lagging = (match: number) =>
    overviewOf((cluster) => {
      const status = cluster.infos.get(1)?.get(1)?.raft_status
      const other = status?.Replicas['2']
      if (status === undefined || other === undefined) throw new Error('no leader')
      cluster.raft(1, 1, {Commit: 20_000, Replicas: {...status.Replicas, 2: {...other, Match: match}}})
    }).partitions[0]?.replicas[1]
  expect(lagging(19_990)).toEqual([2, 'follower', 10])
  expect(lagging(100)).toEqual([2, 'behind', 19_900])
})

test('a replica that moves is a change under way until it has ended', () => {
  const change = {
    ...{id: 1, partition_id: 1, space_id: 1, db_id: 1, add: 4, remove: 2, reason: 'move_replica'},
    ...{state: 'running', step: 'catch_up', waits_for: 'the log', since: 1, began: 1},
  }
  const withChange = (state: string) =>
    overviewOf((cluster) => cluster.records.set(keys.replicaChange(partitionId(1)), {...change, state})).changes
  expect(withChange('running')).toEqual([
    {
      ...{kind: 'replica', partition: 1, space: 'web/img', add: 4, remove: 2, step: 'catch_up', waitsFor: 'the log'},
      command: 'vearchctl partitions show 1',
    },
  ])
  expect(withChange('done')).toEqual([])
})

test('texts are in the language of the reader', () => {
  const {findings, health} = clusterOverview(
    fixture((cluster) => cluster.fail(3)),
    chinese,
  )
  expect(findings[0]?.title).toMatch(/\p{Script=Han}/u)
  expect(findings[0]?.examples[0]?.subject).toBe('分区 1')
  expect(health.reasons[0]).toBe('2 个分区处于降级状态（degraded）：1, 2')
})

test('a confined role sees the faults of its own partitions, and none of the others', () => {
  const seenBy = (place: string) => {
    const snapshot = fixture((cluster) => cluster.fail(2))
    return confinedSteps(snapshot, {}, new Scope([place])).next().value
  }
  expect(seenBy('web/img')).toMatchObject({
    health: {word: 'CRITICAL', reasons: expect.arrayContaining(['1 partition has no leader: 2'])},
    nodes: ['up', 'failed', 'up'].map((state) => ({state, address: null, disk: null})),
    ...{spaces: ['web/img'], docs: 100, findings: [], masters: []},
  })
  const nothing = {spaces: [], partitions: [], nodes: [], docs: null}
  expect(seenBy('web/other')).toMatchObject({health: {word: 'OK', reasons: []}, ...nothing})
})
