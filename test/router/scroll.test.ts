/** Scrolls through a space of a real cluster whose documents change meanwhile, and the cursors that it refuses. */
import * as fc from 'fast-check'
import {afterAll, beforeAll, expect} from 'vitest'
import {startEtcd, type TestEtcd} from '../harness/etcd.js'
import {property} from '../harness/property.js'
import {describe, test} from '../harness/with-etcd.js'
import {RouterCluster} from './cluster.js'

let etcd: TestEtcd
let cluster: RouterCluster

const fields = [
  {name: 'n', type: 'integer', index: {name: 'by_n', type: 'INVERTED'}},
  {name: 'v', type: 'vector', dimension: 2, index: {name: 'by_v', type: 'FLAT', params: {metric_type: 'L2'}}},
]
const where = (operator: string, value: number) => ({operator: 'AND', conditions: [{field: 'n', operator, value}]})
const documentOf = (id: number, n = 0) => ({_id: `d${id}`, n, v: [id, 0]})

async function createSpace(name: string, partitions = 3) {
  const body = {name, partition_num: partitions, replica_num: 1, fields}
  expect(await cluster.front.call('POST', '/dbs/db/spaces', body)).toMatchObject({status: 200, code: 0})
}
const ask = (verb: string, space: string, body: object) =>
  cluster.post(`/document/${verb}`, {db_name: 'db', space_name: space, ...body})

async function wholeScroll(space: string, body: object): Promise<{ids: string[]; pages: number}> {
  const ids: string[] = []
  let cursor: string | null = null
  let pages = 0
  do {
    const {code, msg, data} = await ask('scroll', space, {...body, cursor})
    expect({code, msg}).toEqual({code: 0, msg: undefined})
    ids.push(...data.documents.map(({_id}: {_id: string}) => _id))
    cursor = data.cursor
    pages++
  } while (cursor !== null)
  return {ids, pages}
}

beforeAll(async () => {
  etcd = await startEtcd()
  cluster = await RouterCluster.start(etcd, 2)
  expect(await cluster.front.call('POST', '/dbs/db')).toMatchObject({status: 200, code: 0})
  await createSpace('still')
  await ask('upsert', 'still', {documents: Array.from({length: 100}, (_, id) => documentOf(id, id % 4))})
  await createSpace('empty')
  await createSpace('moving')
})
afterAll(async () => {
  await cluster?.stop()
  await etcd?.stop()
})

describe('a scroll', () => {
  test.each([
    [{}, 1, 100],
    [{limit: 7}, 15, 100],
    [{limit: 1}, 100, 100],
    [{limit: 100}, 1, 100],
    [{limit: 10, filters: where('<', 2)}, 5, 50],
    [{filters: where('>', 9)}, 1, 0],
  ])('%j gives each document once', async (body, pagesMin, documents) => {
    const {ids, pages} = await wholeScroll('still', body)
    expect([ids.length, new Set(ids).size]).toEqual([documents, documents])
    expect(pages).toBeGreaterThanOrEqual(pagesMin)
  })

  test('has whole pages beside small reads, although it asks the partitions for less at a time', async () => {
    await createSpace('large', 1)
    await ask('upsert', 'large', {documents: Array.from({length: 2_400}, (_, id) => documentOf(id))})
    await ask('query', 'large', {document_ids: ['d0']})
    const {ids, pages} = await wholeScroll('large', {limit: 1_300})
    expect([ids.length, new Set(ids).size, pages]).toEqual([2_400, 2_400, 2])
  })

  test('of an empty space ends at once', async () => {
    expect((await ask('scroll', 'empty', {})).data).toEqual({documents: [], cursor: null})
  })

  test('gives the fields that are asked for', async () => {
    const first = async (body: object) => (await ask('scroll', 'still', {limit: 1, ...body})).data.documents[0]
    const all = await first({vector_value: true})
    expect(Object.keys(all)).toEqual(['_id', 'n', 'v'])
    expect(await first({})).toEqual({_id: all._id, n: all.n})
    expect(await first({fields: ['v']})).toEqual({_id: all._id, v: all.v})
    expect(await first({fields: ['_id']})).toEqual({_id: all._id})
  })

  test('can be limited to one partition', async () => {
    const {data: space} = await cluster.front.call('GET', '/cache/dbs/db/spaces/still')
    const parts = await Promise.all(
      space.partitions.map(({id}: {id: number}) => wholeScroll('still', {partition_id: id, limit: 9})),
    )
    expect(parts.flatMap(({ids}) => ids)).toEqual((await wholeScroll('still', {})).ids)
  })

  const anId = fc.nat(19)
  const change = fc.record({id: anId, n: fc.nat(3), kind: fc.constantFrom('upsert', 'upsert', 'delete')})
  const scroll = {initial: fc.uniqueArray(anId), limit: fc.integer({min: 1, max: 8}), isFiltered: fc.boolean()}
  property(
    'gives each document once that was there all the time, and none twice, while others come, change and go',
    [fc.record(scroll), fc.array(fc.array(change, {maxLength: 4}), {maxLength: 12})],
    async ({initial, limit, isFiltered}, rounds) => {
      const isWanted = (n: number) => !isFiltered || n < 2
      const everyId = Array.from({length: 20}, (_, id) => `d${id}`)
      await ask('delete', 'moving', {document_ids: everyId})
      await ask('upsert', 'moving', {documents: initial.map((id) => documentOf(id))})
      const always = new Set(initial)
      const ever = new Set(initial)
      const found: string[] = []
      let cursor: string | null = null
      for (let round = 0; ; round++) {
        const {code, data} = await ask('scroll', 'moving', {
          limit,
          cursor,
          ...(isFiltered ? {filters: where('<', 2)} : {}),
        })
        expect(code).toBe(0)
        found.push(...data.documents.map(({_id}: {_id: string}) => _id))
        cursor = data.cursor
        if (cursor === null) break
        for (const {id, n, kind} of rounds[round] ?? []) {
          if (kind === 'delete') await ask('delete', 'moving', {document_ids: [`d${id}`]})
          else await ask('upsert', 'moving', {documents: [documentOf(id, n)]})
          if (kind === 'delete' || !isWanted(n)) always.delete(id)
          else ever.add(id)
        }
      }
      expect(new Set(found).size).toBe(found.length)
      expect(found).toEqual(expect.arrayContaining([...always].map((id) => `d${id}`)))
      expect([...ever].map((id) => `d${id}`)).toEqual(expect.arrayContaining(found))
    },
    // Each run makes many requests to a cluster.
    {oneIn: 20},
  )
})

