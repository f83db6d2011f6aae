/** `migrate` between two clusters of this program. The tests follow each other. `live-vearch.deep.test.ts` has a Vearch as the source. */
import {mkdtemp, readdir, readFile, rm, writeFile} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {afterAll, beforeAll, expect, test} from 'vitest'
import {basic} from '../harness/cluster.js'
import {home, runCli, runJson} from '../harness/run-cli.js'
import {until} from '../harness/until.js'
import {WholeCluster} from '../harness/whole-cluster.js'
import {contentOf, fillSource, item, upsert, vector} from './migration-source.js'

const items = 3_000
const line = ['migrate', '--from', 'old', '--to', 'new', '--yes']
const migrate = (...rest: string[]) => runJson([...line, ...rest])
let directory: string
let source: WholeCluster
let target: WholeCluster

async function expectSameDocuments(): Promise<void> {
  for (const [space, prefix, count] of [
    ['shop/items', 'I', items + 1],
    ['logs/visits', 'V', 250],
  ] as const)
    expect(await contentOf(target, space, prefix, count)).toEqual(await contentOf(source, space, prefix, count))
}

const canRead = (user: string, password: string) =>
  target
    .ask('POST', '/document/query', {db_name: 'shop', space_name: 'goods', document_ids: ['I1']}, basic(user, password))
    .then(
      () => true,
      () => false,
    )

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'migrate-'))
  source = await WholeCluster.start({directory: join(directory, 'old')})
  target = await WholeCluster.start({directory: join(directory, 'new')})
  await fillSource(source, {items, replicas: 1})
  await runCli(['context', 'create', 'old', '--conf', source.conf])
  await runCli(['context', 'create', 'new', '--conf', target.conf])
})

afterAll(async () => {
  await Promise.all([source, target].map((cluster) => cluster?.process.end('SIGKILL')))
  await rm(directory, {recursive: true, force: true})
})

test('a dry run has the sizes, and changes nothing', async () => {
  const {body} = await migrate('--dry-run')
  expect(body.data?.map(({step}) => step)).toContain('copy shop/items: 3000 documents with 0.2 MB of vectors')
  expect(await target.ask('GET', '/dbs')).toEqual([])
})

test.each([
  [['shop/nothing'], 3, 'the source has no shop/nothing'],
  [['--read-only'], 6, 'read-only'],
])('%j is refused', async (rest, code, message) => {
  expect((await migrate(...rest)).body.error).toMatchObject({exit: code, message: expect.stringContaining(message)})
})

test('a cluster is not migrated into itself', async () => {
  expect((await runJson(['migrate', '--from', 'old', '--to', 'old', '--yes'])).body.error?.message).toContain(
    'the same cluster',
  )
})

test('what the target had before is not changed without --force=existing', async () => {
  await target.ask('POST', '/users', {name: 'bob', password: 'another', role_name: 'defaultSpaceAdmin'})
  await target.ask('POST', '/users', {name: 'cy', password: 'of-cy', role_name: 'defaultSpaceAdmin'})
  expect((await migrate()).body.error).toMatchObject({
    exit: 6,
    message: expect.stringContaining('user bob exists in the target'),
  })
  expect(await target.ask('GET', '/dbs')).toEqual([])
})

test('a run that is killed is continued, and does not read again what it has copied', async () => {
  const states = join(home, '.local', 'state', 'vearchctl', 'migrations')
  const copied = async () => {
    const [name = ''] = (await readdir(states).catch(() => [])).filter((one) => one.endsWith('.json'))
    const text = await readFile(join(states, name), 'utf8').catch(() => '{}')
    return Number(JSON.parse(text).progress?.['shop/items']?.read.source ?? 0)
  }
  const killed = await runCli([...line, '--force=existing', '--rate', '300'], {
    onStart: (child) =>
      void until('a page is copied', async () => (await copied()) > 0).finally(() => child.kill('SIGKILL')),
  })
  expect([killed.code, await copied()]).toEqual([null, expect.toSatisfy((count) => count < items)])
  const {code, stdout, stderr} = await runCli([...line, '--json', '--verbose'])
  expect([code, stderr]).toEqual([0, expect.stringContaining('continue to make shop/items equal')])
  expect(JSON.parse(stdout).data).toMatchObject([
    {space: 'shop/items', documents: items, sameSearches: 10, verdict: 'equal'},
    {space: 'logs/visits', documents: 300, written: 300, sameSearches: 10, verdict: 'equal'},
  ])
  await expectSameDocuments()
  expect([await canRead('ann', 'of-ann'), await canRead('bob', 'of-bob')]).toEqual([true, true])
})

test('a second run writes nothing', async () => {
  const {code, body} = await migrate()
  expect([code, body.data]).toMatchObject([
    0,
    [
      {written: 0, deleted: 0},
      {written: 0, deleted: 0},
    ],
  ])
})

