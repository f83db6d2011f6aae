/** Short searches that overlap: they reach a worker through its mailbox, and the calling thread helps. */
import {threadId} from 'node:worker_threads'
import {expect, test, vi} from 'vitest'
import {until} from '../../harness/until.js'
import {trialRuntime} from './trial-runtime.js'
import {addUp, goWrong, newGate, whereAmI, workUntilOpen} from './trial-tasks.js'

const [short, long] = [{expectedMicros: 100}, {expectedMicros: 60_000_000}]
const input = {kept: {n: 1}, words: Uint32Array.of(2, 3)}

async function started() {
  const {runtime, clock} = trialRuntime()
  const {threadId: worker} = await runtime.search(whereAmI, null, long)
  const {soon} = clock
  /** Makes the search of `begin` overlap with another, and gives the worker a head start. */
  const onWorker = async <T>(begin: () => Promise<T> | T): Promise<T> => {
    clock.soon = (callback) => void setTimeout(callback, 20)
    try {
      await runtime.search(addUp, input, short)
      return await begin()
    } finally {
      clock.soon = soon
    }
  }
  return {runtime, worker, onWorker}
}

test('the worker and the calling thread share them, and each gets its own answer', async () => {
  const {runtime, worker} = await started()
  const byThread = new Map<number, number>()
  let next = 0
  const client = async () => {
    // A worker that misses its wake-up would leave all the rest to the calling thread.
    while ((byThread.get(worker) ?? 0) < 3_000 || !byThread.has(threadId)) {
      const n = next++
      const words = new Uint32Array(n % 50).fill(2)
      const output = await runtime.search(addUp, {kept: n % 7 === 0 ? {n} : input.kept, words, pauses: n % 3}, short)
      expect(output.sum).toBe((n % 7 === 0 ? n : 1) + 2 * words.length)
      byThread.set(output.threadId, (byThread.get(output.threadId) ?? 0) + 1)
      if (n % 5 === 0) await new Promise(setImmediate)
    }
  }
  await Promise.all(Array.from({length: 12}, client))
  // On two cores, a second worker would take the core of the calling thread.
  expect([...byThread.keys()].sort()).toEqual([threadId, worker].sort())
})

test('the calling thread runs most of those that a stuck worker has not begun', async () => {
  const {runtime, worker} = await started()
  const {cells, begun, open} = newGate()
  const stuck = runtime.search(workUntilOpen, {cells, isDeaf: true}, long)
  await until('the worker is stuck', () => begun() === 1)
  const threads: number[] = []
  const searches = Array.from({length: 20}, async () =>
    threads.push((await runtime.search(addUp, input, short)).threadId),
  )
  await until('the calling thread has helped', () => threads.length >= 18)
  open()
  await Promise.all([stuck, ...searches])
  expect(new Set(threads)).toEqual(new Set([threadId, worker]))
})

test('the calling thread does not run a burst at once, also if that overflows the mailbox', async () => {
  const {runtime} = await started()
  const run = vi.fn(addUp.run)
  const searches = Array.from({length: 200}, () => runtime.search({...addUp, run}, input, short))
  expect(run.mock.calls.length).toBeLessThan(10)
  expect((await Promise.all(searches)).map(({sum}) => sum)).toEqual(new Array(200).fill(6))
})

test.each([
  ['a pause in one search makes none wait', [200, 0, 0, 0], [true, true, true, true]],
  ['a slow disk holds the calling thread twice', [200, 200, 200, 200], [true, true, false, false]],
  ['a very slow disk does the same', [5_000, 5_000, 5_000], [true, true, false]],
])('while the first worker starts, %s', async (_, durations, areHere) => {
  const {runtime, clock} = trialRuntime()
  let nowMs = clock.nowMs()
  clock.nowMs = () => nowMs
  const searches = durations.map(async (ms) => {
    const run: typeof addUp.run = (...parts) => {
      nowMs += ms
      return addUp.run(...parts)
    }
    return (await runtime.search({...addUp, run}, input, short)).threadId === threadId
  })
  expect(await Promise.all(searches)).toEqual(areHere)
})

test('an input that is too large for a slot goes as a message', async () => {
  const {runtime, onWorker} = await started()
  const words = new Uint32Array(100_000).fill(1)
  const output = await onWorker(() => runtime.search(addUp, {...input, words}, short))
  expect(output.sum).toBe(100_001)
})

test('an output that is too large for a slot and an error come back as messages', async () => {
  const {runtime, worker, onWorker} = await started()
  await until('the worker has answered', async () => {
    const output = await onWorker(() => runtime.search(addUp, {...input, padding: 40_000}, short))
    expect(output.padding).toHaveLength(40_000)
    return output.threadId === worker
  })
  const failing = onWorker(() => runtime.search(addUp, {...input, padding: -1}, short))
  await expect(failing).rejects.toMatchObject({errorName: 'PARAM_ERROR'})
})

test('one that goes on ends when its caller has gone', async () => {
  const {runtime, onWorker} = await started()
  const caller = {aborted: false}
  const endless = onWorker(() => {
    setTimeout(() => Object.assign(caller, {aborted: true}), 50)
    return runtime.search(addUp, {...input, pauses: Infinity}, {caller, ...short})
  })
  await expect(endless).rejects.toMatchObject({errorName: 'CANCELED'})
})

test('they go on after the death of the worker, whose successor gets the kept values anew', async () => {
  const {runtime, worker, onWorker} = await started()
  await onWorker(() => runtime.search(addUp, input, short))
  await expect(runtime.search(goWrong, 'exit', long)).rejects.toMatchObject({errorName: 'SERVICE_UNAVAILABLE'})
  await until('another worker answers', async () => {
    const output = await onWorker(() => runtime.search(addUp, input, short))
    expect(output.sum).toBe(6)
    return ![threadId, worker].includes(output.threadId)
  })
})
