import {expect, test} from 'vitest'
import {until} from '../../harness/until.js'
import {trialRuntime} from './trial-runtime.js'
import {fillRegion, newGate, whereAmI, workUntilOpen} from './trial-tasks.js'

const long = {expectedMicros: 60_000_000}
const mebibyte = 1024 * 1024

test('the system gets a large region back that several threads have used, one of which is busy', async () => {
  const {runtime} = trialRuntime()
  const region = runtime.allocate(400 * mebibyte)
  await runtime.search(fillRegion, {region, byte: 1}, long)
  await runtime.build(fillRegion, {region, byte: 2}, long)
  await runtime.build(fillRegion, {region, byte: 3}, {expectedMicros: 0})
  const {cells, open} = newGate()
  const busy = runtime.build(workUntilOpen, {cells}, long)
  const before = process.memoryUsage.rss()
  runtime.release(region)
  await until('the memory is returned', () => process.memoryUsage.rss() < before - 350 * mebibyte, 40_000, 50)
  open()
  await busy
})

test('a worker is killed if its task ignores that it was canceled', async () => {
  const {runtime} = trialRuntime({cores: 1, speed: 1_000})
  const {cells, begun} = newGate()
  const caller = {aborted: false}
  const search = runtime.search(workUntilOpen, {cells, isDeaf: true}, {caller, ...long})
  await until('the search runs', () => begun() === 1)
  caller.aborted = true
  await expect(search).rejects.toThrow('a task did not end within 60 s')
  await runtime.search(whereAmI, null, long)
  expect(runtime.crashes).toBe(1)
})

test('searches are refused while too many wait, and all others are answered', async () => {
  const {runtime} = trialRuntime({cores: 1})
  const all = await Promise.allSettled(Array.from({length: 10_003}, () => runtime.search(whereAmI, null, long)))
  const refusals = all.flatMap((one) => (one.status === 'rejected' ? [one.reason.errorName] : []))
  expect(refusals).toEqual(['SERVICE_UNAVAILABLE', 'SERVICE_UNAVAILABLE'])
})
