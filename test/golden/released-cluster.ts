/**
 * The content that is written into a cluster before its data directory is kept: every kind of index, field and record
 * that a client can create, in the state that a crash leaves. The acknowledged answers are stored beside the data, so a
 * change of this file does not change what is expected of existing directories.
 */
import type {MetricType} from '../../src/entity/field.js'
import {until} from '../harness/until.js'
import type {WholeCluster} from '../harness/whole-cluster.js'

export type WrittenDocument = Readonly<Record<string, unknown>> & {readonly _id: string}

export interface WrittenSpace {
  readonly name: string
  readonly metric: MetricType
  readonly vectors: readonly string[]
  readonly documents: readonly WrittenDocument[]
  readonly deleted: readonly string[]
}

/** The content of the cluster, as its clients know it. */
export interface WrittenCluster {
  readonly db: string
  readonly spaces: readonly WrittenSpace[]
  /** The spaces as they were when the backup was made, if there is one. */
  readonly backedUp?: readonly WrittenSpace[]
  /** The answer to `GET` of each path. */
  readonly records: Readonly<Record<string, unknown>>
  /** A user who may only read documents. */
  readonly reader: {readonly name: string; readonly password: string}
}

export const serversOfCluster = 3

const db = 'golden'
const reader = {name: 'reader', password: 'a password'}
const dimension = 4
/** Shorter vectors are not compressed. */
const compressedDimension = 64
/** Enough for a segment to get a graph or lists. */
const manyDocuments = 8_300
const bits = 64
const graphTypes = ['FLAT', 'HNSW', 'DISKANN_STATIC', 'DISKANN']
const listTypes = ['IVFFLAT', 'IVFPQ', 'IVFRABITQ']

const nameOf = (type: string) => type.toLowerCase()

function vectorField(type: string, params: object) {
  return {name: nameOf(type), type: 'vector', dimension, index: {name: nameOf(type), type, params}}
}

function scalarField(name: string, type: string, index?: string) {
  return {name, type, ...(index === undefined ? {} : {index: {name, type: index}})}
}

const spaces = [
  {
    name: 'graphs',
    partition_num: 1,
    replica_num: 3,
    fields: [
      scalarField('word', 'string', 'INVERTED'),
      scalarField('text', 'string'),
      scalarField('tags', 'stringArray', 'INVERTED'),
      scalarField('count', 'integer', 'SCALAR'),
      scalarField('serial', 'long', 'INVERTED'),
      scalarField('price', 'float', 'INVERTED'),
      scalarField('weight', 'double'),
      scalarField('kind', 'integer', 'BITMAP'),
      scalarField('made', 'date', 'INVERTED'),
      ...graphTypes.map((type) => vectorField(type, {metric_type: 'L2'})),
    ],
    indexes: [{name: 'both', type: 'COMPOSITE', field_names: ['word', 'count']}],
  },
  {
    name: 'lists',
    partition_num: 1,
    replica_num: 3,
    fields: listTypes.map((type) => vectorField(type, {metric_type: 'L2', ncentroids: 2, training_threshold: 256})),
  },
  {
    name: 'ranges',
    partition_num: 2,
    replica_num: 1,
    fields: [scalarField('made', 'date'), vectorField('HNSW', {metric_type: 'InnerProduct'})],
    partition_rule: {
      type: 'RANGE',
      field: 'made',
      ranges: [
        {name: 'old', value: '2020-01-01'},
        {name: 'new', value: '2030-01-01'},
      ],
    },
  },
  {
    name: 'articles',
    partition_num: 1,
    replica_num: 3,
    fields: [
      scalarField('made', 'date'),
      scalarField('title', 'string', 'FTS'),
      {...scalarField('pages', 'integer', 'INVERTED'), nullable: true},
      {...scalarField('author', 'string'), nullable: true},
      {...scalarField('topics', 'stringArray'), nullable: true},
      vectorField('FLAT', {metric_type: 'L2'}),
    ],
    partition_rule: {
      type: 'RANGE',
      field: 'made',
      ranges: [
        {name: 'old', value: '2020-01-01'},
        {name: 'new', value: '2030-01-01'},
      ],
    },
  },
  {
    name: 'compressed',
    partition_num: 1,
    replica_num: 3,
    fields: [
      {
        ...vectorField('IVFRABITQ', {metric_type: 'L2', ncentroids: 2, training_threshold: 256}),
        dimension: compressedDimension,
      },
    ],
  },
  {
    name: 'many',
    partition_num: 1,
    replica_num: 1,
    fields: [
      vectorField('HNSW', {metric_type: 'L2', nlinks: 8}),
      vectorField('IVFFLAT', {metric_type: 'L2', ncentroids: 8, training_threshold: 1_000}),
    ],
  },
  {
    name: 'bits',
    partition_num: 1,
    replica_num: 3,
    fields: [{...vectorField('BINARYIVF', {ncentroids: 2, training_threshold: 256}), dimension: bits}],
  },
]

