/** The measuring instruments of `npm run bench -- engine`: a fault in one of them would make every figure wrong. */
import {link, mkdir, mkdtemp, rm, writeFile} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {afterAll, beforeAll, expect, test} from 'vitest'
import {allocatedBytes} from '../../bench/engine/allocated-bytes.js'
import {type DataSet, innerProduct, readDataSet, sumsOf} from '../../bench/engine/data-set.js'
import {rankFields, rankRange, rankValues} from '../../bench/engine/rank-filters.js'
import {effortMax, leastEffort, recallFor, topK} from '../../bench/engine/recall.js'
import {settingsOf} from '../../bench/engine/settings.js'
import {goalRow} from '../../bench/table.js'
import {SeededRandom, testSeed} from '../harness/random.js'

const seed = testSeed()
const [documents, dimension, queries] = [400, 8, 6]
const allRows = Array.from({length: documents}, (_, row) => row)
let folder: string
let set: DataSet

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'bench-test-'))
  const [prefix, random] = [join(folder, 'drawn'), new SeededRandom(seed)]
  await writeFile(`${prefix}.json`, JSON.stringify({n: documents, dim: dimension, metric: 'l2'}))
  await writeFile(`${prefix}.base.f32`, Float32Array.from(random.vector(documents * dimension)))
  await writeFile(`${prefix}.query.f32`, Float32Array.from(random.vector(queries * dimension)))
  set = await readDataSet(prefix, null)
})
afterAll(() => rm(folder, {recursive: true}))

function byDistance(query: Float32Array, rows: readonly number[]): number[] {
  const distance = (row: number) => set.vector(row).reduce((sum, x, at) => sum + (x - (query[at] ?? 0)) ** 2, 0)
  return rows.toSorted((a, b) => distance(a) - distance(b))
}

test(`recall is the share of the ten nearest that were found (SEED=${seed})`, async () => {
  const recallOf = await recallFor(set, queries, null)
  const from = (rank: number) => set.queries.map((query) => byDistance(query, allRows).slice(rank, rank + topK))
  expect([0, 3, topK].map((rank) => recallOf(from(rank)))).toEqual([1, 0.7, 0])
})

test.each(rankFields)(`a repeated %s filter has other bounds and the same documents (SEED=${seed})`, async (field) => {
  const values = (await rankValues(set))[field]
  for (const [percent, count] of [
    [1, 4],
    [50, 200],
  ] as const) {
    const passing = (query: number, repetition: number) => {
      const {from, to} = rankRange(set, {field, percent}, query, repetition)
      return allRows.filter((row) => (values[row] ?? 0) >= from && (values[row] ?? 0) < to)
    }
    expect(rankRange(set, {field, percent}, 0, 1)).not.toEqual(rankRange(set, {field, percent}, 0, 2))
    expect(passing(0, 0)).toHaveLength(count)
    expect(passing(0, 99)).toEqual(passing(0, 0))
    const recallOf = await recallFor(set, queries, {field, percent})
    expect(recallOf(set.queries.map((query, at) => byDistance(query, passing(at, 7)).slice(0, topK)))).toBe(1)
  }
})

test('sums have length 1, and do not depend on the size of their set', () => {
  const vector = sumsOf(set, 1_000).vector(999)
  expect(innerProduct(vector, vector)).toBeCloseTo(1, 5)
  expect(sumsOf(set, 10).vector(999)).toEqual(vector)
  expect(sumsOf(set, 10).vector(998)).not.toEqual(vector)
})

test.each([1, 10, 16, 17, 300, effortMax])('an effort of %i is found within 5 %%', async (least) => {
  const found = await leastEffort(0.95, async (effort) => (effort >= least ? 0.95 : 0.9))
  expect(found).toBeGreaterThanOrEqual(least)
  expect(found).toBeLessThanOrEqual(least * 1.05)
})

test('a recall that is never reached ends at the largest effort', async () => {
  expect(await leastEffort(0.95, async () => 0.9)).toBe(effortMax)
})

test('a linked file takes its bytes once', async () => {
  const directory = join(folder, 'linked')
  await mkdir(join(directory, 'checkpoint'), {recursive: true})
  await writeFile(join(directory, 'segment'), Float64Array.from(new SeededRandom(seed).vector(8_192)))
  const alone = await allocatedBytes(directory)
  await link(join(directory, 'segment'), join(directory, 'checkpoint', 'segment'))
  expect(await allocatedBytes(directory)).toBe(alone)
  expect(alone).toBeGreaterThan(0)
})

test('a figure that could not be measured reaches no goal', () => {
  const verdicts = [1, 2, 3, Number.NaN].map((value) => goalRow('', '', value, {must: 2, aim: 1}))
  expect(verdicts.map(({reached, aim}) => [reached, aim])).toEqual([
    [true, '1: reached'],
    [true, '1: not yet'],
    [false, '1: not yet'],
    [false, '1: not yet'],
  ])
})

test('a size replaces that of the quick mode, and must be a positive integer', () => {
  expect(settingsOf({quick: true, documents: '700'})).toMatchObject({documents: 700, manyDocuments: 700, steps: 3})
  expect(() => settingsOf({documents: '1e6'})).toThrow('--documents must be a positive integer')
})
