import {connect} from 'node:http2'
import {grpcCall} from '../../src/meta/etcd-reader/grpc-call.js'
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

/** A `SearchRequest` for the ids alone. */
function searchMessage({vector, below}: Search): Buffer {
  const [ofClass, properties, metadata, limit, filters, nearVector, uses127Api] = [1, 20, 21, 30, 40, 43, 102]
  const lessThan = (value: number) => [integer(1, 5), integer(5, value), nested(20, nested(1, Buffer.from('g')))]
  return Buffer.concat([
    nested(ofClass, Buffer.from(name)),
    nested(properties),
    nested(metadata, integer(1, 1)),
    integer(limit, topK),
    ...(below === null ? [] : [nested(filters, ...lessThan(below))]),
    nested(nearVector, nested(4, Buffer.from(vector.buffer, vector.byteOffset, vector.byteLength))),
    integer(uses127Api, 1),
  ])
}

function integer(field: number, value: number): Buffer {
  return Buffer.from([...varint(field << 3), ...varint(value)])
}

function nested(field: number, ...parts: Buffer[]): Buffer {
  const content = Buffer.concat(parts)
  return Buffer.concat([Buffer.from([...varint((field << 3) | 2), ...varint(content.length)]), content])
}

function varint(value: number): number[] {
  return value < 0x80 ? [value] : [(value & 0x7f) | 0x80, ...varint(value >>> 7)]
}
