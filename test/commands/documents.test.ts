/** Searching, reading, writing and deleting documents of a live cluster. */
import {afterAll, beforeAll, expect, test} from 'vitest'
import {TestCluster} from '../harness/cluster.js'
import {runCli, runJson} from '../harness/run-cli.js'

let cluster: TestCluster
beforeAll(async () => {
  cluster = await TestCluster.start({embedded: true, withAuth: true})
  const fields = [
    {name: 'n', type: 'integer', index: {type: 'INVERTED'}},
    {name: 't', type: 'string', index: {name: 'words', type: 'FTS'}},
  ]
  await cluster.createSpace({name: 'items', partition_num: 2, replica_num: 1, dimension: 2, fields})
  const documents = Array.from({length: 300}, (_, n) => ({_id: `d${n}`, n, t: `text ${n}`, v: [n, 0]}))
  await cluster.ask('POST', '/document/upsert', {db_name: 'db', space_name: 'items', documents})
})
afterAll(() => cluster?.stop())

const command = (verb: string, ...rest: string[]) =>
  runJson(['documents', verb, 'db/items', ...rest, '--conf', cluster.conf, '--timeout', '60s'])
const ids = (rows: readonly Readonly<Record<string, unknown>>[] | undefined) => rows?.map(({_id: id}) => id)

test('search finds the nearest documents by a vector, a document or a file', async () => {
  const found = await command('search', '--vector', '[10.2, 0]', '--limit', '3', '--fields', 'n')
  expect(found.body.data).toEqual([
    {_id: 'd10', _score: expect.closeTo(0.04), n: 10},
    {_id: 'd11', _score: expect.closeTo(0.64), n: 11},
    {_id: 'd9', _score: expect.closeTo(1.44), n: 9},
  ])
  expect(
    ids((await command('search', '--like', 'd50', '--filter', 'n > 50 && n != 52', '--limit', '2')).body.data),
  ).toEqual(['d51', 'd53'])
  const run = await runCli(['doc', 'search', 'db/items', '--like', 'd1', '--vectors', '--conf', cluster.conf])
  expect(run.stdout.split('\n').slice(0, 2)).toEqual([
    expect.stringMatching(/^_ID +_SCORE +N +T +V/),
    expect.stringMatching(/^d[02] +1 +[02] +text [02] +[02],0/),
  ])
})

test('search finds words, alone or together with a vector', async () => {
  expect(ids((await command('search', '--text', 'Text 17 18', '--limit', '2')).body.data)?.toSorted()).toEqual([
    'd17',
    'd18',
  ])
  const both = await command('search', '--text', '17', '--vector', '30, 0', '--limit', '2', '--text-fields', 't')
  expect(ids(both.body.data)?.toSorted()).toEqual(['d17', 'd30'])
})

test('search --explain shows how each partition searched', async () => {
  const flags = ['--vector', '3,0', '--text', 'text', '--explain']
  const {data = [], ...rest} = (await command('search', ...flags)).body
  expect(rest).toMatchObject({warnings: []})
  expect(data.map(({partition, field, by}) => [partition, field, by]).toSorted()).toEqual([
    [1, 't', 'index'],
    [1, 'v', 'scan'],
    [2, 't', 'index'],
    [2, 'v', 'scan'],
  ])
  const scans = data.filter(({field}) => field === 'v')
  expect(scans.reduce((sum, {candidates}) => sum + Number(candidates), 0)).toBe(300)
  expect(scans.every(({ms, engineMs}) => Number(ms) >= Number(engineMs))).toBe(true)
  const table = await runCli(['documents', 'search', 'db/items', ...flags, '--conf', cluster.conf])
  expect(table.stdout).toMatch(/^PARTITION +NODE +FIELD +BY +CANDIDATES +DOCUMENTS +INDEXED +ENGINE_MS +MS\n1 +1 +/)
})

test('get shows documents, and names those that do not exist', async () => {
  const some = await command('get', 'd7', 'x', 'd3')
  expect([some.code, ids(some.body.data), some.body.warnings]).toEqual([8, ['d7', 'd3'], ['document x does not exist']])
  const none = await command('get', 'x')
  expect([none.code, none.body.error?.message]).toEqual([3, 'document x does not exist in db/items'])
  expect(ids((await command('get', 'd7', 'd3', 'd9', '--filter', 'n > 3', '--limit', '1')).body.data)).toEqual(['d7'])
})

test('count and sample look at the whole space or at a filter', async () => {
  expect((await command('count')).body.data).toEqual([{space: 'db/items', documents: 300}])
  expect((await command('count', '--filter', 'n < 100')).body.data).toEqual([{space: 'db/items', documents: 100}])
  const sample = (await command('sample', '--filter', 'n < 20', '--limit', '30')).body.data ?? []
  expect(sample.map(({n}) => Number(n)).toSorted((a, b) => a - b)).toEqual(Array.from({length: 20}, (_, n) => n))
  expect(new Set(ids((await command('sample')).body.data)).size).toBe(5)
})

test('upsert changes single fields, and reports what was not written', async () => {
  expect((await command('upsert', '{"_id": "d299", "t": "new"}')).body.data).toEqual([
    {id: 'd299', error: null, replaced: false},
  ])
  expect((await command('get', 'd299')).body.data).toMatchObject([{n: 299, t: 'new'}])
  const refused = await command('upsert', '[{"_id": "e", "n": 1}]')
  expect([refused.code, refused.body.data]).toMatchObject([8, [{id: 'e', error: expect.any(String)}]])
  const unread = await command('upsert', '{_id: 1}')
  expect([unread.code, unread.body.error?.message]).toEqual([
    2,
    expect.stringMatching(/^the documents are not JSON: line 1/),
  ])
})

test('delete says how many documents match, and asks before it deletes them', async () => {
  const asked = await runCli(['documents', 'delete', 'db/items', '--filter', 'n >= 200', '--conf', cluster.conf])
  expect([asked.code, asked.stderr]).toEqual([7, expect.stringMatching(/^- delete 100 documents of db\/items\n/)])
  expect((await command('delete', '--filter', 'n >= 200', '--yes')).body.data).toEqual([
    {space: 'db/items', deleted: 100},
  ])
  const repeated = await runCli(['documents', 'delete', 'db/items', 'd1', 'd1', 'd2', '--conf', cluster.conf])
  expect(repeated.stderr).toMatch(/^- delete 2 documents of db\/items\n/)
  expect((await command('delete', 'd1', 'd2', 'x', '--yes')).body.data).toEqual([{space: 'db/items', deleted: 2}])
  expect((await command('delete', 'x')).body.data).toEqual([{space: 'db/items', deleted: 0}])
  expect((await command('count')).body.data).toEqual([{space: 'db/items', documents: 198}])
  expect((await command('delete', '--yes')).code).toBe(2)
})

test.each([
  ['search', [], /say what to look for/],
  ['search', ['--vector', '1'], /the vector has 1 numbers, and v has 2 dimensions/],
  ['search', ['--vector', '1,x'], /element 2 of the vector is not a number/],
  ['search', ['--like', 'x'], /document x does not exist/],
  ['search', ['--like', 'd3', '--field', 'w'], /db\/items has no vector field w/],
  ['search', ['--like', 'd3', '--text-fields', 't'], /say what to look for/],
  ['search', ['--text', 'a', '--text-fields', 'n'], /n has no full-text index/],
  ['count', ['--filter', 't == "a"'], /a filter on t needs an index/],
])('%s %j is refused with its reason', async (verb, flags, reason) => {
  expect((await command(verb, ...flags)).body.error?.message).toMatch(reason)
})
