/** The kernels of lists and of binary vectors beside their twins in plain TypeScript. */
import {expect, test} from 'vitest'
import {headBytes, paddedDimension} from '../../../src/engine/vectors/index-layout.js'
import {scratchOf} from '../../../src/engine/vectors/scratch.js'
import {systemClock} from '../../../src/env/clock.js'
import {systemDisk} from '../../../src/env/disk.js'
import {inlineRuntime} from '../../harness/inline-runtime.js'
import {SeededRandom, testSeed} from '../../harness/random.js'
import {scoreOf} from '../../harness/score-of.js'
import {cosineByCode, distanceOf, splitOf} from './twins.js'

const seed = testSeed()
const runtime = inlineRuntime({disk: systemDisk, clock: systemClock})
const {kernels, buffer, query, vectors, rows, distances} = scratchOf(runtime.here.attach())
const count = 40

test.each([1, 7, 8, 9, 16, 25, 32, 2_500])(`Hamming distances of %d bytes, SEED=${seed}`, (bytes) => {
  const random = new SeededRandom(seed)
  // What follows the query and the last vector is random too.
  const all = Uint8Array.from({length: (count + 2) * bytes + 8}, () => random.below(256))
  const vectorAt = (row: number) => Float32Array.from(all.subarray(row * bytes, (row + 1) * bytes))
  const expected = Array.from({length: count}, (_, row) => scoreOf('Hamming', vectorAt(count + 1), vectorAt(row)))
  vectors.set(all)
  const [from, to, sought] = [vectors.byteOffset, distances.byteOffset, vectors.byteOffset + (count + 1) * bytes]
  kernels.hammingDistances(sought, from, count, bytes, to)
  expect([...distances.subarray(0, count)]).toEqual(expected)

  const odd = [...expected.keys()].filter((row) => row % 2 === 1)
  const limit = expected[1] ?? 0
  const within = odd.filter((row) => (expected[row] ?? 0) <= limit)
  rows.set(odd)
  const kept = kernels.screenByBits(sought, from, bytes, rows.byteOffset, odd.length, limit, to)
  expect([...rows.subarray(0, kept)]).toEqual(within)
  expect([...distances.subarray(0, kept)]).toEqual(within.map((row) => expected[row]))
})

test.each([3, 100])(
  `the nearest centre in %d dimensions is nearly always that by the codes, SEED=${seed}`,
  (dimension) => {
    const random = new SeededRandom(seed)
    const zeros = (bytes: number) => runtime.allocate(bytes).address
    const origin = Array.from({length: dimension}, () => 0)
    const centres = Array.from({length: count}, () => random.vector(dimension))
    const splits = centres.map((centre) => splitOf(centre, origin, false))
    const [heads, codes] = [zeros(count * headBytes(dimension)), zeros(count * paddedDimension(dimension))]
    kernels.useCodes(dimension, false, zeros(8 * dimension), heads, codes)
    new Float32Array(buffer, vectors.byteOffset, count * dimension).set(centres.flat())
    kernels.encodeRows(vectors.byteOffset, 0, count)
    const misses = centres.filter((centre) => {
      const near = random.vector(dimension).map((x, at) => Math.fround(x + (centre[at] ?? 0) / 2))
      const split = splitOf(near, origin, false)
      const byCodes = splits.map((row) => distanceOf(split, row, cosineByCode(split, row), false))
      query.set(near)
      kernels.useQuery(query.byteOffset)
      const nearest = kernels.nearestCentre(count, rows.byteOffset, distances.byteOffset)
      expect(distances[0]).toBeCloseTo(byCodes[nearest] ?? 0, 1)
      return nearest !== byCodes.indexOf(Math.min(...byCodes))
    })
    expect(misses.length).toBeLessThanOrEqual(3)
  },
)
