/** Where requests go. `s3-providers.test.ts` sends them there. */
import {expect, test} from 'vitest'
import {redirected, s3Route} from '../../src/backup/s3-route.js'
import {S3Store} from '../../src/backup/s3-store.js'
import {regionOf} from '../../src/backup/storage-address.js'
import type {S3Storage} from '../../src/entity/backup.js'
import {silentLog} from '../../src/env/log.js'
import {systemEnv} from '../../src/env/system-env.js'
import {S3Mock} from './s3-mock.js'

const at = (endpoint: string, more: Partial<S3Storage> = {}): S3Storage => ({
  ...{kind: 's3', endpoint, isSecure: true, region: regionOf(endpoint), bucket: 'b', prefix: ''},
  ...{accessKey: 'a', secretKey: 's', ...more},
})
const amazon = at('s3.amazonaws.com')

test.each<[S3Storage, string, string]>([
  [{...amazon, region: 'ap-east-1'}, 'https://b.s3.ap-east-1.amazonaws.com', 'ap-east-1'],
  [{...amazon, region: 'cn-north-1'}, 'https://b.s3.cn-north-1.amazonaws.com.cn', 'cn-north-1'],
  [at('s3.eu-west-1.amazonaws.com', {bucket: 'a.b'}), 'https://s3.eu-west-1.amazonaws.com/a.b', 'eu-west-1'],
  [at('obs.cn-north-4.myhuaweicloud.com'), 'https://b.obs.cn-north-4.myhuaweicloud.com', 'cn-north-4'],
  [at('tos-s3-cn-beijing.ivolces.com'), 'https://b.tos-s3-cn-beijing.ivolces.com', 'cn-beijing'],
  [at('store.test:9000'), 'https://store.test:9000/b', 'us-east-1'],
  [at('store.test:9000', {isVirtualHosted: true}), 'https://b.store.test:9000', 'us-east-1'],
])('storage %# is at its host', (storage, base, region) => {
  expect(s3Route(storage)).toEqual({base, region})
})

test('a region cannot name another host', () => {
  expect(() => s3Route({...amazon, region: 'other.test/'})).toThrow('is not the name of a region')
})

test.each<[S3Storage, number, Record<string, string>, string | null]>([
  [amazon, 301, {'x-amz-bucket-region': 'eu-west-1'}, 'https://b.s3.eu-west-1.amazonaws.com'],
  [amazon, 307, {location: 'https://b.s3-eu-west-1.amazonaws.com/k?x=1'}, 'https://b.s3-eu-west-1.amazonaws.com'],
  [at('store.test'), 307, {location: 'https://two.store.test/b/k'}, 'https://two.store.test/b'],
  [at('store.test'), 307, {location: 'https://otherstore.test/b/k'}, null],
  [at('store.test'), 307, {location: 'http://two.store.test/b/k'}, null],
  [at('store.test'), 307, {location: 'https://store.test:8817/b/k'}, null],
  [at('store.test'), 307, {location: 'https://two.store.test/other/k'}, null],
  [amazon, 301, {'x-amz-bucket-region': 'other.test/'}, null],
])('redirect %# leads to its place', (storage, status, headers, base) => {
  const answer = {status, headers, body: new Uint8Array()}
  expect(redirected(storage, s3Route(storage), 'k', answer)?.base ?? null).toBe(base)
})

test('a store learns the region of its bucket once', async () => {
  const mock = await S3Mock.start()
  const body = '<Error><Code>AuthorizationHeaderMalformed</Code><Region>eu-1</Region></Error>'
  mock.instead = () => (mock.requests.length === 1 ? {status: 400, body} : undefined)
  const store = new S3Store({...mock.storage, region: 'us-east-1'}, systemEnv(silentLog))
  try {
    await store.write('k', Uint8Array.of(1))
    expect([await store.size('k'), mock.requests.length]).toEqual([1, 3])
  } finally {
    await mock.stop()
  }
})
