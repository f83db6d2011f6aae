import {expect, test} from 'vitest'
import {collectGarbage} from '../../src/env/process/v8-settings.js'
import {InFlight} from '../../src/env/tasks/in-flight.js'

test('keeps values in the order of their start until they are taken', () => {
  const calls = new InFlight<{name: string}>()
  for (const [id, name] of ['a', 'b', 'c'].entries()) calls.add(9 - id, {name})
  expect([calls.take(8), calls.take(8), calls.get(8)]).toEqual([{name: 'b'}, undefined, undefined])
  expect([calls.size, calls.get(7)]).toEqual([2, {name: 'c'}])
  expect(calls.values()).toEqual([{name: 'a'}, {name: 'c'}])
  expect(calls.takeAll()).toEqual([{name: 'a'}, {name: 'c'}])
  expect([calls.size, calls.values()]).toEqual([0, []])
})

test('what was taken does not survive a collection of young garbage, even if the table is old', () => {
  const calls = new InFlight<number[]>()
  collectGarbage('all')
  collectGarbage('all')
  const before = process.memoryUsage().heapUsed
  for (let id = 0; id < 500; id++) {
    // 40 MB in all, of which a `Map` keeps about a quarter.
    calls.add(id, new Array(10_000).fill(id))
    calls.take(id - 3)
  }
  collectGarbage('young')
  expect(process.memoryUsage().heapUsed - before).toBeLessThan(4_000_000)
})

test('many calls leave nothing that survives a collection of young garbage', () => {
  const calls = new InFlight<object>()
  const call = {}
  collectGarbage('all')
  collectGarbage('all')
  const before = process.memoryUsage().heapUsed
  // A `Map` leaves about 7 MB of replaced tables.
  for (let id = 0; id < 100_000; id++) {
    calls.add(id, call)
    calls.take(id - 3)
  }
  collectGarbage('young')
  expect(process.memoryUsage().heapUsed - before).toBeLessThan(500_000)
})
