/** Aliases follow their space, also beside other requests and in numbers that no transaction holds. */
import {afterAll, beforeAll, expect} from 'vitest'
import type {TestEtcd} from '../harness/etcd.js'
import {test} from '../harness/with-etcd.js'
import {MasterHarness, spaceBody, startEtcd} from './cluster-harness.js'

let etcd: TestEtcd
let harness: MasterHarness
beforeAll(async () => {
  etcd = await startEtcd()
  harness = await MasterHarness.start(etcd, 1)
  await harness.call('POST', '/dbs/d')
})
afterAll(async () => {
  await harness?.stop()
  await etcd?.stop()
})

const create = async (name: string) => (await harness.call('POST', '/dbs/d/spaces', spaceBody(name))).data
const point = (alias: string, space: string, method = 'POST') =>
  harness.call(method, `/alias/${alias}/dbs/d/spaces/${space}`)
const rename = (space: string, name: string) => harness.call('PUT', `/dbs/d/spaces/${space}`, {name})
const recordOf = async (alias: string) =>
  JSON.parse(Buffer.from((await harness.master.store.get(harness.keys.alias(alias)))?.value ?? []).toString())

/** Runs `first` once, just before the next transaction that changes the record of the space. */
function before({db_id, id}: {db_id: never; id: never}, first: () => Promise<unknown>): void {
  const {store} = harness.master
  const transact = store.transact.bind(store)
  store.transact = async (transaction, options) => {
    if (transaction.then.some((operation) => 'key' in operation && operation.key === harness.keys.space(db_id, id))) {
      store.transact = transact
      await first()
    }
    return transact(transaction, options)
  }
}

test('an alias that is made just before a renaming or a deletion follows too', async () => {
  const space = await create('a')
  before(space, () => point('early', 'a'))
  expect((await rename('a', 'b')).code).toBe(0)
  before(space, () => point('late', 'b'))
  expect((await harness.call('DELETE', '/dbs/d/spaces/b')).code).toBe(0)
  for (const name of ['early', 'late']) {
    expect(await recordOf(name)).toEqual({name, db_name: 'd', space_name: 'b', space_id: space.id})
  }
  await create('b')
  await rename('b', 'c')
  expect((await recordOf('early')).space_name).toBe('b')
})

test('an alias that is pointed elsewhere just before a renaming stays there', async () => {
  const [space] = [await create('left'), await create('right')]
  await point('moved', 'left')
  before(space, () => point('moved', 'right', 'PUT'))
  expect((await rename('left', 'renamed')).code).toBe(0)
  expect((await recordOf('moved')).space_name).toBe('right')
})

test('an alias is not made for a name that its space has lost just before', async () => {
  before(await create('going'), () => rename('going', 'gone'))
  expect((await point('missed', 'going')).code).toBe(221)
})

test('a space with very many aliases is not renamed in part, and can be deleted', async () => {
  const {id} = await create('known')
  for (let n = 0; n < 130; n++) await point(`n${n}`, 'known')
  expect((await rename('known', 'other')).msg).toContain('has 130 aliases')
  expect((await harness.call('DELETE', '/dbs/d/spaces/known')).code).toBe(0)
  for (let n = 0; n < 130; n++) expect((await recordOf(`n${n}`)).space_id).toBe(id)
})