/** Multiples of an eighth, which a float32 stores exactly and JSON writes without rounding. */
const vector = (seed: number, length = dimension, period = 61) =>
  Array.from({length}, (_, at) => (((seed * (2 * at + 3)) % period) % 61) / 8 - 4)

const vectors = (types: readonly string[], seed: number) =>
  Object.fromEntries(types.map((type, offset) => [nameOf(type), vector(seed + offset)]))

const graphDocument = (at: number): WrittenDocument => ({
  _id: `g${at}`,
  word: ['lamp', 'chair', 'Stuhl', '椅子'][at % 4],
  text: at % 7 === 0 ? '' : `no. ${at}, “quoted”\n`,
  // No element is the same as an empty one.
  tags: at % 5 === 0 ? [''] : [`t${at % 3}`, 'all'],
  count: at - 10,
  // Above the integers that a double can represent.
  serial: 9_007_199_254_740_993n + BigInt(at),
  price: at / 4,
  weight: at / 10,
  kind: at % 3,
  made: `2024-02-${10 + (at % 19)}T06:07:08.123456789Z`,
  ...vectors(graphTypes, at),
})

const listDocument = (at: number): WrittenDocument => ({_id: `l${at}`, ...vectors(listTypes, at)})

const rangeDocument = (at: number): WrittenDocument => ({
  _id: `r${at}`,
  made: at % 2 === 0 ? '2019-05-05T00:00:00Z' : '2025-05-05T00:00:00Z',
  ...vectors(['HNSW'], at),
})

const article = (at: number): WrittenDocument => ({
  _id: `a${at}`,
  made: `${[2019, 2022, 2027][at % 3]}-05-05T00:00:00Z`,
  title: `${['oak', 'Teak', 'crème', '清华大学'][at % 4]} chair no. ${at}`,
  pages: at % 5 === 0 ? null : at - 6,
  author: [null, '', 'anonymous'][at % 3],
  topics: at % 2 === 0 ? null : ['wood', `t${at % 7}`],
  ...vectors(['FLAT'], at),
})

const compressedDocument = (at: number): WrittenDocument => ({
  _id: `c${at}`,
  ivfrabitq: vector(at, compressedDimension, 1_009),
})

const manyDocument = (at: number): WrittenDocument => {
  const point = [at % 20, Math.floor(at / 20) % 20, Math.floor(at / 400), at % 3]
  return {_id: `m${at}`, hnsw: point, ivfflat: point}
}

const bitsDocument = (at: number): WrittenDocument => ({
  _id: `b${at}`,
  binaryivf: Array.from({length: bits / 8}, (_, byte) => (at * (2 * byte + 37)) % 256),
})

const metrics: Readonly<Record<string, MetricType>> = {ranges: 'InnerProduct', bits: 'Hamming'}

function numbered(from: number, to: number, make: (at: number) => WrittenDocument): WrittenDocument[] {
  return Array.from({length: to - from}, (_, offset) => make(from + offset))
}

/**
 * Writes everything through the router. Once this resolves, the directory must have all of it, even if the cluster is
 * killed at once. `backUp` is called after the checkpoints and before the last writes.
 */
