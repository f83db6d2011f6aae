/** Files of other programs, from their bytes to the documents of the space that is proposed for them. */
import {mkdtemp, readFile, rm, writeFile} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {parquetWriteBuffer} from 'hyparquet-writer'
import {afterAll, describe, expect, test} from 'vitest'
import {builderFor} from '../../../src/admin/topics/documents/document-builder.js'
import {documentFields} from '../../../src/admin/topics/documents/document-schema.js'
import type {ImportOptions} from '../../../src/admin/topics/documents/import-options.js'
import {openFile} from '../../../src/admin/topics/documents/opened-file.js'
import {proposalLines, proposeSpace, spaceForVearch} from '../../../src/admin/topics/documents/space-proposal.js'
import {neededTypes} from '../../../src/admin/topics/documents/widening.js'
import {parseJson} from '../../../src/entity/json.js'
import {systemDisk} from '../../../src/env/disk.js'
import type {Env} from '../../../src/env/env.js'
import {systemRandom} from '../../../src/env/random.js'
import type {EncodedColumn} from '../../../src/formats/encoder.js'
import {fileEncoder} from '../../../src/formats/file-encoder.js'
import {plainReading, type ReadingOptions} from '../../../src/formats/row-source.js'

const directory = await mkdtemp(join(tmpdir(), 'ordinary-'))
afterAll(() => rm(directory, {recursive: true, force: true}))

const sample = (name: string) => readFile(new URL(`../../formats/samples/${name}`, import.meta.url))

interface Flags extends Partial<ReadingOptions> {
  readonly map?: Readonly<Record<string, string>>
  /** Of a space that exists. */
  readonly fields?: readonly object[]
}

/** A row that is refused is its reason. Null values are left out. */
async function imported(name: string, content: string | Uint8Array, {map = {}, fields, ...reading}: Flags = {}) {
  const path = join(directory, name)
  await writeFile(path, content)
  const options: ImportOptions = {
    ...{reading: {...plainReading, ...reading}, map: new Map(Object.entries(map)), skip: [], vectors: null},
    ...{decimal: null, dates: null, firstRowId: null, rowsMax: null, resume: false, startsAgain: false},
  }
  const file = await openFile({disk: systemDisk, random: systemRandom} as Env, path, options.reading, null)
  await file.close()
  const notes: string[] = []
  const space = proposeSpace({
    onNote: (note) => notes.push(String(note)),
    ...options,
    ...file.source,
    space: 'items',
    path,
    rows: file.head,
    vectors: null,
    servers: 1,
  })
  const schema = {
    db: 'shop',
    space: 'items',
    documents: 0,
    fields: documentFields(fields ?? space.fields, space.indexes),
  }
  const build = builderFor(file, schema, options)
  const documents = file.head.map((row) => {
    const built = build(row, '', null)
    if ('reason' in built) return String(built.reason)
    const entries = Object.entries(parseJson(built.json) as object)
    return Object.fromEntries(entries.filter(([key, value]) => value !== null && !(key === '_id' && value === '')))
  })
  const faultyFields = file.head.map((row) => Object(build(row, '', null)).field)
  return {space, notes, documents, faultyFields, wider: Object.fromEntries(neededTypes({file, schema, options}))}
}

const documentsOf = async (...of: Parameters<typeof imported>) => (await imported(...of)).documents

test('a header is no title if vectors without quotes make the rows wider', async () => {
  await expect(imported('bare.csv', 'id,title,v\na,Lamp,[0.1, 0.2]\nb,Chair,[0.2, 0.3]\n')).rejects.toThrow(
    'it has 4 cells, and the header has 3',
  )
})

test('a vector that is refused as a whole is named by its field', async () => {
  const fields = [{name: 'v', type: 'vector', dimension: 2}]
  expect((await imported('elements.csv', '_id,v0,v1\na,1,\n', {fields})).faultyFields).toEqual(['v'])
})

