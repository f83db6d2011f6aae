import {once} from 'node:events'
import {createConnection} from 'node:net'
import {text as textOf} from 'node:stream/consumers'
import {gzipSync} from 'node:zlib'
import {afterEach, describe, expect, test} from 'vitest'
import {nextTurn, systemClock} from '../../src/env/clock.js'
import {silentLog} from '../../src/env/log.js'
import {systemRandom} from '../../src/env/random.js'
import {CodedError, paramError} from '../../src/errors/coded-error.js'
import {App, type AppOptions, type AuditedRequest, closeApp, listen} from '../../src/http/app.js'
import {bodyMemory} from '../../src/http/body-memory.js'
import {statusByCode} from '../../src/http/envelope.js'
import {RawReply, type RouteSpec, route, StreamedData} from '../../src/http/route.js'
import {RequestLog} from '../../src/requests/request-log.js'
import {until} from '../harness/until.js'

const apps: App[] = []
afterEach(async () => {
  await Promise.all(apps.splice(0).map(closeApp))
})

interface Served {
  readonly url: string
  readonly port: number
  readonly app: App
}

async function serve(
  routes: readonly (Partial<RouteSpec> & Pick<RouteSpec, 'path' | 'handler'>)[],
  options: Partial<AppOptions> = {},
): Promise<Served> {
  const app = new App({log: silentLog, clock: systemClock, random: systemRandom, authenticator: null, ...options})
  apps.push(app)
  for (const spec of routes) route(app, {method: 'POST', auth: 'none', errorStatus: statusByCode, ...spec})
  const port = await listen(app, {host: '127.0.0.1', port: 0})
  return {url: `http://127.0.0.1:${port}`, port, app}
}

function deferred<T>(): {promise: Promise<T>; resolve: (value: T) => void} {
  let resolve: (value: T) => void = () => {}
  const promise = new Promise<T>((settle) => {
    resolve = settle
  })
  return {promise, resolve}
}

// biome-ignore lint/suspicious/noExplicitAny: the tests read answers of every shape
const json = (response: Response): Promise<any> => response.json() as Promise<any>

const echo: RouteSpec['handler'] = ({body}) => ({got: body})

describe('the envelope', () => {
  test('wraps the data, and returns the request id as a header and as a key', async () => {
    const {url} = await serve([{path: '/echo', handler: echo}])
    const response = await fetch(`${url}/echo`, {method: 'POST', body: '{"a":1}', headers: {'X-Request-Id': 'mine'}})
    expect(response.headers.get('x-request-id')).toBe('mine')
    expect(response.headers.get('content-type')).toBe('application/json; charset=utf-8')
    expect(await response.text()).toBe('{"code":0,"request_id":"mine","data":{"got":{"a":1}}}')
  })

  test('has a new request id of ten characters if the client sends none', async () => {
    const {url} = await serve([{path: '/echo', handler: echo}])
    const ids = await Promise.all(
      [1, 2].map(async () => (await fetch(`${url}/echo`, {method: 'POST', body: '1'})).headers.get('x-request-id')),
    )
    expect(ids[0]).toMatch(/^[A-Za-z0-9]{10}$/)
    expect(ids[0]).not.toBe(ids[1])
  })

  test('has no data if the handler returns none', async () => {
    const {url} = await serve([{method: 'DELETE', path: '/thing', handler: () => undefined}])
    const response = await fetch(`${url}/thing`, {method: 'DELETE', headers: {'X-Request-Id': 'r'}})
    expect(await response.text()).toBe('{"code":0,"request_id":"r"}')
  })

  test('keeps integers beyond 2^53 in requests and in answers', async () => {
    const {url} = await serve([{path: '/echo', handler: echo}])
    const response = await fetch(`${url}/echo`, {method: 'POST', body: '{"n":9007199254740993}'})
    expect(await response.text()).toContain('{"got":{"n":9007199254740993}}')
  })
})

