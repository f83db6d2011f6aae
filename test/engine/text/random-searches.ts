import {expect} from 'vitest'
import type {TextPart} from '../../../src/engine/text/find-texts.js'
import {sumStatistics} from '../../../src/engine/text/text-score.js'
import {SeededRandom} from '../../harness/random.js'
import {bruteForce, find, isIn, randomRows, randomText, rowsWhere, segmentOf, tailOf} from './text-parts.js'

/** Makes random segments and a tail, and compares searches with brute force while rows are deleted. */
export async function compareRandomSearches(seed: number, rowsMax: number, searches: number): Promise<void> {
  const random = new SeededRandom(seed)
  // A tiny vocabulary gives many equal scores.
  const vocabulary = random.pick([4, 30, 3_000])
  const wordsMax = random.pick([2, 8, 30])
  const text = () => randomText(random, vocabulary, wordsMax)
  const rows = Array.from({length: 2 + random.below(3)}, (_, part) =>
    randomRows(random, 1 + random.below(part === 1 ? rowsMax : rowsMax / 5), text, `${part}-`),
  )
  let parts: TextPart[] = await Promise.all(rows.map((some, part) => (part === 0 ? tailOf(some) : segmentOf(some))))
  const earlier = [parts]
  for (let step = 0; step < searches; step++) {
    const deletedShare = random.pick([0, 0, 1 / rowsMax, 3 / rowsMax, 0.2])
    parts = parts.map((part) => {
      if (deletedShare === 0) return part
      return {...part, live: rowsWhere(part.rows, (row) => isIn(part.live, row) && random.next() >= deletedShare)}
    })
    earlier.push(parts)
    const passedShare = random.pick([1, 1, 0.5, 0.01])
    // A search may see an earlier instant than one that has ended before it.
    const searched = (random.below(3) === 0 ? random.pick(earlier) : parts).map((part) => {
      const isAccepted = (row: number) => isIn(part.live, row) && random.next() < passedShare
      return {...part, accepted: passedShare === 1 ? part.live : rowsWhere(part.rows, isAccepted)}
    })
    const own = {text: randomText(random, vocabulary, random.pick([2, 4, 20])), topK: random.pick([0, 1, 3, 10, 300])}
    const {words} = (await find([], own)).statistics
    const others = {
      documents: 9_000,
      averageLength: random.below(500),
      words,
      containing: words.map(() => random.below(9_000)),
    }
    const search = random.below(3) === 0 ? {...own, statistics: sumStatistics([others])} : own
    const found = await find(searched, search)
    expect(found, `seed ${seed}, search ${step}`).toEqual(bruteForce(searched, rows, search))
  }
}
