/**
 * Upserts in batches of 100 through router, partition server and log, in comparison with the engine alone.
 *
 * First neither side builds an index. Then the space has its default settings, and indexes new documents in the
 * background on the same two cores. `documents import` writes as many documents from a file, with the time that the command
 * needs to start.
 */
import {spawn} from 'node:child_process'
import {once} from 'node:events'
import {mkdtemp, rm, writeFile} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {openZvecEngine} from '../src/engine/zvec-engine.js'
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
  const directory = await mkdtemp(join(tmpdir(), 'bench-engine-'))
  const client = new Client(cluster.routers[0]?.url ?? '', clients)
  try {
    const space = await createSpace(cluster, 'HNSW', {nlinks: 32, efConstruction: 200})
    await cluster.ask('POST', '/config/bench/points', neverIndex)
    const engine = await openZvecEngine(join(directory, 'engine'), space)
    const points = new Points(2)
    const viaRouter = (round: string) => {
      const bodies = upsertBodies(batchesPerRound, () => points.next(), batchDocuments, `${round}-`)
      return throughput(clients, bodies, (body) => client.post('/document/upsert?timeout=60000', body))
    }
    const engineAlone = (round: number) => {
      const first = round * batchesPerRound * batchDocuments
      const batches = Array.from({length: batchesPerRound}, (_, batch) =>
        Array.from({length: batchDocuments}, (_, index) => {
          const n = first + batch * batchDocuments + index
          return {id: `p${n}`, docid: n, fields: {n}, vectors: {v: points.next()}}
        }),
      )
      return throughput(1, batches, async (batch) => engine.upsert(batch))
    }

    // The first round only warms up the compiler, on both sides.
    await engineAlone(0)
    await viaRouter('warm')
    const pairs: {engine: number; router: number}[] = []
    for (let round = 1; round <= rounds; round++) {
      pairs.push({engine: await engineAlone(round), router: await viaRouter(`r${round}`)})
    }
    await engine.close()
    const imported = await importRate(cluster.routers[0]?.url ?? '', directory, points)
    const routerRate = median(pairs.map(({router}) => router))
    await cluster.ask('POST', '/config/bench/points', indexAsUsual)
    const indexing: number[] = []
    for (let round = 1; round <= rounds; round++) indexing.push(await viaRouter(`i${round}`))
    const engineRate = median(pairs.map(({engine}) => engine))
    return [
      {what: 'upserts, engine alone, documents/s', figure: documentsPerSecond(engineRate)},
      {
        what: `upserts through the router, ${clients} clients, documents/s`,
        figure: documentsPerSecond(routerRate),
      },
      atLeast('router / engine', median(pairs.map(({engine, router}) => router / engine)), 0.7),
      {what: 'documents import from JSON Lines, documents/s', figure: documentsPerSecond(imported)},
      atLeast('documents import / upserts through the router', imported / routerRate, 0.8),
      {
        what: 'the same while the space indexes itself',
        figure: `${documentsPerSecond(median(indexing))}, ${(median(indexing) / engineRate).toFixed(2)} of the engine`,
      },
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