describe('errors', () => {
  test.each([
    ['a coded error is answered with the status of its code', () => paramError('no'), 400, 6, 'param_error:no'],
    ['a missing database is answered with 404', () => new CodedError('DB_NOT_EXIST'), 404, 200, 'db_not_exist'],
    [
      'too few partition servers are answered with 500',
      () => new CodedError('MASTER_PS_NOT_ENOUGH_SELECT', 'x'),
      500,
      100,
      'master_ps_not_enough_select:x',
    ],
    [
      'an error code that Vearch does not have is answered with code 1',
      () => new CodedError('META_REFUSED', 'x'),
      500,
      1,
      'x',
    ],
    [
      'an unexpected exception is answered with 500 and code 4',
      () => new TypeError('cannot read'),
      500,
      4,
      'recover:cannot read',
    ],
  ])('%s', async (_, error, status, code, msg) => {
    const {url} = await serve([
      {
        path: '/fails',
        handler: () => {
          throw error()
        },
      },
    ])
    const response = await fetch(`${url}/fails`, {method: 'POST', body: '{}', headers: {'X-Request-Id': 'r'}})
    expect(response.status).toBe(status)
    // A handler may have changed something before an unexpected exception.
    expect(await json(response)).toEqual({code, request_id: 'r', msg, ...(code === 4 && {outcome: 'unknown'})})
  })

  test('a route can set a fixed error status', async () => {
    const handler = () => Promise.reject(new CodedError('SPACE_NOT_EXIST'))
    const {url} = await serve([{path: '/fails', errorStatus: 500, handler}])
    const response = await fetch(`${url}/fails`, {method: 'POST', body: '{}'})
    expect([response.status, (await json(response)).code]).toEqual([500, 221])
  })

  test('an unknown path is answered with 404 in plain text', async () => {
    const {url} = await serve([])
    const response = await fetch(`${url}/nothing`)
    expect([response.status, await response.text()]).toEqual([404, '404 page not found'])
    expect(response.headers.get('content-type')).toMatch(/^text\/plain/)
  })

  test('listening on a port that is in use fails with PORT_TAKEN', async () => {
    const {port} = await serve([])
    const second = new App({log: silentLog, clock: systemClock, random: systemRandom, authenticator: null})
    apps.push(second)
    await expect(listen(second, {host: '127.0.0.1', port})).rejects.toMatchObject({errorName: 'PORT_TAKEN'})
  })
})

