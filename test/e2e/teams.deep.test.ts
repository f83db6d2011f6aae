/** Teams that share a live cluster. `production.deep.test.ts` asks every route for what the other team has. */
import {writeFile} from 'node:fs/promises'
import {join} from 'node:path'
import {afterAll, beforeAll, describe, expect, test} from 'vitest'
import {routeRules} from '../../src/http/access/route-rules.js'
import {storageParameters} from '../backup/backup-harness.js'
import {S3Mock} from '../backup/s3-mock.js'
import {basic, TestCluster} from '../harness/cluster.js'
import {runCli, runJson} from '../harness/run-cli.js'
import {until} from '../harness/until.js'
import {
  any,
  type Caller,
  everything,
  near,
  ofMasters,
  ofRouters,
  schema,
  type Teams,
  teamsOf,
  where,
} from './two-teams.js'

let cluster: TestCluster
let s3: S3Mock
let teams: Teams
let red: Caller

beforeAll(async () => {
  s3 = await S3Mock.start()
  const global = `backup_endpoints = ["http://${s3.storage.endpoint}/backups"]`
  cluster = await TestCluster.start({embedded: true, withAuth: true, routers: 2, global})
  teams = teamsOf(cluster, s3.storage)
  red = await teams.settle()
})
afterAll(async () => {
  await cluster?.stop()
  await s3?.stop()
})

