/** The embedded server when it asks for a password, as seen by its own clients and by etcdctl. */
import {execFile} from 'node:child_process'
import {mkdtemp, rm} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {promisify} from 'node:util'
import {open} from 'lmdb'
import {afterAll, beforeAll, expect, test} from 'vitest'
import {databasesMax, openDatabases} from '../../src/meta/embedded/databases.js'
import {EmbeddedStore} from '../../src/meta/embedded/embedded-store.js'
import {EtcdReader} from '../../src/meta/etcd-reader/etcd-reader.js'
import type {EtcdStore} from '../../src/meta/etcd-store.js'
import {freePorts, startEtcd} from '../harness/etcd.js'
import {allowedMs} from '../harness/repeatable.js'
import {until} from '../harness/until.js'
import {test as testWithEtcd} from '../harness/with-etcd.js'
import {env} from './embedded-env.js'
import {openStore} from './stores.js'

const login = {user: 'root', passwords: ['the key', 'the next key'], isRequired: true}
const clients: EtcdStore[] = []
let directory: string
let port: number
let server: EmbeddedStore

async function start(isRequired = true): Promise<void> {
  server = new EmbeddedStore({directory, listen: {host: '127.0.0.1', port, login: {...login, isRequired}}}, env)
  await server.start()
}

function clientWith(password?: string): EtcdStore {
  const client = openStore(`127.0.0.1:${port}`, password === undefined ? {} : {user: 'root', password})
  clients.push(client)
  return client
}

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'embedded-login-'))
  port = (await freePorts(1))[0] ?? 0
  await start()
})
afterAll(async () => {
  for (const client of clients) await client.close()
  await server.stop()
  await rm(directory, {recursive: true, force: true})
})

test.each([
  ['no password', undefined, 'user name is empty'],
  ['a wrong password', 'the kez', 'authentication failed'],
])('a client with %s reads, writes and leases nothing', async (_, password, reason) => {
  const client = clientWith(password)
  const refusal = {errorName: 'META_REFUSED', detail: expect.stringContaining(reason)}
  await expect(client.get('a')).rejects.toMatchObject(refusal)
  await expect(client.transact({then: [{type: 'put', key: 'a', value: Buffer.from('b')}]})).rejects.toMatchObject(
    refusal,
  )
  await expect(client.grantLease(10)).rejects.toMatchObject(refusal)
  await expect(client.status()).rejects.toMatchObject(refusal)
  expect(await server.range('')).toMatchObject({kvs: []})
})

test.each(login.passwords)('a client with the password "%s" reads, writes, watches and leases', async (password) => {
  const client = clientWith(password)
  const end = new AbortController()
  const seen: string[] = []
  const watching = (async () => {
    for await (const message of client.watch('w/', {signal: end.signal})) {
      seen.push(
        ...(message.type === 'events'
          ? message.events.map((event) => `${event.type} ${event.type === 'put' ? event.kv.key : event.key}`)
          : ['snapshot']),
      )
    }
  })()
  await until('the watch has begun', () => seen.length === 1)
  const lease = await client.grantLease(10)
  await client.transact({then: [{type: 'put', key: 'w/a', value: Buffer.from('1'), lease: lease.id}]})
  expect(await client.renewLease(lease.id)).toBe(10)
  await client.revokeLease(lease.id)
  await until('the watch has seen all', () => seen.length === 3)
  expect(seen).toEqual(['snapshot', 'put w/a', 'delete w/a'])
  end.abort()
  await watching
})

test('clients log in again after the server has restarted', async () => {
  const client = clientWith('the key')
  const reader = new EtcdReader({endpoints: [`127.0.0.1:${port}`], user: 'root', password: 'the key'}, env)
  await client.transact({then: [{type: 'put', key: 'kept', value: Buffer.from('1')}]})
  expect(await reader.read('kept', {})).toMatchObject({kv: {key: 'kept'}})
  await server.stop()
  await start()
  expect(await client.get('kept')).toMatchObject({key: 'kept'})
  expect(await reader.read('kept', {})).toMatchObject({kv: {key: 'kept'}})
  reader.close()
})

