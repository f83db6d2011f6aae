/**
 * What a vector costs in each type of index, on disk and in memory, and how many of the nearest documents are found.
 *
 * Memory is the part of the engine's files that is resident after searches (Linux only). Of a compressed index, the full vectors
 * are counted apart: a search reads only those of its candidates, and the system keeps them only as far as it has room.
 */

import {mkdtemp, readFile, rm} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {loadDigits} from '../demo/digits.js'
import {openZvecEngine} from '../src/engine/zvec-engine.js'
import {documentOf, spaceOf, vectorField} from '../test/engine/spaces.js'
import type {Row} from './table.js'
import {Points} from './vectors.js'

const pointCount = 20_000
const queryCount = 200
const topK = 10
const ncentroids = 128
const types: readonly (readonly [string, Readonly<Record<string, unknown>>])[] = [
  ['FLAT', {}],
  ['HNSW', {efSearch: 256}],
  ['IVFFLAT', {ncentroids, nprobe: 12}],
  ['IVFFLAT', {ncentroids, nprobe: 32}],
  ['IVFPQ', {ncentroids, nprobe: 32}],
  ['IVFRABITQ', {ncentroids, nprobe: 32, recall_num: 50}],
  ['DISKANN_STATIC', {}],
]

interface DataSet {
  readonly name: string
  readonly vectors: readonly Float32Array[]
  readonly queries: readonly Float32Array[]
}

export async function indexTypesBench(): Promise<Row[]> {
  const points = new Points(5)
  const digits = (await loadDigits()).map(({image}) => Float32Array.from(image))
  const drawn = Array.from({length: pointCount + queryCount}, () => points.next())
  const rows: Row[] = []
  for (const data of [dataSetOf('digits', digits), dataSetOf('points', drawn)]) {
    for (const [type, params] of types) {
      const directory = await mkdtemp(join(tmpdir(), 'bench-types-'))
      try {
        rows.push({
          what: `${data.name}, ${type}: bytes per vector on disk, in memory, cached; recall@${topK}; searches/s`,
          figure: await cost(directory, data, type, params),
        })
      } finally {
        await rm(directory, {recursive: true})
      }
    }
  }
  return rows
}

function dataSetOf(name: string, all: readonly Float32Array[]): DataSet {
  const every = Math.floor(all.length / queryCount)
  return {name, vectors: all.filter((_, at) => at % every !== 0), queries: all.filter((_, at) => at % every === 0)}
}

async function cost(
  directory: string,
  {vectors, queries}: DataSet,
  type: string,
  params: Readonly<Record<string, unknown>>,
): Promise<string> {
  const live = join(directory, 'live')
  const space = spaceOf([vectorField(vectors[0]?.length ?? 0, type, {metric_type: 'L2', ...params})])
  const written = await openZvecEngine(live, space)
  for (let from = 0; from < vectors.length; from += 100)
    written.upsert(vectors.slice(from, from + 100).map((feature, at) => documentOf(space, from + at, {feature})))
  await written.buildIndex()
  await written.close()
  // opened again, so that nothing is in memory but what searches need
  const engine = await openZvecEngine(live, space)
  const search = {field: 'feature', queries, topK, filter: null, params: {}, projection: {fields: [], vectors: []}}
  const found = await engine.search({...search, exact: false})
  const {needed, cached} = await residentBytes(live)
  const startedAt = performance.now()
  await engine.search({...search, exact: false})
  const rate = Math.round((queries.length * 1_000) / (performance.now() - startedAt))
  const exact = await engine.search({...search, exact: true})
  const common = exact.map((best, query) => {
    const docids = new Set(found[query]?.map(({document}) => document.docid))
    return best.filter(({document}) => docids.has(document.docid)).length
  })
  const recall = common.reduce((sum, count) => sum + count, 0) / (queries.length * topK)
  const {bytesOnDisk} = engine.status()
  await engine.close()
  const each = (bytes: number) => Math.round(bytes / vectors.length)
  return `${each(bytesOnDisk)}, ${each(needed)}, ${each(cached)}; ${recall.toFixed(3)}; ${rate}`
}

/** The resident bytes of files below the directory that this process has mapped. */
async function residentBytes(directory: string): Promise<{needed: number; cached: number}> {
  const mappings = (await readFile('/proc/self/smaps', 'utf8')).split(/\n(?=[0-9a-f]+-[0-9a-f]+ )/)
  const own = mappings.filter((mapping) => mapping.slice(0, mapping.indexOf('\n')).includes(directory))
  const bytesOf = (some: readonly string[]) =>
    some.reduce((sum, mapping) => sum + Number(/^Rss:\s+(\d+)/m.exec(mapping)?.[1] ?? 0) * 1_024, 0)
  // zvec keeps codes in `*.qindex.*`, and the full vectors beside them in `*.index.*`.
  const hasCodes = own.some((mapping) => mapping.includes('.qindex.'))
  const cached = bytesOf(own.filter((mapping) => hasCodes && mapping.includes('.index.')))
  return {needed: bytesOf(own) - cached, cached}
}
