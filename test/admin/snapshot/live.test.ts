/**
 * Takes snapshots of a running master with a real etcd in two ways: directly from the servers, and through the master's
 * API over HTTP.
 */
import {afterAll, beforeAll, expect} from 'vitest'
import {diagnose} from '../../../src/admin/diagnosis/diagnose.js'
import {healthOf} from '../../../src/admin/diagnosis/health/health.js'
import {collect, type SnapshotSources} from '../../../src/admin/snapshot/collect.js'
import type {MasterSource} from '../../../src/admin/snapshot/master-answers.js'
import {metadataSource} from '../../../src/admin/snapshot/metadata-source.js'
import {docsOf} from '../../../src/admin/snapshot/observed-partition.js'
import {chosenPartitions} from '../../../src/admin/topics/partitions/list-sources.js'
import {nodeId} from '../../../src/entity/ids.js'
import {isObject, parseJson} from '../../../src/entity/json.js'
import {systemClock} from '../../../src/env/clock.js'
import type {TestEtcd} from '../../harness/etcd.js'
import {until} from '../../harness/until.js'
import {test} from '../../harness/with-etcd.js'
import {basic, MasterHarness, signkey, spaceBody, startEtcd} from '../../master/cluster-harness.js'

let etcd: TestEtcd
let harness: MasterHarness
beforeAll(async () => {
  etcd = await startEtcd()
  harness = await MasterHarness.start(etcd, 3)
  for (const server of harness.servers) {
    server.behaviour.ping = async () => ({nodeId: nodeId(server.node), cluster: harness.cluster})
  }
  await harness.call('POST', '/dbs/web')
  const created = await harness.call('POST', '/dbs/web/spaces', spaceBody('img', {replica_num: 3}))
  expect(created.code).toBe(0)
  // A cluster without a router is not healthy.
  const router = {type: 'put', key: harness.keys.router('127.0.0.1'), value: '127.0.0.1:9001'} as const
  // The test servers choose their node ids themselves.
  const sequence = {type: 'put', key: harness.keys.sequence('node'), value: '9'} as const
  await harness.master.store.transact({then: [router, sequence]})
})
afterAll(async () => {
  await harness.stop()
  await etcd.stop()
})

/** The master's API, as a command uses it. */
function overHttp(url: string): MasterSource {
  return {
    url,
    get: async (path, signal) => {
      const response = await fetch(url + path, {headers: {authorization: basic('root', signkey)}, signal})
      const envelope = parseJson(await response.text())
      if (!isObject(envelope) || envelope.code !== 0) throw new Error(`${path}: status ${response.status}`)
      const date = response.headers.get('date')
      return {data: envelope.data, clockMs: date === null ? null : Date.parse(date)}
    },
  }
}

function takeSnapshot(change: Partial<SnapshotSources> = {}) {
  const {store, rpc, url} = harness.master
  const metadata = metadataSource(store, harness.keys, `etcd ${etcd.endpoint}`)
  const sources = {metadata, store, masters: [overHttp(url)], nodes: rpc, clock: systemClock, ...change}
  return collect(sources, {signal: new AbortController().signal, nodeTimeoutMs: 2_000})
}

test.each<[string, Partial<SnapshotSources>]>([
  ['directly', {}],
  ['through the master', {nodes: null}],
])('the snapshot of a healthy cluster, taken %s', async (_, change) => {
  const snapshot = await takeSnapshot(change)
  expect(snapshot.masters).toMatchObject([
    {answered: true, value: {cluster: harness.cluster, version: 'test', aheadMs: expect.any(Number)}},
  ])
  const partitions = chosenPartitions(snapshot, {space: 'web/img', state: 'ok'})
  expect(partitions.map((observed) => docsOf(observed))).toEqual([7, 7])
  expect(healthOf(snapshot)).toMatchObject({word: 'OK', writable: {count: 2, of: 2}})
  expect(diagnose(snapshot).findings).toEqual([])
})

test('after a server has stopped, its lease ends and its partitions are reported', async () => {
  const [, , third] = harness.servers
  await third?.stop()
  await until(
    'the key of the stopped server is deleted',
    async () => (await takeSnapshot()).metadata.servers.size === 2,
  )
  const snapshot = await takeSnapshot()
  const codes = new Set(diagnose(snapshot).findings.map(({code}) => code))
  expect(codes.has('VC103')).toBe(true)
  expect(chosenPartitions(snapshot, {state: 'ok'})).toEqual([])
})