test.each([
  ['@id,id', {_id: 'b', id_2: 'a'}],
  ['ID#,Id', {_id: 'b', ID: 'a'}],
  ['I.D.,t', {_id: 'a', t: 'b'}],
])('of the columns %s, the plainest name has the ids', async (header, document) => {
  expect(await documentsOf('ids.csv', `${header},v\na,b,"[1,2]"\n`)).toEqual([{...document, v: [1, 2]}])
})

test.each([
  {id: 'a', _id: 'b'},
  {a: 'v0', v: 'v'},
])('--map %j would lose a column, and is refused', async (map) => {
  const fields = [
    {name: 'a', type: 'double'},
    {name: 'v', type: 'vector', dimension: 2},
  ]
  await expect(imported('lost.csv', 'a,b,t,v0,v1\n1,2,x y,1,2\n', {map, fields})).rejects.toThrow(
    '--map gives a column two',
  )
})

describe('the same documents', () => {
  const [a, b] = ['"text":"x y","n":1.5,"v":[1,2]', '"text":"z","n":null,"v":[3,4]']
  const csv = (first: string, second: string) => `id,text,n,v\na,x y,1.5,"${first}"\nb,z,n/a,"${second}"\n`

  test.each([
    [
      'columns.json',
      '{"id":{"0":"a","1":"b"},"text":{"0":"x y","1":"z"},"n":{"0":1.5,"1":null},"v":{"0":[1,2],"1":[3,4]}}',
    ],
    ['labels.json', '{"text":{"a":"x y","b":"z"},"n":{"a":1.5,"b":null},"v":{"a":[1,2],"b":[3,4]}}'],
    ['index.json', `{"a":{${a}},"b":{${b}}}`],
    ['split.json', '{"columns":["text","n","v"],"index":["a","b"],"data":[["x y",1.5,[1,2]],["z",null,[3,4]]]}'],
    ['table.json', `{"schema":{"primaryKey":["index"]},"data":[{"index":0,"id":"a",${a}},{"index":1,"id":"b",${b}}]}`],
    ['lists', '{"id":["a","b"],"text":["x y","z"],"n":[1.5,NaN],"v":[[1,2],[3,4]]}\n'],
    ['answer.json', `{"vectors":[{"id":"a",${a}},{"id":"b",${b}}],"namespace":""}`],
    ['nan.jsonl', `{"id":"a",${a},}\n{"id":"b",${b.replace('null', 'NaN')}}`],
    ['list.jsonl', `[\n{"id":"a",${a}},\n{"id":"b",${b}}\n]`],
    ['returns.jsonl', `{"id":"a",${a}}\r{"id":"b",${b}}\r`],
    ['tuples.csv', csv('(1.0, 2.0)', '(3.0, 4.0)')],
    ['scalars.csv', csv('[np.float32(1.0), np.float32(2.0)]', '[np.float32(3.0), np.float32(4.0)]')],
    ['arrays.csv', csv('array([1., 2.], dtype=float32)', '[[3.\n 4.]]')],
    ['spaced.csv', csv('1,0 2,0', '[3,00, 4,00]')],
    ['postgres.tsv', csv('{1,2}', '{3,4}')],
    ['labels.csv', ',text,n,v\na,x y,1.5,[1 2]\nb,z,,[3 4]\n'],
    ['filtered.csv', ',id,text,n,v\n4,a,x y,1.5,[1 2]\n9,b,z,,[3 4]\n'],
  ])('%s', async (name, content) => {
    expect(await documentsOf(name, content)).toEqual([
      {_id: 'a', text: 'x y', n: 1.5, v: [1, 2]},
      {_id: 'b', text: 'z', v: [3, 4]},
    ])
  })

  test.each(['pandas.xlsx', 'pandas.parquet'])('%s', async (name) => {
    expect(await documentsOf(name, await sample(name))).toEqual([
      {_id: 'a', title: 'Desk lamp', price: 9.99, ok: true, made: '2024-03-14T08:30:00Z', embedding: [0.5, -1]},
      {_id: 'b', title: '厨房 <&>', ok: false, made: '2024-01-02T00:00:00Z', embedding: [3, 0.125]},
    ])
  })
})

