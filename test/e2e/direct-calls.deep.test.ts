/**
 * A router calls the partition servers of its own process directly, and all others over the network. Both ways give the
 * same answers: one router has the partition server beside it, the other one is alone in its process, and both get the
 * same random requests.
 */
import {mkdtemp, readFile, rm, writeFile} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {afterAll, beforeAll, expect, test} from 'vitest'
import {type Answer, basic, NodeProcess, request} from '../harness/cluster.js'
import {freePorts} from '../harness/etcd.js'
import {SeededRandom, testSeed} from '../harness/random.js'
import {until} from '../harness/until.js'
import {WholeCluster} from '../harness/whole-cluster.js'

const root = basic('root', 'secret')
const at = {db_name: 'db', space_name: 's'}
const dimension = 4
const documents = 300
const seed = testSeed()
const random = new SeededRandom(seed)

let directory = ''
let cluster: WholeCluster
let apart: NodeProcess
let apartUrl = ''

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'direct-calls-'))
  cluster = await WholeCluster.start({directory: join(directory, 'cluster')})
  const [port = 0] = await freePorts(1)
  apartUrl = `http://127.0.0.1:${port}`
  const conf = join(directory, 'apart.toml')
  const written = await readFile(cluster.conf, 'utf8')
  await writeFile(conf, written.replace(/(\[router\]\nport = )\d+/, `$1${port}`))
  apart = new NodeProcess('router', ['router', '--conf', conf])
  apart.start()
  await cluster.ask('POST', '/dbs/db')
  await cluster.ask('POST', '/dbs/db/spaces?timeout=30000', {
    name: 's',
    partition_num: 3,
    replica_num: 1,
    fields: [
      {name: 'n', type: 'integer', index: {name: 'n', type: 'SCALAR'}},
      {name: 'word', type: 'string', index: {name: 'word', type: 'SCALAR'}},
      {name: 'v', type: 'vector', dimension, index: {name: 'v', type: 'HNSW', params: {metric_type: 'L2'}}},
    ],
  })
  await cluster.ask('POST', '/document/upsert', {
    ...at,
    documents: Array.from({length: documents}, (_, n) => ({
      _id: `d${n}`,
      n: n % 50,
      word: random.pick(['a', 'ü', '']),
      v: random.vector(dimension),
    })),
  })
  // An index and a scan round scores differently, so no build may end between two answers that are compared.
  await cluster.ask('POST', '/index/forcemerge', at)
  await until('all documents are indexed', async () => {
    const {partitions} = await cluster.ask<{partitions: {index_num?: number}[]}>('GET', '/dbs/db/spaces/s')
    return partitions.reduce((sum, {index_num = 0}) => sum + index_num, 0) === documents
  })
  const isReady = async () =>
    (await request(apartUrl, 'POST', '/document/query', {...at, document_ids: ['d1']}, root)).status
  await until('the other router answers', async () => (await isReady().catch(() => 0)) === 200, 60_000, 100)
})

afterAll(async () => {
  await Promise.all([cluster?.process.end('SIGKILL'), apart?.end('SIGKILL')])
  await rm(directory, {recursive: true, force: true, maxRetries: 5})
})

function common() {
  const condition = {field: 'n', operator: random.pick(['<', '>=', '=']), value: random.below(50)}
  return {
    ...at,
    ...(random.below(2) === 0 ? {} : {filters: {operator: 'AND', conditions: [condition]}}),
    ...random.pick([{}, {fields: ['_id']}, {fields: ['word', 'v']}, {vector_value: true}, {fields: ['none']}]),
    load_balance: random.pick(['', 'leader', 'random', 'not_leader']),
  }
}

const requests: Readonly<Record<string, () => object>> = {
  search: () => ({
    ...common(),
    limit: random.pick([1, 10, 400]),
    offset: random.pick([0, 0, 3]),
    is_brute_search: random.below(2),
    vectors: [
      {
        field: random.pick(['v', 'v', 'v', 'n']),
        feature: random.vector(dimension * random.pick([1, 1, 3])),
        ...random.pick([{}, {max_score: 1}]),
      },
    ],
  }),
  query: () => ({
    ...common(),
    ...random.pick([{}, {document_ids: ['d1', 'd200', 'none']}]),
    limit: random.pick([1, 20]),
  }),
  scroll: () => ({...common(), limit: 20}),
}

const withoutId = ({status, body}: Answer) => ({status, ...body, request_id: null})

test('random requests get the same answers from a router beside the partitions and from one apart', async () => {
  const seen = new Set<number>()
  for (let count = 0; count < 150; count++) {
    const verb = random.pick(Object.keys(requests))
    const body = requests[verb]?.()
    const ask = (url: string) => request(url, 'POST', `/document/${verb}`, body, root)
    const [beside, other] = await Promise.all([ask(cluster.url), ask(apartUrl)])
    expect(withoutId(beside), `SEED=${seed} ${verb} ${JSON.stringify(body)}`).toEqual(withoutId(other))
    seen.add(beside.status)
  }
  expect(seen).toContain(200)
  expect(seen).toContain(400)
})
