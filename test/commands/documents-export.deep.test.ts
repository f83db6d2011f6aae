/** Exports of a live cluster, each of which has to give the same documents again. */
import {mkdtemp, readdir, readFile, rm, stat, writeFile} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {afterAll, beforeAll, expect, test} from 'vitest'
import {parseJson, stringifyJson} from '../../src/entity/json.js'
import {TestCluster} from '../harness/cluster.js'
import {runCli, runJson} from '../harness/run-cli.js'

let cluster: TestCluster
let directory: string
/** What `contentOf` returned for `db/from` at the start. */
let stored: readonly string[]
const fields = [
  {name: 't', type: 'string'},
  {name: 'i', type: 'integer', index: {type: 'INVERTED'}},
  {name: 'l', type: 'long'},
  {name: 'f', type: 'float'},
  {name: 'd', type: 'double'},
  {name: 'when', type: 'date'},
  {name: 'tags', type: 'string_array'},
  {name: 'note', type: 'string', nullable: true},
  {name: 'v', type: 'vector', dimension: 3, index: {type: 'FLAT'}},
]
const odd = [
  '',
  ' ',
  ' a ',
  'a,b;c\td',
  '"',
  'x\r\ny\n',
  'NULL',
  '007',
  '厨房 ü',
  'Ωé',
  '[1',
  '\u2028',
  "it's",
  '=1+1',
  '\ufeffx',
  'a,",b',
  '","',
]
const documents = Array.from({length: 1_000}, (_, at) => ({
  _id: `${odd[at % odd.length]}${at}`,
  t: odd[(at + 3) % odd.length],
  i: at - 500,
  l: 9007199254740993n + BigInt(at),
  f: Math.fround(Math.sin(at) * 10 ** (at % 20)),
  d: Math.cos(at) / 3 ** (at % 50),
  when: `20${10 + (at % 80)}-02-03T04:05:06.${String(at * 7 + 1).padStart(9, '0')}Z`,
  tags: at % 3 === 0 ? (at % 2 === 0 ? [''] : []) : [odd[at % odd.length] ?? '', 'b'],
  note: ['', null, 'a\0b'][at % 3],
  v: [Math.fround(at / 7), Math.fround(-at * 1e17), Math.fround(1e-20 * at)],
}))

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'export-'))
  cluster = await TestCluster.start({embedded: true, withAuth: true})
  await cluster.ask('POST', '/dbs/db')
  for (const name of ['from', 'to']) {
    await cluster.ask('POST', '/dbs/db/spaces', {name, partition_num: 2, replica_num: 1, fields})
  }
  const body = stringifyJson({db_name: 'db', space_name: 'from', documents})
  await cluster.ask('POST', '/document/upsert?timeout=60000', body)
  stored = await contentOf('from')
})
afterAll(async () => {
  await cluster?.stop()
  await rm(directory, {recursive: true, force: true})
})

const path = (name: string) => join(directory, name)
const command = (...words: string[]) => runJson(['documents', ...words, '--conf', cluster.conf])

/** All documents as text, in the order of their ids. */
async function contentOf(space: string): Promise<string[]> {
  const file = path(`content-${space}-${Math.random()}.jsonl`)
  expect((await command('export', `db/${space}`, '--to', file)).code).toBe(0)
  return (await readFile(file, 'utf8')).trim().split('\n').toSorted()
}

/** The file must give the same documents in an empty space. */
async function expectSame(file: string, ...flags: string[]): Promise<void> {
  const imported = await command('import', file, '--into', 'db/to', ...flags)
  expect([imported.body.error, imported.body.data]).toMatchObject([
    undefined,
    [{written: documents.length, refused: 0}],
  ])
  expect(await contentOf('to')).toEqual(stored)
  const emptied = await command('delete', 'db/to', '--filter', 'i > -9999', '--yes')
  expect(emptied.body.data).toEqual([{space: 'db/to', deleted: documents.length}])
}

