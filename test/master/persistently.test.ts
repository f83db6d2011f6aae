import {expect, test} from 'vitest'
import {silentLog} from '../../src/env/log.js'
import {systemEnv} from '../../src/env/system-env.js'
import {CodedError} from '../../src/errors/coded-error.js'
import type {Call} from '../../src/master/dependencies.js'
import {persistently} from '../../src/master/tasks/persistently.js'

const minuteMs = 60_000

/** Every attempt fails after `attemptMs`. Returns their number, and the time from the first failure to the last. */
async function failing(attemptMs: (attempt: number) => number) {
  const env = systemEnv(silentLog)
  let nowMs = 0
  let attempts = 0
  const sleep = async (ms: number) => {
    nowMs += ms
  }
  const clock = {...env.clock, nowMs: () => nowMs, sleep}
  const call = {signal: new AbortController().signal} as Call
  const work = persistently({...env, clock}, {what: 'partition 1', waits: () => {}}, call, async () => {
    nowMs += attemptMs(attempts++)
    throw new CodedError('SERVICE_UNAVAILABLE', 'the server closed the connection', {retryable: true})
  })
  await expect(work).rejects.toThrow('closed the connection')
  return {attempts, minutes: Math.floor((nowMs - attemptMs(0)) / minuteMs)}
}

test('a server may be away for ten minutes, however long the work had run', async () => {
  expect(await failing((attempt) => (attempt === 0 ? 90 * minuteMs : 0))).toMatchObject({minutes: 10})
})

test('work that fails after a long time, again and again, is given up too', async () => {
  expect(await failing(() => 30 * minuteMs)).toMatchObject({attempts: 12})
})
