import {once} from 'node:events'
import {type IncomingMessage, request} from 'node:http'
import {text as textOf} from 'node:stream/consumers'
import {describe, expect, test} from 'vitest'
import {embeddedToml} from '../../src/config/embedded.js'
import {loadConfig} from '../../src/config/load.js'
import {systemClock} from '../../src/env/clock.js'
import {silentLog} from '../../src/env/log.js'
import {systemRandom} from '../../src/env/random.js'
import {App, closeApp, listen} from '../../src/http/app.js'
import {route} from '../../src/http/route.js'
import {allowedSites} from '../../src/node/allowed-sites.js'

type Method = 'GET' | 'POST' | 'OPTIONS'

/** A server with the configuration that a node has without a file, after these replacements. */
function serverWith(...edits: readonly (readonly [string, string])[]) {
  const text = edits.reduce((toml, [from, to]) => toml.replace(from, to), embeddedToml('/d'))
  const {config} = loadConfig(text, 'c.toml')
  if (config === null) throw new Error('the file is not valid')
  const sites = allowedSites(config)
  const open = {auth: 'none', body: 'raw', errorStatus: 500, handler: () => 1} as const
  return async (method: Method, headers: Record<string, string>, path = '/x') => {
    const app = new App({log: silentLog, clock: systemClock, random: systemRandom, authenticator: null, sites})
    for (const method of ['GET', 'POST'] as const) for (const path of ['/x', '/ui']) route(app, {...open, method, path})
    const port = await listen(app, {host: '127.0.0.1', port: 0})
    const sent = request({host: '127.0.0.1', port, method, path, headers: {host: '127.0.0.1:9001', ...headers}}).end()
    const [answer] = (await once(sent, 'response')) as [IncomingMessage]
    const body = await textOf(answer)
    await closeApp(app)
    return {statusCode: answer.statusCode, headers: answer.headers, body}
  }
}

const origins = ['[router]', '[router]\nallow_origins = ["http://app.example:3000"]'] as const
const hosts = (list: string) => ['[global]', `[global]\nallow_hosts = ${list}`] as const
const onNetwork = ['"127.0.0.1"', '"m1.example"'] as const
const passwords = ['skip_auth = true', ''] as const

describe('a cluster without passwords', () => {
  const ask = serverWith()

  test.each(['http://evil.example', 'null', 'http://127.0.0.1:3000', ''])('refuses the origin "%s"', async (origin) => {
    for (const method of ['GET', 'POST', 'OPTIONS'] as const) {
      const {statusCode, body, headers} = await ask(method, {origin})
      expect([statusCode, headers['access-control-allow-origin']]).toEqual([403, undefined])
      expect(body).toContain('router.allow_origins')
    }
  })

  test.each(['evil.example:9001', 'localhost.evil.example', '127.0.0.1.evil.example', 'evil.example.', 'a.notlocal'])(
    'refuses the host %s, also from its own page',
    async (host) => {
      for (const method of ['GET', 'POST'] as const) {
        for (const more of [{}, {origin: `http://${host}`, 'sec-fetch-site': 'same-origin'}]) {
          const {statusCode, body} = await ask(method, {host, ...more})
          expect([statusCode, body]).toEqual([403, expect.stringContaining('global.allow_hosts')])
        }
      }
    },
  )

  test.each([
    'LOCALHOST.:9001',
    '10.1.2.3',
    '[::1]:9001',
    'vearch_router:9001',
    'host.docker.internal:9001',
    'router.shop.svc',
    'router.shop.svc.cluster.local:9001',
  ])('serves programs and its own page at %s', async (host) => {
    expect((await ask('GET', {host})).statusCode).toBe(200)
    expect((await ask('POST', {host, origin: `http://${host}`})).statusCode).toBe(200)
  })

  test('lets other sites link to its page, but not load a route as an image', async () => {
    const headers = {'sec-fetch-site': 'cross-site'}
    expect([(await ask('GET', headers, '/ui')).statusCode, (await ask('GET', headers)).statusCode]).toEqual([200, 403])
  })

  test.each([
    ['["DB.example"]', 'db.example:9001', 200],
    ['["db.example"]', 'a.db.example', 403],
    ['["*.db.example"]', 'a.db.example', 200],
    ['["*.db.example"]', 'adb.example', 403],
    ['["*"]', 'any.example', 200],
  ])('with allow_hosts = %s answers %s with %d', async (list, host, status) => {
    expect((await serverWith(hosts(list))('GET', {host})).statusCode).toBe(status)
  })

  test('on a network has the names of its masters, and takes under any name what no browser sends', async () => {
    const remote = serverWith(onNetwork)
    const host = 'db.example'
    const answers = await Promise.all([
      remote('GET', {host: 'm1.example:8817'}),
      remote('POST', {host}),
      remote('POST', {host, origin: `http://${host}`}),
      remote('GET', {host}),
    ])
    expect(answers.map(({statusCode}) => statusCode)).toEqual([200, 200, 403, 403])
  })
})

test.each([
  ['without', [origins]],
  ['with', [origins, passwords]],
])('%s passwords, the listed origins get CORS, and others are refused', async (_, edits) => {
  const ask = serverWith(...edits)
  const origin = 'http://app.example:3000'
  const allowed = {'access-control-allow-origin': origin, vary: 'Origin'}
  expect(await ask('POST', {origin, host: 'app.example:9001'})).toMatchObject({statusCode: 200, headers: allowed})
  expect(await ask('OPTIONS', {origin})).toMatchObject({
    statusCode: 204,
    headers: {...allowed, 'access-control-allow-headers': expect.stringContaining('Authorization')},
  })
  expect((await ask('POST', {origin: 'http://app.example'})).statusCode).toBe(403)
})

test('a cluster with passwords accepts every host and origin, without CORS', async () => {
  const {statusCode, headers} = await serverWith(passwords)('GET', {host: 'db.example', origin: 'http://a.example'})
  expect([statusCode, headers['access-control-allow-origin']]).toEqual([200, undefined])
})