test('a router of the other cluster is refused on either side', async () => {
  await runCli(['context', 'create', 'mixed', '--conf', source.conf, '--router', target.url])
  const refusal = {exit: 6, message: expect.stringContaining('it has another space shop/items')}
  expect((await migrate('--router', source.url)).body.error).toMatchObject(refusal)
  expect((await runJson(['migrate', '--from', 'mixed', '--to', 'new', '--yes'])).body.error).toMatchObject(refusal)
  expect((await migrate('--router', target.url)).code).toBe(0)
})

test('a failure of the source says so, and names its context', async () => {
  await source.ask('POST', '/roles', {name: 'viewer', privileges: {ResourceDocument: 'ReadOnly'}})
  await source.ask('POST', '/users', {name: 'viewer', password: 'of-viewer', role_name: 'viewer'})
  const file = join(directory, 'password')
  await writeFile(file, 'of-viewer', {mode: 0o600})
  await runCli(['context', 'create', 'limited', '--conf', source.conf, '--user', 'viewer', '--password-file', file])
  await runCli(['context', 'create', 'down', '--conf', source.conf, '--etcd', '127.0.0.1:1'])
  for (const [context, message] of [
    ['limited', /^in the source: .*ResourceSpace/],
    ['down', /^in the source: .*127\.0\.0\.1:1/],
  ] as const) {
    const {body} = await runJson(['migrate', '--from', context, '--to', 'new', '--dry-run', '--force=existing'])
    const hint = expect.stringContaining(`vearchctl context show ${context}`)
    expect(body.error).toMatchObject({message: expect.stringMatching(message), hint})
  }
  await source.ask('DELETE', '/users/viewer')
})

test('settings follow into a space that an earlier run has created', async () => {
  const steps = async () => JSON.stringify((await migrate('shop', '--dry-run')).body.data)
  await source.ask('POST', '/config/shop/items', {slow_search_time: 77})
  expect(await steps()).toContain('/config/shop/items')
  await migrate('shop')
  expect(await target.ask('GET', '/config/shop/items')).toMatchObject({slow_search_time: 77})
  expect(await steps()).not.toContain('/config/shop/items')
})

test('a space is not read while neither side is written, and a write to the target is undone', async () => {
  // At this rate, reading it would outlast the test.
  expect((await migrate('shop', '--rate', '1')).body.data).toMatchObject([{documents: items, verdict: 'equal'}])
  await upsert(target, 'shop/items', [{_id: 'I5', title: 'other'}, item(items)])
  await target.ask('POST', '/document/delete', {db_name: 'shop', space_name: 'items', document_ids: ['I6']})
  expect((await migrate('shop')).body.data).toMatchObject([{written: 2, deleted: 1, verdict: 'equal'}])
  await expectSameDocuments()
})

test('changes and deletions follow, and the accounts of the target stay', async () => {
  await upsert(source, 'shop/items', [{_id: 'I7', big: 1}, {_id: 'I8', v: vector()}, item(items)])
  await source.ask('POST', '/document/delete', {db_name: 'shop', space_name: 'items', document_ids: ['I2', 'I2999']})
  await source.ask('POST', '/document/delete', {
    db_name: 'logs',
    space_name: 'visits',
    document_ids: ['V120'],
    partition_names: ['old'],
  })
  const later = {type: 'RANGE', ranges: [{name: 'later', value: '2040-01-01'}]}
  await source.ask('PUT', '/dbs/logs/spaces/visits', {operator_type: 'ADD', partition_rule: later})
  await upsert(source, 'logs/visits', [{_id: 'V0', at: '2035-01-01', v: vector()}])
  await source.ask('POST', '/dbs/shop/spaces/items/indexes', {
    indexes: [{name: 'words', type: 'FTS', field_name: 'title'}],
  })
  await source.ask('DELETE', '/users/bob')
  const {code, body} = await migrate()
  expect([code, body.data]).toMatchObject([
    0,
    [
      {written: 3, deleted: 2},
      {written: 1, deleted: 1},
    ],
  ])
  await expectSameDocuments()
  expect([await canRead('bob', 'of-bob'), await canRead('cy', 'of-cy')]).toEqual([false, true])
  expect(JSON.stringify(await target.ask('GET', '/dbs/shop/spaces/items/indexes'))).toContain('words')
})

test('while the source is written, nothing is called equal', async () => {
  let isWriting = true
  const writes = (async () => {
    while (isWriting) await upsert(source, 'logs/visits', [{_id: 'V1', at: '2024-03-01', v: vector()}])
  })()
  const {code, body} = await migrate('logs').finally(() => {
    isWriting = false
  })
  await writes
  expect([code, body.data]).toMatchObject([8, [{space: 'logs/visits', verdict: 'behind'}]])
})

