import {expect, test} from 'vitest'
import {indexParams} from '../../src/http/routes/index-params.js'

test.each([
  ['metrictype', 'metric_type'],
  ['metric', 'metric_type'],
  ['nlink', 'nlinks'],
  ['efSerch', 'efSearch'],
  ['ef_construction', 'efConstruction'],
])('the parameter %s is refused, and %s is suggested', (key, meant) => {
  expect(() => indexParams({[key]: 1}, 'params')).toThrow(`unknown key "${key}" in params: did you mean "${meant}"?`)
})

test('the letter case does not matter, and a parameter that resembles none is kept', () => {
  expect(indexParams({efsearch: 9, comment: 'x'}, 'params')).toEqual({efSearch: 9, comment: 'x'})
})

test('thousands of parameters are refused without comparing each', () => {
  const params = Object.fromEntries(Array.from({length: 5_000}, (_, at) => [`parameter${at}`, 1]))
  expect(() => indexParams(params, 'params')).toThrow('params has 5000 keys')
})
