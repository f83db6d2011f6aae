/** Random histories of writes, deletes, builds and reopenings. After each, every document still has its own vector, and is found by it. */
import {describe, expect, it} from 'vitest'
import {SeededRandom, testSeed} from '../harness/random.js'
import {trialSpace, VectorTrial} from './vector-trial.js'

const dimension = 64
const seed = testSeed()

describe.each(['HNSW', 'IVFFLAT', 'DISKANN_STATIC', 'FLAT', 'BINARYIVF'])('an engine with %s', (type) => {
  it.each([seed, seed + 1])(
    'keeps every vector with its document through the random history SEED=%i',
    async (start) => {
      const random = new SeededRandom(start)
      const vector = () =>
        Float32Array.from(
          type === 'BINARYIVF'
            ? Array.from({length: dimension / 8}, () => random.below(256))
            : random.vector(dimension),
        )
      const trial = await VectorTrial.open(trialSpace(dimension, type, {metric_type: 'L2', ncentroids: 4, nprobe: 4}))
      for (let step = 0; step < 30; step++) {
        const dice = random.below(10)
        if (dice < 4) await trial.write(Array.from({length: 1 + random.below(100)}, vector), random.below(600))
        else if (dice < 7) trial.delete(() => random.below(20) === 0)
        else if (dice < 9) await trial.engine.buildIndex()
        else await trial.reopen()
      }
      await trial.engine.buildIndex()
      const documents = [...trial.documents.values()]
      expect(trial.engine.status().documents).toBe(documents.length)
      const stored = trial.engine.fetch(
        documents.map(({id}) => id),
        {fields: 'all', vectors: ['feature']},
      )
      expect(documents.map(({id}) => stored.get(id))).toEqual(documents)
      expect(await trial.unfound()).toEqual([])
    },
  )
})