export async function fillCluster(
  cluster: WholeCluster,
  backUp: (db: string) => Promise<unknown>,
): Promise<WrittenCluster> {
  const model = new Map(
    spaces.map(({name}) => [name, {documents: new Map<string, WrittenDocument>(), deleted: new Set<string>()}]),
  )
  const ask = (method: string, path: string, body?: unknown) => cluster.ask(method, `${path}?timeout=300000`, body)
  const upsert = async (space: string, documents: readonly WrittenDocument[]) => {
    await ask('POST', '/document/upsert', {db_name: db, space_name: space, documents})
    const known = model.get(space)?.documents
    for (const document of documents) known?.set(document._id, {...known.get(document._id), ...document})
  }
  const remove = async (space: string, ids: readonly string[]) => {
    await ask('POST', '/document/delete', {db_name: db, space_name: space, document_ids: ids})
    for (const id of ids) {
      model.get(space)?.documents.delete(id)
      model.get(space)?.deleted.add(id)
    }
  }
  const written = (): WrittenSpace[] =>
    spaces.map(({name, fields}) => ({
      name,
      metric: metrics[name] ?? 'L2',
      vectors: fields.filter(({type}) => type === 'vector').map((field) => field.name),
      documents: [...(model.get(name)?.documents.values() ?? [])],
      deleted: [...(model.get(name)?.deleted ?? [])],
    }))

  for (const name of [db, 'empty']) await ask('POST', `/dbs/${name}`)
  for (const space of spaces) await ask('POST', `/dbs/${db}/spaces`, space)
  await upsert('graphs', numbered(0, 60, graphDocument))
  await upsert('lists', numbered(0, 60, listDocument))
  await upsert('ranges', numbered(0, 20, rangeDocument))
  await upsert('articles', numbered(0, 60, article))
  await upsert('compressed', numbered(0, 300, compressedDocument))
  await upsert('bits', numbered(0, 300, bitsDocument))
  for (let from = 0; from < manyDocuments; from += 100) await upsert('many', numbered(from, from + 100, manyDocument))
  await remove('graphs', ['g3', 'g4'])
  await remove('articles', ['a1', 'a10'])
  for (const {name} of spaces) {
    await ask('POST', '/index/rebuild', {db_name: db, space_name: name})
    await until(`${name} is indexed`, () => isIndexed(cluster, name), 300_000)
  }
  // These stay in the segments, as delete marks.
  await remove('many', ['m2', 'm4000'])
  await remove('articles', ['a12'])
  await remove('bits', ['b3'])
  for (const {name} of spaces) await ask('POST', '/index/flush', {db_name: db, space_name: name})
  const weight = {name: 'weight', type: 'INVERTED', field_name: 'weight'}
  await ask('POST', `/dbs/${db}/spaces/graphs/indexes`, {indexes: [weight]})

  await ask('POST', `/alias/pictures/dbs/${db}/spaces/graphs`)
  await ask('POST', '/roles', {name: 'looks', operator: 'Grant', privileges: {ResourceDocument: 'ReadOnly'}})
  await ask('POST', '/users', {...reader, role_name: 'looks'})
  await ask('POST', `/config/${db}/graphs`, {refresh_interval: 700, slow_search_time: 900})
  const requests = {request_limit_enabled: true, read_request_limit_count: 5_000, write_request_limit_count: 4_000}
  await ask('POST', '/config/request_limit', requests)
  await ask('POST', '/config/memory_limit', {memory_limit_enabled: true, router_memory_limit: 85, ps_memory_limit: 88})

  await backUp(db)
  const backedUp = written()

  // Written after the checkpoints, so that a start must replay it from the log.
  const ranges = [{name: 'recent', value: '2025-01-01'}]
  await ask('PUT', `/dbs/${db}/spaces/articles`, {operator_type: 'ADD', partition_rule: {type: 'RANGE', ranges}})
  await upsert('articles', [...numbered(60, 75, article), {...article(9), title: 'a lamp', pages: null}])
  await upsert('compressed', numbered(300, 310, compressedDocument))
  await remove('articles', ['a5'])
  await remove('compressed', ['c7'])
  await upsert('graphs', numbered(60, 80, graphDocument))
  await upsert('graphs', [
    {...graphDocument(7), word: 'replaced'},
    {_id: 'g8', word: 'changed in part'},
  ])
  await upsert('lists', numbered(60, 70, listDocument))
  await upsert('ranges', [{...rangeDocument(1), ...vectors(['HNSW'], 30)}, rangeDocument(20)])
  await remove('graphs', ['g5', 'g61'])
  await remove('lists', ['l6'])
  await remove('ranges', ['r2'])

  const paths = [
    '/dbs',
    `/dbs/${db}/spaces/graphs/indexes`,
    '/alias/pictures',
    '/roles/looks',
    `/users/${reader.name}`,
    `/config/${db}/graphs`,
    '/config/request_limit',
    '/config/memory_limit',
    '/config/slow_search_isolation',
  ]
  const records = await Promise.all(paths.map(async (path) => [path, await cluster.ask('GET', path)] as const))
  return {db, spaces: written(), backedUp, records: Object.fromEntries(records), reader}
}

async function isIndexed(cluster: WholeCluster, space: string): Promise<boolean> {
  type Described = {readonly partitions: readonly {readonly index_status: number}[]}
  const {partitions} = await cluster.ask<Described>('GET', `/dbs/${db}/spaces/${space}`)
  return partitions.every(({index_status: status}) => status === 2)
}
