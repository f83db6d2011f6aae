import {mkdtempSync, rmSync} from 'node:fs'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {afterAll, afterEach, describe, expect, test} from 'vitest'
import {SearchNotes} from '../../../src/engine/search-notes.js'
import {nearestRows} from '../../../src/engine/vectors/nearest.js'
import {tiesMax} from '../../../src/engine/vectors/shortlist.js'
import {SeededRandom, testSeed} from '../../harness/random.js'
import {accepting, exactHits, graphField, type PartKind, PartMaker, times, topics} from './vector-parts.js'

const seed = testSeed()
const maker = new PartMaker(mkdtempSync(join(tmpdir(), 'nearest-')))
afterEach(() => maker.close())
afterAll(() => rmSync(maker.folder, {recursive: true}))

const kinds: readonly PartKind[] = ['tail', 'no index', 'codes', 'graph']
const scaled = (vector: Float32Array, factor: number) => vector.map((value) => value * factor)
const rowsOf = (hits: readonly {part: number; row: number}[]) => hits.map(({part, row}) => `${part}:${row}`)

describe.each(['L2', 'InnerProduct'] as const)(`with %s (SEED=${seed})`, (metric) => {
  test.each([1, 2, 7, 64, 100, 384, 20_000])('small parts give the exact hits at %i dimensions', async (dimension) => {
    const random = new SeededRandom(seed)
    const field = graphField(dimension, metric)
    const next = topics(random, dimension, 3)
    const rows = dimension > 1_000 ? 6 : 80
    const parts = [await maker.part(field, [next()], 'graph')]
    for (const kind of kinds) {
      const part = await maker.part(
        field,
        times(rows, () => next()),
        kind,
      )
      parts.push(random.next() < 0.5 ? part : accepting(part, () => random.next() < 0.5))
    }
    for (const search of [{}, {exact: true}, {topK: 1}, {topK: 10_000}]) {
      const query = next()
      expect(await maker.search(field, parts, query, search)).toEqual(exactHits(field, parts, query, search))
    }
  })

  test.each<[string, (vector: Float32Array, random: SeededRandom) => Float32Array]>([
    ['tiny values', (vector) => scaled(vector, 1e-30)],
    ['values below the normal floats', (vector) => scaled(vector, 1e-42)],
    ['the largest values', (vector) => scaled(vector, 1.6e38)],
    ['all sizes together', (vector, random) => scaled(vector, random.pick([0, 1e-30, 1, 1e30]))],
    ['a far centre', (vector) => vector.map((value) => value + 1e5)],
    ['few distinct values', (vector) => vector.map((value, at) => (at < 3 ? Math.sign(value) : 0))],
    ['nothing but zeros', (vector) => scaled(vector, 0)],
  ])('codes lose no hit among %s', async (_, change) => {
    const random = new SeededRandom(seed)
    const field = graphField(96, metric)
    const next = topics(random, 96)
    const values = times(300, () => change(next(), random))
    const [coded, plain] = [await maker.part(field, values, 'codes'), await maker.part(field, values, 'tail')]
    for (const query of [...values.slice(0, 4), change(next(), random), next()]) {
      const expected = await maker.search(field, [plain], query)
      expect(expected.map(({score}) => Number.isFinite(score))).toEqual(times(10, () => true))
      expect(await maker.search(field, [coded], query, {exact: true})).toEqual(expected)
      expect(await maker.search(field, [coded], query)).toEqual(expected)
    }
  })

  test.each(kinds)('bounds on the score are inclusive (%s)', async (kind) => {
    const field = graphField(128, metric)
    const next = topics(new SeededRandom(seed), 128)
    const parts = [
      await maker.part(
        field,
        times(200, () => next()),
        kind,
      ),
    ]
    const query = next()
    const all = exactHits(field, parts, query, {topK: 200})
    for (const [from, to] of [
      [0, 3],
      [50, 54],
      [100, 199],
    ] as const) {
      const scores = all.slice(from, to + 1).map(({score}) => score)
      const bounds = {minScore: Math.min(...scores), maxScore: Math.max(...scores)}
      expect(await maker.search(field, parts, query, bounds)).toEqual(all.slice(from, to + 1).slice(0, 10))
    }
  })
})

describe('a search', () => {
  const field = graphField(8, 'L2')
  const usual = {topK: 3, exact: false, params: {}}

  test('returns all ties, up to a fixed number of each part', async () => {
    const values = times(tiesMax + 5_000, () => new Float32Array(8).fill(1))
    const parts = [await maker.part(field, values, 'codes'), await maker.part(field, values.slice(0, 5), 'tail')]
    const [hits = []] = await nearestRows(maker.runtime, field, parts, {...usual, queries: [new Float32Array(8)]})
    expect(rowsOf(hits).join()).toBe([...times(tiesMax, (row) => `0:${row}`), ...times(5, (row) => `1:${row}`)].join())
  })

  test('is synchronous if it is short, and notes its scan', async () => {
    const next = topics(new SeededRandom(seed), 8)
    const parts = [
      await maker.part(
        field,
        times(500, () => next()),
        'codes',
      ),
    ]
    const notes = new SearchNotes()
    expect(nearestRows(maker.runtime, field, parts, {...usual, queries: [next()], notes})).toBeInstanceOf(Array)
    expect([notes.by, notes.candidates]).toEqual(['scan', null])
  })

  test('finds nothing without parts or accepted rows', async () => {
    const query = new Float32Array(8)
    const none = accepting(await maker.part(field, [query], 'codes'), () => false)
    expect([await maker.search(field, [], query), await maker.search(field, [none], query)]).toEqual([[], []])
  })

  test('answers many queries in their order, while other searches use the scratch area', async () => {
    const next = topics(new SeededRandom(seed), 8)
    const values = times(3_000, () => next())
    const parts = [await maker.part(field, values, 'no index'), await maker.part(field, values, 'codes')]
    const search = (from: number) =>
      nearestRows(maker.runtime, field, parts, {...usual, topK: 1, queries: values.slice(from, from + 100)})
    const found = (await Promise.all([search(0), search(100)])).flat()
    expect(found.map(rowsOf)).toEqual(times(200, (row) => [`0:${row}`, `1:${row}`]))
  })

  test('stops when its caller has gone', async () => {
    const parts = [
      await maker.part(
        field,
        times(3_000, () => new Float32Array(8)),
        'no index',
      ),
    ]
    const caller = {aborted: false}
    const queries = times(200, () => new Float32Array(8))
    const searching = nearestRows(maker.runtime, field, parts, {...usual, queries, caller})
    caller.aborted = true
    await expect(searching).rejects.toMatchObject({errorName: 'CANCELED'})
  })

  test('gives no cosine above 1', async () => {
    const cosine = {...graphField(33, 'InnerProduct'), isNormalised: true}
    const next = topics(new SeededRandom(seed), 33)
    const values = times(100, () => next()).map((vector) => scaled(vector, (1 + 1e-7) / Math.hypot(...vector)))
    const parts = [await maker.part(cosine, values, 'codes')]
    for (const [row, query] of values.entries()) {
      expect(await maker.search(cosine, parts, query, {topK: 1, maxScore: 1})).toEqual([{part: 0, row, score: 1}])
    }
  })
})
