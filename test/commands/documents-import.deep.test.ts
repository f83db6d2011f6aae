/** Imports into a live cluster, as a new user makes them. */

import {mkdtemp, readFile, rm, writeFile} from 'node:fs/promises'
import {createServer} from 'node:http'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {parquetWriteBuffer} from 'hyparquet-writer'
import {afterAll, beforeAll, describe, expect, test} from 'vitest'
import {TestCluster} from '../harness/cluster.js'
import {freePorts} from '../harness/etcd.js'
import {runCli, runJson} from '../harness/run-cli.js'

let cluster: TestCluster
let directory: string
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'import-'))
  cluster = await TestCluster.start({embedded: true, withAuth: true})
})
afterAll(async () => {
  await cluster?.stop()
  await rm(directory, {recursive: true, force: true})
})

const path = (name: string) => join(directory, name)
const words = (...given: string[]) => ['documents', 'import', ...given, '--conf', cluster.conf]
const importing = (...given: string[]) => runJson([...words(...given), '--yes'])

async function documentsOf(space: string, ids: readonly string[]): Promise<readonly unknown[]> {
  const body = {db_name: 'shop', space_name: space, document_ids: ids, vector_value: true}
  const {documents} = (await cluster.ask('POST', '/document/query', body)) as {documents: readonly unknown[]}
  return documents
}

test('a file becomes a space and its documents, and what is wrong is kept aside', async () => {
  const lines = [
    'sku;title;price;made;tags;embedding',
    'a;"Lamp; red";12,50;13.04.2024;["light"];[0.1, 0.2, 0.25]',
    'b;Chair;about 5;14.04.2024;["wood"];[1, 0, 0]',
    'c;Table;1.349,00;15.04.2024;["wood","steel"];[1, 0]',
    'd;Shelf;;;[];[0.5 0.5 0.5]',
  ]
  await writeFile(path('products.csv'), `All products\r\n\r\n${lines.join('\r\n')}\r\n`)
  await writeFile(path('clean.csv'), [lines[0], lines[1], lines[4]].join('\n'))
  const asked = await runCli(words(path('clean.csv'), '--into', 'shop/products', '--create', '--map', 'id=sku'))
  expect([asked.code, asked.stderr]).toEqual([
    7,
    expect.stringMatching(/ {2}price {2}double.*create space shop\/products/s),
  ])

  const created = await importing(path('clean.csv'), '--into', 'shop/products', '--create', '--map', 'id=sku')
  expect([created.code, created.body.data]).toMatchObject([0, [{rows: 2, written: 2, refused: 0, refusedFile: null}]])
  const {code, body} = await importing(path('products.csv'), '--into', 'shop/products', '--map', 'id=sku')
  expect([code, body.data]).toMatchObject([8, [{rows: 4, written: 2, refused: 2}]])
  expect(await documentsOf('products', ['a', 'b', 'c', 'd'])).toEqual([
    {
      _id: 'a',
      title: 'Lamp; red',
      price: 12.5,
      made: '2024-04-13T00:00:00Z',
      tags: ['light'],
      embedding: [0.1, 0.2, 0.25],
    },
    {_id: 'd', title: 'Shelf', price: null, made: null, tags: [], embedding: [0.5, 0.5, 0.5]},
  ])
  const refused = (await readFile(path('products.csv.rejected.jsonl'), 'utf8')).trim().split('\n')
  expect(refused.map((line) => JSON.parse(line) as unknown)).toMatchObject([
    {line: 5, field: 'price', value: 'about 5', reason: 'it is not a number', document: {sku: 'b', title: 'Chair'}},
    {line: 6, field: 'embedding', value: '[1, 0]', reason: 'it has 2 numbers, and the field has 3 dimensions'},
  ])
})

test.each(['id=sku,code=sku', 'id=sku,id=code'])(
  '--map %s is refused, because one of them would be lost',
  async (map) => {
    await writeFile(path('twice.csv'), 'sku,code,title\na,1,a red lamp\n')
    const {code, stderr} = await runCli(words(path('twice.csv'), '--into', 'shop/twice', '--create', '--map', map))
    expect([code, stderr]).toEqual([2, expect.stringContaining(`--map has both ${map.replace(',', ' and ')}`)])
  },
)

