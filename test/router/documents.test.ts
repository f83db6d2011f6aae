/** The answers of a router to every kind of request, on a cluster of two servers with the exact engine. */
import {afterAll, beforeAll, expect} from 'vitest'
import {slotOf} from '../../src/entity/slot.js'
import {systemClock} from '../../src/env/clock.js'
import {putRecord} from '../../src/meta/repository.js'
import {MemoryGuard} from '../../src/router/memory-guard.js'
import {startEtcd, type TestEtcd} from '../harness/etcd.js'
import {until} from '../harness/until.js'
import {describe, test} from '../harness/with-etcd.js'
import {basic} from '../master/cluster-harness.js'
import {RouterCluster} from './cluster.js'

let etcd: TestEtcd
let cluster: RouterCluster

const at = {db_name: 'db', space_name: 'space'}

const fields = [
  {name: 'i', type: 'integer', index: {name: 'by_i', type: 'INVERTED'}},
  {name: 'l', type: 'long'},
  {name: 'f', type: 'float'},
  {name: 's', type: 'string', index: {name: 'by_s', type: 'BITMAP'}},
  {name: 't', type: 'date'},
  {name: 'v', type: 'vector', dimension: 2},
]

/** The index has no metric and is at the top level. Its type is HNSW, so the metric is L2. */
const indexes = [{name: 'by_v', type: 'HNSW', field_name: 'v'}]

function document(n: number) {
  return {_id: `id${n}`, i: n, l: n, f: n / 10, s: `s${n}`, t: n, v: [n, 0]}
}

const upsert = (documents: readonly unknown[], more = {}) =>
  cluster.post('/document/upsert', {...at, ...more, documents})
const query = (body: object, parameters = '') => cluster.post(`/document/query${parameters}`, {...at, ...body})
const search = (body: object, parameters = '') => cluster.post(`/document/search${parameters}`, {...at, ...body})
const remove = (body: object) => cluster.post('/document/delete', {...at, ...body})
const near = (...numbers: number[]) => [{field: 'v', feature: numbers.flatMap((n) => [n, 0])}]
const where = (field: string, operator: string, value: unknown) => ({
  operator: 'AND',
  conditions: [{field, operator, value}],
})
const idsOf = (documents: readonly {_id: string}[]) => documents.map(({_id}) => _id)

async function createSpace(name: string, more: object = {}) {
  const body = {name, partition_num: 3, replica_num: 1, fields, indexes, ...more}
  expect(await cluster.front.call('POST', '/dbs/db/spaces', body)).toMatchObject({status: 200, code: 0})
}

beforeAll(async () => {
  etcd = await startEtcd()
  cluster = await RouterCluster.start(etcd, 2)
  expect(await cluster.front.call('POST', '/dbs/db')).toMatchObject({status: 200, code: 0})
  await createSpace('space')
  const loaded = await upsert(Array.from({length: 100}, (_, n) => document(n)))
  expect(loaded.data.total).toBe(100)
})
afterAll(async () => {
  await cluster?.stop()
  await etcd?.stop()
})

describe('binary vectors', () => {
  const bits = {space_name: 'bits'}
  const index = {name: 'by_v', type: 'BINARYIVF', params: {metric_type: 'InnerProduct'}}
  const ones = (count: number) => [2 ** Math.min(count, 8) - 1, 2 ** Math.max(count - 8, 0) - 1]
  beforeAll(async () => {
    await createSpace('bits', {fields: [{...fields[5], dimension: 16, format: 'normal', index}], indexes: []})
    const documents = Array.from({length: 17}, (_, count) => ({_id: `ones${count}`, v: ones(count)}))
    expect((await upsert(documents, bits)).data.total).toBe(17)
  })

  test('are found by the number of differing bits, and come back as they were written', async () => {
    const vectors = [{field: 'v', feature: [...ones(0), ...ones(16)]}]
    const {data} = await search({...bits, vectors, limit: 3, vector_value: true})
    expect(data.documents).toEqual([
      [0, 1, 2].map((count) => ({_id: `ones${count}`, _score: count, v: ones(count)})),
      [16, 15, 14].map((count) => ({_id: `ones${count}`, _score: 16 - count, v: ones(count)})),
    ])
  })

  test.each([
    [[1, 256], 'binary vector embedding value overflows constant: 256'],
    [[-1, 0], 'binary vector embedding value overflows constant: -1'],
    [[0.5, 0], 'binary vector embedding can not to uint8 0.5'],
    [[0.1, 0], 'binary vector embedding can not to uint8 0.1'],
    [[254.999999, 0], 'binary vector embedding can not to uint8 254.999999'],
    [[0, 0, 0], 'embedding length'],
  ])('refuse %j in a document and in a search', async (v, message) => {
    const {msg} = await upsert([{v}], bits)
    expect(msg).toContain(message)
    expect(msg).toContain('v takes an array of 2 integers from 0 to 255, for its 16 bits')
    expect((await search({...bits, vectors: [{field: 'v', feature: v}]})).msg).toContain(message)
  })
})

