/** Answers that S3's API does not allow, as proxies and other programs give them, and rare ones that it allows. */
import {once} from 'node:events'
import {createServer} from 'node:https'
import type {AddressInfo} from 'node:net'
import {afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test} from 'vitest'
import type {ObjectStore} from '../../src/backup/object-calls.js'
import {openObjectStore} from '../../src/backup/object-store.js'
import {silentLog} from '../../src/env/log.js'
import {systemEnv} from '../../src/env/system-env.js'
import {Authority} from '../harness/certificates.js'
import {type MockAnswer, S3Mock, s3Error} from './s3-mock.js'

const system = systemEnv(silentLog)
const env = {...system, clock: {...system.clock, sleep: () => Promise.resolve()}}
const content = new TextEncoder().encode('content')

let mock: S3Mock
let store: ObjectStore
beforeAll(async () => {
  mock = await S3Mock.start()
  store = openObjectStore(mock.storage, env)
})
beforeEach(() => {
  mock.behave()
  mock.objects.clear()
})
afterAll(() => mock.stop())

const calls = {
  read: () => store.read('k'),
  write: () => store.write('k', content),
  remove: () => store.remove('k'),
  keys: () => store.keys('p/'),
  names: () => store.names('p/'),
}

describe.each(Object.entries(calls))('%s fails', (_, call) => {
  test.each<[string, MockAnswer, string]>([
    ['an error with status 200', s3Error(200, 'InternalError'), 'InternalError'],
    ['a refusal with status 200', s3Error(200, 'AccessDenied'), 'AccessDenied'],
    [
      'a web page',
      {status: 200, body: '<!DOCTYPE html><html><p>Sign in</html>', headers: {etag: 'W/"1"'}},
      'as S3 does',
    ],
    ['the 404 of a proxy', {status: 404, body: '404 page not found\n'}, 'status 404'],
    ['an empty 404', {status: 404}, 'status 404'],
    ['a bucket that is gone', s3Error(404, 'NoSuchBucket'), 'NoSuchBucket'],
    ['a part of the content', {status: 206, body: 'con'}, 'status 206'],
    ['a request that was only accepted', {status: 202}, 'status 202'],
    ['a body that ends early', {status: 200, body: 'con', headers: {'content-length': 7}}, 'service_unavailable'],
    ['another region', {status: 301, headers: {'x-amz-bucket-region': 'eu-2'}}, 'region eu-2'],
  ])('for %s', async (_, answer, reason) => {
    mock.instead = () => answer
    await expect(call()).rejects.toThrow(reason)
  })

  test('for a redirect to another object', async () => {
    const location = `http://${mock.storage.endpoint}/backups/elsewhere`
    mock.instead = () => ({status: 307, headers: {location}})
    await expect(call()).rejects.toThrow('this redirect is not followed')
    expect(mock.requests.filter((request) => request.includes('elsewhere'))).toEqual([])
  })
})

describe('a write', () => {
  const onPut = (answer: MockAnswer) => (request: string) => (request.startsWith('PUT') ? answer : undefined)

  test('has the MD5 of its content, and is not read back if the ETag is the same', async () => {
    const [checksums, requests] = [mock.checksums, mock.requests.length]
    await calls.write()
    expect([mock.checksums - checksums, mock.requests.length - requests]).toEqual([1, 1])
  })

  test.each<[string, MockAnswer]>([
    ['NoSuchKey', s3Error(404, 'NoSuchKey')],
    ['200 by something that stores nothing', {status: 200}],
    ['the ETag of other bytes', {status: 200, headers: {etag: `"${'0'.repeat(32)}"`}}],
  ])('that is answered with %s has failed', async (_, answer) => {
    mock.instead = onPut(answer)
    await expect(calls.write()).rejects.toMatchObject({errorName: 'PARAM_ERROR', retryable: false})
  })

  test('is repeated after one foreign answer', async () => {
    const answers = [{status: 404, body: '404 page not found'}]
    mock.instead = () => answers.shift()
    await calls.write()
    expect(mock.objects.get('k')).toEqual(content)
  })

  test('succeeds with an ETag of another kind if the object is there', async () => {
    mock.objects.set('k', content)
    mock.instead = onPut({status: 200, headers: {etag: '"0x8D-1"'}})
    await expect(calls.write()).resolves.toBeUndefined()
  })
})

test('an object may look like an error', async () => {
  const error = new TextEncoder().encode(String(s3Error(200, 'InternalError').body))
  await store.write('k', error)
  expect([...((await calls.read()) ?? [])]).toEqual([...error])
})

test.each<[string, MockAnswer]>([
  ['without a length', {status: 200}],
  ['of a redirect', {status: 302, headers: {'content-length': 7}}],
  ['without content', {status: 204}],
])('an answer %s is no size', async (_, answer) => {
  mock.instead = () => answer
  await expect(store.size('k')).rejects.toMatchObject({errorName: 'PARAM_ERROR'})
})