const answer = (embedding: unknown) => ({
  object: 'list',
  data: [
    {index: 1, embedding: [3, 4]},
    {index: 0, embedding},
  ],
})

const tooWide = 'it has 3 cells, and the header has 2'

test.each<[string, string, readonly unknown[], Flags?]>([
  ['wide.csv', 'id,0,1\na,0.5,2\n', [{_id: 'a', vector: [0.5, 2]}]],
  ['savetxt.txt', '5.0e-01 2.0e+00\n1.0e+00 3.0e+00\n', [{vector: [0.5, 2]}, {vector: [1, 3]}]],
  ['quarters.csv', 'name,q1,q2,q3,q4\na,1,2,3,4\n', [{name: 'a', q1: 1, q2: 2, q3: 3, q4: 4}]],
  ['one.csv', 'text\na; b\nc; d\n"e, f"\ng\n', ['a; b', 'c; d', 'e, f', 'g'].map((text) => ({text}))],
  [
    'titled.csv',
    'Products\nby the shop\nid,text\na,b\nc,d\n',
    [
      {_id: 'a', text: 'b'},
      {_id: 'c', text: 'd'},
    ],
  ],
  ['comma.csv', 'Sales, by year\nname,2023,2024\na,1,2\n', [{name: 'a', f_2023: 1, f_2024: 2}]],
  ['prose.csv', 'id,text\na,b, c\nd,e f\ng,h, i\nj,k, l\n', [tooWide, {_id: 'd', text: 'e f'}, tooWide, tooWide]],
  ['joined.csv', 'id,text\na,b\nid,text\n', [{_id: 'a', text: 'b'}, 'it repeats the header']],
  ['gap.csv', 'text\na b\n""\n\nc\n', [{text: 'a b'}, {text: ''}, {text: 'c'}]],
  ['numbers.csv', ',text\n0,a\n1,b\n', [{text: 'a'}, {text: 'b'}]],
  [
    'index.csv',
    ',text\n101,a\n205,b\n',
    [
      {index: 101, text: 'a'},
      {index: 205, text: 'b'},
    ],
  ],
  ['names.csv', '2024,a b,a_b,\nw,x,y,z\n', [{f_2024: 'w', a_b_2: 'x', a_b: 'y', column_4: 'z'}]],
  [
    'codes.csv',
    'version,room,cost\n1.10,12 34,$5\n2.3,5,€5\n',
    [
      {version: '1.10', room: '12 34', cost: '$5'},
      {version: '2.3', room: '5', cost: '€5'},
    ],
  ],
  [
    'zones.csv',
    't,a,b,c\nx,2024-04-01 08:00:00+02,2024-04-01 08:00:00 EST,05/05/2024\n',
    [{t: 'x', a: '2024-04-01T06:00:00Z', b: '2024-04-01 08:00:00 EST', c: '2024-05-05T00:00:00Z'}],
  ],
  [
    'total.csv',
    't,u,n\nTotal,,1\nb,c,2\nTotal,,3\n',
    [{t: 'Total', n: 1}, {t: 'b', u: 'c', n: 2}, 'it is the sum of the rows above it'],
  ],
  [
    'typed.jsonl',
    '{"t":"12","at":[52.520008,13.404954],"v":[1,2,3]}',
    [{t: '12', at: [52.520008, 13.404954], v: [1, 2, 3]}],
  ],
  ['document.json', '{"title":"a","authors":[{"n":1},{"n":2}]}', [{title: 'a', authors: [{n: 1}, {n: 2}]}]],
  ['values.json', '[["a",[1,2]]]', [{_id: 'a', v: [1, 2]}], {names: ['id', 'v']}],
  [
    'dict.csv',
    `t,m\na,"{'s': ""it's"", 'ok': True, 'l': [1, None]}"\nb,{'s': a.md}\n`,
    [
      {t: 'a', m: {s: "it's", ok: true, l: [1, null]}},
      {t: 'b', m: {s: 'a.md'}},
    ],
  ],
  [
    'pinecone.jsonl',
    '{"id":"a","values":[1,2],"metadata":{"page":3}}',
    [{_id: 'a', values: [1, 2], page: 3, metadata: {page: 3}}],
    {map: {page: 'metadata.page'}},
  ],
  [
    'chroma.json',
    '{"ids":["a"],"embeddings":[[1,2]],"documents":["x"],"metadatas":[{"n":1}],"uris":null,"included":["documents","metadatas"]}',
    [{_id: 'a', embedding: [1, 2], document: 'x', metadata: {n: 1}}],
  ],
  ['openai.json', JSON.stringify(answer('AACAPwAAAEA=')), [{embedding: [1, 2]}, {embedding: [3, 4]}]],
  [
    'batch.jsonl',
    `${JSON.stringify({custom_id: 'a', response: {body: answer([1, 2])}})}\n{"custom_id":"b","response":null,"error":{}}`,
    [{_id: 'a-0', embedding: [1, 2]}, {_id: 'a-1', embedding: [3, 4]}, 'it is a request of a batch that failed'],
  ],
])('%s', async (name, content, documents, flags) => {
  expect(await documentsOf(name, content, flags)).toEqual(documents)
})