describe('a key with all privileges, whose role is confined', () => {
  test('does not reach the others by an alias, an id, a new name or the source of a restore', async () => {
    const {id} = await cluster.ask<{id: number}>('GET', '/dbs/blue1')
    const restore = {command: 'restore', ...storageParameters(s3.storage)}
    const refused: [string, unknown?][] = [
      ['POST /document/count', {space_name: 'blue1_alias'}],
      ['POST /document/count', {db_name: 'shared', space_name: 'blue1_alias'}],
      [`GET /dbs/${id}/spaces`],
      ['POST /dbs/shared/spaces/red/undelete?name=blue2'],
      ['PUT /dbs/shared/spaces/red', {NAME: 'blue2'}],
      ['POST /dbs/shared/spaces', {...schema('red_copy'), NAME: 'blue2'}],
      ['POST /backup/dbs/shared/spaces/red_copy', {...restore, source_space_name: 'blue1'}],
      ['POST /backup/dbs/red/spaces/blue1', {...restore, Source_DB_Name: 'blue1'}],
      ['POST /backup/dbs/red', {...restore, source_db_name: 'shared', source_space_name: 'red'}],
      ['PUT /users', {name: 'red', role_name: 'defaultClusterAdmin'}],
    ]
    for (const [line, body] of refused) expect((await red(line, body)).msg, line).toMatch(/don't have privilege/)
    expect((await red('PUT /alias/blue1_alias/dbs/red/spaces/items')).msg).toMatch(/^alias_not_exist/)
  })

  test('can use every route that is open to it in its own places', async () => {
    const open = Object.keys(routeRules).filter((route) => routeRules[route]?.places !== undefined)
    expect(open.filter((route) => ![...ofMasters, ...ofRouters].includes(route))).toEqual([])
    const [db, space] = ['/dbs/:db_name', '/dbs/:db_name/spaces/:space_name']
    const version = `/backup${space}/versions/:version_id`
    const first = [`POST ${db}`, `POST ${db}/spaces`, `POST /alias/:alias_name${space}`, `POST /backup${space}`]
    const last = [
      `POST /backup${db}`,
      `DELETE ${space}`,
      `POST ${space}/undelete`,
      `DELETE ${space}`,
      `DELETE ${space}/deleted`,
      `DELETE ${db}`,
    ]
    const refusedForState = [
      `DELETE ${space}/partition_change`,
      `GET /restore${space}/progress`,
      `POST ${space}/indexes`,
    ]
    const isDeletion = (route: string) => Number(route.startsWith('DELETE'))
    const between = open.filter((route) => ![...first, ...last].includes(route))
    for (const route of [...first, ...between.toSorted((a, b) => isDeletion(a) - isDeletion(b)), ...last]) {
      const {code, msg = ''} = await red(...teams.requestFor(route, 'red2', 'new'))
      if (refusedForState.includes(route) || route === 'POST /document/index') expect(msg).not.toMatch(/privilege/)
      else expect(code, `${route}: ${msg}`).toBe(0)
      if (route.startsWith('POST /backup')) {
        const path = teams.requestFor(version, 'red2', 'new')[0]
        await teams.completed(red, route.includes('spaces') ? path : path.replace('v1', 'v2'))
      }
    }
    const names = async (path: string) =>
      (await red(`GET ${path}`)).data.map((one: Record<string, string>) => one.name ?? one.space_name)
    expect([await names('/dbs'), await names('/dbs/shared/spaces')]).toEqual([['red', 'shared'], ['red']])
  })
})

describe('a key with a filter', () => {
  const at = {db_name: 'red', space_name: 'tenants'}
  let acme: Caller
  let other: Caller
  const upsert = (as: Caller, ...documents: object[]) => as('POST /document/upsert', {...at, documents})
  const ofOther = async () => (await other('POST /document/scroll', {...at, vector_value: true})).data.documents
  beforeAll(async () => {
    await cluster.ask('POST', '/dbs/red/spaces?timeout=30000', schema('tenants'))
    acme = await teams.keyOf('acme', 'red', {filter: {tenant: 'acme'}})
    other = await teams.keyOf('other', 'defaultClusterAdmin', {filter: {tenant: 'blue'}})
    await upsert(acme, {_id: 'a', n: 1, text: 'word', v: [5, 5]}, {_id: 'a2', n: 2, text: 'word', v: [6, 6]})
    await upsert(other, {_id: 'b', n: 1, text: 'word blue', v: [0, 0]})
  })

  test.each([
    ['query', any],
    ['query', {document_ids: ['b', 'a']}],
    ['query', {document_ids: ['b', 'a'], get_by_hash: true}],
    ['query', {document_ids: ['b', 'a'], sort: ['n']}],
    ['query', {sort: ['n']}],
    [
      'query',
      {
        filters: {
          operator: 'OR',
          conditions: [...any.filters.conditions, ...where('tenant', '=', 'blue').filters.conditions],
        },
      },
    ],
    ['scroll', {}],
    ['count', {facets: [{field: 'tenant'}]}],
    ['search', near],
    ['search', {...near, group_by: {field: 'tenant'}}],
    ['search', {texts: [{field: 'text', text: 'word'}]}],
    ['search', {...near, texts: [{field: 'text', text: 'blue'}]}],
    ['search', {vectors: [{field: 'v', document_id: 'a'}]}],
  ])('reads only its own documents: %s %j', async (verb, body) => {
    const answer = JSON.stringify(await acme(`POST /document/${verb}`, {...at, ...body}))
    expect(answer).toContain('"acme"')
    expect(answer).not.toContain('blue')
  })

  test('changes only its own documents', async () => {
    const before = await ofOther()
    expect(before).toMatchObject([{_id: 'b', tenant: 'blue'}])
    expect((await upsert(acme, {_id: 'b', n: 9}, {_id: 'a', n: 9})).data).toMatchObject({
      total: 1,
      document_ids: [{_id: 'b', msg: expect.stringContaining('outside the filter')}, {_id: 'a'}],
    })
    const many = Array.from({length: 20_000}, (_, n) => ({
      _id: n === 7 ? 'b' : `m${n}`,
      text: 'x'.repeat(60),
      v: [n, 1],
    }))
    expect((await upsert(acme, ...many)).data.total).toBe(many.length - 1)
    const total = async (verb: string, body: object) =>
      (await acme(`POST /document/${verb}`, {...at, ...body})).data.total
    expect(await total('update', {...where('n', '>', 0), set: {n: 3}})).toBe(2)
    expect(await total('delete', {document_ids: ['b', 'a2']})).toBe(1)
    expect(await total('delete', {...where('n', '>', 0)})).toBe(1)
    expect(await total('delete', {...any, all: true})).toBe(many.length - 1)
    expect(await ofOther()).toEqual(before)
  })

  test('is refused what would reach past the filter', async () => {
    const {partitions} = await cluster.ask<{partitions: {id: number}[]}>('GET', '/cache/dbs/red/spaces/tenants')
    const id = partitions[0]?.id
    const refused: [string, object][] = [
      ['upsert', {documents: [{_id: 'c', tenant: 'blue', v: [1, 1]}]}],
      ['upsert', {documents: [{_id: 'b', v: [1, 1]}], partitions: [id]}],
      ['update', {...any, set: {tenant: 'blue'}}],
      ['query', {document_ids: ['0'], partition_id: id}],
      ['search', {...near, explain: true}],
    ]
    for (const [verb, body] of refused)
      expect(await acme(`POST /document/${verb}`, {...at, ...body}), verb).toMatchObject({status: 401})
    const byVector = {...at, vectors: [{field: 'v', document_id: 'b'}]}
    expect((await acme('POST /document/search', byVector)).msg).toMatch(/does not exist/)
    expect((await acme('POST /document/delete', at)).code).not.toBe(0)
    const unfit = await teams.keyOf('unfit', 'red', {filter: {customer: 7}})
    expect((await unfit('POST /document/count', at)).msg).toMatch(/has no field:\[customer\]/)
    const numeric = await teams.keyOf('numeric', 'red', {filter: {tenant: 42}})
    expect((await numeric('POST /document/count', at)).msg).toMatch(
      /field:\[tenant\] is a string, but the key has a number/,
    )
    const answers = await Promise.all(
      ofMasters.map((route) => other(...teams.requestFor(route, 'red', 'tenants'), cluster.masters[0]?.url)),
    )
    const served = ofMasters.filter((_, at) => answers[at]?.code === 0)
    expect(served).toEqual(['GET /', 'GET /config/slow_search_isolation'])
  })

  test('is enough for the commands for documents', async () => {
    const create = 'user create-key cli --role defaultDocumentAdmin --only tenant=cli -y'.split(' ')
    const {body} = await runJson([...create, '--conf', cluster.conf])
    const file = join(cluster.directory, 'key.txt')
    await writeFile(file, String(body.data?.[0]?.key))
    const account = ['--user', 'cli', '--password-file', file, '--router', cluster.routers[0]?.url ?? '']
    const documents = async (verb: string, ...words: string[]) => {
      const {body} = await runJson(['documents', verb, 'red/tenants', ...words, ...account])
      return body.error ?? body.data
    }
    expect(await documents('upsert', '{"_id": "c", "v": [1, 2]}', '-y')).not.toHaveProperty('code')
    const own = [{_id: 'c', tenant: 'cli'}]
    expect(await documents('get', 'b', 'c')).toMatchObject(own)
    expect(await documents('sample')).toMatchObject(own)
    expect(await documents('search', '--vector', '[0,0]')).toMatchObject(own)
    expect(JSON.stringify(await documents('count'))).toMatch(/:1[,}]/)
  })

  test('of two tenants that create an id at once, one has it', async () => {
    const racing = Array.from({length: 50}, async (_, n) => {
      const answers = await Promise.all([acme, other].map((as) => upsert(as, {_id: `race${n}`, v: [1, 1]})))
      return answers.map(({data}) => data.total).sort()
    })
    expect(await Promise.all(racing)).toEqual(Array(50).fill([0, 1]))
  })
})