test('a key cannot lead out of its folder', async () => {
  mock.objects.set('b', content)
  await expect(store.remove('a/../b')).rejects.toMatchObject({errorName: 'PARAM_ERROR'})
  expect(mock.objects.has('b')).toBe(true)
})

describe('a listing', () => {
  const last = '<IsTruncated>false</IsTruncated>'
  const more = (token: string) =>
    `<IsTruncated>true</IsTruncated><NextContinuationToken>${token}</NextContinuationToken>`
  const key = (name: string) => `<Contents><Key>${name}</Key></Contents>`
  const folder = (name: string) => `<CommonPrefixes><Prefix>${name}</Prefix></CommonPrefixes>`
  const page = (inside: string, prefix = 'p/') =>
    `<ListBucketResult><Prefix>${prefix}</Prefix>${inside}</ListBucketResult>`
  const url = '<EncodingType>url</EncodingType>'
  /** The last page answers all further requests. */
  const answerWith = (pages: readonly string[]) => {
    let next = 0
    mock.instead = () => ({status: 200, body: pages[Math.min(next++, pages.length - 1)] ?? ''})
  }

  test.each([
    ['is empty', [''], 'neither a result'],
    ['is of all buckets', ['<ListAllMyBucketsResult/>'], 'neither a result'],
    ['is followed by another one', [page(last) + page(last + key('p/a'))], 'neither a result'],
    ['has a bare ampersand', [page(last + key('p/a&b'))], 'neither a result'],
    ['has an error inside', [page(`${last}<Error><Code>InternalError</Code></Error>`)], 'an error inside'],
    ['lacks IsTruncated', [page(key('p/a'))], 'whether it is whole'],
    ['is truncated without a token', [page('<IsTruncated>true</IsTruncated>')], 'no continuation token'],
    ['repeats a token', [page(more('1')), page(more('2')), page(more('1'))], 'repeats a continuation token'],
    ['repeats a page', [page(more('1') + key('p/a')), page(last + key('p/a'))], 'repeats a key'],
    ['is a later page', [page(`${last}<ContinuationToken>7</ContinuationToken>`)], 'not the page'],
    ['starts later', [page(`${last}<StartAfter>p/m</StartAfter>`)], 'at the beginning'],
    ['has fewer entries than it counts', [page(`${last}<KeyCount>2</KeyCount>${folder('p/a/')}`)], 'KeyCount'],
    ['is of another prefix', [page(last, 'q/')], 'another prefix'],
    ['is of another bucket', [page(`${last}<Name>other</Name>`)], 'another bucket'],
    ['has a key of another prefix', [page(last + key('q/a'))], 'outside its prefix'],
    ['has an entry without a key', [page(`${last}<Contents><Size>1</Size></Contents>`)], 'without Key'],
    ['ignores the delimiter', [page(last + key('p/a/b'))], 'not grouped'],
    ['has a broken escape', [page(last + url + key('p/%zz'))], 'not URL-encoded'],
  ])('is refused if it %s', async (_, pages, reason) => {
    answerWith(pages)
    await expect(calls.names()).rejects.toThrow(reason)
  })

  test('is refused wherever it is cut off', async () => {
    const whole = page(last + key('p/a'))
    for (let length = 1; length < whole.length; length += 5) {
      answerWith([whole.slice(0, length)])
      await expect(calls.names()).rejects.toThrow('as S3 does')
    }
  })

  test.each([
    [
      'an empty page in the middle',
      [page(more('1') + key('p/a')), page(more('2')), page(last + key('p/b'))],
      ['a', 'b'],
    ],
    ['keys that are not URL-encoded', [page(last + key('p/a+b%2F&amp;&#39;&#x6570;'))], ["a+b%2F&'数"]],
    ['keys that are URL-encoded', [page(last + url + key('p%2Fa+b%2B%252F'), 'p%2F')], ['a b+%2F']],
    ['an object that marks the folder', [page(last + key('p/') + folder('p/a/'))], ['a']],
    [
      'a declaration, a namespace and empty elements',
      [
        `<?xml version="1.0"?>\n<ListBucketResult xmlns="http://s3.amazonaws.com/doc/2006-03-01/">\n <Prefix>p/</Prefix><StartAfter/>${last}${key('p/a')}</ListBucketResult>\n`,
      ],
      ['a'],
    ],
  ])('is read with %s', async (_, pages, names) => {
    answerWith(pages)
    expect(await calls.names()).toEqual(names)
  })
})

test('a storage with a private CA is refused, with the variable that makes it trusted', async () => {
  const authority = await Authority.make()
  onTestFinished(() => authority.remove())
  const {cert, key} = await authority.certificates('storage')
  const server = createServer({cert: Buffer.from(cert), key: Buffer.from(key)}).listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  const endpoint = `127.0.0.1:${(server.address() as AddressInfo).port}`
  const secured = openObjectStore({...mock.storage, endpoint, isSecure: true}, env)
  await expect(secured.read('k')).rejects.toThrow('set NODE_EXTRA_CA_CERTS to its CA')
})