describe('upsert', () => {
  test('answers for each document in the order of the batch', async () => {
    const {status, code, data} = await upsert([document(201), {...document(202), _id: undefined}, document(203)])
    expect({status, code, total: data.total}).toEqual({status: 200, code: 0, total: 3})
    expect(data.document_ids[0]).toEqual({_id: 'id201'})
    expect(data.document_ids[1]._id).toMatch(/^-?\d+$/)
    expect(data.document_ids[2]).toEqual({_id: 'id203'})
    await remove({document_ids: data.document_ids.map(({_id}: {_id: string}) => _id)})
  })

  test('a batch of several megabytes has the same results as a small one, and changes nothing if one is invalid', async () => {
    const text = 'x'.repeat(1_000)
    const documents = Array.from({length: 3_000}, (_, n) => ({...document(1_000 + n), s: text}))
    const {status, code, msg} = await upsert([...documents, {...document(4_000), i: 'many'}])
    expect({status, code}).toEqual({status: 500, code: 6})
    expect(msg).toContain('see documents[3000], _id "id4000"')
    expect((await query({document_ids: ['id1000']})).data.total).toBe(0)
    const {_id: _, ...unnamed} = document(999)
    const {data} = await upsert([...documents, unnamed, {_id: 'id9999', i: 1}])
    expect(data.total).toBe(3_001)
    expect(data.document_ids).toHaveLength(3_002)
    expect(data.document_ids.slice(0, 3_000)).toEqual(documents.map(({_id}) => ({_id})))
    expect(data.document_ids[3_001]).toMatchObject({_id: 'id9999', code: 404})
    const {data: found} = await query({document_ids: ['id1000', 'id3999', data.document_ids[3_000]._id], fields: ['i']})
    expect(found.documents.map(({i}: {i: number}) => i)).toEqual([1_000, 3_999, 999])
    await remove({filters: where('i', '>=', 999), limit: 10_000})
  })

  test('two documents with one id give two results', async () => {
    const {data} = await upsert([document(210), document(211), {...document(210), i: -1}])
    expect(data).toEqual({total: 3, document_ids: [{_id: 'id210'}, {_id: 'id211'}, {_id: 'id210'}]})
    expect((await query({document_ids: ['id210']})).data.documents[0].i).toBe(-1)
    await remove({document_ids: ['id210', 'id211']})
  })

  test('changes only the fields that the document has', async () => {
    await upsert([document(220)])
    expect((await upsert([{_id: 'id220', s: 'new'}])).data).toEqual({total: 1, document_ids: [{_id: 'id220'}]})
    const {data} = await query({document_ids: ['id220'], vector_value: true})
    expect(data.documents).toEqual([
      {_id: 'id220', i: 220, l: 220, f: 22, s: 'new', t: '1970-01-01T00:03:40Z', v: [220, 0]},
    ])
    await remove({document_ids: ['id220']})
  })

  test('refuses documents while their space is being created, because an interrupted creation is undone', async () => {
    await createSpace('begun')
    const {store} = cluster.front
    const {data: space} = await cluster.front.call('GET', '/cache/dbs/db/spaces/begun')
    const key = cluster.master.keys.space(space.db_id, space.id)
    const write = () => upsert([document(240)], {space_name: 'begun'})
    await store.transact({then: [putRecord(key, {...space, version: 1, enabled: false})]})
    // The router learns of the record through its watch.
    await until('a write is refused', async () => (await write()).msg === 'param_error:space:[begun] is being created')
    await store.transact({then: [putRecord(key, space)]})
    expect(await write()).toMatchObject({code: 0})
  })

  test('refuses a new document without its vector, but not the rest of its batch', async () => {
    const {status, code, data} = await upsert([document(230), {_id: 'id231', i: 1}])
    expect({status, code, total: data.total}).toEqual({status: 200, code: 0, total: 1})
    expect(data.document_ids[0]).toEqual({_id: 'id230'})
    expect(data.document_ids[1]).toMatchObject({_id: 'id231', code: 404})
    await remove({document_ids: ['id230']})
  })

  test.each([
    [{documents: []}, 500, 6, 'param_error:empty documents, should set at least one document'],
    [{}, 500, 6, 'param_error:empty documents, should set at least one document'],
    [{documents: null}, 500, 6, 'param_error:empty documents, should set at least one document'],
    [
      {documents: [1]},
      500,
      6,
      'param_error:data format error, object is required but received number; see documents[0]',
    ],
    [
      {documents: [document(300), {nothing: 1}]},
      500,
      6,
      'param_error:unrecognizable field, nothing is not found in space[space] fields; ' +
        'the space has i, l, f, s, t, v; see documents[1]',
    ],
    [
      {documents: [document(300), {_id: 'x', v: {feature: [1, 2]}}]},
      500,
      6,
      'param_error:vector field v embedding value should be arrry, but is: {"feature":[1,2]}; ' +
        'v takes an array of 2 numbers; see documents[1], _id "x"',
    ],
    [
      {documents: [document(300)], partitions: [999]},
      500,
      6,
      'param_error:partition id 999 not belong to space[space]',
    ],
    [
      {documents: {}},
      400,
      1,
      'json: cannot unmarshal object into Go struct field DocumentRequest.documents of type []json.RawMessage',
    ],
    [
      {documents: [document(300)], partitions: ['1']},
      400,
      1,
      'json: cannot unmarshal array into Go struct field DocumentRequest.partitions of type []uint32',
    ],
    [
      {documents: [document(300)], space_name: 'none'},
      500,
      6,
      'param_error:db:[db] space:[none] err:[space_not_exist]',
    ],
    [{documents: [document(300)], db_name: 'none'}, 500, 6, 'param_error:db:[none] space:[space] err:[db_not_exist]'],
    [
      {documents: [document(300)], db_name: 5},
      400,
      1,
      'json: cannot unmarshal number 5 into Go struct field DocumentRequest.db_name of type string',
    ],
  ])('refuses %j', async (body, status, code, msg) => {
    expect(await cluster.post('/document/upsert', {...at, ...body})).toMatchObject({status, code, msg})
    expect((await query({document_ids: ['id300']})).data.total).toBe(0)
  })

  test.each(['{', 'nonsense', ''])('refuses a body that is not JSON: %s', async (body) => {
    expect(await cluster.front.call('POST', '/document/upsert', body)).toMatchObject({status: 400, code: 1})
  })

  test.each(['null', '[]', '"x"'])('refuses a body that is not an object: %s', async (body) => {
    const {status, code} = await cluster.front.call('POST', '/document/upsert', body)
    expect([
      [500, 6],
      [400, 1],
    ]).toContainEqual([status, code])
  })
})

describe('an id', () => {
  test.each([7, -1.5, 1e21, true, 'a b', '中文', '😀', ' ', '%', "it's", '\u0000', 'x'.repeat(3_000)])(
    'that an upsert accepts is found and deleted by every route: %j',
    async (_id) => {
      expect((await upsert([{...document(1), _id}])).data.total).toBe(1)
      const found = (await query({document_ids: [_id]})).data.documents
      expect(found).toHaveLength(1)
      const [{_id: stored}] = found
      expect((await query({document_ids: [stored]})).data.documents).toHaveLength(1)
      expect((await query({document_ids: [_id], get_by_hash: true})).data.total).toBe(1)
      expect((await remove({document_ids: [_id]})).data).toEqual({total: 1, document_ids: [stored]})
    },
  )
})

