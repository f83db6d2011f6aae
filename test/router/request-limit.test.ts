import {expect, test} from 'vitest'
import type {LiveView} from '../../src/meta/live-view.js'
import {RequestLimiter} from '../../src/router/request-limit.js'
import {VirtualClock} from '../harness/virtual-clock.js'

test('each user has a limit of its own, and one who is over it takes nothing from the others', () => {
  const limit = {request_limit_enabled: true, read_request_limit_count: 20, user_read_request_limit_count: 10}
  const view = {keys: {requestLimit: 'limit'}, records: new Map([['limit', limit]]), routers: new Map([['one', '']])}
  const limiter = new RequestLimiter(view as unknown as LiveView, new VirtualClock())
  const admitted = (user: string | null, times: number) =>
    Array.from({length: times}).filter(() => {
      try {
        limiter.admit('read', user)
        return true
      } catch (thrown) {
        expect(thrown).toMatchObject({
          kind: 'overRate',
          message: expect.stringMatching(/^document read request .*limit \d+$/),
        })
        return false
      }
    }).length
  // The limits allow a tenth more at once: 11 for each user, and 22 in all.
  expect([admitted('ann', 100), admitted('ben', 100), admitted(null, 100)]).toEqual([11, 11, 0])
  expect(() => limiter.admit('read', 'ann')).toThrow(
    'document read request of ann too frequency, have reached limit 11',
  )
  expect(() => limiter.admit('write', 'ann')).not.toThrow()
})
