/** Documents whose vector is that of the query are within a bound on the score that they meet exactly. */
import {expect, test} from 'vitest'
import {readQueryVectors} from '../../src/router/query-vectors.js'
import {parseVector} from '../../src/router/vector-parser.js'
import {SeededRandom, testSeed} from '../harness/random.js'
import {indexed, spaceOf, vectorField} from './spaces.js'
import {VectorTrial} from './vector-trial.js'

const seed = testSeed()
const documents = 200

test.each([
  ['FLAT', 'InnerProduct', {minScore: 1}, 2],
  ['HNSW', 'InnerProduct', {minScore: 1}, 768],
  ['IVFPQ', 'InnerProduct', {maxScore: 1}, 768],
  ['HNSW', 'L2', {maxScore: 0}, 2],
  ['FLAT', 'L2', {maxScore: 0}, 768],
] as const)(`%s by %s with %j and %d dimensions, SEED=${seed}`, async (type, metric, bounds, length) => {
  const field = {...vectorField(length, type, {metric_type: metric}), format: 'normalization'}
  const space = spaceOf([indexed('kind', 'integer'), field])
  const direction = new SeededRandom(seed).vector(length)
  const scaled = (factor: number) => direction.map((x) => x * factor)
  const format = {name: 'feature', length, metric, isNormalised: true}
  const trial = await VectorTrial.open(space)
  await trial.write(Array.from({length: documents}, (_, at) => parseVector(format, scaled(0.1 + at * 0.37))))

  const query = {field: 'feature', feature: scaled(1), symbol: '', value: undefined, format: ''}
  const {vectors} = readQueryVectors(
    space,
    [{minScore: undefined, maxScore: undefined, ...query, ...bounds}],
    undefined,
  )
  const {features = new Uint8Array(), ...asked} = vectors[0] ?? {field: ''}
  const queries = [new Float32Array(new Uint8Array(features).buffer)]
  const search = async () => (await trial.search(queries, {...asked, topK: 1_000})).flat()
  const before = await search()
  await trial.engine.buildIndex()
  for (const hits of [before, await search()]) {
    expect(hits.length).toBe(documents)
    expect(Math.max(...hits.map(({score}) => score)), 'no cosine is above 1').toBeLessThanOrEqual(1)
  }
})
