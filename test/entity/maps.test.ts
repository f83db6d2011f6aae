import {expect, test} from 'vitest'
import {getOrMake, groupBy, oncePer} from '../../src/entity/maps.js'

test('a value is made once, also if it is null', () => {
  const map = new Map<string, number | null>()
  expect([getOrMake(map, 'a', () => null), getOrMake(map, 'a', () => 1)]).toEqual([null, null])
})

test('each object has a result of its own, which is made once', () => {
  let made = 0
  const numberOf = oncePer(() => made++)
  const [one, other] = [{}, {}]
  expect([one, other, one].map(numberOf)).toEqual([0, 1, 0])
})

test('groups and their items keep their order', () => {
  expect([...groupBy([3, 2, 5, 4], (n) => n % 2)]).toEqual([
    [1, [3, 5]],
    [0, [2, 4]],
  ])
})
