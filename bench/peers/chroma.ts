import {decimals} from '../vectors.js'
import {JsonServer} from './json-server.js'
import {collection, type Document, graph, type Peer, type Search} from './peer.js'

const root = '/api/v2/tenants/default_tenant/databases/default_database/collections'

export async function chroma(url: string, connections: number): Promise<Peer> {
  const server = new JsonServer(url, connections)
  const version = await server.ask<string>('GET', '/api/v2/version')
  let path = ''
  const remove = () => server.ask('DELETE', `${root}/${collection}`).catch(() => {})
  return {
    name: `Chroma, API ${version}`,
    port: server.port,
    async create() {
      await remove()
      const hnsw = {space: 'l2', max_neighbors: graph.links, ef_construction: graph.efConstruction, ef_search: 10}
      const {id} = await server.ask<{id: string}>('POST', root, {name: collection, configuration: {hnsw}})
      path = `${root}/${id}`
    },
    async add(documents: readonly Document[]) {
      await server.ask('POST', `${path}/add`, {
        ids: documents.map(({id}) => String(id)),
        embeddings: documents.map(({v}) => decimals(v)),
        metadatas: documents.map(({g}) => ({g})),
      })
    },
    // The index is complete when a document is added; a search adds those that the log still has.
    async index(documents: number) {
      const count = await server.ask<number>('GET', `${path}/count`)
      if (count !== documents) throw new Error(`Chroma has ${count} of ${documents} documents`)
    },
    // A loaded index ignores a change of `ef_search`, but it looks at as many candidates as results are wanted.
    async search({vector, topK, below, effort}: Search) {
      const {ids} = await server.ask<{ids: string[][]}>('POST', `${path}/query`, {
        query_embeddings: [decimals(vector)],
        n_results: Math.max(topK, effort),
        include: [],
        ...(below === null ? {} : {where: {g: {$lt: below}}}),
      })
      return (ids[0] ?? []).slice(0, topK).map(Number)
    },
    async close() {
      await remove()
      await server.close()
    },
  }
}
