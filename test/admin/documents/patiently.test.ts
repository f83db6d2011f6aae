import {expect, test} from 'vitest'
import {patiently} from '../../../src/admin/topics/documents/patiently.js'
import {systemClock} from '../../../src/env/clock.js'
import {CodedError} from '../../../src/errors/coded-error.js'

test.each([
  ['a partition without a leader', new CodedError('PARTITION_NO_LEADER', 'partition 1'), 7],
  ['a wrong request', new CodedError('PARAM_ERROR', 'no such field'), 1],
  ['a killed request', new CodedError('SERVICE_UNAVAILABLE', 'request 1 was cancelled by an operator'), 1],
])('a read that fails after 10 s because of %s is repeated for a minute at most', async (_, error, expected) => {
  let [nowMs, attempts] = [0, 0]
  const clock = {...systemClock, nowMs: () => nowMs, sleep: async () => {}}
  const read = async () => {
    attempts++
    nowMs += 10_000
    throw error
  }
  const session = {env: {clock}, signal: new AbortController().signal}
  await expect(patiently(session, () => {}, read)).rejects.toBe(error)
  expect(attempts).toBe(expected)
})