test.each([`['red' 'light, blue']`, `[red, 'light, blue']`, '{red,"light, blue"}', `[np.str_('red'), "light, blue"]`])(
  'the list %s',
  async (list) => {
    const documents = await documentsOf('list.csv', `t,tags\na,"${list.replaceAll('"', '""')}"\n`)
    expect(documents).toEqual([{t: 'a', tags: ['red', 'light, blue']}])
  },
)

test('`{}` is an empty list beside lists of PostgreSQL, and otherwise an object', async () => {
  expect(await documentsOf('empty.csv', 't,tags,meta\na,"{""light blue""}",{}\nb,{},{}\n')).toEqual([
    {t: 'a', tags: ['light blue'], meta: {}},
    {t: 'b', tags: [], meta: {}},
  ])
})

test.each<[string, readonly unknown[], Flags?]>([
  [
    'endless.parquet',
    [
      {title: 'a b', until: 'infinity', day: '-infinity'},
      {title: 'c d', until: '2024-01-02T00:00:00Z', day: '2024-01-02T00:00:00Z'},
    ],
  ],
  ['int96.parquet', [{title: 'a b', at: '2024-01-02T00:00:00Z'}, expect.stringContaining('INT96')]],
  [
    'arrays.npz',
    [
      {_id: 'a', page: 1, embedding: [0.5, -1], model: 'm'},
      {_id: '厨😀', page: 2, embedding: [3, 0.125], model: 'm'},
    ],
  ],
  ['split.npz', [{vector: [0.5, -1]}, {vector: [3, 0.125]}], {sheet: 'train'}],
  ['split.npz', [{vector: [0.5, -1]}], {sheet: 'test'}],
  [
    'sheets.xlsx',
    [
      {title: 'a b', zip: '01067', day: '2024-02-29T00:00:00Z', time: '08:30:00', spent: '30:00:00', share: 0.15},
      expect.stringContaining('a formula without a result'),
    ],
    {sheet: 'Sheet'},
  ],
  [
    'duckdb.parquet',
    [
      {
        title: 'a b',
        at: '08:30:01.5',
        span: 'P0M3DT0S',
        rates: {k: 0.35},
        item: {price: 1.5, sums: ['12345678901234567.89'], image: 'data:application/octet-stream;base64,/w=='},
      },
    ],
  ],
])('%s', async (name, documents, flags) => {
  expect(await documentsOf(name, await sample(name), flags)).toEqual(documents)
})

test.each([
  ['<i8', 'False', BigInt64Array.of(2n ** 60n + 1n, 2n), [2n ** 60n + 1n, 2]],
  ['<i8', 'True', BigInt64Array.of(2n ** 60n + 1n, 2n), [2n ** 60n + 1n, 2]],
  ['<f4', 'False', Float32Array.of(0.5, 2), [0.5, 2]],
])('a row of a matrix of %s (by columns: %s) is an exact list in a json field', async (type, order, row, vector) => {
  const header = `{'descr': '${type}', 'fortran_order': ${order}, 'shape': (1, 2), }\n`
  const start = Buffer.from(`\x93NUMPY\x01\x00${String.fromCharCode(header.length)}\x00${header}`, 'latin1')
  const file = Buffer.concat([start, new Uint8Array(row.buffer)])
  expect(await documentsOf('row.npy', file, {fields: [{name: 'vector', type: 'json'}]})).toEqual([{vector}])
})