test('--skip leaves out one of the numbered columns of a vector', async () => {
  await writeFile(path('numbered.csv'), 'id,v0,v1,v2,v3,v4\na,1,2,3,4,5\n')
  expect((await importing(path('numbered.csv'), '--into', 'shop/numbered', '--create', '--skip', 'v4')).code).toBe(0)
  expect(await documentsOf('numbered', ['a'])).toEqual([{_id: 'a', v: [1, 2, 3, 4]}])
})

describe('into a space that exists', () => {
  beforeAll(async () => {
    await cluster.ask('POST', '/dbs/shop').catch(() => {})
    const vector = {name: 'v', type: 'vector', dimension: 2, index: {type: 'FLAT'}}
    const fields = [{name: 'n', type: 'integer'}, {name: 't', type: 'string', index: {type: 'INVERTED'}}, vector]
    await cluster.ask('POST', '/dbs/shop/spaces', {name: 'items', partition_num: 2, replica_num: 1, fields})
  })

  test('vectors come from a matrix, or from numbered columns', async () => {
    const header = `{'descr': '<f4', 'fortran_order': False, 'shape': (2, 2), }\n`
    const npy = Buffer.concat([
      Buffer.from(`\x93NUMPY\x01\x00${String.fromCharCode(header.length)}\x00${header}`, 'latin1'),
      new Uint8Array(new Float32Array([0.1, 2, 3, 4]).buffer),
    ])
    await writeFile(path('v.npy'), npy)
    await writeFile(path('n.csv'), 'id,n\nx,1\ny,2\n')
    await writeFile(path('short.csv'), 'id,n\nx,1\n')
    await writeFile(path('numbered.csv'), 'id,v_0,v_1\nz,5,6.5\n')
    const into = ['--into', 'shop/items']
    expect((await importing(path('n.csv'), ...into, '--vectors', path('v.npy'))).code).toBe(0)
    expect((await importing(path('numbered.csv'), ...into)).code).toBe(0)
    expect((await importing(path('v.npy'), ...into, '--map', 'v=vector', '--row-ids')).code).toBe(0)
    expect(await documentsOf('items', ['x', 'y', 'z', '0', '1'])).toMatchObject([
      {_id: 'x', n: 1, v: [0.1, 2]},
      {_id: 'y', n: 2, v: [3, 4]},
      {_id: 'z', v: [5, 6.5]},
      {_id: '0', v: [0.1, 2]},
      {_id: '1', v: [3, 4]},
    ])
    const both = await importing(path('n.csv'), path('short.csv'), ...into, '--vectors', path('v.npy'))
    expect([both.code, both.body.error?.message]).toEqual([2, expect.stringContaining('--vectors is for one file')])
    const short = await importing(path('short.csv'), ...into, '--vectors', path('v.npy'))
    expect([short.code, short.body.error?.message]).toEqual([2, expect.stringMatching(/has 1 rows, and .*v.npy has 2/)])
  })

  test('vectors in JSON are not paired with other ids, nor taken from another list', async () => {
    await writeFile(path('rows.csv'), 'sku,n\np,1\nq,2\nr,3\n')
    const pair = async (ids: string, lists: (at: number) => object, field = '') => {
      await writeFile(path('keyed.jsonl'), [...ids].map((id, at) => JSON.stringify({id, ...lists(at)})).join('\n'))
      const flags = ['--into', 'shop/items', '--map', 'id=sku', '--vectors', `${field}${path('keyed.jsonl')}`]
      const {error} = (await importing(path('rows.csv'), ...flags)).body
      return error?.message ?? Object((await documentsOf('items', ['r']))[0]).v
    }
    const withSpan = (at: number) => ({span: [0, 9], embedding: [at, 1]})
    expect(await pair('prq', withSpan)).toMatch(/^row 2 has the id q in .*, but r in /)
    expect(await pair('qrs', withSpan)).toMatch(/^row 1 has the id p in .*, but q in /)
    expect(await pair('pqr', withSpan)).toEqual([2, 1])
    expect(await pair('123', (at) => ({embedding: [0, 9], v: [at, 2]}), 'v=')).toEqual([2, 2])
    expect(await pair('pqr', () => ({a: [1, 2], b: [3, 4]}))).toMatch(/several lists of numbers: a, b$/)
  })

  test('a title and a code that is stored as a number are reported, once', async () => {
    await writeFile(path('codes.csv'), 'Stock\nid,n,v\nc1,1,[1 2]\nc2,007,[1 2]\nc3,008,[1 2]\n')
    const {code, stderr} = await runCli(words(path('codes.csv'), '--into', 'shop/items'))
    expect([code, stderr.match(/the title above the header|line \d: n \d+: it looks like a code/g)]).toEqual([
      0,
      ['the title above the header', 'line 4: n 007: it looks like a code'],
    ])
  })

  test.each([
    ['period[M]', true],
    ['timedelta64[us]', true],
    ['int64', false],
  ])('a column that was a %s in pandas has a note: %s', async (type, hasNote) => {
    const columnData = [
      {name: 'id', data: ['c1']},
      {name: 'n', data: [648n]},
      {name: 'v', data: ['[1 2]']},
    ]
    const value = JSON.stringify({columns: [{field_name: 'n', numpy_type: type}]})
    await writeFile(
      path('pandas.parquet'),
      new Uint8Array(parquetWriteBuffer({columnData, kvMetadata: [{key: 'pandas', value}]})),
    )
    const {code, stderr} = await runCli(words(path('pandas.parquet'), '--into', 'shop/items'))
    expect([code, /column n of .* is a (.*) of pandas/.exec(stderr)?.[1]]).toEqual([0, hasNote ? type : undefined])
  })

  test('a document that only the server can judge is refused alone', async () => {
    const documents = Array.from({length: 40}, (_, at) => ({_id: `m${at}`, n: at, ...(at === 17 ? {} : {v: [at, 1]})}))
    await writeFile(path('m.jsonl'), documents.map((document) => JSON.stringify(document)).join('\n'))
    const {code, body} = await importing(path('m.jsonl'), '--into', 'shop/items')
    expect([code, body.data]).toMatchObject([8, [{written: 39, refused: 1}]])
    expect(await readFile(path('m.jsonl.rejected.jsonl'), 'utf8')).toMatch(
      /^\{"line":18,.*"reason":"a new document needs v".*\}\n$/,
    )
  })

  test('the last row with an id wins, and every row is counted once, across batches, files and an interruption', async () => {
    const lines = Array.from({length: 3_000}, (_, at) => `{"id":"r${at % 700}","n":${at},"v":[1,2]}\n`)
    await writeFile(path('r1.jsonl'), `${lines.join('')}{"id":"r0","n":"x"}\n{"id":"r1","t":"part"}\n`)
    const command = [path('r1.jsonl'), path('r2.jsonl'), '--into', 'shop/items']
    expect((await importing(...command)).code).toBe(3)
    await writeFile(path('r2.jsonl'), '{"id":"r2","n":-1}\n{"id":"new","n":1}\n{"id":"new","n":2,"v":[1,2]}\n')
    expect((await importing(...command, '--resume')).body.data).toMatchObject([
      {rows: 3_002, written: 699, replaced: 2_302, refused: 1},
      {rows: 3, written: 2, replaced: 0, refused: 1},
    ])
    expect(await documentsOf('items', ['r0', 'r1', 'r2', 'r699', 'new'])).toMatchObject([
      {n: 2_800},
      {n: 2_801, t: 'part'},
      {n: -1},
      {n: 2_799},
      {n: 2},
    ])
  })

  test('the tables of import and upsert show what was replaced', async () => {
    await writeFile(path('twice.csv'), 'id,n,v\nt,1,"[1,2]"\nt,2,"[1,2]"\n')
    const run = await runCli(words(path('twice.csv'), '--into', 'shop/items'))
    expect(run).toEqual({
      code: 0,
      stdout: expect.stringMatching(/ROWS +WRITTEN +REFUSED +REPLACED .*\n\S+ +2 +1 +0 +1 /),
      stderr: expect.stringContaining('rows replaced by a later one with the same id: 1;'),
    })
    const documents = '[{"_id":"t","n":3},{"_id":"t","n":4}]'
    const {body} = await runJson(['documents', 'upsert', 'shop/items', documents, '--conf', cluster.conf])
    expect(body.data).toEqual([true, false].map((replaced) => ({id: 't', error: null, replaced})))
  })

  test('an id in two date ranges is two documents', async () => {
    const fields = [
      {name: 'day', type: 'date'},
      {name: 'v', type: 'vector', dimension: 2, index: {type: 'FLAT'}},
    ]
    const ranges = [2024, 2025].map((year) => ({name: `y${year}`, value: `${year + 1}-01-01`}))
    const partition_rule = {type: 'RANGE', field: 'day', ranges}
    await cluster.ask('POST', '/dbs/shop/spaces', {
      name: 'days',
      partition_num: 1,
      replica_num: 1,
      fields,
      partition_rule,
    })
    await writeFile(path('days.csv'), 'id,day,v\na,2024-01-01,1 2\na,2025-01-01,1 2\na,2025-02-01,1 2\n')
    expect((await importing(path('days.csv'), '--into', 'shop/days')).body.data).toMatchObject([
      {written: 2, replaced: 1},
    ])
    expect(await cluster.ask('GET', '/dbs/shop/spaces/days')).toMatchObject({doc_num: 2})
  })

  test('a file that turns out to be cut off says what was imported of it', async () => {
    await writeFile(path('cut.json'), `[${'{"id":"cut","n":1,"v":[1,2]},\n'.repeat(10_000)}`)
    const {code, body} = await importing(path('cut.json'), '--into', 'shop/items')
    expect([code, body.error?.outcome, body.error?.hint]).toEqual([
      2,
      'unknown',
      expect.stringMatching(/^of the first 10000 rows, 10000 were imported and 0 refused/),
    ])
  })

  test.each([
    ['unknown', 'id,n,v\nfirst,1,"[1,2]"\n'],
    ['rejected', 'id,n,v\nfirst,one,"[1,2]"\n'],
  ])('a failure in the second file has the outcome %s after %j', async (outcome, first) => {
    await writeFile(path(`${outcome}.csv`), first)
    await writeFile(path('second.csv'), 'id,colour\nsecond,red\n')
    const {body} = await importing(path(`${outcome}.csv`), path('second.csv'), '--into', 'shop/items')
    expect(body.error).toMatchObject({message: expect.stringContaining('colour'), outcome})
  })

  test('standard input must have as many rows as its vectors', async () => {
    await writeFile(path('two.jsonl'), '[1,2]\n[3,4]\n')
    const run = await runCli(words('-', '--into', 'shop/items', '--vectors', path('two.jsonl')), {input: 'id,n\nx,1\n'})
    expect([run.code, run.stderr]).toEqual([2, expect.stringContaining('do not have the same number of rows')])
  })

  test('a router that takes no vectors in base64 gets arrays', async () => {
    const router = new URL(cluster.routers[0]?.url ?? '')
    const bodies: string[] = []
    const older = createServer(async (request, response) => {
      const chunks: Buffer[] = []
      for await (const chunk of request) chunks.push(chunk as Buffer)
      const {method = 'GET', url = '/', headers} = request
      const body = method === 'GET' ? undefined : Buffer.concat(chunks).toString()
      if (url.startsWith('/document/upsert')) bodies.push(body ?? '')
      const {authorization = ''} = headers
      const answer = await fetch(new URL(url, router), {method, headers: {authorization}, ...(body ? {body} : {})})
      response.writeHead(answer.status).end((await answer.text()).replace(/,"vector_formats":\[.*?\]/, ''))
    })
    const [port] = await freePorts(1)
    await new Promise<void>((resolve) => older.listen(port, '127.0.0.1', resolve))
    try {
      await writeFile(path('older.jsonl'), '{"_id":"o","n":1,"v":[0.1,2]}')
      const run = await importing(path('older.jsonl'), '--into', 'shop/items', '--router', `127.0.0.1:${port}`)
      expect([run.code, bodies]).toEqual([0, [expect.stringContaining('"v":[0.1,2]')]])
      expect(await documentsOf('items', ['o'])).toMatchObject([{_id: 'o', v: [0.1, 2]}])
    } finally {
      older.close()
      older.closeAllConnections()
    }
  })

  test('standard input is read like a file', async () => {
    const run = await runCli([...words('-', '--into', 'shop/items'), '-o', 'csv', '--no-headers'], {
      input: 'id,n,v\ns1,1,"[1,2]"\ns2,2,"[1,2]"\n',
    })
    expect([run.code, run.stdout]).toEqual([0, expect.stringMatching(/^stdin,2,2,0,/)])
  })

  test('the same command with --resume goes on in a later file, also with --create', async () => {
    const command = [path('part1.csv'), path('part2.csv'), '--into', 'shop/parts', '--create']
    await writeFile(path('part1.csv'), 'n,v\n1,"[1,2]"\n')
    expect((await importing(...command)).body.error?.message).toMatch(/part2.csv does not exist/)
    await writeFile(path('part2.csv'), 'n,v\n2,"[1,2]"\n')
    expect((await importing(...command, '--resume')).body.data).toMatchObject([{written: 1}, {written: 1}])
    expect(await cluster.ask('GET', '/dbs/shop/spaces/parts')).toMatchObject({doc_num: 2})
    expect((await importing(...command, '--resume')).code).toBe(3)
  })

  test.each<[string, string, number, RegExp, RegExp]>([
    ['id,n,colour\n1,2,red\n', '--into shop/items', 2, /no fields of shop\/items: colour/, /--skip colour/],
    ['id,n\n1,2\n', '--into shop/nothing', 3, /space shop\/nothing does not exist/, /--create/],
    ['id,n\n1,2\n', '', 2, /--into is missing/, /documents import .*w\.csv --into shop\/products --create/],
    ['id,n\n1,2\n', '--into shop/new --create', 2, /has no vectors/, /--vectors FILE/],
    ['id,n\n1,2\n', '--into shop/items --map m=n', 2, /shop\/items has no field m/, /_id, n, t, v/],
  ])('%j %s ends with code %i', async (text, flags, exit, message, hint) => {
    await writeFile(path('w.csv'), text)
    const {code, body} = await importing(path('w.csv'), ...flags.split(' ').filter(Boolean))
    expect([code, body.error?.message, body.error?.hint]).toEqual([
      exit,
      expect.stringMatching(message),
      expect.stringMatching(hint),
    ])
  })
})