test('clients that log in only if asked do so, and a store of an older version does not ask unless it has to', async () => {
  const spare = {user: 'root', password: 'the key', onlyIfAsked: true}
  const anonymous = clientWith()
  const reads = async () => {
    const store = openStore(`127.0.0.1:${port}`, spare)
    const reader = new EtcdReader({endpoints: [`127.0.0.1:${port}`], ...spare}, env)
    clients.push(store)
    try {
      const put = (key: string) => store.transact({then: [{type: 'put', key, value: Buffer.from('1')}]})
      // Calls at the same time are all refused at first.
      const read = () => reader.read('kept', {})
      const all = await Promise.all([put('x'), put('y'), store.count('x'), read(), read(), read()])
      return all.map((reply) => typeof reply === 'number' || 'kv' in reply || reply.succeeded)
    } finally {
      reader.close()
    }
  }
  await server.stop()
  await start(false)
  expect(await reads()).toEqual(Array(6).fill(true))
  await expect(anonymous.get('x')).rejects.toThrow('user name is empty')

  await server.stop()
  const files = open({path: directory, maxDbs: databasesMax})
  await openDatabases(files as never).facts.remove('asksForLogin')
  await files.close()
  await start(false)
  expect(await reads()).toEqual(Array(6).fill(true))
  expect(await anonymous.get('x')).toMatchObject({key: 'x'})

  await server.stop()
  await start()
  expect(await reads()).toEqual(Array(6).fill(true))
  await expect(anonymous.get('x')).rejects.toThrow('user name is empty')
})

testWithEtcd('clients that have logged in go on when an etcd without users replaces the embedded server', async () => {
  const etcd = await startEtcd()
  await etcd.kill()
  const listen = {host: '127.0.0.1', port: Number(etcd.endpoint.split(':')[1]), login}
  const embedded = new EmbeddedStore({directory: join(directory, 'replaced'), listen}, env)
  await embedded.start()
  const spare = {user: 'root', password: 'the key', onlyIfAsked: true}
  const [client, watcher] = [openStore(etcd.endpoint, spare), openStore(etcd.endpoint, spare)]
  const reader = new EtcdReader({endpoints: [etcd.endpoint], ...spare}, env)
  const end = new AbortController()
  const seen: string[] = []
  const watching = (async () => {
    for await (const message of watcher.watch('a', {signal: end.signal})) seen.push(message.type)
  })()
  try {
    const put = () => client.transact({then: [{type: 'put', key: 'a', value: Buffer.from('1')}]})
    await put()
    expect(await reader.read('a', {})).toMatchObject({kv: {key: 'a'}})
    await until('the watch has begun', () => seen.length > 0)
    await embedded.stop()
    await etcd.restart()
    const before = seen.length
    await put()
    expect(await client.grantLease(10)).toMatchObject({ttlSeconds: 10})
    expect(await reader.read('a', {})).toMatchObject({kv: {key: 'a'}})
    await until('the watch goes on', () => seen.length > before)
  } finally {
    end.abort()
    await watching
    reader.close()
    await Promise.all([client.close(), watcher.close()])
    await etcd.stop()
  }
})

testWithEtcd('etcdctl needs --user', async () => {
  const etcdctl = (...words: string[]) =>
    promisify(execFile)('etcdctl', ['--endpoints', `127.0.0.1:${port}`, ...words], {
      env: {...process.env, ETCDCTL_API: '3'},
      timeout: allowedMs(15_000),
    })
  expect((await etcdctl('--user', 'root:the key', 'put', 'c', '1')).stdout).toBe('OK\n')
  await expect(etcdctl('get', 'c')).rejects.toMatchObject({stderr: expect.stringContaining('user name is empty')})
  await expect(etcdctl('watch', 'c')).rejects.toMatchObject({stderr: expect.stringContaining('user name is empty')})
  await expect(etcdctl('--user', 'root:no', 'get', 'c')).rejects.toMatchObject({
    stderr: expect.stringContaining('authentication failed'),
  })
})
