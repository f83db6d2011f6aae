/**
 * An etcd with authentication by JWT. Such a token becomes invalid with every change of users or roles and after its
 * time, and every client has to renew it.
 */
import {generateKeyPairSync} from 'node:crypto'
import {mkdtemp, rm, writeFile} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {afterAll, beforeAll, expect} from 'vitest'
import {EtcdReader} from '../../src/meta/etcd-reader/etcd-reader.js'
import {EtcdStore} from '../../src/meta/etcd-store.js'
import {EtcdMaintenance} from '../../src/meta/etcd-store-maintenance.js'
import {startEtcd, type TestEtcd} from '../harness/etcd.js'
import {until} from '../harness/until.js'
import {describe, test} from '../harness/with-etcd.js'
import {env} from './stores.js'

const tokenSeconds = 2
let directory: string
let etcd: TestEtcd

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'jwt-'))
  const {publicKey, privateKey} = generateKeyPairSync('rsa', {
    modulusLength: 2_048,
    publicKeyEncoding: {type: 'spki', format: 'pem'},
    privateKeyEncoding: {type: 'pkcs1', format: 'pem'},
  })
  const [publicFile, privateFile] = [join(directory, 'public.pem'), join(directory, 'private.pem')]
  await Promise.all([writeFile(publicFile, publicKey), writeFile(privateFile, privateKey)])
  const token = `jwt,pub-key=${publicFile},priv-key=${privateFile},sign-method=RS256,ttl=${tokenSeconds}s`
  etcd = await startEtcd({args: ['--auth-token', token]})
  await etcd.ctl('user', 'add', 'root:secret')
  await etcd.ctl('user', 'grant-role', 'root', 'root')
  await etcd.ctl('user', 'add', 'guest:guest')
  await etcd.ctl('auth', 'enable')
})
afterAll(async () => {
  await etcd?.stop()
  await rm(directory, {recursive: true, force: true})
})

const options = (user = 'root', password = 'secret') => ({endpoints: [etcd.endpoint], user, password})

interface Client {
  call(): Promise<unknown>
  close(): void
}

const clients: readonly [string, () => Client][] = [
  [
    'the store, when it reads and writes,',
    () => {
      const store = new EtcdStore(options(), env)
      const call = async () => {
        await store.transact({then: [{type: 'put', key: '/a', value: ''}]})
        return store.get('/a')
      }
      return {call, close: () => void store.close()}
    },
  ],
  [
    'the store, when it renews a lease,',
    () => {
      const store = new EtcdStore(options(), env)
      const lease = store.grantLease(60)
      return {call: async () => store.renewLease((await lease).id), close: () => void store.close()}
    },
  ],
  [
    'the reader',
    () => {
      const reader = new EtcdReader(options(), env)
      return {call: () => reader.read('/a', {}), close: () => reader.close()}
    },
  ],
  [
    'the maintenance client',
    () => {
      const maintenance = new EtcdMaintenance(options(), env)
      return {call: () => maintenance.defragment(etcd.endpoint), close: () => maintenance.close()}
    },
  ],
]

describe.each(clients)('%s gets a new token', (_, open) => {
  test('after a change of the users, and when the old one has expired', async () => {
    const client = open()
    try {
      await client.call()
      await etcd.ctl('--user', 'root:secret', 'role', 'add', `role-${process.hrtime.bigint()}`)
      await client.call()
      const expiresAt = performance.now() + (tokenSeconds + 1) * 1_000
      await until('the token has expired', () => performance.now() > expiresAt)
      await client.call()
    } finally {
      client.close()
    }
  })
})

test('a call ends at its own timeout while the login gets no answer', async () => {
  const store = new EtcdStore(options(), env)
  etcd.pause()
  try {
    // The login's own failure would name its five seconds.
    await expect(store.get('/a', {timeoutMs: 200})).rejects.toMatchObject({
      detail: `${etcd.endpoint}: no answer in time`,
    })
  } finally {
    etcd.resume()
    await store.close()
  }
})

describe('a refusal because of the user is not reported as an etcd that cannot be reached:', () => {
  const denied = {errorName: 'META_REFUSED', exitCode: 5, hint: expect.not.stringContaining('running')}

  test('keys without permission', async () => {
    const store = new EtcdStore(options('guest', 'guest'), env)
    await expect(store.get('/a')).rejects.toMatchObject(denied)
    await store.close()
  })

  test('maintenance by a user who is not root', async () => {
    const maintenance = new EtcdMaintenance(options('guest', 'guest'), env)
    await expect(maintenance.defragment(etcd.endpoint)).rejects.toMatchObject(denied)
    maintenance.close()
  })

  test('a snapshot for a user who is not root', async () => {
    const reader = new EtcdReader(options('guest', 'guest'), env)
    await expect(reader.snapshot(new AbortController().signal).next()).rejects.toMatchObject(denied)
    reader.close()
  })
})