test('an id that the source has in two partitions is reported', async () => {
  const {partitions} = await source.ask<{partitions: {pid: number}[]}>('GET', '/dbs/shop/spaces/items')
  const documents = [{...item(0), _id: 'twice'}]
  for (const {pid} of partitions)
    await source.ask('POST', '/document/upsert', {db_name: 'shop', space_name: 'items', partitions: [pid], documents})
  // With this document, both sides have as many.
  await upsert(target, 'shop/items', [{...item(0), _id: 'extra'}])
  for (const deleted of [1, 0]) {
    const {code, body} = await migrate('shop')
    expect([code, body.data, body.warnings?.[0]]).toMatchObject([
      8,
      [{deleted, verdict: 'different'}],
      expect.stringContaining('1 ids in more than one partition'),
    ])
  }
})

test('a space that is gone from the source is deleted', async () => {
  await source.ask('DELETE', '/dbs/logs/spaces/visits')
  expect((await migrate('logs')).code).toBe(0)
  expect((await target.ask<unknown[] | null>('GET', '/dbs/logs/spaces')) ?? []).toEqual([])
})

test('a copy that fails halfway is reported and journalled as one that may have been done', async () => {
  const fields = [{name: 'v', type: 'vector', dimension: 16, index: {name: 'v', type: 'FLAT'}}]
  await source.ask('POST', '/dbs/logs/spaces', {name: 'brief', partition_num: 1, replica_num: 1, fields})
  expect((await migrate('logs')).code).toBe(0)
  await upsert(
    source,
    'logs/brief',
    Array.from({length: items}, (_, n) => ({_id: `B${n}`, v: vector()})),
  )
  const copying = migrate('logs', '--rate', '100')
  await until('a page is copied', async () => (await contentOf(target, 'logs/brief', 'B', items)).length > 0)
  await source.ask('DELETE', '/dbs/logs/spaces/brief')
  const copy = {what: expect.stringContaining('copy the documents of logs/brief'), outcome: 'unknown'}
  expect((await copying).body.error).toMatchObject({outcome: 'unknown', changes: [copy]})
  const {body} = await runJson(['audit', 'list', '--limit', '1', '--context', 'new'])
  expect(body.data).toMatchObject([{action: 'migrate', outcome: 'unknown'}])
  expect((await migrate('logs')).code).toBe(0)
})

test('a refused creation does not make a later space of that name its own; another metric is followed', async () => {
  const indexOf = (metric_type: string) => ({name: metric_type, type: 'FLAT', field_name: 'v', params: {metric_type}})
  const fields = [{name: 'v', type: 'vector', dimension: 16}]
  const space = {name: 'later', partition_num: 1, replica_num: 1, fields, indexes: [indexOf('L2')]}
  await source.ask('POST', '/dbs/logs/spaces', space)
  expect((await migrate('logs', '--replicas', '3')).body.error?.message).toContain('need 3 replicas')
  await target.ask('POST', '/dbs/logs/spaces', space)
  expect((await migrate('logs')).body.error?.message).toContain('space logs/later exists in the target')
  await source.ask('DELETE', '/dbs/logs/spaces/later/indexes/L2')
  await source.ask('POST', '/dbs/logs/spaces/later/indexes', {indexes: [indexOf('InnerProduct')]})
  expect((await migrate('logs', '--force=existing')).code).toBe(0)
  expect(await target.ask('GET', '/dbs/logs/spaces/later/indexes')).toMatchObject({indexes: [indexOf('InnerProduct')]})
  await source.ask('DELETE', '/dbs/logs/spaces/later')
})

test('another analyser is followed, and a field that has become dynamic', async () => {
  const path = '/dbs/logs/spaces/notes'
  const indexOf = (analyzer: string) => ({name: 'words', type: 'FTS', field_name: 'text', params: {analyzer}})
  const create = (dynamic: boolean) => {
    const fields = [
      {name: 'text', type: 'string'},
      {name: 'rest', type: 'json', dynamic},
    ]
    const space = {name: 'notes', partition_num: 1, replica_num: 1, fields, indexes: [indexOf('basic')]}
    return source.ask('POST', '/dbs/logs/spaces', space)
  }
  await create(false)
  expect((await migrate('logs')).code).toBe(0)
  await source.ask('DELETE', path)
  await create(true)
  expect((await migrate('logs')).code).toBe(0)
  expect(JSON.stringify(await target.ask('GET', path))).toContain('"dynamic":true')
  await source.ask('DELETE', `${path}/indexes/words`)
  await source.ask('POST', `${path}/indexes`, {indexes: [indexOf('english')]})
  expect((await migrate('logs')).code).toBe(0)
  expect(await target.ask('GET', `${path}/indexes`)).toMatchObject({indexes: [indexOf('english')]})
  await source.ask('DELETE', path)
})