describe('the request body', () => {
  test.each([
    ['missing', {}],
    ['a form', {'content-type': 'application/x-www-form-urlencoded'}],
    ['invalid', {'content-type': ';;;'}],
  ])('is read as JSON if the content type is %s', async (_, headers) => {
    const {url} = await serve([{path: '/echo', handler: echo}])
    const response = await fetch(`${url}/echo`, {method: 'POST', body: Buffer.from('[1]'), headers})
    expect([response.status, (await json(response)).data]).toEqual([200, {got: [1]}])
  })

  test.each([
    ['that is empty', '', 'EOF'],
    ['that is half an object', '{"a":', 'JSON'],
    ['that is a zero byte', '\u0000', 'JSON'],
    ['that is 100,000 brackets', '['.repeat(100_000), ''],
  ])('%s is refused with code 1', async (_, body, text) => {
    const {url} = await serve([{path: '/echo', handler: echo}])
    const response = await fetch(`${url}/echo`, {method: 'POST', body})
    const {code, msg} = await json(response)
    expect([response.status, code]).toEqual([400, 1])
    expect(msg).toContain(text)
  })

  test.each([
    [
      'GBK',
      Buffer.from('{"a":"\xd5\xc5"}', 'latin1'),
      'not UTF-8: byte 0xd5 at offset 6, line 1, in a; it looks like GBK, so convert it to UTF-8',
    ],
    ['half of a surrogate pair', '{"a":[1,{"b c":"\\ud83d"}]}', 'not text: half of a surrogate pair in a[1].b c'],
    ['the other half of a pair, in a key', '{"a":{"\\uDE00":1}}', 'not text: half of a surrogate pair in a.\\ude00'],
    ['a body that is only half a pair', '"\\ud83dx"', 'not text: half of a surrogate pair in the body'],
  ])('that is not valid text is refused with the position of the error: %s', async (_, body, msg) => {
    const {url} = await serve([{path: '/echo', handler: echo}])
    const response = await fetch(`${url}/echo`, {method: 'POST', body})
    expect([response.status, await json(response)]).toMatchObject([400, {code: 1, msg}])
  })

  test.each([
    ['a byte-order mark', '\ufeff{"a":"é"}', {a: 'é'}],
    ['a pair of escapes', '["\\ud83d\\ude00"]', ['😀']],
    ['an escaped backslash before "ud83d"', '["\\\\ud83d"]', ['\\ud83d']],
  ])('may have %s', async (_, body, got) => {
    const {url} = await serve([{path: '/echo', handler: echo}])
    const response = await fetch(`${url}/echo`, {method: 'POST', body: Buffer.from(body)})
    expect((await json(response)).data).toEqual({got})
  })

  test('may be absent if the route makes it optional', async () => {
    const {url} = await serve([{path: '/echo', body: 'optional', handler: echo}])
    const response = await fetch(`${url}/echo`, {method: 'POST'})
    expect((await json(response)).data).toEqual({})
  })

  test('is refused with status 413 and an envelope if it is larger than the limit', async () => {
    const {url} = await serve([{path: '/echo', handler: echo}], {bodyBytesMax: 10})
    const response = await fetch(`${url}/echo`, {method: 'POST', body: '"0123456789"'})
    const {code, msg} = await json(response)
    expect([response.status, code, msg]).toEqual([413, 6, 'param_error:request body is larger than 10 bytes'])
  })

  test('is passed on unchanged to a handler that asks for the raw body', async () => {
    const handler: RouteSpec['handler'] = ({rawBody}) => new RawReply(200, `<${rawBody}>`)
    const {url} = await serve([{path: '/raw', body: 'raw', handler}])
    expect(await (await fetch(`${url}/raw`, {method: 'POST', body: '{not json'})).text()).toBe('<{not json>')
  })
})

