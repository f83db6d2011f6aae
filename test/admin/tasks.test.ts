import {expect, test} from 'vitest'
import {healthOf} from '../../src/admin/diagnosis/health/health.js'
import {replicaLines} from '../../src/admin/topics/partitions/replica-line.js'
import {clusterProcesses} from '../../src/admin/topics/restart/cluster-processes.js'
import {nextMove, objectionsToStop} from '../../src/admin/topics/restart/restart-move.js'
import {listTasks} from '../../src/admin/topics/tasks/list-tasks.js'
import {nodeId} from '../../src/entity/ids.js'
import type {RaftStatus} from '../../src/entity/report.js'
import type {RollingRestart} from '../../src/entity/routine.js'
import {ClusterFixture, keys} from './cluster-fixture.js'

test('an index is listed while a replica builds it', () => {
  const cluster = new ClusterFixture()
  expect(listTasks(cluster.snapshot())).toEqual([])
  cluster.changeInfo(1, 1, {index_build_state: {v: 'READY'}})
  cluster.changeInfo(3, 1, {index_build_state: {v: 'BUILDING'}})
  expect(listTasks(cluster.snapshot())).toMatchObject([
    {id: expect.stringMatching(/^index:\w+\/\w+\/v$/), progress: {done: 1, unit: 'replicas'}},
  ])
})

test('a replica that has not begun to build an index is not counted as done', () => {
  const cluster = new ClusterFixture()
  const fields = [{name: 'v', type: 'vector', dimension: 2, index: {name: 'gamma', type: 'HNSW'}}]
  for (const [key, record] of cluster.records)
    if (keys.parse(key).kind === 'space') cluster.records.set(key, {...(record as object), fields})
  cluster.changeInfo(1, 1, {index_status: 0})
  cluster.changeInfo(3, 1, {index_build_state: {gamma: 'BUILDING'}})
  const snapshot = cluster.snapshot()
  const [lines] = [...snapshot.partitions.values()].map((observed) => replicaLines(observed, snapshot))
  expect(lines?.map(({index}) => index.gamma)).toEqual(['UNINDEXED', 'READY', 'BUILDING'])
  const [{progress = null} = {}] = listTasks(snapshot)
  expect(progress?.done).toBe((progress?.of ?? 0) - 2)
})

test('a change of partitions names those that have no leader', () => {
  const cluster = new ClusterFixture()
  cluster.beginSplit([11, 12])
  expect(listTasks(cluster.snapshot())).toMatchObject([{kind: 'split', waitsFor: null}])
  for (const node of [1, 2, 3]) cluster.raft(node, 12, {Leader: 0, State: 'StateCandidate'})
  expect(listTasks(cluster.snapshot())).toMatchObject([{kind: 'split', waitsFor: 'a leader of partition 12'}])
})

test('a backup whose master has died is not listed', () => {
  const cluster = new ClusterFixture()
  cluster.records.set(keys.backupTask('backup', 'web', 'img'), {status: 'running', claim: keys.lock('backup/1-1')})
  expect(listTasks(cluster.snapshot())).toEqual([])
})

test('servers of one process are restarted together, and a process in the foreground is not known to return', () => {
  const cluster = new ClusterFixture()
  const starts = [
    {instance: 'a', command: 'node start ps --ps 2 --detach'},
    {instance: 'a', command: 'node start ps --ps 2 --detach'},
    {instance: 'b', command: 'node start ps'},
    {instance: 'c', command: 'node start ps', unit: 'vearch@ps.service'},
  ]
  for (const [at, start] of starts.entries())
    cluster.records.set(keys.startedServer(nodeId(at + 1)), {ip: '', rpc_port: 1, data: [], sinceMs: 0, ...start})
  const servers = clusterProcesses(cluster.snapshot()).filter(({roles}) => roles.includes('ps'))
  expect(Object.fromEntries(servers.map(({name, returns}) => [name, returns]))).toEqual({
    'node 1, node 2': true,
    'node 3': false,
    'node 4': true,
  })
})

test.each([
  ['1', false],
  ['2', true],
  ['auto', true],
])('whether a process of --processes %s returns after a restart: %s', (count, returns) => {
  const cluster = new ClusterFixture()
  const start = {ip: '', rpc_port: 1, data: [], sinceMs: 0, command: `node start ps --processes ${count}`}
  cluster.records.set(keys.startedServer(nodeId(1)), start)
  expect(clusterProcesses(cluster.snapshot()).find(({name}) => name === 'node 1')).toMatchObject({returns})
})

