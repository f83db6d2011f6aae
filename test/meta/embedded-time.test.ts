/** What the embedded store does as time passes: it ends leases, compacts the history, and outlasts a refused write. */
import {mkdtemp, rm} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {afterEach, beforeEach, expect, test} from 'vitest'
import {type EmbeddedOptions, EmbeddedStore} from '../../src/meta/embedded/embedded-store.js'
import {until} from '../harness/until.js'
import {ManualClock} from './embedded-clock.js'
import {env} from './embedded-env.js'

const hourMs = 3_600_000

let directory: string
let clock: ManualClock
let store: EmbeddedStore

const open = async (options: Partial<EmbeddedOptions> = {}) => {
  store = new EmbeddedStore({directory, ...options}, {...env, clock})
  await store.start()
}

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'embedded-time-'))
  clock = new ManualClock()
  await open()
})
afterEach(async () => {
  await store.stop()
  await rm(directory, {recursive: true, force: true})
})

const put = async (key: string, value = '') => (await store.transact({then: [{type: 'put', key, value}]})).revision

async function putLeased(key: string, ttlSeconds: number) {
  const lease = await store.grantLease(ttlSeconds)
  await store.transact({then: [{type: 'put', key, value: '', lease: lease.id}]})
  return lease.id
}

const exists = async (key: string) => (await store.get(key)) !== null
/** Waits for a new write, and thereby for everything that was queued before it. */
const afterQueued = () => put('/settled')

test('a lease ends when its time is over, and its keys are deleted', async () => {
  const lease = await putLeased('/server/1', 10)
  clock.advance(9_000)
  await afterQueued()
  expect(await exists('/server/1')).toBe(true)
  expect(await store.leaseTimeToLive(lease)).toBe(1)
  clock.advance(2_000)
  await afterQueued()
  expect(await exists('/server/1')).toBe(false)
  expect(await store.leaseTimeToLive(lease)).toBeNull()
  expect(await store.renewLease(lease)).toBe(0)
})

test('a renewed lease has its full time again', async () => {
  const lease = await putLeased('/server/1', 10)
  for (let renewal = 0; renewal < 5; renewal++) {
    clock.advance(9_000)
    expect(await store.renewLease(lease)).toBe(10)
  }
  await afterQueued()
  expect(await exists('/server/1')).toBe(true)
})

test('a key that was moved to another lease, or to none, survives the end of its first one', async () => {
  await putLeased('/a', 10)
  await putLeased('/b', 10)
  await putLeased('/a', 100)
  await put('/b')
  clock.advance(11_000)
  await afterQueued()
  expect([await exists('/a'), await exists('/b')]).toEqual([true, true])
})

test('leases have their full time again after a restart', async () => {
  const lease = await putLeased('/server/1', 10)
  clock.advance(9_000)
  await store.stop()
  await open()
  expect(await store.leaseTimeToLive(lease)).toBe(10)
  clock.advance(9_000)
  await afterQueued()
  expect(await exists('/server/1')).toBe(true)
  clock.advance(2_000)
  await afterQueued()
  expect(await exists('/server/1')).toBe(false)
})

test('time in which the process did not run does not count', async () => {
  const lease = await putLeased('/server/1', 10)
  clock.pause(60_000)
  await afterQueued()
  expect(await exists('/server/1')).toBe(true)
  expect(await store.leaseTimeToLive(lease)).toBeGreaterThanOrEqual(9)
  clock.advance(11_000)
  await afterQueued()
  expect(await exists('/server/1')).toBe(false)
})

test('history is kept for the retention time and then compacted', async () => {
  const old = await put('/a', 'old')
  await put('/a', 'new')
  clock.advance(0.9 * hourMs)
  expect((await store.range('/a', {revision: old})).kvs.length).toBe(1)
  clock.advance(0.3 * hourMs)
  await afterQueued()
  await expect(store.range('/a', {revision: old})).rejects.toMatchObject({errorName: 'META_COMPACTED'})
  expect(await exists('/a')).toBe(true)
})

test('an idle store is not compacted repeatedly', async () => {
  const revision = await put('/a')
  clock.advance(10 * hourMs)
  await afterQueued()
  expect((await store.range('/a', {revision})).kvs.length).toBe(1)
})

test('revisions beyond the maximum number are compacted, and removed from the disk', async () => {
  await store.stop()
  await open({revisionsMax: 100})
  const value = 'x'.repeat(10_000)
  let bytes = 0
  for (let round = 0; round < 4; round++) {
    for (let batch = 0; batch < 6; batch++) await Promise.all(Array.from({length: 50}, () => put('/a', value)))
    clock.advance(0.1 * hourMs)
    const {revision} = await store.status()
    await until('the history is compacted', async () => {
      const isCompacted = await store.range('/', {revision: revision - 101}).then(
        () => false,
        () => true,
      )
      return isCompacted
    })
    await store.compact(revision)
    if (round === 0) bytes = (await store.status()).dbBytes
  }
  expect((await store.status()).dbBytes).toBeLessThan(1.5 * bytes)
})

test('a transaction that deletes too long a key is refused before it writes, and the store goes on', async () => {
  const key = 'k'.repeat(5_000)
  const transaction = store.transact({
    then: [
      {type: 'put', key: '/a', value: ''},
      {type: 'delete', key},
    ],
  })
  await expect(transaction).rejects.toMatchObject({errorName: 'META_REFUSED'})
  await put('/b')
  expect([await exists('/a'), await exists('/b')]).toEqual([false, true])
})
