/** Commands for databases, spaces, aliases, users and roles, on a live cluster with authentication. */
import {writeFile} from 'node:fs/promises'
import {join} from 'node:path'
import {afterAll, beforeAll, describe, expect, test} from 'vitest'
import {basic, request, TestCluster} from '../harness/cluster.js'
import {home, runCli, runJson} from '../harness/run-cli.js'

let cluster: TestCluster
beforeAll(async () => {
  cluster = await TestCluster.start({ps: 2, embedded: true, withAuth: true})
})
afterAll(() => cluster?.stop())

/** A backup from the time after the database and before the space was created. */
const before = join(home, 'before.backup.jsonl')
const command = (words: string, ...rest: string[]) =>
  runJson([...words.split(' '), ...rest, '--timeout', '60s', '--conf', cluster.conf])
const rowsOf = async (words: string, ...fields: string[]) => {
  const {body} = await command(words)
  return body.data?.map((row) => fields.map((field) => row[field]))
}

const schema = JSON.stringify({
  partition_num: 2,
  replica_num: 1,
  fields: [
    {name: 'v', type: 'vector', dimension: 4, index: {name: 'v', type: 'FLAT', params: {metric_type: 'L2'}}},
    {name: 'tag', type: 'string'},
  ],
})

test('context test describes what answers in words', async () => {
  const {body} = await command('context test')
  expect(body.data?.find(({part}) => part === 'master')).toMatchObject({
    state: 'ok',
    detail: expect.stringMatching(/^cluster \S+, version \d+\.\d+\.\d+$/),
  })
})

test.each([
  'db list',
  'space list',
  'user list',
  'role list',
  'partitions list',
  'node list',
  'meta show',
  'ids list',
  'space show web/items',
  'documents count web/items',
])('%s in a cluster that does not exist names the one that does', async (words) => {
  const {code, body} = await command(words, '--cluster', 'prod')
  expect([code, body.error?.message]).toEqual([
    3,
    expect.stringMatching(/ has no records of cluster prod, only of \S+$/),
  ])
})

test.each([
  'ids bump node --to 90',
  'ids next node --allocate',
  'meta put id/node 4',
  'doctor mute VC131 --ttl 1h --reason known',
  'db create web',
])('%s writes nothing for a cluster that does not exist', async (words) => {
  const {code, body} = await command(words, '-y', '--cluster', 'prod')
  expect([code, body.error?.message]).toEqual([3, expect.stringMatching(/of cluster prod, only of|, not of prod$/)])
  expect((await command('meta tree', '--cluster', 'prod')).code).toBe(3)
  expect((await command('db list')).body.data).toEqual([])
})

