/** Requests as large as the limits allow, and larger ones, end no process and keep nobody from an answer. */
import {expect, test} from 'vitest'
import {faultsOf, mixedLoad} from '../harness/mixed-load.js'

test('a polite client gets every answer beside ten greedy ones', async () => {
  const load = await mixedLoad({quietMs: 500, busyMs: 5_000, restMs: 0})
  expect(faultsOf(load)).toEqual([])
})
