/** Searches for more results than a graph index can find, through a router. One of the two partitions is indexed. */
import {afterAll, beforeAll, expect, it} from 'vitest'
import {type Envelope, TestCluster} from '../harness/cluster.js'
import {SeededRandom} from '../harness/random.js'
import {until} from '../harness/until.js'

const dimension = 4
const documents = 6_000
const at = {db_name: 'db', space_name: 'deep'}
const random = new SeededRandom(1)
/** Small whole numbers, so that scores are exact. */
const anyVector = () => Array.from({length: dimension}, () => random.below(2_001) - 1_000)
const vectors = Array.from({length: documents}, anyVector)

type Partitions = {readonly partitions: readonly {readonly pid: number; readonly index_num: number}[]}
type Found = Envelope & {
  readonly data: {
    readonly documents: readonly (readonly {readonly _id: string; readonly _score: number}[])[]
    readonly failed_partitions?: unknown
  }
}

let cluster: TestCluster

beforeAll(async () => {
  cluster = await TestCluster.start({embedded: true})
  await cluster.ask('POST', '/dbs/db')
  const index = {name: 'v', type: 'HNSW', params: {metric_type: 'L2', nlinks: 8, efConstruction: 32}}
  await cluster.ask('POST', '/dbs/db/spaces?timeout=30000', {
    name: 'deep',
    partition_num: 2,
    replica_num: 1,
    // Disables the automatic index build.
    refresh_interval: -1,
    fields: [{name: 'v', type: 'vector', dimension, index}],
  })
  for (let from = 0; from < documents; from += 1_000) {
    const some = vectors.slice(from, from + 1_000).map((v, place) => ({_id: `d${from + place}`, v}))
    await cluster.ask('POST', '/document/upsert?timeout=30000', {...at, documents: some})
  }
  const partitions = async () => (await cluster.ask<Partitions>('GET', '/dbs/db/spaces/deep')).partitions
  const [first] = await partitions()
  await cluster.ask('POST', '/index/forcemerge', {...at, partition_id: first?.pid})
  await until(
    'one partition is indexed',
    async () => (await partitions()).filter(({index_num: indexed}) => indexed > 0).length === 1,
    30_000,
  )
})
afterAll(() => cluster?.stop())

it.each([
  ['limit', {limit: 3_050}],
  ['limit and offset', {limit: 50, offset: 3_000}],
  ['brute force', {limit: 2_500, is_brute_search: 1}],
  ['a page far behind the first', {limit: 4_000, page_size: 100, page_num: 35}],
  ['a limit above the number of documents', {limit: 20_000}],
  ['a large efSearch', {limit: 5, index_params: {efSearch: 10_000}}],
])('a deep search returns the exact results of both partitions: %s', async (_, body: Record<string, unknown>) => {
  const feature = anyVector()
  const scores = vectors.map((vector) => vector.reduce((sum, x, place) => sum + (x - (feature[place] ?? 0)) ** 2, 0))
  const {limit = 0, offset = 0, page_size: pageSize = limit, page_num: page = 1} = body as Record<string, number>
  const from = offset + pageSize * (page - 1)
  const search = {...at, ...body, fields: ['_id'], vectors: [{field: 'v', feature}]}
  const {body: answer} = await cluster.request('POST', '/document/search', search)
  const {code, data} = answer as Found
  expect({code, failed: data?.failed_partitions}).toEqual({code: 0, failed: undefined})
  const found = data.documents[0] ?? []
  const wanted = [...scores].sort((a, b) => a - b).slice(from, from + pageSize)
  expect(found.map(({_score}) => _score)).toEqual(wanted.map(Math.fround))
  expect(found.filter(({_id, _score}) => Math.fround(scores[Number(_id.slice(1))] ?? -1) !== _score)).toEqual([])
})
