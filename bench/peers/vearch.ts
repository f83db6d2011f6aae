/** A server that speaks Vearch's REST: Vearch itself, this database, or the least server. */
import {base64OfFloats} from '../../src/entity/base64-vector.js'
import {basic} from '../../test/harness/cluster.js'
import {until} from '../../test/harness/until.js'
import {topK} from '../engine/recall.js'
import {JsonServer} from './json-server.js'
import {collection, type Document, graph, numbersOf, type Peer, type Prepared, type Search} from './peer.js'

export interface VearchShape {
  readonly name: string
  readonly partitions?: number
  readonly replicas?: number
  /** Of its processes other than the router. */
  readonly otherPorts?: readonly number[]
  /** Present if the benchmark has started the server. */
  readonly stop?: () => Promise<void>
}

interface Described {
  readonly version?: {readonly build_version: string}
  readonly vector_formats?: readonly string[]
}

const at = {db_name: collection, space_name: 'documents'}
const dbPath = `/dbs/${at.db_name}`
const spacePath = `${dbPath}/spaces/${at.space_name}`
const patienceMs = 900_000

/** The URL of the router may have a user and a password; the default is that of root in Vearch's configuration. */
export async function vearch(url: string, shape: VearchShape = {name: 'Vearch'}): Promise<Peer> {
  const {username, password} = new URL(url)
  const authorization = basic(decodeURIComponent(username) || 'root', decodeURIComponent(password) || 'secret')
  const server = new JsonServer(url, {authorization})
  const prepare = <Data>(method: string, path: string, body?: unknown): Prepared<Data> => {
    const send = server.prepare<{code: number; msg?: string; data: Data}>(method, path, body)
    return async () => {
      const {code, msg, data} = await send()
      if (code !== 0) throw new Error(`${shape.name}: ${method} ${path}: ${msg}`)
      return data
    }
  }
  const remove = async () => {
    for (const path of [spacePath, dbPath]) await prepare('DELETE', path)().catch(() => {})
  }
  const {version, vector_formats: formats = []} = await prepare<Described>('GET', '/')()
  const written = formats.includes('base64') ? base64OfFloats : numbersOf
  const serverPorts = async () => {
    const {servers} = await prepare<{servers: {server: {rpc_port: number}}[]}>('GET', '/servers')()
    return servers.map(({server}) => server.rpc_port)
  }
  return {
    name: `${shape.name} ${version?.build_version ?? ''}`.trim(),
    ports: [server.port, ...(shape.stop === undefined ? await serverPorts() : (shape.otherPorts ?? []))],
    async create(dimension: number) {
      await remove()
      await prepare('POST', dbPath)()
      const params = {metric_type: 'InnerProduct', nlinks: graph.links, efConstruction: graph.efConstruction}
      await prepare('POST', `${dbPath}/spaces?timeout=${patienceMs}`, {
        name: at.space_name,
        partition_num: shape.partitions ?? 1,
        replica_num: shape.replicas ?? 1,
        fields: [
          {name: 'g', type: 'integer', index: {name: 'g', type: 'SCALAR'}},
          {name: 'v', type: 'vector', dimension, index: {name: 'v', type: 'HNSW', params}},
        ],
      })()
    },
    add(documents: readonly Document[]) {
      const rows = documents.map(({id, g, v}) => ({_id: String(id), g, v: written(v)}))
      const send = prepare<{total: number}>('POST', `/document/upsert?timeout=${patienceMs}`, {...at, documents: rows})
      return async () => {
        if ((await send()).total !== documents.length) throw new Error(`${shape.name} has not written every document`)
      }
    },
    async index(documents: number) {
      await prepare('POST', `/index/forcemerge?timeout=${patienceMs}`, at)()
      const describe = prepare<{partitions: {index_num?: number; index_status?: number}[]}>('GET', spacePath)
      const isIndexed = async () => {
        const {partitions} = await describe()
        const indexed = partitions.reduce((sum, {index_num = 0}) => sum + index_num, 0)
        return indexed >= documents && partitions.every(({index_status}) => index_status !== 1)
      }
      await until(`${shape.name} has indexed everything`, isIndexed, patienceMs, 200)
    },
    search({vector, below, effort}: Search) {
      const send = prepare<{documents: {_id: string}[][]}>('POST', '/document/search', {
        ...at,
        limit: topK,
        fields: ['_id'],
        index_params: {efSearch: effort},
        vectors: [{field: 'v', feature: numbersOf(vector)}],
        ...(below === null
          ? {}
          : {filters: {operator: 'AND', conditions: [{field: 'g', operator: '<', value: below}]}}),
      })
      return async () => ((await send()).documents[0] ?? []).map(({_id}) => Number(_id))
    },
    async close() {
      await (shape.stop ?? remove)()
      await server.close()
    },
  }
}
