import {expect, test} from 'vitest'
import {oncePer} from '../../src/entity/maps.js'

test('each object has a result of its own, which is made once', () => {
  let made = 0
  const numberOf = oncePer(() => made++)
  const [one, other] = [{}, {}]
  expect([one, other, one].map(numberOf)).toEqual([0, 1, 0])
})