describe('query by ids', () => {
  test('returns documents in the order of the ids, omits missing ones, and repeats repeated ones', async () => {
    const {data} = await query({document_ids: ['id7', 'none', 'id3', 'id7'], fields: ['i']})
    expect(data).toEqual({
      total: 3,
      documents: [
        {_id: 'id7', i: 7},
        {_id: 'id3', i: 3},
        {_id: 'id7', i: 7},
      ],
    })
    expect((await query({document_ids: ['none']})).data).toEqual({total: 0, documents: []})
  })

  test('returns the scalar fields unless the request names others', async () => {
    const one = async (body: object) => (await query({document_ids: ['id1'], ...body})).data.documents[0]
    expect(await one({})).toEqual({_id: 'id1', i: 1, l: 1, f: 0.1, s: 's1', t: '1970-01-01T00:00:01Z'})
    expect(await one({fields: ['_id']})).toEqual({_id: 'id1'})
    expect(await one({fields: ['v']})).toEqual({_id: 'id1', v: [1, 0]})
    expect(await one({vector_value: true})).toHaveProperty('v', [1, 0])
    expect((await query({document_ids: ['id1']}, '?queryOnlyId=1')).data.documents).toEqual([{_id: 'id1'}])
  })

  test('with get_by_hash returns one element for each id', async () => {
    const {status, data} = await query({document_ids: ['id1', 'none'], get_by_hash: true, fields: ['i']})
    expect(status).toBe(200)
    expect(data).toEqual({
      total: 1,
      documents: [
        {_id: 'id1', i: 1},
        {_id: 'none', code: 404, msg: 'document_not_exist'},
      ],
    })
  })

  test('counts a document whose own field `code` is 404 as found', async () => {
    const space_name = 'statuses'
    await createSpace(space_name, {fields: [...fields, {name: 'code', type: 'integer'}]})
    await upsert([{...document(1), code: 404}], {space_name})
    expect((await query({space_name, document_ids: ['id1', 'none'], get_by_hash: true})).data.total).toBe(1)
  })

  test('finds documents that were written through `partitions`, which get_by_hash does not', async () => {
    const {data: space} = await cluster.front.call('GET', '/cache/dbs/db/spaces/space')
    const otherPartition = space.partitions[slotOf('stray') > space.partitions[2].partition_slot ? 0 : 2].id
    await upsert([{...document(1), _id: 'stray'}], {partitions: [otherPartition]})
    expect(idsOf((await query({document_ids: ['id1', 'stray']})).data.documents)).toEqual(['id1', 'stray'])
    expect((await query({document_ids: ['stray'], get_by_hash: true})).data.documents[0].code).toBe(404)
    expect((await remove({document_ids: ['stray']})).data).toEqual({total: 1, document_ids: ['stray']})
    expect((await query({document_ids: ['stray']})).data.total).toBe(0)
  })

  test('reads through a partition by its cursor', async () => {
    const {data: space} = await cluster.front.call('GET', '/cache/dbs/db/spaces/space')
    const seen: string[] = []
    for (const {id: partition_id} of space.partitions) {
      for (let cursor = '-1'; ;) {
        const {data} = await query({document_ids: [cursor], partition_id, next: true})
        const [found] = data.documents
        if (found.code === 404) break
        expect(Number(found._docid)).toBeGreaterThan(Number(cursor))
        expect((await query({document_ids: [found._docid], partition_id})).data.documents[0]._id).toBe(found._id)
        cursor = found._docid
        seen.push(found._id)
      }
    }
    expect(seen.sort()).toEqual(Array.from({length: 100}, (_, n) => `id${n}`).sort())
  })

  test('reports an invalid docid in its own element', async () => {
    const {data: space} = await cluster.front.call('GET', '/cache/dbs/db/spaces/space')
    const partition_id = space.partitions[0].id
    const {status, data} = await query({document_ids: ['aaa', '0', '-1', '99999'], partition_id})
    expect(status).toBe(200)
    expect(data.total).toBe(1)
    expect(data.documents[0].msg).toBe(
      'primary_key_is_invalid:key: [aaa] convert to int32 failed, err: [invalid syntax]',
    )
    expect(data.documents[1]._id).toMatch(/^id/)
    expect(data.documents[2].msg).toBe('primary_key_is_invalid:docid: [-1] less than 0')
    expect(data.documents[3]).toEqual({_id: '99999', code: 404, msg: 'document_not_exist'})
    const next = await query({document_ids: ['-2'], partition_id, next: true})
    expect(next.data.documents[0].msg).toBe('primary_key_is_invalid:docid: [-2] less than -1 with next as true')
  })
})

describe('query by filter', () => {
  test('returns the number of returned documents as total, in any order', async () => {
    const {data} = await query({filters: where('i', '<', 10), limit: 100})
    expect(data.total).toBe(10)
    expect(idsOf(data.documents).sort()).toEqual(Array.from({length: 10}, (_, n) => `id${n}`))
    expect((await query({filters: where('i', '>=', 0)})).data.total).toBe(50)
    expect((await query({filters: where('i', '>', 1000)})).data).toEqual({total: 0, documents: []})
    expect((await query({filters: where('s', 'IN', ['s1', 's2', '"']), fields: ['s']})).data.total).toBe(2)
  })

  test('returns pages that are disjoint parts of one order', async () => {
    const ask = async (page: object) => idsOf((await query({filters: where('i', '>=', 0), ...page})).data.documents)
    const all = await ask({limit: 100})
    expect(all.length).toBe(100)
    expect(await ask({limit: 10, page_size: 5, page_num: 1})).toEqual(all.slice(0, 5))
    expect(await ask({limit: 10, page_size: 5, page_num: 2})).toEqual(all.slice(5, 10))
    expect(await ask({limit: 10, page_size: 5, page_num: 3})).toEqual([])
    expect(await ask({limit: 10, page_size: 5, page_num: 2, offset: 15})).toEqual(all.slice(20, 25))
    expect(await ask({limit: 10, offset: 98})).toEqual(all.slice(98))
    expect(await ask({limit: 10, offset: 110})).toEqual([])
  })

  test('can be limited to one partition', async () => {
    const {data: space} = await cluster.front.call('GET', '/cache/dbs/db/spaces/space')
    const counts = await Promise.all(
      space.partitions.map(
        async ({id}: {id: number}) =>
          (await query({filters: where('i', '>=', 0), limit: 100, partition_id: id})).data.total,
      ),
    )
    expect(counts.every((count) => count > 0)).toBe(true)
    expect(counts.reduce((sum, count) => sum + count)).toBe(100)
  })
})

