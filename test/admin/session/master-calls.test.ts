/**
 * Requests to masters over real sockets: which master is asked next, what a failure means for a change, and what counts
 * as an answer.
 */
import {createServer, type RequestListener, type Server} from 'node:http'
import type {AddressInfo} from 'node:net'
import {afterEach, describe, expect, test} from 'vitest'
import {httpCall} from '../../../src/admin/session/http-call.js'
import {MasterCalls} from '../../../src/admin/session/master-calls.js'
import {CodedError} from '../../../src/errors/coded-error.js'
import {errorCodes} from '../../../src/errors/codes.js'
import {faultOf} from '../../../src/http/envelope.js'

const servers: Server[] = []
afterEach(() => {
  for (const server of servers.splice(0)) server.close().closeAllConnections()
})

/** A frozen master accepts connections, and does not even answer a probe. */
async function master(answer: RequestListener | 'frozen'): Promise<{url: string; asked: string[]}> {
  const asked: string[] = []
  const server = createServer((request, response) => {
    if (request.url === '/?probe' && answer !== 'frozen') return void response.writeHead(404).end()
    asked.push(`${request.method} ${request.url} ${request.headers.authorization}`)
    request.resume()
    if (answer !== 'frozen') answer(request, response)
  })
  servers.push(server)
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  return {url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, asked}
}

const respondsWith =
  (body: unknown, status = 200): RequestListener =>
  (_, response) => {
    response.writeHead(status).end(typeof body === 'string' ? body : JSON.stringify(body))
  }
const drops: RequestListener = (request) => request.socket.destroy()
const unusedPort = 'http://127.0.0.1:1'

const calls = (masters: readonly string[], signal = new AbortController().signal) =>
  new MasterCalls({masters, user: 'root', password: 'pä:ss', tls: null, signal, onAsk: () => {}})

test('a frozen master gets one probe without credentials, and the next master gets the requests', async () => {
  const [frozen, healthy] = [await master('frozen'), await master(respondsWith({code: 0}))]
  const masters = calls([unusedPort, frozen.url, healthy.url])
  expect((await masters.call('POST', '/dbs/a')).master).toBe(healthy.url)
  expect((await masters.get('/dbs')).master).toBe(healthy.url)
  expect(frozen.asked).toEqual(['GET /?probe undefined'])
})

describe('of several routers', () => {
  const routers = (masters: readonly string[]) =>
    new MasterCalls({
      masters,
      kind: 'router',
      user: 'root',
      password: '',
      tls: null,
      signal: new AbortController().signal,
    })

  test.each([
    ['is frozen', 'frozen'],
    ['drops the connection', drops],
    ['does not reach the servers', respondsWith({code: errorCodes.CALL_RPCCLIENT_FAILED.code, msg: 'no connection'})],
  ] as const)('one that %s is asked once, and the next one answers the reads', async (_, behaviour) => {
    const [faulty, healthy] = [await master(behaviour), await master(respondsWith({code: 0}))]
    const both = routers([faulty.url, healthy.url])
    for (const verb of ['scroll', 'count'])
      expect((await both.call('POST', `/document/${verb}`, {})).master).toBe(healthy.url)
    expect(faulty.asked).toHaveLength(1)
  })

  test('no second one gets a write that may have happened', async () => {
    const [faulty, healthy] = [await master(drops), await master(respondsWith({code: 0}))]
    const deletion = routers([faulty.url, healthy.url]).call('POST', '/document/delete', {})
    await expect(deletion).rejects.toMatchObject({outcome: 'unknown'})
    expect(healthy.asked).toEqual([])
  })
})

test('a call of any length ends if its server does not answer probes', async () => {
  const signal = new AbortController().signal
  const ask = (url: string, probeEveryMs: number) =>
    httpCall(url, {method: 'GET', headers: {}, body: null, tls: null, signal, probeEveryMs})
  await expect(ask((await master('frozen')).url, 20)).rejects.toThrow('not even to a probe')
  const slow = await master((_, response) => setTimeout(() => response.end('done'), 2_500))
  expect((await ask(`${slow.url}/work`, 1_000)).body).toBe('done')
})

test('a master that does not reach etcd gets requests only if no other one responds', async () => {
  const cutOff = createServer(respondsWith({code: 0, data: {cut_off: true}}))
  servers.push(cutOff)
  await new Promise<void>((resolve) => cutOff.listen(0, '127.0.0.1', resolve))
  const url = `http://127.0.0.1:${(cutOff.address() as AddressInfo).port}`
  const healthy = await master(respondsWith({code: 0}))
  expect((await calls([url, healthy.url]).call('POST', '/dbs/a')).master).toBe(healthy.url)
  expect((await calls([unusedPort, url]).call('POST', '/dbs/a')).master).toBe(url)
})

