/** Backups and restores of a live cluster, to an S3 server in this process. */
import {readdir, readFile} from 'node:fs/promises'
import {join} from 'node:path'
import {afterAll, beforeAll, beforeEach, describe, expect, test} from 'vitest'
import {basic, request, TestCluster} from '../harness/cluster.js'
import {runJson} from '../harness/run-cli.js'
import {until} from '../harness/until.js'
import {
  backupEnd,
  beginBackup,
  beginRestore,
  completed,
  createItems,
  digests,
  documentOf,
  partitions,
  restoreEnd,
  storageParameters,
} from './backup-harness.js'
import {S3Mock, s3Error} from './s3-mock.js'

let cluster: TestCluster
let s3: S3Mock
beforeAll(async () => {
  s3 = await S3Mock.start()
  const global = `backup_endpoints = ["http://${s3.storage.endpoint}/backups", "/tmp/x", "/tmp/none"]`
  cluster = await TestCluster.start({ps: 2, embedded: true, withAuth: true, global})
  await createItems(cluster)
  await cluster.ask('POST', '/document/delete', {...at, document_ids: ['d7', 'd8']})
})
afterAll(async () => {
  await cluster?.stop()
  await s3?.stop()
})

beforeEach(() => s3.behave())

const at = {db_name: 'db', space_name: 'items'}

/** Holds up the requests that match until `release` is called. */
function hold(pattern: RegExp) {
  const held = {isReached: false, release: () => {}}
  const released = new Promise<void>((resolve) => Object.assign(held, {release: resolve}))
  s3.before = async (asked) => {
    if (!pattern.test(asked)) return
    held.isReached = true
    await released
  }
  return held
}

const command = (words: string, ...rest: string[]) =>
  runJson([...words.split(' '), ...rest, '--conf', cluster.conf], {
    environment: {AWS_ACCESS_KEY_ID: s3.storage.accessKey, AWS_SECRET_ACCESS_KEY: s3.storage.secretKey},
  })

