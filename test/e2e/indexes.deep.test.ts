/** Indexes that are removed from a space and added to it while clients use it, on real processes. */
import {afterAll, beforeAll, describe, expect, it} from 'vitest'
import {TestCluster} from '../harness/cluster.js'
import {until} from '../harness/until.js'

const at = {db_name: 'd', space_name: 's'}
let cluster: TestCluster

beforeAll(async () => {
  cluster = await TestCluster.start({embedded: true})
  await ask('POST', '/dbs/d')
})
afterAll(() => cluster?.stop())

// biome-ignore lint/suspicious/noExplicitAny: the tests check answers of every shape
async function ask(method: string, path: string, body?: object): Promise<any> {
  const url = `${cluster.routers[0]?.url ?? ''}${path}`
  const response = await fetch(url, {method, ...(body === undefined ? {} : {body: JSON.stringify(body)})})
  return response.json()
}

it('the last vector index can be replaced by one with another type and metric', async () => {
  const gamma = {name: 'gamma', type: 'HNSW', field_name: 'v', params: {metric_type: 'L2'}}
  const vector = {name: 'v', type: 'vector', dimension: 2}
  const space = {name: 's', partition_num: 2, replica_num: 1, fields: [vector], indexes: [gamma]}
  expect(await ask('POST', '/dbs/d/spaces', space)).toMatchObject({code: 0})
  const documents = Array.from({length: 9}, (_, n) => ({_id: `${n + 1}`, v: [n + 1, 0]}))
  expect(await ask('POST', '/document/upsert', {...at, documents})).toMatchObject({code: 0, data: {total: 9}})
  const search = () => ask('POST', '/document/search', {...at, vectors: [{field: 'v', feature: [1, 0]}], limit: 2})
  const found = async () => (await search()).data?.documents?.[0]?.map((hit: {_id: string}) => hit._id)
  expect(await found()).toEqual(['1', '2'])

  expect(await ask('DELETE', '/dbs/d/spaces/s/indexes/gamma')).toMatchObject({code: 0, data: {indexes: []}})
  await until('searches are refused', async () => (await search()).code === 461)
  expect((await search()).msg).toContain('No index type specified for vector query v')
  expect(await ask('POST', '/document/upsert', {...at, documents: [{_id: '10', v: [10, 0]}]})).toMatchObject({code: 0})

  const flat = {name: 'gamma', type: 'FLAT', field_name: 'v', params: {metric_type: 'InnerProduct'}}
  expect(await ask('POST', '/dbs/d/spaces/s/indexes', {indexes: [flat]})).toMatchObject({code: 0})
  await until('searches succeed', async () => (await search()).code === 0)
  expect(await found()).toEqual(['10', '9'])
  const ready = async () => {
    const {data} = await ask('GET', '/dbs/d/spaces/s/indexes?detail=true')
    const states = data.build_state.flatMap((partition: {replicas: {index_build_state: object}[]}) =>
      partition.replicas.map((replica) => replica.index_build_state),
    )
    return states.every((state: object) => JSON.stringify(state) === '{"gamma":"READY"}')
  }
  await until('both partitions have the new index', ready)
  expect(await found()).toEqual(['10', '9'])
})

it('searches get the nearest documents or code 461 while the index is removed and added', async () => {
  const index = {name: 'near', type: 'HNSW', field_name: 'v', params: {metric_type: 'L2'}}
  const fields = [{name: 'v', type: 'vector', dimension: 2}]
  const space = {name: 'changing', partition_num: 2, replica_num: 1, fields, indexes: [index]}
  expect(await ask('POST', '/dbs/d/spaces', space)).toMatchObject({code: 0})
  const changing = {db_name: 'd', space_name: space.name}
  const documents = Array.from({length: 40}, (_, n) => ({_id: `${n + 1}`, v: [n + 1, 0]}))
  expect(await ask('POST', '/document/upsert', {...changing, documents})).toMatchObject({code: 0})
  const request = {...changing, vectors: [{field: 'v', feature: [1, 0]}], limit: 2}
  const search = async () => {
    const {code, data} = await ask('POST', '/document/search', request)
    const failure = code || data.failed_partitions?.[0].code
    return failure ? `code ${failure}` : data.documents[0].map((hit: {_id: string}) => hit._id).join()
  }
  const answers = new Set<string>()
  let isChanging = true
  const clients = Array.from({length: 4}, async () => {
    while (isChanging) answers.add(await search())
  })
  try {
    for (let round = 0; round < 8; round++) {
      expect(await ask('DELETE', '/dbs/d/spaces/changing/indexes/near')).toMatchObject({code: 0})
      expect(await ask('POST', '/dbs/d/spaces/changing/indexes', {indexes: [index]})).toMatchObject({code: 0})
      expect(await search()).toBe('1,2')
    }
  } finally {
    isChanging = false
    await Promise.all(clients)
  }
  expect([...answers].sort()).toEqual(['1,2', 'code 461'])
})

