/**
 * Searches per second of a node with one process, and with two, each on a core of its own. There are two spaces, one on
 * each partition server, and each process serves half of the connections, whatever space they ask for.
 */
import {mkdtemp, rm} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {holderOf} from '../src/env/process/directory-lock.js'
import {basic} from '../test/harness/cluster.js'
import {WholeCluster} from '../test/harness/whole-cluster.js'
import {pinProcess} from './cores.js'
import {Client, throughput} from './http.js'
import {processorTime} from './process-figures.js'
import {indexAll} from './space.js'
import {atLeast, median, type Row} from './table.js'
import {decimals, dimension, Points} from './vectors.js'

const spaces = ['a', 'b']
const documents = 10_000
const clients = 8
const rounds = 7
const searchesPerRound = 4_000
const efSearch = 16
const wanted = 1.8

interface Running {
  readonly client: Client
  readonly pids: readonly number[]
  readonly rates: number[]
  /** Microseconds of the threads that answer, for each search. */
  readonly threads: number[]
  stop(): Promise<void>
}

export async function processesBench(): Promise<Row[]> {
  const running: Running[] = []
  try {
    for (const count of [1, 2]) running.push(await start(count))
    const points = new Points(7)
    for (let round = 0; round <= rounds; round++) {
      const bodies = Array.from({length: searchesPerRound}, (_, at) => searchBody(spaces[at % 2] ?? '', points.next()))
      for (const {client, pids, rates, threads} of running) {
        const before = await threadTime(pids)
        const rate = await throughput(clients, bodies, (body) => client.post('/document/search', body))
        const after = await threadTime(pids)
        // The first round only warms up the compiler.
        if (round === 0) continue
        rates.push(rate)
        threads.push((after - before) / searchesPerRound)
      }
    }
    const figures = running.map(({rates, threads}) => ({rate: median(rates), thread: median(threads)}))
    const [one, two] = figures
    return [
      ...figures.map(({rate, thread}, at) => ({
        what: `${at + 1} ${at === 0 ? 'process' : 'processes'}: searches per second; threads that answer, for a search`,
        figure: `${Math.round(rate)}; ${Math.round(thread)} µs`,
      })),
      atLeast('two processes / one', (two?.rate ?? 0) / (one?.rate ?? 0), wanted),
    ]
  } finally {
    for (const each of running) await each.stop()
  }
}

async function start(count: number): Promise<Running> {
  const directory = await mkdtemp(join(tmpdir(), 'bench-processes-'))
  const cluster = await WholeCluster.start({directory, servers: count, isApart: count > 1})
  const client = new Client(cluster.url, clients, {authorization: basic('root', 'secret')})
  await cluster.ask('POST', '/dbs/bench')
  for (const name of spaces) {
    const index = {name: 'v', type: 'HNSW', params: {metric_type: 'L2', nlinks: 32, efConstruction: 100}}
    const fields = [{name: 'v', type: 'vector', dimension, index}]
    await cluster.ask('POST', '/dbs/bench/spaces?timeout=60000', {name, partition_num: 1, replica_num: 1, fields})
    const points = new Points(3)
    for (let from = 0; from < documents; from += 500) {
      const some = Array.from({length: 500}, (_, at) => ({_id: String(from + at), v: decimals(points.next())}))
      await client.post(
        '/document/upsert?timeout=60000',
        JSON.stringify({db_name: 'bench', space_name: name, documents: some}),
      )
    }
    await indexAll(cluster, name, documents)
  }
  const data = join(directory, 'data')
  const holders = [await holderOf(data), ...(count > 1 ? [await holderOf(join(data, 'ps2'))] : [])]
  const pids = holders.map((pid) => pid ?? 0)
  for (const [core, pid] of pids.entries()) pinProcess(pid, core)
  return {
    ...{client, pids, rates: [], threads: []},
    stop: async () => {
      await client.close()
      await cluster.process.end()
      await rm(directory, {recursive: true, force: true, maxRetries: 5})
    },
  }
}

async function threadTime(pids: readonly number[]): Promise<number> {
  const times = await Promise.all(pids.map(processorTime))
  return times.reduce((sum, {thread}) => sum + thread, 0)
}

function searchBody(space_name: string, query: Float32Array): Buffer {
  const vectors = [{field: 'v', feature: decimals(query)}]
  const place = {db_name: 'bench', space_name}
  return Buffer.from(JSON.stringify({...place, limit: 10, fields: ['_id'], index_params: {efSearch}, vectors}))
}