describe('a backup', () => {
  test('is restored under another name with the same documents on every replica, and can be written to', async () => {
    const begun = await beginBackup(cluster, 'items', s3.storage)
    expect(await backupEnd(cluster, 'items', begun)).toEqual({
      ...{total_tasks: partitions, completed_tasks: partitions, success_ratio: 1},
      ...{...completed, version_id: begun.version_id},
      ...{total_bytes: expect.any(Number), stored_bytes: expect.any(Number)},
    })
    await beginRestore(cluster, 'copy', s3.storage, {source_space_name: 'items'})
    expect(await restoreEnd(cluster, 'copy')).toMatchObject({...completed, total_tasks: 2 * partitions})
    const [before, after] = [await digests(cluster, 'items'), await digests(cluster, 'copy')]
    expect(after).toEqual(before)
    expect(before.flat().reduce((sum, {documents}) => sum + documents, 0)).toBe(2 * 298)
    await cluster.ask('POST', '/document/upsert', {db_name: 'db', space_name: 'copy', documents: [documentOf(7)]})
    const search = {db_name: 'db', space_name: 'copy', limit: 1, vectors: [{field: 'v', feature: [7, 1, 2, 3]}]}
    expect(await cluster.ask('POST', '/document/search', {...search, load_balance: 'leader'})).toMatchObject({
      documents: [[{_id: 'd7', title: 'title 7'}]],
    })
  })

  test('stores nothing again that has not changed, unless it is a full one', async () => {
    const blocks = async (more = {}) => {
      const from = s3.requests.length
      const begun = await beginBackup(cluster, 'items', s3.storage, more)
      expect(await backupEnd(cluster, 'items', begun)).toMatchObject(completed)
      return s3.requests.slice(from).filter((request) => /^PUT .*\/blocks\//.test(request)).length
    }
    // The states of the partitions have the time in them. Indexes may still be built after the first backup.
    await until('only the states are new', async () => (await blocks()) === partitions, 180_000)
    expect(await blocks({backup_type: 'full'})).toBeGreaterThan(2 * partitions)
  })
})

describe('a storage that misbehaves', () => {
  const versionPath = (version: string) => `/backup/dbs/db/spaces/items/versions/${version}`
  const remove = async (version: string) =>
    (await cluster.request('DELETE', versionPath(version), storageParameters(s3.storage))).body
  const backUp = async (version_id: string, more = {}) =>
    backupEnd(cluster, 'items', await beginBackup(cluster, 'items', s3.storage, {version_id, ...more}))

  test('fails a backup whose blocks it does not store, or loses', async () => {
    s3.instead = (asked) => (/^PUT .*\/blocks\//.test(asked) ? {status: 404, body: '404 page not found'} : undefined)
    expect(await backUp('unstored')).toMatchObject({status: 'failed', error: expect.stringContaining('status 404')})
    s3.instead = (asked) => (/^HEAD .*\/blocks\//.test(asked) ? {status: 404} : undefined)
    expect(await backUp('lost')).toMatchObject({status: 'failed', error: expect.stringContaining('is missing')})
    expect([...s3.objects.keys()].filter((key) => /\/(unstored|lost)\/backup.json/.test(key))).toEqual([])
  })

  test('only delays a backup if it is away when the master writes the record', async () => {
    let refusals = 7
    s3.instead = (asked) =>
      /^PUT .*\/delayed\/backup.json/.test(asked) && refusals-- > 0 ? s3Error(503, 'ServiceUnavailable') : undefined
    expect(await backUp('delayed')).toMatchObject(completed)
    expect(refusals).toBe(-1)
    expect((await remove('delayed')).code).toBe(0)
  })

  test('loses no block to a deletion, and a deleted backup is not completed any more', async () => {
    for (const version of ['kept', 'doomed']) expect(await backUp(version)).toMatchObject(completed)
    // As with backups of an earlier release, only the masters know what the listing leaves out.
    s3.objects.delete('test/backup/db/items/_versions')
    const before = [...s3.objects.keys()]
    s3.instead = (asked) => (asked.includes('delimiter') ? s3Error(200, 'AccessDenied') : undefined)
    expect((await remove('doomed')).msg).toContain('nothing was deleted')
    s3.behave()
    s3.unlisted = (key) => key.includes('/kept/')
    expect((await remove('doomed')).msg).toMatch(/nothing was deleted.*backup kept/)
    expect([...s3.objects.keys()]).toEqual(before)
    s3.behave()
    expect((await remove('doomed')).code).toBe(0)
    expect(await cluster.ask('GET', `${versionPath('doomed')}/progress`)).toEqual({status: 'not_found'})
    expect((await remove('doomed')).msg).toContain('has no backup doomed')
    const direct = await cluster.ask('DELETE', `${versionPath('doomed')}/direct`, storageParameters(s3.storage))
    expect(direct).toMatchObject({deleted_count: 0})
  })

  test('is never used by a backup and a deletion of one space at the same time', async () => {
    const storing = hold(/^PUT .*\/blocks\//)
    const backup = backUp('first')
    await until('the backup stores blocks', () => storing.isReached)
    expect((await remove('unstored')).msg).toContain('is running')
    storing.release()
    expect(await backup).toMatchObject(completed)

    const deleting = hold(/^DELETE .*\/blocks\//)
    const deletion = remove('first')
    await until('the deletion removes blocks', () => deleting.isReached)
    await expect(backUp('second')).rejects.toThrow('is being deleted')
    expect((await remove('unstored')).msg).toContain('is being deleted')
    deleting.release()
    expect((await deletion).code).toBe(0)
    expect(await backUp('second')).toMatchObject(completed)
  })

  test('gets no backup while a request of a deletion whose master has died may still arrive', async () => {
    expect(await backUp('cut')).toMatchObject(completed)
    const deleting = hold(/^DELETE .*\/blocks\//)
    const deletion = remove('cut').catch(() => null)
    await until('the deletion removes blocks', () => deleting.isReached)
    for (const {process} of cluster.masters) {
      await process.end('SIGKILL')
      process.start()
    }
    await cluster.whenReady()
    await deletion
    const from = s3.requests.length
    const begin = () => beginBackup(cluster, 'items', s3.storage, {version_id: 'after'}).catch(() => null)
    await until('the lock of the dead master has ended', async () => (await begin()) !== null, 120_000)
    const reason = async () =>
      (await cluster.ask<{waits_for?: string}>('GET', `${versionPath('after')}/progress`)).waits_for ?? ''
    await until('the backup waits', async () => (await reason()).includes('an interrupted deletion'))
    expect(s3.requests.slice(from).filter((request) => request.includes('/blocks/'))).toEqual([])
    deleting.release()
    const to = ['--to', 's3://backups', '--endpoint', `http://${s3.storage.endpoint}`, '--region', s3.storage.region]
    const behind = await command('backup create db/items --timeout 3s', ...to)
    expect(behind.body.error?.message).toContain(await reason())
    const released = await command((await reason()).replace(/.*: vearchctl /, ''), '--yes')
    expect(released.code).toBe(0)
    expect(await backupEnd(cluster, 'items', {backup_id: 0, version_id: 'after'})).toMatchObject(completed)
  })

  test('keeps a backup while it is being restored', async () => {
    expect(await backUp('other')).toMatchObject(completed)
    const reading = hold(/^GET .*\/blocks\//)
    await beginRestore(cluster, 'rescued', s3.storage, {source_space_name: 'items', version_id: 'second'})
    await until('the restore reads blocks', () => reading.isReached)
    expect((await remove('second')).msg).toContain('backup second is being restored as db/rescued')
    s3.behave()
    expect((await remove('other')).code).toBe(0)
    reading.release()
    expect(await restoreEnd(cluster, 'rescued')).toMatchObject(completed)
    expect((await remove('second')).code).toBe(0)
  })
})

describe('who may use which storage', () => {
  const space = '/backup/dbs/db/spaces/items'
  const s3Param = (more = {}) => ({
    s3_param: {...(storageParameters(s3.storage) as {s3_param: object}).s3_param, ...more},
  })
  const as = (user: string, path: string, body?: object, url = cluster.masters[0]?.url ?? '') =>
    request(url, body === undefined ? 'GET' : 'POST', path, body, basic(user, 'password'))
  beforeAll(async () => {
    for (const [name, ResourceDocument] of [
      ['nothing', 'None'],
      ['reader', 'ReadOnly'],
      ['writer', 'WriteOnly'],
    ]) {
      await cluster.ask('POST', '/roles', {name, privileges: {ResourceSpace: 'WriteRead', ResourceDocument}})
      await cluster.ask('POST', '/users', {name, password: 'password', role_name: name})
    }
  })

  test.each([
    ['nothing', 'backup', 'read'],
    ['writer', 'backup', 'read'],
    ['nothing', 'restore', 'write'],
    ['reader', 'restore', 'write'],
  ])('the role "%s" gets no %s, which needs the right to %s documents', async (user, command, verb) => {
    const requests = s3.requests.length
    for (const {url} of [...cluster.masters, ...cluster.routers]) {
      for (const path of [space, '/backup/dbs/db']) {
        const {body} = await as(user, path, {command, ...s3Param()}, url)
        expect(body.msg).toContain(`a ${command} needs the right to ${verb} documents`)
      }
    }
    expect(s3.requests.length).toBe(requests)
  })

  test('a reader backs up, and a writer restores and sees the progress', async () => {
    const {body} = await as('reader', space, {command: 'backup', version_id: 'read', ...s3Param()})
    expect([body.code, await backupEnd(cluster, 'items', {backup_id: 0, version_id: 'read'})]).toMatchObject([
      0,
      completed,
    ])
    await as('writer', '/backup/dbs/db/spaces/written', {command: 'restore', source_space_name: 'items', ...s3Param()})
    await restoreEnd(cluster, 'written')
    expect((await as('writer', '/restore/dbs/db/spaces/written/progress')).body.data).toMatchObject({
      status: 'completed',
    })
    expect((await as('reader', space, {command: 'backup', directory: '/tmp/x'})).status).toBe(401)
  })

  test('not even root uses a storage that the configuration does not list, on any route', async () => {
    const other = await S3Mock.start()
    const requests = s3.requests.length
    const storages = [
      s3Param({endpoint: other.storage.endpoint}),
      s3Param({bucket_name: 'b'}),
      {directory: '/tmp/x/../y'},
    ]
    const routes = [
      ...[space, '/backup/dbs/db'].flatMap((path) => ['backup', 'restore'].map((command) => ['POST', path, command])),
      ...['', '/direct'].map((end) => ['DELETE', `${space}/versions/1${end}`]),
    ]
    const answers: (string | undefined)[] = []
    for (const [method = '', path = '', command] of routes) {
      for (const storage of storages)
        answers.push((await cluster.request(method, path, {command, ...storage})).body.msg)
    }
    await other.stop()
    expect(answers).toEqual(Array(18).fill(expect.stringContaining('backup_endpoints')))
    const outside = await cluster.request('POST', space, {command: 'backup', ...s3Param({prefix: '../b'})})
    expect(outside.body.msg).toContain('without . and ..')
    expect([other.requests.length, s3.requests.length]).toEqual([0, requests])
  })

  test('the audit log of the masters has the storage, also of a request that was refused', async () => {
    const logs = join(cluster.directory, 'm1', 'logs')
    const audited = async () => {
      const texts = await Promise.all((await readdir(logs)).map((name) => readFile(join(logs, name), 'utf8')))
      const lines = texts.flatMap((text) => text.split('\n').slice(0, -1))
      return lines.filter((line) => line.includes('master.audit')).map((line) => JSON.parse(line))
    }
    await until('the last request is logged', async () =>
      (await audited()).some((line) => line.path.endsWith('/1/direct')),
    )
    const destination = `http://${s3.storage.endpoint}/backups`
    const lines = [
      {user: 'reader', method: 'POST', status: 200, destination},
      {user: 'nothing', method: 'POST', status: 401, destination},
      {user: 'root', method: 'DELETE', status: 400, destination: '/tmp/y'},
    ]
    expect(await audited()).toEqual(expect.arrayContaining(lines.map((line) => expect.objectContaining(line))))
  })
})

describe('a request is refused', () => {
  const post = (path: string, body: unknown) => cluster.request('POST', path, body)
  const s3Param = () => (storageParameters(s3.storage) as {s3_param: object}).s3_param

  test.each([
    ['another command', {command: 'export'}, 'unknown command:[export]'],
    ['no storage', {command: 'backup'}, 's3_param can not be empty'],
    ['a relative directory', {command: 'backup', directory: 'x'}, 'should be an absolute path'],
    ['a misspelt key', {command: 'backup', directory: '/tmp/x', backup_typ: 'full'}, 'did you mean "backup_type"?'],
    ['a version with a path', {command: 'backup', directory: '/tmp/x', version_id: '../x'}, 'version_id:[../x]'],
  ])('for %s', async (_, body, msg) => {
    const {body: answer} = await post('/backup/dbs/db/spaces/items', body)
    expect(answer).toMatchObject({code: expect.any(Number), msg: expect.stringContaining(msg)})
    expect(answer.code).not.toBe(0)
  })

  test('for a space that exists, and for a backup that does not', async () => {
    const restore = {command: 'restore', ...storageParameters(s3.storage)}
    expect((await post('/backup/dbs/db/spaces/items', restore)).body).toMatchObject({code: 220})
    const none = await post('/backup/dbs/db/spaces/new', {...restore, source_space_name: 'items', version_id: '1'})
    expect(none.body.msg).toMatch(/has no complete backup 1 of db:\[db\] space:\[items\].*; there are 2\d{13}/)
  })

  test('for wrong credentials, at once and without repeating them', async () => {
    const s3_param = {...s3Param(), secret_key: 'not-the-secret'}
    const {body} = await post('/backup/dbs/db/spaces/items', {command: 'backup', s3_param})
    expect(body.msg).toContain('SignatureDoesNotMatch')
    expect(JSON.stringify(body)).not.toMatch(/not-the-secret|AKIDMOCK/)
  })
})

describe('vearchctl backup', () => {
  const storage = () => [
    's3://backups/tool',
    '--endpoint',
    `http://${s3.storage.endpoint}`,
    '--region',
    s3.storage.region,
  ]

  test('creates, lists, shows, verifies, restores and deletes a backup', async () => {
    const created = await command('backup create db/items --to', ...storage())
    expect([created.body.error, created.code]).toEqual([undefined, 0])
    expect(created.body.data).toMatchObject([
      {task: 'backup', space: 'db/items', status: 'completed', done: partitions},
    ])
    const version = String(created.body.data?.[0]?.version)
    const listed = await command('backup list --from', ...storage())
    expect(listed.body.data).toMatchObject([{space: 'db/items', version, cluster: 'test', documents: 298, partitions}])
    const {data: states = []} = (await command('backup show db/items --from', ...storage())).body
    expect(states.length).toBe(partitions)
    for (const state of states)
      expect(state).toMatchObject({index: expect.any(Number), time: expect.stringMatching(/Z$/)})
    const whole = await command('backup verify --from', ...storage())
    expect([whole.code, whole.body.data]).toMatchObject([0, [{version, verdict: 'whole'}]])

    const [key = ''] = [...s3.objects.keys()].filter((name) => /^tool\/.*\/blocks\//.test(name))
    const content = s3.objects.get(key) ?? new Uint8Array()
    s3.objects.set(
      key,
      Uint8Array.from(content, (byte, at) => (at === 0 ? byte ^ 1 : byte)),
    )
    const damaged = await command('backup verify db/items --from', ...storage())
    expect(damaged.code).toBe(11)
    expect(damaged.body.data?.[0]).toMatchObject({verdict: 'damaged', error: expect.stringContaining(key.slice(5))})
    const refused = await command('backup restore db/items --as db/broken --from', ...storage())
    expect([refused.code, refused.body.error?.message]).toEqual([1, expect.stringContaining('its content has changed')])
    s3.objects.delete(key)
    expect((await command('backup verify --from', ...storage())).body.data?.[0]?.error).toContain('is missing')

    expect((await command('backup create db/items --full --to', ...storage())).code).toBe(0)
    const restored = await command('backup restore db/items --as other/items --replicas 1 --from', ...storage())
    expect([restored.body.error, restored.body.data]).toMatchObject([
      undefined,
      [{task: 'restore', status: 'completed'}],
    ])
    expect(await cluster.ask('GET', '/dbs/other/spaces/items')).toMatchObject({doc_num: 298, replica_num: 1})
    const again = await command('backup restore db/items --as other/items --from', ...storage())
    expect(again.body.error).toMatchObject({code: 'SPACE_EXIST'})
    expect((await command(`backup delete db/items ${version} -y --from`, ...storage())).code).toBe(0)
    expect((await command('backup list --from', ...storage())).body.data?.length).toBe(1)

    const {data: audited = []} = (await runJson(['audit', 'list', '--conf', cluster.conf])).body
    const withStorage = audited.filter(({subject}) =>
      String(subject).includes(`http://${s3.storage.endpoint}/backups/tool`),
    )
    expect(new Set(withStorage.map(({action}) => action))).toEqual(
      new Set(['backup create', 'backup restore', 'backup delete']),
    )
    expect(JSON.stringify(audited)).not.toMatch(/mock-secret-key|AKIDMOCK/)
  })

  test('says what is wrong with a storage', async () => {
    const error = async (words: string) => (await runJson([...words.split(' '), '--conf', cluster.conf])).body.error
    expect(await error(`backup list --from s3://backups --endpoint http://${s3.storage.endpoint}`)).toMatchObject({
      code: 'PARAM_ERROR',
      hint: expect.stringContaining('AWS_ACCESS_KEY_ID'),
    })
    expect(await error('backup list --from ftp://backups')).toMatchObject({code: 'USAGE'})
    expect(await error('backup show db/items --from /nowhere')).toMatchObject({code: 'NOT_FOUND'})
    expect(await error('backup create db/none --to /tmp/none')).toMatchObject({code: 'SPACE_NOT_EXIST'})
    expect((await error('backup create none --to /tmp/none'))?.message).toContain('db none does not exist')
    await cluster.ask('POST', '/dbs/empty')
    expect((await error('backup create empty --to /tmp/none'))?.message).toContain('db empty has no spaces')
    expect(await error('backup create db/items --to s3:/backups')).toMatchObject({code: 'USAGE'})
    const withPassword = await error('backup list --from s3://backups --endpoint http://me:se/cret@127.0.0.1:1')
    expect(withPassword?.message).toContain('--endpoint http://…@127.0.0.1:1 is not an address')
    const withTls = await command('backup list --from s3://backups --endpoint', s3.storage.endpoint)
    expect(withTls.body.error?.message).toContain('does not use TLS; name it with http://')
  })

  test('says that a space is still being restored when the restore of its db is repeated', async () => {
    const {release} = hold(/^GET .*\/blocks\//)
    const restore = () => command('backup restore db --as twice --timeout 5s --from', ...storage())
    expect((await restore()).body.error).toMatchObject({code: 'TIMEOUT'})
    const {body} = await restore().finally(release)
    expect(body.warnings).toEqual([expect.stringContaining('space twice/items is still being restored')])
  })

  test('calls a backup without its record damaged, or warns of it if it may not have completed', async () => {
    const {data: [created] = []} = (await command('backup create db/items --to', ...storage())).body
    const prefix = `tool/test/backup/db/items/${created?.version}/`
    expect(s3.objects.delete(`${prefix}backup.json`)).toBe(true)
    expect((await command('backup verify --from', ...storage())).code).toBe(11)
    for (const named of ['', ` --backup-version ${created?.version}`]) {
      const {body} = await command(`backup restore db/items --as db/older${named} --from`, ...storage())
      expect(body.error?.message).toContain('backup.json in s3://backups/tool')
    }
    expect(s3.objects.delete(`${prefix}completed`)).toBe(true)
    const {code, body} = await command('backup verify --from', ...storage())
    expect([code, body.warnings]).toEqual([
      0,
      [expect.stringContaining(`backup ${created?.version} of db/items cannot be restored`)],
    ])
    const alone = await command(`backup verify --backup-version ${created?.version} --from`, ...storage())
    expect([alone.code, alone.body.error?.message]).toEqual([3, expect.stringContaining('cannot be restored')])
  })

  test('names a storage that never answers, whether the master or the command waits for it', async () => {
    const {release} = hold(/./)
    const waiting = ['create db/items --to', 'list --from'].map((words) => command(`backup ${words}`, ...storage()))
    for (const {body} of await Promise.all(waiting).finally(release))
      expect(body.error?.message).toContain(`s3://backups/tool at ${s3.storage.endpoint}: no response`)
  })

  test.each(['list --from', 'verify --from', 'show db/items --from', 'create db/items --to'])(
    'backup %s ends at its --timeout if the storage is silent',
    async (words) => {
      const silent = words.startsWith('create') ? /^HEAD .*\/blocks\// : /^GET .*backup\.json/
      const {release} = hold(silent)
      const {body} = await command(`backup ${words}`, ...storage(), '--timeout', '3s').finally(release)
      expect(body.error).toMatchObject({code: 'TIMEOUT'})
    },
  )
})

test('no file of the cluster has the credentials', async () => {
  const files = await readdir(cluster.directory, {recursive: true, withFileTypes: true})
  const found: string[] = []
  for (const file of files.filter((entry) => entry.isFile())) {
    const path = join(file.parentPath, file.name)
    const content = await readFile(path).catch(() => Buffer.alloc(0))
    if (content.includes('mock-secret-key') || content.includes('AKIDMOCK')) found.push(path)
  }
  expect(found).toEqual([])
  const printed = cluster.all.map(({process}) => process.output).join('\n')
  expect(printed).not.toMatch(/mock-secret-key|AKIDMOCK/)
})
