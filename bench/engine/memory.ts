/**
 * What a vector costs in each type of index, in memory and on disk, and what a search with the default effort finds.
 * Memory is what the server's process has resident beyond what it had with an empty space. The system's cache of files is
 * not part of it.
 */
import {type Goal, goalRow, type Row} from '../table.js'
import {megabytes} from './allocated-bytes.js'
import {type BenchServer, withServers} from './bench-server.js'
import {setOfSize} from './loads.js'
import {recallFor} from './recall.js'
import {progress, type Settings} from './settings.js'

/** Bytes for each of 1,000,000 vectors of 384 dimensions. */
const compressed = {must: 250, aim: 120}
const goals: Readonly<Record<string, Goal>> = {
  HNSW: {must: 900, aim: 700},
  IVFPQ: compressed,
  IVFRABITQ: compressed,
  DISKANN: compressed,
  DISKANN_STATIC: compressed,
}
/** The exact neighbours among many documents take long to compute, so their sections take this share of the queries. */
const manyQueryShare = 0.2

export function queriesAmongMany({queries}: Settings): number {
  return Math.ceil(queries * manyQueryShare)
}

export async function typeSection(settings: Settings): Promise<Row[]> {
  const set = await setOfSize(settings, settings.manyDocuments)
  const queries = set.queries.slice(0, queriesAmongMany(settings))
  const recallOf = await recallFor(set, queries.length, null)
  const rows: Row[] = []
  for (const type of settings.types) {
    progress(`${set.name}: loading ${type}`)
    await withServers(async (start) => {
      const server = await start(set, {type, params: paramsFor(type, set.documents)})
      const empty = (await server.figures()).residentBytes
      await server.write(server.batches(0, set.documents))
      // These types are only built on request.
      if (type.startsWith('DISKANN')) await server.merge()
      await server.untilIndexed()
      await server.checkpoint()
      await server.rest()
      const recall = recallOf(await server.searchAll(queries))
      const micros = (await server.microsOf(() => server.searchAll(queries))) / queries.length
      const onDisk = Math.round((await server.bytesOnDisk()) / set.documents)
      rows.push(
        {what: `${type}: a search`, figure: `${Math.round(micros)} µs of the server, recall ${recall.toFixed(3)}`},
        {what: `${type}: on disk`, figure: `${onDisk} bytes a vector`},
        await memoryRow(server, type, empty, 'after the load'),
      )
      await server.restart()
      await server.searchAll(queries)
      rows.push(await memoryRow(server, type, empty, 'after a start'))
    })
  }
  return rows
}

export async function memoryRow(server: BenchServer, type: string, emptyBytes: number, when: string): Promise<Row> {
  const {residentBytes, residentBytesMost} = await server.figures()
  const each = (residentBytes - emptyBytes) / server.set.documents
  const figure = `${Math.round(each)} bytes a vector; ${megabytes(residentBytes)} in all, at most ${megabytes(residentBytesMost)}`
  return goalRow(`${type}: resident ${when}`, figure, each, goals[type] ?? {})
}

/** The default number of lists is only trained from 409,600 documents on. */
function paramsFor(type: string, documents: number): object {
  if (!type.startsWith('IVF')) return {}
  const ncentroids = Math.max(7, Math.min(2_048, Math.floor(documents / 200)))
  return {ncentroids, nprobe: Math.min(80, ncentroids)}
}
