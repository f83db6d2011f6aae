import {expect, test} from 'vitest'
import type {Role} from '../../src/entity/role.js'
import type {LiveView} from '../../src/meta/live-view.js'
import {RequestLimiter} from '../../src/router/request-limit.js'
import {VirtualClock} from '../harness/virtual-clock.js'

/** Makes 100 reads at once, and returns how many of them are admitted. */
function admittedOf100(limiter: RequestLimiter, user: string | null, role?: Role): number {
  return Array.from({length: 100}).filter(() => {
    try {
      limiter.admit('read', user, role)
      return true
    } catch (thrown) {
      expect(thrown).toMatchObject({
        kind: 'overRate',
        message: expect.stringMatching(/^document read request .*limit \d+$/),
      })
      return false
    }
  }).length
}

test('each user has a limit of its own, and one who is over it takes nothing from the others', () => {
  const limit = {request_limit_enabled: true, read_request_limit_count: 20, user_read_request_limit_count: 10}
  const view = {keys: {requestLimit: 'limit'}, records: new Map([['limit', limit]]), routers: new Map([['one', '']])}
  const limiter = new RequestLimiter(view as unknown as LiveView, new VirtualClock())
  // The limits allow a tenth more at once: 11 for each user, and 22 in all.
  expect(['ann', 'ben', null].map((user) => admittedOf100(limiter, user))).toEqual([11, 11, 0])
  expect(() => limiter.admit('read', 'ann')).toThrow(
    'document read request of ann too frequency, have reached limit 11',
  )
  expect(() => limiter.admit('write', 'ann')).not.toThrow()
})

test('the accounts of a role get its rate, even if they keep trying and a router has less than one request a second', async () => {
  const view = {keys: {}, records: new Map(), routers: new Set(['one', 'two'])}
  const clock = new VirtualClock()
  const limiter = new RequestLimiter(view as unknown as LiveView, clock)
  const role = {name: 'team', privileges: {}, limits: {reads_per_second: 1}}
  const admittedAtMs: number[] = []
  for (let atMs = 0; atMs < 5_000; atMs += 250) {
    try {
      limiter.admit('read', `user${atMs}`, role)
      admittedAtMs.push(atMs)
    } catch (thrown) {
      expect(thrown).toMatchObject({kind: 'overRate', message: expect.stringContaining('role:team')})
    }
    await clock.sleep(250)
  }
  expect(admittedAtMs).toEqual([0, 2_000, 4_000])
})

test.each([
  {narrowest: 'user', ofUser: 10, ofRole: 30, ofAll: 30},
  {narrowest: 'role', ofUser: 30, ofRole: 10, ofAll: 30},
  {narrowest: 'cluster', ofUser: 30, ofRole: 30, ofAll: 10},
])('a request that the limit of the $narrowest refuses takes nothing from the other limits', (rates) => {
  const limit = {request_limit_enabled: true, read_request_limit_count: 0, user_read_request_limit_count: 0}
  const view = {keys: {requestLimit: 'limit'}, records: new Map([['limit', limit]]), routers: new Set(['one'])}
  const limiter = new RequestLimiter(view as unknown as LiveView, new VirtualClock())
  const admitted = ({ofUser, ofRole, ofAll}: {ofUser?: number; ofRole?: number; ofAll?: number}) => {
    Object.assign(limit, {read_request_limit_count: ofAll, user_read_request_limit_count: ofUser})
    const role = {name: 'team', privileges: {}, limits: ofRole === undefined ? {} : {reads_per_second: ofRole}}
    return admittedOf100(limiter, 'ann', role)
  }
  expect(admitted(rates)).toBe(11)
  // Without the narrowest limit, the others admit the rest of their 33.
  expect(admitted(Object.fromEntries(Object.entries(rates).filter(([, rate]) => rate === 30)))).toBe(22)
})
