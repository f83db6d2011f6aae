import {describe, expect, test} from 'vitest'
import {SearchNotes} from '../../../src/engine/search-notes.js'
import type {TextPart} from '../../../src/engine/text/find-texts.js'
import {sumStatistics, textScorer, WordWeight} from '../../../src/engine/text/text-score.js'
import {windowRowsMax} from '../../../src/engine/text/text-scratch.js'
import {textMatch} from '../../harness/model-engine.js'
import {SeededRandom, testSeed} from '../../harness/random.js'
import {compareRandomSearches} from './random-searches.js'
import {bruteForce, find, type Row, randomRows, randomText, rowsWhere, segmentOf, tailOf} from './text-parts.js'

const seed = testSeed()

function rowsOf(count: number, text: (row: number) => string): Row[] {
  return Array.from({length: count}, (_, row) => ({id: `d${(row * 7919) % 100_003}`, text: text(row)}))
}

async function scoredRows(part: TextPart, rows: readonly Row[], text: string, topK: number) {
  const search = {text, topK, notes: new SearchNotes()}
  expect(await find([part], search)).toEqual(bruteForce([part], [rows], search))
  return search.notes.candidates
}

describe(`a text search, seed ${seed}`, () => {
  test('finds what brute force finds, with deletes, filters and the statistics of others', async () => {
    for (let round = 0; round < 4; round++) await compareRandomSearches(seed * 1_000 + round, 2_500, 10)
  })

  test('scores only the rows with a rare word once a frequent one cannot reach the best', async () => {
    const rows = rowsOf(10_000, (row) => (row % 100 === 0 ? 'teak chair' : 'steel chair'))
    expect(await scoredRows(await segmentOf(rows), rows, 'chair teak', 5)).toBe(100)
  })

  test.each([
    ['in a late block', 'oak', 'oak oak pad pad', 'oak oak oak pad'],
    ['that needs all its frequent words', 'teak oak elm', 'teak elm elm pad', 'teak oak elm pad'],
  ])('finds a slightly better row %s', async (_, text, good, better) => {
    const others = ['oak pad pad pad', 'oak elm pad pad', 'elm pad pad pad']
    const rows = rowsOf(2_000, (row) => (row === 5 ? good : row === 1_900 ? better : (others[row % 3] ?? '')))
    const {hits} = await find([await segmentOf(rows)], {text, topK: 1})
    expect(hits.map(({row}) => row)).toEqual([1_900])
  })

  test('skips equal scores whose ids come too late, and reads no id within a segment', async () => {
    const rows = rowsOf(10_000, () => 'copper pipe').sort((a, b) => (a.id < b.id ? -1 : 1))
    const part = {...(await segmentOf(rows)), id: () => expect.unreachable()}
    expect(await scoredRows(part, rows, 'pipe copper', 10)).toBe(1_024)
  })

  test.each([
    ['segment', segmentOf],
    ['tail', tailOf],
  ])('finds what brute force finds in a %s of many windows, with the most words and hits', async (_, partOf) => {
    const random = new SeededRandom(seed)
    const words = Array.from({length: 256}, (_, word) => `w${word}`)
    const rows = randomRows(random, 2_500, () => words.filter((_, word) => random.below(word + 8) < 8).join(' '))
    const accepted = rowsWhere(rows.length, (row) => row >= 1_100 && row % 3 > 0)
    const whole = await partOf(rows)
    for (const [part, topK] of [
      [whole, 10_000],
      [whole, 3],
      [{...whole, accepted}, 40],
    ] as const) {
      const search = {text: words.join(' '), topK}
      expect(await find([part], search)).toEqual(bruteForce([part], [rows], search))
    }
  })

  test('finds the rows on both sides of the end of the largest window', async () => {
    const edges = [0, windowRowsMax - 1, windowRowsMax, windowRowsMax + 199]
    const textOf = (row: number) => (edges.includes(row) ? 'oak teak' : row % 300 === 7 ? 'oak pad pad' : '')
    const rows = rowsOf(windowRowsMax + 200, textOf)
    const {hits} = await find([await segmentOf(rows)], {text: 'teak oak', topK: 4})
    expect(hits.map(({row}) => row).sort((a, b) => a - b)).toEqual(edges)
    expect(hits.map(({frequencies}) => frequencies)).toEqual(edges.map(() => [1, 1]))
  })

  test('orders equal scores by long ids that differ only at their ends', async () => {
    const rows = rowsOf(60, () => 'fox').map(({id, text}, row) => ({id: `${'x'.repeat(122 + (row % 9))}${id}`, text}))
    expect(await scoredRows(await segmentOf(rows), rows, 'fox', 50)).toBe(60)
  })

  test('counts the live rows of instants in any order', async () => {
    const rows = rowsOf(2_000, (row) => (row % 3 === 0 ? 'fox' : 'fox and dog'))
    const part = await segmentOf(rows)
    const lives = [1, 2, 4, 7, 900].map((deleted) => rowsWhere(rows.length, (row) => row >= deleted))
    for (const instant of [1, 3, 1, 0, 2, 3, 4, 3]) {
      const parts = [{...part, live: lives[instant] ?? null}]
      const search = {text: 'fox dog', topK: 0}
      expect(await find(parts, search)).toEqual(bruteForce(parts, [rows], search))
    }
  })

  test('does not see the rows that a tail gets while it pauses', async () => {
    const rows = rowsOf(600, (row) => `fox ${'long '.repeat(row % 40)}`)
    const whole = tailOf(rows)
    const parts = [{...whole, rows: 300}, whole, {...whole, rows: 1}]
    const search = {text: 'fox long', topK: 1_000}
    const found = await Promise.all(parts.map((part) => find([part], search)))
    expect(found).toEqual(parts.map((part) => bruteForce([part], [rows], search)))
  })

  test('gives searches that take turns the hits that each has alone', async () => {
    const random = new SeededRandom(seed)
    const rows = randomRows(random, 9_000, () => randomText(random, 30, 30))
    const parts = [await segmentOf(rows)]
    const searches = Array.from({length: 4}, () => ({text: `word1 я2 w3 ${randomText(random, 30, 20)}`, topK: 900}))
    const found = await Promise.all(searches.map((search) => find(parts, search)))
    expect(found).toEqual(searches.map((search) => bruteForce(parts, [rows], search)))
  })

  test('ends in a segment when its caller has gone meanwhile', async () => {
    const parts = [await segmentOf(rowsOf(10, () => 'fox'))]
    let checks = 0
    const caller = {
      get aborted() {
        return ++checks > 1
      },
    }
    await expect(find(parts, {text: 'fox', topK: 1, caller})).rejects.toMatchObject({errorName: 'CANCELED'})
  })

  test('ends in a tail when its pause throws', async () => {
    const parts = [tailOf(rowsOf(10, () => 'fox'))]
    const pause = () => Promise.reject(new Error('gone'))
    await expect(find(parts, {text: 'fox', topK: 1}, pause)).rejects.toThrow('gone')
  })

  test('refuses too many words and too many hits', async () => {
    const parts = [tailOf(rowsOf(1, () => 'w1'))]
    const words = (count: number) => Array.from({length: count}, (_, n) => `w${n} w${n}`).join(' ')
    expect((await find(parts, {text: words(256), topK: 10_000})).hits).toHaveLength(1)
    await expect(find(parts, {text: words(257), topK: 1})).rejects.toThrow(/at most 256/)
    await expect(find(parts, {text: 'w1', topK: 10_001})).rejects.toThrow(/at most 10000/)
  })
})