test.each<[string, string | null, RegExp, string]>([
  ['short.csv', 'id,v\na,[ 0.1 -0.2 ... 0.3\t0.4]\n', /NumPy shortened the vectors in column v/, '--skip v'],
  ['bare.csv', 'a,x,"[1, 2]"\n', /has no header/, '--names'],
  ['open.json', '{"a":{"x":"1"},"b":{"x":"2"}}', /whether a, b are its rows or its columns/, "orient='records'"],
  ['sheets.xlsx', null, /has rows in the sheets Sheet, Notes/, '--sheet'],
  ['split.npz', null, /not the columns of one table: train, test/, '--sheet'],
])('%s is refused with its cause', async (name, content, cause, hint) => {
  await expect(imported(name, content ?? (await sample(name)))).rejects.toMatchObject({
    message: expect.stringMatching(cause),
    hint: expect.stringContaining(hint),
  })
})

test.each(['pandas.xlsx', 'arrays.npz'])(
  '%s with a changed byte is refused, or gives the same documents',
  async (name) => {
    const whole = await sample(name)
    const documents = await documentsOf(name, whole)
    for (let at = 60; at < whole.indexOf('PK\x01\x02'); at += 211) {
      const changed = whole.map((byte, index) => (index === at ? byte ^ 0x10 : byte))
      const found = await documentsOf(name, changed).catch((thrown: Error) => thrown.message)
      expect(found).toEqual(typeof found === 'string' ? expect.stringContaining('is damaged') : documents)
    }
  },
)

test('prose gets a full-text index, and no index limits the length of a text', async () => {
  const {space} = await imported('faq.csv', 'question,topic,price,page\nHow do I reset the password?,login,30,1\n')
  expect(proposalLines(space)).toEqual([
    '  question  string  nullable  index INVERTED  index FTS  english',
    '  topic  string  nullable  index INVERTED',
    '  price  double  nullable  index INVERTED',
    '  page  long  nullable  index INVERTED',
  ])
  const long = 'x'.repeat(2_000)
  const second = await documentsOf('faq2.csv', `question,topic,price\n${long},${long},9.99\n`, {fields: space.fields})
  expect(second).toEqual([{question: long, topic: long, price: 9.99}])
})

test('a space for Vearch has only what Vearch has', async () => {
  const {space} = await imported('v.csv', 'title,ok,v\nDesk lamp,true,[1 2]\n')
  expect(proposalLines(spaceForVearch(space))).toEqual([
    '  title  string  index INVERTED',
    '  ok  string  index BITMAP',
    '  v  vector  2  index HNSW  L2',
  ])
})

test('a field that is too narrow is widened, unless that would round its other numbers', async () => {
  const fields = Object.entries({t: 'string', a: 'integer', b: 'long', c: 'long'}).map(([name, type]) => ({name, type}))
  const rows = 't,a,b,c\nx,5000000000,1,1\nx,1,9.99,1\nx,1,1,0.5\nx,1,1,9007199254740993\n'
  const {wider, documents} = await imported('narrow.csv', rows, {fields})
  expect(wider).toEqual({a: 'long', b: 'double'})
  expect(documents[1]).toBe(
    'it is not an integer; to widen the field: vearchctl space fields widen shop/items b double',
  )
})

test.each([
  ['a.jsonl', '{"n":30,"x":30.0,"v":[3e+20,1]}\n{"n":1,"x":3e+20,"v":[1,2]}\n'],
  ['a.csv', '30,30.0,"[3e+20,1]"\n1,3e+20,"[1,2]"\n'],
])('in the export %s, no other program takes a double for an integer', async (path, text) => {
  const columns = [
    {name: 'n', type: 'long'},
    {name: 'x', type: 'double'},
    {name: 'v', type: 'vector'},
  ] as const
  const encoder = await fileEncoder({path, format: null, guardsFormulas: true}, columns, null)
  const huge = 3n * 10n ** 20n
  expect(
    String(
      await encoder.add([
        {n: 30, x: 30, v: [huge, 1]},
        {n: 1, x: huge, v: [1, 2]},
      ]),
    ),
  ).toBe(text)
})

