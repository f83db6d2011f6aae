import {afterAll, afterEach, beforeAll, beforeEach, expect, vi} from 'vitest'
import type {LogFields} from '../../src/env/log.js'
import type {EtcdStore} from '../../src/meta/etcd-store.js'
import {LeaseKeeper, type LeaseKeeperOptions, type LeaseState} from '../../src/meta/lease-keeper.js'
import type {KeyValue} from '../../src/meta/store.js'
import type {TestEtcd} from '../harness/etcd.js'
import type {TcpProxy} from '../harness/tcp-proxy.js'
import {until} from '../harness/until.js'
import {describe, test} from '../harness/with-etcd.js'
import {type ProxiedEtcd, startProxiedEtcd} from './proxied-etcd.js'
import {env} from './stores.js'

let proxied: ProxiedEtcd
let etcd: TestEtcd
let proxy: TcpProxy
/** The store that the lease keepers use. */
let through: EtcdStore
/** The store with which the tests check the result. */
let store: EtcdStore
let key = ''
let cases = 0
const keepers: LeaseKeeper[] = []

beforeAll(async () => {
  proxied = await startProxiedEtcd()
  ;({etcd, proxy, through, store} = proxied)
})
afterAll(() => proxied.stop())
beforeEach(() => {
  key = `/w/server/${++cases}`
})
afterEach(async () => {
  proxy.resume()
  await Promise.all(keepers.splice(0).map((keeper) => keeper.stop()))
})

/** A busy machine may stop this process for more than a second, and a lease is not renewed meanwhile. */
function keep(options: Partial<LeaseKeeperOptions> = {}): {keeper: LeaseKeeper; states: LeaseState[]} {
  const states: LeaseState[] = []
  const info = (event: string, fields?: LogFields) => {
    if (event === 'meta.lease.state') states.push(fields?.state as LeaseState)
    env.log.info(event, fields)
  }
  const keeper = new LeaseKeeper(
    through,
    {...env, log: {...env.log, info}},
    {key, value: 'here', ttlSeconds: 3, ...options},
  )
  keepers.push(keeper)
  return {keeper, states}
}

const text = (kv: KeyValue | null) => (kv === null ? null : new TextDecoder().decode(kv.value))
const value = async () => text(await store.get(key))
const put = (text: string) => store.transact({then: [{type: 'put', key, value: text}]})
const remove = () => store.transact({then: [{type: 'delete', key}]})

