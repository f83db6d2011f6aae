/** A router that begins a request with a record of the space which is out of date, and has the current one soon after. */
import {afterAll, beforeAll, expect, onTestFinished, vi} from 'vitest'
import {CodedError} from '../../src/errors/coded-error.js'
import {startEtcd, type TestEtcd} from '../harness/etcd.js'
import {test} from '../harness/with-etcd.js'
import {RouterCluster} from './cluster.js'

let etcd: TestEtcd
let cluster: RouterCluster
let spaces = 0
beforeAll(async () => {
  etcd = await startEtcd()
  cluster = await RouterCluster.start(etcd, 1)
  await cluster.front.call('POST', '/dbs/db')
})
afterAll(async () => {
  await cluster?.stop()
  await etcd?.stop()
})

const v = {name: 'v', type: 'vector', dimension: 2, index: {type: 'FLAT'}}
const f = (type: string) => ({name: 'f', type, index: {type: 'INVERTED'}})

/** Creates a space whose field `f` is an integer. `late` makes a request that begins with this first record. */
async function newSpace(...more: object[]) {
  const {front} = cluster
  const name = `s${++spaces}`
  const {data} = await front.call('POST', '/dbs/db/spaces', {name, replica_num: 1, fields: [v, f('integer'), ...more]})
  const ask = (verb: string, body: object) =>
    cluster.post(`/document/${verb}`, {db_name: 'db', space_name: name, ...body})
  await ask('count', {})
  const first = front.router.view.spaceByName(data.db_id, name)
  const change = async (method: string, path: string, body?: object) =>
    expect(await front.call(method, `/dbs/db/spaces/${name}${path}?timeout=60000`, body)).toMatchObject({code: 0})
  const makeDate = async () => {
    await change('DELETE', '/fields/f')
    await change('POST', '/fields', {fields: [f('date')]})
  }
  const late = (verb: string, body: object) => {
    const lookup = vi.spyOn(front.router.view, 'spaceByName').mockReturnValueOnce(first)
    return ask(verb, body).finally(() => lookup.mockRestore())
  }
  return {name, ask, change, makeDate, late}
}

const ofOne = {filters: {operator: 'AND', conditions: [{field: 'f', operator: '=', value: 1}]}}
const after2030 = {filters: {operator: 'AND', conditions: [{field: 'f', operator: '>', value: 1_900_000_000}]}}

test.each<[string, object, object]>([
  ['count', after2030, {total: 0}],
  ['delete', after2030, {total: 0}],
  ['update', {...after2030, set: {f: 1}}, {total: 0}],
  ['scroll', {}, {documents: [{f: expect.stringMatching(/^2020-06-/)}]}],
])('%s does not take a field for the one that had its name before', async (verb, body, data) => {
  const {ask, makeDate, late} = await newSpace()
  await makeDate()
  expect((await ask('upsert', {documents: [{_id: 'a', v: [0, 0], f: '2020-06-15'}]})).data.total).toBe(1)
  expect(await late(verb, body)).toMatchObject({code: 0, data})
})

test('an upsert fails only if it has a value for such a field', async () => {
  const {makeDate, late} = await newSpace()
  await makeDate()
  expect((await late('upsert', {documents: [{_id: 'a', v: [0, 0]}]})).data.total).toBe(1)
  expect((await late('upsert', {documents: [{_id: 'a', f: 1}]})).data).toMatchObject({
    total: 0,
    document_ids: [{msg: expect.stringContaining('did not know yet that field:[f] was added')}],
  })
})

test('a value of an added field does not replace the dynamic field', async () => {
  const {ask, change, late} = await newSpace({name: 'rest', type: 'json', dynamic: true})
  await change('POST', '/fields', {fields: [{name: 'stock', type: 'integer'}]})
  expect((await late('upsert', {documents: [{_id: 'a', v: [0, 0], f: 1, colour: 'red'}]})).data.total).toBe(1)
  const msg = expect.stringContaining('did not know yet that field:[stock] was added')
  expect((await late('upsert', {documents: [{_id: 'a', stock: 3}]})).data.document_ids).toMatchObject([{msg}])
  expect(await late('update', {...ofOne, set: {stock: 3}})).toMatchObject({msg})
  expect((await ask('query', {document_ids: ['a']})).data.documents[0].rest).toEqual({colour: 'red'})
})

