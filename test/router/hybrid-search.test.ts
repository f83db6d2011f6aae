import {describe, expect, test} from 'vitest'
import {fuseHits} from '../../src/router/fuse-hits.js'
import {type HybridSearch, searchHybrid} from '../../src/router/hybrid-search.js'
import {SeededRandom, testSeed} from '../harness/random.js'

const seed = testSeed()

function hitsOf(ids: readonly (string | number)[]) {
  return ids.map((id) => ({document: {id: `${id}`, docid: 0, fields: {}, vectors: {}}, score: 0}))
}

function shuffled(random: SeededRandom, count: number): number[] {
  const keys = Array.from({length: count}, () => random.next())
  return keys.map((_, id) => id).sort((a, b) => (keys[a] ?? 0) - (keys[b] ?? 0))
}

function textOf(ids: readonly number[], weight = 1): HybridSearch['texts'][number] {
  return {weight, find: async (topK) => ({hits: hitsOf(ids.slice(0, topK)), failure: {}})}
}

describe('fused ranks', () => {
  test('add the weight divided by 60 plus the rank for each list, with equal scores in the order of ids', () => {
    const lists = [
      {hits: hitsOf(['c', 'b']), weight: 1},
      {hits: hitsOf(['a']), weight: 1},
      {hits: hitsOf(['b']), weight: 2},
    ]
    expect(fuseHits(lists, 5).map(({document, score}) => [document.id, score])).toEqual([
      ['b', 1 / 62 + 2 / 61],
      ['a', 1 / 61],
      ['c', 1 / 61],
    ])
  })

  test('count a rank after the first 100 only if it is worth more than those', () => {
    const early = {hits: hitsOf(['a']), weight: 1}
    const late = (weight: number) => ({hits: hitsOf(['a']), weight, ranksBefore: 100})
    expect(fuseHits([early, late(1)], 1)[0]?.score).toBe(1 / 61)
    expect(fuseHits([early, late(10)], 1)[0]?.score).toBe(10 / 161)
  })
})

describe(`a hybrid search, seed ${seed}`, () => {
  test.each(['no vectors', 'an index', 'two fields'])('has one order for every limit, with %s', async (vectors) => {
    const random = new SeededRandom(seed)
    for (let round = 0; round < 8; round++) {
      const count = random.pick([60, 300, 2_000])
      const texts = Array.from({length: 1 + random.below(3)}, () =>
        textOf(shuffled(random, count).slice(0, random.pick([3, count])), random.pick([0.01, 1, 1, 30])),
      )
      const [order, other] = [shuffled(random, count), shuffled(random, count)]
      const nearest = async (topK: number) => {
        const misses = new SeededRandom(topK)
        const best = order.filter(() => topK >= count || misses.below(10) > 0).slice(0, topK)
        const ofOther = new Set(other.slice(0, topK))
        if (vectors === 'two fields')
          return {hits: hitsOf(best.filter((id) => ofOther.has(id))), failure: {}, isAll: false}
        return {hits: hitsOf(best), failure: {}, isAll: best.length < topK}
      }
      const search = {texts, vectors: vectors === 'no vectors' ? [] : [{weight: 1, find: nearest}]}
      const ranking = async (limit: number) =>
        (await searchHybrid(search, limit)).hits.map(({document, score}) => `${document.id} ${score}`)
      const whole = await ranking(10_000)
      if (vectors !== 'no vectors') expect(whole).toHaveLength(count)
      for (const limit of [1, 10, 51, 100, 101, 160, 401, 1 + random.below(count)]) {
        expect(await ranking(limit)).toEqual(whole.slice(0, limit))
      }
    }
  })

  test.each([
    [10, [100]],
    [100, [100]],
    [300, [100, 400]],
    [10_000, [100, 400, 1_600, 6_400, 10_000]],
  ])('for %i documents searches the vectors to the depths %j', async (limit, depths) => {
    const ids = Array.from({length: 10_000}, (_, id) => id)
    const asked: number[] = []
    const nearest = async (topK: number) => {
      asked.push(topK)
      return {hits: hitsOf(ids.slice(0, topK)), failure: {}, isAll: false}
    }
    expect(
      (await searchHybrid({texts: [textOf([5])], vectors: [{weight: 1, find: nearest}]}, limit)).hits,
    ).toHaveLength(limit)
    expect(asked).toEqual(depths)
  })
})
