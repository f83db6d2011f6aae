import {mkdtempSync, rmSync} from 'node:fs'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {afterAll, afterEach, describe, expect, test} from 'vitest'
import {SearchNotes} from '../../../src/engine/search-notes.js'
import {nextEqualRow} from '../../../src/engine/vectors/equal-rows.js'
import {entriesIn, linksIn} from '../../../src/engine/vectors/graph-draft.js'
import type {NearestSearch} from '../../../src/engine/vectors/nearest.js'
import type {VectorField} from '../../../src/engine/vectors/vector-field.js'
import {SeededRandom, testSeed} from '../../harness/random.js'
import {accepting, graphField, PartMaker, type TestPart, times, topics} from './vector-parts.js'

const seed = testSeed()
const maker = new PartMaker(mkdtempSync(join(tmpdir(), 'graph-')))
afterEach(() => maker.close())
afterAll(() => rmSync(maker.folder, {recursive: true}))

/** With so few rows, only a small effort makes a walk cheaper than a scan. */
const rows = 5_000
const params = {efSearch: 24}
const dimension = 24
const field = graphField(dimension, 'L2', 16)
const scaled = (vector: Float32Array, factor: number) => vector.map((value) => value * factor)

/** The share of hits that are as good as the last exact one, and how the parts were searched. */
async function measured(
  searched: VectorField,
  parts: readonly TestPart[],
  queries: readonly Float32Array[],
  search: Partial<NearestSearch> = {},
) {
  const notes = new SearchNotes()
  let [good, all] = [0, 0]
  for (const query of queries) {
    const exact = await maker.search(searched, parts, query, {...search, exact: true})
    const hits = await maker.search(searched, parts, query, {params, notes, ...search})
    expect(new Set(hits.map(({part, row}) => `${part}:${row}`)).size).toBe(exact.length)
    const last = exact.at(-1)?.score ?? 0
    good += hits.filter(({score}) => (searched.metric === 'L2' ? score <= last : score >= last)).length
    all += exact.length
  }
  return {recall: good / all, by: notes.by}
}

function graphOf({index}: TestPart) {
  if (index === null) throw new Error('the part has no index')
  const {resident} = index
  const {buffer} = maker.runtime.here.attach(resident.region)
  const links = linksIn(buffer, resident)
  return {
    root: entriesIn(buffer, resident)[0] ?? 0,
    equals: new Uint32Array(buffer, resident.at.equals, resident.rows),
    linksOf: (row: number) => [...links.subarray(row * resident.degree, (row + 1) * resident.degree)],
  }
}

function reachableRows(part: TestPart): number {
  const {root, equals, linksOf} = graphOf(part)
  const reached = new Set([root])
  for (const row of reached) {
    for (const end of linksOf(row)) reached.add(end)
    if (nextEqualRow(equals, row) > 0) reached.add(nextEqualRow(equals, row))
  }
  return reached.size
}

type Next = ReturnType<typeof topics>