describe('a request with a deadline', () => {
  test('is answered with 504 in time, and its handler is aborted', async () => {
    let late = () => {}
    let reason: unknown
    const handler: RouteSpec['handler'] = (_, {signal, remainingMs}) => {
      expect(remainingMs()).toBeGreaterThan(0)
      return new Promise((resolve) => {
        late = () => resolve('late')
        signal.addEventListener('abort', () => {
          reason = [signal.reason.message, remainingMs()]
        })
      })
    }
    const {url} = await serve([{path: '/slow', handler}])
    const response = await fetch(`${url}/slow?timeout=500`, {
      method: 'POST',
      body: '{}',
      headers: {'X-Request-Id': 'r'},
    })
    expect(response.status).toBe(504)
    expect(await json(response)).toEqual({code: 5, request_id: 'r', msg: 'request timeout', outcome: 'unknown'})
    expect(reason).toEqual(['request timeout', 0])
    late()
  })

  test.each([
    ['GET', 504],
    ['POST', 200],
  ] as const)('is answered after it if the server was busy: %s with %i', async (method, status) => {
    const handler: RouteSpec['handler'] = () => {
      const busyUntil = performance.now() + 30
      while (performance.now() < busyUntil);
      return 'done'
    }
    const {url} = await serve([{path: '/x', method, body: 'optional', handler}])
    expect((await fetch(`${url}/x?timeout=20`, {method})).status).toBe(status)
  })

  test.each(['0', '-5'])('of %s ms is answered with 504 at once, and its handler does not run', async (timeout) => {
    let ran = false
    const {url} = await serve([{path: '/x', body: 'optional', handler: () => (ran = true)}])
    const response = await fetch(`${url}/x?timeout=${timeout}`, {method: 'POST'})
    expect([response.status, ran]).toEqual([504, false])
  })

  test('has the time that the server gives if it names none', async () => {
    const handler: RouteSpec['handler'] = (_, {remainingMs}) => remainingMs()
    const {url} = await serve([{path: '/x', body: 'optional', handler}], {timeoutMs: 3_000})
    const timeOf = async (query: string) => (await json(await fetch(`${url}/x${query}`, {method: 'POST'}))).data
    expect(await timeOf('')).toBeLessThanOrEqual(3_000)
    expect(await timeOf('?timeout=60000')).toBeGreaterThan(3_000)
  })

  test('of 10.5 is refused, because it is not an integer', async () => {
    const {url} = await serve([{path: '/x', body: 'optional', handler: echo}])
    const response = await fetch(`${url}/x?timeout=10.5`, {method: 'POST'})
    const {code, msg} = await json(response)
    expect([response.status, code]).toEqual([400, 1])
    expect(msg).toBe('timeout[10.5] param parse to int failed, err: strconv.Atoi: parsing "10.5": invalid syntax')
  })

  test('is aborted if the client disconnects', async () => {
    const gone = deferred<string>()
    const started = deferred<void>()
    const handler: RouteSpec['handler'] = (_, {signal}) => {
      started.resolve()
      return new Promise((_resolve, reject) => {
        signal.addEventListener('abort', () => {
          gone.resolve(signal.reason.errorName)
          reject(signal.reason)
        })
      })
    }
    const {port} = await serve([{path: '/slow', body: 'optional', handler}])
    const socket = createConnection(port, '127.0.0.1')
    socket.write('POST /slow HTTP/1.1\r\nHost: x\r\nContent-Length: 0\r\n\r\n')
    await started.promise
    socket.destroy()
    expect(await gone.promise).toBe('CANCELED')
  })
})

test('a path with a trailing slash is redirected: GET with 301, other methods with 307', async () => {
  const {url} = await serve([
    {method: 'GET', path: '/dbs', handler: () => 'list'},
    {path: '/dbs/:name', body: 'optional', handler: ({params}) => params.name},
  ])
  const get = await fetch(`${url}/dbs/?a=1`, {redirect: 'manual'})
  expect([get.status, get.headers.get('location')]).toEqual([301, '/dbs?a=1'])
  const post = await fetch(`${url}/dbs/x/`, {method: 'POST', redirect: 'manual'})
  expect([post.status, post.headers.get('location')]).toEqual([307, '/dbs/x'])
  expect((await json(await fetch(`${url}/dbs/`))).data).toBe('list')
})

test('streamed data arrives as one JSON answer, and a failure in the middle of it closes the connection', async () => {
  async function* pieces(fail: boolean) {
    yield '[1'
    if (fail) throw new Error('disk')
    yield ',2]'
  }
  const {url} = await serve([
    {method: 'GET', path: '/whole', handler: () => StreamedData.of(pieces(false))},
    {method: 'GET', path: '/broken', handler: () => StreamedData.of(pieces(true))},
  ])
  expect(await (await fetch(`${url}/whole`)).json()).toMatchObject({code: 0, data: [1, 2]})
  await expect(fetch(`${url}/broken`).then((response) => response.text())).rejects.toThrow()
  expect((await fetch(`${url}/whole`)).status).toBe(200)
})

test.each([
  ['an invalid percent-encoding', 'GET /%zz HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n', '400'],
  ['a request that is not HTTP', 'hello\r\n\r\n', '400'],
])('%s is refused, and the server goes on', async (_, text, status) => {
  const {url, port} = await serve([{method: 'GET', path: '/ok', handler: () => 1}])
  const socket = createConnection(port, '127.0.0.1')
  socket.end(text)
  let answer = ''
  for await (const chunk of socket) answer += chunk
  expect(answer.split(' ')[1]).toBe(status)
  expect((await fetch(`${url}/ok`)).status).toBe(200)
})

