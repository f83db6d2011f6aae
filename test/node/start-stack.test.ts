import {expect, test} from 'vitest'
import {nextTurn, systemClock} from '../../src/env/clock.js'
import {silentLog} from '../../src/env/log.js'
import {StartStack} from '../../src/node/start-stack.js'

test('the parts of a group stop at the same time, after later parts and before earlier ones', async () => {
  const stack = new StartStack({clock: systemClock, log: silentLog}, () => {})
  const events: string[] = []
  const push = (name: string) =>
    stack.push(name, async () => {
      events.push(`${name} begins`)
      await nextTurn(systemClock)
      events.push(`${name} ends`)
    })
  for (const name of ['master', 'ps', 'ps2']) push(name)
  stack.group('servers', 2)
  push('router')
  await stack.stop()
  expect(events.join(', ')).toBe(
    'router begins, router ends, ps begins, ps2 begins, ps ends, ps2 ends, master begins, master ends',
  )
})
