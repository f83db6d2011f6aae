/** A write that may be repeated is still a write: if etcd has executed it and its response is lost, it is not reported as rejected. */
import {afterEach, beforeEach, expect} from 'vitest'
import {type CodedError, toCodedError} from '../../src/errors/coded-error.js'
import {EtcdMaintenance} from '../../src/meta/etcd-store-maintenance.js'
import type {CallOptions} from '../../src/meta/store.js'
import {etcdClient} from '../harness/etcd-client.js'
import {until} from '../harness/until.js'
import {test} from '../harness/with-etcd.js'
import {type ProxiedEtcd, startProxiedEtcd} from './proxied-etcd.js'
import {env, openStore} from './stores.js'

const root = {user: 'root', password: 'secret', onlyIfAsked: true}
const patient = {timeoutMs: 60_000}
let under: ProxiedEtcd
let through: EtcdMaintenance
let direct: EtcdMaintenance

beforeEach(async () => {
  under = await startProxiedEtcd()
  through = new EtcdMaintenance({endpoints: [under.proxy.endpoint], ...root}, env)
  direct = new EtcdMaintenance({endpoints: [under.etcd.endpoint], ...root}, env)
})
afterEach(async () => {
  through?.close()
  direct?.close()
  await under?.stop()
})

interface Write {
  send(options: CallOptions): Promise<void>
  isDone(): Promise<boolean>
}

const requireLogin = () => direct.requireLogin(new Map([['root', 'secret']]), patient)

async function logsIn(password: string): Promise<boolean> {
  const store = openStore(under.etcd.endpoint, {user: 'root', password})
  return store
    .get('/a', patient)
    .then(
      () => true,
      () => false,
    )
    .finally(() => store.close())
}

const writes = {
  async dropLogin() {
    await requireLogin()
    return {send: (options) => through.dropLogin(options), isDone: async () => !(await direct.asksForLogin())}
  },
  async setPassword() {
    await requireLogin()
    return {send: (options) => through.setPassword('root', 'other', options), isDone: () => logsIn('other')}
  },
  async updateMember() {
    const [{id = ''} = {}] = await direct.members()
    const url = 'http://127.0.0.1:1'
    const isDone = async () => (await direct.members())[0]?.peerUrls[0] === url
    return {send: (options) => through.updateMember(id, [url], options), isDone}
  },
  async disarm() {
    const client = etcdClient(under.etcd.endpoint)
    await client.maintenance.alarm({action: 'Activate', memberID: '0', alarm: 'Nospace'})
    client.close()
    const isDone = async () => (await direct.alarms()).length === 0
    return {send: (options) => through.disarm({member: '0', alarm: 'NOSPACE'}, options), isDone}
  },
  async revokeLease() {
    const {id} = await under.through.grantLease(600)
    const isDone = async () => (await under.store.leaseTimeToLive(id)) === null
    return {send: (options) => under.through.revokeLease(id, options), isDone}
  },
} satisfies Record<string, () => Promise<Write>>

/** Resolves when etcd has executed the write, whose response is held back. */
async function executed(name: keyof typeof writes, options: CallOptions) {
  const {send, isDone} = await writes[name]()
  await through.currentMembers(patient)
  under.proxy.holdResponses()
  const failure: Promise<CodedError | null> = send(options).then(() => null, toCodedError)
  await until('etcd has executed the write', isDone)
  return {failure}
}

test.for(Object.keys(writes) as (keyof typeof writes)[])('an interrupted %s has an unknown outcome', async (name) => {
  const interrupt = new AbortController()
  const {failure} = await executed(name, {...patient, signal: interrupt.signal})
  interrupt.abort()
  expect(await failure).toMatchObject({errorName: 'CANCELED', outcome: 'unknown'})
})

test('the outcome stays unknown if later attempts get no connection', async () => {
  const {failure} = await executed('dropLogin', {timeoutMs: 4_000})
  await under.proxy.stop()
  expect(await failure).toMatchObject({errorName: 'META_UNREACHABLE', outcome: 'unknown'})
})

test('the outcome stays unknown if a later attempt is refused', async () => {
  const {failure} = await executed('dropLogin', patient)
  under.proxy.cut()
  await direct.requireLogin(new Map([['root', 'other']]), patient)
  under.proxy.resume()
  expect(await failure).toMatchObject({errorName: 'META_REFUSED', outcome: 'unknown', exitCode: 5})
})

test('the write succeeds if a later attempt is answered', async () => {
  const {failure} = await executed('dropLogin', patient)
  under.proxy.cut()
  under.proxy.resume()
  expect(await failure).toBeNull()
})

test('the write is rejected if no attempt had a connection', async () => {
  await under.proxy.stop()
  await expect(through.dropLogin({timeoutMs: 500})).rejects.toMatchObject({outcome: 'rejected'})
})
