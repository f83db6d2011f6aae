/** From texts to a search by words and meaning, in a live cluster. */
import type {ChildProcess} from 'node:child_process'
import {once} from 'node:events'
import {mkdir, mkdtemp, readFile, rm, symlink, writeFile} from 'node:fs/promises'
import {get} from 'node:http'
import {tmpdir} from 'node:os'
import {dirname, join} from 'node:path'
import {afterAll, beforeAll, expect, test} from 'vitest'
import {TestCluster} from '../harness/cluster.js'
import {startEmbeddingEndpoint} from '../harness/embedding-endpoint.js'
import {runCli, runJson} from '../harness/run-cli.js'

const endpoint = await startEmbeddingEndpoint()
const directory = await mkdtemp(join(tmpdir(), 'text-'))
let cluster: TestCluster
beforeAll(async () => {
  cluster = await TestCluster.start({embedded: true, withAuth: true})
})
afterAll(async () => {
  await cluster?.stop()
  await endpoint.stop()
  await rm(directory, {recursive: true, force: true})
})

const path = (name: string) => join(directory, name)
const words = (...given: string[]) => ['documents', ...given, '--conf', cluster.conf]
const importing = (name: string, space: string, ...flags: string[]) =>
  runJson(words('import', path(name), '--into', `t/${space}`, ...flags))
const found = async (space: string, ...given: string[]) =>
  (await runJson(words('search', `t/${space}`, ...given))).body.data
const embed = (field: string) => ['--embed', field, '--embed-url', endpoint.url, '--model', 'm', '--yes']
/** The texts that the endpoint got since the last call. */
const embedded = () => endpoint.requests.splice(0).flatMap(({input}) => input)

async function write(files: Record<string, string | Buffer>): Promise<void> {
  for (const [name, content] of Object.entries(files)) {
    await mkdir(dirname(path(name)), {recursive: true})
    await writeFile(path(name), content)
  }
}

