/** The commands for fields and indexes, and what the other commands make of the types bool and json and of nullable vectors. */
import {mkdtemp, rm} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {afterAll, beforeAll, expect, test} from 'vitest'
import {withFields} from '../../src/entity/field-changes.js'
import {runCli, runJson} from '../harness/run-cli.js'
import {WholeCluster} from '../harness/whole-cluster.js'

let directory: string
let cluster: WholeCluster
const command = async (line: string, ...rest: string[]) => {
  const {body} = await runJson([...line.split(' '), ...rest, '--yes', '--conf', cluster.conf])
  expect(body, line).toMatchObject({ok: true, warnings: []})
  return body.data ?? []
}
const post = (verb: string, space_name: string, body: object, to = cluster) =>
  to.ask<{documents: unknown[]}>('POST', `/document/${verb}`, {db_name: 'db', space_name, ...body})
const contentOf = async (space: string, of = cluster) =>
  (await post('query', space, {sort: ['_id'], vector_value: true}, of)).documents
const documents = [
  {_id: 'a', text: 'a lamp', sold: true, meta: {page: 7, id: 2n ** 70n, by: {names: ['ann', '=1']}}, v: [1, 0]},
  {_id: 'b', text: 'a chair', sold: false, meta: '12'},
  {_id: 'c', text: 'a table', sold: false, meta: null},
]

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'schema-'))
  cluster = await WholeCluster.start({directory})
  await cluster.ask('POST', '/dbs/db')
  const fields = [{name: 'text', type: 'string', index: {type: 'FTS'}}]
  await cluster.ask('POST', '/dbs/db/spaces', {name: 'items', partition_num: 2, replica_num: 1, fields})
})
afterAll(async () => {
  await cluster?.process.end('SIGKILL')
  await rm(directory, {recursive: true, force: true})
})

test('fields and indexes are added, widened and dropped', async () => {
  for (const field of [
    'sold bool --index BITMAP',
    'meta json',
    'n integer',
    'v vector --dimension 2 --index HNSW metric_type=Cosine',
  ])
    await command(`space fields add db/items ${field}`)
  await command('space fields widen db/items n long')
  await command('space fields drop db/items n')
  await command('space index add db/items meta INVERTED')
  await command('space index add db/items text INVERTED --name exact')
  await command('space index drop db/items __idx__text_FTS')
  await command('space index add db/items text FTS analyzer=english')
  expect((await command('space index list db/items')).map(({name, params}) => [name, params])).toEqual([
    ['sold', null],
    ['v', {metric_type: 'Cosine'}],
    ['meta_inverted', null],
    ['exact', null],
    ['text_fts', {analyzer: 'english'}],
  ])
  await post('upsert', 'items', {documents})
  expect(await contentOf('items')).toEqual(documents)
  await command('meta validate')
})

test.each([
  ['meta.page > 5 && "ann" in meta.by.names', 1],
  ['!(meta.page > 5)', 2],
  ['sold == false && text contains "ab"', 1],
  ['_id in ["a", "b"] && v == null', 1],
])('the filter %s counts %i', async (filter, count) => {
  expect(await command('documents count db/items --filter', filter)).toMatchObject([{documents: count}])
})

test.each(['jsonl', 'csv', 'parquet'])('an export as %s is imported unchanged', async (format) => {
  const {schema} = await cluster.ask<{schema: {fields: object[]}}>('GET', '/dbs/db/spaces/items')
  await cluster.ask('POST', '/dbs/db/spaces', {name: format, replica_num: 1, fields: schema.fields})
  await command('documents export db/items --to', join(directory, `items.${format}`))
  await command('documents import', join(directory, `items.${format}`), '--into', `db/${format}`)
  expect(await contentOf(format)).toEqual(documents)
})

test('they are migrated, also the loss of a vector', async () => {
  const other = await WholeCluster.start({directory: join(directory, 'other')})
  try {
    await runCli(['context', 'create', 'old', '--conf', cluster.conf])
    await runCli(['context', 'create', 'new', '--conf', other.conf])
    const migrate = async () => (await runJson('migrate --from old --to new db/items --yes'.split(' '))).body.data
    expect(await migrate()).toMatchObject([{written: 3, verdict: 'equal'}])
    await post('upsert', 'items', {documents: [{_id: 'a', v: null}]})
    expect(await migrate()).toMatchObject([{written: 1, verdict: 'equal'}])
    expect(await contentOf('items', other)).toEqual(await contentOf('items'))
  } finally {
    await other.process.end('SIGKILL')
  }
})

test('partitions that have missed a change of the fields get it from a router', async () => {
  const [{key, record, modRevision} = {}] = await command('space show db/items')
  const changed = JSON.stringify(withFields(Object(record), [{name: 'late', type: 'bool'}]))
  await command('meta put', String(key), changed, '--if-rev', String(modRevision))
  await expect.poll(() => contentOf('items')).toMatchObject([{late: false}, {late: false}, {late: false}])
})
