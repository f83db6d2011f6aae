import {mkdtemp, rm} from 'node:fs/promises'
import {createServer, type Server} from 'node:http'
import type {AddressInfo} from 'node:net'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {afterEach, describe, expect, test, vi} from 'vitest'
import {Client, type SpaceClient} from '../../src/client/client.js'
import {systemClock} from '../../src/env/clock.js'
import {freePorts} from '../harness/etcd.js'
import {WholeCluster} from '../harness/whole-cluster.js'

interface Sent {
  readonly method: string | undefined
  readonly path: string
  readonly body: {readonly documents?: readonly {readonly _id: string}[]}
}

interface Reply {
  readonly status?: number
  readonly headers?: Readonly<Record<string, string>>
  readonly json: unknown
}

const servers: Server[] = []
afterEach(() => {
  vi.restoreAllMocks()
  for (const server of servers.splice(0)) {
    server.close()
    server.closeAllConnections()
  }
})

/** A router with these answers, one after the other. The last one is repeated. An answer of null cuts the connection. */
async function router(...replies: readonly (Reply | null)[]): Promise<{url: string; sent: Sent[]}> {
  const sent: Sent[] = []
  const server = createServer(async (request, response) => {
    const chunks: Buffer[] = []
    for await (const chunk of request) chunks.push(chunk as Buffer)
    const text = Buffer.concat(chunks).toString()
    const [path = ''] = (request.url ?? '').split('?')
    sent.push({method: request.method, path, body: text === '' ? {} : JSON.parse(text)})
    const reply = replies[Math.min(sent.length, replies.length) - 1]
    if (reply == null) return void request.socket.destroy()
    response.writeHead(reply.status ?? 200, reply.headers).end(JSON.stringify(reply.json))
  })
  servers.push(server)
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  return {url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, sent}
}

const found = {json: {code: 0, data: {documents: [[{_id: 'a', _score: 0}]]}}}
const noLeader = {status: 500, json: {code: 143, msg: 'partition_no_leader:partition 1'}}
const vectors = {v: [1, 2]}

describe('a request that does no harm is repeated', () => {
  test.each([
    ['the connection was cut', null],
    ['a partition has no leader', noLeader],
    ['the router is busy', {status: 503, headers: {'retry-after': '0'}, json: {code: 1, msg: 'no memory'}}],
    ['etcd is away', {json: {code: 1, msg: 'internal_error:cannot reach etcd: no response'}}],
    ['a proxy answers', {status: 502, json: 'Bad Gateway'}],
  ])('after %s', async (_, failure) => {
    const {url, sent} = await router(failure, found)
    expect(await new Client(url).space('db', 'space').search({vectors})).toEqual([{_id: 'a', _score: 0}])
    expect(sent).toHaveLength(2)
  })

  test('at another router while the first one is down', async () => {
    const [port] = await freePorts(1)
    const {url} = await router(found)
    expect(await new Client([`http://127.0.0.1:${port}`, url]).space('db', 'space').search({vectors})).toHaveLength(1)
  })

  test('at the next router, also if as many calls fail together as there are routers', async () => {
    const [first, second] = [await router(null), await router(found)]
    const space = new Client([first.url, second.url]).space('db', 'space')
    await Promise.all([space.search({vectors}), space.search({vectors})])
    expect([first.sent.length, second.sent.length]).toEqual([2, 2])
  })

  test('at the next router if a proxy before the first one has no upstream', async () => {
    const [first, second] = [await router({status: 503, json: 'no healthy upstream'}), await router(found)]
    expect(await new Client([first.url, second.url]).space('db', 'space').search({vectors})).toHaveLength(1)
  })

  test('at the same router after one failure of a partition, and at the next one if it keeps failing', async () => {
    const [first, second] = [await router(noLeader, found, noLeader), await router(found)]
    const space = new Client([first.url, second.url], {timeoutMs: 2_000}).space('db', 'space')
    await space.search({vectors})
    expect(second.sent).toEqual([])
    // This one may run out of time before it has asked the next router.
    await space.search({vectors}).catch(() => {})
    expect(await space.search({vectors})).toHaveLength(1)
  })

  test('until its time is over', async () => {
    const {url} = await router(noLeader)
    const search = new Client(url, {timeoutMs: 300}).space('db', 'space').search({vectors})
    await expect(search).rejects.toMatchObject({errorName: 'PARTITION_NO_LEADER', detail: 'partition 1'})
  })

  test('with pauses that end when its time is over', async () => {
    let nowMs = 0
    vi.spyOn(systemClock, 'nowMs').mockImplementation(() => nowMs)
    const sleep = vi.spyOn(systemClock, 'sleep').mockImplementation(async (ms) => {
      nowMs += ms
    })
    const fetch = async () => ({status: 502, headers: new Headers(), text: async () => ''})
    await expect(new Client('http://127.0.0.1:1', {fetch}).dbs()).rejects.toThrow('status 502')
    expect(nowMs).toBe(30_000)
    expect(Math.max(...sleep.mock.calls.map(([ms]) => ms))).toBeLessThanOrEqual(5_000)
  })
})

