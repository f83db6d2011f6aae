/** This database, as `node start all` starts it, with users that are checked. */

import {mkdtemp, rm} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {basic} from '../../test/harness/cluster.js'
import {WholeCluster} from '../../test/harness/whole-cluster.js'
import {Client} from '../http.js'
import {indexAll} from '../space.js'
import {decimals} from '../vectors.js'
import {type Document, graph, type Peer, type Search} from './peer.js'

const at = {db_name: 'bench', space_name: 'points'}

export async function own(connections: number): Promise<Peer> {
  const directory = await mkdtemp(join(tmpdir(), 'bench-peers-'))
  const cluster = await WholeCluster.start({directory})
  const client = new Client(cluster.url, connections, {authorization: basic('root', 'secret')})
  return {
    name: 'vearchctl',
    port: Number(new URL(cluster.url).port),
    async create(dimension: number) {
      await cluster.ask('POST', '/dbs/bench')
      const params = {metric_type: 'L2', nlinks: graph.links, efConstruction: graph.efConstruction}
      await cluster.ask('POST', '/dbs/bench/spaces?timeout=60000', {
        name: at.space_name,
        partition_num: 1,
        replica_num: 1,
        fields: [
          {name: 'g', type: 'integer', index: {name: 'g', type: 'SCALAR'}},
          {name: 'v', type: 'vector', dimension, index: {name: 'v', type: 'HNSW', params}},
        ],
      })
    },
    async add(documents: readonly Document[]) {
      const rows = documents.map(({id, g, v}) => ({_id: String(id), g, v: decimals(v)}))
      await client.post('/document/upsert?timeout=60000', JSON.stringify({...at, documents: rows}))
    },
    async index(documents: number) {
      await indexAll(cluster, at.space_name, documents)
    },
    async search({vector, topK, below, effort}: Search) {
      const filters = {operator: 'AND', conditions: [{field: 'g', operator: '<', value: below}]}
      const body = {
        ...at,
        limit: topK,
        fields: ['_id'],
        index_params: {efSearch: effort},
        vectors: [{field: 'v', feature: decimals(vector)}],
        ...(below === null ? {} : {filters}),
      }
      const {documents} = await client.post<{documents: {_id: string}[][]}>('/document/search', JSON.stringify(body))
      return (documents[0] ?? []).map(({_id}) => Number(_id))
    },
    async close() {
      await client.close()
      await cluster.process.end()
      await rm(directory, {recursive: true, force: true})
    },
  }
}