describe('a lease keeper', () => {
  test('writes the key under a lease, and renews the lease', async () => {
    const {keeper, states} = keep()
    await keeper.start()
    expect(await value()).toBe('here')
    const {lease} = (await store.get(key)) ?? {}
    const enough = performance.now() + 7_500
    await until('two and a half times to live have passed', () => performance.now() > enough)
    expect(await store.get(key)).toMatchObject({lease, version: 1})
    expect(states).toEqual(['registered'])
  })

  test('starts although its first lease has ended before the key is written', async () => {
    vi.spyOn(through, 'grantLease').mockImplementationOnce(async (ttlSeconds) => {
      const lease = await store.grantLease(ttlSeconds)
      await store.revokeLease(lease.id)
      return lease
    })
    await keep().keeper.start()
    expect(await value()).toBe('here')
  })

  test('deletes the key at once when it stops', async () => {
    const {keeper} = keep({ttlSeconds: 60})
    await keeper.start()
    await keeper.stop()
    expect(await store.get(key)).toBeNull()
    expect(keeper.state).toBe('lost')
    await keeper.stop()
  })

  test('replaces the value under the same lease on an update', async () => {
    const {keeper} = keep()
    await keeper.start()
    const {lease} = (await store.get(key)) ?? {}
    await keeper.update('moved')
    expect(await value()).toBe('moved')
    expect(await store.get(key)).toMatchObject({lease, version: 2})
  })

  test('writes the key again when another client deletes it', async () => {
    const {keeper} = keep()
    await keeper.start()
    await remove()
    await until('the key is back', async () => (await value()) === 'here')
    expect(keeper.state).toBe('registered')
  })

  test('replaces its lease when another client revokes it', async () => {
    const {keeper, states} = keep()
    await keeper.start()
    const held = await store.get(key)
    if (held?.lease == null) throw new Error('the key has a lease')
    await store.revokeLease(held.lease)
    await until('the key is back', async () => (await value()) === 'here')
    await until('the keeper is registered', () => keeper.state === 'registered')
    expect(states).toEqual(['registered', 'lost', 'registered'])
  })

  test('is first suspect and then lost while the store is unreachable, and registers the newest value afterwards', async () => {
    const {keeper, states} = keep({ttlSeconds: 6})
    await keeper.start()
    proxy.cut()
    await until('the lease counts as lost', () => keeper.state === 'lost')
    await keeper.update('newer')
    await until('etcd has dropped the key', async () => (await value()) === null)
    proxy.resume()
    await until('the key is back', async () => (await value()) === 'newer')
    await until('the keeper is registered', () => keeper.state === 'registered')
    expect(states).toEqual(['registered', 'suspect', 'lost', 'registered'])
  })

  test('goes on with its lease after a long restart of etcd, which would grant no other if it were full', async () => {
    const {keeper, states} = keep({ttlSeconds: 6})
    await keeper.start()
    const {lease} = (await store.get(key)) ?? {}
    await etcd.kill()
    await until('the lease counts as lost', () => keeper.state === 'lost')
    await etcd.restart()
    await until('the keeper is registered', () => keeper.state === 'registered')
    expect(await store.get(key)).toMatchObject({lease, version: 1})
    expect(states).toEqual(['registered', 'suspect', 'lost', 'registered'])
  })

  test('is lost within the lease’s time to live when the store falls silent', async () => {
    const {keeper, states} = keep({ttlSeconds: 6})
    await keeper.start()
    proxy.holdAll()
    await until('etcd has ended the lease', async () => (await value()) === null)
    expect(keeper.state).toBe('lost')
    expect(states).toEqual(['registered', 'suspect', 'lost'])
    proxy.cut()
    proxy.resume()
    await until('the keeper is registered again', () => keeper.state === 'registered')
  })

  test('waits at its start until the store is reachable', async () => {
    proxy.cut()
    const {keeper} = keep()
    const started = keeper.start()
    expect(await Promise.race([started, store.get(key).then(() => 'waiting')])).toBe('waiting')
    proxy.resume()
    await started
    expect(await value()).toBe('here')
  })

  test('ends its start when it is aborted', async () => {
    proxy.cut()
    const {keeper} = keep()
    const abort = new AbortController()
    const started = keeper.start(abort.signal)
    abort.abort()
    await expect(started).rejects.toThrow()
  })

  test('registers the key again after etcd was killed and restarted', async () => {
    const {keeper} = keep()
    await keeper.start()
    await etcd.kill()
    await etcd.restart()
    await until('the keeper is registered', async () => keeper.state === 'registered' && (await value()) === 'here')
  })
})

describe('a key that another client holds', () => {
  const mayTake = () => false

  test('is not overwritten: the start fails and names the holder', async () => {
    await put('another')
    const {keeper} = keep({mayTake})
    const refused = keeper.start()
    await expect(refused).rejects.toMatchObject({errorName: 'GUARD_FAILED', facts: {held: {key}}})
    expect(await value()).toBe('another')
  })

  test('is overwritten if the caller allows it', async () => {
    await put('here')
    const {keeper} = keep({mayTake: (held) => text(held) === 'here'})
    await keeper.start()
    expect((await store.get(key))?.lease).not.toBeNull()
  })

  test('is overwritten if the caller gives no rule', async () => {
    await put('another')
    await keep().keeper.start()
    expect(await value()).toBe('here')
  })

  test('is not taken back while it is held, only once it is free again', async () => {
    const {keeper} = keep({mayTake})
    await keeper.start()
    await put('another')
    await until('the keeper has noticed that it lost the key', () => keeper.state === 'lost')
    expect(await value()).toBe('another')
    await remove()
    await until('the keeper is registered again', async () => (await value()) === 'here')
  })

  test('is refused to the second of two keepers', async () => {
    await keep({mayTake}).keeper.start()
    await expect(keep({mayTake, value: 'second'}).keeper.start()).rejects.toMatchObject({errorName: 'GUARD_FAILED'})
    expect(await value()).toBe('here')
  })
})
