import type {Space} from '../src/entity/space.js'
import type {TestCluster} from '../test/harness/cluster.js'
import {until} from '../test/harness/until.js'
import {decimals, dimension} from './vectors.js'

export const at = {db_name: 'bench', space_name: 'points'}

/** Creates the db and the space. */
export async function createSpace(cluster: Pick<TestCluster, 'ask'>, type: string, params: object): Promise<Space> {
  await cluster.ask('POST', '/dbs/bench')
  await cluster.ask('POST', '/dbs/bench/spaces?timeout=60000', {
    name: 'points',
    partition_num: 1,
    replica_num: 1,
    fields: [
      {name: 'n', type: 'integer', index: {name: 'n', type: 'INVERTED'}},
      {name: 'v', type: 'vector', dimension, index: {name: 'v', type, params: {metric_type: 'L2', ...params}}},
    ],
  })
  return cluster.ask<Space>('GET', '/cache/dbs/bench/spaces/points')
}

/** Builds the index of a space with one partition in the db `bench`, and waits until it has this many documents. */
export async function indexAll(cluster: Pick<TestCluster, 'ask'>, name: string, documents: number): Promise<void> {
  await cluster.ask('POST', '/index/forcemerge', {db_name: at.db_name, space_name: name})
  const isIndexed = async () => {
    const {partitions} = await cluster.ask<{partitions: {index_num: number}[]}>('GET', `/dbs/bench/spaces/${name}`)
    return partitions[0]?.index_num === documents
  }
  await until('everything is indexed', isIndexed, 900_000, 200)
}

interface ReplicatedShape {
  readonly partitions: number
  readonly replicas: number
  readonly fields?: readonly object[]
}

/** Creates a space in the db `bench`, which must exist. */
export async function createReplicated(
  cluster: TestCluster,
  name: string,
  {partitions, replicas, fields = []}: ReplicatedShape,
): Promise<void> {
  const index = {name: 'v', type: 'HNSW', params: {metric_type: 'L2'}}
  await cluster.ask('POST', '/dbs/bench/spaces?timeout=300000', {
    name,
    partition_num: partitions,
    replica_num: replicas,
    fields: [{name: 'v', type: 'vector', dimension, index}, ...fields],
  })
}

/** Creates the bodies of upserts in advance, so that this is not measured. */
export function upsertBodies(
  batches: number,
  next: () => Float32Array,
  batchDocuments = 100,
  idPrefix = 'p',
): Buffer[] {
  return Array.from({length: batches}, (_, batch) => {
    const documents = Array.from({length: batchDocuments}, (_, index) => ({
      _id: `${idPrefix}${batch * batchDocuments + index}`,
      n: batch * batchDocuments + index,
      v: decimals(next()),
    }))
    return Buffer.from(JSON.stringify({...at, documents}))
  })
}
