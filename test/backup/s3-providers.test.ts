/**
 * The hosts of providers, virtual-hosted style and redirects, over real sockets. No name is resolved: every connection
 * goes to the mock on loopback, which judges a request by its `Host` header and by the host and region in its signature.
 */
import {connect} from 'node:net'
import {Agent, getGlobalDispatcher, setGlobalDispatcher} from 'undici'
import {afterAll, beforeAll, beforeEach, expect, test} from 'vitest'
import {S3Store} from '../../src/backup/s3-store.js'
import {regionOf} from '../../src/backup/storage-address.js'
import type {S3Storage} from '../../src/entity/backup.js'
import {silentLog} from '../../src/env/log.js'
import {systemEnv} from '../../src/env/system-env.js'
import {type MockAnswer, S3Mock, s3Error} from './s3-mock.js'

const system = systemEnv(silentLog)
const env = {...system, clock: {...system.clock, sleep: () => Promise.resolve()}}
const content = new TextEncoder().encode('content')
const usual = getGlobalDispatcher()

let mock: S3Mock
let loopback: Agent
/** The host of each request. */
let hosts: string[]

beforeAll(async () => {
  mock = await S3Mock.start()
  const port = Number(new URL(`http://${mock.storage.endpoint}`).port)
  loopback = new Agent({
    connect: (_, done) => {
      const socket = connect(port, '127.0.0.1', () => done(null, socket))
    },
  })
  setGlobalDispatcher(loopback)
})
beforeEach(() => {
  mock.behave()
  mock.objects.clear()
  hosts = []
})
afterAll(async () => {
  setGlobalDispatcher(usual)
  await loopback.destroy()
  await mock.stop()
})

function storeAt(endpoint: string, more: Partial<S3Storage> = {}): S3Store {
  return new S3Store({...mock.storage, endpoint, region: regionOf(endpoint), prefix: 'p', ...more}, env)
}

/** The bucket is served at this domain alone. `elsewhere` answers the requests to other hosts. */
function serve(domain: string, region: string, elsewhere?: (path: string) => MockAnswer): void {
  mock.virtualHostedAt = domain
  mock.region = region
  mock.instead = (_, host) => {
    hosts.push(host)
    return host === `backups.${domain}` ? undefined : elsewhere?.(mock.requests.at(-1)?.split(' ')[1] ?? '')
  }
}

/** Makes every kind of call, with a listing of several pages. */
async function useFully(store: S3Store): Promise<void> {
  const keys = ['d/a b', 'd/ü+&', 'd/e/f']
  for (const key of keys) await store.write(key, content)
  expect([...mock.objects.keys()]).toEqual(keys.map((key) => `p/${key}`))
  expect(await store.keys('d/')).toEqual(keys.toSorted())
  expect(await store.names('d/')).toEqual(['a b', 'e', 'ü+&'])
  expect(Buffer.from((await store.read('d/ü+&')) ?? []).toString()).toBe('content')
  expect(await store.holds('d/a b', content)).toBe(true)
  await store.remove('d/a b')
  expect(await store.size('d/a b')).toBeNull()
}

test.each([
  ['Huawei OBS', 'obs.cn-north-4.myhuaweicloud.com', 'cn-north-4'],
  ['Volcengine TOS', 'tos-s3-cn-beijing.volces.com', 'cn-beijing'],
  ['Amazon', 's3.eu-west-1.amazonaws.com', 'eu-west-1'],
])('%s gets virtual-hosted requests that are signed for the region in its host', async (_, endpoint, region) => {
  serve(endpoint, region)
  await useFully(storeAt(endpoint))
})

test('another storage that takes no other style refuses until it is asked for', async () => {
  serve('store.test:9000', 'us-east-1')
  await expect(storeAt('store.test:9000').write('k', content)).rejects.toThrow('VirtualHostDomainRequired')
  await useFully(storeAt('store.test:9000', {isVirtualHosted: true}))
})

test.each<[string, string, string, (path: string) => MockAnswer]>([
  [
    'the region in a header',
    's3.eu-west-1.amazonaws.com',
    'eu-west-1',
    () => ({...s3Error(301, 'PermanentRedirect'), headers: {'x-amz-bucket-region': 'eu-west-1'}}),
  ],
  [
    'the region in an error',
    's3.eu-west-1.amazonaws.com',
    'eu-west-1',
    () => ({status: 400, body: '<Error><Code>AuthorizationHeaderMalformed</Code><Region>eu-west-1</Region></Error>'}),
  ],
  [
    'a location',
    's3-external-1.amazonaws.com',
    'us-east-1',
    (path) => ({status: 307, headers: {location: `http://backups.s3-external-1.amazonaws.com${path}`}}),
  ],
])('a store follows %s, once', async (_, domain, region, elsewhere) => {
  serve(domain, region, elsewhere)
  await useFully(storeAt('s3.amazonaws.com'))
  expect(hosts.filter((host) => host !== `backups.${domain}`)).toEqual(['backups.s3.us-east-1.amazonaws.com'])
})

test('a listing follows a redirect to another region of a provider', async () => {
  const domain = 'obs.cn-south-1.myhuaweicloud.com'
  serve(domain, 'cn-south-1', (path) => ({
    status: 301,
    headers: {location: `http://backups.${domain}${path}`, 'x-amz-bucket-region': 'cn-south-1'},
  }))
  mock.objects.set('p/d/k', content)
  expect(await storeAt('obs.cn-north-4.myhuaweicloud.com').keys('d/')).toEqual(['d/k'])
})

test('a location that names another region is signed for that one', async () => {
  const domain = 'obs.cn-south-1.myhuaweicloud.com'
  serve(domain, 'cn-south-1', (path) => ({status: 301, headers: {location: `http://backups.${domain}${path}`}}))
  await useFully(storeAt('obs.cn-north-4.myhuaweicloud.com'))
})

test.each<[string, () => string, number]>([
  ['to another domain', () => 'backups.other.test', 1],
  ['that never ends', () => `backups.n${hosts.length}.store.test`, 4],
])('a redirect %s is an error', async (_, target, count) => {
  serve('unused.test', 'us-east-1', (path) => ({
    ...s3Error(307, 'TemporaryRedirect'),
    headers: {location: `http://${target()}${path}`},
  }))
  await expect(storeAt('store.test', {isVirtualHosted: true}).write('k', content)).rejects.toThrow('TemporaryRedirect')
  expect([hosts.length, hosts.every((host) => host.endsWith('.store.test'))]).toEqual([count, true])
})
