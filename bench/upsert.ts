/**
 * Upserts in batches of 100 through router, partition server and log.
 *
 * First the space builds no index. Then it has its default settings, and indexes new documents in the
 * background on the same two cores. `documents import` writes as many documents from a file, with the time that the command
 * needs to start.
 */
import {spawn} from 'node:child_process'
import {once} from 'node:events'
import {mkdtemp, rm, writeFile} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {binary, TestCluster} from '../test/harness/cluster.js'
import {Client, throughput} from './http.js'
import {at, createSpace, upsertBodies} from './space.js'
import {atLeast, median, type Row} from './table.js'
import {decimals, Points} from './vectors.js'

const rounds = 5
const batchesPerRound = 150
const batchDocuments = 100
const clients = 8
/** In Vearch, this value means that indexes are only built on request. */
const neverIndex = {refresh_interval: -1}
const indexAsUsual = {refresh_interval: 1_000}

export async function upsertBench(): Promise<Row[]> {
  const cluster = await TestCluster.start({})
  const directory = await mkdtemp(join(tmpdir(), 'bench-upsert-'))
  const client = new Client(cluster.routers[0]?.url ?? '', clients)
  try {
    await createSpace(cluster, 'HNSW', {nlinks: 32, efConstruction: 200})
    await cluster.ask('POST', '/config/bench/points', neverIndex)
    const points = new Points(2)
    const viaRouter = (round: string) => {
      const bodies = upsertBodies(batchesPerRound, () => points.next(), batchDocuments, `${round}-`)
      return throughput(clients, bodies, (body) => client.post('/document/upsert?timeout=60000', body))
    }
    const medianRate = async (name: string) => {
      const rates: number[] = []
      for (let round = 1; round <= rounds; round++) rates.push(await viaRouter(`${name}${round}`))
      return median(rates)
    }

    // The first round only warms up the compiler.
    await viaRouter('warm')
    const routerRate = await medianRate('r')
    const imported = await importRate(cluster.routers[0]?.url ?? '', directory, points)
    await cluster.ask('POST', '/config/bench/points', indexAsUsual)
    const indexing = await medianRate('i')
    return [
      {what: `upserts through the router, ${clients} clients, documents/s`, figure: documentsPerSecond(routerRate)},
      {what: 'the same while the space indexes itself', figure: documentsPerSecond(indexing)},
      {what: 'documents import from JSON Lines, documents/s', figure: documentsPerSecond(imported)},
      atLeast('documents import / upserts through the router', imported / routerRate, 0.8),
    ]
  } finally {
    await client.close()
    await cluster.stop()
    await rm(directory, {recursive: true, force: true})
  }
}

/** In batches per second, as the others. */
async function importRate(router: string, directory: string, points: Points): Promise<number> {
  const batches = rounds * batchesPerRound
  const file = join(directory, 'documents.jsonl')
  const lines = Array.from({length: batches * batchDocuments}, (_, n) =>
    JSON.stringify({_id: `f${n}`, n, v: decimals(points.next())}),
  )
  await writeFile(file, lines.join('\n'))
  const args = ['documents', 'import', file, '--into', `${at.db_name}/${at.space_name}`, '--router', router]
  const startedAt = performance.now()
  const child = spawn(process.execPath, [binary, ...args], {
    stdio: ['ignore', 'ignore', 'inherit'],
    env: {PATH: process.env.PATH, HOME: directory},
  })
  const [code] = await once(child, 'exit')
  if (code !== 0) throw new Error(`documents import ended with ${code}`)
  return (batches * 1_000) / (performance.now() - startedAt)
}

function documentsPerSecond(batchesPerSecond: number): string {
  return String(Math.round(batchesPerSecond * batchDocuments))
}
