/**
 * The processor time of one search, in a process that has every role: of the thread that answers requests, and of all
 * threads. Users are checked, and the index is asked for little (`efSearch` 16), so that the way to it is what is seen.
 *
 * With `BENCH_BASELINE`, the directory of another build, both answer the same searches on copies of the same data, in
 * turns, so that a busy machine slows both down alike.
 */
import {cp, mkdtemp, readdir, readFile, rm} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {openZvecEngine} from '../src/engine/zvec-engine.js'
import type {Space} from '../src/entity/space.js'
import {basic} from '../test/harness/cluster.js'
import {childrenOf} from '../test/harness/process-tree.js'
import {WholeCluster} from '../test/harness/whole-cluster.js'
import {comparedBuilds} from './builds.js'
import {Client, throughput} from './http.js'
import {at, createSpace, indexAll, upsertBodies} from './space.js'
import {median, type Row} from './table.js'
import {decimals, Points} from './vectors.js'

const documents = 20_000
const rounds = 40
const searchesPerRound = 500
const clients = 2
const topK = 10
const efSearch = 16
const root = basic('root', 'secret')

/** Microseconds of processor time a search. */
interface Cost {
  readonly thread: number
  readonly all: number
}

export async function searchCostBench(): Promise<Row[]> {
  const directory = await mkdtemp(join(tmpdir(), 'bench-cost-'))
  const running: {name: string; cluster: WholeCluster; client: Client; costs: Cost[]}[] = []
  try {
    const space = await load(join(directory, 'loaded'))
    for (const [name, program] of comparedBuilds()) {
      const own = join(directory, name.replace(' ', '-'))
      await cp(join(directory, 'loaded'), own, {recursive: true})
      const cluster = await WholeCluster.start({directory: own, program})
      running.push({name, cluster, client: new Client(cluster.url, clients, {authorization: root}), costs: []})
    }
    const live = join(directory, 'loaded', 'data', 'data', String(space.partitions[0]?.id), 'live')
    const engine = await openZvecEngine(live, space)
    const engineCosts: number[] = []
    const points = new Points(7)
    for (let round = 0; round <= rounds; round++) {
      const queries = Array.from({length: searchesPerRound}, () => points.next())
      const bodies = queries.map(searchBody)
      for (const {cluster, client, costs} of round % 2 === 0 ? running : [...running].reverse()) {
        const before = await processorTime(cluster.process.pid)
        await throughput(clients, bodies, (body) => client.post('/document/search', body))
        const after = await processorTime(cluster.process.pid)
        const cost = (part: keyof Cost) => (after[part] - before[part]) / searchesPerRound
        // The first round only warms up the compiler.
        if (round > 0) costs.push({thread: cost('thread'), all: cost('all')})
      }
      const before = process.cpuUsage()
      await throughput(clients, queries, (query) => {
        const projection = {fields: [], vectors: []}
        return engine.search({
          ...{field: 'v', queries: [query], topK, filter: null, exact: false, params: {efSearch}, projection},
        })
      })
      const {user, system} = process.cpuUsage(before)
      if (round > 0) engineCosts.push((user + system) / searchesPerRound)
    }
    await engine.close()
    const micros = (values: readonly number[]) => `${Math.round(median(values))} µs`
    return [
      ...running.flatMap(({name, costs}) => [
        {what: `${name}: the thread that answers`, figure: micros(costs.map(({thread}) => thread))},
        {what: `${name}: all threads`, figure: micros(costs.map(({all}) => all))},
      ]),
      {what: 'the engine alone, all threads', figure: micros(engineCosts)},
    ]
  } finally {
    for (const {client, cluster} of running) {
      await client.close()
      await cluster.process.end('SIGKILL')
    }
    await rm(directory, {recursive: true, force: true, maxRetries: 5})
  }
}

/** Fills a cluster, indexes it and stops it. */
async function load(directory: string): Promise<Space> {
  const cluster = await WholeCluster.start({directory})
  const client = new Client(cluster.url, clients, {authorization: root})
  try {
    const space = await createSpace(cluster, 'HNSW', {nlinks: 32, efConstruction: 200})
    const points = new Points(3)
    for (const body of upsertBodies(documents / 500, () => points.next(), 500)) {
      await client.post('/document/upsert?timeout=60000', body)
    }
    await indexAll(cluster, at.space_name, documents)
    return space
  } finally {
    await client.close()
    await cluster.process.end()
  }
}

function searchBody(query: Float32Array): Buffer {
  const vectors = [{field: 'v', feature: decimals(query)}]
  return Buffer.from(JSON.stringify({...at, limit: topK, fields: ['_id'], index_params: {efSearch}, vectors}))
}

/** Microseconds since the start of the process: of its main thread, which has the id of the process, and of all, with those of its children. */
export async function processorTime(pid: number | undefined): Promise<Cost> {
  const micros = async (thread: string) =>
    Number((await readFile(`/proc/${pid}/task/${thread}/schedstat`, 'utf8')).split(' ')[0]) / 1_000
  const times = await Promise.all((await readdir(`/proc/${pid}/task`)).map((thread) => micros(thread).catch(() => 0)))
  const ofChildren = await Promise.all(childrenOf(pid).map(async (child) => (await processorTime(child)).all))
  return {thread: await micros(String(pid)), all: [...times, ...ofChildren].reduce((sum, time) => sum + time, 0)}
}
