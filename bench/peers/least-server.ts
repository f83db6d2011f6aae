/**
 * The least that a Node server can do for a search: `node:http`, `JSON.parse`, a password, and this engine on one thread. It
 * checks nothing else, has no log, and understands only what `vearch.ts` sends. Its argument is a directory for the segments.
 */
import {createServer} from 'node:http'
import type {AddressInfo} from 'node:net'
import type {ReplicaEngine} from '../../src/engine/engine.js'
import {inlineRuntime} from '../../src/engine/runtime/inline-runtime.js'
import {segmentEngines} from '../../src/engine/segment-engine.js'
import {floatsOfBase64} from '../../src/entity/base64-vector.js'
import type {Filter} from '../../src/entity/document.js'
import type {FieldSpec} from '../../src/entity/field.js'
import {systemClock} from '../../src/env/clock.js'
import {systemDisk} from '../../src/env/disk.js'
import {spaceOf} from '../../test/engine/spaces.js'

interface Body {
  readonly fields?: FieldSpec[]
  readonly documents: {_id: string; g: number; v: string}[]
  readonly vectors: {feature: number[]}[]
  readonly limit: number
  readonly filters?: Filter
  readonly index_params: Record<string, unknown>
}

const accounts = new Set([`Basic ${btoa('root:secret')}`])
const open = segmentEngines(inlineRuntime({clock: systemClock, disk: systemDisk}))
const projection = {fields: [], vectors: []}
let engine: ReplicaEngine

async function search({vectors, limit: topK, filters: filter, index_params: params}: Body): Promise<string> {
  const queries = vectors.map(({feature}) => new Float32Array(feature))
  const [hits = []] = await engine.search({
    field: 'v',
    queries,
    topK,
    filter: filter ?? null,
    exact: false,
    params,
    projection,
  })
  return `{"documents":[[${hits.map(({document}) => `{"_id":"${document.id}"}`)}]]}`
}

async function load(url: string, {fields, documents}: Body): Promise<string> {
  if (fields !== undefined) engine = await open(process.argv[2] ?? '', spaceOf(fields))
  if (url.startsWith('/index/forcemerge')) await engine.buildIndex()
  if (url.startsWith('/document/upsert')) {
    await engine.prepareWrite()
    const vectorOf = (text: string) => floatsOfBase64(text) ?? new Float32Array()
    engine.upsert(documents.map(({_id: id, g, v}) => ({id, docid: Number(id), fields: {g}, vectors: {v: vectorOf(v)}})))
  }
  const partitions = [{index_num: engine?.status().indexed}]
  return JSON.stringify({vector_formats: ['base64'], total: documents?.length, partitions})
}

const server = createServer((request, response) => {
  const parts: Buffer[] = []
  request.on('data', (part: Buffer) => parts.push(part))
  request.on('end', async () => {
    if (!accounts.has(request.headers.authorization ?? '')) return void response.writeHead(401).end()
    const body: Body = JSON.parse(String(parts.length === 1 ? parts[0] : Buffer.concat(parts)) || '{}')
    const {url = ''} = request
    const text = `{"code":0,"data":${await (url === '/document/search' ? search(body) : load(url, body))}}`
    response.writeHead(200, {'content-type': 'application/json', 'content-length': text.length}).end(text)
  })
})
server.listen(0, '127.0.0.1', () => process.send?.((server.address() as AddressInfo).port))
process.on('disconnect', () => process.exit())