test('a server that closes answers what is under way, and refuses the next request of that connection', async () => {
  const [begun, slow] = [deferred<void>(), deferred<number>()]
  const handler = () => {
    begun.resolve()
    return slow.promise
  }
  const {app, port} = await serve([{method: 'GET', path: '/slow', handler}])
  const socket = createConnection(port, '127.0.0.1')
  const request = 'GET /slow HTTP/1.1\r\nHost: x\r\n\r\n'
  socket.write(request)
  await begun.promise
  const closed = closeApp(app)
  socket.write(request)
  slow.resolve(7)
  let answers = ''
  for await (const chunk of socket) answers += chunk
  await closed
  expect(answers).toMatch(/^HTTP\/1.1 200 .*"data":7}HTTP\/1.1 503 .*the server is stopping$/s)
})

describe('a large answer that the client has not yet read', () => {
  const text = 'x'.repeat(32 * 2 ** 20)

  async function unreadAnswer() {
    const requests = new RequestLog({
      env: {clock: systemClock, random: systemRandom, log: silentLog},
      phases: ['receive', 'partitions', 'router'],
      slowMsOf: () => 1_000,
      placeOf: () => ({}),
    })
    const large = {method: 'GET', path: '/large', recorded: 'read', handler: () => text} as const
    const {app, url} = await serve([large], {requests})
    const sent = once(app.server, 'request')
    const response = await fetch(`${url}/large`)
    const [, {socket}] = await sent
    return {app, requests, response, socket}
  }

  test('is sent whole by a server that closes', async () => {
    const {app, response} = await unreadAnswer()
    void closeApp(app)
    expect((await json(response)).data.length).toBe(text.length)
  })

  test('is cut when an operator cancels its request', async () => {
    const {requests, response} = await unreadAnswer()
    expect(requests.cancel(requests.running()[0]?.id ?? '')).toHaveLength(1)
    await until('the request has ended', () => requests.running().length === 0)
    await expect(response.text()).rejects.toThrow('terminated')
  })

  test('is cut after 30 seconds', async () => {
    const {response, socket} = await unreadAnswer()
    expect(socket.timeout).toBe(30_000)
    socket.emit('timeout')
    await expect(response.text()).rejects.toThrow('terminated')
  })
})

test('a compressed body is refused as such, and a character set in its place is ignored', async () => {
  const {url} = await serve([{path: '/echo', handler: echo}])
  const send = (encoding: string, body: Buffer | string) =>
    fetch(`${url}/echo`, {method: 'POST', body, headers: {'content-encoding': encoding}})
  const refused = await send('gzip', gzipSync('1'))
  expect([refused.status, (await json(refused)).msg]).toEqual([
    415,
    'param_error:the body is compressed with gzip; send it uncompressed',
  ])
  expect((await json(await send('utf-8', '1'))).data).toEqual({got: 1})
})

test('a request target with scheme and host counts as its path and query', async () => {
  const {port} = await serve([{method: 'GET', path: '/dbs', handler: ({url}) => url}])
  const socket = createConnection(port, '127.0.0.1')
  socket.write('GET http://localhost:9001/dbs?a=/b HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n')
  expect(await textOf(socket)).toMatch(/"data":"\/dbs\?a=\/b"}$/)
})