test.each(['csv', 'jsonl.gz', 'tsv.zst', 'parquet'])('%s gives the same documents again', async (ending) => {
  const file = path(`all.${ending}`)
  const exported = await command('export', 'db/from', '--to', file)
  expect([exported.body.error, exported.body.data]).toMatchObject([undefined, [{documents: documents.length}]])
  expect([/"tags":\[\]/, /"tags":\[""\]/].map((list) => stored.some((line) => list.test(line)))).toEqual([true, true])
  await expectSame(file)
})

test.each([0, 5, 1_000, 1_001])('--limit %i exports at most so many documents', async (limit) => {
  const file = path(`first-${limit}.jsonl`)
  const {body} = await command('export', 'db/from', '--to', file, '--limit', `${limit}`)
  const expected = Math.min(limit, documents.length)
  expect(body.data).toMatchObject([{documents: expected}])
  expect((await readFile(file, 'utf8')).split('\n')).toHaveLength(expected + 1)
})

test.each([
  ['gz', '1f8b'],
  ['zst', '28b52ffd'],
])('an export to .%s without documents is a valid file', async (ending, magic) => {
  const file = path(`none.jsonl.${ending}`)
  expect((await command('export', 'db/from', '--to', file, '--limit', '0')).code).toBe(0)
  expect(await readFile(file, 'hex')).toMatch(new RegExp(`^${magic}`))
})

test.each(['npy', 'npy.gz', 'npy.zst', 'fvecs.gz'])('vectors can have a file of their own: %s', async (ending) => {
  const [rest, flags] = [path(`rest-${ending}.csv`), ['--vectors', path(`v.${ending}`)]]
  expect((await command('export', 'db/from', '--to', rest, ...flags)).code).toBe(0)
  expect((await readFile(rest, 'utf8')).split('\n')[0]).toBe('_id,t,i,l,f,d,when,tags,note')
  await expectSame(rest, ...flags)
})

test('texts are no formulas in a file or in -o csv, unless the guard is turned off', async () => {
  for (const [flags, cell] of [
    [[], "'=1+1"],
    [['--no-formula-guard'], '=1+1'],
  ] as const) {
    const file = path(`formula${flags.length}.csv`)
    await command('export', 'db/from', '--to', file, '--fields', 't,i', '--filter', 'i = -490', ...flags)
    expect(await readFile(file, 'utf8')).toBe(`_id,t,i\n[110,${cell},-490\n`)
    const get = ['documents', 'get', 'db/from', '[110', '--columns', 't,i', '-o', 'csv']
    expect((await runCli([...get, ...flags, '--conf', cluster.conf])).stdout).toBe(`T,I\n${cell},-490\n`)
  }
})

test('fractions are refused for ivecs, and no file is left', async () => {
  const {body} = await command('export', 'db/from', '--to', path('whole.csv'), '--vectors', path('whole.ivecs'))
  expect(body.error?.message).toMatch(/ivecs takes whole numbers/)
  expect((await readdir(directory)).filter((name) => name.startsWith('whole'))).toEqual([])
})

test('an empty text and null replace what a document had', async () => {
  for (const values of [
    {t: 'old', note: 'old'},
    {t: '', note: null},
  ]) {
    await writeFile(path('one.jsonl'), JSON.stringify({_id: 'one', v: [1, 2, 3], ...values}))
    await command('import', path('one.jsonl'), '--into', 'db/to')
    expect((await command('get', 'db/to', 'one')).body.data).toMatchObject([values])
  }
  await command('delete', 'db/to', 'one', '--yes')
})

test.each(['[0,0,0]', '[[0,0,0],[1,1,1]]', '{"tags":["a"],"v":[0,0,0]}'])(
  'a search reads the vector in %s',
  async (json) => {
    await writeFile(path('query.json'), json)
    const {body} = await command('search', 'db/from', '--vector-file', path('query.json'), '--limit', '1')
    expect(body.data).toMatchObject([{_score: 0}])
  },
)