test('a file that leaves something open is refused before there is a space for it', async () => {
  await writeFile(path('open.csv'), 'id,made,weight,v\na,01/02/2024,"1,234","[1, 2]"\n')
  const into = ['--into', 'shop/open', '--create']
  const open = await importing(path('open.csv'), ...into)
  expect([open.code, open.body.error?.hint]).toEqual([2, expect.stringContaining('--decimal')])
  const decided = await importing(path('open.csv'), ...into, '--decimal', ',', '--dates', 'dmy')
  expect([decided.code, decided.body.data]).toMatchObject([0, [{written: 1}]])
  expect(await documentsOf('open', ['a'])).toMatchObject([{made: '2024-02-01T00:00:00Z', weight: 1.234}])
})

test('--limit imports only the first rows, and flags that would choose nothing are refused by name', async () => {
  const rows = (ids: string) => [...ids].map((id, size) => JSON.stringify({id, size, v: [size, 1]})).join('\n')
  await writeFile(path('many.jsonl'), rows('abcd'))
  await writeFile(path('more.jsonl'), rows('ef'))
  const into = ['--into', 'shop/limited']
  const first = await importing(path('many.jsonl'), ...into, '--create', '--limit', '2')
  expect([first.code, first.body.data]).toMatchObject([0, [{rows: 2, written: 2}]])
  expect(await documentsOf('limited', ['a', 'b', 'c'])).toMatchObject([{_id: 'a'}, {_id: 'b'}])
  const both = await importing(path('many.jsonl'), path('more.jsonl'), ...into, '--limit', '5')
  expect(both.body.data).toMatchObject([{rows: 4}, {rows: 1}])
  const filtered = await importing(path('many.jsonl'), ...into, '--filter', 'size > 2')
  const deleted = await runJson([
    'documents',
    'delete',
    'shop/limited',
    'a',
    '--limit',
    '1',
    '-y',
    '--conf',
    cluster.conf,
  ])
  expect([filtered, deleted].map(({code, body}) => [code, body.error?.message])).toEqual([
    [2, '--filter does not choose what this command changes'],
    [2, '--limit does not choose what this command changes'],
  ])
})