describe('query refuses', () => {
  const filters = where('i', '=', 1)
  const many = Array.from({length: 500}, (_, n) => `x${n}`)
  test.each([
    [{}, 400, 442],
    [{document_ids: []}, 400, 442],
    [{document_ids: null, filters: {operator: 'AND', conditions: []}}, 400, 442],
    [{document_ids: ['a'], filters}, 400, 444],
    [{document_ids: many}, 422, 441],
    [{document_ids: [{}]}, 400, 1],
    [{document_ids: 'a'}, 400, 1],
    [{filters: []}, 400, 1],
    [{filters: {conditions: []}}, 400, 300],
    [{filters: where('i', '~', 1)}, 400, 301],
    [{filters: where('l', '=', 1)}, 400, 6],
    [{filters, limit: -1}, 400, 6],
    [{filters, limit: 'ten'}, 400, 1],
    [{filters, limit: 2 ** 31}, 400, 1],
    [{filters, fields: ['nothing']}, 400, 6],
    [{filters, sort: [{nothing: 'asc'}]}, 400, 6],
    [{filters, sort: ['_score', 'i', {_id: {order: 'desc', missing: '_first'}}, {i: 'down'}]}, 400, 6],
    [{filters, sort: 'i'}, 400, 6],
    [{filters, partition_names: ['p']}, 400, 6],
    [{filters, partition_id: 999}, 400, 6],
    [{document_ids: ['1'], partition_id: 999}, 400, 6],
    [{document_ids: ['1'], partition_id: '1'}, 400, 1],
    [{document_ids: ['1'], space_name: 'none'}, 500, 6],
  ])('%.90j', async (body, status, code) => {
    const answer = await query(body)
    expect({status: answer.status, code: answer.code}, answer.msg).toEqual({status, code})
  })

  test('unknown sort options, which it ignores', async () => {
    for (const sort of [
      ['_score', '_id', 'i', {i: 'asc'}, {s: {order: 'desc', mode: 'min', unmapped_type: 'x'}}],
      [],
    ]) {
      expect(await query({filters, sort})).toMatchObject({status: 200, code: 0})
    }
  })
})

describe('search', () => {
  test('finds the nearest documents of all partitions, nearest first', async () => {
    const {status, data} = await search({vectors: near(42.25), limit: 3, fields: ['i']})
    expect(status).toBe(200)
    expect(data).toEqual({
      documents: [
        [
          {_id: 'id42', _score: 0.0625, i: 42},
          {_id: 'id43', _score: 0.5625, i: 43},
          {_id: 'id41', _score: 1.5625, i: 41},
        ],
      ],
    })
  })

  test('orders documents with equal scores by id', async () => {
    const {data} = await search({vectors: near(10.5), limit: 2, fields: ['_id']})
    expect(idsOf(data.documents[0])).toEqual(['id10', 'id11'])
  })

  test('returns a list for each query vector', async () => {
    const {data} = await search({vectors: near(0, 99, 50), limit: 1, fields: ['_id']})
    expect(data.documents.map(idsOf)).toEqual([['id0'], ['id99'], ['id50']])
  })

  test('returns the fields that the request names', async () => {
    const one = async (body: object) => (await search({vectors: near(1), limit: 1, ...body})).data.documents[0][0]
    expect(Object.keys(await one({}))).toEqual(['_id', '_score', 'i', 'l', 'f', 's', 't'])
    expect(await one({fields: ['_id']})).toEqual({_id: 'id1', _score: 0})
    expect(await one({vector_value: true})).toHaveProperty('v', [1, 0])
  })

  test('applies filters, pages and score limits', async () => {
    const ids = async (body: object) =>
      (await search({vectors: near(0), fields: ['_id'], ...body})).data.documents.map(idsOf)
    expect(await ids({filters: where('i', '>', 90), limit: 2})).toEqual([['id91', 'id92']])
    expect(await ids({limit: 4, page_size: 2, page_num: 2})).toEqual([['id2', 'id3']])
    expect(await ids({limit: 2, offset: 5})).toEqual([['id5', 'id6']])
    expect(await ids({vectors: [{...near(0)[0], max_score: 4}]})).toEqual([['id0', 'id1', 'id2']])
    expect(await ids({vectors: [{...near(0)[0], min_score: 9500}]})).toEqual([['id98', 'id99']])
    expect(await ids({vectors: [{...near(0)[0], symbol: '<=', value: 1}]})).toEqual([['id0', 'id1']])
  })

  test('takes vectors as base64 of 32-bit floats', async () => {
    const feature = Buffer.from(Float32Array.of(2, 0, 7, 0).buffer).toString('base64')
    const {data} = await search({limit: 1, vectors: [{field: 'v', feature}]})
    expect(data).toEqual((await search({limit: 1, vectors: near(2, 7)})).data)
    expect(data?.documents).toHaveLength(2)
  })

  test('returns an empty list of documents if the filter matches nothing, and one empty list for each query if no score does', async () => {
    expect((await search({vectors: near(0), filters: where('i', '>', 1000)})).data).toEqual({documents: []})
    expect((await search({vectors: [{...near(0)[0], max_score: -1}]})).data).toEqual({documents: [[]]})
    await createSpace('empty')
    expect((await search({space_name: 'empty', vectors: near(0, 1)})).data).toEqual({documents: [[], []]})
  })

  test.each([
    [{}, 500, 460],
    [{vectors: []}, 500, 460],
    [{vectors: null}, 500, 460],
    [{vectors: {}}, 400, 1],
    [{vectors: [1]}, 400, 1],
    [{vectors: [{field: 'none', feature: [1, 2]}]}, 400, 6],
    [{vectors: [{field: 'i', feature: [1, 2]}]}, 400, 6],
    [{vectors: [{field: 'v'}]}, 400, 6],
    [{vectors: [{field: 'v', feature: []}]}, 400, 6],
    [{vectors: [{field: 'v', feature: 'AAAA'}]}, 400, 6],
    [{vectors: [{field: 'v', feature: [1]}]}, 400, 6],
    [{vectors: [{field: 'v', feature: [1, 2, 3]}]}, 400, 6],
    [{vectors: [{field: 'v', feature: [1, 'x']}]}, 400, 6],
    [{vectors: [{field: 'v', feature: [1, 1e39]}]}, 400, 6],
    [{vectors: [{field: 'v', feature: {feature: [1, 2]}}]}, 400, 6],
    [{vectors: [{field: 'v', feature: [1, 2], format: 'odd'}]}, 400, 6],
    [{vectors: [{field: 'v', feature: [1, 2], symbol: '~', value: 1}]}, 400, 6],
    [{vectors: [{field: 'v', feature: [1, 2], min_score: 'x'}]}, 400, 1],
    [{vectors: [...near(1), ...near(1, 2)]}, 400, 6],
    [{vectors: [...near(1), ...near(1)], ranker: {type: 'Other'}}, 400, 6],
    [{vectors: [...near(1), ...near(1)], ranker: {type: 'WeightedRanker', params: [1]}}, 400, 6],
    [{vectors: near(1), limit: -1}, 400, 6],
    [{vectors: near(1), index_params: 'x'}, 400, 6],
    [{vectors: near(1), fields: ['none']}, 400, 6],
    [{vectors: near(1), filters: where('s', '<', 'x')}, 400, 6],
  ])('refuses %.90j', async (body, status, code) => {
    const answer = await search(body)
    expect({status: answer.status, code: answer.code}, answer.msg).toEqual({status, code})
  })

  test('adds the weighted scores of several vectors', async () => {
    const vectors = [...near(1), ...near(3)]
    const ranker = {type: 'WeightedRanker', params: [1, 3]}
    const {data} = await search({vectors, ranker, limit: 100, fields: ['_id']})
    expect(data.documents[0][0]).toEqual({_id: 'id2', _score: 4})
    const single = await search({vectors: near(1), ranker: 'ignored', limit: 1, fields: ['_id']})
    expect(idsOf(single.data.documents[0])).toEqual(['id1'])
  })

  test('finds the same for many vectors at once as for each of them', async () => {
    const wanted = Array.from({length: 130}, (_, n) => n % 100)
    const request = {limit: 60, fields: ['_id'], filters: where('i', '<', 90)}
    const {data} = await search({...request, vectors: near(...wanted)})
    expect(data.documents).toHaveLength(130)
    const single = await search({...request, vectors: near(99)})
    expect([data.documents[99], Object.keys(data)]).toEqual([single.data.documents[0], ['documents']])
    const nothing = await search({...request, vectors: near(...wanted), filters: where('i', '>', 1_000_000)})
    expect(nothing.data).toEqual({documents: []})
    expect(await search({limit: 100_000, vectors: near(...wanted)})).toMatchObject({
      status: 400,
      msg: 'param_error:130 vectors × 100000 documents are 13000000 hits, but a search has at most 1000000',
    })
  })

  test.each(['leader', 'random', 'least_connection', 'nearest_connection', 'whatever'])(
    'accepts load_balance %s',
    async (load_balance) => {
      const {data} = await search({vectors: near(5), limit: 1, load_balance, fields: ['_id']})
      expect(idsOf(data.documents[0])).toEqual(['id5'])
    },
  )

  test('orders the documents of an InnerProduct space by descending score', async () => {
    await createSpace('product', {
      indexes: [{name: 'by_v', type: 'FLAT', field_name: 'v', params: {metric_type: 'InnerProduct'}}],
    })
    await upsert(
      Array.from({length: 30}, (_, n) => document(n)),
      {space_name: 'product'},
    )
    const {data} = await search({space_name: 'product', vectors: near(1), limit: 3, fields: ['_id']})
    expect(data.documents[0]).toEqual([
      {_id: 'id29', _score: 29},
      {_id: 'id28', _score: 28},
      {_id: 'id27', _score: 27},
    ])
  })
})

