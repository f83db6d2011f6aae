/** What the tests of `migrate` put into a source, and how they read a cluster, without the code under test. */
import {stringifyJson} from '../../src/entity/json.js'
import {SeededRandom} from '../harness/random.js'

export interface Askable {
  ask<T>(method: string, path: string, body?: unknown): Promise<T>
}

const random = new SeededRandom(32)
const indexed = (name: string, type: string) => ({name, type, index: {name: `${name}_index`, type: 'SCALAR'}})
const vectorField = (type: string, metric_type: string, rest = {}) => {
  return {name: 'v', type: 'vector', dimension: 16, index: {name: 'v_index', type, params: {metric_type}}, ...rest}
}

export const vector = (): number[] => Array.from({length: 16}, () => random.below(2_000_001) / 1e6 - 1)
export const visitRanges = [
  {name: 'old', value: '2025-01-01'},
  {name: 'new', value: '2030-01-01'},
]

export function item(n: number) {
  const tags = n % 3 === 0 ? [] : ['a', `t${n % 5}`]
  return {
    _id: `I${n}`,
    title: `Stück ${n}`,
    price: n / 10,
    big: 2n ** 53n + BigInt(n),
    weight: n * 1e17,
    tags,
    v: vector(),
  }
}

export async function upsert(cluster: Askable, name: string, documents: readonly object[]): Promise<void> {
  const [db_name, space_name] = name.split('/')
  for (let at = 0; at < documents.length; at += 500)
    await cluster.ask('POST', '/document/upsert', {db_name, space_name, documents: documents.slice(at, at + 500)})
}

/** `shop/items`, and `logs/visits` with 300 documents, of which 50 have the id of one in the other date range. */
export async function fillSource(
  cluster: Askable,
  {items, replicas}: {readonly items: number; readonly replicas: number},
): Promise<void> {
  const scalars = [
    {name: 'title', type: 'string'},
    {name: 'big', type: 'long'},
    {name: 'weight', type: 'double'},
  ]
  for (const db of ['shop', 'logs']) await cluster.ask('POST', `/dbs/${db}`)
  await cluster.ask('POST', '/dbs/shop/spaces', {
    ...{name: 'items', partition_num: 2, replica_num: replicas},
    fields: [...scalars, indexed('price', 'float'), indexed('tags', 'stringArray'), vectorField('HNSW', 'L2')],
  })
  await cluster.ask('POST', '/dbs/logs/spaces', {
    ...{name: 'visits', partition_num: 1, replica_num: replicas},
    partition_rule: {type: 'RANGE', field: 'at', ranges: visitRanges},
    fields: [indexed('at', 'date'), vectorField('FLAT', 'InnerProduct', {format: 'normalization'})],
  })
  await cluster.ask('POST', '/alias/goods/dbs/shop/spaces/items')
  await cluster.ask('POST', '/roles', {name: 'reader', privileges: {ResourceDocument: 'ReadOnly'}})
  await cluster.ask('POST', '/users', {name: 'ann', password: 'of-ann', role_name: 'reader'})
  await cluster.ask('POST', '/users', {name: 'bob', password: 'of-bob', role_name: 'defaultSpaceAdmin'})
  await upsert(
    cluster,
    'shop/items',
    Array.from({length: items}, (_, n) => item(n)),
  )
  await upsert(
    cluster,
    'logs/visits',
    Array.from({length: 150}, (_, n) => ({_id: `V${n}`, at: '2024-03-01', v: vector()})),
  )
  await upsert(
    cluster,
    'logs/visits',
    Array.from({length: 150}, (_, n) => ({_id: `V${n + 100}`, at: '2026-03-01', v: vector()})),
  )
}

/** The documents with the ids `PREFIX0` and so on, as sorted texts. */
export async function contentOf(cluster: Askable, name: string, prefix: string, count: number): Promise<string[]> {
  const [db_name, space_name] = name.split('/')
  const texts: string[] = []
  for (let at = 0; at < count; at += 400) {
    const document_ids = Array.from({length: Math.min(400, count - at)}, (_, n) => `${prefix}${at + n}`)
    const body = {db_name, space_name, document_ids, vector_value: true, load_balance: 'leader'}
    const {documents} = await cluster.ask<{documents: Record<string, unknown>[]}>('POST', '/document/query', body)
    const plain = ([key, value]: [string, unknown]) => [
      key,
      key === 'weight' ? Number(value) : key === 'v' ? (value as number[]).map(Math.fround) : value,
    ]
    texts.push(...documents.map((document) => stringifyJson(Object.entries(document).map(plain).sort())))
  }
  return texts.sort()
}