test('a folder is searched by its words', async () => {
  await write({
    'notes/home.md':
      '\ufeff# Home\r\n\r\n## Animals\r\n\r\nOur cat sleeps\x1b[2J.\r\n\r\n## Garage\r\n\r\nThe car is red.',
    'notes/deep/trip.txt': Buffer.from('\ufeffWe took the bus. 我们坐车去北京。', 'utf16le'),
    'notes/.hidden/x.md': 'cat',
    'notes/picture.png': '',
  })
  await mkdir(path('notes/empty.md'))
  await symlink('..', path('notes/deep/up'))
  const run = await runCli(words('import', path('notes'), '--into', 't/notes', '--create', '--yes'))
  expect([run.code, run.stdout, run.stderr]).toEqual([
    0,
    expect.stringMatching(/t\/notes +2 +3 +3 +0 +0 +0/),
    expect.stringMatching(/left out.*1, such as .*picture.png/),
  ])
  expect((await runCli(words('search', 't/notes', 'cat'))).stdout).toMatch(
    /^1\. {2}notes\/home.md:1 {2}Home > Animals {2}\([\d.]+\)\n {4}Our cat sleeps\\u001b\[2J\.\n$/,
  )
  expect(await found('notes', '北京')).toMatchObject([{source: 'notes/deep/trip.txt', heading: '', line: 1}])
  expect(await found('notes', 'pet')).toEqual([])
})

test('--embed adds the meaning, and the space records the model but no key', async () => {
  const environment = {OPENAI_API_KEY: 'sk-secret', OPENAI_BASE_URL: endpoint.url}
  const {body} = await runJson(words('import', path('notes'), '--into', 't/notes', ...embed('text')), {environment})
  expect(body.data).toMatchObject([{new: 0, embedded: 3}])
  expect(endpoint.requests.splice(0).at(-1)?.authorization).toBe('Bearer sk-secret')
  const space = JSON.stringify(await cluster.ask('GET', '/dbs/t/spaces/notes'))
  expect(space).toContain(`"embedding":{"fields":["heading","text"],"model":"m","url":"${endpoint.url}"}`)
  expect(space).not.toContain('sk-secret')

  const search = await runJson(words('search', 't/notes', 'pet'), {environment: {OPENAI_API_KEY: 'sk-secret'}})
  expect(search.body.data?.[0]).toMatchObject({heading: 'Home > Animals'})
  expect(endpoint.requests.splice(0)).toEqual([{input: ['pet'], authorization: undefined}])
  expect(await found('notes', 'pet', '--by', 'words')).toEqual([])
  expect((await found('notes', 'pet', 'red', '--by', 'meaning'))?.[0]).toMatchObject({heading: 'Home > Animals'})
  expect((await found('notes', 'pet', 'red'))?.[0]).toMatchObject({heading: 'Home > Garage'})
})

test('importing again embeds what changed, and removes what is gone from that folder', async () => {
  await write({'notes-old/a.md': 'a dog'})
  await importing('notes-old', 'notes')
  await write({'notes/home.md': '# Home\n\n## Animals\n\nOur dog barks.\nLoudly.\n\n## Garage\n\nThe car is red.'})
  embedded()
  expect((await importing('notes', 'notes', '--dry-run')).body.data).toMatchObject([
    {step: 'write 3 chunks (1 new) and remove 1'},
  ])
  expect((await importing('notes', 'notes', '--create')).body.data).toMatchObject([{new: 1, removed: 1, embedded: 1}])
  expect(embedded()).toEqual([expect.stringContaining('Our dog barks')])
  expect(await found('notes', 'red', '--by', 'words')).toMatchObject([{line: 8}])

  await rm(path('notes/deep'), {recursive: true})
  expect((await importing('notes', 'notes')).body.error?.code).toBe('UNCONFIRMED')
  expect((await importing('notes', 'notes', '--yes')).body.data).toMatchObject([{new: 0, removed: 1, embedded: 0}])
  const sources = (await found('notes', 'anything'))?.map(({source}) => source).toSorted()
  expect(sources).toEqual(['notes-old/a.md', 'notes/home.md', 'notes/home.md'])
})

test('an import that the endpoint ends keeps the old chunks', async () => {
  await write({'notes-old/a.md': 'a bus'})
  endpoint.script.push({status: 401})
  expect((await importing('notes-old', 'notes')).code).toBe(5)
  expect(await found('notes', 'dog', '--by', 'words', '--filter', 'source == "notes-old/a.md"')).toHaveLength(1)
})

test('the rows of a table get the vectors of their texts, the last row of an id that of its own', async () => {
  const filler = Array.from({length: 200}, (_, at) => `f${at},a vehicle`)
  const rows = ['id,title', 'a,a car', 'b,', `c,${'long '.repeat(5_000)}`, ...filler, 'a,a cat']
  await write({'things.csv': rows.join('\n')})
  const {code, body} = await importing('things.csv', 'things', '--create', ...embed('title'))
  expect([code, body.data]).toMatchObject([8, [{rows: 204, written: 202, replaced: 1, refused: 1}]])
  expect(await readFile(path('things.csv.rejected.jsonl'), 'utf8')).toMatch(/"line":4.*too long/)
  expect(await found('things', 'pet', '--limit', '1')).toMatchObject([{_id: 'a', title: 'a cat'}])

  await write({
    'more.jsonl': '{"id":"a","title":"a cat"}\n{"id":"f1"}\n{"id":"f2","title":""}\n{"id":"n","title":"a dog"}',
  })
  embedded()
  await importing('more.jsonl', 'things')
  expect(embedded()).toEqual(['a dog'])
  const {body: stored} = await runJson(words('get', 't/things', 'f1', 'f2', '--vectors'))
  expect(stored.data?.map(({title_vector: vector}) => Array.isArray(vector))).toEqual([true, false])
})

test('rows that each set a part of a document leave it the vector of its whole text', async () => {
  const rows = [
    {id: 'a', title: 'a cat', body: 'sleeps'},
    {id: 'b', title: 'a red'},
    {id: 'a', price: 5},
    {id: 'b', body: 'car'},
  ]
  await write({'parts.jsonl': rows.map((row) => JSON.stringify(row)).join('\n')})
  expect((await importing('parts.jsonl', 'parts', '--create', ...embed('title,body'))).code).toBe(0)
  const {body} = await runJson(words('get', 't/parts', 'a', 'b', '--vectors'))
  expect.soft(body.data?.map(({body_vector: vector}) => Array.isArray(vector))).toEqual([true, true])
  expect(embedded()).toContain('a red\ncar')
})

test('an import that the endpoint ends is resumed with the same model only', async () => {
  await write({'pets.csv': ['title', ...Array.from({length: 200}, (_, at) => `cat ${at}`)].join('\n')})
  const vectors = (count: number) => ({status: 200, body: {data: Array(count).fill({embedding: [1, 0, 0]})}})
  endpoint.script.push(vectors(1), vectors(64), {status: 401})
  const {body} = await importing('pets.csv', 'pets', '--create', ...embed('title'))
  expect(body.error?.hint).toMatch(/OPENAI_API_KEY.*; 64 rows are done; .* --resume$/)
  const dropped = await runCli(['space', 'fields', 'drop', 't/pets', 'title_vector', '--yes', '--conf', cluster.conf])
  expect(dropped.code).toBe(0)
  const withOther = embed('title').with(-2, 'other')
  expect((await importing('pets.csv', 'pets', ...withOther, '--resume')).body.error?.code).toBe('GUARD_FAILED')
  expect((await importing('pets.csv', 'pets', ...withOther, '--force=unfinished')).code).toBe(0)
  expect(await cluster.ask('POST', '/document/count', {db_name: 't', space_name: 'pets'})).toMatchObject({total: 200})
})

test('the chunks of a file that the folder leaves out stay while it exists', async () => {
  await write({'mixed/a.md': 'a cat', 'mixed/b.rst': 'a dog'})
  const both = ['import', path('mixed'), path('mixed/b.rst'), '--format', 'text', '--into', 't/mixed']
  expect((await runJson(words(...both, '--create', '--yes'))).body.data).toMatchObject([{new: 2}])
  expect((await importing('mixed', 'mixed')).body.data).toMatchObject([{new: 0, removed: 0}])
  await rm(path('mixed/b.rst'))
  expect((await importing('mixed', 'mixed', '--yes')).body.data).toMatchObject([{new: 0, removed: 1}])
  const {body} = await runJson(words('search', 't/mixed', '--like', 'x'))
  expect(body.error?.message).toBe('t/mixed has no vector field')
})

test('--encoding leaves the files of a folder in UTF-8 as they are', async () => {
  await write({'old/new.txt': 'a café', 'old/old.txt': Buffer.from('a thé', 'latin1')})
  const flags = ['--create', '--yes', '--encoding', 'windows-1252']
  const {stderr} = await runCli(words('import', path('old'), '--into', 't/old', ...flags))
  expect(stderr).toMatch(/read as Unicode despite --encoding: 1, such as .*new.txt/)
  expect((await found('old', 'café thé'))?.map(({text}) => text).toSorted()).toEqual(['a café', 'a thé'])
})

test('--encoding holds for a short file in GBK that is valid UTF-8 too', async () => {
  await write({'gbk/new.txt': '北京', 'gbk/old.txt': Buffer.from('d0bbd0bb', 'hex')})
  await importing('gbk', 'gbk', '--create', '--yes', '--encoding', 'gbk')
  expect((await found('gbk', '北京 谢谢'))?.map(({text}) => text).toSorted()).toEqual(['北京', '谢谢'])
})

test('a refused chunk is named by its file and line', async () => {
  await write({'refused/a.md': '# One\n\na cat'})
  await importing('refused', 'refused', '--create', ...embed('text'))
  await write({'refused/b.md': '# Two\n\na dog'})
  endpoint.script.push({status: 400})
  const {code, stderr} = await runCli(words('import', path('refused'), '--into', 't/refused'), {cwd: directory})
  expect([code, stderr]).toEqual([8, expect.stringMatching(/refused\/b.md:1: .*status 400/)])
})

test.each([
  ['plain.csv', 'title\na cat\na dog', false],
  ['keyed.jsonl', '{"id":"a","title":"a cat"}\n{"id":"b","title":"a dog"}', true],
])('--create --embed can be repeated only if the rows have ids: %s', async (name, content, hasIds) => {
  await write({[name]: content})
  const space = name.slice(0, name.indexOf('.'))
  expect((await importing(name, space, '--create', '--yes')).code).toBe(0)
  expect((await importing(name, space, '--create', ...embed('title'))).code === 0).toBe(hasIds)
  expect(await cluster.ask('POST', '/document/count', {db_name: 't', space_name: space})).toMatchObject({total: 2})
})

test('a file named .txt is a table only if it looks like one', async () => {
  await write({
    'prose.txt': 'Dear all, hello.\nSee you.\n\nBye',
    'table.txt': 'id\ttitle\n1\tA desk lamp\n2\tAn oak chair',
  })
  expect((await importing('prose.txt', 'prose', '--create', '--yes')).body.data).toMatchObject([{chunks: 1}])
  expect((await importing('table.txt', 'table', '--create', '--yes')).body.data).toMatchObject([{rows: 2}])
  expect(await found('table', 'lamp')).toMatchObject([{_id: '1'}])
})

test.each([
  ['notes', 'things', [], /lacks the fields of chunks/],
  ['notes', 'notes', ['--skip', 'x'], /--skip is for tables/],
  ['notes', 'notes', ['--model', 'other'], /embeds heading,text with m/],
  ['notes', 'new', ['--create', '--embed', 'body'], /no text field body/],
  ['notes', 'new', ['--create', '--model', 'm'], /need --embed FIELD/],
  [
    'notes',
    'new',
    ['--create', '--embed', 'text', '--model', 'm', '--embed-url', `${endpoint.url}/wrong`],
    /status 404/,
  ],
  ['pictures', 'new', ['--create'], /has no files of Markdown/],
  ['latin', 'new', ['--create'], /b.md is not UTF-8/],
])('%s into %s with %j is refused, and makes no space', async (name, space, flags, message) => {
  await write({'pictures/a.png': '', 'latin/a.md': 'fine', 'latin/b.md': Buffer.from('Grüße\n', 'latin1')})
  expect((await importing(name, space, ...flags, '--yes')).body.error?.message).toMatch(message)
  expect((await cluster.request('GET', '/dbs/t/spaces/new')).body.code).not.toBe(0)
})

test('--page embeds for its own page and for those who may read, and passes on no change', async () => {
  let child!: ChildProcess
  const running = runCli(words('search', 't/notes', '--page'), {
    onStart: (started) => {
      child = started
    },
  })
  try {
    const [printed] = await once(child.stdout ?? child, 'data')
    const {origin, hash} = new URL(printed)
    expect(hash).toBe('#/data/t/notes/search')
    const account = {authorization: `Basic ${btoa('root:secret')}`}
    const post = async (route: string, body: object, headers: object = account) => {
      const init = {
        method: 'POST',
        headers: {...headers},
        body: JSON.stringify({db_name: 't', space_name: 'notes', ...body}),
      }
      const response = await fetch(`${origin}${route}`, init)
      return [response.status, await response.json()]
    }
    const query = {field: 'text_vector', text: 'nothing'}
    expect(await (await fetch(`${origin}/ui`)).text()).toContain('<html')
    expect(await post('/ui/embed', query)).toMatchObject([200, {data: {feature: [0, 0, 1]}}])
    expect(await post('/document/count', {})).toMatchObject([200, {data: {total: 3}}])

    embedded()
    expect(await post('/ui/embed', query, {})).toMatchObject([expect.any(Number), {code: 3}])
    expect(await post('/document/count', {}, {})).toMatchObject([401, {code: 3}])
    expect(await post('/ui/embed', {...query, space_name: 'things'})).toMatchObject([400, {}])
    expect(await post('/ui/embed', query, {...account, origin: 'https://example.com'})).toMatchObject([403, {}])
    expect(await post('/document/delete', {document_ids: ['a']})).toMatchObject([403, {}])
    const [rebound] = await once(get(`${origin}/dbs`, {headers: {...account, host: 'example.com'}}), 'response')
    expect([rebound.resume().statusCode, embedded()]).toEqual([403, []])
  } finally {
    child.kill('SIGINT')
  }
  expect((await running).code).toBe(0)
})
