import {mkdtemp, rm} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {afterAll, afterEach, beforeAll, expect, onTestFinished, vi} from 'vitest'
import {CodedError} from '../../src/errors/coded-error.js'
import type {TestEtcd} from '../harness/etcd.js'
import {until} from '../harness/until.js'
import {test} from '../harness/with-etcd.js'
import {MasterHarness, type RunningMaster, spaceBody, startEtcd} from './cluster-harness.js'

let etcd: TestEtcd
let harness: MasterHarness
beforeAll(async () => {
  etcd = await startEtcd()
})
afterAll(() => etcd.stop())
afterEach(() => harness.stop())

const duties = ['replica_changes', 'partition_changes']
const call = {signal: new AbortController().signal, remainingMs: () => 60_000}

async function untilHeldBy(name: string | null): Promise<void> {
  const holderOf = async (duty: string) => {
    const held = await harness.master.store.get(harness.keys.duty(duty))
    return held && new TextDecoder().decode(held.value)
  }
  const isHeld = async () => (await Promise.all(duties.map(holderOf))).every((holder) => holder === name)
  await until(`the duties are with ${name ?? 'no master'}`, isHeld, 30_000)
}

/** The first master holds the duties, and pings only when the test says so. */
async function start(servers: number): Promise<RunningMaster> {
  harness = await MasterHarness.start(etcd, servers)
  await harness.master.master.contact.rounds.stop()
  await untilHeldBy('m1')
  return harness.master
}

function isolate({rpc}: RunningMaster) {
  return vi.spyOn(rpc, 'call').mockRejectedValue(new CodedError('TIMEOUT', '', {retryable: true}))
}

/** Returns whether the master stands back after each of the pings. */
async function ping({master: {contact}}: RunningMaster, times: number): Promise<boolean[]> {
  const states: boolean[] = []
  while (states.length < times) states.push(await contact.round(call).then(() => contact.standsBack))
  return states
}

test('another master completes the change that an isolated master has begun', async () => {
  const first = await start(2)
  await harness.call('POST', '/dbs/d')
  await harness.call('POST', '/dbs/d/spaces', spaceBody('s'))
  const second = await harness.addMaster()
  isolate(first)
  const changed = second.call('PUT', '/dbs/d/spaces/s?timeout=60000', {partition_num: 3})
  expect(await ping(first, 3)).toEqual([false, false, true])
  await untilHeldBy('m2')
  expect(await changed).toMatchObject({code: 0, data: {partition_num: 3}})
})

test('an isolated master gives up its scheduled backup', async () => {
  const only = await start(1)
  const directory = await mkdtemp(join(tmpdir(), 'isolated-'))
  onTestFinished(() => rm(directory, {recursive: true, force: true}))
  await harness.call('POST', '/dbs/d')
  await harness.call('POST', '/dbs/d/spaces', spaceBody('s'))
  isolate(only)
  const schedule = {directory, every_seconds: 3_600, keep_seconds: 3_600, log_seconds: 0}
  expect(await harness.call('PUT', '/backup/dbs/d/schedule', schedule)).toMatchObject({code: 0})
  const progress = () => only.master.backups.tasks.progress('backup', {db: 'd', space: 's'}, call)
  await until('the backup waits', async () => (await progress()).waits_for !== undefined)
  await ping(only, 3)
  await until('the backup has failed', async () => (await progress()).status === 'failed')
  expect((await progress()).error).toContain('the master reaches no partition server')
})

test('an isolated master tells probes alone that it is cut off', async () => {
  const only = await start(1)
  const answers = () => Promise.all(['/?probe', '/'].map(async (path) => (await only.call('GET', path)).data.cut_off))
  expect(await answers()).toEqual([undefined, undefined])
  isolate(only)
  await ping(only, 6)
  expect(await answers()).toEqual([true, undefined])
})

test('an isolated master resumes the duties that nobody takes', async () => {
  const only = await start(1)
  isolate(only)
  await ping(only, 3)
  await untilHeldBy(null)
  expect(await ping(only, 3)).toEqual([true, true, false])
  await untilHeldBy('m1')
})

test('one answer ends the isolation', async () => {
  const only = await start(2)
  const calls = isolate(only)
  await ping(only, 3)
  calls.mockRestore()
  for (const {behaviour} of harness.servers.slice(1)) behaviour.ping = () => Promise.reject(new CodedError('TIMEOUT'))
  expect(await ping(only, 4)).toEqual([false, false, false, false])
})

test('a master without registered servers is not isolated', async () => {
  expect(await ping(await start(0), 3)).toEqual([false, false, false])
})