test('a short row gets no elements of a vector from the row before it', async () => {
  const eight = (of: (at: number) => unknown) => Array.from({length: 8}, (_, at) => of(at))
  const text = `id,${eight((at) => `v${at}`)}\na,${eight(() => 0.5)}\nb,${eight(() => 1.5)}\nc,9.5\n`
  const documents = await documentsOf('short.csv', text)
  expect(documents).toMatchObject([{_id: 'a'}, {_id: 'b'}, expect.stringContaining('element 2 is null')])
})

test('the hint quotes a column with an apostrophe for the shell', async () => {
  const fields = [{name: 'title', type: 'string'}]
  await expect(imported('owners.csv', "id,title,owner's name\n1,a lamp,Ann\n", {fields})).rejects.toMatchObject({
    hint: `to leave them out: --skip 'owner'\\''s name'`,
  })
})

describe('an exported json field is proposed as one', () => {
  async function exported(name: string, type: 'json' | 'string', values: readonly unknown[]) {
    const columns = [
      {name: 'meta', type},
      {name: 'v', type: 'vector'},
    ] as const
    const encoder = await fileEncoder({path: name, format: null, guardsFormulas: true}, columns, null)
    const documents = values.map((meta) => ({meta, v: [0.5, 1]}))
    const parts = [await encoder.begin(), await encoder.add(documents), await encoder.end()]
    const found = await imported(name, Buffer.concat(parts))
    return [found.space.fields[0]?.type, found.documents.map((document) => Object(document).meta ?? null)]
  }

  test.each(['csv', 'tsv', 'jsonl', 'parquet'])('from .%s, if some values are objects or lists', async (ending) => {
    for (const values of [
      [{a: 1}, {b: [2n ** 60n]}],
      [{a: 1}, 'text', '12', '', -5, true, null],
      [['a'], 'b'],
      [['a'], 'n/a'],
      [{}, 5],
    ])
      expect(await exported(`mixed.${ending}`, 'json', values)).toEqual(['json', values])
  })

  test.each([[['a', '1']], [[1, true]], [[null]], [[['a']]], [[[0.5, 2]]]])(
    'from Parquet, also with %j',
    async (values) => {
      expect(await exported('plain.parquet', 'json', values)).toEqual(['json', values])
    },
  )

  test('and a string field is not', async () => {
    expect(await exported('texts.parquet', 'string', ['{"a": 1}'])).toEqual(['string', ['{"a": 1}']])
    for (const values of [
      ['{"a": 1}', 'a word'],
      ['"Yes"', '"No"'],
    ])
      expect(await exported('texts.csv', 'string', values)).toEqual(['string', values])
  })
})

describe('a json field gets a text that looks like another value', () => {
  const json = (...names: string[]) => names.map((name) => ({name, type: 'json'}))

  test('from a JSON column of pyarrow', async () => {
    const documents = await documentsOf('json.parquet', await sample('json.parquet'), {fields: json('meta', 'v')})
    expect(documents.map((document) => Object(document).meta)).toEqual([
      ...['123', 'true', 'null', '', '[1, 2]', "{'a': 1}"],
      ...[123, undefined, undefined, 'word', {a: '1'}],
    ])
  })

  test('from JSON and VARIANT of DuckDB, at any depth', async () => {
    const flags = {fields: json('meta', 'l', 's', 'k', 'va', 'v'), map: {k: 's.k'}}
    const [first] = await documentsOf('variant.parquet', await sample('variant.parquet'), flags)
    expect(first).toMatchObject({meta: '123', l: ['1', 2], s: {k: '1'}, k: '1', va: '123'})
  })

  test('from a path into the objects of CSV', async () => {
    const flags = {fields: json('meta', 'page', 'title'), map: {page: 'meta.page'}}
    const [first] = await documentsOf('part.csv', 'title,meta\na,"{""page"":""12""}"\n', flags)
    expect(first).toMatchObject({page: '12'})
  })

  test('but null without quotes is null', async () => {
    const documents = await documentsOf('null.csv', 'title,meta\na,{}\nb,null\nc,"""null"""\n')
    expect(documents).toEqual([{title: 'a', meta: {}}, {title: 'b'}, {title: 'c', meta: 'null'}])
  })
})

