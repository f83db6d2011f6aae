/**
 * Searches for thousands of hits, and with vectors of extreme lengths, for every type of index in each of its states.
 * Coordinates are small whole numbers, so scores are exact and there are many ties.
 */
import {describe, expect, it} from 'vitest'
import {limits} from '../../src/entity/limits.js'
import {SeededRandom, testSeed} from '../harness/random.js'
import {indexedRows, type TrialSearch, trialSpace, VectorTrial} from './vector-trial.js'

const kinds = 40
const seed = testSeed()
const filters: readonly TrialSearch[] = [{}, {}, {kinds: [0, 1]}, {kinds: [5, 38]}]
const depths = [2_049, 4_100, 10_000, 1_000_000]
const efforts = [{}, {efSearch: 5_000, nprobe: 100_000, l_search: 2 ** 40}, {efSearch: 1, nprobe: 1, l_search: 1}]

describe.each([
  ['FLAT', {metric_type: 'L2'}],
  ['HNSW', {metric_type: 'L2', nlinks: 8, efConstruction: 16, efSearch: 4_000}],
  ['HNSW', {metric_type: 'InnerProduct', nlinks: 8, efConstruction: 16}],
  ['IVFFLAT', {metric_type: 'L2', ncentroids: 16, nprobe: 2}],
  ['IVFPQ', {metric_type: 'L2', ncentroids: 16, nprobe: 2}],
  ['DISKANN_STATIC', {metric_type: 'InnerProduct'}],
  ['BINARYIVF', {}],
])(`an index %s %j, SEED=${seed}`, (type, params) => {
  const random = new SeededRandom(seed)
  const isBinary = type === 'BINARYIVF'
  const element = () => (isBinary ? random.below(256) : random.below(41) - 20)
  const vectors = (count: number, length: number) =>
    Array.from({length: count}, () => new Float32Array(length).map(element))
  const open = (length: number) => VectorTrial.open(trialSpace(isBinary ? 8 * length : length, type, params))

  it('finds thousands of hits before, during and after a build, and among later changes', async () => {
    const length = 9
    const trial = await open(length)
    // Most scores are within these bounds.
    const bound = () => (isBinary ? 26 + random.below(20) : random.below(3_000) - 500)
    const answer = async () => {
      for (let count = 0; count < 3; count++) {
        const search = {
          topK: random.pick(depths),
          exact: random.below(3) === 0,
          params: random.pick(efforts),
          ...random.pick(filters),
          ...random.pick([{}, {}, {minScore: bound()}, {maxScore: bound()}]),
        }
        const wanted = search.exact || isBinary || type === 'FLAT' ? 1 : 0.99
        expect(await trial.recall(vectors(1, length), search), JSON.stringify(search)).toBeGreaterThanOrEqual(wanted)
      }
    }
    await trial.write(vectors(indexedRows, length), 0, () => random.below(kinds))
    await answer()
    await Promise.all([trial.engine.buildIndex(), answer()])
    await answer()
    await trial.write(vectors(3_000, length), indexedRows - 1_000, () => random.below(kinds))
    trial.delete(() => random.below(10) === 0)
    await answer()
  })

  it('takes vectors of the most dimensions', async () => {
    const length = limits.dimension.max / (isBinary ? 8 : 1)
    const trial = await open(length)
    await trial.write(vectors(20, length))
    await trial.engine.buildIndex()
    expect(await trial.recall(vectors(1, length), {topK: 3})).toBe(1)
    expect(await trial.unfound()).toEqual([])
  })
})
