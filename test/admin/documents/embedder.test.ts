import {afterAll, beforeEach, expect, test} from 'vitest'
import {Embedder} from '../../../src/admin/topics/documents/text/embedder.js'
import {endpointUrl} from '../../../src/admin/topics/documents/text/endpoint-model.js'
import {silentLog} from '../../../src/env/log.js'
import {systemEnv} from '../../../src/env/system-env.js'
import {startEmbeddingEndpoint} from '../../harness/embedding-endpoint.js'

const {url, requests, script, stop} = await startEmbeddingEndpoint()
const sleeps: number[] = []
afterAll(stop)
beforeEach(() => {
  for (const list of [requests, script, sleeps]) list.length = 0
})

function embedder(environment = {}): Embedder {
  const {clock, random} = systemEnv(silentLog)
  const env = {random, clock: {...clock, sleep: async (ms: number) => void sleeps.push(ms)}}
  const options = {env, environment, signal: new AbortController().signal, isPatient: true, onNote: () => {}}
  return new Embedder({fields: ['text'], model: 'm', url}, 3, options)
}

test('each text gets its own vector, of length 1', async () => {
  const results = await embedder().embed(['nothing', 'a cat'])
  expect(results).toEqual([
    {vector: Float32Array.of(0, 0, 1), isCut: false},
    {vector: Float32Array.of(2 / Math.sqrt(5), 0, 1 / Math.sqrt(5)), isCut: false},
  ])
})

test('a request has at most 2,048 texts and 300,000 bytes', async () => {
  expect(await embedder().embed(Array(2_049).fill('a'))).toHaveLength(2_049)
  await embedder().embed(Array(12).fill('猫'.repeat(10_000)))
  expect(requests.map(({input}) => input.length)).toEqual([1_025, 1_024, 6, 6])
})

test('a text that is refused does not stop the others', async () => {
  const results = await embedder().embed(['cat', 'x'.repeat(30_000), 'car'])
  expect(results.map((one) => 'refusal' in one && String(one.refusal))).toEqual([
    false,
    `${url} answered with status 400: a text is empty or too long`,
    false,
  ])
})

test('an endpoint that refuses every text is an error, and no text is blamed', async () => {
  script.push(...Array(20).fill({status: 400, body: {error: 'invalid model'}}))
  await expect(embedder().embed(['a', 'b', 'c', 'd'])).rejects.toThrow('status 400: invalid model')
  expect(requests.map(({input}) => input.join())).toEqual(['a,b,c,d', 'a,b', 'a', 'text'])
})

test('what passes is tried again, after the time that the endpoint asks for', async () => {
  script.push(
    {status: 429, headers: {'retry-after': '7'}},
    {status: 503, headers: {'retry-after-ms': '20'}},
    {status: 408},
  )
  expect(await embedder().vectorOf('a')).toEqual([0, 0, 1])
  expect(sleeps).toEqual([7_000, 20, expect.closeTo(500, -3)])
})

test('that time may be given as a date', async () => {
  script.push({status: 429, headers: {'retry-after': new Date(Date.now() + 3_600_000).toUTCString()}})
  await embedder().vectorOf('a')
  expect(sleeps).toEqual([60_000])
})

test('retries end', async () => {
  script.push(...Array(20).fill({status: 500, body: {error: 'broken'}}))
  await expect(embedder().vectorOf('a')).rejects.toThrow(/status 500: broken/)
  expect(requests).toHaveLength(9)
})

const vectors = (...embeddings: unknown[]) => ({
  status: 200,
  body: {data: embeddings.map((embedding) => ({embedding}))},
})
test.each([
  ['a used quota', {status: 429, body: {error: {message: 'pay', code: 'insufficient_quota'}}}, /429: pay/],
  ['an unknown model', {status: 404, body: {error: {message: 'no model m'}}}, /404: no model m/],
  ['a redirection', {status: 307, headers: {location: `${url}/embeddings`}}, /status 307/],
  ['no vector', vectors(), /status 200: {"data":\[\]}/],
  ['an error with status 200', {status: 200, body: {error: {message: 'add credits'}}}, /200: add credits/],
  ['two vectors', vectors([1, 0, 0], [1, 0, 0]), /one vector for each text/],
  ['a gap', vectors([1, null, 0]), /one vector for each text/],
  ['another dimension', vectors([1, 0]), /2 numbers, and the field has 3/],
  ['zeros', vectors([0, 0, 0]), /zero or not finite/],
])('%s is an error at once', async (_, answer, message) => {
  script.push(answer)
  await expect(embedder().vectorOf('a')).rejects.toThrow(message)
  expect(requests).toHaveLength(1)
})

test('the key goes only to the address that the environment names, and into no message', async () => {
  script.push({status: 401}, {status: 401, body: {error: {message: 'wrong key sk-1'}}})
  await expect(embedder({OPENAI_API_KEY: 'sk-1'}).vectorOf('a')).rejects.toMatchObject({
    hint: expect.stringContaining(`OPENAI_BASE_URL=${url}`),
  })
  await expect(embedder({OPENAI_API_KEY: 'sk-1', OPENAI_BASE_URL: `${url}/`}).vectorOf('a')).rejects.toThrow(
    /wrong key …/,
  )
  await embedder({OPENAI_API_KEY: 'sk-1', OPENAI_BASE_URL: `${url}/other`}).vectorOf('a')
  expect(requests.map(({authorization}) => authorization)).toEqual([undefined, 'Bearer sk-1', undefined])
})

test('an address that could hold a secret is not recorded', () => {
  expect(endpointUrl('http://localhost:1/v1/embeddings/')).toBe('http://localhost:1/v1')
  for (const wrong of ['localhost:1', 'http://me:secret@localhost/v1', 'http://localhost/v1?key=secret']) {
    expect(() => endpointUrl(wrong)).toThrow(/no account and no parameters/)
  }
})
