/** Pages far behind the first have the documents that the whole answer has there, although partitions send only ids. */
import {afterAll, beforeAll, expect, onTestFinished, vi} from 'vitest'
import {Scatter} from '../../src/router/scatter.js'
import {startEtcd, type TestEtcd} from '../harness/etcd.js'
import {describe, test} from '../harness/with-etcd.js'
import {RouterCluster} from './cluster.js'

let etcd: TestEtcd
let cluster: RouterCluster

const documents = 900
const at = {db_name: 'db', space_name: 'space'}
const filters = {operator: 'AND', conditions: [{field: 'n', operator: '>=', value: 100}]}
const near = (...places: number[]) => [{field: 'v', feature: places.flatMap((place) => [place, 0])}]

beforeAll(async () => {
  etcd = await startEtcd()
  cluster = await RouterCluster.start(etcd, 2)
  await cluster.front.call('POST', '/dbs/db')
  const fields = [
    {name: 'n', type: 'integer', index: {name: 'by_n', type: 'INVERTED'}},
    {name: 's', type: 'string', index: {name: 'words', type: 'FTS'}},
    {name: 'v', type: 'vector', dimension: 2, index: {name: 'by_v', type: 'FLAT', params: {metric_type: 'L2'}}},
  ]
  const space = {name: 'space', partition_num: 5, replica_num: 1, fields}
  expect(await cluster.front.call('POST', '/dbs/db/spaces', space)).toMatchObject({code: 0})
  // many have the same distance
  const all = Array.from({length: documents}, (_, n) => ({_id: `d${n}`, n, s: `word w${n}`, v: [n >> 2, 0]}))
  expect((await cluster.post('/document/upsert', {...at, documents: all})).data.total).toBe(documents)
})
afterAll(async () => {
  await cluster?.stop()
  await etcd?.stop()
})

describe('a deep page', () => {
  test.each([
    ['search', {vectors: near(7)}],
    ['search', {vectors: near(7), filters, fields: ['s']}],
    ['search', {vectors: near(7, 150, 7), filters, vector_value: true}],
    ['search', {texts: [{field: 's', text: 'word'}]}],
    ['search', {texts: [{field: 's', text: 'word'}], vectors: near(7), filters, fields: ['s', 'v']}],
    ['query', {filters}],
    ['query', {filters, fields: ['s', 'v'], load_balance: 'leader'}],
  ])('of a %s has the documents of the whole answer: %j', async (verb, body) => {
    const ask = async (page: object) => {
      const {code, msg, data} = await cluster.post(`/document/${verb}`, {...at, ...body, ...page})
      expect({code, msg}).toEqual({code: 0, msg: undefined})
      return verb === 'query' ? [data.documents] : data.documents
    }
    const whole = await ask({limit: 1_000})
    const pageOf = (from: number, to: number) => whole.map((list: object[]) => list.slice(from, to))
    expect(whole[0].length).toBeGreaterThanOrEqual(800)
    for (const offset of [200, 333, 790, 795]) {
      expect(await ask({limit: 10, offset})).toEqual(pageOf(offset, offset + 10))
    }
    expect(await ask({limit: 600, page_size: 150, page_num: 3})).toEqual(pageOf(300, 450))
    expect(await ask({limit: 10, offset: 5_000})).toEqual(pageOf(5_000, 5_010))
  })
})

describe('small pages', () => {
  const word = {field: 's', text: 'word'}
  test.each([
    {texts: [word]},
    {texts: [word, {field: 's', text: 'w5 w600 word', weight: 3}]},
    {texts: [word], vectors: near(120)},
  ])('of a search with texts neither repeat nor skip: %j', async (body) => {
    const ask = async (page: object) =>
      (await cluster.post('/document/search', {...at, ...body, ...page, fields: ['n']})).data.documents[0]
    const pages: object[] = []
    for (let offset = 0; offset < 270; offset += 45) pages.push(...(await ask({limit: 45, offset})))
    expect(pages).toEqual((await ask({limit: documents})).slice(0, 270))
  })
})

describe('the first page of a hybrid search', () => {
  const body = {...at, texts: [{field: 's', text: 'word'}], vectors: near(120), filters}
  const ask = async (limit: number) => (await cluster.post('/document/search', {...body, limit})).data.documents[0]

  /** Returns the values of `n` that partitions have sent. */
  function watchReads(beforeGet: () => Promise<unknown>): unknown[] {
    const {read} = Scatter.prototype
    const values: unknown[] = []
    const spy = vi.spyOn(Scatter.prototype, 'read').mockImplementation(async function (this: Scatter, ...call) {
      if (call[2] === 'get') await beforeGet()
      const answer = await read.apply(this, call)
      values.push(...(JSON.stringify(answer).match(/"n":\d+/g) ?? []))
      return answer
    })
    onTestFinished(() => spy.mockRestore())
    return values
  }

  test('reads the fields of its own documents alone', async () => {
    const whole = await ask(documents)
    const values = watchReads(async () => {})
    expect(await ask(10)).toEqual(whole.slice(0, 10))
    expect(values).toHaveLength(10)
  })

  test('is full although one of its documents is deleted before it is read', async () => {
    const [{_id: id}] = await ask(10)
    watchReads(() => cluster.post('/document/delete', {...at, document_ids: [id]}))
    const page = await ask(10)
    expect(page).toEqual((await ask(documents)).slice(0, 10))
    expect(page).not.toContainEqual(expect.objectContaining({_id: id}))
  })
})
