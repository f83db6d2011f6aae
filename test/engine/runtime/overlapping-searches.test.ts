import {mkdtemp, rm} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {expect, onTestFinished, test, vi} from 'vitest'
import type {TextSearch, VectorSearch} from '../../../src/engine/engine.js'
import type {Packing} from '../../../src/engine/runtime/runtime.js'
import {ThreadedRuntime} from '../../../src/engine/runtime/threaded-runtime.js'
import {segmentEngines} from '../../../src/engine/segment-engine.js'
import {rankSegments} from '../../../src/engine/text/rank-texts.js'
import {searchPacking} from '../../../src/engine/vectors/search-packing.js'
import type {FieldSpec} from '../../../src/entity/field.js'
import {systemClock} from '../../../src/env/clock.js'
import {systemDisk} from '../../../src/env/disk.js'
import {silentLog} from '../../../src/env/log.js'
import {assert} from '../../../src/errors/assert.js'
import {SeededRandom, testSeed} from '../../harness/random.js'
import {indexed, spaceOf, vectorField} from '../spaces.js'
import {randomText} from '../text/text-parts.js'

const dimension = 96

/** An engine with three cores, and spies on the outputs that come through a mailbox and on the runtime's searches. */
async function watchedEngine(field: FieldSpec, packing: Pick<Packing<unknown, unknown>, 'nextOutput'> | undefined) {
  assert(packing !== undefined, 'the task can go through a mailbox')
  const directory = await mkdtemp(join(tmpdir(), 'overlapping-'))
  const runtime = new ThreadedRuntime({clock: systemClock, disk: systemDisk, log: silentLog}, {cores: 3})
  const engine = await segmentEngines(runtime)(directory, spaceOf([field, indexed('n', 'integer')]))
  const answeredByWorker = vi.spyOn(packing, 'nextOutput')
  onTestFinished(async () => {
    answeredByWorker.mockRestore()
    await engine.close()
    await runtime.stop()
    await rm(directory, {recursive: true})
  })
  return {runtime, engine, answeredByWorker, here: vi.spyOn(runtime, 'search')}
}

test('searches that overlap find what each finds alone, while a tail grows and rows are replaced', async () => {
  const field = vectorField(dimension, 'HNSW')
  const {runtime, engine, answeredByWorker, here} = await watchedEngine(field, searchPacking)
  const random = new SeededRandom(testSeed())
  const vector = () => Float32Array.from({length: dimension}, () => random.below(1_000))
  let docid = 0
  const write = async (count: number) => {
    await engine.prepareWrite()
    const document = () => ({id: `${random.below(3_000)}`, docid: docid++, fields: {n: random.below(10)}})
    engine.upsert(Array.from({length: count}, () => ({...document(), vectors: {[field.name]: vector()}})))
  }
  const search = (): VectorSearch => ({
    field: field.name,
    queries: Array.from({length: 1 + random.below(2)}, vector),
    topK: 5 + random.below(20),
    filter:
      random.below(2) === 0
        ? null
        : {operator: 'AND', conditions: [{field: 'n', operator: '<', value: random.below(10)}]},
    exact: random.below(3) === 0,
    params: {efSearch: 10 + random.below(50)},
    projection: {fields: 'all', vectors: []},
  })
  for (let batch = 0; batch < 30; batch++) await write(100)
  await engine.buildIndex()

  for (let round = 0; round < 10 || answeredByWorker.mock.calls.length < 200; round++) {
    await write(5)
    const searches = Array.from({length: 40}, search)
    const together = await Promise.all(searches.map((one) => engine.search(one)))
    here.mockImplementation((task, input) => task.run(input, runtime.here))
    for (const [at, one] of searches.entries()) expect(together[at]).toEqual(await engine.search(one))
    here.mockReset()
  }
})

test('text searches on other threads find what the calling thread finds, while rows are replaced', async () => {
  const field = {name: 'text', type: 'string', index: {name: 'text', type: 'FTS'}} as const
  const {runtime, engine, answeredByWorker, here} = await watchedEngine(field, rankSegments.packing)
  const random = new SeededRandom(testSeed())
  let docid = 0
  const write = async (count: number) => {
    await engine.prepareWrite()
    const fields = () => ({n: random.below(10), text: randomText(random, 300, 12)})
    const document = () => ({id: `${random.below(9_000)}`, docid: docid++, fields: fields(), vectors: {}})
    engine.upsert(Array.from({length: count}, document))
  }
  const search = (): TextSearch => ({
    field: field.name,
    text: randomText(random, 400, 30),
    // The largest is too long for a mailbox.
    topK: random.below(8) > 0 ? 1 + random.below(20) : random.pick([900, 2_000]),
    filter: random.pick([null, {operator: 'AND', conditions: [{field: 'n', operator: '<', value: random.below(10)}]}]),
    projection: {fields: [], vectors: []},
  })
  for (let batch = 0; batch < 30; batch++) await write(100)
  await engine.buildIndex()
  // A full tail becomes a second segment.
  for (let batch = 0; batch < 90; batch++) await write(100)

  for (let round = 0; round < 5 || answeredByWorker.mock.calls.length < 100; round++) {
    await write(5)
    const searches = Array.from({length: 30}, search)
    const together = await Promise.all(searches.map((one) => engine.searchText(one)))
    here.mockImplementation((task, input) => task.run(input, runtime.here))
    for (const [at, one] of searches.entries()) expect(together[at]).toEqual(await engine.searchText(one))
    here.mockReset()
  }
})
