import {describe, expect, it} from 'vitest'
import {nodeId, partitionId} from '../../src/entity/ids.js'
import {CodedError} from '../../src/errors/coded-error.js'
import {CallFailures} from '../../src/ps/calls/failing-calls.js'
import {replacedError} from '../../src/ps/calls/partition-writes.js'
import {Incidents} from '../../src/ps/server/incidents.js'

const clock = {ms: 0, nowMs: () => clock.ms}
const partition = partitionId(1)
const timeout = new CodedError('TIMEOUT', 'search', {retryable: true})

describe('failing calls', () => {
  /** One search after the other fails, for twelve seconds. */
  async function failing(error: CodedError, tookMs = 1_000): Promise<CallFailures> {
    const failures = new CallFailures(clock)
    for (clock.ms = 1_000; clock.ms <= 12_000; clock.ms += 1_000)
      failures.failed({partition, call: 'search', error, startedAtMs: clock.ms - tookMs, work: Promise.resolve()})
    await Promise.resolve()
    return failures
  }

  it('are reported until one of the same kind succeeds', async () => {
    const failures = await failing(timeout)
    failures.succeeded(partition, 'get')
    expect(failures.of(partition)).toEqual([{call: 'search', count: 12, for_ms: 13_000, error: 'timeout:search'}])
    failures.succeeded(partition, 'search')
    expect(failures.of(partition)).toEqual([])
  })

  it('include those that a sealed partition refuses', async () => {
    expect((await failing(replacedError(partition))).of(partition)).toMatchObject([{count: 12}])
  })

  it('are forgotten when clients stop', async () => {
    const failures = await failing(timeout)
    clock.ms += 10_000
    expect(failures.of(partition)).toEqual([])
  })

  it.each([
    ['a bad request', new CodedError('PARAM_ERROR'), 1_000],
    ['a timeout that no server could meet', timeout, 5],
    [
      'a missing leader, which the replica reports itself',
      new CodedError('PARTITION_NO_LEADER', '', {retryable: true}),
      1,
    ],
  ])('leave out %s', async (_, error, tookMs) => {
    expect((await failing(error, tookMs)).of(partition)).toEqual([])
  })

  it('include a single one for as long as its work does not end', async () => {
    const failures = new CallFailures(clock)
    let end = () => {}
    const work = new Promise<void>((resolve) => {
      end = resolve
    })
    clock.ms = 1_000
    failures.failed({partition, call: 'search', error: timeout, startedAtMs: 0, work})
    expect(failures.of(partition)).toEqual([])
    clock.ms = 50_000
    expect(failures.of(partition)).toMatchObject([{count: 1, for_ms: 50_000}])
    end()
    await work
    expect(failures.of(partition)).toEqual([])
  })
})

it('an incident is reported from the third time on, for 15 minutes, and counts once however long it lasts', () => {
  const incidents = new Incidents(clock)
  // The first election is no incident.
  for (const term of [0, 1]) incidents.noteTerms(new Map([[partition, term]]))
  for (let time = 1; time <= 3; time++) {
    expect(incidents.repeated()).toEqual([])
    clock.ms = time * 60_000
    const error = new Error(`failure ${time}`)
    for (let look = 0; look < 2; look++) {
      incidents.noteSilent(new Set([nodeId(2)]))
      incidents.noteFailure('replica', 7, error)
      incidents.noteThreadsLost(time)
      incidents.noteTerms(new Map([[partition, 1 + time]]))
    }
    incidents.noteSilent(new Set())
  }
  const times = {count: 3, first_ms_ago: 120_000, last_ms_ago: 0}
  expect(incidents.repeated()).toEqual([
    {kind: 'contact', id: 2, error: '', ...times},
    {kind: 'replica', id: 7, error: 'failure 3', ...times},
    {kind: 'thread', id: 0, error: '', ...times},
    {kind: 'election', id: 1, error: '', ...times},
  ])
  clock.ms = 16 * 60_000
  expect(incidents.repeated()).toEqual([])
})
