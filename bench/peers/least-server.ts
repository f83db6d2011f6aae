/**
 * The least that a Node server can do for a search: `node:http`, `JSON.parse`, a password, and this engine on one thread. It
 * checks nothing else, has no log, and understands only what `vearch.ts` sends. Its argument is a directory for the segments.
 */
import {createServer} from 'node:http'
import type {AddressInfo} from 'node:net'
import {join} from 'node:path'
import {crc32} from 'node:zlib'
import type {Hit, ReplicaEngine} from '../../src/engine/engine.js'
import {segmentEngines} from '../../src/engine/segment-engine.js'
import {floatsOfBase64} from '../../src/entity/base64-vector.js'
import type {Filter} from '../../src/entity/document.js'
import type {FieldSpec} from '../../src/entity/field.js'
import {systemClock} from '../../src/env/clock.js'
import {systemDisk} from '../../src/env/disk.js'
import {spaceOf} from '../../test/engine/spaces.js'
import {inlineRuntime} from '../../test/harness/inline-runtime.js'

interface Body {
  readonly fields?: FieldSpec[]
  readonly partition_num: number
  readonly documents: {_id: string; g: number; v: string}[]
  readonly vectors: {feature: number[]}[]
  readonly limit: number
  readonly filters?: Filter
  readonly index_params: Record<string, unknown>
}

const accounts = new Set([`Basic ${btoa('root:secret')}`])
const open = segmentEngines(inlineRuntime({clock: systemClock, disk: systemDisk}))
const projection = {fields: [], vectors: []}
const engines: ReplicaEngine[] = []

async function search({vectors, limit: topK, filters: filter, index_params: params}: Body): Promise<string> {
  const queries = vectors.map(({feature}) => new Float32Array(feature))
  const wanted = {field: 'v', queries, topK, filter: filter ?? null, exact: false, params, projection}
  let hits: Hit[] = []
  for (const engine of engines) hits.push(...((await engine.search(wanted))[0] ?? []))
  if (engines.length > 1) hits = hits.sort((a, b) => b.score - a.score).slice(0, topK)
  return `{"documents":[[${hits.map(({document}) => `{"_id":"${document.id}"}`)}]]}`
}

async function load(url: string, {fields, partition_num: count, documents}: Body): Promise<string> {
  while (fields !== undefined && engines.length < count)
    engines.push(await open(join(process.argv[2] ?? '', `${engines.length}`), spaceOf(fields)))
  const vectorOf = (text: string) => floatsOfBase64(text) ?? new Float32Array()
  for (const [at, engine] of engines.entries()) {
    if (url.startsWith('/index/forcemerge')) await engine.buildIndex()
    if (!url.startsWith('/document/upsert')) continue
    await engine.prepareWrite()
    const own = documents.filter(({_id: id}) => crc32(id) % engines.length === at)
    engine.upsert(own.map(({_id: id, g, v}) => ({id, docid: Number(id), fields: {g}, vectors: {v: vectorOf(v)}})))
  }
  const partitions = engines.map((engine) => ({index_num: engine.status().indexed}))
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
// By default, it would close a connection while the other servers have their turns.
server.keepAliveTimeout = 0
server.listen(0, '127.0.0.1', () => process.send?.((server.address() as AddressInfo).port))
process.on('disconnect', () => process.exit())
