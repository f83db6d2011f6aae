/**
 * The processor time of one search, in a process that has every role: of the thread that answers requests, and of all
 * threads. Users are checked, and the index is asked for little (`efSearch` 16), so that the way to it is what is seen.
 *
 * With `BENCH_BASELINE`, the directory of another build, both answer the same searches among the same documents, in
 * turns, so that a busy machine slows both down alike.
 */
import {mkdtemp, rm} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {basic} from '../test/harness/cluster.js'
import {WholeCluster} from '../test/harness/whole-cluster.js'
import {comparedBuilds} from './builds.js'
import {Client, throughput} from './http.js'
import {type ProcessorTime, processorTime} from './process-figures.js'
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

export async function searchCostBench(): Promise<Row[]> {
  const directory = await mkdtemp(join(tmpdir(), 'bench-cost-'))
  const running: {name: string; cluster: WholeCluster; client: Client; costs: ProcessorTime[]}[] = []
  try {
    for (const [name, program] of comparedBuilds()) {
      const own = join(directory, name.replace(' ', '-'))
      await load(own, program)
      const cluster = await WholeCluster.start({directory: own, program})
      running.push({name, cluster, client: new Client(cluster.url, clients, {authorization: root}), costs: []})
    }
    const points = new Points(7)
    for (let round = 0; round <= rounds; round++) {
      const bodies = Array.from({length: searchesPerRound}, () => searchBody(points.next()))
      for (const {cluster, client, costs} of round % 2 === 0 ? running : [...running].reverse()) {
        const before = await processorTime(cluster.process.pid)
        await throughput(clients, bodies, (body) => client.post('/document/search', body))
        const after = await processorTime(cluster.process.pid)
        const cost = (part: keyof ProcessorTime) => (after[part] - before[part]) / searchesPerRound
        // The first round only warms up the compiler.
        if (round > 0) costs.push({thread: cost('thread'), all: cost('all')})
      }
    }
    const micros = (values: readonly number[]) => `${Math.round(median(values))} µs`
    return running.flatMap(({name, costs}) => [
      {what: `${name}: the thread that answers`, figure: micros(costs.map(({thread}) => thread))},
      {what: `${name}: all threads`, figure: micros(costs.map(({all}) => all))},
    ])
  } finally {
    for (const {client, cluster} of running) {
      await client.close()
      await cluster.process.end('SIGKILL')
    }
    await rm(directory, {recursive: true, force: true, maxRetries: 5})
  }
}

/** Fills a cluster, indexes it and stops it. */
async function load(directory: string, program: string): Promise<void> {
  const cluster = await WholeCluster.start({directory, program})
  const client = new Client(cluster.url, clients, {authorization: root})
  try {
    await createSpace(cluster, 'HNSW', {nlinks: 32, efConstruction: 200})
    const points = new Points(3)
    for (const body of upsertBodies(documents / 500, () => points.next(), 500)) {
      await client.post('/document/upsert?timeout=60000', body)
    }
    await indexAll(cluster, at.space_name, documents)
  } finally {
    await client.close()
    await cluster.process.end()
  }
}

function searchBody(query: Float32Array): Buffer {
  const vectors = [{field: 'v', feature: decimals(query)}]
  return Buffer.from(JSON.stringify({...at, limit: topK, fields: ['_id'], index_params: {efSearch}, vectors}))
}
