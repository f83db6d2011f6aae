import {until} from '../../test/harness/until.js'
import {topK} from '../engine/recall.js'
import {JsonServer} from './json-server.js'
import {collection, type Document, graph, numbersOf, type Peer, type Search} from './peer.js'

/** The name of a class begins with a capital. */
const name = `${collection.charAt(0).toUpperCase()}${collection.slice(1)}`
const schemaPath = `/v1/schema/${name}`
const indexedWithinMs = 900_000

interface Written {
  readonly result?: {readonly errors?: unknown}
}

interface Found {
  readonly data?: {readonly Get: Readonly<Record<string, readonly {readonly _additional: {readonly id: string}}[]>>}
  readonly errors?: unknown
}

interface Nodes {
  readonly nodes: readonly {readonly shards: readonly {readonly vectorQueueLength: number}[]}[]
}

/** An id must be a UUID. */
const uuidOf = (id: number) => `00000000-0000-4000-8000-${String(id).padStart(12, '0')}`

/** By REST and GraphQL. Weaviate's own clients use gRPC, which is faster. */
export async function weaviate(url: string): Promise<Peer> {
  const server = new JsonServer(url)
  const {version} = await server.ask<{version: string}>('GET', '/v1/meta')
  const remove = () => server.ask('DELETE', schemaPath)
  return {
    name: `Weaviate ${version}`,
    ports: [server.port],
    async create() {
      await remove()
      await server.ask('POST', '/v1/schema', {
        class: name,
        vectorizer: 'none',
        properties: [{name: 'g', dataType: ['int'], indexRangeFilters: true}],
        vectorIndexConfig: {distance: 'dot', maxConnections: graph.links, efConstruction: graph.efConstruction},
      })
    },
    add(documents: readonly Document[]) {
      const objects = documents.map(({id, g, v}) => ({
        class: name,
        id: uuidOf(id),
        properties: {g},
        vector: numbersOf(v),
      }))
      const send = server.prepare<readonly Written[]>('POST', '/v1/batch/objects', {fields: ['id'], objects})
      return async () => {
        const errors = (await send()).find(({result}) => result?.errors !== undefined)?.result?.errors
        if (errors !== undefined) throw new Error(`Weaviate refused a document: ${JSON.stringify(errors)}`)
      }
    },
    // There is a queue only with ASYNC_INDEXING.
    async index() {
      const isIndexed = async () => {
        const {nodes} = await server.ask<Nodes>('GET', `/v1/nodes/${name}?output=verbose`)
        return nodes.every(({shards}) => shards.every(({vectorQueueLength}) => vectorQueueLength === 0))
      }
      await until('Weaviate has indexed everything', isIndexed, indexedWithinMs, 200)
    },
    async useEffort(effort: number) {
      const schema = await server.ask<{vectorIndexConfig: object}>('GET', schemaPath)
      await server.ask('PUT', schemaPath, {...schema, vectorIndexConfig: {...schema.vectorIndexConfig, ef: effort}})
    },
    search({vector, below}: Search) {
      const where = below === null ? '' : `, where: {path: ["g"], operator: LessThan, valueInt: ${below}}`
      const query = `{Get {${name}(limit: ${topK}, nearVector: {vector: [${numbersOf(vector)}]}${where}) {_additional {id}}}}`
      const send = server.prepare<Found>('POST', '/v1/graphql', {query})
      return async () => {
        const {data, errors} = await send()
        if (errors !== undefined) throw new Error(`Weaviate refused a search: ${JSON.stringify(errors)}`)
        return (data?.Get[name] ?? []).map(({_additional: {id}}) => Number(id.slice(-12)))
      }
    },
    async close() {
      await remove()
      await server.close()
    },
  }
}
