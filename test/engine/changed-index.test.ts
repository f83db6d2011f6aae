/** A vector index that is removed, and added again with another type, metric or parameters. */
import {describe, expect, it} from 'vitest'
import {SeededRandom, testSeed} from '../harness/random.js'
import {indexed, spaceOf} from './spaces.js'
import {Topics} from './topics.js'
import {indexedRows, trialSpace, VectorTrial} from './vector-trial.js'

const seed = testSeed()
const dimension = 16
const topics = new Topics(new SeededRandom(seed), dimension)
const first = trialSpace(dimension, 'HNSW', {metric_type: 'L2'})
const none = spaceOf([indexed('kind', 'integer'), {name: 'feature', type: 'vector', dimension}])

async function indexedTrial(documents: number): Promise<VectorTrial> {
  const trial = await VectorTrial.open(first)
  await trial.write(topics.vectors(documents))
  await trial.engine.buildIndex()
  return trial
}

describe(`a vector index, SEED=${seed}`, () => {
  it('is in use again at once if it is added as it was', async () => {
    const trial = await indexedTrial(300)
    trial.changeIndexes(none)
    expect(trial.engine.status().indexes).toEqual({by_kind: {state: 'READY'}})
    trial.changeIndexes(first)
    expect(trial.engine.status()).toMatchObject({isOutdated: false, indexed: 300})
    expect(await trial.recall(topics.vectors(3))).toBeGreaterThan(0.9)
  })

  it.each([
    ['HNSW', {metric_type: 'InnerProduct'}],
    ['HNSW', {metric_type: 'L2', nlinks: 8}],
    ['IVFFLAT', {metric_type: 'L2', ncentroids: 8}],
    ['IVFPQ', {metric_type: 'InnerProduct', ncentroids: 8}],
  ])('becomes %s with %j while documents are written, searched and deleted', async (type, params) => {
    const trial = await indexedTrial(500)
    trial.changeIndexes(none)
    trial.changeIndexes(trialSpace(dimension, type, params))
    expect(trial.engine.status()).toMatchObject({isOutdated: true, indexes: {by_feature: {state: 'BUILDING'}}})
    expect(await trial.recall(topics.vectors(3))).toBe(1)
    const building = trial.engine.buildIndex()
    for (let round = 0; round < 10; round++) {
      await new Promise(setImmediate)
      await trial.write(topics.vectors(2), 100 + 2 * round)
      await trial.write(topics.vectors(1), 500 + round)
      trial.delete((docid) => docid === 300 + round)
      expect(await trial.recall(topics.vectors(1))).toBeGreaterThanOrEqual(0.8)
    }
    await building
    await trial.reopen()
    expect(trial.engine.status()).toMatchObject({isOutdated: false, documents: 500})
    expect(await trial.recall(topics.vectors(3))).toBeGreaterThan(0.9)
  })

  it('is still outdated in a checkpoint, and gets its new structure before its training threshold is reached', async () => {
    const trial = await indexedTrial(100)
    trial.changeIndexes(trialSpace(dimension, 'IVFFLAT', {metric_type: 'InnerProduct'}))
    await trial.reopen()
    expect(trial.engine.status().isOutdated).toBe(true)
    await trial.engine.buildIndex({onlyStructure: true})
    expect(trial.engine.status()).toMatchObject({isOutdated: false, documents: 100})
    expect(await trial.recall(topics.vectors(3))).toBe(1)
  })

  it('can be changed twice, and built while searches are running', async () => {
    const trial = await indexedTrial(500)
    for (const metric_type of ['InnerProduct', 'L2', 'InnerProduct']) {
      trial.changeIndexes(trialSpace(dimension, 'FLAT', {metric_type}))
      const searches = Promise.all([1, 2, 3].map((count) => trial.recall(topics.vectors(count))))
      await trial.engine.buildIndex({onlyStructure: true})
      expect([...(await searches), await trial.recall(topics.vectors(1))]).toEqual([1, 1, 1, 1])
    }
  })

  it('is no longer built after it is dropped, and the build succeeds with the next one', async () => {
    const trial = await VectorTrial.open(first)
    await trial.write(topics.vectors(indexedRows))
    await trial.engine.buildIndex({onlyStructure: true})
    const building = trial.engine.buildIndex()
    await new Promise(setImmediate)
    trial.changeIndexes(trialSpace(dimension, 'FLAT', {metric_type: 'InnerProduct'}))
    await building
    expect(trial.engine.status()).toMatchObject({isOutdated: false, indexes: {by_feature: {state: 'READY'}}})
    expect(await trial.recall(topics.vectors(3))).toBe(1)
  })
})