describe('a cursor', () => {
  const cursorOf = async (space: string, body: object = {}): Promise<string> =>
    (await ask('scroll', space, {limit: 1, ...body})).data.cursor
  const refusal = async (space: string, body: object) => {
    const {status, code, msg} = await ask('scroll', space, body)
    expect({status, code}).toEqual({status: 400, code: 6})
    return msg
  }

  test('that is not as it was given is refused', async () => {
    const cursor = await cursorOf('still')
    const wrong = [
      'x',
      '.',
      cursor.slice(0, -1),
      `${cursor} `,
      cursor.replace('.', '..'),
      cursor.slice(2),
      `2${cursor.slice(1)}`,
    ]
    for (const text of wrong) expect(await refusal('still', {cursor: text})).toMatch(/the cursor is not as a scroll/)
    expect(await ask('scroll', 'still', {cursor: 7})).toMatchObject({status: 400, code: 1})
  })

  test('that is empty begins', async () => {
    expect(await ask('scroll', 'still', {cursor: ''})).toMatchObject({code: 0, data: {documents: {length: 100}}})
  })

  test('of another space, filter or choice of partitions is refused', async () => {
    const cursor = await cursorOf('still')
    expect(await refusal('empty', {cursor})).toMatch(/belongs to another space/)
    expect(await refusal('still', {cursor, filters: where('<', 2)})).toMatch(/with other filters/)
    const {data: space} = await cluster.front.call('GET', '/cache/dbs/db/spaces/still')
    expect(await refusal('still', {cursor, partition_id: space.partitions[1].id})).toMatch(/with other filters/)
  })

  test('of a space that was deleted and created again is refused', async () => {
    await createSpace('again', 1)
    await ask('upsert', 'again', {documents: [documentOf(1), documentOf(2)]})
    const cursor = await cursorOf('again')
    await cluster.front.call('DELETE', '/dbs/db/spaces/again')
    await createSpace('again', 1)
    expect(await refusal('again', {cursor})).toMatch(/deleted one of the same name/)
  })

  test('can be used again, with other fields and another limit', async () => {
    const cursor = await cursorOf('still')
    const rest = async (body: object) => (await ask('scroll', 'still', {cursor, ...body})).data.documents
    expect((await rest({})).length).toBe(99)
    expect((await rest({limit: 5, fields: ['_id']})).length).toBe(5)
    expect((await rest({})).length).toBe(99)
  })
})

test.each([
  [{limit: 0}, 400, 6, /limit is 0, but a page has 1 to 10000/],
  [{limit: -1}, 400, 6, /limit is -1/],
  [{limit: 10_001}, 400, 6, /limit is 10001/],
  [{offset: 5}, 400, 1, /unknown key "offset"/],
  [{filter: {}}, 400, 1, /did you mean "filters"/],
  [{fields: ['nothing']}, 400, 6, /nothing/],
  [{partition_id: 999_999}, 400, 6, /999999/],
])('a scroll with %j is refused', async (body, status, code, text) => {
  expect(await ask('scroll', 'still', body)).toMatchObject({status, code, msg: expect.stringMatching(text)})
})