describe('delete', () => {
  test('deletes documents by id, and reports each id once', async () => {
    await upsert([document(400), document(401)])
    expect((await remove({document_ids: ['id401', 'none', 'id401', 'id400']})).data).toEqual({
      total: 2,
      document_ids: ['id401', 'id400'],
    })
    expect((await remove({document_ids: ['id400']})).data).toEqual({total: 0, document_ids: []})
  })

  test('deletes documents by filter, up to the limit in each partition', async () => {
    const documents = Array.from({length: 30}, (_, n) => ({...document(n), _id: `gone${n}`, i: 500}))
    await upsert(documents)
    const first = await remove({filters: where('i', '=', 500), limit: 2})
    expect(first.data).toMatchObject({total: 6, more: true})
    const rest = await remove({filters: where('i', '=', 500)})
    expect(rest.data).toEqual({total: 24, document_ids: expect.any(Array)})
    expect(new Set([...first.data.document_ids, ...rest.data.document_ids]).size).toBe(30)
    expect((await query({filters: where('i', '=', 500)})).data.total).toBe(0)
  })

  test.each([
    [{}, 400, 425],
    [{document_ids: [], filters: {operator: 'AND', conditions: []}}, 400, 425],
    [{document_ids: ['a'], filters: where('i', '=', 1)}, 400, 423],
    [{document_ids: Array.from({length: 500}, (_, n) => `x${n}`)}, 400, 424],
    [{document_ids: [['a']]}, 400, 1],
    [{query: {document_ids: ['a']}}, 400, 1],
    [{filters: where('nothing', '=', 1)}, 400, 6],
    [{document_ids: ['a'], space_name: 'none'}, 500, 6],
  ])('refuses %.90j', async (body, status, code) => {
    const answer = await remove(body)
    expect({status: answer.status, code: answer.code}, answer.msg).toEqual({status, code})
  })
})

test.each([
  [
    {field: 'i', operator: 'IN', value: [1, 2]},
    'i takes <, <=, >, >=, = or != with a number, ONE OF or NONE OF with an array of them',
  ],
  [{field: 's', operator: '>', value: 'x'}, 's takes =, !=, PREFIX or CONTAINS with a string'],
  [{field: 's', operator: 'IN', value: [1]}, 'IN or NOT IN with an array of strings'],
  [{field: 'I', operator: '=', value: 1}, 'did you mean i?'],
  [{field: 'f', operator: '=', value: 1}, 'f needs a scalar index'],
  [{field: 'v', operator: '=', value: 1}, 'v is a vector'],
])('a refused filter names its condition and what the field takes: %j', async (condition, text) => {
  const filters = {operator: 'AND', conditions: [{field: 'i', operator: '>', value: 0}, condition]}
  const answer = await query({filters})
  expect(answer).toMatchObject({status: 400, code: 6, msg: expect.stringContaining(text)})
  expect(answer.msg).toMatch(/see filters\.conditions\[1\]$/)
})