test('a change that fails midway says that its outcome is unknown, unlike a read and a refused change', async () => {
  const lost = () => Promise.reject(new CodedError('SERVICE_UNAVAILABLE', 'no answer', {outcome: 'unknown'}))
  const {url} = await serve([
    {path: '/dbs/lost', body: 'raw', handler: lost},
    {path: '/dbs/late', body: 'raw', handler: () => new Promise(() => {})},
    {path: '/dbs/refused', body: 'raw', handler: () => Promise.reject(paramError('in use'))},
    {path: '/dbs/lost', method: 'GET', handler: lost},
  ])
  const outcome = async (method: string, path: string) => (await json(await fetch(`${url}${path}`, {method}))).outcome
  expect(await outcome('POST', '/dbs/lost')).toBe('unknown')
  expect(await outcome('POST', '/dbs/late?timeout=20')).toBe('unknown')
  expect(await outcome('POST', '/dbs/refused')).toBeUndefined()
  expect(await outcome('GET', '/dbs/lost')).toBeUndefined()
})

describe('a connection whose keep-alive time is over', () => {
  const keepAliveMs = 100
  /** Node adds up to a second to the time that it announces. */
  const overMs = keepAliveMs + 1_100
  const request = 'GET /ok HTTP/1.1\r\nHost: x\r\n\r\n'

  /** A connection that has had one answer. `rest` resolves with what arrives until it is closed. */
  async function idleConnection() {
    const {app, port} = await serve([{method: 'GET', path: '/ok', handler: () => 1}])
    app.server.keepAliveTimeout = keepAliveMs
    const socket = createConnection(port, '127.0.0.1')
    socket.write(request)
    await once(socket, 'data')
    return {socket, rest: textOf(socket)}
  }

  test('is closed', async () => {
    const {rest} = await idleConnection()
    expect(await rest).toBe('')
  })

  test('is answered first, if a request has arrived while the server was stalled', async () => {
    const {socket, rest} = await idleConnection()
    await nextTurn(systemClock)
    socket.write(request)
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, overMs)
    expect(await rest).toMatch(/^HTTP\/1.1 200 .*"data":1}$/s)
  })
})

describe.each([1, 100_000])('a request of %i bytes whose client has gone', (length) => {
  /** Returns the bodies that were served: this one, and `2` of a client that waits. */
  async function servedAfter(stallMs: number): Promise<unknown[]> {
    let aheadMs = 0
    const [served, ended]: [unknown[], unknown[]] = [[], []]
    const {app, url, port} = await serve([{path: '/x', auth: 'user', handler: ({body}) => served.push(body)}], {
      clock: {...systemClock, nowMs: () => systemClock.nowMs() + aheadMs},
      onChange: (change) => ended.push(change),
    })
    const socket = createConnection(port, '127.0.0.1')
    socket.write(`POST /x?timeout=60000 HTTP/1.1\r\nHost: x\r\nContent-Length: ${length}\r\n\r\n`)
    await once(app.server, 'request')
    aheadMs = stallMs
    socket.end('1'.padEnd(length))
    await until('it has ended', () => ended.length === 1)
    expect((await fetch(`${url}/x`, {method: 'POST', body: '2'})).status).toBe(200)
    return served
  }

  test('is served if it is fresh', async () => expect(await servedAfter(0)).toEqual([1, 2]))
  test('is dropped after a stall, also if its headers came before', async () =>
    expect(await servedAfter(30_000)).toEqual([2]))
})

test('the timeout of a request does not close its connection', async () => {
  const {app, url} = await serve([])
  app.add('GET', '/slow', (exchange) => {
    exchange.response.setTimeout(1, () => systemClock.after(20, () => exchange.sendStatus(204)))
  })
  expect((await fetch(`${url}/slow`)).status).toBe(204)
})

test('reads the first value of a query parameter, and pipelined small bodies each by itself', async () => {
  const {port} = await serve([{path: '/x', handler: ({query, body}) => [query.a, body]}])
  const socket = createConnection(port, '127.0.0.1')
  const post = (body: string, more = '') =>
    `POST /x?a=b+%63&a=2 HTTP/1.1\r\nHost: x\r\n${more}Content-Length: ${body.length}\r\n\r\n${body}`
  socket.write(post('1') + post('{') + post('33', 'Connection: close\r\n'))
  let answers = ''
  for await (const chunk of socket) answers += chunk
  expect(answers).toMatch(/^HTTP\/1.1 200 .*\["b c",1].*HTTP\/1.1 400 .*HTTP\/1.1 200 .*\["b c",33]}$/s)
})

