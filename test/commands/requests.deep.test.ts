/** What runs and what was slow, on a live cluster with authentication. */
import {connect, type Socket} from 'node:net'
import {afterAll, beforeAll, describe, expect, test} from 'vitest'
import {type Answer, basic, request, TestCluster} from '../harness/cluster.js'
import {runCli, runJson} from '../harness/run-cli.js'
import {until} from '../harness/until.js'

let cluster: TestCluster
beforeAll(async () => {
  cluster = await TestCluster.start({ps: 2, embedded: true, withAuth: true})
  await cluster.createSpace({name: 'items', partition_num: 2, replica_num: 1, dimension: 2})
})
afterAll(() => cluster?.stop())

const command = (words: string, ...rest: string[]) =>
  runJson([...words.split(' '), ...rest, '--timeout', '60s', '--node-timeout', '10s', '--conf', cluster.conf])
const at = {db_name: 'db', space_name: 'items'}
const documents = [1, 2, 3, 4, 5, 6].map((n) => ({_id: `d${n}`, v: [n, 1]}))
const search = () =>
  cluster.ask('POST', '/document/search', {...at, limit: 3, vectors: [{field: 'v', feature: [1, 0]}]})
const router = () => cluster.routers[0]?.url.replace('http://', '') ?? ''

/** An upsert of which only the head and the first bytes have been sent. */
class SlowUpload {
  readonly #body = JSON.stringify({...at, documents})
  readonly #socket: Socket
  #answer = ''

  constructor() {
    const {hostname, port} = new URL(cluster.routers[0]?.url ?? '')
    this.#socket = connect(Number(port), hostname)
    this.#socket.setEncoding('utf8').on('data', (text: string) => {
      this.#answer += text
    })
    const head = [
      'POST /document/upsert?timeout=60000 HTTP/1.1',
      `Host: ${hostname}`,
      `Authorization: ${cluster.authorization}`,
      `Content-Length: ${this.#body.length}`,
    ]
    this.#socket.write(`${head.join('\r\n')}\r\n\r\n${this.#body.slice(0, 10)}`)
  }

  async answer(): Promise<string> {
    await until('the answer is there', () => /\}$/.test(this.#answer))
    return this.#answer
  }

  /** Sends the rest, and then another request on the same connection. Returns its answer. */
  async goOn(): Promise<string> {
    this.#answer = ''
    this.#socket.write(
      `${this.#body.slice(10)}GET / HTTP/1.1\r\nHost: x\r\nAuthorization: ${cluster.authorization}\r\n\r\n`,
    )
    const answer = await this.answer()
    this.#socket.destroy()
    return answer
  }
}

async function running(): Promise<readonly Readonly<Record<string, unknown>>[]> {
  const {code, body} = await command('requests list')
  expect([code, body.error]).toEqual([0, undefined])
  return body.data ?? []
}

describe('requests kill', () => {
  test('cancels a request, whose client is told that nothing was written', async () => {
    const upload = new SlowUpload()
    await until('the request runs', async () => (await running()).length === 1)
    const [row] = await running()
    expect(row).toMatchObject({
      ...{route: '/document/upsert', role: 'router', node: router(), client: '127.0.0.1', user: 'root', space: null},
      phases: {receive: expect.any(Number)},
    })
    const id = String(row?.id)
    const dry = await command(`requests kill ${id}`, '--dry-run')
    expect(dry.body.data).toMatchObject([{step: expect.stringMatching(/^cancel \/document\/upsert from 127\.0\.0\.1/)}])
    expect((await command(`requests kill ${id}`)).code).toBe(7)
    const killed = await command(`requests kill ${id}`, '-y')
    expect([killed.code, killed.body.data]).toMatchObject([0, [{id}]])
    const answer = await upload.answer()
    expect(answer).toMatch(/^HTTP\/1\.1 500 /)
    expect(answer).toContain(`"code":8`)
    expect(answer).toContain(`request ${id} was cancelled by an operator before anything was written`)
    expect(await upload.goOn()).toMatch(/^HTTP\/1\.1 200 .*"name":"test"/s)
    expect((await cluster.request('POST', '/document/query', {...at, document_ids: ['d1']})).body.data).toMatchObject({
      total: 0,
    })
    await until('the request has ended', async () => (await running()).length === 0)
    const again = await command(`requests kill ${id}`, '-y')
    expect([again.code, again.body.error?.code]).toEqual([3, 'NOT_FOUND'])
  })

  test('tells the client of a write that a server has that it may have been written', async () => {
    for (const {process} of cluster.servers) process.signal('SIGSTOP')
    const url = cluster.routers[0]?.url ?? ''
    const ask = (method: string, path: string) => request(url, method, path, undefined, cluster.authorization)
    try {
      const upsert = cluster.request('POST', '/document/upsert?timeout=30000', {...at, documents})
      const found = async () => ((await ask('GET', '/requests')).body.data as {requests: {id: string}[]}).requests
      await until('the servers have been asked', async () => {
        const [first] = (await found()) as {phases?: {partitions?: number}}[]
        return first?.phases?.partitions !== undefined
      })
      const [first] = await found()
      expect(first).toMatchObject({db_name: 'db', space_name: 'items'})
      expect((await ask('DELETE', `/requests/${first?.id}`)).body).toMatchObject({code: 0})
      const {status, body}: Answer = await upsert
      expect([status, body]).toMatchObject([500, {code: 8, outcome: 'unknown'}])
      expect(body.msg).toMatch(/what it writes may have been written, or may still be$/)
    } finally {
      for (const {process} of cluster.servers) process.signal('SIGCONT')
    }
    await until('the servers respond again', async () => (await command('requests list')).code === 0, 30_000)
  })
})

