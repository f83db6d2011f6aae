/**
 * Requests that change the metadata between the read and the write of another request, whose write must notice the
 * change.
 */
import {afterAll, afterEach, beforeAll, expect} from 'vitest'
import type {DeletionRecord} from '../../src/entity/deletion.js'
import type {Space} from '../../src/entity/space.js'
import {paramError} from '../../src/errors/coded-error.js'
import {decodeRecord} from '../../src/meta/repository.js'
import type {LeaseId} from '../../src/meta/store.js'
import type {TestEtcd} from '../harness/etcd.js'
import {until} from '../harness/until.js'
import {test} from '../harness/with-etcd.js'
import {MasterHarness, type MasterOptions, type Reply, spaceBody, startEtcd} from './cluster-harness.js'

let etcd: TestEtcd
let harness: MasterHarness
beforeAll(async () => {
  etcd = await startEtcd()
})
afterAll(() => etcd.stop())
afterEach(() => harness.stop())

/** Runs `first` once, just before the next transaction of the master that touches `key`. */
function before(key: string, first: () => Promise<unknown>): void {
  const {store} = harness.master
  const transact = store.transact.bind(store)
  store.transact = async (transaction, options) => {
    if (transaction.then.some((operation) => 'key' in operation && operation.key === key)) {
      store.transact = transact
      await first()
    }
    return transact(transaction, options)
  }
}

async function start(options: MasterOptions = {}): Promise<void> {
  harness = await MasterHarness.start(etcd, 1, options)
  expect((await harness.call('POST', '/dbs/d')).code).toBe(0)
}

test('a db is not deleted if a space is created in it just before', async () => {
  await start()
  before(harness.keys.dbId('d'), async () => {
    expect((await harness.call('POST', '/dbs/d/spaces', spaceBody('s'))).code).toBe(0)
  })
  expect((await harness.call('DELETE', '/dbs/d')).code).toBe(202)
  expect((await harness.call('GET', '/dbs/d/spaces/s')).data.status).toBe('green')
})

test('a space is not created if its db is deleted just before', async () => {
  await start()
  before(harness.keys.sequence('space'), async () => {
    expect((await harness.call('DELETE', '/dbs/d')).code).toBe(0)
  })
  expect((await harness.call('POST', '/dbs/d/spaces', spaceBody('s'))).code).toBe(200)
  expect(await harness.keysUnder(harness.keys.spacePrefix)).toEqual([])
})

test('a space is not renamed if the name is taken just before', async () => {
  await start()
  const {data} = await harness.call('POST', '/dbs/d/spaces', spaceBody('a'))
  before(harness.keys.space(data.db_id, data.id), async () => {
    expect((await harness.call('POST', '/dbs/d/spaces', spaceBody('b'))).code).toBe(0)
  })
  expect((await harness.call('PUT', '/dbs/d/spaces/a', {name: 'b'})).code).toBe(220)
})

test('removing a space leaves nothing, even if a leader makes its first report just before', async () => {
  await start()
  const {data} = await harness.call('POST', '/dbs/d/spaces', spaceBody('s', {partition_num: 1}))
  const [partition] = data.partitions
  await harness.master.store.transact({then: [{type: 'delete', key: harness.keys.partition(partition.id)}]})
  before(harness.keys.partition(partition.id), async () => {
    expect((await harness.call('DELETE', '/dbs/d/spaces/s')).code).toBe(0)
  })
  const reported = await harness.call('POST', '/register_partition', {...partition, leader_name: 1, term: 2})
  expect([reported.status, reported.code]).toEqual([404, 141])
  expect(await harness.keysUnder(harness.keys.partitionPrefix)).toEqual([])
})

test('simultaneous changes of one alias, role or db are all kept', async () => {
  await start()
  const change = (ip_addr: string) => harness.call('PUT', '/dbs/d', {db_name: 'd', ip_addr, method: 0})
  before(harness.keys.db(1 as never), () => change('10.0.0.1'))
  expect((await change('10.0.0.2')).data.ps).toEqual(['10.0.0.1', '10.0.0.2'])
})

/** Creates a space. Its partitions keep the names of the indexes that they were sent last, and refuse one named `refused`. */
async function spaceWithIndexes(...options: Parameters<typeof start>) {
  await start(...options)
  const {data} = await harness.call('POST', '/dbs/d/spaces', spaceBody('s'))
  const namesIn = ({indexes = []}: Pick<Space, 'indexes'>) => indexes.map(({name}) => name)
  const sent = new Map<number, string[]>()
  for (const {behaviour} of harness.servers) {
    behaviour.changeIndexes = async ({partitionId, space}) => {
      sent.set(partitionId, namesIn(space))
      if (namesIn(space).includes('refused')) throw paramError('no')
      return {}
    }
  }
  return {
    sent,
    key: harness.keys.space(data.db_id, data.id),
    add: (name: string, type: string) =>
      harness.call('POST', '/dbs/d/spaces/s/indexes', {indexes: [{name, type, field_name: 'k'}]}),
    /** The added indexes in the record, and on each of the two partitions. */
    added: async () =>
      [namesIn((await harness.call('GET', '/dbs/d/spaces/s/indexes')).data), ...sent.values()].map((names) =>
        names.filter((name) => !namesIn(data).includes(name)),
      ),
  }
}

