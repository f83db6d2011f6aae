/** The rows that a segment finds for a filter are those that `matches` accepts. */
import {describe, expect, test} from 'vitest'
import {addRow, emptyBitmap, type RowSet, rowSetOf} from '../../../src/engine/bitmap.js'
import type {ColumnSpec} from '../../../src/engine/columns/column-spec.js'
import {filterTest} from '../../../src/engine/filter/evaluate.js'
import type {Condition, Filter} from '../../../src/entity/document.js'
import {FieldType} from '../../../src/entity/field.js'
import {limits} from '../../../src/entity/limits.js'
import {SeededRandom, testSeed} from '../../harness/random.js'
import {
  everySpec,
  noPause,
  type Row,
  randomFilter,
  randomRows,
  readRows,
  rowsOf,
  segmentOf,
  shownFilter,
} from './segments.js'

const seed = testSeed()

function expectedRows(filter: Filter, specs: readonly ColumnSpec[], rows: readonly Row[]): RowSet {
  const isMatch = filterTest(filter, new Map(specs.map((spec) => [spec.field, spec])))
  const bitmap = emptyBitmap(rows.length)
  for (const [row, {fields}] of rows.entries()) if (isMatch(fields)) addRow(bitmap, row)
  return rowSetOf(bitmap)
}

function all(...conditions: (Condition | Filter)[]): Filter {
  return {operator: 'AND', conditions}
}

/** Row n has the number n and the text of n % 1000. */
function countingSegment(count: number, isIndexed: boolean) {
  const specs = [
    {field: 'n', type: FieldType.long, isNullable: false, isIndexed},
    {field: 'text', type: FieldType.string, isNullable: false, isIndexed},
  ]
  const value = (field: string, row: number) => (field === 'n' ? BigInt(row) : `${row % 1000}`)
  return segmentOf(specs, {count, docid: (row) => row, id: (row) => `${row}`, value})
}

const below = (value: number | bigint): Condition => ({field: 'n', operator: '<', value})

describe(`the rows of a filter, seed ${seed}`, () => {
  describe.each([
    ['stored indexes', everySpec(true)],
    ['indexes that were added later', everySpec(false)],
    ['fields that were added later', everySpec(true).filter((_, at) => at % 3 === 0)],
  ])('with %s', (_, written) => {
    test.each([1, 32, 129, 1_000])('are those of a direct evaluation among %i', async (count) => {
      const random = new SeededRandom(seed + count)
      const specs = everySpec(true)
      const columns = await segmentOf(written, rowsOf(randomRows(written, count, random)))
      columns.useSpecs(specs)
      const rows = readRows(columns, specs, Array(count).keys())
      for (let left = 150; left > 0; left--) {
        const filter = randomFilter(specs, random)
        expect(columns.matching(filter, noPause), shownFilter(filter)).toEqual(expectedRows(filter, specs, rows))
      }
    })
  })

  test('are right for a bound at every position of the index', async () => {
    const columns = await countingSegment(200, true)
    const bounds = Array.from({length: 201}, (_, bound) => bound)
    const counts = (operator: '<' | '>=') =>
      Promise.all(
        bounds.map(async (value) => (await columns.matching(all({field: 'n', operator, value}), noPause)).count),
      )
    expect(await counts('<')).toEqual(bounds)
    expect(await counts('>=')).toEqual(bounds.toReversed())
  })

  test.each([0, 40, 400])('are right for values that grow with the rows, give or take %i', async (disorder) => {
    const random = new SeededRandom(seed)
    const specs = [{field: 'n', type: FieldType.int, isNullable: false, isIndexed: true}]
    const rows = Array.from({length: 2_048}, (_, n) => ({
      id: `${n}`,
      docid: n,
      fields: {n: n + random.below(disorder)},
    }))
    const columns = await segmentOf(specs, rowsOf(rows))
    for (let left = 50; left > 0; left--) {
      const filter = all(below(random.below(2_500)), {field: 'n', operator: '>=', value: random.below(1_000)})
      expect(columns.matching(filter, noPause), shownFilter(filter)).toEqual(expectedRows(filter, specs, rows))
    }
  })

  test('are right for the largest filter', async () => {
    const columns = await countingSegment(5_000, true)
    const others = Array.from({length: limits.conditions.max - 1}, (_, n): Condition => {
      return {field: 'n', operator: '!=', value: n}
    })
    const value = Array.from({length: limits.values.max}, (_, n) => `${n % 500}`)
    const rows = await columns.matching(all(...others, {field: 'text', operator: 'NOT IN', value}), noPause)
    expect(rows.count).toBe(2_001)
  })
})

describe('a segment', () => {
  test('returns the same rows at once for a filter that has come twice, until many others have come', async () => {
    const columns = await countingSegment(10, true)
    const once = [1, 2].map((bound) => columns.matching(all(below(bound)), noPause))
    const [used, unused] = [columns.matching(all(below(1)), noPause), columns.matching(all(below(2)), noPause)]
    expect(used).not.toBe(once[0])
    for (let bound = 3; bound < 100; bound++) {
      columns.matching(all(below(bound)), noPause)
      expect(columns.matching(all(below(1)), async () => {})).toBe(used)
    }
    expect(columns.matching(all(below(2)), noPause)).not.toBe(unused)
  })

  test('tells filters apart that are printed alike', async () => {
    const specs = [{field: 'n', type: FieldType.long, isNullable: false, isIndexed: true}]
    const columns = await segmentOf(specs, rowsOf([{id: 'a', docid: 0, fields: {n: 2n ** 60n}}]))
    for (const _ of [1, 2]) expect(columns.matching(all(below(2 ** 60)), noPause)).toMatchObject({count: 0})
    expect(columns.matching(all(below(BigInt(`${2 ** 60}`))), noPause)).toMatchObject({count: 1})
  })

  test('forgets the rows of filters when its fields change', async () => {
    const columns = await countingSegment(10, true)
    for (const _ of [1, 2]) expect(columns.matching(all(below(1)), noPause)).toMatchObject({count: 1})
    columns.useSpecs([{field: 'n', type: FieldType.int, isNullable: false, isIndexed: true}])
    expect(columns.matching(all(below(1)), noPause)).toMatchObject({count: 10})
  })

  test('builds an index once for all who wait, although one of them gives up', async () => {
    const columns = await countingSegment(40_000, false)
    const filter = (bound: number) => all(below(bound), {field: 'text', operator: 'IN', value: ['7']})
    let pauses = 0
    const pause = async () => {
      pauses++
    }
    await (await countingSegment(40_000, false)).matching(filter(1), pause)
    const alone = pauses
    expect(alone).toBeGreaterThan(10)

    const gone = columns.matching(filter(1), () => Promise.reject(new Error('gone')))
    const waiting = [1_000, 3_000, 3_000, 3_000].map((bound) => columns.matching(filter(bound), pause))
    await expect(gone).rejects.toThrow('gone')
    const found = await Promise.all(waiting)
    expect(found.map(({count}) => count)).toEqual([1, 3, 3, 3])
    expect(found[3]).toBe(found[2])
    expect(pauses - alone).toBeLessThanOrEqual(alone)
    expect(columns.matching(filter(4_000), pause)).toMatchObject({count: 4})
  })
})
