import {expect, test} from 'vitest'
import {nextTurn, systemClock} from '../../src/env/clock.js'
import {ThreadShare} from '../../src/env/tasks/thread-share.js'

/** The real event loop, in which time passes only by steps and pauses. */
function thread() {
  const events: string[] = []
  let nowMs = 0
  const sleep = async (ms: number) => {
    events.push(`pause ${ms}`)
    nowMs += ms
  }
  const share = new ThreadShare({...systemClock, nowMs: () => nowMs, sleep})
  const work = async (name: string, ...stepsMs: number[]) => {
    for (const ms of stepsMs) {
      await share.step()
      events.push(name)
      nowMs += ms
    }
  }
  return {share, events, work}
}

test('large requests take turns, one step in each turn of the event loop, without pauses if they are alone', async () => {
  const {events, work} = thread()
  const both = Promise.all([work('a', 5, 5), work('b', 5, 5)])
  await nextTurn(systemClock)
  expect(events).toEqual(['a'])
  await both
  expect(events).toEqual(['a', 'b', 'a', 'b'])
})

test('a last step goes before work that has not begun, but last steps do not starve that', async () => {
  const {share, events, work} = thread()
  const finish = (name: string) => share.lastStep().then(() => events.push(name))
  await Promise.all([work('a', 1), work('b', 1), work('c', 1), finish('x'), finish('y')])
  expect(events).toEqual(['a', 'x', 'b', 'y', 'c'])
})

test('while small requests come, a short step is followed by four times its length, and a long one by more', async () => {
  const {share, events, work} = thread()
  share.noteSmallRequest()
  await work('a', 2, 10, 20, 300, 20, 20)
  expect(events).toEqual(['a', 'pause 8', 'a', 'pause 50', 'a', 'pause 160', 'a', 'a', 'a'])
})

test('while small requests come, young garbage is collected between steps, and a slow collection does not cause the next', async () => {
  const {share, events, work} = thread()
  share.collectYoung = () => {
    events.push('collect')
    share.charge(7)
  }
  await work('alone', 36, 36)
  await nextTurn(systemClock)
  share.noteSmallRequest()
  await work('a', 12, 12, 12, 12)
  expect(events.filter((event) => !event.startsWith('pause'))).toEqual([
    'alone',
    'alone',
    'a',
    'a',
    'collect',
    'a',
    'a',
  ])
})

test('work that could not wait for its turn delays the next step, up to a limit', async () => {
  const {share, events, work} = thread()
  share.charge(2)
  await work('alone', 0)
  share.noteSmallRequest()
  for (const ms of [0.25, 0.75, 2]) share.charge(ms)
  await work('a', 0)
  for (let batch = 0; batch < 100; batch++) share.charge(10)
  await work('b', 0)
  expect(events).toEqual(['alone', 'pause 12', 'a', 'pause 250', 'b'])
})

test('work that costs other threads more than itself is charged with a factor of its own', async () => {
  const {share, events, work} = thread()
  share.noteSmallRequest()
  share.charge(0.5, 8)
  await work('a', 0)
  expect(events).toEqual(['pause 4', 'a'])
})