test('a nullable field keeps null, returns it, and finds it by IS NULL only', async () => {
  const index = {type: 'INVERTED'}
  const nullable = true
  const v = {name: 'v', type: 'vector', dimension: 2, index: {type: 'FLAT'}}
  const maybe = [
    {name: 'price', type: 'float', index, nullable},
    {name: 'made', type: 'date', index, nullable},
    {name: 'tags', type: 'string_array', index, nullable},
    {name: 'n', type: 'integer', index},
  ]
  await createSpace('maybe', {fields: [...maybe, v], indexes: []})
  const space_name = 'maybe'
  const documents = [
    {_id: 'all', price: 0, made: 0, tags: [], n: 0, v: [1, 0]},
    {_id: 'none', v: [2, 0]},
    {_id: 'null', price: null, made: null, tags: null, v: [3, 0]},
  ]
  expect((await upsert(documents, {space_name})).data.total).toBe(3)
  const found = async (...conditions: object[]) =>
    idsOf((await query({space_name, filters: {operator: 'AND', conditions}})).data.documents).sort()
  expect((await query({space_name, document_ids: ['all', 'none']})).data.documents).toEqual([
    {_id: 'all', price: 0, made: '1970-01-01T00:00:00Z', tags: [], n: 0},
    {_id: 'none', price: null, made: null, tags: null, n: 0},
  ])
  expect(await found({field: 'price', operator: '<', value: 50})).toEqual(['all'])
  expect(await found({field: 'price', operator: '!=', value: 50})).toEqual(['all'])
  expect(await found({field: 'tags', operator: 'NOT IN', value: ['x']})).toEqual(['all'])
  expect(await found({field: 'made', operator: 'IS NULL'})).toEqual(['none', 'null'])
  expect(await found({field: 'price', operator: 'IS NOT NULL'})).toEqual(['all'])
  expect(
    (
      await upsert(
        [
          {_id: 'all', price: null},
          {_id: 'none', price: 7},
        ],
        {space_name},
      )
    ).data.total,
  ).toBe(2)
  expect(await found({field: 'price', operator: 'IS NULL'})).toEqual(['all', 'null'])
  const asked = (field: string) => ({operator: 'AND', conditions: [{field, operator: 'IS NULL'}]})
  expect(await query({space_name, filters: asked('n')})).toMatchObject({
    status: 400,
    code: 6,
    msg: expect.stringContaining('field:[n] is not nullable, so every document has a value'),
  })
  expect(await upsert([{_id: 'x', n: null}], {space_name})).toMatchObject({status: 500, code: 6})
})

test('a range rule sends each document to the partitions of its month', async () => {
  const ranges = [
    {name: 'march', value: '2024-04-01'},
    {name: 'april', value: '2024-05-01'},
  ]
  await createSpace('months', {partition_num: 2, partition_rule: {type: 'RANGE', field: 't', ranges}})
  const space_name = 'months'
  const on = (id: string, t: string) => ({...document(1), _id: id, t})
  expect((await upsert([on('m', '2024-03-31'), on('a', '2024-04-01')], {space_name})).data.total).toBe(2)
  const april = await search({space_name, vectors: near(1), partition_names: ['april'], fields: ['_id']})
  expect(april.data.documents.map(idsOf)).toEqual([['a']])
  expect((await query({space_name, document_ids: ['a', 'm'], get_by_hash: true})).data.total).toBe(2)
  expect((await query({space_name, document_ids: ['a', 'm'], partition_names: ['march']})).data.total).toBe(1)
  expect(await upsert([on('x', '2025-01-01')], {space_name})).toMatchObject({status: 422, code: 6})
  expect(await upsert([{_id: 'm', i: 2}], {space_name})).toMatchObject({
    status: 422,
    msg: 'param_error:document must have partition rule field; t decides where it is stored; see documents[0], _id "m"',
  })
  expect(await search({space_name, vectors: near(1), partition_names: ['may']})).toMatchObject({status: 400, code: 6})
})

test('ranges are added and dropped while the space serves', async () => {
  const ranges = [
    {name: 'march', value: '2024-04-01'},
    {name: 'april', value: '2024-05-01'},
  ]
  const space_name = 'rolling'
  await createSpace(space_name, {partition_num: 2, partition_rule: {type: 'RANGE', field: 't', ranges}})
  const change = (body: object) => cluster.front.call('PUT', `/dbs/db/spaces/${space_name}`, body)
  const on = (id: string, t: string) => ({...document(1), _id: id, t})
  const all = () => query({space_name, document_ids: ['m', 'a', 'n']})
  await upsert([on('m', '2024-03-31'), on('a', '2024-04-01')], {space_name})
  const later = {name: 'june', value: '2024-07-01'}
  const added = {type: 'RANGE', ranges: [later, {name: 'may', value: '2024-06-01'}]}
  expect(await change({operator_type: 'ADD', partition_rule: added})).toMatchObject({code: 0})
  expect((await upsert([on('n', '2024-05-31')], {space_name})).data.total).toBe(1)
  expect(idsOf((await all()).data.documents)).toEqual(['m', 'a', 'n'])
  const may = await search({space_name, vectors: near(1), partition_names: ['may'], fields: ['_id']})
  expect(may.data.documents.map(idsOf)).toEqual([['n']])
  expect(await change({operator_type: 'DROP', partition_name: 'april'})).toMatchObject({code: 0})
  expect(idsOf((await all()).data.documents)).toEqual(['m', 'n'])
  expect((await upsert([on('a', '2024-04-01')], {space_name})).data.total).toBe(1)
  expect(idsOf((await search({space_name, vectors: near(1), limit: 9})).data.documents[0]).sort()).toEqual([
    'a',
    'm',
    'n',
  ])
})

test('index operations report the number of partitions that they reached', async () => {
  expect((await cluster.post('/index/flush', at)).data).toEqual({_shards: {total: 3, successful: 3}})
  expect((await cluster.post('/index/forcemerge', at)).data).toEqual({_shards: {total: 3, successful: 3}})
  expect((await cluster.post('/index/rebuild', {...at, drop_before_rebuild: true})).data._shards.total).toBe(3)
  expect(await cluster.post('/index/rebuild', {...at, partition_id: 999})).toMatchObject({status: 400, code: 6})
  expect(await cluster.post('/index/flush', {...at, space_name: 'none'})).toMatchObject({status: 500, code: 6})
})