test('a second run says what it does not follow', async () => {
  const differences = async (more: object) => {
    await source.ask('POST', '/dbs/logs/spaces', {name: 'stays', replica_num: 1, fields: [vectorOf('FLAT')], ...more})
    const {body} = await migrate('logs', '--dry-run')
    expect((await migrate('logs')).code).toBe(0)
    await source.ask('DELETE', '/dbs/logs/spaces/stays')
    return body.data?.map(({step}) => step).filter((step) => String(step).startsWith('differs: logs/stays'))
  }
  expect(await differences({partition_num: 1})).toEqual([])
  expect(await differences({partition_num: 1})).toEqual([])
  expect(await differences({partition_num: 2, desc: 'new'})).toEqual([
    'differs: logs/stays: its partition_num stays as it is in the target',
    'differs: logs/stays: its desc stays as it is in the target',
  ])
})

const vectorOf = (type: string, more = {}) => ({
  name: 'v',
  type: 'vector',
  dimension: 16,
  index: {name: 'v', type},
  ...more,
})
const numbers = (indexed: string) =>
  ['a', 'b'].map((name) => ({
    name,
    type: 'integer',
    ...(name === indexed && {index: {name: 'number', type: 'SCALAR'}}),
  }))
const endingAt = (value: string) => ({
  fields: [vectorOf('FLAT'), {name: 'at', type: 'date'}],
  partition_rule: {type: 'RANGE', field: 'at', ranges: [{name: 'all', value}]},
})

test.each([
  ['the default metric of another index type', {}, {fields: [vectorOf('HNSW')]}, '"HNSW"'],
  ['a vector that may be absent', {}, {fields: [vectorOf('FLAT', {nullable: true})]}, '"nullable":true'],
  ['another model', {}, {fields: [vectorOf('FLAT', {embedding: {model: 'two', fields: []}})]}, '"two"'],
  ['binary vectors', {}, {fields: [vectorOf('BINARYIVF')]}, '"BINARYIVF"'],
  [
    'the name of an index on another field',
    {fields: [vectorOf('FLAT'), ...numbers('a')]},
    {fields: [vectorOf('FLAT'), ...numbers('b')]},
    '"field_name":"b"',
  ],
  ['another end of the only range', endingAt('2026-01-01'), endingAt('2027-01-01'), '2027-01-01'],
  ['another refresh_interval', {}, {refresh_interval: 4321}, '4321'],
])('a second run follows %s', async (_, before, after, wanted) => {
  const path = '/dbs/logs/spaces/twice'
  for (const change of [before, after]) {
    await source.ask('POST', '/dbs/logs/spaces', {
      name: 'twice',
      partition_num: 1,
      replica_num: 1,
      fields: [vectorOf('FLAT')],
      ...change,
    })
    const {code, body} = await migrate('logs')
    expect(code, body.error?.message).toBe(0)
    await source.ask('DELETE', path)
  }
  const answers = [path, `${path}/indexes`, '/config/logs/twice'].map((route) => target.ask('GET', route))
  expect(JSON.stringify(await Promise.all(answers))).toContain(wanted)
  expect((await migrate('logs')).code).toBe(0)
})

test.each([
  ['show', 'json'],
  ['show', 'yaml'],
  ['schema', 'json'],
])('space create takes what space %s prints as %s', async (verb, format) => {
  const {stdout} = await runCli(['space', verb, 'shop/items', '-o', format, '--context', 'old'])
  const created = await runCli(['space', 'create', `shop/${verb}_${format}`, stdout, '--context', 'new', '--yes'])
  // A schema has no number of replicas, and the default is more than there are servers.
  if (verb === 'schema')
    return expect([created.code, created.stderr]).toEqual([6, expect.stringContaining('need 3 replicas')])
  const schemaOf = async (cluster: WholeCluster, space: string) =>
    (await cluster.ask<{schema: object}>('GET', `/dbs/shop/spaces/${space}`)).schema
  expect(await schemaOf(target, `${verb}_${format}`)).toEqual(await schemaOf(source, 'items'))
})

test('a role keeps its confinement and limits, and an API key its secret and filter', async () => {
  const role = {
    name: 'team',
    privileges: {ResourceDocument: 'ReadOnly'},
    confined_to: ['shop'],
    limits: {reads_per_second: 99},
  }
  await source.ask('POST', '/roles', role)
  const api_key = {filter: {tenant: 'acme'}}
  const {key} = await source.ask<{key: string}>('POST', '/users', {name: 'app', role_name: 'team', api_key})
  await migrate()
  expect(await target.ask('GET', '/users/app')).toEqual({name: 'app', role, api_key})
  await target.ask('GET', '/cache/dbs/shop/spaces/items', undefined, `Bearer ${key}`)
})
