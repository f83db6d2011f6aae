/** The times of a lease keeper, on a clock that only its own waits advance. `lease-keeper.deep.test.ts` has a real etcd. */
import * as fc from 'fast-check'
import {expect, test} from 'vitest'
import {type LogFields, silentLog} from '../../src/env/log.js'
import {LeaseKeeper} from '../../src/meta/lease-keeper.js'
import {property} from '../harness/property.js'

/**
 * Returns the time at which a 6 s lease entered each state. The store answers the first `answers` reads and renewals, and each later
 * one fails after `failsAfterMs`. The keeper reads its key at the start and after each renewal, and retries after 100 ms.
 */
async function stateTimes(answers: number, failsAfterMs: (timeoutMs: number) => number) {
  let nowMs = 0
  const sleep = async (ms: number) => {
    nowMs += ms
  }
  const call =
    (answer: unknown) =>
    async (_: string, {timeoutMs = 5_000}) => {
      if (answers-- > 0) return answer
      await sleep(failsAfterMs(timeoutMs))
      throw new Error('no response')
    }
  const store = {
    grantLease: async (ttlSeconds: number) => ({id: '1', ttlSeconds}),
    get: call(null),
    transact: async () => ({succeeded: true}),
    revokeLease: async () => {},
    renewLease: call(6),
  }
  const lost = Promise.withResolvers<void>()
  const times: Record<string, number> = {}
  const info = (_: string, fields?: LogFields) => {
    times[String(fields?.state)] = nowMs
    if (fields?.state === 'lost') lost.resolve()
  }
  const env = {clock: {nowMs: () => nowMs, sleep}, log: {...silentLog, info}}
  const keeper = new LeaseKeeper(store as never, env as never, {key: 'k', value: 'v', ttlSeconds: 6})
  await keeper.start()
  await lost.promise
  await keeper.stop()
  return times
}

test.each([0, 1, 30])('is suspect and lost in time, if timeouts end %i ms early', async (earlyMs) => {
  const times = await stateTimes(1, (timeoutMs) => Math.max(0, timeoutMs - earlyMs))
  expect(times).toEqual({registered: 0, suspect: 4_100 - earlyMs, lost: 6_000 - earlyMs})
})

test('is suspect and lost in time, if the store falls silent between a renewal and the read of the key', async () => {
  expect(await stateTimes(2, (timeoutMs) => timeoutMs)).toEqual({registered: 0, suspect: 6_100, lost: 8_000})
})

property('is suspect and lost in time, whenever the renewals fail', [fc.array(fc.nat(2_000))], async (durationsMs) => {
  const left = [...durationsMs]
  const {suspect, lost} = await stateTimes(1, (timeoutMs) => Math.min(timeoutMs, left.pop() ?? timeoutMs))
  expect(suspect).toBeGreaterThanOrEqual(4_000)
  expect(suspect).toBeLessThanOrEqual(4_100)
  expect(lost).toBeGreaterThanOrEqual(5_900)
  expect(lost).toBeLessThanOrEqual(6_000)
})