test('a field that is too narrow for a later file is widened after a confirmation, and only then', async () => {
  await writeFile(path('whole.csv'), 'id,topic,stock\na,lamps,1\n')
  await writeFile(path('half.csv'), `id,topic,stock\nb,${'x'.repeat(5_000)},2.5\n`)
  const command = [path('half.csv'), '--into', 'shop/narrow']
  expect((await importing(path('whole.csv'), '--into', 'shop/narrow', '--create')).code).toBe(0)
  const asked = await runCli(words(...command))
  expect([asked.code, asked.stderr]).toEqual([
    8,
    expect.stringContaining('space fields widen shop/narrow stock double'),
  ])
  expect((await importing(...command)).code).toBe(0)
  expect(await documentsOf('narrow', ['a', 'b'])).toMatchObject([{stock: 1}, {stock: 2.5, topic: 'x'.repeat(5_000)}])
})

test('an import does not widen a field whose stored numbers that would round', async () => {
  await writeFile(path('large.csv'), 'id,topic,stock\na,lamps,9007199254740993\n')
  await writeFile(path('fraction.csv'), 'id,topic,stock\nb,lamps,2.5\n')
  expect((await importing(path('large.csv'), '--into', 'shop/large', '--create')).code).toBe(0)
  expect((await importing(path('fraction.csv'), '--into', 'shop/large')).code).toBe(8)
})