test('what creates a space is not sent again after the connection was cut', async () => {
  const {url, sent} = await router(null, {json: {code: 0}})
  const create = new Client(url).createSpace('db', {name: 'space', fields: []})
  await expect(create).rejects.toMatchObject({outcome: 'unknown'})
  expect(sent).toHaveLength(1)
})

test('a document stays in doubt if it is refused after an attempt with an unknown outcome', async () => {
  const answer = (item: object) => ({json: {code: 0, data: {document_ids: [{_id: 'a', code: 500, ...item}]}}})
  const {url} = await router(answer({msg: 'timeout', outcome: 'unknown'}), answer({msg: 'param_error:no'}))
  await expect(new Client(url).space('db', 'space').upsert([{_id: 'a'}])).rejects.toMatchObject({outcome: 'unknown'})
})

test('a document stays in doubt if it is refused after the connection was cut', async () => {
  const {url} = await router(null, {json: {code: 0, data: {document_ids: [{code: 500, msg: 'space_not_exist'}]}}})
  await expect(new Client(url).space('db', 'space').upsert([{_id: 'a'}])).rejects.toMatchObject({
    outcome: 'unknown',
    facts: {refused: [{id: 'a', outcome: 'unknown'}]},
  })
})

test('a call that is cancelled between two attempts rejects with the reason', async () => {
  const [cancel, reason] = [new AbortController(), new Error('enough')]
  const fetch = async () => {
    setImmediate(() => cancel.abort(reason))
    return {status: 503, headers: new Headers({'retry-after': '5'}), text: async () => ''}
  }
  await expect(new Client('http://127.0.0.1:1', {signal: cancel.signal, fetch}).dbs()).rejects.toBe(reason)
})

test('a mistake is not repeated', async () => {
  const {url, sent} = await router({status: 400, json: {code: 6, msg: 'param_error:wrong'}})
  await expect(new Client(url).space('db', 'space').search({vectors})).rejects.toMatchObject({detail: 'wrong'})
  expect(sent).toHaveLength(1)
})

test('a request that an operator has killed is not repeated', async () => {
  const msg = 'canceled:request 5f0c3a-1k was cancelled by an operator'
  const whole = await router({status: 500, json: {code: 8, msg}}, found)
  await expect(new Client(whole.url).space('db', 'space').search({vectors})).rejects.toMatchObject({
    errorName: 'CANCELED',
  })
  const part = await router({json: {code: 0, data: {document_ids: [{_id: 'a'}, {code: 404, msg, outcome: 'unknown'}]}}})
  await expect(new Client(part.url).space('db', 'space').upsert([{_id: 'a'}, {_id: 'b'}])).rejects.toMatchObject({
    facts: {refused: [{id: 'b', msg, outcome: 'unknown'}]},
  })
  expect([whole.sent.length, part.sent.length]).toEqual([1, 1])
})

test('an upsert repeats only the documents that were delayed, under the same ids', async () => {
  const items = (...document_ids: readonly object[]) => ({json: {code: 0, data: {document_ids}}})
  const delayed = {code: 404, msg: 'partition_no_leader:partition 2'}
  const {url, sent} = await router(items({_id: 'a'}, delayed), items({}))
  const ids = await new Client(url).space('db', 'space').upsert([{_id: 'a'}, {title: 'without an id'}])
  const [first, second] = sent.map(({body}) => body.documents?.map(({_id}) => _id))
  expect(ids).toEqual(first)
  expect(second).toEqual([ids[1]])
  expect(ids[1]).toMatch(/^[\w-]{22}$/)
})

