/** Real engine processes. `test/contract/engine-fuzz.test.ts` compares their answers with those of the model engine. */
import {mkdir, mkdtemp, rm, writeFile} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {afterEach, beforeEach, expect, test, vi} from 'vitest'
import type {ReplicaEngine, VectorSearch} from '../../src/engine/engine.js'
import {SearchNotes} from '../../src/engine/search-notes.js'
import {RemoteEngines} from '../../src/engine-process/remote-engines.js'
import {type Clock, systemClock} from '../../src/env/clock.js'
import {type LogFields, silentLog} from '../../src/env/log.js'
import {documentOf, spaceOf, vectorField} from '../engine/spaces.js'
import {until} from '../harness/until.js'

const space = spaceOf([vectorField(4)])
const nothing = {fields: [], vectors: []}
const lost = {errorName: 'CALL_RPCCLIENT_FAILED', outcome: 'unknown'}

let root = ''
let engines: RemoteEngines
let losses: (LogFields | undefined)[]
/** While it is set, every timer takes a millisecond. */
let isTimeFast = false

beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'remote-engines-'))
  ;[losses, isTimeFast] = [[], false]
  const clock: Clock = {...systemClock, after: (ms, callback) => systemClock.after(isTimeFast ? 1 : ms, callback)}
  engines = new RemoteEngines({clock, log: {...silentLog, error: (_, fields) => losses.push(fields)}})
})

afterEach(async () => {
  await engines.stop()
  await rm(root, {recursive: true, force: true})
})

async function filled(name: string, count: number): Promise<ReplicaEngine> {
  const engine = await engines.open(join(root, name), space)
  const feature = (docid: number) => Float32Array.of(docid, 0, 0, 0)
  await engine.upsert(Array.from({length: count}, (_, docid) => documentOf(space, docid, {feature: feature(docid)})))
  return engine
}

function searchOf(queries: number, more: Partial<VectorSearch> = {}): VectorSearch {
  const vectors = Array.from({length: queries}, () => Float32Array.of(1, 0, 0, 0))
  return {
    field: 'feature',
    queries: vectors,
    topK: 1,
    filter: null,
    exact: false,
    params: {},
    projection: nothing,
    ...more,
  }
}

function signal(name: NodeJS.Signals): number {
  const [pid] = engines.pids
  if (pid === undefined) throw new Error('no engine process runs')
  process.kill(pid, name)
  return pid
}

test('the status is stale after a change, and has that change after a refresh', async () => {
  const engine = await filled('a', 3)
  expect([engine.isStatusStale, engine.status().documents]).toEqual([true, 0])
  await engine.refreshStatus?.()
  expect([engine.isStatusStale, engine.status().documents]).toEqual([false, 3])
})

test('writes and look-ups take effect in the order of the calls', async () => {
  const engine = await filled('a', 0)
  const document = documentOf(space, 7, {}, 'x')
  const calls = [engine.docids(['x']), engine.upsert([document]), engine.docids(['x']), engine.delete(['x'])]
  expect(await Promise.all(calls)).toEqual([new Map(), undefined, new Map([['x', 7]]), 1])
})

test('a search tells how it found its hits', async () => {
  const notes = new SearchNotes()
  const [[hit] = []] = await (await filled('a', 3)).search(searchOf(1, {notes, exact: true}))
  expect([hit?.document.docid, hit?.score, notes.by]).toEqual([1, 0, 'scan'])
})

test('a search stops when its caller has gone', async () => {
  const engine = await filled('a', 100)
  const caller = {aborted: false}
  const search = engine.search(searchOf(100_000, {caller}))
  caller.aborted = true
  await expect(search).rejects.toMatchObject({errorName: 'CANCELED'})
})

test('a checkpoint opens with all documents', async () => {
  await (await filled('a', 3)).checkpoint(join(root, 'copy'))
  expect((await engines.open(join(root, 'copy'), space)).status().documents).toBe(3)
})

test('files that do not open are reported as damaged, and the process goes on', async () => {
  const engine = await filled('a', 1)
  await mkdir(join(root, 'damaged'))
  await writeFile(join(root, 'damaged', 'manifest.0'), 'nonsense')
  await expect(engines.open(join(root, 'damaged'), space)).rejects.toMatchObject({errorName: 'DATA_CORRUPT'})
  expect(await engine.scan(0, 1, 1, nothing)).toHaveLength(1)
})

test('after a crash, the engines that were at work move to a process of their own', async () => {
  const [busy, idle] = [await filled('busy', 1), await filled('idle', 1)]
  signal('SIGSTOP')
  const search = busy.search(searchOf(1))
  signal('SIGKILL')
  await expect(search).rejects.toMatchObject({...lost, detail: expect.stringContaining('SIGKILL')})
  await expect(idle.docids(['d0'])).rejects.toMatchObject(lost)
  expect(idle.failure).toMatchObject(lost)
  await Promise.all([busy.close(), idle.close()])
  expect(losses).toMatchObject([{cause: 'SIGKILL', busy: [join(root, 'busy')]}])
  expect(engines.crashes).toBe(1)

  for (const name of ['busy', 'idle']) await rm(join(root, name), {recursive: true})
  const [suspect, other] = [await filled('busy', 1), await filled('idle', 1)]
  const [, own = Number.NaN] = engines.pids
  process.kill(own, 'SIGKILL')
  await until('the second crash is noticed', () => suspect.failure != null)
  expect(await other.scan(0, 1, 1, nothing)).toHaveLength(1)
})

test('a process that cannot start says why', async () => {
  vi.stubEnv('NODE_OPTIONS', `--require ${join(root, 'missing.js')}`)
  const opened = engines.open(join(root, 'a'), space)
  vi.unstubAllEnvs()
  await expect(opened).rejects.toMatchObject({...lost, detail: expect.stringContaining('Cannot find module')})
})

test('a process that hangs is unresponsive at first, and then killed', async () => {
  const engine = await filled('a', 1)
  signal('SIGSTOP')
  isTimeFast = true
  const fetched = expect(engine.fetch(['d0'], nothing)).rejects.toThrow('killed after 60 s without an answer')
  await until('it is unresponsive', () => engine.isUnresponsive === true)
  await fetched
})

test('a process that goes on after a pause is responsive again', async () => {
  const engine = await filled('a', 1)
  signal('SIGSTOP')
  const found = engine.scan(0, 1, 1, nothing)
  await until('it is unresponsive', () => engine.isUnresponsive === true)
  signal('SIGCONT')
  expect(await found).toHaveLength(1)
  expect(engine.isUnresponsive).toBe(false)
})

test('the signals that stop a server leave its engines alone', async () => {
  const engine = await filled('a', 1)
  for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) signal(name)
  expect(await engine.scan(0, 1, 1, nothing)).toHaveLength(1)
  expect(losses).toEqual([])
})

test('a process ends after its last engine, which is no crash, and the next engine gets a new one', async () => {
  const engine = await filled('a', 2)
  const [first] = engines.pids
  const closed = engine.close()
  isTimeFast = true
  await closed
  await until('the process has ended', () => engines.pids.length === 0)
  isTimeFast = false
  expect((await engines.open(join(root, 'a'), space)).status().documents).toBe(2)
  expect(engines.pids).not.toContain(first)
  expect([engines.crashes, losses]).toEqual([0, []])
})
