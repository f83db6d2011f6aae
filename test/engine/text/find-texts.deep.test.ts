import {test} from 'vitest'
import {testSeed} from '../../harness/random.js'
import {compareRandomSearches} from './random-searches.js'

test('searches of large random segments find what brute force finds', async () => {
  for (let round = 0; round < 12; round++) await compareRandomSearches(testSeed() * 1_000 + 100 + round, 12_000, 25)
}, 600_000)
