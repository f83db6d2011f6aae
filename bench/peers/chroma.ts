import {topK} from '../engine/recall.js'
import {JsonServer} from './json-server.js'
import {collection, type Document, graph, numbersOf, type Peer, type Search} from './peer.js'

const root = '/api/v2/tenants/default_tenant/databases/default_database/collections'

export async function chroma(url: string): Promise<Peer> {
  const server = new JsonServer(url)
  const version = await server.ask<string>('GET', '/api/v2/version')
  let path = ''
  const remove = () => server.ask('DELETE', `${root}/${collection}`).catch(() => {})
  return {
    name: `Chroma, API ${version}`,
    ports: [server.port],
    async create() {
      await remove()
      const hnsw = {space: 'ip', max_neighbors: graph.links, ef_construction: graph.efConstruction, ef_search: 10}
      const {id} = await server.ask<{id: string}>('POST', root, {name: collection, configuration: {hnsw}})
      path = `${root}/${id}`
    },
    add(documents: readonly Document[]) {
      return server.prepare('POST', `${path}/add`, {
        ids: documents.map(({id}) => String(id)),
        embeddings: documents.map(({v}) => numbersOf(v)),
        metadatas: documents.map(({g}) => ({g})),
      })
    },
    // The index is complete when a document is added; a search adds those that the log still has.
    async index(documents: number) {
      const count = await server.ask<number>('GET', `${path}/count`)
      if (count !== documents) throw new Error(`Chroma has ${count} of ${documents} documents`)
    },
    // A loaded index ignores a change of `ef_search`, but it looks at as many candidates as results are wanted.
    search({vector, below, effort}: Search) {
      const send = server.prepare<{ids: string[][]}>('POST', `${path}/query`, {
        query_embeddings: [numbersOf(vector)],
        n_results: Math.max(topK, effort),
        include: [],
        ...(below === null ? {} : {where: {g: {$lt: below}}}),
      })
      return async () => ((await send()).ids[0] ?? []).slice(0, topK).map(Number)
    },
    async close() {
      await remove()
      await server.close()
    },
  }
}
