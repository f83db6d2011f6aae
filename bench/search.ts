/**
 * Searches through the router over HTTP, in comparison with the same queries on the same index in this process; then the p99
 * of searches while documents are loaded.
 *
 * The engine in this process opens a copy of the partition's files, so both sides search the same graph. The time for
 * the network does not depend on the query, but the ratio does, so it is shown for fast queries and for slow ones.
 */
import {cp, mkdtemp, rm} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import type {VectorEngine} from '../src/engine/engine.js'
import {openZvecEngine} from '../src/engine/zvec-engine.js'
import {systemClock} from '../src/env/clock.js'
import {threadShare} from '../src/env/thread-share.js'
import {Client, throughput} from './http.js'
import {type Shape, shapes} from './shapes.js'
import {at, createSpace, indexAll, upsertBodies} from './space.js'
import {atLeast, median, type Row} from './table.js'
import {decimals, Points} from './vectors.js'

const documents = 100_000
const clients = 2
const rounds = 5
const queriesPerRound = 1_500
const topK = 10
/** The least effort, Vearch's default, and a value that finds 95 % of the neighbours in this data. */
const efforts = [
  {efSearch: 16, wanted: 0.5},
  {efSearch: 64, wanted: null},
  {efSearch: 256, wanted: 0.8},
]
/** The searches of a large request never run on the calling thread, so the engine alone uses every core. */
const onAllCores = {aborted: false, share: threadShare(systemClock)}
/** Enough documents for a seal of a segment, and for the beginning of an index build. */
const load = {batches: 400, clients: 8, efSearch: 256, slowerMax: 3}

export async function searchBench(): Promise<Row[]> {
  const rows: Row[] = []
  for (const [name, start] of Object.entries(shapes)) {
    const shape = await start()
    const measured = await measure(shape).finally(() => shape.stop())
    rows.push(...measured.map((row) => ({...row, what: `${name}, ${row.what}`})))
  }
  return rows
}

async function measure(shape: Shape): Promise<Row[]> {
  const space = await createSpace(shape, 'HNSW', {nlinks: 32, efConstruction: 200})
  const points = new Points(3)
  await withClient(shape, 1, async (client) => {
    for (const body of upsertBodies(documents / 500, () => points.next(), 500)) await upsert(client, body)
  })
  await indexAll(shape, at.space_name, documents)
  const directory = await mkdtemp(join(tmpdir(), 'bench-engine-'))
  try {
    const live = join('data', String(space.partitions[0]?.id), 'live')
    await shape.whileStopped((data) => cp(join(data, live), join(directory, 'engine'), {recursive: true}))
    const engine = await openZvecEngine(join(directory, 'engine'), space)
    return await withClient(shape, clients, async (client) => [
      ...(await besideEngine(client, engine, points).finally(() => engine.close())),
      ...(await withClient(shape, load.clients, (writer) => duringLoad(client, writer, points))),
    ])
  } finally {
    await rm(directory, {recursive: true, force: true})
  }
}

