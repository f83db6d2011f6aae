/**
 * A partition of a million documents beside one of a tenth as many, in two servers that take turns: the processor time of
 * their reads, and the memory and the start of the large one.
 */
import {goalRow, median, type Row} from '../table.js'
import {megabytes} from './allocated-bytes.js'
import {type BenchServer, withServers} from './bench-server.js'
import {dataSets, sumsOf} from './data-set.js'
import {loadCost, loadRows} from './loads.js'
import {memoryRow, queriesAmongMany} from './memory.js'
import {leastEffort, recallFor, topK} from './recall.js'
import {progress, type Settings} from './settings.js'

const goals = {
  search: {must: 3, aim: 2},
  newestHalf: {must: 3, aim: 1.5},
  startSeconds: {aim: 3},
  /** A start copies no data, but it writes the last file of the log again: at most 64 MiB, or 4.3 % of a million documents. */
  startWrittenPercent: {must: 10},
}
const target = 0.95
const rounds = 7
/** These come first and only warm up the compiler, whose work would make both sizes look alike. */
const warmRounds = 15
/** Documents that the log has and no checkpoint, when the server is killed. */
const unsavedShare = 0.01

/** Runs the reads of one round. */
type Reads = (round: number) => Promise<unknown>

export async function growthSection(settings: Settings): Promise<Row[]> {
  const [base] = await dataSets({...settings, documents: null})
  const queries = Math.min(queriesAmongMany(settings), base.queries.length)
  return withServers(async (start) => {
    const small = await start(sumsOf(base, Math.ceil(settings.manyDocuments / 10)))
    const large = await start(sumsOf(base, settings.manyDocuments))
    const empty = (await large.figures()).residentBytes
    const rows: Row[] = []
    for (const server of [small, large]) {
      progress(`${server.set.name}: loading`)
      rows.push(...(await loadRows(`${server.set.documents} documents`, server, await loadCost(server))))
    }
    rows.push(await memoryRow(large, 'HNSW', empty, 'after the load'))
    const searches = [await searchesOf(small, queries), await searchesOf(large, queries)] as const
    const efforts = searches.map(({effort, recall}) => `${effort} (recall ${recall.toFixed(3)})`)
    const grown = async (what: string, goal: object, ofSmall: Reads, ofLarge: Reads) => {
      const times: {small: number; large: number}[] = []
      for (let round = 0; round < warmRounds + rounds; round++) {
        const time = {
          small: await small.microsOf(() => ofSmall(round)),
          large: await large.microsOf(() => ofLarge(round)),
        }
        if (round >= warmRounds) times.push(time)
      }
      const micros = (size: 'small' | 'large') => Math.round(median(times.map((time) => time[size])) / queries)
      const ratio = median(times.map((time) => time.large / time.small))
      return goalRow(what, `${micros('small')} µs, ${micros('large')} µs: ${ratio.toFixed(2)} times`, ratio, goal)
    }
    rows.push(
      {what: `efSearch for recall ${target}, in both`, figure: efforts.join(', ')},
      await grown('a search, in both', goals.search, searches[0].reads, searches[1].reads),
      await grown(
        'a query of the newest half',
        goals.newestHalf,
        newestHalf(small, queries),
        newestHalf(large, queries),
      ),
      await memoryRow(large, 'HNSW', empty, 'after these reads'),
      ...(await startRows(large)),
    )
    await searches[1].reads()
    return [...rows, await memoryRow(large, 'HNSW', empty, 'after a start')]
  })
}

async function searchesOf(server: BenchServer, count: number) {
  const recallOf = await recallFor(server.set, count, null)
  const queries = server.set.queries.slice(0, count)
  const recallAt = async (effort: number) => recallOf(await server.searchAll(queries, effort))
  const effort = await leastEffort(target, recallAt)
  return {effort, recall: await recallAt(effort), reads: () => server.searchAll(queries, effort)}
}

/** The first documents of about the newest half. The bound is another in every query, as a time would be. */
function newestHalf(server: BenchServer, count: number): Reads {
  return async (round) => {
    for (let query = 0; query < count; query++) {
      const value = Math.floor(server.set.documents / 2) - round * count - query
      await server.query({limit: topK, filters: {operator: 'AND', conditions: [{field: 'n', operator: '>=', value}]}})
    }
  }
}

async function startRows(server: BenchServer): Promise<Row[]> {
  const {documents} = server.set
  await server.write(server.batches(documents, Math.ceil(documents * (1 + unsavedShare))))
  const seconds = await server.restart()
  const {bytesStored, cpuSeconds} = await server.figures()
  const percent = (100 * bytesStored) / server.rawBytes()
  const title = `${documents} documents, after kill -9`
  const time = `${seconds.toFixed(1)} s; ${cpuSeconds.toFixed(1)} s of processor`
  const written = `${megabytes(bytesStored)}: ${percent.toFixed(1)} % of the data`
  return [
    goalRow(`${title}: first answer`, time, seconds, goals.startSeconds),
    goalRow(`${title}: written until then`, written, percent, goals.startWrittenPercent),
  ]
}