test('a path of --map that no row has is named', async () => {
  await writeFile(path('paths.jsonl'), '{"id":"a","v":[1,2],"m":{"page":3}}\n{"id":"b","v":[2,1],"m":{}}\n')
  const flags = ['--into', 'shop/paths', '--create', '--yes', '--map', 'page=m.page,line=m.lnie']
  const {code, stderr} = await runCli(words(path('paths.jsonl'), ...flags))
  expect([code, stderr.match(/--map: .*/g)]).toEqual([
    0,
    [`--map: none of the first 2 rows of ${path('paths.jsonl')} has a value at m.lnie`],
  ])
})

test('an account that may only use documents can import', async () => {
  await writeFile(path('own.jsonl'), '{"_id":"a","v":[1,2]}\n')
  expect((await importing(path('own.jsonl'), '--into', 'shop/own', '--create')).code).toBe(0)
  await cluster.ask('POST', '/users', {name: 'app', password: 'app-Secret_9', role_name: 'defaultDocumentAdmin'})
  await writeFile(path('app.txt'), 'app-Secret_9')
  await writeFile(path('own.jsonl'), '{"_id":"b","v":[3,4]}\n')
  const asApp = (space: string) =>
    importing(path('own.jsonl'), '--into', `shop/${space}`, '--user', 'app', '--password-file', path('app.txt'))
  expect((await asApp('own')).code).toBe(0)
  expect(await documentsOf('own', ['b'])).toMatchObject([{v: [3, 4]}])
  expect((await asApp('absent')).body.error?.message).toMatch(/absent.*not_exist/)
})

