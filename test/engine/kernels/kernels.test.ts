import {describe, expect, test} from 'vitest'
import {headBytes, paddedDimension, slotCount} from '../../../src/engine/vectors/index-layout.js'
import {scratchOf} from '../../../src/engine/vectors/scratch.js'
import {systemClock} from '../../../src/env/clock.js'
import {systemDisk} from '../../../src/env/disk.js'
import {inlineRuntime} from '../../harness/inline-runtime.js'
import {SeededRandom, testSeed} from '../../harness/random.js'
import {
  codeOf,
  cosineByCode,
  cosineBySigns,
  differenceOf,
  distanceOf,
  lengthOf,
  neighboursOf,
  productOf,
  rotated,
  splitOf,
  timesOf,
  unitOf,
  type Vector,
  walked,
} from './twins.js'

const seed = testSeed()
const runtime = inlineRuntime({disk: systemDisk, clock: systemClock})
const {kernels, buffer, rows, distances, highs} = scratchOf(runtime.here.attach())
const times = <T>(count: number, make: (at: number) => T) => Array.from({length: count}, (_, at) => make(at))
const squaredDistance = (a: Vector, b: Vector) => lengthOf(differenceOf(a, b)) ** 2
const zeros = (bytes: number) => runtime.allocate(bytes).address

type ArrayType<T> = {new (buffer: SharedArrayBuffer, address: number, length: number): T; BYTES_PER_ELEMENT: number}

/** Copies the values into the kernels' arena. */
function put<T extends {set(values: Vector): void}>(Type: ArrayType<T>, values: Vector): T {
  const array = new Type(buffer, zeros(values.length * Type.BYTES_PER_ELEMENT), values.length)
  array.set(values)
  return array
}

function expectNear(actual: ArrayLike<number>, expected: Vector, tolerance: number): void {
  const errors = expected.map((value, at) => Math.abs(value - (actual[at] ?? Number.NaN)))
  expect(Math.max(...errors)).toBeLessThanOrEqual(tolerance)
}

/** Encodes the vectors, and leaves the kernels set to their codes. */
function encoded(vectors: readonly Vector[], centre: Vector, isInnerProduct: boolean) {
  const dimension = centre.length
  const at = {
    centre: put(Float64Array, centre).byteOffset,
    heads: zeros(vectors.length * headBytes(dimension)),
    codes: zeros(vectors.length * paddedDimension(dimension)),
    vectors: put(Float32Array, vectors.flat()).byteOffset,
  }
  kernels.useCodes(dimension, isInnerProduct, at.centre, at.heads, at.codes)
  kernels.encodeRows(at.vectors, 0, vectors.length)
  return at
}

function listRows(count: number): number {
  rows.set(times(count, (row) => row))
  return rows.byteOffset
}

function estimatesByCodes(count: number): number[] {
  kernels.estimateByCodes(listRows(count), count, distances.byteOffset)
  return [...distances.subarray(0, count)]
}

