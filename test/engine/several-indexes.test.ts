/** The threads of a process search the indexes of all its partitions in turn, which must not change how thoroughly they search. */
import {mkdtemp, rm} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {expect, it, onTestFinished} from 'vitest'
import {openZvecEngine} from '../../src/engine/zvec-engine.js'
import {SeededRandom} from '../harness/random.js'
import {documentOf, spaceOf, vectorField} from './spaces.js'

const dimension = 64
/** zvec scans an index of up to 1,000 vectors. */
const documents = 1_500
const queries = 20
const topK = 10

it.each([
  ['IVFFLAT', {ncentroids: 16, nprobe: 16}],
  ['IVFPQ', {ncentroids: 16, nprobe: 16, recall_num: documents}],
  ['HNSW', {nlinks: 16, efConstruction: 40, efSearch: 1_000}],
])('two partitions with %s %j, searched in turn, find the nearest documents', async (type, params) => {
  const random = new SeededRandom(3)
  const vector = () => Float32Array.from(random.vector(dimension))
  const space = spaceOf([vectorField(dimension, type, {metric_type: 'L2', ...params})])
  const directory = await mkdtemp(join(tmpdir(), 'engine-several-'))
  const engines = await Promise.all(['a', 'b'].map((name) => openZvecEngine(join(directory, name), space)))
  onTestFinished(async () => {
    for (const engine of engines) await engine.close()
    await rm(directory, {recursive: true})
  })
  for (const engine of engines) {
    for (let from = 0; from < documents; from += 100)
      engine.upsert(Array.from({length: 100}, (_, at) => documentOf(space, from + at, {feature: vector()})))
    await engine.buildIndex()
  }
  const found = async (exact: boolean, query: Float32Array) => {
    const search = {field: 'feature', queries: [query], topK, filter: null, exact, params: {}}
    const hits: string[] = []
    for (const [at, engine] of engines.entries()) {
      const [own = []] = await engine.search({...search, projection: {fields: [], vectors: []}})
      hits.push(...own.map(({document}) => `${at} ${document.id}`))
    }
    return hits
  }
  let common = 0
  for (const query of Array.from({length: queries}, vector)) {
    const nearest = await found(true, query)
    common += (await found(false, query)).filter((hit) => nearest.includes(hit)).length
  }
  expect(common / (engines.length * queries * topK)).toBeGreaterThan(0.98)
})
