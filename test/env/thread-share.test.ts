import {expect, test} from 'vitest'
import {nextTurn, systemClock} from '../../src/env/clock.js'
import {ThreadShare} from '../../src/env/thread-share.js'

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

test('they leave half of the thread for as long as small requests come', async () => {
  const {share, events, work} = thread()
  share.noteSmallRequest()
  await work('a', 0.5, 0.5, 20, 300, 20)
  expect(events).toEqual(['a', 'a', 'pause 1', 'a', 'pause 20', 'a', 'a'])
})
