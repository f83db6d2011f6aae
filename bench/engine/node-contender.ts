/**
 * This build's engine, or that of the clone which the first argument names, as a contender: see `contender.ts`.
 *
 * This build's engine is loaded as a replica loads it, with the builds that it finds worth their cost, and is never told
 * to merge. zvec gets one build at the end, which leaves the same single graph as its many builds during a load.
 */
import {existsSync} from 'node:fs'
import {join} from 'node:path'
import {createInterface} from 'node:readline'
import {pathToFileURL} from 'node:url'
import {type OpenReplicaEngine, type ReplicaEngine, type VectorSearch, writeBatchMax} from '../../src/engine/engine.js'
import type {Filter, StoredDocument} from '../../src/entity/document.js'
import {systemClock} from '../../src/env/clock.js'
import {systemDisk} from '../../src/env/disk.js'
import {silentLog} from '../../src/env/log.js'
import {indexed, spaceOf, vectorField} from '../../test/engine/spaces.js'
import type {ContenderSetup, SearchRun} from './contender.js'
import {readDataSet} from './data-set.js'
import {type RankRange, rankFields, rankValues} from './rank-filters.js'

const setup: ContenderSetup = JSON.parse(process.argv.at(-1) ?? '')
const [baseline] = process.argv.slice(2, -1)
const set = await readDataSet(setup.prefix, setup.documents)
const ranks = await rankValues(set)
const params = {
  metric_type: set.isEmbedding ? 'InnerProduct' : 'L2',
  nlinks: setup.links,
  efConstruction: setup.efConstruction,
}
const space = spaceOf([
  ...rankFields.map((field) => indexed(field, 'integer')),
  vectorField(set.dimension, 'HNSW', params),
])

const startedAt = process.cpuUsage()
const {engine, stop} = await (baseline === undefined ? ownEngine() : zvecEngine(baseline))
answer({loadSeconds: microsSince(startedAt) / 1e6})
for await (const line of createInterface(process.stdin)) {
  const {effort, searches}: SearchRun = JSON.parse(line)
  const requests = searches.map(({query, range}) => searchOf(query, effort, range))
  const rows: number[][] = []
  const before = process.cpuUsage()
  for (const request of requests) {
    const [hits = []] = await engine.search(request)
    rows.push(hits.map(({document}) => document.docid))
    // Requests come in turns of the event loop. Many in one turn would be handed to other threads.
    await new Promise(setImmediate)
  }
  answer({micros: microsSince(before), rows})
}
await engine.close()
await stop()

async function ownEngine() {
  // The process of zvec loads none of this.
  const {ThreadedRuntime} = await import('../../src/engine/runtime/threaded-runtime.js')
  const {segmentEngines} = await import('../../src/engine/segment-engine.js')
  const runtime = new ThreadedRuntime({clock: systemClock, disk: systemDisk, log: silentLog})
  const engine = await segmentEngines(runtime)(setup.directory, space)
  let building: Promise<void> | null = null
  await load(engine, () => {
    if (building !== null || engine.buildBytes({automatic: 'writing'}) === null) return
    building = engine.buildIndex({automatic: 'writing'}).finally(() => {
      building = null
    })
  })
  await building
  while (engine.buildBytes({automatic: 'quiet'}) !== null) await engine.buildIndex({automatic: 'quiet'})
  return {engine, stop: () => runtime.stop()}
}

async function zvecEngine(clone: string) {
  const module = pathToFileURL(join(clone, 'dist', 'src', 'engine', 'zvec-engine.js'))
  const {openZvecEngine}: {openZvecEngine: OpenReplicaEngine} = await import(module.href)
  const isLoaded = existsSync(setup.directory)
  const engine = await openZvecEngine(setup.directory, space)
  if (!isLoaded) {
    await load(engine, () => {})
    await engine.buildIndex()
  }
  return {engine, stop: async () => {}}
}

async function load(engine: ReplicaEngine, afterBatch: () => void): Promise<void> {
  for (let first = 0; first < set.documents; first += writeBatchMax) {
    await engine.prepareWrite()
    const length = Math.min(writeBatchMax, set.documents - first)
    engine.upsert(Array.from({length}, (_, at) => documentOf(first + at)))
    afterBatch()
    // Between two requests, a server takes the answers of its threads.
    await new Promise(setImmediate)
  }
}

function documentOf(row: number): StoredDocument {
  const fields = {random: ranks.random[row] ?? 0, correlated: ranks.correlated[row] ?? 0}
  return {id: String(row), docid: row, fields, vectors: {feature: set.vector(row).slice()}}
}

function searchOf(query: number, efSearch: number, range: RankRange | null): VectorSearch {
  return {
    field: 'feature',
    // A view of all queries would be copied whole to another thread.
    queries: set.queries.slice(query, query + 1).map((vector) => vector.slice()),
    topK: setup.topK,
    filter: range && filterOf(range),
    exact: false,
    params: {efSearch},
    projection: {fields: [], vectors: []},
  }
}

function filterOf({field, from, to}: RankRange): Filter {
  return {
    operator: 'AND',
    conditions: [
      {field, operator: '>=', value: from},
      {field, operator: '<', value: to},
    ],
  }
}

function microsSince(before: NodeJS.CpuUsage): number {
  const {user, system} = process.cpuUsage(before)
  return user + system
}

function answer(fields: object): void {
  process.stdout.write(`${JSON.stringify(fields)}\n`)
}