test('a key is shown once, has a last use, and ends when it expires or is revoked', async () => {
  const command = (line: string) => runJson([...line.split(' '), '--conf', cluster.conf])
  await command('role create reader --grant ResourceDocument=ReadOnly --confine red/items -y')
  const {body} = await command('user create-key app --role reader --expires 90d -y')
  const key = String(body.data?.[0]?.key)
  expect((await command('user show app')).body.data).toMatchObject([{password: 'key', lastUsed: null}])
  const get = (space: string) =>
    runCli(['documents', 'get', space, 'one', '--user', 'app', '--router', cluster.routers[0]?.url ?? ''], {
      environment: {VEARCH_PASSWORD: key},
    })
  expect(await get('red/items')).toMatchObject({code: 0, stdout: expect.stringContaining('own')})
  expect((await get('shared/red')).stderr).toContain('confined to red/items')
  await until('the use is recorded', async () => (await command('user show app')).body.data?.[0]?.lastUsed !== null)
  const kept = [await command('meta show users'), await command('audit list'), await cluster.ask('GET', '/users')]
  expect(JSON.stringify(kept)).not.toContain(key)

  const count = (as: Caller, router = 0) =>
    as('POST /document/count', {db_name: 'red', space_name: 'items'}, cluster.routers[router]?.url)
  const app = teams.caller(`Bearer ${key}`)
  expect([(await count(app)).code, (await count(app, 1)).code]).toEqual([0, 0])
  expect((await count(teams.caller(`Bearer ${key}x`))).status).toBe(401)
  await cluster.ask('DELETE', '/users/app')
  expect((await count(app)).status).toBe(401)
  await until('the other router refuses it', async () => (await count(app, 1)).status === 401)
  await teams.keyOf('app', 'reader')
  expect((await count(app)).status).toBe(401)
  const brief = await teams.keyOf('brief', 'reader', {expires_in_seconds: 1})
  await until('the key has expired', async () => /expired at/.test((await count(brief)).msg ?? ''))
})