describe('the space for an export', () => {
  async function again(name: string, columns: readonly EncodedColumn[], documents: Record<string, unknown>[]) {
    const encoder = await fileEncoder({path: name, format: null, guardsFormulas: true}, columns, null)
    return imported(name, Buffer.concat([await encoder.begin(), await encoder.add(documents), await encoder.end()]))
  }

  test('to Parquet has the types of its fields, whatever the values look like', async () => {
    const fields: [string, EncodedColumn['type'], unknown][] = [
      ['day', 'string', '2024-04-01'],
      ['open', 'string', '01/02/2024'],
      ['features', 'string', '[1.5, 2]'],
      ['values', 'string_array', ['1', '2']],
      ['stock', 'integer', 1],
      ['count', 'double', 2],
      ['early', 'date', '1677-12-01T00:00:00Z'],
      ['v0', 'float', 0.5],
      ['v1', 'float', 1.5],
      ['v2', 'float', 2.5],
      ['v3', 'float', 3.5],
      ['colour', 'vector', [1, 2]],
      ['embedding', 'vector', [0.5, 1, 2]],
    ]
    const columns = fields.map(([name, type]) => ({name, type}))
    const document = Object.fromEntries(fields.map(([name, , value]) => [name, value]))
    const {space, documents, notes} = await again('typed.parquet', columns, [document])
    expect(space.fields).toMatchObject(columns)
    expect([documents, notes]).toEqual([[document], []])
  })

  test('to Parquet by an earlier version has its json fields', async () => {
    const columnData = ['meta', 'title'].map((name) => ({name, data: ['"1"']}))
    const file = parquetWriteBuffer({columnData, kvMetadata: [{key: 'vearchctl.json_columns', value: '["meta"]'}]})
    expect(await documentsOf('earlier.parquet', new Uint8Array(file))).toEqual([{meta: '1', title: '"1"'}])
  })

  test.each(['"geo"', '7', 'null'])('to Parquet with the unknown type %s gets the type of its values', async (type) => {
    const kvMetadata = [{key: 'vearchctl.types', value: `{"place": ${type}, "day": "string"}`}]
    const columnData = ['place', 'day'].map((name) => ({name, data: ['2024-04-01']}))
    const {space} = await imported('later.parquet', Buffer.from(parquetWriteBuffer({columnData, kvMetadata})))
    expect(space.fields.map((field) => field.type)).toEqual(['date', 'string'])
  })

  test.each<[string, unknown[], number]>([
    ['csv', ['a', 'b'], 1],
    ['csv', [true, 1], 1],
    ['jsonl', ['a', 1], 1],
    ['jsonl', ['1', 1], 1],
    ['jsonl', ['a', 'b'], 0],
    ['jsonl', [1, 2n ** 60n], 0],
    ['csv', [1, 2.5], 0],
    ['csv', [{}, 'a'], 0],
  ])('to .%s says whether it changes a json field: %#', async (ending, values, count) => {
    const columns = [
      {name: 'meta', type: 'json'},
      {name: 'v', type: 'vector'},
    ] as const
    const documents = values.map((meta) => ({meta, v: [0.5, 1]}))
    const {notes} = await again(`scalars.${ending}`, columns, documents)
    expect(notes).toEqual(Array(count).fill(expect.stringContaining('meta may have JSON values')))
  })
})

test('Parquet with two columns of one name is refused', async () => {
  await expect(imported('twice.parquet', await sample('twice.parquet'))).rejects.toThrow('has two columns a')
})