test('an upsert names the documents that were refused', async () => {
  const {url} = await router({
    json: {code: 0, data: {document_ids: [{_id: 'a'}, {code: 404, msg: 'internal_error:no vector'}]}},
  })
  await expect(new Client(url).space('db', 'space').upsert([{_id: 'a'}, {_id: 'b'}])).rejects.toMatchObject({
    facts: {refused: [{id: 'b', msg: 'internal_error:no vector', outcome: 'rejected'}]},
  })
})

test('a write has an unknown outcome if an earlier attempt may have written', async () => {
  const dropped = {status: 400, json: {code: 6, msg: 'param_error:no such space'}}
  const space = async () => new Client((await router(null, dropped)).url).space('db', 'space')
  const expected = {errorName: 'PARAM_ERROR', outcome: 'unknown'}
  await expect((await space()).delete(['a'])).rejects.toMatchObject(expected)
  await expect((await space()).upsert([{_id: 'a'}])).rejects.toMatchObject({
    ...expected,
    facts: {refused: [{id: 'a', outcome: 'unknown'}]},
  })
})

test.each([
  ['the connection was cut', null],
  ['a proxy answers', {status: 502, json: 'Bad Gateway'}],
  ['a timeout', {status: 504, json: {code: 5, msg: 'timeout:too slow', outcome: 'unknown'}}],
])('after %s, the outcome of a write is unknown, and that of a read is not', async (_, failure) => {
  const space = new Client((await router(failure)).url, {timeoutMs: 50}).space('db', 'space')
  await expect(space.delete(['a'])).rejects.toMatchObject({outcome: 'unknown'})
  await expect(space.get(['a'])).rejects.toMatchObject({outcome: 'rejected'})
  await expect(space.search({vectors})).rejects.toMatchObject({outcome: 'rejected'})
})

test('an upsert that fails in a later batch names every document that is not written', async () => {
  const items = Array.from({length: 1_000}, (_, at) => (at === 7 ? {code: 404, msg: 'internal_error:no vector'} : {}))
  const wrong = {status: 400, json: {code: 6, msg: 'param_error:wrong'}}
  const {url, sent} = await router({json: {code: 0, data: {document_ids: items}}}, wrong)
  const documents = Array.from({length: 2_500}, (_, at) => ({_id: `${at}`}))
  const unwritten = [{_id: '7'}, ...documents.slice(1_000)]
  await expect(new Client(url).space('db', 'space').upsert(documents)).rejects.toMatchObject({
    errorName: 'PARAM_ERROR',
    detail: '1501 of 2500 documents were not written: wrong',
    outcome: 'rejected',
    facts: {refused: unwritten.map(({_id: id}) => ({id, outcome: 'rejected'}))},
  })
  expect(sent).toHaveLength(2)
})

test('an update goes on while it gets further, and fails when it does not', async () => {
  const unfinished = (total: number) => ({json: {code: 0, data: {total, more: true}}})
  const {url, sent} = await router(unfinished(5), unfinished(0))
  const filter = {operator: 'AND', conditions: [{field: 'n', operator: '>', value: 0}]} as const
  const update = new Client(url).space('db', 'space').update({filter, set: {n: 1}})
  await expect(update).rejects.toMatchObject({errorName: 'TIMEOUT', outcome: 'unknown'})
  expect(sent).toHaveLength(2)
})

test('a delete that fails after its first request has an unknown outcome', async () => {
  const {url} = await router({json: {code: 0, data: {total: 400}}}, {json: {code: 6, msg: 'param_error:no such space'}})
  const ids = Array.from({length: 401}, (_, n) => `d${n}`)
  const space = new Client(url).space('db', 'space')
  const detail = 'the delete is incomplete: no such space'
  await expect(space.delete(ids)).rejects.toMatchObject({errorName: 'PARAM_ERROR', outcome: 'unknown', detail})
  await expect(space.delete(ids)).rejects.toMatchObject({outcome: 'rejected'})
})