describe('requests slow', () => {
  test('lists what took longer than slow_search_time of its space, at the router and at each server', async () => {
    await cluster.ask('POST', '/document/upsert', {...at, documents})
    await search()
    expect((await command('requests slow', '--filter', 'route == "/document/search"')).body.data).toEqual([])
    expect((await command('space config set db/items slow_search_time=1', '-y')).code).toBe(0)
    const slow = async (role: string) => {
      const {body} = await command('requests slow', '--filter', `role == "${role}"`)
      return (body.data ?? []).filter(({route}) => /search$/.test(String(route)))
    }
    await until(
      'a search was slow',
      async () => {
        await search()
        return (await slow('router')).length > 0 && (await slow('ps')).length > 0
      },
      30_000,
    )
    const [ofRouter] = await slow('router')
    expect(ofRouter).toMatchObject({space: 'db/items', client: '127.0.0.1', error: null})
    expect(Object.keys(ofRouter?.phases as object)).toEqual(['receive', 'partitions', 'router'])
    const [ofServer] = await slow('ps')
    expect(ofServer).toMatchObject({space: 'db/items', route: 'search', partOf: expect.stringMatching(/^[0-9a-f]{6}-/)})
    expect(Object.keys(ofServer?.phases as object)).toEqual(['queue', 'ready', 'work'])
    const table = await runCli(['requests', 'slow', '--conf', cluster.conf])
    expect(table.stdout).toMatch(/^ID +SINCE +MS +ROUTE +SPACE +CLIENT +NODE +PHASES +ERROR\n/)
  })
})

test('node stats, status and top have the rates of the last minute', async () => {
  await search()
  const figures = {requestsPerSecond: expect.any(Number), p50Ms: expect.any(Number), p99Ms: expect.any(Number)}
  const servers = await command('node stats')
  expect(servers.body.data).toMatchObject([figures, figures])
  const routers = await command('node stats --role router')
  expect([routers.code, routers.body.data]).toMatchObject([0, [{address: router(), ...figures, errors: 2}]])
  expect((await command('node stats 1 --role router')).code).toBe(2)
  const [card] = (await command('status')).body.data ?? []
  expect(card?.requests).toMatchObject([
    {role: 'router', node: router(), ...figures},
    {role: 'ps', node: '1', ...figures},
    {role: 'ps', node: '2', ...figures},
  ])
  expect((await runCli(['status', '--conf', cluster.conf])).stdout).toMatch(
    /^requests +router \S+: [\d.]+ per second, p50 [\d.]+ ms, p99 [\d.]+ ms, 2 errors in the last minute$/m,
  )
  expect((await command('top')).body.data).toMatchObject([figures, figures])
  expect((await command('top --routers')).body.data).toMatchObject([{address: router(), ...figures}])
})

test('only administrators may see requests, at a router and at a master', async () => {
  const user = {name: 'reader', password: 'p', role_name: 'defaultReadDBSpaceEditDocument'}
  await cluster.ask('POST', '/users', user)
  for (const url of [cluster.routers[0]?.url ?? '', cluster.masters[0]?.url ?? '']) {
    for (const [method, path] of [
      ['GET', '/requests'],
      ['GET', '/requests/slow'],
      ['GET', '/requests/rates'],
      ['DELETE', '/requests/000000-1'],
    ] as const) {
      const refused = await request(url, method, path, undefined, basic('reader', 'p'))
      expect([path, refused.status, refused.body.code]).toEqual([path, 401, 3])
      expect((await request(url, method, path, undefined, cluster.authorization)).body.code).toBe(0)
    }
    const bad = await request(url, 'DELETE', '/requests/x', undefined, cluster.authorization)
    expect([bad.status, bad.body.msg]).toEqual([400, 'id:[x] is not the id of a request; GET /requests lists them'])
  }
})

test('a snapshot has no requests', async () => {
  const {code, body} = await command('requests list', '--at', '1')
  expect([code, body.error?.message]).toEqual([6, 'a snapshot or an old revision has no requests'])
})

test('a write that fails as a whole after it was sent has an unknown outcome, and no other error has', async () => {
  const post = async (verb: string, timeoutMs: number, body: object) =>
    (await cluster.request('POST', `/document/${verb}?timeout=${timeoutMs}`, {...at, ...body})).body
  const ids = {document_ids: ['d1']}
  await cluster.ask('POST', '/document/upsert', {...at, documents})
  for (const {process} of cluster.servers) process.signal('SIGSTOP')
  // With the long timeout, the router gives up on the silent server before the request's time is up.
  const answers = await Promise.all([
    post('delete', 5_000, ids),
    post('delete', 60_000, ids),
    post('query', 5_000, ids),
    post('delete', 60_000, {}),
  ]).finally(() => {
    for (const {process} of cluster.servers) process.signal('SIGCONT')
  })
  expect(answers.map(({code}) => code)).not.toContain(0)
  expect(answers.map((answer) => Reflect.get(answer, 'outcome'))).toEqual(['unknown', 'unknown', undefined, undefined])
})
