/** The whole engine on a disk that fails, is full, or has damaged a file. */
import {join} from 'node:path'
import {expect, test} from 'vitest'
import type {Projection, ReplicaEngine} from '../../../src/engine/engine.js'
import {segmentEngines} from '../../../src/engine/segment-engine.js'
import {systemClock} from '../../../src/env/clock.js'
import {inlineEngines} from '../../harness/engines.js'
import {inlineRuntime} from '../../harness/inline-runtime.js'
import {SeededRandom, testSeed} from '../../harness/random.js'
import {SimDisk} from '../../harness/sim-disk.js'
import {until} from '../../harness/until.js'
import {documentOf, indexed, spaceOf, vectorField} from '../spaces.js'

const space = spaceOf([vectorField(8, 'HNSW'), indexed('number', 'integer'), indexed('text', 'string', 'FTS')])
const everything: Projection = {fields: 'all', vectors: ['feature']}

function write(engine: ReplicaEngine, from: number, count: number): void {
  for (let docid = from; docid < from + count; docid++) {
    engine.upsert([documentOf(space, docid, {number: docid % 7, text: `word${docid % 5} common`})])
  }
}

/** Every kind of read. */
async function answers(engine: ReplicaEngine) {
  const filter = {operator: 'AND', conditions: [{field: 'number', operator: '<', value: 5}]} as const
  const search = {field: 'feature', queries: [new Float32Array(8).fill(3.2)], topK: 5, filter, params: {}}
  return [
    await engine.scan(0, 1e9, 1e9, everything),
    await engine.query({filter, offset: 1, limit: 1e9, projection: everything}),
    await engine.search({...search, exact: false, projection: everything}),
    await engine.searchText({field: 'text', text: 'word1 common', topK: 5, filter: null, projection: everything}),
    engine.fetch(['doc1', 'doc2', 'doc25'], everything),
  ]
}

/** An engine with a segment, a tail, and a dead row. */
async function filled(disk: SimDisk): Promise<ReplicaEngine> {
  const engine = await inlineEngines(disk)('/live', space)
  write(engine, 0, 20)
  await engine.buildIndex()
  write(engine, 20, 10)
  engine.delete(['doc2'])
  return engine
}

test('a failure of any disk call of a flush, a merge or a checkpoint changes no answer and leaves no file', async () => {
  let failures = 0
  for (let later = 0; later === failures; later++) {
    const disk = new SimDisk(new SeededRandom(later))
    const engine = await filled(disk)
    const expected = await answers(engine)
    disk.failNext('ENOSPC', later)
    const lastCall = disk.calls + later
    const failure = await engine
      .buildIndex()
      .then(() => engine.checkpoint('/first'))
      .catch((thrown: NodeJS.ErrnoException) => thrown)
    if (disk.calls <= lastCall) break
    failures++
    if (failure instanceof Error) expect(failure.code).toBe('ENOSPC')
    expect(await answers(engine), disk.trace[lastCall]).toEqual(expected)
    await engine.buildIndex()
    const needed = (await engine.checkpoint('/second')).map(({path}) => path)
    expect([engine.failure, engine.status().indexes.by_feature?.state]).toEqual([null, 'READY'])
    await engine.close()
    // Only a file whose removal has failed remains.
    const left = (await disk.list('/live'))
      .filter((name) => !needed.includes(name))
      .map((name) => `remove /live/${name}`)
    expect(left.filter((call) => call !== disk.trace[lastCall])).toEqual([])
    expect(await answers(await inlineEngines(disk)('/second', space))).toEqual(expected)
  }
  expect(failures).toBeGreaterThan(15)
})