test('an upgrade asks the next process when the last is back with its version, and the cluster is healthy', () => {
  const cluster = new ClusterFixture()
  const runs = (node: number, instance: string, version: string, command = 'node start ps --detach') => {
    const start = {ip: '', rpc_port: 1, data: [], sinceMs: 0, instance, version, command}
    cluster.records.set(keys.startedServer(nodeId(node)), start)
  }
  const steps = [1, 2].map((node) => ({name: `node ${node}`, instance: `old${node}`}))
  const record: RollingRestart = {version: '2', steps, at: 0, asked: 'old1', forced: [], sinceMs: 0, changedMs: 0}
  const move = (more = {}) => nextMove(record, cluster.snapshot(), {forced: [], isByCommand: false, ...more})
  runs(1, 'old1', '1')
  runs(2, 'old2', '1')
  expect(move()).toMatchObject({do: 'wait', messages: [{id: 'restart.return'}]})
  cluster.records.delete(keys.startedServer(nodeId(1)))
  expect(move()).toMatchObject({do: 'wait', messages: [{id: 'restart.return'}]})
  const fromEarlier = {...record, steps: [{name: 'node 1', instance: null}]}
  const earlier = nextMove(fromEarlier, cluster.snapshot(), {forced: [], isByCommand: true})
  expect(earlier).toMatchObject({do: 'wait', messages: [{id: 'restart.earlier'}]})
  runs(1, 'new1', '1')
  expect(move).toThrow('node 1 has started with version 1, not 2')
  expect(move({asksAgain: true})).toMatchObject({record: {at: 0, asked: 'new1'}})
  runs(1, 'new1', '2')
  expect(move()).toMatchObject({record: {at: 1, asked: 'old2', forced: []}})
  expect(move({isByCommand: true})).toMatchObject({record: {at: 1, asked: null, forced: null}})
  runs(2, 'old2', '1', 'node start ps')
  expect(move).toThrow('nothing may start it again')
  runs(2, 'new2', '2')
  expect(move()).toEqual({do: 'end'})
  const status = cluster.infos.get(3)?.get(1)?.raft_status as RaftStatus
  cluster.changeInfo(3, 1, {raft_status: {...status, Leader: 0}})
  expect(move()).toMatchObject({do: 'wait'})
  cluster.changeInfo(3, 1, {raft_status: status})
  cluster.fail(3)
  expect(move()).toMatchObject({do: 'wait'})
})

test('a restart waits for a server that has not returned, until it has no replicas and a minute has passed', () => {
  const cluster = new ClusterFixture()
  const move = (name: string, agoMs: number) => {
    const snapshot = cluster.snapshot()
    const turn = {steps: [{name, instance: 'old'}], at: 0, asked: 'old', changedMs: snapshot.takenAtMs - agoMs}
    return nextMove({...turn, version: null, forced: [], sinceMs: 0}, snapshot, {forced: [], isByCommand: false})
  }
  const waiting = {do: 'wait', messages: [{id: 'restart.return'}]}
  expect(move('node 9', 59_000)).toMatchObject(waiting)
  expect(move('node 9', 60_000)).toEqual({do: 'end'})
  cluster.fail(3)
  expect(move('node 3', 60_000)).toMatchObject(waiting)
})

/** Returns the next move of a restart of nodes 2 and 3 that has not begun. */
function restartOfTwo(cluster: ClusterFixture) {
  const steps = [2, 3].map((node) => {
    const start = {ip: '', rpc_port: 1, data: [], sinceMs: 0, instance: `old${node}`, version: '1', command: ''}
    cluster.records.set(keys.startedServer(nodeId(node)), start)
    return {name: `node ${node}`, instance: start.instance}
  })
  const record = {steps, at: -1, asked: null, forced: null, sinceMs: 0, changedMs: 0}
  return (version: string | null) => nextMove({...record, version}, cluster.snapshot(), {forced: [], isByCommand: true})
}

test('no process is restarted while a command holds the lock for stops', () => {
  const cluster = new ClusterFixture()
  const move = restartOfTwo(cluster)
  cluster.records.set(keys.stopLock, 'host')
  expect(move(null)).toMatchObject({do: 'wait', messages: [{id: 'restart.stop'}]})
  cluster.records.delete(keys.stopLock)
  expect(move(null)).toMatchObject({do: 'ask'})
})

test('no other server is stopped between the turn of a server and its restart', () => {
  const cluster = new ClusterFixture()
  const move = restartOfTwo(cluster)(null)
  const reasons = (node: number) => objectionsToStop(cluster.snapshot(), [nodeId(node)]).map(({reason}) => `${reason}`)
  expect(reasons(3)).toEqual([])
  cluster.records.set(keys.restart, move.do === 'ask' && move.record)
  expect(reasons(3)).toEqual([expect.stringContaining('a rolling restart is about to stop node 2')])
  expect(reasons(2)).toEqual([])
  const key = keys.startedServer(nodeId(2))
  cluster.records.set(key, {...(cluster.records.get(key) as object), instance: 'new2'})
  expect(reasons(3)).toEqual([])
})

test('no process is restarted while a replica gets a checkpoint', () => {
  const cluster = new ClusterFixture()
  const move = restartOfTwo(cluster)
  expect(move('2')).toMatchObject({process: {name: 'node 2'}})
  const Replicas = cluster.infos.get(1)?.get(1)?.raft_status?.Replicas ?? {}
  cluster.raft(1, 1, {Replicas: {...Replicas, 3: {...Object(Replicas[3]), Snapshoting: true}}})
  expect(healthOf(cluster.snapshot()).word).toBe('DEGRADED')
  expect(move('2')).toMatchObject({do: 'wait'})
})

test('an upgrade takes an old server that no longer follows first, unless it is needed elsewhere', () => {
  const cluster = new ClusterFixture()
  const move = restartOfTwo(cluster)
  cluster.changeInfo(1, 1, {not_following: [nodeId(3)]})
  expect(move('2')).toMatchObject({process: {name: 'node 3'}})
  expect(move(null)).toMatchObject({do: 'wait'})
  cluster.changeInfo(2, 2, {not_following: [nodeId(1)]})
  expect(move('2')).toMatchObject({do: 'wait'})
  // Node 2 is old too, so it can send a checkpoint.
  cluster.changeInfo(2, 2, {not_following: [nodeId(3)]})
  expect(move('2')).toMatchObject({do: 'wait'})
})
