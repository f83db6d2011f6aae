import {describe, expect, test} from 'vitest'
import type {BuildOptions} from '../../../src/engine/engine.js'
import {buildGroups, nextMerge, type PartFigures} from '../../../src/engine/segments/merge-policy.js'

const limits = {rowsMax: 4_000_000, recentRows: 0}
const fresh = (rows: number, dead = 0): PartFigures => ({
  count: rows + dead,
  liveCount: rows,
  bytes: rows + dead,
  isIndexed: false,
})
const built = (rows: number, dead = 0): PartFigures => ({...fresh(rows, dead), isIndexed: true})
const times = (count: number, rows: number) => Array.from({length: count}, () => fresh(rows))
const sizes = (parts: readonly PartFigures[]) => parts.map(({liveCount}) => liveCount)
const sum = (parts: readonly PartFigures[]) => sizes(parts).reduce((a, b) => a + b, 0)

describe('the engine merges', () => {
  test.each<[string, PartFigures[], number[]]>([
    ['nothing while a tier has seven segments', [...times(7, 8_000), ...times(7, 100)], []],
    ['eight segments of a tier', [fresh(70_000), ...times(8, 8_000)], sizes(times(8, 8_000))],
    ['no indexed segments', Array.from({length: 9}, () => built(8_000)), []],
    ['a segment of which three tenths are dead', [built(7_100, 2_900), built(7_000, 3_000)], [7_000]],
    ['no segment for a few dead rows', [built(1, 999)], []],
    ['away a segment without a live row', [built(0, 3)], [0]],
    ['nothing beyond the size of a segment', times(8, 2_100_000), []],
  ])('%s', (_, segments, expected) => {
    expect(sizes(nextMerge(segments, limits))).toEqual(expected)
  })
})

describe('a build takes', () => {
  const [writing, quiet] = [{automatic: 'writing'}, {automatic: 'quiet'}] as const
  test.each<[string, PartFigures[], BuildOptions, number, number[][]]>([
    ['nothing during writes while a scan is short', [built(10), fresh(99_000)], writing, 99_000, []],
    ['a long scan during writes', [built(500_000), built(90_000), fresh(100_000)], writing, 0, [[100_000, 90_000]]],
    ['a few new documents alone', [built(100_000), fresh(1_000)], quiet, 1_000, [[1_000]]],
    ['a tiny segment along', [built(100_000), built(400), fresh(1)], quiet, 1, [[400, 1]]],
    ['everything after a load', [built(50_000), built(9_000)], quiet, 59_000, [[50_000, 9_000]]],
    ['nothing at rest', [built(50_000), built(9_000, 10), built(3)], quiet, 0, []],
    ['everything on request', [built(50_000), built(3)], {}, 0, [[50_000, 3]]],
    ['nothing on request if all is done', [built(50_000)], {}, 0, []],
    ['dead rows on request', [built(50_000, 1)], {}, 0, [[50_000]]],
    ['what is done, for a rebuild', [built(50_000)], {rebuild: true}, 0, [[50_000]]],
    ['as much as a segment holds', [built(3_900_000), fresh(200_000), fresh(150_000)], {}, 0, [[200_000, 150_000]]],
  ])('%s', (_, parts, options, recentRows, expected) => {
    expect(buildGroups(parts, options, {...limits, recentRows}).map(sizes)).toEqual(expected)
  })

  test('less than 4 % of a partition for each step that adds 1 %, and leaves few segments', () => {
    let parts = [built(100_000)]
    let written = 0
    for (let step = 0; step < 20; step++) {
      parts.push(fresh(1_000))
      written += 1_000
      for (const group of buildGroups(parts, quiet, {...limits, recentRows: 1_000})) {
        if (group.length > 1) written += sum(group)
        parts = [...parts.filter((part) => !group.includes(part)), built(sum(group))]
      }
      expect(parts.length).toBeLessThanOrEqual(4)
    }
    expect(written / 20).toBeLessThan(4_000)
  })
})