test.each<[string, [name: string, type: string], number[], string[]]>([
  ['another one', ['other', 'FTS'], [0, 0], ['other', 'own']],
  ['the same one', ['own', 'SCALAR'], [0, 6], ['own']],
  ['one that the partitions refuse', ['refused', 'FTS'], [6, 0], ['own']],
])(
  'partitions have the listed indexes if a request adds %s just before an index is recorded',
  async (_, other, codes, names) => {
    const {key, add, added} = await spaceWithIndexes()
    const answers: Reply[] = []
    before(key, async () => answers.push(await add(...other)))
    answers.push(await add('own', 'SCALAR'))
    expect(answers.map(({code}) => code)).toEqual(codes)
    expect(await added()).toEqual([names, names, names])
  },
)

test('an index change whose space is deleted just before is undone when the space is undeleted', async () => {
  const {key, add, sent} = await spaceWithIndexes({graceSeconds: 600})
  before(key, async () => expect((await harness.call('DELETE', '/dbs/d/spaces/s')).code).toBe(0))
  expect((await add('late', 'SCALAR')).msg).toContain('space_not_exist')
  expect(await harness.keysUnder(harness.keys.indexChangePrefix)).toEqual([])
  // The fake servers never report the partitions as open again, so this times out.
  await harness.call('POST', '/dbs/d/spaces/s/undelete?timeout=1000')
  await until('no partition has it', () => [...sent.values()].every((names) => !names.includes('late')))
})

test('an index change is undone on the servers if its request times out', async () => {
  const {key, added} = await spaceWithIndexes()
  before(key, () => answer)
  const body = {indexes: [{name: 'late', type: 'SCALAR', field_name: 'k'}]}
  const answer = harness.call('POST', '/dbs/d/spaces/s/indexes?timeout=1000', body)
  expect((await answer).status).toBe(504)
  await until('it is undone', async () => (await added()).flat().length === 0)
})

test('an index change is undone by another master if its own dies, and not before', async () => {
  const {key, added} = await spaceWithIndexes()
  const dying = await harness.addMaster()
  const transact = dying.store.transact.bind(dying.store)
  dying.store.transact = (transaction, options) =>
    transaction.compare?.some((one) => one.key === key) ? new Promise(() => {}) : transact(transaction, options)
  const indexes = [{name: 'late', type: 'SCALAR', field_name: 'k'}]
  dying.call('POST', '/dbs/d/spaces/s/indexes?timeout=60000', {indexes}).catch(() => {})
  const halfDone = [[], ['late'], ['late']]
  await until('the partitions have it', async () => (await added()).flat().length === 2)
  const {store} = harness.master
  const [leaseTimeToLive, asked] = [store.leaseTimeToLive.bind(store), new Set<LeaseId>()]
  store.leaseTimeToLive = (lease, options) => leaseTimeToLive(lease, options).finally(() => asked.add(lease))
  await until('the other master has looked at it', () => asked.size > 0)
  expect(await added()).toEqual(halfDone)
  await dying.die()
  for (const lease of asked) await store.revokeLease(lease)
  await until('no intent is left', async () => (await harness.keysUnder(harness.keys.indexChangePrefix)).length === 0)
  expect(await added()).toEqual([[], [], []])
})

test('settings that are made just before a space is deleted are kept with it', async () => {
  await start({graceSeconds: 600})
  const {data} = await harness.call('POST', '/dbs/d/spaces', spaceBody('s'))
  before(harness.keys.space(data.db_id, data.id), async () => {
    expect((await harness.call('POST', '/config/d/s', {refresh_interval: 777})).code).toBe(0)
  })
  expect((await harness.call('DELETE', '/dbs/d/spaces/s')).code).toBe(0)
  const kept = await harness.master.store.get(harness.keys.deletion(data.id, data.version))
  expect(decodeRecord<DeletionRecord>(kept?.value ?? new Uint8Array())).toMatchObject({config: {refresh_interval: 777}})
})

test('settings are refused if their space is deleted just before', async () => {
  await start()
  const {data} = await harness.call('POST', '/dbs/d/spaces', spaceBody('s'))
  before(harness.keys.spaceConfig(data.db_id, data.id), async () => {
    expect((await harness.call('DELETE', '/dbs/d/spaces/s')).code).toBe(0)
  })
  expect((await harness.call('POST', '/config/d/s', {refresh_interval: 777})).msg).toContain('space_not_exist')
  expect(await harness.keysUnder(harness.keys.spaceConfigPrefix)).toEqual([])
})
