/** A router whose watch of the metadata is late, as it is while it reconnects to an etcd that was restarted. */
import {setTimeout as delay} from 'node:timers/promises'
import {afterAll, afterEach, beforeAll, expect, vi} from 'vitest'
import {CodedError} from '../../src/errors/coded-error.js'
import {EtcdStore} from '../../src/meta/etcd-store.js'
import {startEtcd, type TestEtcd} from '../harness/etcd.js'
import {test} from '../harness/with-etcd.js'
import {basic} from '../master/cluster-harness.js'
import {RouterCluster, RunningRouter} from './cluster.js'

let etcd: TestEtcd
let cluster: RouterCluster
let late: RunningRouter
let held = Promise.resolve()
let release = () => {}

beforeAll(async () => {
  etcd = await startEtcd()
  cluster = await RouterCluster.start(etcd, 1)
  await cluster.front.call('POST', '/dbs/db')
  await createSpace('old')
  const {watch} = EtcdStore.prototype
  vi.spyOn(EtcdStore.prototype, 'watch').mockImplementation(async function* (this: EtcdStore, prefix, options) {
    for await (const message of watch.call(this, prefix, options)) {
      await held
      yield message
    }
  })
  late = await RunningRouter.start(cluster.master)
  vi.restoreAllMocks()
})
afterEach(() => {
  release()
  vi.restoreAllMocks()
})
afterAll(async () => {
  await late?.stop()
  await cluster?.stop()
  await etcd?.stop()
})

function holdWatch(): void {
  held = new Promise((resolve) => (release = resolve))
}

function createSpace(name: string) {
  const fields = [{name: 'v', type: 'vector', dimension: 2, index: {type: 'FLAT'}}]
  return cluster.post('/dbs/db/spaces', {name, replica_num: 1, fields})
}

const count = (space: string, headers = {}) =>
  late.call('POST', '/document/count', {db_name: 'db', space_name: space}, headers)
const createUser = () =>
  cluster.post('/users', {name: 'ada', password: 'a_password', role_name: 'defaultDocumentAdmin'})
const unavailable = {msg: expect.stringMatching(/^service_unavailable:this router cannot read the current metadata/)}

test.each([
  ['space', () => createSpace('fresh'), () => count('fresh')],
  ['alias', () => cluster.post('/alias/other/dbs/db/spaces/old', {}), () => count('other')],
  ['user', createUser, () => count('old', {authorization: basic('ada', 'a_password')})],
])('a new %s is found when the watch is back after a second', async (_, create, ask) => {
  holdWatch()
  expect(await create()).toMatchObject({code: 0})
  void delay(1_000).then(release)
  expect(await ask()).toMatchObject({code: 0, data: {total: 0}})
})

test('a space is not called missing while the watch stays away, and known ones are served', async () => {
  holdWatch()
  await createSpace('unseen')
  expect(await count('unseen')).toMatchObject(unavailable)
  expect(await count('old')).toMatchObject({code: 0})
})

test('a space is not called missing while etcd cannot be reached', async () => {
  vi.spyOn(late.store, 'transact').mockRejectedValue(new CodedError('META_UNREACHABLE', 'no connection'))
  expect(await count('none')).toMatchObject(unavailable)
})

test('a space is called missing although another cluster has written to the same etcd', async () => {
  await late.store.transact({then: [{type: 'put', key: '/another/id/node', value: '1'}]})
  expect(await count('none')).toMatchObject({msg: 'param_error:db:[db] space:[none] err:[space_not_exist]'})
})
