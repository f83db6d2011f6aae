/** What a master does when the sequences or the records are older than the cluster. */
import {afterAll, afterEach, beforeAll, expect} from 'vitest'
import {nodeId, partitionId, spaceId} from '../../src/entity/ids.js'
import type {Space} from '../../src/entity/space.js'
import {CodedError} from '../../src/errors/coded-error.js'
import {sequences} from '../../src/meta/keys.js'
import {putRecord} from '../../src/meta/repository.js'
import type {Operation} from '../../src/meta/store.js'
import type {TestEtcd} from '../harness/etcd.js'
import {until} from '../harness/until.js'
import {test} from '../harness/with-etcd.js'
import {type FakeServer, MasterHarness, spaceBody, startEtcd} from './cluster-harness.js'

let etcd: TestEtcd
let harness: MasterHarness
beforeAll(async () => {
  etcd = await startEtcd()
})
afterAll(() => etcd.stop())
afterEach(() => harness.stop())

const write = (...then: Operation[]) => harness.master.store.transact({then})
const create = async (name: string): Promise<Space> =>
  (await harness.call('POST', '/dbs/d/spaces', spaceBody(name))).data
const idsOf = ({id, partitions}: Space) => [id, ...partitions.map((partition) => partition.id)]

/** A cluster with the space 1, which has the partitions 1 and 2. */
async function start(graceSeconds = 0): Promise<{readonly server: FakeServer; readonly old: Space}> {
  harness = await MasterHarness.start(etcd, 0, {graceSeconds})
  const server = await harness.addServer(1)
  await harness.call('POST', '/dbs/d')
  return {server, old: await create('old')}
}

/** Records the requests to delete a replica. */
function deletions(server: FakeServer, refusal?: CodedError): unknown[] {
  const requests: unknown[] = []
  server.behaviour.deletePartition = async (request) => {
    requests.push(request)
    if (refusal !== undefined) throw refusal
    return {}
  }
  return requests
}

test('ids begin above those of the records if the sequences are behind, and a sequence must be a number', async () => {
  await start()
  const {keys} = harness
  const removal = {space_id: 5, db_id: 3, name: 'gone', time_stamp: 1, pending: [{partition: 8, nodes: [4]}]}
  await write(
    putRecord(`${keys.removalPrefix}5`, removal),
    ...sequences.map((name) => putRecord(keys.sequence(name), 0)),
  )
  expect(idsOf(await create('new'))).toEqual([6, 9, 10])
  expect((await harness.call('POST', '/dbs/e')).data.id).toBe(4)
  await write({type: 'put', key: keys.sequence('db'), value: 'four'})
  expect((await harness.call('POST', '/dbs/f')).msg).toContain('which is not an id')
})

test('ids begin above those that only servers hold, also private ones and those of an earlier version', async () => {
  await start()
  const current = await harness.addServer(2, {private: true})
  const earlier = await harness.addServer(3, {private: true})
  const highestIds = {node: 2, db: 7, space: 11, partition: 20}
  current.behaviour.ping = async () => ({nodeId: nodeId(2), cluster: '', highestIds})
  earlier.behaviour.ping = async () => ({nodeId: nodeId(3), cluster: ''})
  earlier.partitions.add(partitionId(30))
  expect(idsOf(await create('new'))).toEqual([12, 31, 32])
  expect((await harness.call('POST', '/dbs/e')).data.id).toBe(8)
})

test('a removal names its space, and leaves the records and replicas of another with the same partition ids', async () => {
  const {server, old} = await start()
  const asked = deletions(server, new CodedError('PARTITION_EXIST'))
  const {keys} = harness
  const pending = [{partition: 1, nodes: [1]}]
  await write(putRecord(`${keys.removalPrefix}2`, {space_id: 2, space_uuid: 'b2', db_id: 1, name: 'new', pending}))
  await until('the removal ends', async () => (await harness.keysUnder(keys.removalPrefix)).length === 0)
  expect(asked).toMatchObject([{partitionId: 1, owner: {id: 2, uuid: 'b2'}}])
  expect(await harness.keysUnder(keys.partitionPrefix)).toHaveLength(2)
  await harness.call('DELETE', '/dbs/d/spaces/old')
  expect(asked.at(-1)).toMatchObject({owner: {id: 1, uuid: old.uuid}, isUnused: false})
  expect(await harness.keysUnder(keys.partitionPrefix)).toEqual([])
})

test('a deletion with a grace period leaves the records of another space with the same partition ids', async () => {
  const {old} = await start(600)
  await write(putRecord(harness.keys.space(old.db_id, spaceId(2)), {...old, id: 2, name: 'copy'}))
  await until('the copy is deleted', async () => (await harness.call('DELETE', '/dbs/d/spaces/copy')).code === 0)
  expect(await harness.keysUnder(harness.keys.deletionPrefix)).toHaveLength(1)
  expect(await harness.keysUnder(harness.keys.partitionPrefix)).toHaveLength(2)
})

test('a space that is unfinished according to the metadata is removed without deleting documents', async () => {
  const {server, old} = await start()
  const asked = deletions(server)
  await write(putRecord(harness.keys.space(old.db_id, old.id), {...old, version: 1, enabled: false}))
  await harness.addServer(2)
  await until('its replicas are asked to go', () => asked.length === 2)
  expect(asked).toMatchObject([{isUnused: true}, {isUnused: true}])
})

test('the leader of another space with the same ids does not get into the record of a partition', async () => {
  const {server, old} = await start()
  const report = {...old.partitions[0], leader_name: 9, replicas: [9], term: 7}
  expect((await server.register({...report, space_uuid: ''})).msg).toContain('belongs to another space')
  expect((await server.register({...report, space_uuid: old.uuid})).code).toBe(0)
  const stored = await harness.master.master.dependencies.repository.partition(partitionId(1))
  expect(stored?.value).toEqual({...report, update_time: expect.anything()})
})
