/**
 * How long small reads take while four clients load as fast as they can, and the server merges and checkpoints. One
 * client asks every few milliseconds, in turns for a document by its id and for the ten nearest. The same beside requests
 * as large as the limits allow is measured by `npm run soak -- test/soak/greedy.soak.ts`.
 */
import {setTimeout as delay} from 'node:timers/promises'
import {comparedBuilds} from '../builds.js'
import {goalRow, type Row} from '../table.js'
import {type Batches, type BenchServer, withServers} from './bench-server.js'
import {setOfSize} from './loads.js'
import {progress, type Settings} from './settings.js'

const goal = {must: 3, aim: 2}
const pauseMs = 2
/** The p99 of one round is its seventh longest wait, which varies much. So the waits of several rounds are taken together. */
const rounds = 3
/** The number of checkpoints during the load. */
const checkpoints = 5
const reads = {
  'a document by its id': (server: BenchServer, turn: number) => server.query({document_ids: [String(turn % 100)]}),
  'a search': (server: BenchServer, turn: number) => server.search(server.set.vector(turn % server.set.documents)),
}

type Waits = Record<'atRest' | 'busy', number[][]> & {writtenPerSecond: number}

export async function waitingSection(settings: Settings): Promise<Row[]> {
  const set = await setOfSize(settings)
  const rows: Row[] = []
  for (const [name, program] of comparedBuilds()) {
    progress(`${set.name}: reads beside a load of ${name}`)
    const judged = rows.length === 0 ? goal : {}
    const measured: Waits[] = []
    for (let round = 0; round < rounds; round++) {
      measured.push(await withServers(async (start) => waitsOf(await start(set, {program}), settings.queries)))
    }
    for (const [at, read] of Object.keys(reads).entries()) {
      const [before = [], during = []] = (['atRest', 'busy'] as const).map((when) =>
        measured.flatMap((waits) => waits[when][at] ?? []).sort((a, b) => a - b),
      )
      const ratio = p99(during) / p99(before)
      const longest = `the longest of ${during.length}: ${during.at(-1)?.toFixed(0)} ms`
      const figure = `${p99(before).toFixed(1)} ms, ${p99(during).toFixed(1)} ms: ${ratio.toFixed(1)} times; ${longest}`
      rows.push(goalRow(`${name}, ${read}: p99 at rest, during a load`, figure, ratio, judged))
    }
    const rates = measured.map(({writtenPerSecond}) => writtenPerSecond.toFixed(0))
    rows.push({what: `${name}: documents written a second meanwhile`, figure: rates.join(', ')})
  }
  return rows
}

/** Reads among half of the documents, and then while the others are loaded. */
async function waitsOf(server: BenchServer, count: number): Promise<Waits> {
  const {documents} = server.set
  const half = Math.floor(documents / 2)
  await server.load(server.batches(0, half))
  const batches = server.preparedBatches(half, documents)
  // The first reads only warm up the compiler.
  await timesOf(server, (turn) => turn < count)
  const atRest = await timesOf(server, (turn) => turn < count)
  let isBusy = true
  const work = loadAndMerge(server, batches).finally(() => {
    isBusy = false
  })
  const [busy, writingMs] = await Promise.all([timesOf(server, () => isBusy), work])
  return {atRest, busy, writtenPerSecond: ((documents - half) * 1_000) / writingMs}
}

/** Returns the milliseconds that the writes took. */
async function loadAndMerge(server: BenchServer, batches: Batches): Promise<number> {
  const startedAt = performance.now()
  const part = Math.ceil(batches.length / checkpoints)
  for (let first = 0; first < batches.length; first += part) {
    await Promise.all([server.write(batches.slice(first, first + part)), server.checkpoint()])
  }
  const writingMs = performance.now() - startedAt
  await server.merge()
  await server.untilIndexed()
  return writingMs
}

/** The milliseconds that each kind of read took. */
async function timesOf(server: BenchServer, goesOn: (turn: number) => boolean): Promise<number[][]> {
  const kinds = Object.values(reads).map((read) => ({read, times: [] as number[]}))
  for (let turn = 0; goesOn(turn); turn++) {
    for (const {read, times} of kinds) {
      const startedAt = performance.now()
      await read(server, turn)
      times.push(performance.now() - startedAt)
      await delay(pauseMs)
    }
  }
  return kinds.map(({times}) => times)
}

function p99(sorted: readonly number[]): number {
  return sorted[Math.floor(sorted.length * 0.99)] ?? Number.NaN
}