describe('a filter inside a filter', () => {
  const either = (...conditions: object[]) => ({operator: 'OR', conditions})
  const i = (operator: string, value: unknown) => ({field: 'i', operator, value})

  test('selects by AND and OR together', async () => {
    const few = either(
      {operator: 'AND', conditions: [i('>', 50), i('<', 53)]},
      {field: 's', operator: 'IN', value: ['s9']},
    )
    const filters = {operator: 'AND', conditions: [i('!=', 51), few]}
    expect(idsOf((await query({filters})).data.documents).toSorted()).toEqual(['id52', 'id9'])
    expect(idsOf((await search({vectors: near(0), filters})).data.documents[0])).toEqual(['id9', 'id52'])
  })

  test.each([
    [either(i('~', 1)), 301, 'see filters.conditions[1].conditions[0]'],
    [
      either(i('=', 1), {field: 'f', operator: '=', value: 1}),
      6,
      'f needs a scalar index; see filters.conditions[1].conditions[1]',
    ],
    [{conditions: [i('=', 1)]}, 300, 'filter_operator_type_err'],
    [{...either(i('=', 1)), field: 'i'}, 1, 'Condition has both conditions and a field'],
  ])('%j is refused with its place', async (group, code, reason) => {
    const filters = {operator: 'AND', conditions: [i('=', 1), group]}
    expect(await query({filters})).toMatchObject({status: 400, code, msg: expect.stringContaining(reason)})
  })
})

describe('an unknown key in a request', () => {
  const inB = where('s', 'IN', ['s1'])
  const search = {...at, vectors: near(1)}
  const rows: readonly [verb: string, body: object, says: string][] = [
    ['search', {...search, filter: inB}, 'unknown key "filter" in SearchDocumentRequest: did you mean "filters"?'],
    ['search', {...search, Filtres: inB}, 'did you mean "filters"?'],
    ['search', {...search, where: inB}, 'unknown key "where" in SearchDocumentRequest: known are db_name, space_name'],
    ['search', {...search, filters: {...inB, condition: [0]}}, 'unknown key "condition" in Filter'],
    ['search', {...search, vectors: [{...near(1)[0], minscore: 1}]}, 'did you mean "min_score"?'],
    ['query', {...at, filters: {operator: 'AND', conditions: [{...inB.conditions[0], op: '='}]}}, '"op" in Condition'],
    [
      'delete',
      {...at, filters: inB, limits: 1},
      'unknown key "limits" in SearchDocumentRequest: did you mean "limit"?',
    ],
    ['upsert', {...at, documents: [document(1)], partition: [1]}, 'did you mean "partitions"?'],
    ['query', {...at, document_ids: ['id1'], where: inB}, 'unknown key "where"'],
    ['delete', {...at, document_ids: ['id1'], conditions: inB.conditions}, 'unknown key "conditions"'],
    ['delete', {...at, s: 's1'}, 'unknown key "s"'],
  ]
  test.each(rows)('is refused by its name: %s %j', async (verb, body, says) => {
    const answer = await cluster.post(`/document/${verb}`, body)
    expect(answer).toMatchObject({status: 400, code: 1, msg: expect.stringContaining(says)})
  })

  test('is accepted where clients of Vearch send it', async () => {
    const body = {
      ...at,
      l2_sqrt: false,
      trace: true,
      get_by_query: true,
      vectors: [{...near(1)[0], weight: 1, index_type: 'HNSW'}],
      limit: 1,
    }
    expect((await cluster.post('/document/search', body)).data.documents[0][0]._id).toBe('id1')
    const again = {...at, document_ids: ['id1'], documents: [document(1)]}
    expect(await cluster.post('/document/upsert', again)).toMatchObject({code: 0, data: {total: 1}})
  })
})

describe('a document with document_ids added', () => {
  test.each(['query', 'delete'])('is accepted as a %s by these ids', async (verb) => {
    await cluster.post('/document/upsert', {...at, documents: [{...document(1), _id: 'sent back'}]})
    const answer = await cluster.post(`/document/${verb}`, {...document(1), ...at, document_ids: ['sent back']})
    expect(answer).toMatchObject({status: 200, code: 0, data: {total: 1}})
  })
})

describe('an alias', () => {
  test('names a space in its own database, but never replaces a space of that name', async () => {
    await cluster.front.call('POST', '/dbs/other')
    await cluster.front.call('POST', '/alias/shortcut/dbs/db/spaces/space')
    const ids = {document_ids: ['id1']}
    expect((await query({...ids, space_name: 'shortcut'})).data.total).toBe(1)
    expect((await query({...ids, db_name: '', space_name: 'shortcut'})).data.total).toBe(1)
    expect(await query({...ids, db_name: 'other', space_name: 'shortcut'})).toMatchObject({
      status: 500,
      msg: 'param_error:db:[other] space:[shortcut] err:[space_not_exist]',
    })
    await cluster.front.call('POST', '/alias/empty/dbs/db/spaces/space')
    expect((await query({...ids, space_name: 'empty'})).data.total).toBe(0)
  })

  test('follows its space to a new name, and serves no other space that takes a name it had', async () => {
    const {front} = cluster
    const v = {name: 'v', type: 'vector', dimension: 2, index: {type: 'FLAT'}}
    const create = async (space_name: string, _id: string) => {
      await createSpace(space_name, {fields: [v], indexes: []})
      expect((await upsert([{_id, v: [0, 1]}], {space_name})).data.total).toBe(1)
    }
    const served = async () => {
      const {data, msg} = await query({space_name: 'app', document_ids: ['first', 'second', 'third']})
      return msg ?? idsOf(data.documents)
    }
    await create('live', 'first')
    const {id} = (await front.call('GET', '/dbs/db')).data
    await front.call('POST', `/alias/app/dbs/${id}/spaces/live`)
    expect(await front.call('PUT', '/dbs/db/spaces/live', {name: 'old', partition_num: 9})).toMatchObject({code: 6})
    expect(await front.call('PUT', '/dbs/db/spaces/live', {name: 'old'})).toMatchObject({code: 0})
    await create('live', 'second')
    expect(await served()).toEqual(['first'])

    expect(await front.call('DELETE', '/dbs/db/spaces/old')).toMatchObject({code: 0})
    expect((await front.call('GET', '/alias/app')).data).toEqual({name: 'app', db_name: 'db', space_name: 'old'})
    await create('old', 'third')
    expect(await served()).toMatch('the space of this alias was deleted; PUT /alias/app/dbs/db/spaces/old')
    await front.call('PUT', '/alias/app/dbs/db/spaces/old')
    expect(await served()).toEqual(['third'])
  })
})