describe('no option is ignored', () => {
  const filter = {operator: 'AND', conditions: [{field: 'tenant', operator: 'IN', value: ['ann']}]} as const
  const wrong = (value: unknown) => value as never

  test.each<[string, (space: SpaceClient, client: Client) => unknown]>([
    ['an unknown option of a client', () => new Client('http://127.0.0.1:1', wrong({timeout: 5}))],
    ['a fetch that is no function', () => new Client('http://127.0.0.1:1', {fetch: {} as never})],
    ['a time that is none', () => new Client('http://127.0.0.1:1', {timeoutMs: Number.NaN})],
    ['an unknown option of a search', (space) => space.search(wrong({vectors, where: filter}))],
    ['options after those of a search', (space) => space.search({vectors}, wrong({filter}))],
    ['both spellings of the filter', (space) => space.search({vectors, filter, filters: filter})],
    ['a limit of 0', (space) => space.search({vectors, limit: 0})],
    ['an infinite limit', (space) => space.search({vectors, limit: Infinity})],
    ['a limit that is no number', (space) => space.search({vectors, limit: Number.NaN})],
    ['an infinite offset', (space) => space.search({vectors, offset: Infinity})],
    ['an infinite group', (space) => space.search({vectors, groupBy: {field: 'a', size: Infinity}})],
    ['an infinite limit of a query', (space) => space.query({sort: [{field: 'a'}], limit: Infinity})],
    ['an infinite limit of facets', (space) => space.facets(['a'], {limit: Infinity})],
    ['a negative offset', (space) => space.search({vectors, offset: -1})],
    ['isExact as a number', (space) => space.search({vectors, isExact: wrong(1)})],
    ['a filter of a get', (space) => space.get(['a'], wrong({filter}))],
    ['one id instead of a list', (space) => space.get(wrong('a'))],
    ['a limit of a scroll', (space) => space.scroll(wrong({limit: 5})).next()],
    ['options of an upsert', (space) => space.upsert([{}], wrong({partitions: [1]}))],
    ['documents that are none', (space) => space.upsert(wrong(['a']))],
    ['an id that is no number', (space) => space.upsert([{_id: 'a'}, {_id: wrong(Number.NaN)}])],
    ['an infinite id', (space) => space.upsert([{_id: wrong(-Infinity)}])],
    ['a function as an id', (space) => space.upsert([{_id: wrong(Math.random)}])],
    ['a filter beside ids to delete', (space) => space.delete(['a'], wrong({filter}))],
    ['a limit of a delete', (space) => space.delete(wrong({filter, limit: 1}))],
    ['a delete of nothing', (space) => space.delete(wrong({filter: undefined}))],
    ['a set of ids to delete', (space) => space.delete(wrong(new Set(['a'])))],
    ['options of a deletion of a space', (_, client) => client.deleteSpace('db', 'space', wrong({dryRun: true}))],
    ['a name that would address the db', (_, client) => client.deleteSpace('db', '..')],
  ])('%s is refused before anything is sent', async (_, call) => {
    const {url, sent} = await router(found)
    const client = new Client(url)
    await expect(async () => call(client.space('db', 'space'), client)).rejects.toMatchObject({
      errorName: 'PARAM_ERROR',
    })
    expect(sent).toEqual([])
  })

  test('a search is repeated until every partition has answered', async () => {
    const partly = {json: {code: 0, data: {documents: [[]], failed_partitions: [{msg: 'partition_no_leader'}]}}}
    const {url} = await router(partly, found)
    expect(await new Client(url).space('db', 'space').search({vectors})).toHaveLength(1)
  })

  test('an upsert fails if the answer says nothing of a document', async () => {
    const {url} = await router({json: {code: 0, data: {document_ids: [{_id: 'a'}]}}})
    const upsert = new Client(url).space('db', 'space').upsert([{_id: 'a'}, {_id: 'b'}])
    await expect(upsert).rejects.toMatchObject({outcome: 'unknown'})
  })
})

