import {connect} from 'node:http2'
import {grpcCall} from '../../src/meta/etcd-reader/grpc-call.js'
import {encodeMessage} from '../../src/meta/protobuf.js'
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

interface Nodes {
  readonly nodes: readonly {readonly shards: readonly {readonly vectorQueueLength: number}[]}[]
}

/** An id must be a UUID. */
const uuidBegin = '00000000-0000-4000-8000-'
const uuidOf = (id: number) => uuidBegin + String(id).padStart(12, '0')
const uuids = new RegExp(`${uuidBegin}(\\d{12})`, 'g')
const grpcPort = 50_051

/** With 8-bit rotational quantisation, which its manual recommends. Searches go by gRPC, as those of its own clients do. */
export async function weaviate(url: string): Promise<Peer> {
  const server = new JsonServer(url)
  const {version} = await server.ask<{version: string}>('GET', '/v1/meta')
  const session = connect(`http://${new URL(url).hostname}:${grpcPort}`)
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
        vectorIndexConfig: {
          distance: 'dot',
          maxConnections: graph.links,
          efConstruction: graph.efConstruction,
          rq: {enabled: true, bits: 8},
        },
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
    search(search: Search) {
      const call = {path: '/weaviate.v1.Weaviate/Search', message: searchMessage(search), metadata: {}}
      return async () => {
        const reply = await grpcCall(session, {...call, signal: new AbortController().signal})
        return Array.from(reply.toString('latin1').matchAll(uuids), ([, id]) => Number(id))
      }
    },
    async close() {
      await remove()
      await server.close()
      session.close()
    },
  }
}

/** A `SearchRequest` of `weaviate.v1` for the ids alone. */
function searchMessage({vector, below}: Search): Buffer {
  const request = {collection: 1, properties: 20, metadata: 21, limit: 30, filters: 40, nearVector: 43, uses127Api: 102}
  const [uuid, vectorBytes] = [1, 4]
  // `return_all_nonref_properties = false`. An empty message would be omitted, and Weaviate would return all properties.
  const noProperties = Buffer.from([11 << 3, 0])
  const floats = Buffer.from(vector.buffer, vector.byteOffset, vector.byteLength)
  return encodeMessage([
    [request.collection, Buffer.from(name)],
    [request.properties, noProperties],
    [request.metadata, encodeMessage([[uuid, true]])],
    [request.limit, topK],
    [request.filters, below === null ? Buffer.alloc(0) : filterMessage(below)],
    [request.nearVector, encodeMessage([[vectorBytes, floats]])],
    [request.uses127Api, true],
  ])
}

function filterMessage(below: number): Buffer {
  const filter = {operator: 1, valueInt: 5, target: 20}
  const [lessThan, property] = [5, 1]
  return encodeMessage([
    [filter.operator, lessThan],
    [filter.valueInt, below],
    [filter.target, encodeMessage([[property, Buffer.from('g')]])],
  ])
}