test('a search and a delete keep to partition_id, and a delete refuses to skip documents', async () => {
  const space_name = 'divided'
  const fields = [
    {name: 'n', type: 'integer', index: {type: 'INVERTED'}},
    {name: 'v', type: 'vector', dimension: 2, index: {type: 'FLAT'}},
  ]
  await createSpace(space_name, {fields, indexes: [], partition_num: 2})
  await upsert(
    Array.from({length: 20}, (_, n) => ({_id: `${n}`, n, v: [n, 1]})),
    {space_name},
  )
  const [{pid: partition_id}] = (await cluster.front.call('GET', '/dbs/db/spaces/divided')).data.partitions
  const all = {
    db_name: 'db',
    space_name,
    filters: {operator: 'AND', conditions: [{field: 'n', operator: '>=', value: 0}]},
  }
  const own = idsOf((await query({...all, partition_id})).data.documents).sort()
  expect(own.length).toBeLessThan(20)
  const found = await cluster.post('/document/search', {...all, partition_id, vectors: [{field: 'v', feature: [1, 1]}]})
  expect(idsOf(found.data.documents[0]).sort()).toEqual(own)
  expect(await cluster.post('/document/delete', {...all, offset: 10})).toMatchObject({status: 400, code: 6})
  expect((await cluster.post('/document/delete', {...all, partition_id})).data.document_ids.sort()).toEqual(own)
})

describe('other routes', () => {
  test('of a master are forwarded, and always answered with status 200', async () => {
    expect(await cluster.front.call('GET', '/dbs/none')).toMatchObject({status: 200, code: 200})
    expect(await cluster.front.call('GET', '/dbs', undefined, {authorization: ''})).toMatchObject({
      status: 200,
      code: 3,
    })
    expect((await cluster.front.call('GET', '/dbs/db/spaces/space?detail=true')).data.space_name).toBe('space')
    expect(await cluster.front.call('POST', '/dbs/db')).toMatchObject({status: 200, code: 201})
  })

  test('require the same authentication as at the master', async () => {
    const withoutUser = {authorization: ''}
    expect(await cluster.front.call('POST', '/document/query', at, withoutUser)).toMatchObject({status: 401, code: 3})
    expect(await cluster.front.call('GET', '/', undefined, withoutUser)).toMatchObject({status: 401, code: 3})
    expect((await cluster.front.call('GET', '/')).data.name).toBe(cluster.master.cluster)
    await cluster.front.call('POST', '/users', {name: 'reader', password: 'pw', role_name: 'defaultSpaceAdmin'})
    const reader = {authorization: basic('reader', 'pw')}
    expect(await cluster.front.call('POST', '/document/query', {...at, document_ids: ['id1']}, reader)).toMatchObject({
      status: 200,
      code: 0,
    })
    expect(await cluster.front.call('GET', '/cache/users/reader', undefined, reader)).toMatchObject({status: 401})
  })

  test('to the cache return no passwords', async () => {
    await cluster.front.call('POST', '/users', {name: 'hidden', password: 'pw', role_name: 'defaultSpaceAdmin'})
    const {data} = await cluster.front.call('GET', '/cache/users/hidden')
    expect(data).toEqual({name: 'hidden', password: '******', role_name: 'defaultSpaceAdmin'})
    expect(await cluster.front.call('GET', '/cache/users/nobody')).toMatchObject({status: 500, code: 180})
    await cluster.front.call('POST', '/roles', {name: 'own', privileges: {ResourceDocument: 'ReadOnly'}})
    expect((await cluster.front.call('GET', '/cache/roles/own')).data.name).toBe('own')
    expect((await cluster.front.call('GET', '/cache/dbs/db/spaces/space')).data.partitions).toHaveLength(3)
  })

  test('that do not exist get status 404', async () => {
    for (const path of ['/document/insert', '/nothing']) {
      expect(await cluster.front.call('POST', path, {})).toMatchObject({status: 404, msg: '404 page not found'})
    }
  })

  test('refuse an invalid timeout', async () => {
    expect(await query({document_ids: ['id1']}, '?timeout=10.5')).toMatchObject({status: 400, code: 1})
  })
})

test('the request limit counts requests with and without a query string', async () => {
  const limit = (enabled: boolean, count: number) =>
    cluster.front.call('POST', '/config/request_limit', {
      request_limit_enabled: enabled,
      read_request_limit_count: count,
      write_request_limit_count: 1_000_000,
    })
  await limit(true, 2)
  const {view} = cluster.front.router
  await view.whenAtLeast((await cluster.front.store.status()).revision)
  const answers = await Promise.all(Array.from({length: 8}, () => query({document_ids: ['id1']}, '?timeout=9000')))
  const refused = answers.filter(({status}) => status === 429)
  expect(refused.length).toBeGreaterThanOrEqual(5)
  expect(refused[0]).toMatchObject({code: 1, msg: 'document read request too frequency, have reached limit 2'})
  expect((await upsert([document(1)])).status).toBe(200)
  await limit(false, 2)
})

test('when memory is nearly full, only small requests are accepted', () => {
  const memory = {totalBytes: () => 1_000, ownBytes: () => 800}
  const guard = new MemoryGuard(cluster.front.router.view, systemClock, memory)
  guard.admit(100)
  expect(() => guard.admit(101)).toThrow('memory usage have reached limit 900 before execute request')
})

describe('when one of the servers is down', () => {
  beforeAll(() => cluster.servers.pop()?.stop())

  test('a search names the partitions that did not answer', async () => {
    const {status, code, data} = await search({vectors: near(1), limit: 100, fields: ['_id']})
    expect({status, code}).toEqual({status: 200, code: 0})
    expect(data.documents[0].length).toBeGreaterThan(0)
    expect(data.documents[0].length).toBeLessThan(100)
    expect(data.failed_partitions[0]).toMatchObject({code: 120})
  })

  test('a filter query fails as a whole', async () => {
    expect(await query({filters: where('i', '>', 0)})).toMatchObject({status: 422, code: 120})
  })

  test('documents in the remaining partitions are written, and the others get an error', async () => {
    const documents = Array.from({length: 20}, (_, n) => ({...document(n), _id: `late${n}`}))
    const {status, data} = await cluster.post('/document/upsert?timeout=1000', {...at, documents})
    expect(status).toBe(200)
    const failed = data.document_ids.filter(({code}: {code?: number}) => code !== undefined)
    expect(data.total).toBe(20 - failed.length)
    expect(data.total).toBeGreaterThan(0)
    expect(failed.length).toBeGreaterThan(0)
    expect(failed[0].msg).toMatch(/^partition_no_leader:/)
    expect(failed[0]).not.toHaveProperty('outcome')
  })

  test('a delete names the partitions that it could not reach', async () => {
    const {data} = await cluster.post('/document/delete?timeout=1000', {...at, filters: where('i', '>', 90)})
    expect(data.total).toBeGreaterThan(0)
    expect(data.failed_partitions[0]).toMatchObject({code: 143})
  })
})
