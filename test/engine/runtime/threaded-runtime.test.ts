import {getPriority} from 'node:os'
import {threadId} from 'node:worker_threads'
import {expect, test, vi} from 'vitest'
import {threadShare} from '../../../src/env/tasks/thread-share.js'
import {BrokenInvariant} from '../../../src/errors/assert.js'
import {until} from '../../harness/until.js'
import {trialRuntime} from './trial-runtime.js'
import {countSleeps, fillRegion, goWrong, markScratch, newGate, whereAmI, workUntilOpen} from './trial-tasks.js'

const [tiny, short, long] = [{expectedMicros: 10}, {expectedMicros: 4_000}, {expectedMicros: 60_000_000}]

test('tiny tasks start no thread, and a tiny search is answered at once', async () => {
  const {runtime, events} = trialRuntime()
  expect(runtime.search(whereAmI, null, tiny)).toMatchObject({threadId})
  expect(await runtime.build(whereAmI, null, tiny)).toMatchObject({threadId})
  expect(events).toEqual([])
})

test('a worker writes into regions from before and after its start', async () => {
  const {runtime} = trialRuntime()
  for (const bytes of [1_000, 16 * 1024 * 1024]) {
    const region = runtime.allocate(bytes)
    await runtime.search(fillRegion, {region, byte: 9}, long)
    const seen = new Uint8Array(runtime.here.attach(region).buffer, region.address - 1, bytes + 2)
    expect([seen[0], seen[1], seen[bytes], seen[bytes + 1]]).toEqual([0, 9, 9, 0])
  }
})

test('long searches use all cores, and a short one does not wait for them', async () => {
  const {runtime} = trialRuntime()
  const {cells, begun, open} = newGate()
  const searches = [1, 2, 3].map(() => runtime.search(workUntilOpen, {cells}, long))
  await until('two searches run', () => begun() === 2)
  expect((await runtime.search(whereAmI, null, short)).threadId).not.toBe(threadId)
  expect(begun()).toBe(2)
  open()
  expect(new Set(await Promise.all(searches)).size).toBe(2)
})

test('urgent and short builds do not wait for long ones, which have a lower priority', async () => {
  const {runtime} = trialRuntime({cores: 1})
  const {cells, open} = newGate()
  const builds = [1, 2].map(() => runtime.build(workUntilOpen, {cells}, long))
  const urgent = await runtime.build(whereAmI, null, {isUrgent: true, ...long})
  const other = await runtime.build(whereAmI, null, {expectedMicros: 100_000})
  open()
  await Promise.all(builds)
  const lowered = process.platform === 'linux' ? Math.min(19, getPriority() + 10) : getPriority()
  expect([urgent.priority, other.priority]).toEqual([getPriority(), lowered])
})

test('a build ends when its caller has gone, whether it runs or waits', async () => {
  const {runtime} = trialRuntime({cores: 1})
  const {cells, begun} = newGate()
  const [first, second] = [new AbortController(), new AbortController()]
  const [running, waiting] = [first, second].map(({signal}) =>
    runtime.build(workUntilOpen, {cells}, {caller: signal, ...long}),
  )
  await until('a build runs', () => begun() === 1)
  second.abort()
  await expect(waiting).rejects.toMatchObject({errorName: 'CANCELED'})
  first.abort()
  await expect(running).rejects.toMatchObject({errorName: 'CANCELED'})
  expect(begun()).toBe(1)
})

test('errors come back as they were thrown, and the worker goes on', async () => {
  const {runtime} = trialRuntime({cores: 1})
  const failure = async (how: Parameters<typeof goWrong.run>[0]) => runtime.search(goWrong, how, long)
  await expect(failure('coded')).rejects.toMatchObject({errorName: 'DATA_CORRUPT', facts: {block: 3}})
  await expect(failure('errno')).rejects.toMatchObject({code: 'ENOENT'})
  await expect(failure('assert')).rejects.toBeInstanceOf(BrokenInvariant)
  await expect(failure('trap')).rejects.toMatchObject({name: 'RuntimeError', message: 'unreachable'})
  await expect(failure('unclonable')).rejects.toThrow('could not be cloned')
  await expect(failure((() => {}) as never)).rejects.toThrow('could not be cloned')
  await runtime.search(whereAmI, null, long)
  expect(runtime.crashes).toBe(0)
})

test('a worker that dies fails its task, and its successor finds an empty scratch area', async () => {
  const {runtime, events} = trialRuntime({cores: 1})
  expect([await runtime.search(markScratch, null, long), await runtime.search(markScratch, null, long)]).toEqual([0, 7])
  const [dying, next] = [runtime.search(goWrong, 'exit', long), runtime.search(markScratch, null, long)]
  await expect(dying).rejects.toMatchObject({errorName: 'SERVICE_UNAVAILABLE', retryable: true})
  expect(await next).toBe(0)
  expect(runtime.crashes).toBe(1)
  expect(events).toContain('engine.process.lost')
})

test('an idle worker ends, which is no crash, and the next task gets a new one', async () => {
  const {runtime} = trialRuntime({cores: 1, speed: 10_000})
  const first = await runtime.search(whereAmI, null, long)
  const isAnother = async () => (await runtime.search(whereAmI, null, long)).threadId !== first.threadId
  await until('another worker answers', isAnother, 30_000, 50)
  expect(runtime.crashes).toBe(0)
})

test('a stop ends a task that never pauses', async () => {
  const {runtime} = trialRuntime({cores: 1})
  const {cells, begun} = newGate()
  const failed = expect(runtime.build(workUntilOpen, {cells, isDeaf: true}, long)).rejects.toThrow('the server stops')
  await until('the build runs', () => begun() === 1)
  await runtime.stop()
  await failed
  await expect(runtime.build(whereAmI, null, long)).rejects.toMatchObject({errorName: 'CANCELED'})
})

test('while small requests come, short builds leave a core free', async () => {
  const {runtime, clock} = trialRuntime()
  const {cells, begun, open} = newGate()
  threadShare(clock).noteSmallRequest()
  const builds = [1, 2].map(() => runtime.build(workUntilOpen, {cells}, {expectedMicros: 100_000}))
  await until('a build runs', () => begun() > 0)
  open()
  // The second has waited for the thread of the first.
  expect(new Set(await Promise.all(builds)).size).toBe(1)
})

test.runIf(process.platform === 'linux').each([true, false])(
  'a build sleeps at its pauses if small requests come: %s',
  async (areComing) => {
    const {runtime, clock} = trialRuntime()
    vi.spyOn(threadShare(clock), 'hasSmallRequests', 'get').mockReturnValue(areComing)
    expect((await runtime.build(countSleeps, {pauses: 200}, long)) >= 100).toBe(areComing)
  },
)