test('the accounts of a role share its limits of rate and storage', async () => {
  await cluster.ask('POST', '/dbs/small')
  await teams.fill('small', 'items', 'own')
  await cluster.ask('POST', '/roles', {name: 'small', privileges: everything, confined_to: ['small']})
  const set = (...flags: string[]) => runJson(['role', 'set', 'small', ...flags, '-y', '--conf', cluster.conf])
  expect(await set('--reads', '2', '--storage', '100KB')).toMatchObject({code: 0})
  const [one, two] = [await teams.keyOf('small1', 'small'), await teams.keyOf('small2', 'small')]
  const at = {db_name: 'small', space_name: 'items'}
  const reads = () => Promise.all([one, two, one, two].map(async (as) => (await as('POST /document/count', at)).status))
  expect(await reads()).toEqual(expect.arrayContaining([200, 429]))
  const documents = Array.from({length: 10_000}, (_, n) => ({_id: `d${n}`, n, v: [n, n]}))
  expect((await one('POST /document/upsert', {...at, documents})).data.total).toBe(documents.length)
  await one('POST /index/flush', at)
  const write = () => two('POST /document/upsert', {...at, documents: documents.slice(0, 1)})
  await until('the storage is used up', async () => (await write()).status === 507)
  const restore = {command: 'restore', ...storageParameters(s3.storage)}
  expect((await one('POST /backup/dbs/small/spaces/copy', restore)).msg).toMatch(/its limit is 100000/)
  expect((await one('POST /document/delete', {...at, ...any, all: true})).code).toBe(0)
  await one('POST /index/forcemerge', at)
  await until('there is room again', async () => (await write()).code === 0)
  await set('--reads', '0', '--storage', '0')
  expect(await cluster.ask('GET', '/roles/small')).toEqual({
    name: 'small',
    privileges: everything,
    confined_to: ['small'],
  })
})

test('the records of keys and confined roles give nothing to a version that does not know them', async () => {
  const {body} = await runJson(['meta', 'show', 'roles', '--conf', cluster.conf])
  expect(JSON.stringify(body.data)).toContain('"name":"red","privileges":{},')
  expect((await runJson(['meta', 'validate', '--conf', cluster.conf])).code).toBe(0)
  expect((await cluster.request('PUT', '/users', {name: 'red', password: 'one'})).body.msg).toMatch(/is an API key/)
})

test.each([
  ['/roles', {confined_to: []}, /should list databases/],
  ['/roles', {confined_to: ['red', '*']}, /should be DB or DB\/SPACE/],
  ['/roles', {confined_to: ['red/']}, /should be DB or DB\/SPACE/],
  ['/roles', {limits: {storage_bytes: 5}}, /needs confined_to/],
  ['/roles', {limits: {reads_per_second: -1}}, /cannot unmarshal/],
  ['/roles', {limits: {read_per_second: 1}}, /did you mean/],
  ['/users', {role_name: 'red', api_key: {filter: {}}}, /the filter of a key/],
  ['/users', {role_name: 'red', api_key: {filter: []}}, /the filter of a key/],
  ['/users', {role_name: 'red', api_key: {filter: {tenant: ''}}}, /the filter of a key/],
  ['/users', {role_name: 'red', api_key: {filters: {tenant: 'a'}}}, /did you mean/],
  ['/users', {role_name: 'red', api_key: {expires_in_seconds: 0}}, /should be 1 to/],
  ['/users', {role_name: 'red', api_key: {}, password: 'one'}, /has no password/],
])('%s refuses %j', async (path, body, reason) => {
  expect((await cluster.request('POST', path, {name: 'bad', ...body})).body.msg).toMatch(reason)
})

test('an account that may only start a restore reads its progress, and changes its own password', async () => {
  const privileges = {ResourceSpace: 'WriteOnly', ResourceDocument: 'WriteRead'}
  await cluster.ask('POST', '/roles', {name: 'restorer', privileges, confined_to: ['blue1']})
  await cluster.ask('POST', '/users', {name: 'ann', password: 'first', role_name: 'restorer'})
  const change = {name: 'ann', password: 'second', old_password: 'first'}
  const before = teams.caller(basic('ann', 'first'))
  expect((await before('PUT /users', {...change, old_password: 'wrong'})).msg).toMatch(/old password is invalid/)
  expect((await before('PUT /users', change)).code).toBe(0)
  const ann = teams.caller(basic('ann', 'second'))
  const restore = {command: 'restore', source_space_name: 'blue1', ...storageParameters(s3.storage)}
  expect((await ann('POST /backup/dbs/blue1/spaces/copy', restore)).code).toBe(0)
  await teams.completed(ann, '/restore/dbs/blue1/spaces/copy')
})