test('the client stores, finds, reads and deletes documents of a real cluster', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'client-test-'))
  const cluster = await WholeCluster.start({directory})
  try {
    interface Item {
      readonly title: string
      readonly price: number
      readonly shape: readonly number[]
    }
    const client = new Client(cluster.url, {password: 'secret'})
    await client.createDb('shop')
    await client.createSpace('shop', {
      ...{name: 'items', partition_num: 2, replica_num: 1},
      fields: [
        {name: 'title', type: 'string'},
        {name: 'price', type: 'float', index: {name: 'price', type: 'INVERTED'}},
        {
          name: 'shape',
          type: 'vector',
          dimension: 2,
          index: {name: 'shape', type: 'HNSW', params: {metric_type: 'L2'}},
        },
      ],
    })
    const items = client.space<Item>('shop', 'items')
    const ids = await items.upsert(
      Array.from({length: 1_500}, (_, n) => ({_id: `i${n}`, title: `item ${n}`, price: n, shape: [n, 0]})),
    )
    expect(ids).toHaveLength(1_500)
    const filter = {operator: 'AND', conditions: [{field: 'price', operator: '>', value: 99}]} as const
    expect(await items.search({vectors: {shape: [10, 0]}, filter, limit: 1, fields: ['title']})).toEqual([
      {_id: 'i100', _score: 8_100, title: 'item 100'},
    ])
    const near = {vectors: {shape: [10, 0]}, filters: filter, limit: 1, offset: 2}
    expect(await items.search({...near, fields: []})).toEqual([{_id: 'i102', _score: 8_464}])
    expect(await items.search({...near, fields: ['price'], withVectors: true})).toEqual([
      {_id: 'i102', _score: 8_464, price: 102, shape: [102, 0]},
    ])
    await expect(items.search({vectors: {shape: [1, 0, 2, 0]}})).rejects.toThrow('one vector for each field')
    let seen = 0
    for await (const {price} of items.scroll({filter, pageSize: 500})) if (price > 99) seen++
    expect(seen).toBe(1_400)
    await items.delete(['i1', 'i2', 'nothing'])
    expect((await items.get(['i0', 'i1'], {withVectors: true})).map(({shape}) => shape)).toEqual([[0, 0]])
    expect((await client.spaces('shop')).map(({doc_num}) => doc_num)).toEqual([1_498])
    await items.upsert(Array.from({length: 1_000}, () => ({price: 100, shape: [0, 0]})))
    await client.setAlias('current', 'shop', 'items')
    const {fetch} = globalThis
    vi.spyOn(globalThis, 'fetch').mockImplementationOnce(async (...request) => {
      const answer = await fetch(...request)
      await client.deleteAlias('current')
      return answer
    })
    // This takes two requests, and the alias is gone after the first.
    await client.space<Item>('shop', 'current').delete({filter})
    expect((await client.spaces('shop')).map(({doc_num}) => doc_num)).toEqual([98])
    await items.schema.addFields([
      {name: 'sizes', type: 'json'},
      {name: 'colour', type: 'vector', dimension: 2, nullable: true},
    ])
    await client.setAlias('current', 'shop', 'items')
    const current = client.space('shop', 'current')
    await current.upsert([{_id: 'i0', sizes: [38, 40], shape: [1e20, 0]}])
    for (const fields of [['price'], ['price', 'colour']]) {
      const [first] = await current.get(['i0'], {fields, withVectors: true})
      expect(Object.keys(first ?? {}).sort()).toEqual(['_id', 'price', 'shape'])
    }
    const onlyVectors = {fields: [], withVectors: true}
    const {value: scrolled} = await current.scroll(onlyVectors).next()
    const {documents: sorted} = await current.query({...onlyVectors, sort: [{field: 'price'}], limit: 1})
    for (const document of [scrolled, ...sorted]) expect(Object.keys(document ?? {})).toEqual(['_id', 'shape'])
    expect(await client.space('', 'current').get(['i3'], onlyVectors)).toEqual([{_id: 'i3', shape: [3, 0]}])
    await expect(current.get(['i0'], {fields: ['prize'], withVectors: true})).rejects.toThrow('prize')
    await client.deleteAlias('current')
    await client.deleteSpace('shop', 'items')
    await expect(new Client(cluster.url, {password: 'wrong'}).dbs()).rejects.toMatchObject({
      errorName: 'AUTHENTICATION_FAILED',
    })
  } finally {
    await cluster.process.end()
    await rm(directory, {recursive: true, force: true, maxRetries: 5})
  }
})

test.each([
  'localhost:9001',
  '',
  'ftp://host',
  'http://',
  'http://root:secret@host',
  'http://host:port',
  'http://host?a',
])('the URL "%s" is refused at once, without being shown', (url) => {
  const detail = 'Client: URL 2 must look like http://host:9001; user and password are options'
  expect(() => new Client(['http://localhost:9001/', url])).toThrow(expect.objectContaining({detail}))
})
