/** The end of a grace period, on servers that only record what they are told. */
import {afterAll, beforeAll, expect} from 'vitest'
import type {DeletionRecord} from '../../src/entity/deletion.js'
import type {PartitionId} from '../../src/entity/ids.js'
import type {Space} from '../../src/entity/space.js'
import {decodeRecord, putRecord} from '../../src/meta/repository.js'
import type {TestEtcd} from '../harness/etcd.js'
import {until} from '../harness/until.js'
import {test} from '../harness/with-etcd.js'
import {MasterHarness, spaceBody, startEtcd} from './cluster-harness.js'

let etcd: TestEtcd
let harness: MasterHarness
/** The server's disk is full while it has more partitions than this. */
let room = Number.POSITIVE_INFINITY
const held = () => [...(harness.servers[0]?.partitions ?? [])]
beforeAll(async () => {
  etcd = await startEtcd()
  harness = await MasterHarness.start(etcd, 1, {graceSeconds: 3_600})
  await harness.addMaster()
  await harness.call('POST', '/dbs/d')
  Object.assign(harness.servers[0]?.behaviour ?? {}, {
    onFullDisks: async () => ({partitionIds: held().length > room ? held() : []}),
  })
})
afterAll(async () => {
  await harness?.stop()
  await etcd?.stop()
})

async function deleted(name: string): Promise<Space> {
  const {data} = await harness.call('POST', '/dbs/d/spaces', spaceBody(name))
  expect(await harness.call('DELETE', `/dbs/d/spaces/${name}`)).toMatchObject({code: 0})
  return data
}
const idsOf = (...spaces: Space[]): PartitionId[] => spaces.flatMap(({partitions}) => partitions.map(({id}) => id))

test('a full disk ends it, oldest first and no further than needed, and so does its time', async () => {
  const [, second, third] = [await deleted('a'), await deleted('b'), await deleted('c')]
  expect(held()).toHaveLength(6)
  const metrics = () =>
    Promise.all(['vearch_deletions', 'vearch_deletion_cut_short'].map((name) => harness.master.metric(name)))
  await expect.poll(metrics).toEqual([3, 0])
  room = 4
  const key = harness.keys.deletion(third.id, third.version)
  await until('there is room', () => held().length <= room)
  expect(held()).toEqual(idsOf(second, third))
  await expect.poll(metrics).toEqual([2, 1])
  expect(harness.master.master.dependencies.view.records.get(harness.keys.notice('cut-short'))).toMatchObject({
    desc: 'd/a',
  })
  const record = decodeRecord<DeletionRecord>((await harness.master.store.get(key))?.value ?? new Uint8Array())
  await harness.master.store.transact({then: [putRecord(key, {...record, kept_until: 1})]})
  await until('the expired one is gone', () => held().length < room)
  expect(held()).toEqual(idsOf(second))
  room = Number.POSITIVE_INFINITY
  expect(await harness.call('POST', '/dbs/d/spaces/c/undelete')).toMatchObject({status: 404, code: 221})
})

test('a db may be named by its id', async () => {
  const {db_id, partitions} = await deleted('byid')
  const path = `/dbs/${db_id}/spaces/byid`
  const undeleted = harness.call('POST', `${path}/undelete`)
  await Promise.race([undeleted, until('it is back', async () => (await harness.call('GET', path)).code === 0)])
  for (const partition of partitions) await harness.servers[0]?.register({...partition, leader_name: 1, term: 2})
  expect(await undeleted).toMatchObject({code: 0})
  expect(await harness.call('DELETE', path)).toMatchObject({code: 0})
  expect(await harness.call('DELETE', `${path}/deleted`)).toMatchObject({code: 0})
})

test.each([
  ['DELETE', '/dbs/d/spaces/b?purge=yes', 'should be true or false'],
  ['POST', '/dbs/d/spaces/b/undelete?id=x', 'should be the id of a space'],
  ['POST', '/dbs/d/spaces/b/undelete?name=a/b', 'name'],
  ['DELETE', '/dbs/d/spaces/b/deleted?id=99', 'is not among the deleted'],
])('%s %s is refused', async (method, path, words) => {
  await deleted('b')
  expect((await harness.call(method, path)).msg).toContain(words)
})
