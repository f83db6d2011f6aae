/** The times of a lease keeper, on a clock that only its own waits advance. `lease-keeper.deep.test.ts` has a real etcd. */
import {expect, test} from 'vitest'
import {type LogFields, silentLog} from '../../src/env/log.js'
import {LeaseKeeper} from '../../src/meta/lease-keeper.js'

test.each([0, 1, 30])('is suspect and lost in time, if timeouts end %i ms early', async (earlyMs) => {
  let nowMs = 0
  const sleep = async (ms: number) => {
    nowMs += ms
  }
  const store = {
    grantLease: async (ttlSeconds: number) => ({id: '1', ttlSeconds}),
    get: async () => null,
    transact: async () => ({succeeded: true}),
    revokeLease: async () => {},
    renewLease: async (_: string, {timeoutMs}: {timeoutMs: number}) => {
      await sleep(Math.max(0, timeoutMs - earlyMs))
      throw new Error('no response')
    },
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
  expect(times).toEqual({registered: 0, suspect: 4_000 - earlyMs, lost: 6_000 - earlyMs})
})