test('all spaces of a db are backed up as one version, and restored where they are missing', async () => {
  const backup = (...words: string[]) => runJson(['backup', ...words, '--conf', cluster.conf])
  const version = (await backup('create', 'db', '--to', directory)).body.data?.[0]?.version
  const restore = ['restore', 'db', '--from', directory, '--as', 'copy', '--backup-version', String(version)]
  expect((await backup(...restore)).body.data).toMatchObject([{space: 'copy/from'}, {space: 'copy/to'}])
  expect((await command('count', 'copy/from')).body.data).toMatchObject([{documents: documents.length}])
  const again = await backup(...restore)
  expect([again.code, again.body.data, again.body.warnings?.length]).toEqual([8, [], 2])
})

test('a backup or a restore of a db that fails names the spaces that it has not begun', async () => {
  const backup = (...words: string[]) => runCli(['backup', ...words, '--conf', cluster.conf])
  const storage = path('halfway')
  expect((await backup('create', 'db', '--to', storage)).code).toBe(0)
  const restore = await backup('restore', 'db', '--from', storage, '--as', 'halfway', '--replicas', '9')
  expect(restore.stderr).toContain('stopped at halfway/from; not begun: halfway/to')
  await writeFile(path('no-directory'), '')
  const create = await backup('create', 'db', '--to', path('no-directory'))
  expect(create.stderr).toContain('stopped at db/from; not begun: db/to')
})

test('backup show refuses a db, of which it would show one space', async () => {
  const {code, body} = await runJson(['backup', 'show', 'db', '--from', directory])
  expect([code, body.error?.message]).toEqual([2, 'db is not a space name'])
})

test('a filter and fields choose what is exported', async () => {
  const flags = ['--filter', 'i >= 498', '--fields', 'i', '--to', path('few.json')]
  expect((await command('export', 'db/from', ...flags)).code).toBe(0)
  const found = parseJson(await readFile(path('few.json'), 'utf8')) as {i: number}[]
  expect(found.map(({i}) => i).toSorted()).toEqual([498, 499])
})

test('an export that was killed continues, and is complete only then', async () => {
  const words = ['documents', 'export', 'db/from', '--to', path('killed.json.gz'), '--conf', cluster.conf]
  const state = join(directory, 'state')
  const environment = {XDG_STATE_HOME: state}
  const killed = await runCli(words, {
    environment,
    onStart: (child) => {
      const timer = setInterval(async () => {
        const part = await stat(path('killed.json.gz.part')).catch(() => null)
        if (part === null) return
        clearInterval(timer)
        child.kill('SIGKILL')
      }, 2)
    },
  })
  expect(killed.code).toBeNull()
  await expect(stat(path('killed.json.gz'))).rejects.toThrow()
  const again = await runCli([...words, '--resume'], {environment})
  expect(again.code).toBe(0)
  await expectSame(path('killed.json.gz'))
})

test('no file is left if that of the vectors cannot be written', async () => {
  const {code, body} = await command('export', 'db/from', '--to', path('b.csv'), '--vectors', '/no/such/b.npy')
  expect([code, body.error?.message]).toEqual([2, expect.stringMatching(/b\.npy cannot be written/)])
  expect(await readdir(directory)).not.toContain('b.csv.part')
})

test.each<[string[], number, RegExp]>([
  [[], 2, /--to is missing/],
  [['--to', '/no/such/a.csv'], 2, /a\.csv cannot be written/],
  [['--to', 'a.npy'], 2, /npy has only vectors/],
  [['--to', 'a.csv', '--fields', 'x'], 2, /db\/from has no field x/],
  [['--to', 'a.csv', '--resume'], 3, /no export to a\.csv was interrupted/],
  [['--to', '/dev/null'], 6, /already exists/],
])('%j ends with code %i', async (flags, exit, message) => {
  const {code, body} = await command('export', 'db/from', ...flags)
  expect([code, body.error?.message]).toEqual([exit, expect.stringMatching(message)])
})