test('ends the pipelined requests of a client that disconnects, whether they are answered, streamed or still running', async () => {
  const changes: AuditedRequest[] = []
  const signals: AbortSignal[] = []
  async function* endless(): AsyncGenerator<string> {
    for (;;) yield ' '.repeat(1_000)
  }
  const {port} = await serve(
    [
      {path: '/hangs', auth: 'user', handler: (_, {signal}) => new Promise(() => signals.push(signal))},
      {path: '/answers', auth: 'user', handler: echo},
      {path: '/streams', auth: 'user', handler: () => StreamedData.of(endless())},
    ],
    {onChange: (change) => changes.push(change)},
  )
  const paths = ['/hangs', '/answers', '/streams', '/hangs']
  const body = '1'.padEnd(100_000)
  const post = (path: string) => `POST ${path} HTTP/1.1\r\nHost: x\r\nContent-Length: ${body.length}\r\n\r\n${body}`
  const socket = createConnection(port, '127.0.0.1')
  socket.write(paths.map(post).join(''))
  await until('all have begun', () => signals.length === 2)
  expect(bodyMemory.reserved).toBeGreaterThan(0)
  socket.resetAndDestroy()
  await until('all have ended', () => changes.length === paths.length)
  expect(changes.map(({path, status}) => [path, status])).toEqual(paths.map((path) => [path, null]))
  expect(signals.map(({aborted}) => aborted)).toEqual([true, true])
  expect(bodyMemory.reserved).toBe(0)
})

test('tells of each request that may change something, with its user, name and end', async () => {
  const changes: AuditedRequest[] = []
  const hanging = deferred<void>()
  const {url} = await serve(
    [
      {path: '/dbs', auth: 'user', handler: echo},
      {path: '/dbs/:db', method: 'DELETE', auth: 'user', handler: () => Promise.reject(paramError('in use'))},
      {path: '/document/search', auth: 'user', handler: echo},
      {path: '/dbs', method: 'GET', auth: 'user', handler: echo},
      {path: '/clean', method: 'GET', isChange: true, auth: 'user', handler: echo},
      {path: '/register', auth: 'internal', handler: echo},
      {path: '/users', auth: 'user', handler: () => hanging.promise},
    ],
    {onChange: (change) => changes.push(change)},
  )
  const send = (method: string, path: string, body?: string, signal?: AbortSignal) =>
    fetch(`${url}${path}`, {method, headers: {'X-Request-Id': path}, ...(body && {body}), ...(signal && {signal})})
  await send('POST', '/dbs?timeout=1000', '{"name":"shop","password":"p"}')
  await send('DELETE', '/dbs/shop')
  for (const path of ['/document/search', '/register']) await send('POST', path, '{}')
  for (const path of ['/dbs', '/clean']) await send('GET', path)
  const abort = new AbortController()
  const abandoned = send('POST', '/users', '{"name":"ann"}', abort.signal).catch(() => {})
  await until('the request is read', () => changes.length === 3)
  setTimeout(() => abort.abort(), 50)
  await abandoned
  await until('its end is told', () => changes.length === 4)
  hanging.resolve()
  const who = {user: null, client: '127.0.0.1'}
  expect(changes).toEqual([
    {...who, requestId: '/dbs?timeout=1000', method: 'POST', path: '/dbs', name: 'shop', status: 200},
    {...who, requestId: '/dbs/shop', method: 'DELETE', path: '/dbs/shop', name: null, status: 400},
    {...who, requestId: '/clean', method: 'GET', path: '/clean', name: null, status: 200},
    {...who, requestId: '/users', method: 'POST', path: '/users', name: 'ann', status: null},
  ])
})