test('a key of JSON that first occurs late in the file goes to its field', async () => {
  await writeFile(path('first.jsonl'), '{"id":"a","title":"a lamp","unit_price":1,"note":"x"}')
  await importing(path('first.jsonl'), '--into', 'shop/late', '--create')
  const early = `{"title":"${'a chair '.repeat(50)}"}\n`.repeat(4_000)
  await writeFile(path('late.jsonl'), `${early}{"id":"z","title":"a bed","Unit price":5,"note":"y","other":1}`)
  const {code} = await importing(path('late.jsonl'), '--into', 'shop/late', '--skip', 'note,*')
  expect([code, await documentsOf('late', ['z'])]).toEqual([0, [{_id: 'z', title: 'a bed', unit_price: 5, note: null}]])
})

test('a file that is named twice is imported once', async () => {
  await writeFile(path('twice.csv'), 'title,price\na red lamp,1\n')
  const {code, body} = await importing(
    path('twice.csv'),
    `${directory}/./twice.csv`,
    '--into',
    'shop/twice',
    '--create',
  )
  expect([code, body.data]).toMatchObject([0, [{rows: 1, written: 1}]])
})

test('--row-ids counts on through the files, also after an interruption', async () => {
  const [first, second, third] = [path('rows1.csv'), path('rows2.csv'), path('rows3.csv')]
  const flags = ['--into', 'shop/rows', '--create', '--row-ids']
  await writeFile(first, 'n,v\n0,"[1,2]"\n1,"[1,2]"\n')
  await writeFile(second, 'n,v\n2,"[1,2]"\n')
  expect((await importing(first, second, third, ...flags)).code).toBe(3)
  await writeFile(third, 'n,v\n3,"[1,2]"\n')
  const reordered = await importing(second, first, third, ...flags, '--resume')
  expect(reordered.body.error?.message).toContain('other options')
  const resumed = await importing(first, second, third, ...flags, '--resume')
  expect(resumed.body.data).toMatchObject([{written: 2}, {written: 1}, {written: 1}])
  expect(await documentsOf('rows', ['0', '1', '2', '3'])).toMatchObject([{n: 0}, {n: 1}, {n: 2}, {n: 3}])
})