test('an upsert does not follow its partitions to new ones that have other fields', async () => {
  const {ask, change, makeDate, late} = await newSpace()
  await change('PUT', '', {partition_num: 2})
  await makeDate()
  expect((await late('upsert', {documents: [{_id: 'a', v: [0, 0], f: 1}]})).data).toMatchObject({
    total: 0,
    document_ids: [{msg: expect.stringContaining('was changed during this write')}],
  })
  expect((await ask('count', {})).data.total).toBe(0)
})

test('the pieces of a large upsert do not wait for new partitions that the router knows already', async () => {
  const {ask, change} = await newSpace()
  const {rpc, router} = cluster.front
  const [call, wait] = [rpc.call.bind(rpc), router.layouts.wait.bind(router.layouts)]
  const calls = vi.spyOn(rpc, 'call').mockImplementationOnce(async (...first) => {
    await change('PUT', '', {partition_num: 2})
    return call(...first)
  })
  let pauses = 0
  const waits = vi.spyOn(router.layouts, 'wait').mockImplementation((context, revision) => {
    if (revision >= router.view.revision) pauses++
    return wait(context, revision)
  })
  for (const mock of [calls, waits]) onTestFinished(() => mock.mockRestore())
  const documents = Array.from({length: 3_000}, (_, at) => ({_id: String(at).padStart(200, '0'), v: [0, 0]}))
  expect((await ask('upsert?timeout=60000', {documents})).data.total).toBe(3_000)
  expect([pauses, (await ask('count', {})).data.total]).toEqual([0, 3_000])
})

const ids = [...'abcdefgh']

const changes: [string, object][] = [
  ['delete', {document_ids: ids}],
  ['delete', {...ofOne, all: true}],
  ['update', {...ofOne, set: {f: 2}}],
]

async function filledSpace() {
  const space = await newSpace()
  await space.change('PUT', '', {partition_num: 2})
  await space.ask('upsert', {documents: ids.map((_id) => ({_id, v: [0, 0], f: 1}))})
  return space
}

/** The partition that is called first answers from then on that it was replaced. */
function sealOnePartition() {
  const {rpc} = cluster.front
  const call = rpc.call.bind(rpc)
  let sealed: unknown
  return vi.spyOn(rpc, 'call').mockImplementation(async (place, method, request, options) => {
    const {partitionId} = request as {partitionId?: number}
    sealed ??= partitionId
    if (partitionId !== sealed) return call(place, method, request, options)
    throw new CodedError('PARTITION_IS_INVALID', 'sealed', {facts: {replaced: true}})
  })
}

test.each(changes)('%s %j that is half done does not follow its alias to another space', async (verb, body) => {
  const {front} = cluster
  const [first, second] = [await filledSpace(), await filledSpace()]
  const alias = `of_${first.name}`
  await front.call('POST', `/alias/${alias}/dbs/db/spaces/${first.name}`)
  const moves = vi.spyOn(front.router.layouts, 'wait').mockImplementation(async () => {
    await front.call('PUT', `/alias/${alias}/dbs/db/spaces/${second.name}`)
    return true
  })
  for (const mock of [sealOnePartition(), moves]) onTestFinished(() => mock.mockRestore())
  expect(await first.ask(verb, {...body, space_name: alias})).toMatchObject({
    msg: expect.stringContaining('was changed during this write'),
    outcome: 'unknown',
  })
  expect((await second.ask('count', ofOne)).data.total).toBe(ids.length)
})

test.each(changes)(
  '%s %j that fails for one replaced partition says that others may have changed',
  async (verb, body) => {
    const {ask} = await filledSpace()
    const calls = sealOnePartition()
    const outOfTime = vi.spyOn(cluster.front.router.layouts, 'wait').mockResolvedValue(false)
    const [first, second] = [await ask(verb, body), await ask(verb, body)]
    for (const mock of [calls, outOfTime]) mock.mockRestore()
    expect((await ask('count', ofOne)).data.total).toBeLessThan(ids.length)
    expect(first).toMatchObject({msg: 'partition_is_invalid:sealed', outcome: 'unknown'})
    // Nothing was left to change in the other partition.
    expect(second).toMatchObject({msg: 'partition_is_invalid:sealed'})
    expect(second).not.toHaveProperty('outcome')
  },
)