describe('BM25', () => {
  test('scores the example of the manual', () => {
    const words = ['table', 'lamp']
    const scoreOf = textScorer([{documents: 3, averageLength: 20 / 3, words, containing: [1, 1]}])
    expect(scoreOf(words, textMatch(words, 'a lamp'))).toBeCloseTo(1.0227, 4)
    expect(scoreOf(words, textMatch(words, 'a table'))).toBeCloseTo(0.9612, 4)
  })

  test('gives kernels the numbers for the same score, up to rounding', () => {
    const random = new SeededRandom(seed)
    const upTo = (most: number) => Math.ceil(most ** random.next())
    for (let round = 0; round < 2_000; round++) {
      const weight = new WordWeight({documents: 1e7, averageLength: 1e4 ** random.next()}, upTo(1e7))
      const [frequency, length] = [upTo(1e6), upTo(1e7)]
      const score = (weight.scale * frequency) / (frequency + weight.normBase + weight.normSlope * length)
      expect(score / weight.score(frequency, length)).toBeCloseTo(1, 14)
    }
  })

  test('adds the statistics of partitions to those of the whole, to the last bit', async () => {
    const random = new SeededRandom(seed)
    const statisticsOf = async (parts: readonly TextPart[]) => (await find(parts, {text: 'я2 w3', topK: 0})).statistics
    for (let round = 0; round < 50; round++) {
      const parts = [0, 1, 2].map(() => tailOf(randomRows(random, random.below(60), () => randomText(random, 9, 5))))
      const each = await Promise.all(parts.map((part) => statisticsOf([part])))
      expect(sumStatistics(each)).toEqual(await statisticsOf(parts))
    }
  })
})