test('--row-ids says that a column of ids takes precedence', async () => {
  await writeFile(path('both.csv'), 'id,v\na,"[1,2]"\n')
  const command = words(path('both.csv'), '--into', 'shop/both', '--row-ids', '--yes')
  expect((await runCli([...command, '--create'])).stderr).toContain('--row-ids: the ids in')
  expect((await runCli([...command, '--skip', 'id'])).stderr).not.toContain('--row-ids')
  expect(await documentsOf('both', ['a', '0'])).toMatchObject([{_id: 'a'}, {_id: '0'}])
})

test('--create says how to go on if the space exists', async () => {
  const command = [path('again1.csv'), path('again2.csv'), '--into', 'shop/again', '--create']
  await writeFile(path('again1.csv'), 'n,v\n1,"[1,2]"\n')
  expect((await importing(...command)).code).toBe(3)
  await writeFile(path('again2.csv'), 'n,v\n2,"[1,2]"\n')
  expect((await importing(...command)).body.error).toMatchObject({
    message: expect.stringContaining('was interrupted after 1 rows'),
    hint: 'continue it with --resume, or begin again with --force=unfinished',
  })
  expect((await importing(...command, '--force=unfinished')).code).toBe(0)
  for (const more of [[], ['--dry-run']]) {
    const {body} = await importing(...command, ...more)
    expect(body.error).toMatchObject({code: 'SPACE_EXIST', hint: expect.stringContaining('leave out --create')})
  }
  expect(await cluster.ask('GET', '/dbs/shop/spaces/again')).toMatchObject({doc_num: 2})
})

test.each(['csv', 'parquet'])('--create keeps the json field of an export to .%s', async (ending) => {
  const documents = [{a: 1}, 'text', -5].map((meta, at) => ({_id: `${at}`, meta, v: [1, 2]}))
  await writeFile(path('meta.jsonl'), documents.map((document) => JSON.stringify(document)).join('\n'))
  await importing(path('meta.jsonl'), '--into', `shop/to_${ending}`, '--create')
  await runJson(['documents', 'export', `shop/to_${ending}`, '--to', path(`meta.${ending}`), '--conf', cluster.conf])
  await importing(path(`meta.${ending}`), '--into', `shop/from_${ending}`, '--create')
  expect(await documentsOf(`from_${ending}`, ['0', '1', '2'])).toEqual(documents)
})