async function besideEngine(client: Client, engine: VectorEngine, points: Points): Promise<Row[]> {
  const inEngine = async (query: Float32Array, efSearch: number, exact = false) => {
    const projection = {fields: [], vectors: []}
    const search = {field: 'v', queries: [query], topK, filter: null, exact, params: {efSearch}, projection}
    return ((await engine.search({caller: onAllCores, ...search}))[0] ?? []).map(({document}) => document.id)
  }
  const someQueries = (count: number) => Array.from({length: count}, () => points.next())
  const rows: Row[] = []
  for (const {efSearch, wanted} of efforts) {
    const pairs: {engine: number; router: number}[] = []
    for (let round = 0; round <= rounds; round++) {
      const queries = someQueries(queriesPerRound)
      const bodies = queries.map((query) => searchBody(query, efSearch))
      const engineRate = await throughput(clients, queries, (query) => inEngine(query, efSearch))
      const routerRate = await throughput(clients, bodies, (body) => search(client, body))
      // The first round only warms up the compiler, on both sides.
      if (round > 0) pairs.push({engine: engineRate, router: routerRate})
    }
    const recalls = {engine: 0, router: 0}
    const sample = someQueries(200)
    for (const query of sample) {
      const exact = new Set(await inEngine(query, efSearch, true))
      recalls.engine += (await inEngine(query, efSearch)).filter((id) => exact.has(id)).length / topK
      recalls.router += (await search(client, searchBody(query, efSearch))).filter((id) => exact.has(id)).length / topK
    }
    const recall = (sum: number) => (sum / sample.length).toFixed(4)
    const ratio = median(pairs.map(({engine, router}) => router / engine))
    const what = `efSearch ${efSearch}: router / engine`
    rows.push(
      {
        what: `efSearch ${efSearch}: recall@${topK}, engine / router`,
        figure: `${recall(recalls.engine)} / ${recall(recalls.router)}`,
      },
      {
        what: `efSearch ${efSearch}: searches per second, ${clients} clients, engine / router`,
        figure: `${rate(pairs.map(({engine}) => engine))} / ${rate(pairs.map(({router}) => router))}`,
      },
      wanted === null ? {what, figure: ratio.toFixed(2)} : atLeast(what, ratio, wanted),
    )
  }
  return rows
}

/** The writers add documents to the space that is searched, as fast as it takes them. */
async function duringLoad(client: Client, writer: Client, points: Points): Promise<Row[]> {
  const queries = Array.from({length: queriesPerRound}, () => searchBody(points.next(), load.efSearch))
  const batches = upsertBodies(load.batches, () => points.next(), 100, 'more')
  const p99Ms = async (goesOn: (searches: number) => boolean) => {
    const times: number[] = []
    const lane = async () => {
      while (goesOn(times.length)) {
        const startedAt = performance.now()
        await search(client, queries[times.length % queries.length] as Buffer)
        times.push(performance.now() - startedAt)
      }
    }
    await Promise.all(Array.from({length: clients}, lane))
    return times.sort((a, b) => a - b)[Math.floor(times.length * 0.99)] ?? Number.NaN
  }
  const atRest = await p99Ms((searches) => searches < 2 * queries.length)
  let isLoading = true
  const loading = throughput(load.clients, batches, (body) => upsert(writer, body)).finally(() => {
    isLoading = false
  })
  const [during, batchesPerSecond] = await Promise.all([p99Ms(() => isLoading), loading])
  return [
    {what: 'p99 at rest / during a load', figure: `${atRest.toFixed(1)} ms / ${during.toFixed(1)} ms`},
    {what: 'documents per second of that load', figure: String(Math.round(batchesPerSecond * 100))},
    {
      what: 'p99 during a load / at rest',
      figure: (during / atRest).toFixed(1),
      wanted: `at most ${load.slowerMax}`,
      reached: during / atRest <= load.slowerMax,
    },
  ]
}

async function withClient<T>(shape: Shape, connections: number, task: (client: Client) => Promise<T>): Promise<T> {
  const client = new Client(shape.url, connections, shape.headers)
  return task(client).finally(() => client.close())
}

async function search(client: Client, body: Buffer): Promise<string[]> {
  const {documents} = await client.post<{documents: {_id: string}[][]}>('/document/search', body)
  return (documents[0] ?? []).map(({_id}) => _id)
}

function upsert(client: Client, body: Buffer): Promise<unknown> {
  return client.post('/document/upsert?timeout=60000', body)
}

function searchBody(query: Float32Array, efSearch: number): Buffer {
  const vectors = [{field: 'v', feature: decimals(query)}]
  return Buffer.from(JSON.stringify({...at, limit: topK, fields: ['_id'], index_params: {efSearch}, vectors}))
}

function rate(values: readonly number[]): string {
  return String(Math.round(median(values)))
}