describe(`a graph (SEED=${seed})`, () => {
  test.each<[string, VectorField, (next: Next, row: number, random: SeededRandom) => Float32Array]>([
    ['rows sorted by topic', field, (next, row) => next(Math.floor((20 * row) / rows))],
    ['a fifth of zeros', field, (next, row) => scaled(next(), row % 5 === 0 ? 0 : 1)],
    ['nothing but zeros', field, (next) => scaled(next(), 0)],
    ['outliers', field, (next, row) => scaled(next(), row % 100 === 1 ? 1e30 : 1)],
    ['tiny values', field, (next) => scaled(next(), 1e-30)],
    ['one dimension', graphField(1, 'L2', 16), (next) => next()],
    ['two dimensions', graphField(2, 'L2', 8), (next) => next()],
    ['signs that tell', graphField(130, 'L2', 16), (next) => next()],
    ['inner products', graphField(dimension, 'InnerProduct', 16), (next, row) => scaled(next(), row % 5 === 0 ? 0 : 1)],
    [
      'inner products of very different lengths',
      graphField(dimension, 'InnerProduct', 16),
      (next, _, random) => scaled(next(), 1e6 ** (random.next() ** 3)),
    ],
  ])('reaches every row and finds the nearest, with %s', async (_, searched, make) => {
    const random = new SeededRandom(seed)
    const next = topics(random, searched.length)
    const values = times(rows, (row) => make(next, row, random))
    const part = await maker.part(searched, values, 'graph')
    expect(reachableRows(part)).toBe(rows)
    const queries = times(30, () => make(next, 2 + 5 * random.below(rows / 5), random))
    const {recall, by} = await measured(searched, [part], queries)
    expect(by).toBe('index')
    expect(recall).toBeGreaterThan(0.9)
    if (searched.metric !== 'L2') return
    for (const query of times(20, () => random.pick(values))) {
      expect(await maker.search(searched, [part], query, {topK: 1, params: {efSearch: 1}})).toMatchObject([{score: 0}])
    }
  })

  test.each([0.3, 0.1, 0.05, 0.03])(
    'finds the nearest in clusters of the width %d, where signs tell little',
    async (width) => {
      const random = new SeededRandom(seed)
      const searched = graphField(192, 'L2', 16)
      const centres = times(4, () => random.vector(searched.length))
      const axes = times(8, () => random.vector(searched.length))
      const next = () => {
        const weights = random.vector(axes.length)
        const offset = (at: number) => axes.reduce((sum, axis, n) => sum + (axis[at] ?? 0) * (weights[n] ?? 0), 0)
        return Float32Array.from(random.pick(centres), (value, at) => value + width * offset(at))
      }
      const part = await maker.part(searched, times(2 * rows, next), 'graph')
      const {recall, by} = await measured(searched, [part], times(40, next))
      expect(by).toBe('index')
      expect(recall).toBeGreaterThan(0.95)
    },
  )

  test('serves filters, bounds on the score, many hits and several parts', async () => {
    const random = new SeededRandom(seed)
    const next = topics(random, dimension)
    const part = await maker.part(
      field,
      times(3 * rows, (row) => next(row % 20)),
      'graph',
    )
    const other = await maker.part(
      field,
      times(rows, () => next(random.below(3))),
      'graph',
    )
    const queries = times(20, (topic) => next(topic))
    const cases: [string, TestPart[], Partial<NearestSearch>, string][] = [
      ['half of the rows', [accepting(part, () => random.next() < 0.5)], {}, 'index'],
      ['half of the topics', [accepting(part, (row) => row % 20 < 10)], {}, 'index and scan'],
      ['few rows', [accepting(part, () => random.next() < 0.02)], {}, 'scan'],
      ['not the nearest', [part], {minScore: 25}, 'scan'],
      ['only the nearest', [part], {maxScore: 6}, 'index and scan'],
      ['more hits than ef', [part], {topK: 60}, 'index'],
      ['a third of all rows', [part], {topK: rows}, 'scan'],
      ['two graphs', [other, part], {}, 'index'],
    ]
    for (const [name, parts, search, expected] of cases) {
      const {recall, by} = await measured(field, parts, queries, search)
      expect.soft(by, name).toContain(expected)
      expect.soft(recall, name).toBeGreaterThan(0.9)
    }
  })

  test('is the same for the same rows', async () => {
    const next = topics(new SeededRandom(seed), dimension)
    const values = times(1_000, () => next())
    const crc = async () => maker.indexFile(await maker.part(field, values, 'graph')).summary.crc
    expect(await crc()).toBe(await crc())
  })

  test.each([
    [0, true],
    [0.3, true],
    [0.7, false],
  ])('is extended by a merge that drops %d of its rows: %s', async (dropped, isExtended) => {
    const random = new SeededRandom(seed)
    const next = topics(random, dimension)
    const base = await maker.part(
      field,
      times(rows, () => next(random.below(15))),
      'graph',
    )
    const values = times(rows / 2, () => next(10 + random.below(10)))
    const newRows = Int32Array.from(base.values, (vector) => (random.next() < dropped ? -1 : values.push(vector) - 1))
    const merged = await maker.part(field, values, 'graph', base.index && {index: base.index, newRows})
    expect(reachableRows(merged)).toBe(values.length)
    const {recall} = await measured(
      field,
      [merged],
      times(40, () => next()),
      {params: {efSearch: 16}},
    )
    expect(recall).toBeGreaterThan(0.9)
    // A row that was linked anew has its nearest neighbour in the first slot, and an adopted row what it had there.
    const [before, after] = [graphOf(base), graphOf(merged)]
    const kept = times(rows, (row) => row).filter((row) => (newRows[row] ?? -1) >= 0)
    const firstLink = (row: number) =>
      before
        .linksOf(row)
        .map((end) => newRows[end] ?? -1)
        .find((end) => end >= 0)
    const unchanged = kept.filter((row) => after.linksOf(newRows[row] ?? 0)[0] === firstLink(row))
    expect(unchanged.length / kept.length > 0.9).toBe(isExtended)
  })
})