test('a failure of any disk call of a merge that builds a graph changes no document and leaves no file', async () => {
  const disk = new SimDisk(new SeededRandom(1))
  const large = spaceOf([vectorField(8, 'HNSW', {nlinks: 8, efConstruction: 16}), indexed('number', 'integer')])
  const engine = await inlineEngines(disk)('/live', large)
  for (let docid = 0; docid < 8_400; docid++) engine.upsert([documentOf(large, docid, {number: docid})])
  engine.delete(['doc2'])
  const before = (await engine.checkpoint('/first')).map(({path}) => path)
  const expected = await engine.scan(0, 1e9, 1e9, everything)
  const failed: string[] = []
  for (let later = 0; engine.status().indexed === 0; later++) {
    disk.failNext('EIO', later)
    const call = disk.calls + later
    await engine.buildIndex().catch(async (thrown: NodeJS.ErrnoException) => {
      failed.push(disk.trace[call] ?? '')
      expect(thrown.code).toBe('EIO')
      await until('no new file remains', async () => (await disk.list('/live')).every((name) => before.includes(name)))
    })
  }
  expect(failed.join()).toMatch(/write \S+\.segment.*write \S+\.vectors/)
  expect(await engine.scan(0, 1e9, 1e9, everything)).toEqual(expected)
  await engine.close()
})

test.each(['writeSegment', 'vectors.write', 'buildTextIndex'])(
  'a thread that is lost in %s leaves no file',
  async (name) => {
    const disk = new SimDisk(new SeededRandom(1))
    const runtime = inlineRuntime({disk, clock: systemClock})
    const engine = await segmentEngines({
      ...runtime,
      async build(task, input, options) {
        const before = await disk.list('/live')
        const output = await runtime.build(task, input, options)
        if (task.name !== name) return output
        const written = (await disk.list('/live')).find((file) => !before.includes(file))
        await disk.link(`/live/${written}`, `/live/${written}.run0`)
        throw new Error('the thread has ended')
      },
    })('/live', space)
    write(engine, 0, 20)
    await expect(engine.buildIndex()).rejects.toThrow('the thread has ended')
    await engine.close()
    expect(await disk.list('/live')).toEqual([])
  },
)

test('writes wait for room when the disk is full, and go on when it has room again', async () => {
  const disk = new SimDisk(new SeededRandom(1))
  const engine = await inlineEngines(disk)('/live', space)
  disk.limit(1_000)
  write(engine, 0, 2 * 8_192)
  await expect(engine.prepareWrite()).rejects.toMatchObject({code: 'ENOSPC'})
  expect(engine.docids(['doc0', 'doc16383']).size).toBe(2)
  disk.limit()
  await engine.prepareWrite()
  expect([engine.failure, engine.status().documents]).toEqual([null, 2 * 8_192])
  await engine.close()
})

test('a flipped bit anywhere in any file is never served, and no merge copies it', async () => {
  const random = new SeededRandom(testSeed())
  const intact = new SimDisk(random)
  const original = await filled(intact)
  const expected = await answers(original)
  const files = await original.checkpoint('/image')
  await original.close()
  const found = new Set<string>()
  for (const {path, bytes} of files) {
    for (let at = random.below(64); at < bytes; at += 1 + random.below(Math.ceil(bytes / 15))) {
      const disk = intact.fork()
      disk.damage(join('/image', path), (content) =>
        content.fill((content[at] ?? 0) ^ (1 << random.below(8)), at, at + 1),
      )
      let engine: ReplicaEngine | null = null
      try {
        engine = await inlineEngines(disk)('/image', space)
        expect(await answers(engine)).toEqual(expected)
        await engine.buildIndex()
        expect(await answers(engine)).toEqual(expected)
      } catch (thrown) {
        expect(thrown, `byte ${at} of ${path}`).toMatchObject({errorName: 'DATA_CORRUPT'})
        expect(engine === null ? thrown : engine.failure).toBe(thrown)
        found.add(path)
      }
      await engine?.close()
    }
  }
  expect([...found]).toEqual(files.map(({path}) => path))
})

test('a directory with files but no manifest is not taken for an empty engine', async () => {
  const disk = new SimDisk(new SeededRandom(1))
  await (await filled(disk)).close()
  await expect(inlineEngines(disk)('/live', space)).rejects.toMatchObject({errorName: 'DATA_CORRUPT'})
})
