import {mkdtemp, rm} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {afterAll, beforeAll, describe, expect, test} from 'vitest'
import {SearchNotes} from '../../../src/engine/search-notes.js'
import {indexArrayBytes} from '../../../src/engine/vectors/index-layout.js'
import {listCount} from '../../../src/engine/vectors/lists-layout.js'
import {nearestRows} from '../../../src/engine/vectors/nearest.js'
import type {VectorField} from '../../../src/engine/vectors/vector-field.js'
import {SeededRandom, testSeed} from '../../harness/random.js'
import {accepting, exactHits, PartMaker, topics} from './vector-parts.js'

const seed = testSeed()
let maker: PartMaker
beforeAll(async () => {
  maker = new PartMaker(await mkdtemp(join(tmpdir(), 'lists-')))
})
afterAll(async () => {
  await maker.close()
  await rm(maker.folder, {recursive: true})
})

function compressedField(length: number, metric: VectorField['metric']): VectorField {
  const structure = {kind: 'LISTS', lists: 40, isCompressed: true} as const
  return {name: 'v', length, metric, isNormalised: false, type: 'IVFPQ', params: {ncentroids: 40, nprobe: 1}, structure}
}

/** The kind `graph` asks for the full index, which here has lists. */
const partOf = (field: VectorField, values: readonly Float32Array[]) => maker.part(field, values, 'graph')

describe.each(['L2', 'InnerProduct'] as const)(`compressed lists by %s, SEED=${seed}`, (metric) => {
  test.each([
    [1, 64],
    [17, 101],
    [12, 20_000],
  ])('find each of %d vectors of %d dimensions', async (rows, length) => {
    const random = new SeededRandom(seed)
    const field = compressedField(length, metric)
    const values = Array.from({length: rows}, () => Float32Array.from(random.vector(length)))
    const parts = [await partOf(field, values)]
    for (const [row, vector] of values.entries()) {
      expect(await maker.search(field, parts, vector, {topK: 1})).toMatchObject([{row}])
    }
  })

  test('go on to far lists for the rows that a filter accepts', async () => {
    const field = compressedField(32, metric)
    const vector = topics(new SeededRandom(seed), field.length)
    const whole = await partOf(
      field,
      Array.from({length: 1_600}, (_, row) => vector(row % 20)),
    )
    const parts = [accepting(whole, (row) => row % 20 === 7)]
    const [query, notes] = [vector(3), new SearchNotes()]
    expect(await maker.search(field, parts, query, {notes})).toEqual(exactHits(field, parts, query))
    expect(notes.by).toBe('index')
  })

  test('return enough of many equal vectors', async () => {
    const field = compressedField(8, metric)
    const parts = [
      await partOf(
        field,
        Array.from({length: 600}, () => new Float32Array(8)),
      ),
    ]
    expect(await maker.search(field, parts, new Float32Array(8).fill(1), {topK: 25})).toHaveLength(25)
  })

  test('return all rows that tie with the last hit, so that pages can order them by id', async () => {
    const random = new SeededRandom(seed)
    const field = compressedField(128, metric)
    const same = Float32Array.from(random.vector(field.length))
    const values = Array.from({length: 5_000}, (_, row) =>
      row % 2 === 0 ? same : Float32Array.from(random.vector(field.length)),
    )
    const parts = [await partOf(field, values), await partOf(field, values.toReversed())]
    for (const query of [same, same.map((value, at) => value + (at % 3) / 100)]) {
      const notes = new SearchNotes()
      const search = {queries: [query], topK: 10, exact: false, params: {}, notes}
      const [hits = []] = await nearestRows(maker.runtime, field, parts, search)
      expect([notes.by, hits.length]).toEqual(['index', 5_000])
    }
  })
})

test('compressed lists keep 72 bytes in memory for each of a million vectors of 384 dimensions', () => {
  const rows = 1_000_000
  const lists = listCount(rows, 2_048)
  const sizes = indexArrayBytes({rows, dimension: 384, isInnerProduct: false, degree: 0, lists, coding: 'signs'})
  expect(Math.ceil(Object.values(sizes).reduce((sum, bytes) => sum + bytes) / rows)).toBe(72)
})