describe('commands for entities', () => {
  test('create a database only once and only with confirmation', async () => {
    expect((await command('db create web')).code).toBe(7)
    const dry = await command('db create web', '--dry-run')
    expect([dry.code, dry.body.data]).toMatchObject([0, [{step: 'create db web', subject: 'POST /dbs/web'}]])
    expect((await command('db list')).body.data).toEqual([])
    expect((await command('db create web', '-y')).code).toBe(0)
    const again = await command('db create web', '-y')
    expect([again.code, again.body.error?.code]).toEqual([6, 'DB_EXIST'])
    expect(await rowsOf('db list', 'id', 'name', 'spaces')).toEqual([[1, 'web', []]])
    expect((await command(`meta backup ${before}`)).code).toBe(0)
  })

  test('create a space from a schema, and show the schema', async () => {
    const file = join(home, 'images.json')
    await writeFile(file, schema)
    expect((await command('space create web @none.json', '-y')).code).toBe(3)
    expect((await command('space create web', schema, '-y')).code).toBe(2)
    expect((await command('space create web/images {', '-y')).code).toBe(2)
    const check = async (...flags: string[]) => {
      const {code, body} = await command(`space create web/images @${file} --check`, ...flags)
      const rows = body.data?.filter(({verdict}) => verdict !== 'ok') ?? []
      return [code, rows.map((row) => [row.check, row.verdict])]
    }
    expect(await check('--node-timeout', '10s')).toEqual([0, []])
    expect((await command('space list')).body.data).toEqual([])
    const made = await command(`space create web/images @${file}`, '-y')
    expect([made.code, made.body.error]).toEqual([0, undefined])
    expect(await check('--node-timeout', '10s')).toEqual([6, [['name', 'refused']]])
    expect(await rowsOf('space list web', 'db', 'name', 'enabled', 'partitions', 'replicas')).toEqual([
      ['web', 'images', true, 2, 1],
    ])
    expect(await rowsOf('space schema web/images', 'field', 'type', 'dimension', 'index')).toEqual([
      ['v', 'vector', 4, 'FLAT'],
      ['tag', 'string', null, null],
    ])
    expect((await command('space show web/nothing')).code).toBe(3)
    expect((await command('space show images')).code).toBe(2)
    expect(await rowsOf('db show web', 'spaces', 'partitions')).toEqual([[['images'], 2]])
  })

  test('simulate what servers and masters would delete after the restore of an old backup', async () => {
    const {code, body} = await command(`meta restore ${before} --simulate`)
    expect([code, body.error]).toEqual([11, undefined])
    expect(
      body.data?.map(({job, does, subject, isLastCopy, isNew}) => [job, does, subject, isLastCopy, isNew]),
    ).toEqual([
      ['clean_task', 'delete data', 'partition 1', true, true],
      ['clean_task', 'delete data', 'partition 2', true, true],
    ])
    expect(body.warnings).toEqual([expect.stringContaining('the file lacks the space images')])
    expect(await rowsOf('space list', 'name')).toEqual([['images']])
    expect((await command(`meta restore ${before} -y`)).body.error?.hint).toContain('--force=online')
    const {stderr} = await runCli(['meta', 'restore', before, '-y', '--conf', cluster.conf])
    expect(stderr).toContain('the file lacks the space images')
  })

  test('show the health of a space', async () => {
    const {code, body} = await command('space health web/images')
    expect([code, body.data]).toMatchObject([
      0,
      [{db: 'web', space: 'images', status: 'green', docs: 0, partitions: 2}],
    ])
    expect((await command('space health web/nothing')).code).toBe(3)
    expect((await command('space health nothing/images')).code).toBe(3)
  })

  test('change the settings of a space one by one', async () => {
    expect((await command('space config set web/images refresh_interval=2000 enable_id_cache=true', '-y')).code).toBe(0)
    expect((await command('space config set web/images refresh_interval=3000', '-y')).code).toBe(0)
    const settings = await rowsOf('space config get web/images', 'key', 'value')
    expect(settings).toContainEqual(['refresh_interval', 3000])
    expect(settings).toContainEqual(['enable_id_cache', true])
    expect((await command('space config set web/images refresh_interval', '-y')).code).toBe(2)
    const limits = await rowsOf('space limits web/images', 'limit', 'value', 'origin')
    expect(limits).toContainEqual(['router_memory_limit', 90, 'default'])
    expect(limits).toContainEqual(['partitions_resource_exhausted', [], 'metadata'])
  })

  test('add and remove replicas of a space', async () => {
    const more = await command('space replicas set web/images 2', '--dry-run')
    expect(more.body.data).toMatchObject([{before: 1, after: 2}])
    expect((await command('space replicas set web/images 2', '-y')).code).toBe(0)
    expect(await rowsOf('space list', 'replicas', 'nodes')).toEqual([[2, [1, 2]]])
    expect((await command('space replicas set web/images 3', '-y')).code).toBe(6)
    expect((await command('space replicas set web/images 1', '-y')).code).toBe(0)
  })

  test('add and drop the date ranges of a space', async () => {
    const {fields} = JSON.parse(schema)
    const partition_rule = {type: 'RANGE', field: 'at', ranges: [{name: 'may', value: '2026-06-01'}]}
    const visits = {replica_num: 1, partition_rule, fields: [...fields, {name: 'at', type: 'date'}]}
    expect((await command('space create web/visits', JSON.stringify(visits), '-y')).code).toBe(0)
    expect((await command('space ranges add web/visits june 2026-07-01', '-y')).code).toBe(0)
    expect((await command('space ranges add web/visits again 2026-07-01', '-y')).code).toBe(2)
    expect(await rowsOf('space list web', 'name', 'partitions')).toContainEqual(['visits', 2])
    const dry = await command('space ranges drop web/visits may', '--dry-run')
    expect([dry.code, dry.body.data?.[0]?.step]).toEqual([0, expect.stringMatching(/^drop range may .*all their doc/)])
    expect((await command('space ranges drop web/visits may', '-y')).code).toBe(0)
    expect(await rowsOf('space list web', 'name', 'partitions')).toContainEqual(['visits', 1])
    const unknown = await command('space ranges drop web/visits may', '-y')
    expect([unknown.code, unknown.body.error?.hint]).toEqual([2, 'its ranges are june'])
    expect((await command('space ranges add web/images june 2026-07-01', '-y')).code).toBe(2)
    expect((await command('space ranges add web/visits y27 2027', '-y')).body.error?.message).toContain('as seconds')
    expect((await command('space partitions set web/visits 1', '-y')).code).toBe(2)
    expect((await command('space partitions cancel web/visits', '-y')).body.error).toMatchObject({
      message: expect.stringContaining('can be cancelled'),
      exit: 6,
    })
    expect((await command('space partitions set web/visits 3', '-y')).code).toBe(0)
    expect(await rowsOf('space list web', 'name', 'partitions')).toContainEqual(['visits', 3])
    expect((await command('space delete web/visits', '-y')).code).toBe(0)
  })

  test('create and delete an alias', async () => {
    expect((await command('alias create pics web/nothing', '-y')).code).not.toBe(0)
    expect((await command('alias create pics web/images', '-y')).code).toBe(0)
    expect(await rowsOf('alias list', 'name', 'db', 'space')).toEqual([['pics', 'web', 'images']])
    expect(await rowsOf('alias show pics', 'space')).toEqual([['images']])
    expect((await command('alias delete pics', '-y')).code).toBe(0)
    expect((await command('alias show pics')).code).toBe(3)
  })

  test('create and delete a role and a user, and never show a password', async () => {
    const file = join(home, 'ann.txt')
    await writeFile(file, 'her-Secret_9\n')
    expect((await command('role create reader --grant ResourceSpace=ReadOnly', '-y')).code).toBe(0)
    expect((await command('user create ann --role reader', '-y')).code).toBe(7)
    expect((await command('user create ann --role reader --new-password-file', file, '-y')).code).toBe(0)
    expect(await rowsOf('user show ann', 'role', 'password')).toEqual([['reader', 'hashed']])
    expect(await rowsOf('role show reader', 'origin', 'privileges', 'users')).toEqual([
      ['custom', {ResourceSpace: 'ReadOnly'}, ['ann']],
    ])
    expect((await command('role grant reader ResourceSpace=WriteOnly ResourceDocument=ReadOnly', '-y')).code).toBe(0)
    const granted = [[{ResourceSpace: 'WriteRead', ResourceDocument: 'ReadOnly'}]]
    expect(await rowsOf('role show reader', 'privileges')).toEqual(granted)
    expect((await command('role revoke reader ResourceDocument', '-y')).code).toBe(0)
    expect(await rowsOf('role show reader', 'privileges')).toEqual([[{ResourceSpace: 'WriteRead'}]])
    const refused = [
      'role grant reader ResourceSpaces=ReadOnly',
      'role grant reader ResourceSpace',
      'role grant reader ResourceDB=ReadOnly ResourceDB=WriteOnly',
      'role revoke nobody ResourceSpace',
    ]
    for (const words of refused) expect((await command(words, '-y')).code, words).toBeGreaterThan(0)
    const asAnn = await runJson([
      'db',
      'create',
      'hers',
      '-y',
      '--user',
      'ann',
      '--password-file',
      file,
      '--conf',
      cluster.conf,
    ])
    expect([asAnn.code, asAnn.body.error?.code]).toEqual([5, 'AUTHENTICATION_FAILED'])
    const [renewed, original] = [join(home, 'renewed.txt'), join(home, 'original.txt')]
    await writeFile(renewed, 'another-Secret_9')
    await writeFile(original, 'secret')
    const mayRead = async (password: string) =>
      (await request(cluster.masters[0]?.url ?? '', 'GET', '/dbs/web/spaces', undefined, basic('ann', password))).status
    expect((await command('user passwd ann --new-password-file', renewed, '-y')).code).toBe(0)
    expect([await mayRead('her-Secret_9'), await mayRead('another-Secret_9')]).toEqual([401, 200])
    expect((await command('user passwd nobody --new-password-file', renewed, '-y')).code).toBe(3)
    expect((await command('user set-role ann nothing', '-y')).body.error?.code).toBe('ROLE_NOT_EXIST')
    expect((await command('user set-role ann defaultDocumentAdmin', '-y')).code).toBe(0)
    expect([await rowsOf('user show ann', 'role'), await mayRead('another-Secret_9')]).toEqual([
      [['defaultDocumentAdmin']],
      401,
    ])
    const ann = ['--user', 'ann', '--password-file', renewed]
    const {body: tested} = await command('context test', ...ann)
    expect(tested.data).toContainEqual(expect.objectContaining({part: 'account', state: 'ok'}))
    // root needs its old password, which is the one that the command uses.
    expect((await command('user passwd root --new-password-file', renewed, '-y')).code).toBe(0)
    expect((await command('user delete ann', '-y')).code).toBe(5)
    const asRoot = ['--user', 'root', '--password-file', renewed]
    expect((await command('user passwd root --new-password-file', original, '-y', ...asRoot)).code).toBe(0)
    expect((await command('user delete ann', '-y')).code).toBe(0)
    expect((await command('role delete reader', '-y')).code).toBe(0)
    const {stdout} = await runCli(['audit', 'list', '-o', 'wide', '--conf', cluster.conf])
    expect(stdout).toContain('POST /users')
    expect(stdout).not.toMatch(/her-Secret|another-Secret/)
  })

  test('list what they delete, and record it in the journal', async () => {
    expect((await command('db delete web', '-y')).body.error?.code).toBe('DB_NOT_EMPTY')
    const gone = await command('space delete web/images', '-y')
    expect(gone.body.data).toMatchObject([{done: expect.stringContaining('all their documents')}])
    const {body} = await command(`audit show ${String(gone.body.data?.[0]?.txn)}`)
    expect(body.data?.map(({key}) => key)).toContain('space/1/1')
    const undo = await command(`meta undo ${String(gone.body.data?.[0]?.txn)}`, '-y')
    expect([undo.code, undo.body.error?.message]).toEqual([6, expect.stringContaining('made by a master')])
    const last = await command('meta undo', '-y')
    expect([last.code, last.body.error?.message]).toEqual([6, expect.stringMatching(/^the last change, space delete /)])
    expect((await command('db delete web', '-y')).code).toBe(0)
    expect((await command('db show web')).code).toBe(3)
  })

  test('store a setting while a server is down, and say which one does not use it yet', async () => {
    expect((await command('db create late', '-y')).code).toBe(0)
    expect((await command('space create late/images', schema, '-y')).code).toBe(0)
    await cluster.servers[1]?.process.end()
    const {code, body} = await command('space config set late/images slow_search_time=5', '-y')
    expect([code, body.error, body.warnings]).toEqual([
      8,
      undefined,
      // the servers take their ids in any order
      [
        expect.stringMatching(
          /^stored, but a server may not use it until it starts again or you repeat this: node [12]$/,
        ),
      ],
    ])
    expect(await rowsOf('space config get late/images', 'key', 'value')).toContainEqual(['slow_search_time', 5])
    expect((await command('audit list')).body.data?.[0]).toMatchObject({action: 'space config set', outcome: 'done'})
    // What other clients of the API get.
    expect(await cluster.ask('POST', '/config/late/images', {slow_search_time: 6})).toEqual({
      ...{slow_search_time: 6, id: expect.any(Number), db_id: expect.any(Number)},
      not_applied: [{node_id: expect.any(Number), error: expect.stringContaining('partition_server_not_exist')}],
    })
    expect((await command('space config set late/nothing slow_search_time=5', '-y')).code).toBe(3)
  })
})
