import {describe, expect, test} from 'vitest'
import {silentLog} from '../../src/env/log.js'
import {systemRandom} from '../../src/env/random.js'
import type {CodedError} from '../../src/errors/coded-error.js'
import {RequestLog} from '../../src/requests/request-log.js'
import type {RequestStart} from '../../src/requests/running-request.js'
import {VirtualClock} from '../harness/virtual-clock.js'
import {testSpace} from '../ps/fixtures.js'

class Log {
  atMs = 5_000
  readonly cancelled: CodedError[] = []
  readonly clock = Object.assign(new VirtualClock(), {nowMs: () => this.atMs, wallMs: () => 1_000_000 + this.atMs})
  readonly log = new RequestLog({
    env: {clock: this.clock, random: systemRandom, log: silentLog},
    phases: ['receive', 'partitions', 'router'],
    slowMsOf: () => 100,
    placeOf: ({space}) => (space === null ? {} : {space_name: space.name}),
  })

  begin(start: Partial<RequestStart> = {}) {
    const cancel = (error: CodedError) => void this.cancelled.push(error)
    return this.log.begin({route: '/document/search', isWrite: false, client: '10.0.0.9', cancel, ...start})
  }

  /** A request of this duration. */
  took(ms: number, start: Partial<RequestStart> = {}): void {
    const request = this.begin(start)
    this.atMs += ms
    request.end(false)
  }
}

test('a request is listed while it runs, with its client, its space and its age', () => {
  const test = new Log()
  const request = test.begin({requestId: 'mine'})
  test.atMs += 12
  request.concerns(testSpace())
  expect(test.log.running()).toEqual([
    {
      id: expect.stringMatching(/^[0-9a-f]{6}-1$/),
      route: '/document/search',
      space_name: 'ts_space',
      client: '10.0.0.9',
      request_id: 'mine',
      since: new Date(1_005_000).toISOString(),
      ms: 12,
      phases: {receive: 12},
    },
  ])
  request.end(false)
  expect(test.log.running()).toEqual([])
})

test('a slow request keeps how its time was spent; calls at the same time count once', () => {
  const test = new Log()
  const request = test.begin()
  test.atMs += 10
  request.workBegins()
  test.atMs += 5
  request.callBegins()
  test.atMs += 50
  request.callBegins()
  test.atMs += 30
  request.callEnds()
  test.atMs += 20
  request.callEnds()
  test.atMs += 2
  request.end(false)
  request.end(true)
  expect(test.log.slow()).toMatchObject([{ms: 117, phases: {receive: 10, partitions: 100, router: 7}}])
  expect(test.log.rates.read()).toMatchObject({requests: 1, errors: 0})
})

test('a request of which a part failed counts as an error', () => {
  const test = new Log()
  const request = test.begin()
  request.partFailed('partition_no_leader: partition 6')
  test.atMs += 500
  request.end(false)
  expect(test.log.rates.read()).toMatchObject({requests: 1, errors: 1})
  expect(test.log.slow()).toMatchObject([{error: 'partition_no_leader: partition 6'}])
})

test('only the newest slow requests are kept, the newest first', () => {
  const test = new Log()
  test.took(99)
  expect(test.log.slow()).toEqual([])
  for (let count = 0; count < 450; count++) test.took(100 + count)
  const kept = test.log.slow().map(({ms}) => ms)
  expect(kept).toEqual(Array.from({length: 200}, (_, at) => 549 - at))
})

test('long texts of clients are cut, so that they do not fill the memory', () => {
  const test = new Log()
  test.took(100, {requestId: 'x'.repeat(16_000)})
  expect(test.log.slow()[0]?.request_id).toHaveLength(201)
})

describe('a request that an operator cancels', () => {
  test.each([
    ['a read', false, true, 'rejected', /^canceled:request \S+ was cancelled by an operator$/],
    ['a write that has reached no server', true, false, 'rejected', /before anything was written$/],
    ['a write that a server has', true, true, 'unknown', /may have been written, or may still be$/],
  ])('gets an error that says what may have happened: %s', (_, isWrite, hasCalled, outcome, text) => {
    const test = new Log()
    const request = test.begin({isWrite})
    if (hasCalled) request.callBegins()
    expect(test.log.cancel(request.id)).toMatchObject([{id: request.id}])
    expect(test.cancelled).toMatchObject([{errorName: 'CANCELED', outcome, message: expect.stringMatching(text)}])
  })

  test('is found by its whole id alone, and not after it has ended', () => {
    const test = new Log()
    const request = test.begin()
    expect(test.log.cancel(request.id.slice(0, -1))).toEqual([])
    request.end(false)
    expect(test.log.cancel(request.id)).toEqual([])
    expect(test.cancelled).toEqual([])
  })
})
