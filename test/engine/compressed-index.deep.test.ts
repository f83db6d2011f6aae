/** The index types that save memory, on the data that compressed indexes lose or rank badly. */
import {mkdtemp, rm} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {afterEach, beforeEach, describe, expect, it} from 'vitest'
import type {VectorEngine} from '../../src/engine/engine.js'
import {rerankMax} from '../../src/engine/index-types/compressed.js'
import {scoreOf} from '../../src/engine/metric.js'
import {openZvecEngine} from '../../src/engine/zvec-engine.js'
import {hasAvx2} from '../../src/env/has-avx2.js'
import {SeededRandom} from '../harness/random.js'
import {spaceOf, vectorField} from './spaces.js'

const random = new SeededRandom(3)
const drawn = (count: number, dimension = 64) =>
  Array.from({length: count}, () => Float32Array.from(random.vector(dimension)))

let directory: string
let engine: VectorEngine
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'compressed-test-'))
})
afterEach(async () => {
  await engine.close()
  await rm(directory, {recursive: true})
})

async function open(type: string, params: Record<string, unknown>, dimension = 64, name = 'live'): Promise<void> {
  engine = await openZvecEngine(join(directory, name), spaceOf([vectorField(dimension, type, params)]))
}

function write(vectors: readonly Float32Array[]): void {
  const documents = vectors.map((feature, docid) => ({id: `${docid}`, docid, fields: {}, vectors: {feature}}))
  for (let from = 0; from < documents.length; from += 100) engine.upsert(documents.slice(from, from + 100))
}

async function nearest(queries: readonly Float32Array[], topK: number, exact = false): Promise<number[][]> {
  const projection = {fields: [], vectors: []}
  const found = await engine.search({field: 'feature', queries, topK, exact, filter: null, params: {}, projection})
  return found.map((hits) => hits.map(({document}) => document.docid))
}

async function expectEachFound(vectors: readonly Float32Array[]): Promise<void> {
  expect((await nearest(vectors, 1)).flat()).toEqual([...vectors.keys()])
}

const note = () => engine.status().indexes.by_feature?.note

describe.runIf(hasAvx2()).each(['L2', 'InnerProduct'] as const)('a compressed index by %s', (metric_type) => {
  it.each([
    {count: 1, ncentroids: 16, dimension: 64},
    {count: 17, ncentroids: 16, dimension: 101},
    {count: 500, ncentroids: 2_048, dimension: 64},
    {count: 300, ncentroids: 200, dimension: 768},
  ])('finds each of $count documents in $ncentroids lists', async ({count, dimension, ...params}) => {
    await open('IVFRABITQ', {metric_type, ...params}, dimension)
    const vectors = drawn(count, dimension)
    write(vectors)
    await engine.buildIndex()
    await expectEachFound(vectors)
  })

  it('finds all of many equal vectors, and can be built when all are deleted', async () => {
    await open('IVFPQ', {metric_type, ncentroids: 8})
    const equal = Array.from({length: 300}, () => new Float32Array(64))
    write(equal)
    await engine.buildIndex()
    expect(await nearest(drawn(1), 300)).toEqual([[...equal.keys()]])
    engine.delete([...equal.keys()].map(String))
    await engine.buildIndex()
    expect(await nearest(drawn(1), 10)).toEqual([[]])
  })

  it('keeps what is written during a build, also in a checkpoint', async () => {
    await open('DISKANN', {metric_type})
    write(drawn(2_000))
    let isBuilt = false
    const built = engine.buildIndex().finally(() => {
      isBuilt = true
    })
    let vectors: Float32Array[] = []
    while (!isBuilt) {
      vectors = drawn(20)
      write(vectors)
      await expectEachFound(vectors)
    }
    await built
    await engine.checkpoint(join(directory, 'copy'))
    await engine.close()
    await open('DISKANN', {metric_type}, 64, 'copy')
    await expectEachFound(vectors)
    await engine.buildIndex()
    await expectEachFound(vectors)
  })
})

describe.runIf(hasAvx2())('compression', () => {
  const params = {metric_type: 'L2', ncentroids: 4}

  it('leaves exact searches exact among more documents than one read compares', {timeout: 180_000}, async () => {
    await open('IVFPQ', params)
    const vectors = drawn(rerankMax + 3_000)
    write(vectors)
    await engine.buildIndex()
    const query = vectors.at(-1) ?? new Float32Array()
    const ranked = vectors.map((vector, docid) => ({docid, score: scoreOf('L2', query, vector)}))
    const best = ranked.sort((a, b) => a.score - b.score).map(({docid}) => docid)
    for (const topK of [10, 3_000])
      expect(new Set((await nearest([query], topK, true)).flat())).toEqual(new Set(best.slice(0, topK)))
  })

  it.each([
    ['IVFPQ', 'IVFFLAT'],
    ['DISKANN', 'HNSW'],
  ])('of %s waits for a rebuild if an earlier version has built it as %s', async (type, builtAs) => {
    await open(builtAs, params)
    const vectors = drawn(200)
    write(vectors)
    await engine.buildIndex()
    await engine.close()
    await open(type, params)
    await engine.buildIndex()
    expect(engine.status()).toMatchObject({isOutdated: false, indexed: 200})
    expect(note()).toMatch('a rebuild compresses them')
    await expectEachFound(vectors)
    await engine.buildIndex({rebuild: true})
    expect(note()).toMatch('RaBitQ codes')
    await expectEachFound(vectors)
  })

  it('follows a change of the index type, in both directions', async () => {
    await open('IVFFLAT', params)
    const vectors = drawn(200)
    write(vectors)
    for (const type of ['IVFPQ', 'IVFFLAT']) {
      await engine.changeIndexes(spaceOf([vectorField(64, type, params)]), {add: [], remove: []})
      expect(engine.status().isOutdated).toBe(true)
      await expectEachFound(vectors)
      await engine.buildIndex()
      expect(engine.status()).toMatchObject({isOutdated: false, indexed: 200})
    }
  })
})
