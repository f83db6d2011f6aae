/** Columns of the sizes at which the writer and the filters change their ways. */
import {expect, test} from 'vitest'
import {nextRow} from '../../../src/engine/bitmap.js'
import {SegmentColumns} from '../../../src/engine/columns/segment-columns.js'
import type {Filter} from '../../../src/entity/document.js'
import {FieldType} from '../../../src/entity/field.js'
import {SeededRandom, testSeed} from '../../harness/random.js'
import {noPause, segmentFile, segmentOf} from './segments.js'

const seed = testSeed()
const numbered = (count: number) => ({count, docid: (row: number) => row, id: (row: number) => `${row}`})

// It computes for up to a minute, and in CI at a lower priority than the live clusters beside it.
test('a column with too many terms for an index is filtered by its values', {timeout: 900_000}, async () => {
  const specs = [
    {field: 'tags', type: FieldType.stringArray, isNullable: true, isIndexed: true},
    {field: 'n', type: FieldType.int, isNullable: false, isIndexed: true},
  ]
  const tagOf = (row: number, at: number) => `${row}.${at}`.padEnd(128, '中')
  const tagsOf = (row: number) => (row === 5 ? null : Array.from({length: 1_000}, (_, at) => tagOf(row, at)))
  const file = await segmentFile(specs, {...numbered(720), value: (field, row) => (field === 'n' ? row : tagsOf(row))})
  expect([file.has('column0.values'), file.has('column0.postings')]).toEqual([true, false])
  const filter: Filter = {
    operator: 'AND',
    conditions: [
      {field: 'n', operator: '<', value: 7},
      {field: 'tags', operator: 'NOT IN', value: [0, 1, 2, 3, 6].map((row) => tagOf(row, 999))},
    ],
  }
  const {bitmap, count} = await (await SegmentColumns.open(file, specs)).matching(filter, noPause)
  expect([count, nextRow(bitmap, 0)]).toEqual([1, 4])
})

test.each([true, false])(`ranges over many steps are right (indexed: %s), seed ${seed}`, async (isIndexed) => {
  const random = new SeededRandom(seed)
  const values = Array.from({length: 200_000}, () => (random.next() - 0.5) * 2 ** random.below(40))
  const specs = [{field: 'x', type: FieldType.double, isNullable: false, isIndexed}]
  const columns = await segmentOf(specs, {...numbered(values.length), value: (_, row) => values[row] ?? 0})
  for (let left = 20; left > 0; left--) {
    const [low, high] = [random.pick(values), random.pick(values)]
    const conditions = [
      {field: 'x', operator: '>=', value: low},
      {field: 'x', operator: '<', value: high},
    ] as const
    const {count} = await columns.matching({operator: 'AND', conditions}, noPause)
    expect(count).toBe(values.filter((value) => value >= low && value < high).length)
  }
})