describe('full-text search', () => {
  const items = {db_name: 'd', space_name: 'items'}
  const titles = [
    'a steel desk lamp',
    'a wooden lamp',
    '不锈钢台灯',
    'a steel table',
    'Steel beams of steel',
    'a chair',
  ]
  const search = (body: object) => ask('POST', '/document/search', {...items, fields: ['title'], ...body})
  const idsOf = (answer: {data: {documents: {_id: string}[][]}}) => answer.data.documents[0]?.map(({_id}) => _id)

  beforeAll(async () => {
    const fields = [
      {name: 'title', type: 'string', index: {name: 'words', type: 'FTS'}},
      {name: 'note', type: 'string'},
      {name: 'price', type: 'integer', index: {name: 'price', type: 'SCALAR'}},
      {name: 'v', type: 'vector', dimension: 2, index: {name: 'near', type: 'FLAT', params: {metric_type: 'L2'}}},
    ]
    const space = {name: 'items', partition_num: 3, replica_num: 1, fields}
    expect(await ask('POST', '/dbs/d/spaces', space)).toMatchObject({code: 0})
    const documents = titles.map((title, n) => ({_id: `${n}`, title, price: n, v: [n, 0]}))
    expect(await ask('POST', '/document/upsert', {...items, documents})).toMatchObject({code: 0, data: {total: 6}})
  })

  it('ranks the documents of all partitions by one measure', async () => {
    const answer = await search({texts: [{field: 'title', text: 'steel LAMP'}]})
    expect(idsOf(answer)).toEqual(['0', '1', '4', '3'])
    const scores = answer.data.documents[0].map(({_score}: {_score: number}) => _score)
    expect([...scores].sort((a, b) => b - a)).toEqual(scores)
    const page = await search({texts: [{field: 'title', text: 'steel LAMP'}], limit: 2, offset: 1})
    expect(idsOf(page)).toEqual(['1', '4'])
  })

  it('finds Chinese words, and takes a filter', async () => {
    expect(idsOf(await search({texts: [{field: 'title', text: '台灯'}]}))).toEqual(['2'])
    const filters = {operator: 'AND', conditions: [{field: 'price', operator: '>', value: 2}]}
    expect(idsOf(await search({texts: [{field: 'title', text: 'steel'}], filters}))).toEqual(['4', '3'])
    expect(idsOf(await search({texts: [{field: 'title', text: 'nothing of this'}], filters}))).toEqual(['4'])
  })

  it('ranks texts and vectors together', async () => {
    const texts = [{field: 'title', text: 'wooden lamp'}]
    const vectors = [{field: 'v', feature: [1.1, 0]}]
    const both = await search({texts, vectors})
    expect(idsOf(both)?.slice(0, 2)).toEqual(['1', '0'])
    expect(idsOf(both)).toHaveLength(6)
    const mostlyText = await search({texts: [{field: 'title', text: 'chair', weight: 100}], vectors, limit: 1})
    expect(idsOf(mostlyText)).toEqual(['5'])
  })

  it.each([
    [{texts: [{field: 'note', text: 'x'}]}, 'field:[note] has no full-text index: add an index of type FTS'],
    [{texts: [{field: 'none', text: 'x'}]}, 'field:[none] not found'],
    [{texts: [{field: 'title', text: 'x', weight: 0}]}, 'weight of the text for field:[title] should be larger than 0'],
    [{texts: [{field: 'title', text: 'x'}], vectors: [{field: 'v', feature: [1, 2, 3, 4]}]}, 'one vector for each'],
    [{texts: [{field: 'title', txt: 'x'}]}, 'did you mean \\"text\\"'],
    [{texts: [{field: 'title', text: 'x'.repeat(10_001)}]}, 'longer than 10000 characters'],
    [{texts: [{field: 'title', text: 'x'}], limit: 10_001}, 'reaches 10000 documents'],
  ])('refuses %j', async (body, text) => {
    const answer = await search(body)
    expect(answer.code).not.toBe(0)
    expect(JSON.stringify(answer.msg)).toContain(text)
  })

  it('can be added to a field that has documents', async () => {
    const note = {name: 'note_words', type: 'FTS', field_name: 'note'}
    expect(await ask('POST', '/dbs/d/spaces/items/indexes', {indexes: [note]})).toMatchObject({code: 0})
    const documents = [{_id: '5', note: 'found in a note'}]
    expect(await ask('POST', '/document/upsert', {...items, documents})).toMatchObject({code: 0, data: {total: 1}})
    const found = async () => (await search({texts: [{field: 'note', text: 'note'}]})).data?.documents?.[0]?.length
    await until('the new index finds the document', async () => (await found()) === 1)
  })
})