describe('a read request', () => {
  test('goes to the next master until one answers, with the user and the password of the account', async () => {
    const [broken, healthy, spare] = [
      await master(drops),
      await master(respondsWith({code: 0, data: [1]})),
      await master(drops),
    ]
    const answer = await calls([unusedPort, broken.url, healthy.url, spare.url]).get('/dbs')
    expect(answer).toEqual({master: healthy.url, data: [1], clockMs: expect.any(Number)})
    const authorization = `Basic ${Buffer.from('root:pä:ss').toString('base64')}`
    expect([broken.asked, healthy.asked, spare.asked]).toEqual([
      [`GET /dbs ${authorization}`],
      [`GET /dbs ${authorization}`],
      [],
    ])
  })

  test('carries the time that the command has left, unless its path has a timeout', async () => {
    const {url, asked} = await master(respondsWith({code: 0}))
    const {signal} = new AbortController()
    const options = {masters: [url], user: '', password: '', tls: null, signal, onAsk: () => {}}
    for (const leftMs of [12_345.6, 0, null]) {
      await new MasterCalls({...options, leftMs: () => leftMs}).get('/dbs?a=1')
    }
    await new MasterCalls({...options, leftMs: () => 9}).get('/dbs?timeout=7')
    await new MasterCalls({...options, leftMs: () => 9}).get('/dbs')
    expect(asked.map((line) => line.split(' ')[1])).toEqual([
      '/dbs?a=1&timeout=12346',
      '/dbs?a=1&timeout=1',
      '/dbs?a=1',
      '/dbs?timeout=7',
      '/dbs?timeout=9',
    ])
  })

  test('keeps integers that a double would round', async () => {
    const {url} = await master(respondsWith('{"code":0,"data":{"at":1633653906105116793}}'))
    expect((await calls([url]).get('/x')).data).toEqual({at: 1633653906105116793n})
  })

  test('that is interrupted ends at once, with the reason of the interrupt', async () => {
    const interrupt = new AbortController()
    const {url} = await master(() => interrupt.abort(new Error('enough')))
    await expect(calls([url, unusedPort], interrupt.signal).get('/x')).rejects.toThrow('enough')
  })
})

describe('a write request', () => {
  test('goes to the next master only if no connection was established', async () => {
    const {url} = await master(respondsWith({code: 0, data: null}))
    expect(await calls([unusedPort, url]).call('POST', '/dbs/a', {x: 1})).toMatchObject({master: url, data: null})
  })

  test('is not sent again if a master may have executed it', async () => {
    const [broken, spare] = [await master(drops), await master(respondsWith({code: 0}))]
    await expect(calls([broken.url, spare.url]).call('POST', '/dbs/a')).rejects.toMatchObject({
      errorName: 'SERVICE_UNAVAILABLE',
      outcome: 'unknown',
      hint: expect.stringContaining('may have been made'),
      exitCode: 4,
      detail: expect.stringContaining(broken.url),
    })
    expect(spare.asked).toEqual([])
  })
})

test.each<[string, RequestListener, object]>([
  [
    'the error of its code',
    respondsWith({code: 200, msg: 'db not exist'}, 404),
    {errorName: 'DB_NOT_EXIST', detail: 'db not exist', exitCode: 3},
  ],
  [
    'an authentication error',
    respondsWith({code: 3, msg: 'auth'}, 401),
    {errorName: 'AUTHENTICATION_FAILED', exitCode: 5},
  ],
  [
    'an unknown error for an unknown code',
    respondsWith({code: 9_999, msg: 'odd'}, 500),
    {errorName: 'UNKNOWN_ERROR', detail: 'odd'},
  ],
])('a refusal becomes %s, and no other master is asked', async (_, answer, expected) => {
  const [refusing, spare] = [await master(answer), await master(respondsWith({code: 0}))]
  await expect(calls([refusing.url, spare.url]).get('/x')).rejects.toMatchObject(expected)
  expect(spare.asked).toEqual([])
})

test('an answer that is not from a master is refused', async () => {
  const [page, list] = [await master(respondsWith('<html>')), await master(respondsWith([1]))]
  await expect(calls([page.url, list.url, unusedPort]).get('/x')).rejects.toMatchObject({
    errorName: 'SERVICE_UNAVAILABLE',
    outcome: 'rejected',
    detail: expect.stringMatching(/not a master; .*not a master; .*ECONNREFUSED/),
  })
})

test('a change for which the master cannot reach etcd fails as if the command could not', async () => {
  const {code, message: msg} = faultOf(new CodedError('META_UNREACHABLE', 'e1:2379: no connection'), 500)
  expect([code, msg]).toEqual([1, 'cannot reach etcd: e1:2379: no connection'])
  const {url} = await master(respondsWith({code, msg, outcome: 'unknown'}, 500))
  await expect(calls([url]).call('POST', '/dbs/web')).rejects.toMatchObject({
    exitCode: 4,
    detail: 'e1:2379: no connection',
    outcome: 'unknown',
  })
})

test('a change that etcd refuses because it is full names the alarm and the next command', async () => {
  const {url} = await master(respondsWith({code: 1, msg: 'etcdserver: mvcc: database space exceeded'}, 500))
  await expect(calls([url]).call('POST', '/dbs/web')).rejects.toMatchObject({
    exitCode: 6,
    hint: expect.stringMatching(/vearchctl master etcd compact.*alarm NOSPACE/),
  })
})