describe(`the kernels agree with their twins (SEED=${seed})`, () => {
  test.each([1, 7, 8, 9, 100])('exact scores at %i dimensions', (dimension) => {
    const random = new SeededRandom(seed)
    const [query = [], ...vectors] = times(4, () => random.vector(dimension))
    const input = [put(Float32Array, query).byteOffset, put(Float32Array, vectors.flat()).byteOffset] as const
    kernels.squaredDistances(...input, 3, dimension, distances.byteOffset)
    expectNear(
      distances,
      vectors.map((vector) => squaredDistance(query, vector)),
      1e-12,
    )
    kernels.innerProducts(...input, 3, dimension, distances.byteOffset)
    expectNear(
      distances,
      vectors.map((vector) => productOf(query, vector)),
      1e-12,
    )
  })

  test.each([64, 128, 192, 960])('the rotation at %i dimensions, which spreads a single value', (dimensions) => {
    const single = times(dimensions, (at) => Number(at === 0))
    for (const vector of [unitOf(new SeededRandom(seed).vector(dimensions)), single]) {
      const array = put(Float32Array, vector)
      kernels.rotate(array.byteOffset, dimensions)
      expectNear(array, rotated(vector), 1e-6)
      expect(lengthOf([...array])).toBeCloseTo(1, 5)
      expect(Math.max(...array.map(Math.abs)) * Math.sqrt(dimensions)).toBeLessThan(5)
    }
  })

  describe.each([
    [3, false],
    [3, true],
    [200, false],
    [200, true],
  ])('at %i dimensions, inner products: %s', (dimension, isInnerProduct) => {
    const random = new SeededRandom(seed)
    const centre = unitOf(random.vector(dimension))
    const [query = [], ...vectors] = times(41, () => unitOf(random.vector(dimension)).map(Math.fround))
    const querySplit = splitOf(query, centre, isInnerProduct)
    const splits = vectors.map((vector) => splitOf(vector, centre, isInnerProduct))
    const prepared = () => {
      const at = encoded(vectors, centre, isInnerProduct)
      kernels.useQuery(put(Float32Array, query).byteOffset)
      return at
    }

    test('codes, and the distances by them', () => {
      const codes = splits.flatMap(codeOf)
      expectNear(new Int8Array(buffer, prepared().codes, codes.length), codes, 1)
      const expected = splits.map((row) => distanceOf(querySplit, row, cosineByCode(querySplit, row), isInnerProduct))
      expectNear(estimatesByCodes(40), expected, 5e-3)
    })

    test('distances by signs, and the screen', () => {
      prepared()
      const expected = splits.map((row) =>
        distanceOf(querySplit, row, cosineBySigns(querySplit, row, 2), isInnerProduct),
      )
      kernels.estimateBySigns(listRows(40), 40, 2, distances.byteOffset)
      expectNear(distances, expected, 0.15)
      expect(lengthOf(differenceOf(expected, [...distances.subarray(0, 40)])) / Math.sqrt(40)).toBeLessThan(0.06)
      const limit = distances[0] ?? 0
      const within = times(40, (row) => row).filter((row) => (distances[row] ?? 0) <= limit)
      const count = kernels.screenBySigns(listRows(40), 40, 2, limit, distances.byteOffset)
      expect([...rows.subarray(0, count)]).toEqual(within)
    })

    test('bounds, which hold and are close', () => {
      prepared()
      expect(kernels.boundByCodes(listRows(40), 40, 1, Infinity, distances.byteOffset, highs.byteOffset)).toBe(40)
      for (const [row, vector] of vectors.entries()) {
        const exact = isInnerProduct ? -productOf(query, vector) : squaredDistance(query, vector)
        expect(distances[row]).toBeLessThan(exact)
        expect(highs[row]).toBeGreaterThan(exact)
        expect((highs[row] ?? 0) - (distances[row] ?? 0)).toBeLessThan(0.15)
      }
    })
  })

  test('distances between inverted rows', () => {
    const random = new SeededRandom(seed)
    const vectors = times(10, (row) => timesOf(unitOf(random.vector(16)), 1 + row))
    const at = encoded(vectors, unitOf(random.vector(16)), true)
    const inverted = zeros(10 * headBytes(16))
    kernels.invertHeads(0, 10, inverted)
    kernels.useCodes(16, false, at.centre, inverted, at.codes)
    kernels.useRowAsQuery(3)
    const images = vectors.map((vector) => timesOf(vector, 1 / productOf(vector, vector)))
    expectNear(
      estimatesByCodes(10),
      images.map((image) => squaredDistance(image, images[3] ?? [])),
      5e-3,
    )
  })

  test.each([8, 30, 500])('a walk that keeps %i rows', (poolRows) => {
    const random = new SeededRandom(seed)
    const links = times(200, (row) => times(4, (slot) => (slot === 3 && row % 2 === 0 ? row : random.below(200))))
    const entries = times(40, (at) => 5 * at)
    encoded(
      times(200, () => random.vector(8)),
      unitOf(random.vector(8)),
      true,
    )
    kernels.useQuery(put(Float32Array, random.vector(8)).byteOffset)
    const estimates = estimatesByCodes(200)
    kernels.useGraph(200, 4, put(Uint32Array, links.flat()).byteOffset)
    kernels.useEffort(1, poolRows, poolRows, Infinity, false)
    const count = kernels.walk(put(Uint32Array, entries).byteOffset, 40, rows.byteOffset, distances.byteOffset)
    const expected = walked(links, entries, poolRows, (row) => estimates[row] ?? 0)
    expect([...rows.subarray(0, count)]).toEqual(expected)
    expectNear(
      distances,
      expected.map((row) => estimates[row] ?? 0),
      1e-7,
    )
  })

  test('a walk by signs, whose pool is then ranked by the codes', () => {
    const random = new SeededRandom(seed)
    const links = times(200, () => times(4, () => random.below(200)))
    const entries = times(40, (at) => 5 * at)
    const vectors = times(200, () => random.vector(200))
    encoded(vectors, unitOf(random.vector(200)), true)
    // The first row is so much nearer than the others that the error of the signs cannot hide a better one.
    kernels.useQuery(put(Float32Array, vectors[0] ?? []).byteOffset)
    const byCodes = estimatesByCodes(200)
    kernels.estimateBySigns(listRows(200), 200, 0, distances.byteOffset)
    const bySigns = [...distances.subarray(0, 200)]
    kernels.useGraph(200, 4, put(Uint32Array, links.flat()).byteOffset)
    kernels.useEffort(1, 30, 30, Infinity, true)
    const count = kernels.walk(put(Uint32Array, entries).byteOffset, 40, rows.byteOffset, distances.byteOffset)
    const pool = walked(links, entries, 30, (row) => bySigns[row] ?? 0)
    expect([...rows.subarray(0, count)]).toEqual(pool.toSorted((a, b) => (byCodes[a] ?? 0) - (byCodes[b] ?? 0)))
    expect(kernels.walkReach()).toBeCloseTo(bySigns[pool.at(-1) ?? 0] ?? 0, 6)
  })

  test('a walk with a margin keeps the rows within it, and no others', () => {
    const random = new SeededRandom(seed)
    const links = times(200, (row) => times(4, (slot) => (row + slot + 1) % 200))
    const vectors = times(200, () => random.vector(200))
    encoded(vectors, unitOf(random.vector(200)), true)
    const query = random.vector(200).map((value, at) => value + (vectors[0]?.[at] ?? 0))
    kernels.useQuery(put(Float32Array, query).byteOffset)
    kernels.estimateBySigns(listRows(200), 200, 0, distances.byteOffset)
    const bySigns = [...distances.subarray(0, 200)]
    const entries = put(Uint32Array, [0])
    kernels.useGraph(200, 4, put(Uint32Array, links.flat()).byteOffset)
    const poolWith = (margin: number | null) => {
      kernels.useEffort(1, 1, 200, Infinity, true)
      if (margin !== null) kernels.useMargin(margin)
      const count = kernels.walk(entries.byteOffset, 1, rows.byteOffset, distances.byteOffset)
      return [...rows.subarray(0, count)].sort((a, b) => a - b)
    }
    const reachable = () => {
      const within = [0]
      for (const row of within)
        within.push(
          ...(links[row] ?? []).filter((to) => !within.includes(to) && (bySigns[to] ?? 0) <= kernels.walkReach()),
        )
      return within.sort((a, b) => a - b)
    }
    const sizes = times(40, (step) => {
      const pool = poolWith(0.5 + step / 10)
      expect(pool).toEqual(reachable())
      return pool.length
    })
    expect(sizes[0]).toBe(1)
    expect(sizes.filter((size) => size > 1 && size < 200)).not.toEqual([])
    expect(poolWith(null)).toHaveLength(200)
  })

  test.each([
    [2, 8, 1],
    [30, 8, 1],
    [30, 5, 1.1],
  ])('the choice of links at %i dimensions: at least %i, detour %f', (dimension, linksMin, detour) => {
    const random = new SeededRandom(seed)
    const degree = 16
    encoded(
      times(30, () => random.vector(dimension)),
      random.vector(dimension),
      false,
    )
    const between = times(30, (at) => {
      kernels.useRowAsQuery(29 - at)
      return estimatesByCodes(30)
    }).reverse()
    const distance = (a: number, b: number) => between[a]?.[b] ?? 0
    const candidates = times(29, (at) => at + 1).sort((a, b) => distance(0, a) - distance(0, b))
    const links = put(
      Uint32Array,
      times(30 * degree, (slot) => Math.floor(slot / degree)),
    )
    kernels.useGraph(30, degree, links.byteOffset)
    kernels.useLinking(zeros(links.byteLength + 8 * 30), false, linksMin, detour)
    rows.set(candidates)
    distances.set(candidates.map((row) => distance(0, row)))
    kernels.linkRow(0, rows.byteOffset, distances.byteOffset, 29)
    const expected = neighboursOf(0, candidates, {degree, linksMin, detour}, distance)
    expect([...links.subarray(0, degree)].filter((row) => row !== 0)).toEqual(expected)
    expect(candidates.filter((row) => links[row * degree] === 0).sort()).toEqual(expected.toSorted())
  })

  test('groups of equal rows', () => {
    const random = new SeededRandom(seed)
    const distinct = times(12, () => random.vector(5))
    const vectors = times(60, () => random.pick(distinct))
    const at = encoded(vectors, random.vector(5), false)
    const [equals, fingerprints] = [
      put(
        Uint32Array,
        times(60, () => 0),
      ),
      zeros(4 * 60),
    ]
    kernels.fingerprintVectors(at.vectors, 60, fingerprints)
    kernels.useEquals(equals.byteOffset, zeros(4 * slotCount(60)), slotCount(60))
    for (let row = 59; row >= 0; row--) kernels.groupRow(row, fingerprints)
    const next = vectors.map((vector, row) => vectors.indexOf(vector, row + 1))
    expect([...equals]).toEqual(next.map((row) => (row < 0 ? 0 : 2 ** 31 + row)))
    for (const query of [...distinct, random.vector(5)]) {
      kernels.useQuery(put(Float32Array, query).byteOffset)
      expect(kernels.groupOfQuery()).toBe(vectors.indexOf(query))
    }
  })
})
